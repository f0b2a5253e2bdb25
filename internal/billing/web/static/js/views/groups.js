// The bill grouped by one key. With filters, it explains a figure of another view.

import { getGroups } from '../api.js';
import { csvFile, keyFields } from '../csv.js';
import { h } from '../dom.js';
import { figure, shareOf } from '../figures.js';
import { filterChips, groupName, keyPicker, labelPrompt, matching, requestedKeys, selectedKey } from '../grouping.js';
import { basis, basisQuery, explanationLink, isAccrued, month, namespace as selectedNamespace, pageLink, param, period, span } from '../location.js';
import { sum } from '../money.js';
import { keyName } from '../names.js';
import { periodName } from '../periods.js';
import { table } from '../table.js';
import { ACCRUAL, basisPicker, card, chip, deferred, download, noCharges, notice, row } from '../widgets.js';

/** @returns {View} */
export const groupsView = () => ({
  title: 'Breakdown',
  subtitle: periodName(period()),
  controls: [keyPicker(['account', 'tenant', 'namespace', 'subscription', 'offering', 'meter', 'class', 'day', 'month']), basisPicker()],
  body: labelPrompt() || deferred(groups),
});

async function groups() {
  const [key, keys, within] = [selectedKey(), requestedKeys(), period()];
  const [subtree, namespace] = [param('subtree'), param('namespace')];
  const bill = await getGroups({ period: within, by: keys.join(','), subscription: subtree, namespace: namespace ?? selectedNamespace(), ...basisQuery() });
  const items = matching(bill.items);
  const total = sum(items.map((g) => g.total));
  const share = shareOf(items.map((g) => g.total));
  const explain = (/** @type {Group} */ g) => explanationLink(g.keys, within, { subtree, namespace, ...basis() });
  const open = (/** @type {Group} */ g) => (key === 'account' && g.keys.account ? pageLink({ account: g.keys.account }) : explain(g));
  const name = (/** @type {Group} */ g) => groupName(g.keys, bill.names);
  const isTime = key === 'day' || key === 'month';
  const dropped = bill.months?.filter((m) => m.coverage === 'dropped').map((m) => periodName(m.month)) ?? [];
  const chips = [
    ...(within === span() ? [] : [chip(periodName(within), { period: month() })]),
    ...(subtree ? [chip(`${bill.names[subtree] ?? 'One Subscription'} and its children`, { subtree: undefined })] : []),
    ...(namespace ? [chip(`Namespace: ${namespace}`, { namespace: undefined })] : []),
    ...filterChips(bill.names),
  ];
  return [
    chips.length > 0 && row(chips),
    dropped.length > 0 && notice(`The charges of ${dropped.join(', ')} are no longer stored, and are left out.`),
    card(!items.length ? noCharges(within) : table({
      rows: items,
      sort: isTime ? keyName(key) : '-Amount',
      tools: download('Download CSV', async () => [`bill-${within}-by-${key}.csv`, csvFile(items, keyFields(keys), { total: (g) => g.total })]),
      columns: [
        { title: keyName(key), text: isTime ? (g) => g.keys[key] : name, cell: (g) => h('a', { href: open(g) }, name(g)), total: 'Total' },
        { title: 'Share', kind: 'graphic wide', cell: (g) => share(g.total) },
        { title: 'Amount', kind: 'number', sums: (g) => g.total, cell: (g) => figure(g.total, explain(g)), total: figure(total, undefined, { parts: items.map((g) => g.total) }) },
        bill.forecast && {
          title: 'Forecast', kind: 'number', sums: (g) => g.forecast, cell: (g) => figure(g.forecast, explain(g)), total: figure(sum(items.map((g) => g.forecast))),
        },
      ],
    }), isAccrued() && items.length > 0 && h('p', { class: 'muted' }, ACCRUAL)),
  ];
}
