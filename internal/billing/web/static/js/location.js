// The page's state is the URL fragment, such as #view=groups&period=2027-01&by=meter&where.tenant=acme.

import { context } from './api.js';
import { accountOf, isMeter, sourceOf } from './names.js';
import { MONTH, clipped, daysOf, isRange } from './periods.js';

const WHERE = 'where.';

/** @returns {Query} */
const current = () => Object.fromEntries(new URLSearchParams(location.hash.slice(1)));

/** @param {Query} state */
const encode = (state) => `#${new URLSearchParams(Object.entries(state).flatMap(([k, v]) => (v === undefined ? [] : [[k, v]])))}`;

/** @param {string} name */
export const param = (name) => current()[name];

/** Returns the selected month, range, day or hour. */
export const period = () => param('period') ?? context.now.slice(0, MONTH);

/** Returns the month in which the period ends. */
export const month = () => (isRange(period()) ? daysOf(period())[1] : period()).slice(0, MONTH);

/** Returns the selected range, or else the month. */
export const span = () => (isRange(period()) ? period() : month());

/** Reports whether amounts count over the time that they pay for. Only whole months default to the bill. */
export const isAccrued = () => (param('basis') ? param('basis') === 'accrued' : period().length !== MONTH || param('by') === 'day');

/** Returns the parameter that requests the selected basis. @returns {Query} */
export const basisQuery = () => ({ accrued: isAccrued() ? 'true' : undefined });

/** Returns the parameter that keeps a basis in a link. @returns {Query} */
export const basis = (accrued = isAccrued()) => ({ basis: accrued ? 'accrued' : 'billed' });

/** Returns the name of the selected BillingAccount, or "". */
export const account = () => context.account || param('account') || '';

/** Returns the namespace that all views are limited to, or "". */
export const namespace = () => (account() ? '' : param('ns') ?? '');

/** Links to the overview of an account or a namespace or, with neither, of everything. @param {{account?: string, ns?: string}} of */
export const pageLink = ({ account, ns }) => link('overview', { account, ns });

/** Returns the values to which grouping keys are restricted. @returns {Keys} */
export const filters = () =>
  Object.fromEntries(Object.entries(current()).flatMap(([k, v]) => (k.startsWith(WHERE) ? [[k.slice(WHERE.length), v ?? '']] : [])));

/** Returns the parameters that set filters, or remove those that are undefined. @param {Query} keys */
export const where = (keys) => Object.fromEntries(Object.entries(keys).map(([key, value]) => [WHERE + key, value]));

/** Links to a view, by default for the selected month or range. @param {string} view @param {Query} [state] */
export const link = (view, state) => encode({ view, period: span(), currency: param('currency'), account: param('account'), ns: param('ns'), ...state });

/** Links to this view with other parameters, on its first page. @param {Query} changes */
export const amended = (changes) => encode({ ...current(), page: undefined, ...changes });

/** Changes parameters and redraws the view. @param {Query} changes */
export function go(changes) {
  location.hash = amended(changes);
}

/** Records parameters without a redraw or a history entry. @param {Query} changes */
export function remember(changes) {
  try {
    history.replaceState(null, '', encode({ ...current(), ...changes }));
  } catch {
    // Browsers limit the rate of calls. The next one records the state.
  }
}

/**
 * Links to what makes up a figure: the charges of its Subscription, or else its Subscriptions.
 * @param {Keys} keys The figure's group.
 * @param {string} within The figure's period.
 * @param {Query} [scope] The figure's subtree, namespace and basis.
 */
export function explanationLink({ day, month, ...keys }, within, scope) {
  const period = within.length === MONTH || isRange(within) ? day ?? clipped(month ?? within, within) : within;
  const whole = Object.values({ ...keys, class: '' }).map(accountOf).find(Boolean);
  if (whole) return link('settlement', { period: daysOf(period)[1].slice(0, MONTH), account: whole });
  if (!keys.subscription) return link('groups', { period, by: 'subscription', ...scope, ...where(keys) });
  // An explanation covers at most a month.
  if (isRange(period)) return link('groups', { period, by: 'day', ...scope, subtree: keys.subscription, ...where(keys) });
  return link('explain', { period, subscription: keys.subscription, meter: isMeter(sourceOf(keys)) ? sourceOf(keys) : undefined, basis: scope?.basis });
}
