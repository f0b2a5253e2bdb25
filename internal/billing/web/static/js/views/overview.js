// The month at a glance: totals, cost per day, and the largest costs.

import { context, getDiff, getForecastBill, getGroups, getStatements, isCurrentMonth } from '../api.js';
import { stackedChart } from '../chart.js';
import { h } from '../dom.js';
import { figure, provisionalNote, shareOf, tile, tiles } from '../figures.js';
import { defaultKey } from '../grouping.js';
import { account, explanationLink, link, month, param, where } from '../location.js';
import { currencies, micros, minus, parse, percent, rounded, sum } from '../money.js';
import { count, keyName, valueName } from '../names.js';
import { addMonths, periodName } from '../periods.js';
import { table } from '../table.js';
import { card, cardTitle, deferred, noCharges, notice, select } from '../widgets.js';

const TOP = 6;

/** @returns {View} */
export function overviewView() {
  const period = month();
  const stack = param('stack') === 'tenant' ? 'tenant' : 'meter';
  const stackPicker = select('Stack by', 'stack', stack, [['meter', 'Meter'], ['tenant', 'Tenant']]);
  // The chart's controls exist before its data, so that they keep the focus.
  const daily = card(
    cardTitle('Cost per day', [h('a', { href: link('groups', { by: 'day' }) }, 'Show as table'), stackPicker]),
    deferred(() => dailyChart(period, stack)),
    h('p', { class: 'muted' }, 'Adjustments and shares of idle cost count on the first day.'));
  const details = h('div', { class: 'columns' },
    ranking(defaultKey() === 'subscription' ? 'Top Subscriptions' : 'Top namespaces', defaultKey(), period),
    ranking('Top Offerings', 'offering', period));
  const summary = deferred(async () => {
    const bill = await getForecastBill({ period }).catch((error) => {
      daily.hidden = details.hidden = true; // They would repeat the error.
      throw error;
    });
    const isEmpty = !bill.items.length && !bill.accounts;
    daily.hidden = details.hidden = isEmpty;
    return isEmpty ? card(noCharges(period)) : totals(bill, period);
  });
  return { title: 'Overview', body: [summary, daily, details] };
}

/** @param {Bill} bill @param {string} period */
async function totals(bill, period) {
  const earlier = addMonths(period, -1);
  const closed = closedNotice(bill, period);
  // Retention may have dropped the earlier month.
  const diff = await getDiff({ period, compare: earlier, by: 'meter' }).catch((/** @type {Error} */ error) => error);
  const breakdown = link('groups');
  return [
    tiles(
      tile(isCurrentMonth(period) ? 'Month to date' : 'Total', figure(bill.total, breakdown), provisionalNote(bill.provisional)),
      bill.forecast && tile('Forecast', figure(bill.forecast, breakdown), !(diff instanceof Error) && relative(bill.forecast, diff.before)),
      diff instanceof Error
        ? tile(periodName(earlier), 'Unavailable', diff.message)
        : [
          tile(periodName(earlier), figure(diff.before, link('groups', { period: earlier })), 'Previous month'),
          !isCurrentMonth(period) && tile('Change', figure(diff.delta, link('change'), { signed: true }), relative(diff.after, diff.before)),
        ],
      bill.items.some((item) => item.budget) ? budgetTile(bill.items) : subscriptionTile(bill.items)),
    await closed,
    bill.estimated && notice(`The amounts include an estimate of ${estimates(bill)}. They are booked when the month is closed.`),
    'XXX' in bill.total && notice('XXX marks fees that were charged without a currency. Set one with close --assume-currency.'),
  ];
}

/** @param {Bill} bill */
const estimates = (bill) => [bill.idlePending && 'idle shares', bill.contractsPending && 'contract terms'].filter(Boolean).join(' and ');

/** Says that a month is closed, and why its statements differ from its bill. @param {Bill} bill @param {string} period */
async function closedNotice(bill, period) {
  // The user may be allowed to read bills but not statements.
  const list = isCurrentMonth(period) ? null : await getStatements({ period }).catch(() => null);
  if (!list?.lastClosed || period > list.lastClosed) return undefined;
  const billed = sum(list.statements.map((s) => ({ [s.currency]: String(parse(s.total)) })));
  const exact = sum(list.statements.map((s) => ({ [s.currency]: s.exactMicros })));
  const rounding = minus(billed, asShown(exact));
  const moved = minus(asShown(exact), asShown(bill.total));
  const elsewhere = context.namespaces && !account() ? ', or to an account' : '';
  const signed = (/** @type {Sums} */ sums) => figure(sums, undefined, { signed: true });
  return notice(`${periodName(period)} is closed.`,
    currencies(billed).length > 0 && [' Its ', h('a', { href: link('statements') }, 'statements'), ' total ', figure(billed), '.'],
    currencies(rounding).length > 0 && [' Each is rounded separately, which makes a difference of ', signed(rounding), '.'],
    currencies(moved).length > 0 && [` Amounts billed in another month or currency${elsewhere}, such as late charges, make a difference of `, signed(moved), '.']);
}

/** Rounds like a figure, so that the differences add up on the page. @param {Sums} sums */
const asShown = (sums) => sum(currencies(sums).map((c) => ({ [c]: String(parse(rounded(micros(sums, c), c))) })));

/** Compares with the previous month in words. @param {Sums} after @param {Sums} before */
function relative(after, before) {
  const delta = minus(after, before);
  const changes = currencies(before).filter((c) => micros(before, c) > 0n).map((c, _, all) =>
    `${micros(delta, c) > 0n ? '+' : ''}${percent(micros(delta, c), micros(before, c))}${all.length > 1 ? ` ${c}` : ''}`);
  return changes.length > 0 && `${changes.join(', ')} month on month`;
}

/** @param {BillItem[]} items */
function budgetTile(items) {
  const states = items.flatMap((item) => item.budget?.state ?? []);
  const [exceeded, atRisk] = ['ActualExceeded', 'ForecastExceeded'].map((state) => states.filter((s) => s === state).length);
  const [text, tone] = exceeded ? [`${exceeded} exceeded`, 'bad'] : atRisk ? [`${atRisk} at risk`, 'warn'] : [`${states.length} on track`, 'good'];
  return tile('Budgets', h('a', { class: tone, href: link('budgets') }, text),
    `of ${count(states.length, 'budget')}${exceeded && atRisk ? `; ${atRisk} more at risk` : ''}`);
}

/** @param {BillItem[]} items */
const subscriptionTile = (items) =>
  tile('Subscriptions', h('a', { class: 'figure', href: link('tree') }, items.length.toLocaleString('en')),
    `in ${count(new Set(items.map((item) => item.namespace)).size, 'namespace')}`);

/** @param {string} period @param {string} key */
async function dailyChart(period, key) {
  const { items } = await getGroups({ period, by: `day,${key}` });
  const points = items.map(({ keys, total }) => ({ time: keys.day, value: keys[key], sums: total }));
  if (!points.some((p) => currencies(p.sums).length)) return h('p', { class: 'muted' }, 'All amounts are zero.');
  return stackedChart(points, period, key, (time, value) =>
    value === undefined ? link('groups', { period: time, by: key }) : link('groups', { period: time, by: 'subscription', ...where({ [key]: value }) }));
}

/** @param {string} title @param {string} key @param {string} period */
const ranking = (title, key, period) =>
  card(cardTitle(title, h('a', { href: link('groups', { by: key }), 'aria-label': `Show all by ${key}` }, 'Show all')), deferred(async () => {
    const { items, names, total } = await getGroups({ period, by: key });
    const share = shareOf(items.map((g) => g.total), total);
    return table({
      rows: items, plain: true, sort: '-Amount',
      arrange: (_, order) => items.toSorted(order).slice(0, TOP),
      columns: [
        { title: keyName(key), cell: (g) => h('a', { href: explanationLink(g.keys, period) }, valueName(key, g.keys[key], names)) },
        { title: 'Share', kind: 'graphic wide', cell: (g) => share(g.total) },
        { title: 'Amount', kind: 'number', sums: (g) => g.total, cell: (g) => figure(g.total, explanationLink(g.keys, period)) },
      ],
    });
  }));
