// The charges of one Subscription: a month by day, a day by hour, or an hour's computation.

import { getExplanation, getExportText, getGroups } from '../api.js';
import { stackedChart } from '../chart.js';
import { parseCSV } from '../csv.js';
import { fill, h } from '../dom.js';
import { figure, provisionalNote, tile, tiles } from '../figures.js';
import { amended, link, month, param, period } from '../location.js';
import { currencies, minus, parse, sum } from '../money.js';
import { BUILT_IN, capitalized, isMeter, meterName, meterOf, sourceOf, termName } from '../names.js';
import { DAY, HOUR, MONTH, isRange, periodName, startsMonth } from '../periods.js';
import { table } from '../table.js';
import { ACCRUAL, card, cardTitle, deferred, empty, facts, notice, select } from '../widgets.js';
import { FORECAST_METHOD } from './budgets.js';
import { computation, idleShares } from './computation.js';
import { cloudCosts, sharedCosts } from './platform.js';
import { monthlyTerms } from './settlement.js';

const FEE = 'subscription';
const MAX_NOTICES = 5;
const MAX_COLUMNS = 7;

/** @returns {View} */
export function explainView() {
  const [within, meter] = [isRange(period()) ? month() : period(), param('meter') ?? ''];
  const outer = [MONTH, DAY].filter((length) => length < within.length).map((length) => within.slice(0, length));
  const picker = h('div');
  /** Offers the custom meters and classes of the Subscription. @param {string[]} sources */
  function offer(sources) {
    const all = new Set([...BUILT_IN, ...[...sources, meter].filter(isMeter).flatMap((source) => [meterOf(source), source]).sort()]);
    fill(picker, select('Meter', 'meter', meter, [['', 'All'], ...[...all].map((source) => [source, meterName(source)])]));
  }
  offer([]);
  return {
    title: 'Explanation',
    subtitle: periodName(within),
    controls: [
      outer.map((p) => h('a', { href: amended({ period: p }) }, `‹ ${periodName(p)}`)),
      picker,
    ],
    body: deferred(() => explanation(param('subscription'), within, meter, offer)),
  };
}

/**
 * @param {string | undefined} subscription @param {string} period
 * @param {string} meter A meter with an optional class, or "" for all.
 * @param {(sources: string[]) => void} offer Receives the sources on the Subscription's bill.
 */
async function explanation(subscription, period, meter, offer) {
  const report = await getExplanation({ subscription, period, meter });
  // An explanation has only charges. The bill adds the adjustments and the forecast.
  const bill = await getGroups({ subscription: report.uid, period, by: 'subscription,meter,class' });
  const groups = bill.items.filter(({ keys }) => keys.subscription === report.uid);
  if (groups.some(({ keys }) => keys.meter && !BUILT_IN.includes(keys.meter))) offer(groups.map((g) => sourceOf(g.keys)));
  const isOwn = (/** @type {Group} */ { keys }) => keys.subscription === report.uid && (!meter || keys.meter === meter || sourceOf(keys) === meter);
  const own = groups.filter(isOwn);
  const accrued = param('basis') === 'accrued' && (await getGroups({ subscription: report.uid, period, by: 'subscription,meter,class', accrued: 'true' })).items.filter(isOwn);
  const hasFee = period.length === MONTH && report.charges.some((c) => c.meter === FEE) && (!meter || meter === FEE);
  const days = hasFee && (await getGroups({ subscription: report.uid, period, by: 'subscription,meter,day', accrued: 'true' })).items.filter(isOwn);
  const billed = sum(own.map((g) => g.total));
  // Adjustments that cancel out leave no difference, so a statement's line asks for them.
  const isAdjusted = startsMonth(period) && (currencies(minus(billed, report.total)).length > 0 || !!param('adjustments'));
  const hasForecast = !!bill.forecast && own.length > 0;
  return [
    h('div', { class: 'lead' },
      card(
        h('h2', {}, `${report.namespace}/${report.name}`),
        facts({
          Started: report.activatedAt && periodName(report.activatedAt),
          Ended: report.deactivatedAt && periodName(report.deactivatedAt),
        })),
      tiles(
        tile(meter ? `${meterName(meter)} charges` : 'Charges', figure(report.total), provisionalNote(report.provisional)),
        isAdjusted && tile('On the bill', figure(billed), 'Including adjustments'),
        accrued && tile('Accrued', figure(sum(accrued.map((g) => g.total))), ACCRUAL),
        hasForecast && tile('Forecast', figure(sum(own.map((g) => g.forecast))), 'For the whole month'))),
    notices(report),
    isAdjusted && adjustments(report, period.slice(0, MONTH)),
    report.idleShares.length > 0 && idleShares(report.idleShares),
    charges(report, period, meter, days),
    monthlyTerms(report.terms ?? [], !!report.termsEstimated),
    cloudCosts(report.cloudCosts ?? [], !!report.platformEstimated),
    sharedCosts(report.sharedCosts ?? [], !!report.platformEstimated),
    hasForecast && forecast(own),
  ];
}

/** @param {Explanation} report */
function notices(report) {
  const all = [
    ...report.unmatchedSources.map((source) => `The usage source ${source} matched no workload.`),
    ...report.incompleteHours.map((hours) => `${periodName(hours.from)} until ${periodName(hours.to)}${hours.meter ? `, ${meterName(hours.meter)}` : ''}: ${hours.message}.`),
  ];
  if (all.length <= MAX_NOTICES) return all.map((text) => notice(text));
  return h('details', { class: 'notice' }, h('summary', {}, `${all.length} warnings about missing usage`), all.map((text) => h('p', {}, text)));
}

/** Rewords the descriptions that name a kind or a meter by its identifier. @param {string} description @param {SharedCost[]} [shares] */
const reasonOf = (description, shares = []) => capitalized(description
  .replace(/^cloud: Cloud costs of (.*)$/, (_, termId) => termName({ kind: 'cloud', termId }))
  .replace(/^shared: Share of (\S+)$/, (_, termId) => termName({ kind: 'shared', termId, displayName: shares.find((s) => s.name === termId)?.displayName }))
  .replace(/^idle: Share of idle (\S+) capacity$/, (_, meter) => `Share of idle ${meterName(meter)} capacity`)
  .replace(/^rerate:/, 'Price correction:'));

/** Lists adjustments from the FOCUS export, which is the only report that has their reasons. @param {Explanation} report @param {string} month */
const adjustments = (report, month) =>
  card(cardTitle(`Adjustments billed in ${periodName(month)}`), deferred(async () => {
    const text = await getExportText({ period: month, namespace: report.namespace, granularity: 'month' });
    const rows = parseCSV(text).filter((r) => r.ResourceId === report.uid && r.ChargeFrequency === 'One-Time' && r.ChargeDescription !== 'rounding');
    if (!rows.length && (report.termsEstimated || report.platformEstimated)) return h('p', { class: 'muted' }, 'None is booked yet. The bill includes the estimates below.');
    if (!rows.length) return h('p', { class: 'muted' }, 'None. If the charges differ from the bill, they have just been updated: refresh the page.');
    return table({
      rows,
      plain: true,
      columns: [
        { title: 'Reason', cell: (r) => reasonOf(r.ChargeDescription, report.sharedCosts) },
        { title: 'Concerns', kind: 'wide', cell: (r) => periodName(r.ChargePeriodStart.slice(0, MONTH)) },
        { title: 'Amount', kind: 'number', cell: (r) => figure({ [r.BillingCurrency]: String(parse(r.BilledCost)) }, undefined, { signed: true }) },
      ],
    });
  }));

/**
 * @param {Explanation} report @param {string} period @param {string} selected The meter, or "" for all.
 * @param {Group[] | false} accrued The month by day, whose fee replaces the charged one in the chart.
 */
function charges(report, period, selected, accrued) {
  if (!report.charges.length) return card(empty(`No charges for ${periodName(period)}`, 'Select another period or meter.'));
  if (period.length === HOUR) return report.charges.map(computation);

  const [unit, length] = period.length === MONTH ? ['Day', DAY] : ['Hour', HOUR];
  const points = report.charges.map((c) => ({ time: c.hour.slice(0, length), value: selected ? sourceOf(c) : c.meter, sums: c.amount }));
  const byMeter = Map.groupBy(points, (p) => p.value); // By class, if a meter is selected.
  const meters = [...new Set([...BUILT_IN, ...[...byMeter.keys()].sort()])].filter((meter) => byMeter.has(meter));
  const explain = (/** @type {string} */ time, meter = selected) => link('explain', { subscription: report.uid, period: time, meter: meter || undefined });
  const digits = { unrounded: unit === 'Hour' }; // An hour often costs less than a cent.
  /** @param {string} title @param {Sums} total @param {string} [meter] @returns {import('../table.js').Column<[string, typeof points]>} */
  const column = (title, total, meter) => ({
    title, kind: meter ? 'number wide' : 'number', total: figure(total, undefined, digits),
    cell: ([time, all]) => figure(sum(all.filter((p) => !meter || p.value === meter).map((p) => p.sums)), explain(time, meter), digits),
  });
  return card(
    cardTitle(`Charges per ${unit.toLowerCase()}`),
    stackedChart(accrued ? [...points.filter((p) => p.value !== FEE), ...fees(accrued)] : points, period, 'meter', explain),
    accrued && h('p', { class: 'muted' }, 'The chart spreads the fee over the days that it pays for. The table has it on the day on which it is charged.'),
    table({
      rows: [...Map.groupBy(points, (p) => p.time)].sort(([a], [b]) => (a < b ? -1 : 1)),
      plain: true,
      columns: [
        { title: unit, cell: ([time]) => h('a', { href: explain(time) }, periodName(time)), total: 'Total' },
        ...(meters.length > 1 && meters.length <= MAX_COLUMNS ? meters : []).map((meter) =>
          column(meterName(meter), sum(byMeter.get(meter)?.map((p) => p.sums) ?? []), meter)),
        column('Total', report.total),
      ],
    }));
}

/** @param {Group[]} days */
const fees = (days) => days.filter((g) => g.keys.meter === FEE).map((g) => ({ time: g.keys.day, value: FEE, sums: g.total }));

/** @param {Group[]} meters */
function forecast(meters) {
  /** @param {string} title @param {(group: Group) => Sums | undefined} get @param {string} [kind] @returns {import('../table.js').Column<Group>} */
  const column = (title, get, kind = 'number') => ({ title, kind, cell: (g) => figure(get(g)), total: figure(sum(meters.map(get))) });
  return card(cardTitle('Forecast'), h('p', { class: 'muted' }, FORECAST_METHOD), table({
    rows: meters,
    plain: true,
    columns: [
      { title: 'Meter', cell: (g) => meterName(sourceOf(g.keys)), total: 'Total' },
      column('To date', (g) => g.total),
      column('Still expected', (g) => minus(g.forecast ?? {}, g.total), 'number wide'),
      column('Forecast', (g) => g.forecast),
    ],
  }));
}
