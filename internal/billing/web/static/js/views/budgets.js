// The current month's cost and forecast against each budget.

import { context, getForecastBill, isCurrentMonth } from '../api.js';
import { h } from '../dom.js';
import { bar, figure, tile, tiles } from '../figures.js';
import { amended, explanationLink, month, pageLink } from '../location.js';
import { fraction, percent } from '../money.js';
import { MONTH, periodName } from '../periods.js';
import { table } from '../table.js';
import { badge, card, deferred, empty } from '../widgets.js';

/** The most urgent comes first. */
const STATES = new Map([
  ['ActualExceeded', { name: 'Exceeded', tone: 'bad', meaning: 'The cost so far is above the budget' }],
  ['ForecastExceeded', { name: 'At risk', tone: 'warn', meaning: 'The forecast is above the budget' }],
  ['WithinBudget', { name: 'On track', tone: 'good', meaning: 'The forecast is within the budget' }],
]);

export const FORECAST_METHOD =
  'The forecast is the final charges and adjustments, plus the fees still due, plus the average usage of the last 7 days for the rest of the month. ' +
  'Usage is not extrapolated from fewer than 24 final hours, so the forecast of a new Subscription can be below its cost. ' +
  'Shares of idle capacity are estimates until the month is closed.';

/** @param {Budget} budget */
const stateOf = (budget) => STATES.get(budget.state) ?? { name: budget.state, tone: 'muted' };

/** @param {Budget} budget */
export const budgetBadge = (budget) => badge(`Budget ${stateOf(budget).name.toLowerCase()}`, stateOf(budget).tone);

/** Returns the BillingAccounts with a budget. The API has only those that the caller may read. @param {Bill} bill One with a forecast. */
export const accountBudgets = ({ customers = [] }) =>
  customers.flatMap(({ budget, account, name }) => (budget ? [{ account, name: name || account, namespace: `Account ${account}`, uid: '', budget }] : []));

/** @returns {View} */
export const budgetsView = () => ({ title: 'Budgets', body: deferred(() => budgets(month())) });

/** @param {Budget} budget */
function gauge(budget) {
  const [actual, forecast, limit] = [budget.actualMicros, budget.forecastMicros, budget.amountMicros].map(BigInt);
  const end = [actual, forecast].reduce((a, b) => (a > b ? a : b), (limit * 3n) / 2n);
  return h('div', { class: 'share' },
    h('span', { class: 'track' },
      [bar(fraction(forecast, end), `expected ${stateOf(budget).tone}`), bar(fraction(actual, end), stateOf(budget).tone), bar(fraction(limit, end), 'limit')]),
    h('span', {}, percent(forecast, limit)));
}

/** @param {Budget} budget */
const uncounted = ({ otherCurrencies }) =>
  otherCurrencies.length > 0 && h('small', { class: 'warn' }, `Costs in ${otherCurrencies.join(', ')} do not count`);

/** @param {string} period */
async function budgets(period) {
  if (!isCurrentMonth(period)) {
    const now = context.now.slice(0, MONTH);
    return card(empty('Budgets apply to the current month', h('a', { href: amended({ period: now }) }, `Show ${periodName(now)}`)));
  }
  const bill = await getForecastBill({ period });
  const accounts = accountBudgets(bill);
  if (!bill.forecast) throw new Error(`The billing API has no forecast for ${periodName(period)}. Check its version, this machine's clock and --clock-offset.`);
  const used = (/** @type {Budget} */ b) => Number(b.forecastMicros) / Number(b.amountMicros) || 0;
  const rank = (/** @type {Budget} */ b) => [...STATES.keys()].indexOf(b.state);
  const rows = [...accounts, ...bill.items.flatMap(({ budget, ...item }) => (budget ? [{ ...item, account: '', budget }] : []))]
    .sort((a, b) => rank(a.budget) - rank(b.budget) || used(b.budget) - used(a.budget));
  if (!rows.length) return card(empty('No budgets', 'Set ', h('code', {}, 'spec.budget'), ' on a Subscription or a BillingAccount to compare its monthly cost with a limit.'));

  /** @typedef {typeof rows[number]} Row */
  const explain = (/** @type {Row} */ r) => (r.account ? pageLink({ account: r.account }) : explanationLink({}, period, { subtree: r.uid, namespace: r.namespace }));
  /** @param {string} title @param {'actualMicros' | 'forecastMicros' | 'amountMicros'} field @param {string} kind @returns {import('../table.js').Column<Row>} */
  const amounts = (title, field, kind) => {
    const sums = (/** @type {Row} */ r) => ({ [r.budget.currency]: r.budget[field] });
    const tone = (/** @type {Row} */ r) => BigInt(r.budget[field]) > BigInt(r.budget.amountMicros) && stateOf(r.budget).tone;
    return { title, kind, sums, cell: (r) => h('div', { class: tone(r) }, figure(sums(r), field === 'amountMicros' ? undefined : explain(r))) };
  };
  return [
    tiles([...STATES].map(([state, { name, tone, meaning }]) => {
      const n = rows.filter((r) => r.budget.state === state).length;
      return tile(name, h('span', { class: n ? tone : 'muted' }, String(n)), meaning);
    })),
    card(
      table({
        rows,
        columns: [
          { title: 'Budget of', text: (r) => `${r.namespace}/${r.name}`, cell: (r) => [h('a', { href: explain(r) }, r.name), h('small', {}, r.namespace), uncounted(r.budget)] },
          { title: 'State', kind: 'wide', text: (r) => stateOf(r.budget).name, cell: (r) => badge(stateOf(r.budget).name, stateOf(r.budget).tone) },
          { title: 'Forecast against budget', kind: 'graphic wide', cell: (r) => gauge(r.budget) },
          amounts('To date', 'actualMicros', 'number wide'),
          amounts('Forecast', 'forecastMicros', 'number'),
          amounts('Budget', 'amountMicros', 'number'),
        ],
      }),
      h('p', { class: 'muted wide' }, 'The solid bar is the cost to date, the pale bar the forecast, and the line the budget.'),
      h('p', { class: 'muted' }, "A Subscription's budget covers it and its children in the same namespace. An account's covers its bill, after its contract. ", FORECAST_METHOD)),
  ];
}
