// Revenue against OpenCost's cost of running the cluster, and against the cloud's bill.

import { getMargins, isCurrentMonth } from '../api.js';
import { h } from '../dom.js';
import { figure, provisionalNote, tile, tiles } from '../figures.js';
import { param, span } from '../location.js';
import { currencies, micros } from '../money.js';
import { capitalized, keyName, valueName } from '../names.js';
import { addMonths, isRange, periodName } from '../periods.js';
import { table } from '../table.js';
import { ACCRUAL, basisPicker, card, deferred, noCharges, notice, select } from '../widgets.js';

const KEYS = ['meter', 'account', 'tenant', 'namespace', 'month'];
const MAX_GAPS = 20;

/** @returns {View} */
export function marginView() {
  const key = KEYS.find((key) => key === param('by')) ?? KEYS[0];
  const isYear = key === 'month' && !isRange(span());
  // A running month has the cost of its days, but its monthly fees are not billed yet.
  const accrued = param('basis') ? param('basis') === 'accrued' : isRange(span()) || isCurrentMonth(span());
  const first = isYear ? addMonths(span(), -11) : '';
  return {
    title: 'Margin',
    subtitle: isYear ? `${periodName(first)} to ${periodName(span())}` : periodName(span()),
    controls: [select('Group by', 'by', key, KEYS.map((key) => [key, keyName(key)])), basisPicker(accrued)],
    body: deferred(() => margins(isYear ? `${first}..${span()}` : span(), key, accrued)),
  };
}

/** @param {Sums | null} sums */
const known = (sums) => (sums ? figure(sums) : h('span', { class: 'muted' }, 'Unknown'));

/** @param {MarginFigures} of */
const result = ({ margin, hoursWithoutCost, hoursWithoutIdle, hoursWithoutRevenue }) =>
  h('div', { class: !!margin && currencies(margin).some((c) => micros(margin, c) < 0n) && 'bad' },
    margin && !hoursWithoutRevenue && hoursWithoutCost + hoursWithoutIdle > 0 && h('small', {}, 'at most'), known(margin));

/** @param {Margins} report */
function gaps({ gaps, total }) {
  if (!gaps.length) return undefined;
  const missing = Math.max(total.hoursWithoutCost, total.hoursWithoutIdle);
  const hours = (/** @type {number} */ n) => `${n.toLocaleString('en')} of ${total.hours.toLocaleString('en')} hours`;
  const effect = !total.margin ? ', so the margin is unknown' : total.hoursWithoutRevenue ? '' : ', so the real margin is lower';
  const summary = [
    total.hoursWithoutRevenue > 0 && `Revenue is incomplete for ${hours(total.hoursWithoutRevenue)}, which are not fully charged yet.`,
    missing > 0 && `Costs are incomplete for ${hours(missing)}${effect}.`,
    gaps.some((gap) => gap.reason === 'OwnPrices') && "Costs are at OpenCost's own prices, which may be in another currency than the one shown.",
  ].filter(Boolean).join(' ') || 'Some costs are not assigned.';
  return h('details', { class: 'notice' }, h('summary', {}, summary),
    gaps.slice(0, MAX_GAPS).map((gap) => h('p', {}, `${periodName(gap.from)} until ${periodName(gap.to)}: ${gap.message}.`)),
    gaps.length > MAX_GAPS && h('p', {}, `And ${gaps.length - MAX_GAPS} more.`));
}

/** @param {NonNullable<Margins['clusterBills']>[number]} of */
const clusterBill = ({ month, cost, counted }) =>
  h('p', { class: 'muted' }, 'The cloud bills ', figure(cost), ` for the cluster itself in ${periodName(month)}. `,
    counted ? 'OpenCost has no cost of that month, so it is a part of the cloud bill above.' : "OpenCost's costs are for the same resources, so the margin does not count it again.");

/** @param {string} period @param {string} key @param {boolean} accrued */
async function margins(period, key, accrued) {
  const report = await getMargins({ period, by: key, accrued: accrued ? 'true' : undefined });
  const { total, items } = report;
  if (!items.length) return card(noCharges(span()));

  const name = (/** @type {Margins['items'][number]} */ { keys }) => {
    const text = valueName(key, keys[key]);
    return /^\(.*\)$/.test(text) && keys[key] ? capitalized(text.slice(1, -1)) : text;
  };
  /** Null is unknown if hours are missing, and otherwise does not apply. @param {MarginFigures} f @param {'revenue' | 'cost' | 'unbilled' | 'idle'} field */
  const cell = (f, field) => (f[field] || (field === 'idle' ? f.hoursWithoutIdle : f.hoursWithoutCost) ? known(f[field]) : '');
  /** @param {string} title @param {'revenue' | 'cost' | 'unbilled' | 'idle'} field @param {string} kind @returns {import('../table.js').Column<typeof items[number]>} */
  const column = (title, field, kind) => ({ title, kind, sums: (i) => i[field] ?? {}, cell: (i) => cell(i, field), total: cell(total, field) });
  /** @param {string} title @param {'cloud' | 'cloudUnbilled'} field @returns {import('../table.js').Column<typeof items[number]>} */
  const cloudColumn = (title, field) =>
    ({ title, kind: 'number wide', sums: (i) => i[field] ?? {}, cell: (i) => (i[field] ? known(i[field]) : ''), total: known(total[field] ?? null) });
  // If the cloud's bill has the cluster's cost, that of OpenCost is not missing.
  const withOpenCost = !total.cloud || !!total.cost || !!total.idle || total.hoursWithoutCost > 0;
  const percent = (/** @type {MarginFigures} */ f) => (f.marginPercent ? `${f.marginPercent}%` : '');
  return [
    tiles(
      tile('Revenue', figure(total.revenue),
        [report.prepaid && [figure(report.prepaid), ' of it is paid from prepaid credit. '], provisionalNote(report.provisional)]),
      withOpenCost && tile('Cost of workloads', known(total.cost), total.unbilled && currencies(total.unbilled).length > 0 && [figure(total.unbilled), ' of it is not billed']),
      withOpenCost && tile('Idle capacity', known(total.idle), 'Paid for, but unused'),
      total.cloud && tile('Cloud bill', figure(total.cloud),
        total.cloudUnbilled && currencies(total.cloudUnbilled).length > 0 && [figure(total.cloudUnbilled), ' of it is not billed']),
      tile('Margin', result(total), total.marginPercent && `${percent(total)} of the revenue`)),
    gaps(report),
    currencies(total.revenue, total.cost ?? {}, total.cloud ?? {}).length > 1 && notice('Revenue and cost have several currencies, which are not converted.'),
    card(
      table({
        rows: items,
        sort: key === 'month' ? '-Month' : '-Revenue',
        columns: [
          { title: keyName(key), text: (i) => (key === 'month' ? i.keys.month : name(i)), cell: name, total: 'Total' },
          column('Revenue', 'revenue', 'number'),
          ...(withOpenCost ? [column('Cost', 'cost', 'number wide'), column('Of which unbilled', 'unbilled', 'number wide'), column('Idle', 'idle', 'number wide')] : []),
          ...(total.cloud ? [cloudColumn('Cloud', 'cloud'), cloudColumn('Cloud, unbilled', 'cloudUnbilled')] : []),
          { title: 'Margin', kind: 'number', sums: (i) => i.margin ?? {}, cell: result, total: result(total) },
          { title: 'Percent', kind: 'number wide', cell: percent, total: percent(total) },
        ],
      }),
      h('p', { class: 'muted' }, 'The margin is the revenue, less the cost of workloads and of idle capacity. Costs are those that OpenCost reports. ',
        total.cloud && "The cloud's bill is subtracted too. ", accrued && ACCRUAL),
      (report.clusterBills ?? []).map(clusterBill)),
  ];
}
