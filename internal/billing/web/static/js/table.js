// A table with search, sorting and pages. Its DOM holds one page, except while printing.

import { fill, h, keepFocus } from './dom.js';
import { param, remember } from './location.js';
import { currenciesByUse, micros } from './money.js';

const PAGE_SIZE = 50;

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} title
 * @property {(row: Row) => Content} cell
 * @property {string} [kind] CSS classes: "number" aligns right, and "wide" hides the column on a phone.
 * @property {(row: Row) => string} [text] Makes the column searchable and sortable.
 * @property {(row: Row) => Sums | undefined} [sums] Makes the column sortable.
 * @property {Content} [total]
 */

/** @template Row @typedef {(a: Row, b: Row) => number} Order */

/**
 * @template Row
 * @typedef {object} Options
 * @property {Row[]} rows
 * @property {(Column<Row> | false | undefined)[]} columns
 * @property {string} [sort] The title of the column to sort by, with "-" in front for descending order.
 * @property {boolean} [plain] Omits search and sorting, and keeps no state in the URL.
 * @property {Content} [tools]
 * @property {(matches: ((row: Row) => boolean) | undefined, order: Order<Row>) => Row[]} [arrange] Replaces filtering and sorting.
 */

let printing = false;
for (const type of ['beforeprint', 'afterprint']) {
  addEventListener(type, () => {
    printing = type === 'beforeprint';
    document.querySelectorAll('table').forEach(redraw);
  });
}

/** Arranges and draws the rows again. @param {Element} inside An element of the table. */
export function redraw(inside) {
  inside.dispatchEvent(new Event('redraw', { bubbles: true }));
}

const collator = new Intl.Collator('en', { numeric: true });

/** Orders amounts by the most frequent currency, then by the next. @template Row @param {Row[]} rows @param {Column<Row>} [column] @returns {Order<Row>} */
function ascending(rows, column) {
  const { text, sums } = column ?? {};
  if (!sums) return text ? (a, b) => collator.compare(text(a), text(b)) : () => 0;
  const currencies = currenciesByUse(rows.map((row) => sums(row) ?? {}));
  const amounts = new Map(rows.map((row) => [row, currencies.map((c) => micros(sums(row), c))]));
  return (a, b) => {
    const [left = [], right = []] = [amounts.get(a), amounts.get(b)];
    const i = left.findIndex((n, i) => n !== right[i]);
    return i < 0 ? 0 : left[i] < right[i] ? -1 : 1;
  };
}

/** Moves the focus to the same column of the next or previous row. @param {KeyboardEvent} event */
function moveFocus(event) {
  const cell = /** @type {Element} */ (event.target).closest('td');
  if (!cell || (event.key !== 'ArrowDown' && event.key !== 'ArrowUp')) return;
  const row = cell.parentElement?.[event.key === 'ArrowDown' ? 'nextElementSibling' : 'previousElementSibling'];
  (row?.children[cell.cellIndex].querySelector('a') ?? row?.querySelector('a'))?.focus();
  event.preventDefault();
}

/** @template Row @param {Options<Row>} options */
export function table({ rows, plain, tools, arrange, ...options }) {
  const columns = options.columns.filter((column) => !!column);
  const saved = (/** @type {string} */ name) => (plain ? undefined : param(name));
  const state = { q: saved('q') ?? '', sort: saved('sort') ?? options.sort ?? '', page: saved('page') ?? '1' };
  const [head, body, foot] = [h('thead'), h('tbody', { onkeydown: moveFocus }), h('tfoot')];
  const pager = h('div', { class: 'row spread controls' });
  const searched = h('p', { class: 'muted', role: 'status' });

  /** @param {Partial<typeof state>} changes */
  function update(changes) {
    Object.assign(state, { page: '1' }, changes);
    if (!plain) remember({ page: undefined, ...changes, q: state.q || undefined });
    keepFocus(draw);
  }

  function arranged() {
    const words = state.q.toLowerCase().split(/\s+/).filter(Boolean);
    const matches = (/** @type {Row} */ row) => {
      const text = columns.map((column) => column.text?.(row)).join(' ').toLowerCase();
      return words.every((word) => text.includes(word));
    };
    const compare = ascending(rows, columns.find((column) => column.title === state.sort.replace(/^-/, '')));
    /** @type {Order<Row>} */
    const order = state.sort.startsWith('-') ? (a, b) => compare(b, a) : compare;
    if (arrange) return arrange(words.length ? matches : undefined, order);
    return (words.length ? rows.filter(matches) : [...rows]).sort(order);
  }

  /** @param {Column<Row>} column @param {number} i */
  function heading({ title, kind, text, sums }, i) {
    const direction = state.sort === title ? 'ascending' : state.sort === `-${title}` ? 'descending' : undefined;
    const sort = direction === 'ascending' || (!direction && sums) ? `-${title}` : title;
    if (plain || !(text || sums)) return h('th', { class: kind, scope: 'col' }, title);
    return h('th', { class: kind, scope: 'col', 'aria-sort': direction }, h('button', { id: `sort-${i}`, onclick: () => update({ sort }) }, title));
  }

  function draw() {
    const all = arranged();
    const pages = Math.max(1, Math.ceil(all.length / PAGE_SIZE));
    const page = Math.min(pages, Math.max(1, parseInt(state.page) || 1));
    const first = (page - 1) * PAGE_SIZE;
    const shown = printing ? all : all.slice(first, first + PAGE_SIZE);
    const turn = (/** @type {string} */ text, /** @type {number} */ to) => {
      const exists = to >= 1 && to <= pages;
      return h('button', { id: `page-${text}`, 'aria-disabled': String(!exists), onclick: () => exists && update({ page: String(to) }) }, text);
    };
    fill(head, h('tr', {}, columns.map(heading)));
    fill(body, shown.map((row) => h('tr', {}, columns.map((column) => h('td', { class: column.kind }, column.cell(row))))));
    searched.textContent = all.length ? `Showing the matches for “${state.q}”.` : `Nothing matches “${state.q}”.`;
    searched.hidden = !state.q;
    foot.hidden = !!state.q; // The total includes the rows that do not match.
    pager.hidden = pages === 1;
    fill(pager,
      h('span', { class: 'muted' }, `${(first + 1).toLocaleString('en')}–${(first + shown.length).toLocaleString('en')} of ${all.length.toLocaleString('en')}`),
      h('span', { class: 'row' }, turn('Previous', page - 1), turn('Next', page + 1)));
  }

  const hasTotal = columns.some((column) => column.total);
  fill(foot, h('tr', {}, columns.map((column) => h('td', { class: column.kind }, column.total))));
  draw();
  return h('div', { class: 'stack', onredraw: () => keepFocus(draw) },
    !plain && h('div', { class: 'row spread controls' },
      h('input', { type: 'search', placeholder: 'Search', 'aria-label': 'Search', value: state.q, oninput: (event) => update({ q: event.target.value }) }),
      h('div', { class: 'row' }, tools)),
    searched,
    h('div', { class: 'scroll' }, h('table', {}, head, body, hasTotal && foot)),
    pager);
}
