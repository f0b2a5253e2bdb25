// Draws the header and the view that the URL selects.

import { accounts, cancelReports, context, refresh } from './api.js';
import { destroyCharts, restyleCharts } from './chart.js';
import { fill, h, keepFocus } from './dom.js';
import { account, amended, link, month, param, period } from './location.js';
import { MONTH, addMonths, isPeriod, periodName } from './periods.js';
import { budgetsView } from './views/budgets.js';
import { changeView } from './views/change.js';
import { downloadsView } from './views/downloads.js';
import { explainView } from './views/explain.js';
import { groupsView } from './views/groups.js';
import { overviewView } from './views/overview.js';
import { settlementView } from './views/settlement.js';
import { statementView, statementsView } from './views/statements.js';
import { treeView } from './views/tree.js';
import { failure } from './widgets.js';

/** A view has either a tab or the view under whose tab it appears. @type {Map<string, {draw: () => View, tab?: string, under?: string}>} */
const VIEWS = new Map([
  ['overview', { draw: overviewView, tab: 'Overview' }],
  ['tree', { draw: treeView, tab: 'Subscriptions' }],
  ['groups', { draw: groupsView, tab: 'Breakdown' }],
  ['change', { draw: changeView, tab: 'Change' }],
  ['budgets', { draw: budgetsView, tab: 'Budgets' }],
  ['settlement', { draw: settlementView, tab: 'Contract' }],
  ['statements', { draw: statementsView, tab: 'Statements' }],
  ['downloads', { draw: downloadsView, tab: 'Downloads' }],
  ['explain', { draw: explainView, under: 'tree' }],
  ['statement', { draw: statementView, under: 'statements' }],
]);

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const [main, months, theme] = [byId('main'), /** @type {HTMLSelectElement} */ (byId('month')), /** @type {HTMLSelectElement} */ (byId('theme'))];
const viewName = () => param('view') ?? 'overview';

/** @param {string} selected The name of the current tab's view. */
function drawHeader(selected) {
  const recent = Array.from({ length: 24 }, (_, i) => addMonths(context.now.slice(0, MONTH), -i));
  fill(months, [...new Set([month(), ...recent])].sort().reverse().map((m) => h('option', { value: m, selected: m === month() }, periodName(m))));
  const namespaces = context.namespaces?.join(', ') ?? 'All namespaces';
  fill(byId('scope'), !account() ? namespaces : context.account ? `Account ${account()}`
    : h('a', { href: link('overview', { account: undefined }), 'aria-label': `Leave the account ${account()}` }, `Account ${account()} ×`));
  fill(byId('views'), [...VIEWS].map(([name, { tab }]) =>
    tab && (name !== 'settlement' || !!account()) && h('a', { id: `tab-${name}`, href: link(name), 'aria-current': name === selected && 'page' }, tab)));
}

function draw() {
  cancelReports();
  destroyCharts();
  accounts.selected = account();
  const view = VIEWS.get(viewName());
  if (!view || !isPeriod(period())) {
    const problem = view ? `The period “${period()}” in the URL is invalid. Use one such as 2027-01.` : `The view “${viewName()}” in the URL does not exist.`;
    fill(main, failure(problem), h('a', { href: '#' }, 'Go to the overview'));
    return;
  }
  drawHeader(view.under ?? viewName());
  const { title, subtitle = periodName(month()), controls, body } = view.draw();
  document.title = `${title} · ${subtitle} · FinOps`;
  fill(main,
    h('div', { class: 'row spread heading' },
      h('div', {}, h('h1', { tabindex: '-1' }, title), h('p', { class: 'muted' }, subtitle)),
      h('div', { class: 'row controls' }, controls)),
    body);
}

function focusContent() {
  main.querySelector('h1')?.focus({ preventScroll: true });
  scrollTo(0, 0);
}

async function reload() {
  try {
    await refresh();
    keepFocus(draw);
  } catch (error) {
    fill(main, failure(error, reload));
  }
}

/** @param {string} period */
function showMonth(period) {
  location.hash = viewName() === 'statement' ? link('statements', { period }) : amended({ period });
}

function applyTheme() {
  document.documentElement.style.colorScheme = theme.value;
  restyleCharts();
}

theme.addEventListener('change', applyTheme);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', restyleCharts);
try {
  theme.value = localStorage.getItem('theme') ?? theme.value;
  theme.addEventListener('change', () => localStorage.setItem('theme', theme.value));
} catch {
  // Storage is blocked, so the choice lasts until the page is reloaded.
}
applyTheme();

accounts.onOmitted = () => { byId('omitted').hidden = false; };
months.addEventListener('change', () => showMonth(months.value));
byId('earlier').addEventListener('click', () => showMonth(addMonths(month(), -1)));
byId('later').addEventListener('click', () => showMonth(addMonths(month(), 1)));
byId('refresh').addEventListener('click', reload);
byId('skip').addEventListener('click', focusContent);
addEventListener('hashchange', () => {
  keepFocus(draw);
  if (document.activeElement === document.body) focusContent(); // The link that was followed is gone.
});
addEventListener('keydown', (event) => {
  const search = main.querySelector('input[type=search]');
  if (event.key !== '/' || event.target instanceof HTMLInputElement || !(search instanceof HTMLElement)) return;
  search.focus();
  event.preventDefault();
});
reload();
