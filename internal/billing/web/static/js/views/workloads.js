// The usage charges by workload or by the namespace in which they ran, and the rest of the bill.

import { getGroups } from '../api.js';
import { csvFile, keyFields } from '../csv.js';
import { h } from '../dom.js';
import { figure, shareOf, tile, tiles } from '../figures.js';
import { filterChips, matching } from '../grouping.js';
import { basis, basisQuery, filters, link, param, span, where } from '../location.js';
import { sum } from '../money.js';
import { count, valueName } from '../names.js';
import { periodName } from '../periods.js';
import { table } from '../table.js';
import { basisPicker, card, cardTitle, deferred, download, empty, noCharges, row, select } from '../widgets.js';

/** Values in parentheses, such as (fees), name no workload or namespace. @param {string} value */
export const isNamed = (value) => !value.startsWith('(');

/** Links to the Subscriptions that pay for a workload. @param {string} workload */
export const workloadLink = (workload) => link('groups', { by: 'subscription', ...basis(), ...where({ workload }) });

/** @param {string} workload NAMESPACE/KIND/NAME. */
export function workloadCell(workload) {
  const [namespace, kind, ...name] = workload.split('/');
  return [h('a', { href: workloadLink(workload) }, name.join('/')), h('small', {}, `${kind} in ${namespace}`)];
}

/** @returns {View} */
export function workloadsView() {
  const key = param('by') === 'usage-namespace' ? 'usage-namespace' : 'workload';
  return {
    title: 'Workloads',
    subtitle: periodName(span()),
    controls: [select('Group by', 'by', key, [['workload', 'Workload'], ['usage-namespace', 'Namespace of use']]), basisPicker()],
    body: deferred(() => workloads(span(), key)),
  };
}

/** @param {string} period @param {string} key */
async function workloads(period, key) {
  const keys = [...new Set([...Object.keys(filters()), key])];
  const bill = await getGroups({ period, by: keys.join(','), ...basisQuery() });
  const [items, chips] = [matching(bill.items), filterChips(bill.names)];
  if (!items.length) return [chips.length > 0 && row(chips), card(noCharges(period))];

  const [named, others] = [true, false].map((wanted) => items.filter((g) => isNamed(g.keys[key]) === wanted));
  const [usage, rest, total] = [named, others, items].map((groups) => sum(groups.map((g) => g.total)));
  const share = shareOf(named.map((g) => g.total));
  const open = (/** @type {Group} */ g) => (key === 'workload' ? workloadLink(g.keys[key]) : link('workloads', { ...basis(), ...where(g.keys) }));
  return [
    chips.length > 0 && row(chips),
    others.length > 0 && tiles(
      tile('Workloads', figure(usage), key === 'workload' ? count(named.length, 'workload') : `In ${count(named.length, 'namespace')}`),
      tile('Other costs', figure(rest), 'Listed below the workloads'),
      tile('Total', figure(total, undefined, { parts: [usage, rest] }), 'Workloads and other costs')),
    card(!named.length ? empty('No workloads', 'None of the amounts below can be traced to a workload.') : table({
      rows: named,
      sort: '-Amount',
      tools: download('Download CSV', async () => [`bill-${period}-by-${key}.csv`, csvFile(items, keyFields(keys), { total: (g) => g.total })]),
      columns: [
        {
          title: key === 'workload' ? 'Workload' : 'Namespace', text: (g) => g.keys[key], total: 'Total',
          cell: (g) => (key === 'workload' ? workloadCell(g.keys[key]) : h('a', { href: open(g) }, g.keys[key])),
        },
        { title: 'Share', kind: 'graphic wide', cell: (g) => share(g.total) },
        { title: 'Amount', kind: 'number', sums: (g) => g.total, cell: (g) => figure(g.total, open(g)), total: figure(usage) },
      ],
    })),
    others.length > 0 && card(cardTitle('Other costs'), table({
      rows: others,
      plain: true,
      sort: '-Amount',
      columns: [
        { title: 'Item', cell: (g) => valueName(key, g.keys[key]), total: 'Total' },
        { title: 'Amount', kind: 'number', sums: (g) => g.total, cell: (g) => figure(g.total), total: figure(rest) },
      ],
    })),
  ];
}
