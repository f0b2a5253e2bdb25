// Exact arithmetic and formatting of micros. Only fraction and toUnits return floats, for drawing.

const UNIT = 1_000_000n;

// ISO 4217 minor units other than 2, as in internal/core/billing/statement. Intl follows CLDR, which differs.
const MINOR_DIGITS = new Map(
  Object.entries({
    0: 'BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF',
    3: 'BHD IQD JOD KWD LYD OMR TND',
    4: 'CLF UYW',
  }).flatMap(([digits, codes]) => codes.split(' ').map((code) => [code, Number(digits)])),
);

/** @param {bigint} n */
export const abs = (n) => (n < 0n ? -n : n);

/** @param {Sums | undefined} sums @param {string} currency */
export const micros = (sums, currency) => BigInt(sums?.[currency] ?? 0);

/** Returns the sorted currencies of some sums. @param {...Sums} all */
export const currencies = (...all) => [...new Set(all.flatMap(Object.keys))].sort();

/** Returns the currencies of many sums, the most frequent first. @param {Sums[]} all */
export function currenciesByUse(all) {
  /** @type {Map<string, number>} */
  const uses = new Map();
  for (const currency of all.flatMap(Object.keys)) uses.set(currency, (uses.get(currency) ?? 0) + 1);
  return [...uses].sort(([a, m], [b, n]) => n - m || (a < b ? -1 : 1)).map(([currency]) => currency);
}

/** Adds each currency separately. @param {(Sums | undefined)[]} all @returns {Sums} */
export function sum(all) {
  /** @type {Map<string, bigint>} */
  const totals = new Map();
  for (const sums of all) {
    for (const currency in sums) totals.set(currency, (totals.get(currency) ?? 0n) + micros(sums, currency));
  }
  return Object.fromEntries([...totals].filter(([, n]) => n !== 0n).map(([currency, n]) => [currency, String(n)]));
}

/** Returns a − b. @param {Sums} a @param {Sums} b */
export const minus = (a, b) => sum([a, Object.fromEntries(Object.keys(b).map((c) => [c, String(-micros(b, c))]))]);

/** Divides by a positive number and rounds half away from zero. @param {bigint} n @param {bigint} by */
const divide = (n, by) => n / by + (2n * (n % by)) / by;

/** Formats n ÷ 10^digits. @param {bigint} n @param {number} digits */
function fixed(n, digits) {
  const text = String(abs(n)).padStart(digits + 1, '0');
  return (n < 0n ? '-' : '') + (digits ? `${text.slice(0, -digits)}.${text.slice(-digits)}` : text);
}

/** Returns all six decimals. @param {bigint} amount */
export const exact = (amount) => fixed(amount, 6);

/**
 * Rounds to the currency's minor unit, like the plugin's tables. An amount that would round
 * to zero keeps its decimals, so that it does not look free.
 * @param {bigint} amount @param {string} currency
 */
export function rounded(amount, currency) {
  const digits = MINOR_DIGITS.get(currency) ?? 2;
  const units = divide(amount, 10n ** BigInt(6 - digits));
  return units === 0n && amount !== 0n ? exact(amount).replace(/0+$/, '') : fixed(units, digits);
}

/** Separates the thousands of a decimal. @param {string} decimal */
export const grouped = (decimal) => decimal.replace(/\d+/, (whole) => whole.replace(/\B(?=(\d{3})+$)/g, ','));

/**
 * Shortens a price to six decimals or, if it is smaller, to six significant digits.
 * It truncates, like the reports, and marks that with an ellipsis.
 * @param {string} decimal
 */
function shortened(decimal) {
  const kept = decimal.match(/^-?0\.0*\d{0,6}|^-?\d+(\.\d{0,6})?/)?.[0] ?? decimal;
  return grouped(kept) + (/[1-9]/.test(decimal.slice(kept.length)) ? '…' : '');
}

/**
 * Rounds a quantity to three decimals or, below 1, to four significant digits, without trailing zeros.
 * @param {string} decimal
 */
export function quantity(decimal) {
  const [whole, decimals = ''] = decimal.split('.');
  const digits = Math.min(decimals.length, /[1-9]/.test(whole) ? 3 : decimals.search(/[1-9]/) + 4);
  const text = fixed(divide(BigInt(whole + decimals), 10n ** BigInt(decimals.length - digits)), digits);
  return grouped(digits ? text.replace(/\.?0+$/, '') : text);
}

/** Shortens a unit price, and keeps at least the currency's decimals. @param {string} decimal @param {string} currency */
export function unitPrice(decimal, currency) {
  const [whole, decimals = ''] = decimal.split('.');
  const kept = decimals.replace(/0+$/, '').padEnd(MINOR_DIGITS.get(currency) ?? 2, '0');
  return shortened(kept ? `${whole}.${kept}` : whole);
}

/** Returns the micros of a decimal with at most six decimals. @param {string} decimal */
export function parse(decimal) {
  const [whole, decimals = ''] = decimal.split('.');
  return BigInt(whole + decimals.padEnd(6, '0'));
}

/** Returns a percentage such as "12.5%", or "" unless the whole is positive. @param {bigint} part @param {bigint} whole */
export function percent(part, whole) {
  if (whole <= 0n) return '';
  const tenths = divide(part * 1000n, whole);
  return abs(tenths) < 10_000n ? `${fixed(tenths, 1)}%` : tenths > 0n ? '>999%' : '<-999%';
}

/** Returns part ÷ whole, limited to [0, 1]. @param {bigint} part @param {bigint} whole */
export const fraction = (part, whole) => (whole > 0n ? Math.min(1, Math.max(0, Number(part) / Number(whole))) : 0);

/** @param {bigint} amount */
export const toUnits = (amount) => Number(amount) / Number(UNIT);
