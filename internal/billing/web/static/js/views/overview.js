// A month or range at a glance: totals, cost per day and month, and the largest costs. For an
// account or a namespace, it adds the workloads and the statements.

import { context, getDiff, getForecastBill, getGroups, isCurrentMonth } from '../api.js';
import { stackedChart } from '../chart.js';
import { h } from '../dom.js';
import { figure, partsOf, provisionalNote, shareOf, tile, tiles } from '../figures.js';
import { defaultKey } from '../grouping.js';
import { account, basis, explanationLink, link, month, namespace, pageLink, param, span, where } from '../location.js';
import { currencies, micros, minus, percent, sum } from '../money.js';
import { accountLabel, accountOf, count, keyName, valueName } from '../names.js';
import { clipped, intervalName, isRange, periodName, previous, unitOf } from '../periods.js';
import { table } from '../table.js';
import { ACCRUAL, card, cardTitle, deferred, noCharges, notice, select } from '../widgets.js';
import { accountBudgets } from './budgets.js';
import { reconciliation, recentStatements } from './statements.js';
import { monthState, monthTotals, trendChart } from './trend.js';
import { isNamed, workloadCell, workloadLink } from './workloads.js';

const TOP = 6;

/** Shares a request among the parts of a view, and repeats it only after a failure. @template T @param {() => Promise<T>} load */
function shared(load) {
  /** @type {Promise<T> | undefined} */
  let result;
  return () => (result ??= load().catch((error) => {
    result = undefined;
    throw error;
  }));
}

/** The days of a running month are as billed, so that they add up to the total of every other view. @param {string} period */
const accruesDays = (period) => !isCurrentMonth(period);

/** @param {string} period @param {string} stack */
function requests(period, stack) {
  const accrued = isRange(period) ? 'true' : undefined;
  return {
    bill: shared(() => getForecastBill({ period, accrued })),
    days: shared(() => getGroups({ period, by: `${unitOf(period)},${stack}`, accrued: accruesDays(period) ? 'true' : undefined })),
    months: shared(() => getGroups({ period: month(), months: '12' })),
    diff: shared(() => getDiff({ period, compare: previous(period, context.now), by: 'cluster', 'same-days': 'true' })),
  };
}

/** @typedef {ReturnType<typeof requests>} Requests */

/** @returns {View} */
export function overviewView() {
  const period = span();
  const stack = param('stack') === 'tenant' ? 'tenant' : 'meter';
  const get = requests(period, stack);
  const title = account() ? `Account ${account()}` : namespace() ? `Namespace ${namespace()}` : 'Overview';
  const summary = deferred(async () => {
    if (isCurrentMonth(period)) get.diff().catch(() => {}); // It need not wait for the bill. Its tile handles a failure.
    const bill = await get.bill().catch((error) => {
      details.hidden = history.hidden = true; // They would repeat the error.
      throw error;
    });
    const isEmpty = !bill.items.length && !bill.accounts;
    [details.hidden, history.hidden] = [isEmpty, false];
    return isEmpty ? card(noCharges(period)) : totals(get, period);
  });
  // The chart's controls exist before its data, so that they keep the focus.
  const details = h('div', { class: 'stack' },
    card(
      cardTitle(`Cost per ${unitOf(period)}`, [
        h('a', { href: link('groups', { by: unitOf(period), ...basis(accruesDays(period)) }) }, 'Show as table'),
        select('Stack by', 'stack', stack, [['meter', 'Meter'], ['tenant', 'Tenant']]),
      ]),
      deferred(() => dailyChart(get, period, stack))),
    h('div', { class: 'columns' },
      ranking(defaultKey() === 'subscription' ? 'Top Subscriptions' : 'Top namespaces', defaultKey(), get, period),
      isCustomer() ? topWorkloads(period) : ranking('Top Offerings', 'offering', get, period)));
  const history = h('div', { class: 'stack' },
    card(cardTitle('Twelve months', h('a', { href: link('trend') }, 'Show the trend')), deferred(async () => {
      const [months, bill] = await Promise.all([get.months(), get.bill()]);
      return months.items.length || bill.forecast ? trendChart(months, '', bill) : h('p', { class: 'muted' }, 'None of them has charges.');
    })),
    isCustomer() && recentStatements());
  return { title, subtitle: periodName(period), body: [summary, details, history] };
}

const isCustomer = () => !!(account() || namespace() || context.namespaces);

/** A failed comparison, such as with a month that is no longer stored, must not hide the bill. @param {Error} error */
const keep = (error) => error;

/** @param {Requests} get @param {string} period */
async function totals(get, period) {
  const bill = await get.bill();
  const states = [...accountBudgets(bill), ...bill.items].flatMap((item) => item.budget?.state ?? []);
  return [
    tiles(
      await (isRange(period) ? rangeTiles(bill, period) : isCurrentMonth(period) ? runningTiles(get, period) : monthTiles(get, period)),
      states.length ? budgetTile(states) : subscriptionTile(bill.items)),
    bill.closed && !isRange(period) && reconciliation(bill, period),
    bill.estimated && notice(`The amounts include an estimate of ${estimates(bill)}. They are booked when the month is closed.`),
    'XXX' in bill.total && notice('XXX marks fees that were charged without a currency. They get one when the month is closed.'),
  ];
}

/** Returns the tile of the previous month, and its total if it has one. @param {Requests} get @param {string} period */
async function previousMonth(get, period) {
  const [earlier, bill] = [previous(period, context.now), await get.months().catch(keep)];
  if (bill instanceof Error) return { tile: tile(periodName(earlier), 'Unavailable', bill.message) };
  const m = bill.months?.find((m) => m.month === earlier);
  const total = m?.coverage === 'charged' ? monthTotals(bill).get(earlier) ?? {} : undefined;
  return { total, tile: tile(periodName(earlier), figure(total, link('overview', { period: earlier }), { parts: total && partsOf(await get.bill()) }), m && (total ? `Previous month, ${monthState(m).toLowerCase()}` : monthState(m))) };
}

/** @param {Requests} get @param {string} period */
async function runningTiles(get, period) {
  const [bill, earlier, diff] = await Promise.all([get.bill(), previousMonth(get, period), get.diff().catch(keep)]);
  return [
    tile('Billed so far', figure(bill.total, link('groups'), { parts: partsOf(bill) }), provisionalNote(bill.provisional)),
    bill.forecast && tile('Forecast', figure(bill.forecast, link('groups'), { parts: partsOf(bill) }), earlier.total && relative(bill.forecast, earlier.total, 'the previous month')),
    earlier.total && !(diff instanceof Error) && diff.periods &&
      tile('Change', figure(diff.delta, link('change'), { signed: true }), relative(diff.after, diff.before, intervalName(diff.periods.before))),
    earlier.tile,
  ];
}

/** @param {Requests} get @param {string} period */
async function monthTiles(get, period) {
  const [bill, earlier] = await Promise.all([get.bill(), previousMonth(get, period)]);
  return [
    tile('Total', figure(bill.total, link('groups'), { parts: partsOf(bill) }), provisionalNote(bill.provisional)),
    earlier.tile,
    earlier.total && tile('Change', figure(minus(bill.total, earlier.total), link('change'), { signed: true }), relative(bill.total, earlier.total, 'the previous month')),
  ];
}

/** @param {Bill} bill @param {string} period */
async function rangeTiles(bill, period) {
  const earlier = previous(period, context.now);
  const before = await getGroups({ period: earlier, by: 'cluster', accrued: 'true' }).catch(keep);
  return [
    tile('Total', figure(bill.total, link('groups'), { parts: partsOf(bill) }), provisionalNote(bill.provisional)),
    before instanceof Error ? tile(periodName(earlier), 'Unavailable', before.message) : [
      tile(periodName(earlier), figure(before.total, link('overview', { period: earlier })), before.items.length ? 'The days before' : 'No charges'),
      before.items.length > 0 && tile('Change', figure(minus(bill.total, before.total), link('change'), { signed: true }), relative(bill.total, before.total, 'the days before')),
    ],
  ];
}

/** @param {Bill} bill */
const estimates = (bill) => new Intl.ListFormat('en-GB').format(
  [bill.idlePending && 'shares of idle capacity', bill.contractsPending && 'contract terms', bill.platformPending && 'cloud or shared costs'].flatMap((part) => part || []));

/** Compares in words. @param {Sums} after @param {Sums} before @param {string} name */
function relative(after, before, name) {
  const delta = minus(after, before);
  const changes = currencies(before).filter((c) => micros(before, c) > 0n).map((c, _, all) =>
    `${percent(micros(delta, c), micros(before, c)).replace(/^(?=\d)/, micros(delta, c) > 0n ? '+' : '')}${all.length > 1 ? ` ${c}` : ''}`);
  return `${changes.join(', ')} against ${name}`.trim();
}

/** @param {string[]} states */
function budgetTile(states) {
  const [exceeded, atRisk] = ['ActualExceeded', 'ForecastExceeded'].map((state) => states.filter((s) => s === state).length);
  const [text, tone] = exceeded ? [`${exceeded} exceeded`, 'bad'] : atRisk ? [`${atRisk} at risk`, 'warn'] : [`${states.length} on track`, 'good'];
  return tile('Budgets', h('a', { class: tone, href: link('budgets') }, text),
    `of ${count(states.length, 'budget')}${exceeded && atRisk ? `; ${atRisk} more at risk` : ''}`);
}

/** @param {BillItem[]} items */
const subscriptionTile = (items) =>
  tile('Subscriptions', h('a', { class: 'figure', href: link('tree') }, items.length.toLocaleString('en')),
    `in ${count(new Set(items.map((item) => item.namespace)).size, 'namespace')}`);

/** @param {Requests} get @param {string} period @param {string} key */
async function dailyChart(get, period, key) {
  const [{ items, total }, bill] = await Promise.all([get.days(), get.bill()]);
  const points = items.map(({ keys, total }) => ({ time: keys[unitOf(period)], value: keys[key], sums: total }));
  const difference = minus(total, bill.total);
  return [
    stackedChart(points, period, key, (time, value) =>
      link('groups', { period: clipped(time, period), ...basis(accruesDays(period)), ...(value === undefined ? { by: key } : { by: 'subscription', ...where({ [key]: value }) }) })),
    !accruesDays(period) && h('p', { class: 'muted' }, 'Each fee counts on the day that it is due, and a monthly minimum in full. ',
      bill.platformPending && 'Cloud and shared costs count on the first day. ',
      h('a', { href: link('groups', { by: unitOf(period), ...basis(true) }) }, 'Spread them over the days')),
    accruesDays(period) && h('p', { class: 'muted' }, ACCRUAL,
      currencies(difference).length > 0 &&
        [' Some fees pay for days of another month, so the chart differs from the bill by ', figure(difference, undefined, { signed: true }), '.']),
  ];
}

/**
 * @param {{value: string, sums: Sums}[]} rows @param {string[]} titles
 * @param {(value: string) => Content} cell @param {(value: string) => string} explain
 */
function topTable(rows, [name, amount], cell, explain) {
  const share = shareOf(rows.map((r) => r.sums));
  return table({
    rows, plain: true, sort: `-${amount}`,
    arrange: (_, order) => rows.toSorted(order).slice(0, TOP),
    columns: [
      { title: name, cell: (r) => cell(r.value) },
      { title: 'Share', kind: 'graphic wide', cell: (r) => share(r.sums) },
      { title: amount, kind: 'number', sums: (r) => r.sums, cell: (r) => figure(r.sums, explain(r.value)) },
    ],
  });
}

/**
 * Ranks a running month by its forecast, because monthly fees are charged on its last day.
 * @param {string} title @param {string} key @param {Requests} get @param {string} period
 */
const ranking = (title, key, get, period) =>
  card(cardTitle(title, h('a', { href: link('groups', { by: key }), 'aria-label': `Show all by ${key}` }, 'Show all')), deferred(async () => {
    const { items, accounts = [], forecast } = await get.bill();
    const names = Object.fromEntries(key === 'subscription' ? items.map((i) => [i.uid, `${i.namespace}/${i.name}`]) : []);
    const amounts = [
      ...items.map((i) => ({ value: key === 'subscription' ? i.uid : key === 'offering' ? i.offering : i.namespace, sums: forecast ? i.forecast : i.own })),
      ...accounts.map((line) => ({ value: accountLabel(line.account), sums: forecast ? line.forecast : line.total })),
    ];
    const rows = [...Map.groupBy(amounts, (a) => a.value)].map(([value, all]) => ({ value, sums: sum(all.map((a) => a.sums)) }));
    const explain = (/** @type {string} */ value) => explanationLink({ [key]: value }, period);
    const open = (/** @type {string} */ value) => (key === 'namespace' && !account() && !accountOf(value) ? pageLink({ ns: value }) : explain(value));
    return topTable(rows.filter((r) => currencies(r.sums).length), [keyName(key), forecast ? 'Forecast' : 'Amount'],
      (value) => h('a', { href: open(value) }, valueName(key, value, names)), explain);
  }));

/** @param {string} period */
const topWorkloads = (period) =>
  card(cardTitle('Top workloads', h('a', { href: link('workloads'), 'aria-label': 'Show all workloads' }, 'Show all')), deferred(async () => {
    const { items } = await getGroups({ period, by: 'workload', accrued: isRange(period) ? 'true' : undefined });
    const rows = items.filter((g) => isNamed(g.keys.workload)).map((g) => ({ value: g.keys.workload, sums: g.total }));
    return rows.length ? topTable(rows, ['Workload', 'Amount'], workloadCell, workloadLink) : h('p', { class: 'muted' }, 'No amount can be traced to a workload.');
  }));
