// Draws the header and the view that the URL selects.

import { accounts, askIfClosed, cancelReports, closed, context, examplePrices, mayReadMargins, refresh } from './api.js';
import { destroyCharts, restyleCharts } from './chart.js';
import { fill, h, keepFocus } from './dom.js';
import { account, amended, link, month, namespace, pageLink, param, period, span } from './location.js';
import { DAY, MONTH, addMonths, daysOf, isPeriod, isRange, periodName } from './periods.js';
import { accountsView } from './views/accounts.js';
import { budgetsView } from './views/budgets.js';
import { changeView } from './views/change.js';
import { downloadsView } from './views/downloads.js';
import { explainView } from './views/explain.js';
import { groupsView } from './views/groups.js';
import { marginView } from './views/margin.js';
import { overviewView } from './views/overview.js';
import { settlementView } from './views/settlement.js';
import { statementView, statementsView } from './views/statements.js';
import { treeView } from './views/tree.js';
import { trendView } from './views/trend.js';
import { workloadsView } from './views/workloads.js';
import { badge, failure } from './widgets.js';

let showsMargins = false;
const isLimited = () => !!(account() || namespace());

/**
 * A view has either a tab, which may depend on the scope, or the view under whose tab it appears.
 * @type {Map<string, {draw: () => View, tab?: string, when?: () => boolean, under?: string}>}
 */
const VIEWS = new Map([
  ['overview', { draw: overviewView, tab: 'Overview' }],
  ['trend', { draw: trendView, tab: 'Trend' }],
  ['accounts', { draw: accountsView, tab: 'Accounts', when: () => !isLimited() && context.namespaces?.length !== 1 }],
  ['tree', { draw: treeView, tab: 'Subscriptions' }],
  ['groups', { draw: groupsView, tab: 'Breakdown' }],
  ['workloads', { draw: workloadsView, tab: 'Workloads' }],
  ['change', { draw: changeView, tab: 'Change' }],
  ['budgets', { draw: budgetsView, tab: 'Budgets' }],
  ['settlement', { draw: settlementView, tab: 'Contract', when: () => !!account() }],
  ['statements', { draw: statementsView, tab: 'Statements' }],
  ['downloads', { draw: downloadsView, tab: 'Downloads' }],
  ['margin', { draw: marginView, tab: 'Margin', when: () => showsMargins && !isLimited() }],
  ['explain', { draw: explainView, under: 'tree' }],
  ['statement', { draw: statementView, under: 'statements' }],
]);

const RANGE_VIEWS = ['overview', 'accounts', 'tree', 'groups', 'workloads', 'change', 'margin'];

/** Their reports do not say whether a month is closed. */
const UNMARKED_VIEWS = ['change', 'settlement', 'downloads', 'margin'];

const byId = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const [main, months, theme] = [byId('main'), /** @type {HTMLSelectElement} */ (byId('month')), /** @type {HTMLSelectElement} */ (byId('theme'))];
const days = ['first-day', 'last-day'].map((id) => /** @type {HTMLInputElement} */ (byId(id)));
const viewName = () => param('view') ?? 'overview';

/** Marks the heading once a response says that its period is closed. */
let markClosed = () => {};

function drawTabs() {
  const selected = VIEWS.get(viewName())?.under ?? viewName();
  fill(byId('views'), [...VIEWS].map(([name, { tab, when }]) =>
    tab && (when?.() ?? true) && h('a', { id: `tab-${name}`, href: link(name), 'aria-current': name === selected && 'page' }, tab)));
}

function drawHeader() {
  const recent = Array.from({ length: 24 }, (_, i) => addMonths(context.now.slice(0, MONTH), -i));
  fill(months, [...new Set([month(), ...recent])].sort().reverse().map((m) => h('option', { value: m, selected: m === month() }, periodName(m))));
  const ranged = isRange(period());
  [byId('range').textContent, byId('days').hidden] = [ranged ? 'Whole month' : 'Date range', !ranged];
  for (const id of ['earlier', 'month', 'later']) byId(id).hidden = ranged;
  days.forEach((input, i) => input.value === daysOf(span())[i] || (input.value = daysOf(span())[i])); // Assigning would interrupt typing.

  const [kind, name] = account() ? ['Account', account()] : ['Namespace', namespace()];
  fill(byId('scope'), !name ? context.namespaces?.join(', ') ?? 'All namespaces' : context.account ? `${kind} ${name}`
    : h('a', { class: 'chip', href: pageLink({}), 'aria-label': `Leave the ${kind.toLowerCase()} ${name}` }, `${kind} ${name} ×`));
  drawTabs();
}

function draw() {
  cancelReports();
  destroyCharts();
  [accounts.selected, accounts.namespace] = [account(), namespace()];
  const view = VIEWS.get(viewName());
  if (!view || !isPeriod(period())) {
    const problem = view ? `The period “${period()}” in the URL is invalid. Use one such as 2027-01.` : `The view “${viewName()}” in the URL does not exist.`;
    fill(main, failure(problem), h('a', { href: '#' }, 'Go to the overview'));
    return;
  }
  drawHeader();
  const [first, last] = daysOf(period());
  if (first > last) return fill(main, failure('The first day is after the last. Change one of them.'));

  const { title, subtitle, controls, body } = view.draw();
  const [text, mark] = [subtitle ?? periodName(month()), badge('Closed', 'good')];
  markClosed = () => { mark.hidden = month() > closed.through; };
  markClosed();
  if (UNMARKED_VIEWS.includes(viewName())) askIfClosed(month());
  document.title = `${title} · ${text} · FinOps`;
  fill(main,
    h('div', { class: 'row spread heading' },
      h('div', {}, h('h1', { tabindex: '-1' }, title), h('p', { class: 'muted' }, text, ' ', mark)),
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
    mayReadMargins().then((allowed) => {
      if (allowed === showsMargins) return;
      showsMargins = allowed;
      if (isPeriod(period())) keepFocus(drawTabs);
    });
  } catch (error) {
    fill(main, failure(error, reload));
  }
}

/** @param {string} period */
function showMonth(period) {
  location.hash = viewName() === 'statement' ? link('statements', { period }) : amended({ period });
}

/** Stays in a view that can show a range, and otherwise opens the overview. @param {string[]} ends */
function showRange(ends) {
  const period = ends.join('..');
  if (isPeriod(period) && period >= '1970') location.hash = RANGE_VIEWS.includes(viewName()) ? amended({ period }) : link('overview', { period });
}

function toggleRange() {
  const [[first, last], today] = [daysOf(month()), context.now.slice(0, DAY)];
  if (isRange(period())) showMonth(month());
  else showRange([first, first <= today && today < last ? today : last]);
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
examplePrices.onFound = () => { byId('examples').hidden = false; };
closed.onChange = () => markClosed();
byId('range').addEventListener('click', toggleRange);
byId('days').addEventListener('change', () => showRange(days.map((input) => input.value)));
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
