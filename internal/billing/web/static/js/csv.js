// CSV as the plugin writes it: RFC 4180, six decimals, and text that cannot run as a formula.

import { currencies, exact, micros } from './money.js';

/** @typedef {string | number | bigint | null} Cell A bigint is an amount in micros. */

/** @param {Cell} cell */
function field(cell) {
  if (typeof cell === 'bigint') return exact(cell);
  if (typeof cell !== 'string') return String(cell ?? '');
  const text = /^[\s\x85]*[=+\-@\t\r\n]/.test(cell) ? `'${cell}` : cell;
  return /^\s|[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/**
 * Returns a file with a record per item and currency.
 * @template Item
 * @param {Item[]} items
 * @param {Record<string, (item: Item) => Cell>} fields The columns before the currency.
 * @param {Record<string, (item: Item) => Sums>} amounts The columns after it.
 */
export function csvFile(items, fields, amounts) {
  const records = items.flatMap((item) => {
    const [cells, sums] = [Object.values(fields).map((get) => get(item)), Object.values(amounts).map((get) => get(item))];
    return currencies(...sums).map((currency) => [...cells, currency, ...sums.map((s) => micros(s, currency))]);
  });
  const header = [...Object.keys(fields), 'currency', ...Object.keys(amounts)];
  return new Blob([header, ...records].map((record) => `${record.map(field).join(',')}\r\n`), { type: 'text/csv' });
}

/** Returns the columns of grouping keys. @param {string[]} keys */
export const keyFields = (keys) => Object.fromEntries(keys.map((key) => [key, (/** @type {{keys: Keys}} */ item) => item.keys[key]]));

/** Parses CSV with a header into one object per record. @param {string} text @returns {Record<string, string>[]} */
export function parseCSV(text) {
  /** @type {string[][]} */
  const records = [[]];
  for (const [, quoted, bare, end] of text.matchAll(/(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r?\n)/gy)) {
    records[records.length - 1].push(quoted?.replaceAll('""', '"') ?? bare);
    if (end !== ',') records.push([]);
  }
  return records.slice(1, -1).map((record) => Object.fromEntries(records[0].map((name, i) => [name, record[i]])));
}
