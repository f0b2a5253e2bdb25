// Who is billed: each BillingAccount, and each namespace without one.

import { context, getGroups } from '../api.js';
import { h } from '../dom.js';
import { figure, shareOf } from '../figures.js';
import { basisQuery, pageLink, span } from '../location.js';
import { sum } from '../money.js';
import { accountOf, count } from '../names.js';
import { periodName } from '../periods.js';
import { table } from '../table.js';
import { basisPicker, card, deferred, noCharges } from '../widgets.js';

const MAX_NAMES = 3;

/** @returns {View} */
export const accountsView = () => ({ title: 'Accounts', subtitle: periodName(span()), controls: basisPicker(), body: deferred(() => accounts(span())) });

/** @param {string} period */
async function accounts(period) {
  const bill = await getGroups({ period, by: 'account,namespace', ...basisQuery() });
  // Access to a namespace does not include its account.
  const accountOfGroup = (/** @type {Group} */ g) => (context.namespaces ? '' : g.keys.account);
  const companies = new Map(bill.customers?.map((c) => [c.account, c.name]));
  const rows = [...Map.groupBy(bill.items, (g) => accountOfGroup(g) || `/${g.keys.namespace}`).values()].map((groups) => {
    const [account, namespaces] = [accountOfGroup(groups[0]), groups.map((g) => g.keys.namespace).filter((name) => !accountOf(name))];
    return {
      account, namespaces, name: companies.get(account) || account || namespaces[0], href: pageLink(account ? { account } : { ns: namespaces[0] }),
      total: sum(groups.map((g) => g.total)), forecast: sum(groups.map((g) => g.forecast)), parts: groups.flatMap((g) => [g.total, g.forecast]),
    };
  });
  if (!rows.length) return card(noCharges(period));
  const share = shareOf(rows.map((r) => r.total));
  const parts = rows.flatMap((r) => r.parts);
  return card(table({
    rows,
    sort: bill.forecast ? '-Forecast' : '-Amount',
    columns: [
      {
        title: 'Name', text: (r) => (companies.get(r.account) ? `${r.name} (${r.account})` : r.name), total: 'Total',
        cell: (r) => [h('a', { href: r.href }, r.name), companies.get(r.account) && h('small', {}, r.account)],
      },
      {
        title: 'Kind', kind: 'wide', text: (r) => (r.account ? `Account ${r.namespaces.join(' ')}` : 'Namespace'),
        cell: (r) => (r.account ? ['Account', h('small', {}, r.namespaces.length > MAX_NAMES ? count(r.namespaces.length, 'namespace') : r.namespaces.join(', '))] : 'Namespace'),
      },
      { title: 'Share', kind: 'graphic wide', cell: (r) => share(r.total) },
      { title: 'Amount', kind: 'number', sums: (r) => r.total, cell: (r) => figure(r.total, r.href, r), total: figure(bill.total, undefined, { parts }) },
      bill.forecast && { title: 'Forecast', kind: 'number', sums: (r) => r.forecast, cell: (r) => figure(r.forecast, r.href, r), total: figure(bill.forecast, undefined, { parts }) },
    ],
  }));
}
