// Requests reports from kubectl finops ui. URLs are relative, so they carry its token.

import { addMeters, capitalized } from './names.js';
import { DAY, MONTH, rangeOf } from './periods.js';
import { send, withScope } from './scope.js';

const PREFIX = 'apis/billing.finops.stakater.com/v1alpha1';
const CACHE_SIZE = 16;
const CACHE_MILLISECONDS = 60_000;
const NO_FORECAST = ['day', 'workload', 'usage-namespace'];

/** The billing clock, the namespaces of -n or null for all, and the value of --account. */
export const context = { now: '', namespaces: /** @type {string[] | null} */ (null), account: '' };

/** The BillingAccount or else the namespace whose reports are requested, and what to call if a response leaves accounts out. */
export const accounts = { selected: '', namespace: '', onOmitted() {} };

/** What to call if a response has amounts at example prices. */
export const examplePrices = { onFound() {} };

/** The latest month that a response has reported as closed, and what to call when it changes. */
export const closed = { through: '', onChange() {} };

/** @type {Map<string, {expires: number, body: any}>} */
const cache = new Map();
let requests = new AbortController();

export class ReportError extends Error {
  /** @param {string} message @param {number} [status] The HTTP status, if there was a response. */
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

/** Empties the cache and reads the context again. */
export async function refresh() {
  cache.clear();
  Object.assign(context, await withScope(await request('context', (response) => response.json())));
}

/** Cancels the reports in progress, and with them their queries. Downloads continue. */
export function cancelReports() {
  requests.abort();
  requests = new AbortController();
}

/** @param {string} resource @param {Query} query */
function url(resource, { namespace, ...query }) {
  let path = PREFIX;
  if (!query.subscription) namespace ||= accounts.namespace;
  if (accounts.selected && !namespace && !query.subscription) {
    path += `/billingaccounts/${encodeURIComponent(accounts.selected)}`;
  } else if (!context.namespaces) {
    query.namespace = namespace;
  } else if (namespace) {
    // On the cluster-wide path, the filter would need access to all namespaces.
    if (!context.namespaces.includes(namespace)) throw new ReportError(`The namespace ${namespace} is not selected for this page.`);
    path += `/namespaces/${namespace}`;
  }
  return `${path}/${resource}?${new URLSearchParams(Object.entries(query).flatMap(([name, value]) => (value ? [[name, value]] : [])))}`;
}

/** @template T @param {string} address @param {(response: Response) => Promise<T>} read @param {AbortSignal} [signal] */
async function request(address, read, signal) {
  const response = await send(address, signal).catch(() => {
    throw new ReportError('kubectl finops ui is not running. Start it again and open the new URL.');
  });
  if (!response.ok) {
    const isStatus = response.headers.get('Content-Type') === 'application/json';
    const message = isStatus ? (await response.json()).message : await response.text();
    throw new ReportError(capitalized(message), response.status);
  }
  if (response.headers.get('Warning')?.includes('BillingAccounts are left out')) accounts.onOmitted();
  if (response.headers.get('Warning')?.includes('Example prices apply')) examplePrices.onFound();
  return read(response).catch(() => {
    throw new ReportError('The report was cut off. If it exceeds the time limit of the billing API, select less or use --database.');
  });
}

/** @param {string} resource @param {Query} query */
async function report(resource, query) {
  const address = url(resource, query);
  const cached = cache.get(address);
  if (cached && cached.expires > Date.now()) return cached.body;
  const body = await request(address, (response) => (resource === 'exports' ? response.text() : response.json()), requests.signal);
  addMeters(body.customMeters);
  noteClosed(body);
  cache.set(address, { expires: Date.now() + CACHE_MILLISECONDS, body });
  if (cache.size > CACHE_SIZE) cache.delete([...cache.keys()][0]);
  return body;
}

/** @param {Partial<Summary & StatementList>} body */
function noteClosed({ lastClosed, months = [], to, closed: isClosed }) {
  const latest = lastClosed ?? (isClosed && to ? rangeOf({ from: to, to }).slice(-DAY, -3) : months.findLast((m) => m.closed)?.month) ?? '';
  if (latest <= closed.through) return;
  closed.through = latest;
  closed.onChange();
}

/** Updates closed from the bill of one hour. The view's own report shows any error. @param {string} month */
export function askIfClosed(month) {
  if (month > closed.through && month < context.now.slice(0, MONTH)) report('bills', { period: `${month}-01T01`, by: 'cluster' }).catch(() => {});
}

/** @param {string} period */
export const isCurrentMonth = (period) => period === context.now.slice(0, MONTH);

/**
 * Adds the forecast in the current month. The API refuses it if its own clock is in another
 * month, which must not hide the bill.
 * @param {Query} query
 */
async function withForecast(query) {
  if (!isCurrentMonth(query.period ?? '') || query.accrued || query.months || query.by?.split(',').some((key) => NO_FORECAST.includes(key))) return report('bills', query);
  return report('bills', { ...query, forecast: 'true' }).catch((error) => {
    if (error.status !== 400) throw error;
    return report('bills', query);
  });
}

/** @type {(query: Query) => Promise<Bill>} */
export const getBill = (query) => report('bills', query);

/** @type {(query: Query) => Promise<Bill>} */
export const getForecastBill = withForecast;

/** @type {(query: Query) => Promise<Groups>} */
export const getGroups = withForecast;

/** @type {(query: Query) => Promise<Diff>} */
export const getDiff = (query) => report('bills', query);

/** @type {(query: Query) => Promise<Explanation>} */
export const getExplanation = (query) => report('explanations', query);

/** @type {(query: Query) => Promise<AccountExplanation>} */
export const getAccountExplanation = (query) => report('explanations', query);

/** @type {(query: Query) => Promise<StatementList>} */
export const getStatements = (query) => report('statements', query);

/** @type {(query: Query) => Promise<string>} */
export const getExportText = (query) => report('exports', query);

/** @type {(query: Query) => Promise<Margins>} */
export const getMargins = (query) => report('margins', query);

/** Reports whether the caller may read margins, by requesting those of an hour that has no data. */
export const mayReadMargins = async () =>
  !context.namespaces && !context.account &&
  request(`${PREFIX}/margins?period=1970-01-01T00`, (response) => response.json()).then(() => true, (error) => ![403, 404].includes(error.status));

/** Reads a whole file, so that a truncated one is never saved. @param {'exports' | 'statements'} resource @param {Query} query */
export const getFile = (resource, query) => request(url(resource, query), (response) => response.blob());
