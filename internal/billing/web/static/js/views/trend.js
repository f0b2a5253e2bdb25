// The bills of the last twelve months.

import { getGroups, isCurrentMonth } from '../api.js';
import { stackedChart } from '../chart.js';
import { csvFile, keyFields } from '../csv.js';
import { h } from '../dom.js';
import { figure, trend } from '../figures.js';
import { basis, explanationLink, link, month, param } from '../location.js';
import { minus, sum } from '../money.js';
import { keyName } from '../names.js';
import { addMonths, daysOf, periodName } from '../periods.js';
import { table } from '../table.js';
import { ACCRUAL, badge, basisPicker, card, deferred, download, empty, notice, select } from '../widgets.js';

const STACKS = ['meter', 'account', 'tenant', 'namespace', 'subscription', 'offering'];

/** @param {Month} m */
export function monthState({ month, closed, coverage }) {
  if (coverage === 'dropped') return 'No longer stored';
  return coverage === 'noCharges' ? 'No charges' : closed ? 'Closed' : isCurrentMonth(month) ? 'To date' : 'Open';
}

/** Returns the total of each month. @param {Groups} bill */
export const monthTotals = (bill) =>
  new Map([...Map.groupBy(bill.items, (g) => g.keys.month)].map(([month, groups]) => [month, sum(groups.map((g) => g.total))]));

/**
 * @param {Groups} bill A bill by month and key.
 * @param {string} key "" for a chart without a legend.
 * @param {Summary} [current] The running month, with its forecast.
 */
export function trendChart(bill, key, current) {
  const months = bill.months ?? [];
  const times = months.map((m) => m.month);
  const last = times[times.length - 1];
  const first = times[months.findLastIndex((m) => m.coverage === 'dropped') + 1] ?? last; // The legend links to what can be read.
  const scope = basis(!!bill.accrued);
  return stackedChart(
    bill.items.map(({ keys, total }) => ({ time: keys.month, value: keys[key] ?? '', sums: total })),
    `${daysOf(first)[0]}..${daysOf(last)[1]}`, key,
    (period, value) => (key && value !== undefined ? explanationLink({ [key]: value }, period, scope) : link(key ? 'groups' : 'overview', { period, by: key || undefined })),
    {
      times, names: bill.names, bare: !key,
      notes: new Map(months.filter((m) => m.coverage !== 'noCharges').map((m) => [m.month, m.coverage === 'dropped' ? 'not stored' : monthState(m).toLowerCase()])),
      expected: current?.forecast && { time: last, value: '', sums: minus(current.forecast, current.total) },
    });
}

/** @returns {View} */
export function trendView() {
  const [months, key] = [param('months') === '24' ? 24 : 12, STACKS.find((key) => key === param('stack')) ?? STACKS[0]];
  const accrued = param('basis') === 'accrued';
  return {
    title: 'Trend',
    subtitle: `${periodName(addMonths(month(), 1 - months))} to ${periodName(month())}`,
    controls: [
      select('Months', 'months', String(months), [['12'], ['24']]),
      select('Stack by', 'stack', key, STACKS.map((key) => [key, keyName(key)])),
      basisPicker(accrued),
    ],
    body: deferred(() => report(month(), months, key, accrued)),
  };
}

/** @param {string} period @param {number} count @param {string} key @param {boolean} accrued */
async function report(period, count, key, accrued) {
  const [bill, current] = await Promise.all([
    getGroups({ period, months: String(count), by: key, accrued: accrued ? 'true' : undefined }),
    isCurrentMonth(period) && !accrued ? getGroups({ period, by: 'cluster' }) : undefined,
  ]);
  const months = bill.months ?? [];
  const first = months.findIndex((m) => m.coverage !== 'noCharges');
  if (first < 0) return card(empty(`No charges in these ${count} months`, 'Charges appear about an hour after a Subscription starts.'));

  const totals = monthTotals(bill);
  /** The earlier total, if both months are complete. @param {Month} m */
  const before = (m) => m.coverage === 'charged' && !isCurrentMonth(m.month) && months[months.indexOf(m) - 1]?.coverage === 'charged' && (totals.get(addMonths(m.month, -1)) ?? {});
  /** @param {Month} m @param {(delta: Sums, before: Sums) => Content} show */
  const change = (m, show) => {
    const earlier = before(m);
    return earlier && show(minus(totals.get(m.month) ?? {}, earlier), earlier);
  };
  const parts = (/** @type {string} */ month) => bill.items.filter((g) => g.keys.month === month).map((g) => g.total);
  return [
    months.some((m) => m.coverage === 'dropped') &&
      notice('The charges of some months are no longer stored, so the total leaves them out. Their ', h('a', { href: link('statements') }, 'statements'), ' remain.'),
    card(
      trendChart(bill, key, current),
      accrued && h('p', { class: 'muted' }, ACCRUAL),
      current?.forecast && h('p', { class: 'muted' }, 'The pale bar is the rest of the forecast. Monthly fees are billed on the last day.')),
    card(
      table({
        rows: months.slice(first).reverse(),
        plain: true,
        columns: [
          { title: 'Month', cell: (m) => h('a', { href: link(m.coverage === 'dropped' ? 'statements' : 'overview', { period: m.month }) }, periodName(m.month)), total: 'Total' },
          { title: 'State', cell: (m) => badge(monthState(m), monthState(m) === 'Closed' ? 'good' : 'muted') },
          {
            title: 'Amount', kind: 'number', cell: (m) => figure(totals.get(m.month), link('groups', { period: m.month, by: key, ...basis(accrued) }), { parts: parts(m.month) }),
            total: figure(bill.total, undefined, { parts: bill.items.map((g) => g.total) }),
          },
          { title: 'Change', kind: 'number wide', cell: (m) => change(m, (delta) => figure(delta, link('change', { period: m.month, ...basis(accrued) }), { signed: true })) },
          { title: 'Percent', kind: 'number wide', cell: (m) => change(m, trend) },
        ],
      }),
      h('div', { class: 'row controls' },
        download('Download CSV', async () => [`trend-${period}-by-${key}.csv`, csvFile(bill.items, keyFields(['month', key]), { total: (g) => g.total })]))),
  ];
}
