// The bill as an expandable tree.

import { getForecastBill } from '../api.js';
import { csvFile } from '../csv.js';
import { h } from '../dom.js';
import { figure, partsOf } from '../figures.js';
import { basis, basisQuery, explanationLink, link, param, remember, span } from '../location.js';
import { accountLabel, accountOf, capitalized, termName } from '../names.js';
import { periodName } from '../periods.js';
import { redraw, table } from '../table.js';
import { badge, basisPicker, card, deferred, download, noCharges } from '../widgets.js';
import { budgetBadge } from './budgets.js';

// A bill with at most this many Subscriptions starts expanded.
const SMALL = 20;
const MAX_INDENT = 8;

/** @param {BillItem} item */
const stateName = ({ state }) => (state === 'released' ? 'Ended' : capitalized(state));

/** @returns {View} */
export function treeView() {
  const period = span();
  return {
    title: 'Subscriptions',
    subtitle: periodName(period),
    controls: basisPicker(),
    body: card(deferred(async () => {
      const bill = await getForecastBill({ period, ...basisQuery() });
      return bill.items.length || bill.accounts ? treeTable(bill, period) : noCharges(period);
    })),
  };
}

/**
 * Returns the items, followed by the lines of accounts as roots without a uid.
 * @param {Bill} bill @param {(line: AccountItem) => string} name @returns {(BillItem & {account?: string})[]}
 */
const rowsOf = (bill, name) => [...bill.items, ...(bill.accounts ?? []).map((line) => ({
  uid: '', namespace: accountLabel(line.account), name: name(line), offering: '', parentUid: null, depth: 0, state: '', account: line.account,
  own: line.total, subtree: line.total, subtreeForecast: line.forecast,
}))];

/** Returns the name and content of "bill -o csv". @param {Bill} bill @param {string} period @returns {[string, Blob]} */
export const billFile = (bill, period) => [`bill-${period}.csv`, csvFile(rowsOf(bill, (line) => `${line.kind} ${line.termId ?? ''}`.trim()), {
  uid: (i) => i.uid, namespace: (i) => i.namespace, name: (i) => i.name, offering: (i) => i.offering,
  parentUid: (i) => i.parentUid, depth: (i) => i.depth, state: (i) => i.state,
}, { own: (i) => i.own, subtree: (i) => i.subtree })];

/** Returns the uids of the matching items and their ancestors. @param {BillItem[]} items @param {(item: BillItem) => boolean} matches */
function withAncestors(items, matches) {
  /** @type {Set<string | null>} */
  const found = new Set();
  for (const item of items.toReversed()) { // Children come before their parents.
    if (found.has(item.uid) || matches(item)) found.add(item.uid).add(item.parentUid);
  }
  return found;
}

/** @param {Bill} bill @param {string} period */
function treeTable(bill, period) {
  const items = rowsOf(bill, termName).map((item, i) => ({ ...item, uid: item.uid || `account-line-${i}` }));
  const children = Map.groupBy(items, (item) => item.parentUid);
  let expandAll = param('expand') ? param('expand') === 'all' : items.length <= SMALL;
  const toggled = new Set(param('toggled')?.split(','));
  let searching = false;
  const isOpen = (/** @type {BillItem} */ item) => searching || expandAll !== toggled.has(item.uid);

  /** @param {Element} inside */
  function save(inside) {
    remember({ expand: expandAll ? 'all' : 'none', toggled: [...toggled].join(',') || undefined });
    redraw(inside);
  }

  /** @param {BillItem} item */
  function node(item) {
    const expandable = children.has(item.uid) && !searching;
    const setOpen = (/** @type {boolean} */ open) => {
      if (!expandable || open === isOpen(item)) return;
      if (!toggled.delete(item.uid)) toggled.add(item.uid);
      save(element);
    };
    const onkeydown = (/** @type {KeyboardEvent} */ event) => {
      if (!event.altKey && (event.key === 'ArrowRight' || event.key === 'ArrowLeft')) setOpen(event.key === 'ArrowRight');
    };
    /** @type {HTMLElement} */
    const element = h('div', { class: 'node', style: `--depth: ${Math.min(item.depth, MAX_INDENT)}`, onkeydown },
      expandable
        ? h('button', { id: `toggle-${item.uid}`, 'aria-label': `Children of ${item.name}`, 'aria-expanded': String(isOpen(item)), onclick: () => setOpen(!isOpen(item)) })
        : h('span'),
      h('div', {}, h('a', { id: `name-${item.uid}`, href: own(item) }, item.name), h('small', {}, accountOf(item.namespace) ? `Account ${accountOf(item.namespace)}` : item.namespace)));
    return element;
  }

  const own = (/** @type {BillItem & {account?: string}} */ item) => explanationLink({ subscription: item.account ? item.namespace : item.uid }, period, basis());
  const subtree = (/** @type {BillItem} */ item) => (children.has(item.uid) ? explanationLink({}, period, { subtree: item.uid, ...basis() }) : own(item));
  const setAll = (/** @type {string} */ text, /** @type {boolean} */ open) =>
    h('button', { onclick: (event) => { expandAll = open; toggled.clear(); save(event.target); } }, text);

  return table({
    rows: items,
    sort: '-With children',
    tools: [children.size > 1 && [setAll('Expand all', true), setAll('Collapse all', false)], download('Download CSV', async () => billFile(bill, period))],
    arrange(matches, order) {
      const found = matches && withAncestors(items, matches);
      const below = (/** @type {string | null} */ uid) => (children.get(uid) ?? []).filter((item) => found?.has(item.uid) ?? true).sort(order).reverse();
      searching = !!found;
      const [visible, pending] = [/** @type {BillItem[]} */ ([]), below(null)];
      for (let item; (item = pending.pop());) {
        visible.push(item);
        if (isOpen(item)) below(item.uid).forEach((child) => pending.push(child));
      }
      return visible;
    },
    columns: [
      { title: 'Subscription', text: (i) => `${i.namespace}/${i.name}`, cell: node, total: 'Total' },
      { title: 'Offering', kind: 'wide', text: (i) => i.offering, cell: (i) => i.offering },
      {
        title: 'State', kind: 'wide', text: stateName,
        cell: (i) => [i.state === 'active' ? 'Active' : i.state && badge(stateName(i), 'muted'), ' ', i.budget && i.budget.state !== 'WithinBudget' && budgetBadge(i.budget)],
      },
      { title: 'Amount', kind: 'number wide', sums: (i) => i.own, cell: (i) => figure(i.own, own(i)) },
      { title: 'With children', kind: 'number', sums: (i) => i.subtree, cell: (i) => figure(i.subtree, subtree(i)), total: figure(bill.total, link('groups', basis()), { parts: partsOf(bill) }) },
      bill.forecast && {
        title: 'Forecast', kind: 'number wide', sums: (i) => i.subtreeForecast, cell: (i) => figure(i.subtreeForecast, subtree(i)), total: figure(bill.forecast, link('groups'), { parts: partsOf(bill) }),
      },
    ],
  });
}
