// Elements that show amounts.

import { h } from './dom.js';
import { currencies, exact, fraction, grouped, micros, percent, quantity, rounded, unitPrice } from './money.js';

/** @param {string} decimal @param {string} currency @param {string} [title] */
export const amount = (decimal, currency, title) => h('data', { value: decimal, title }, grouped(decimal), ' ', h('small', {}, currency));

/**
 * Shows one line per currency, or a dash for none.
 * @param {Sums | undefined} sums
 * @param {string} [href] The figure's explanation.
 * @param {{signed?: boolean, unrounded?: boolean, parts?: (Sums | undefined)[]}} [options] If parts cancel out, the figure is zero in their currencies.
 */
export function figure(sums = {}, href, { signed, unrounded, parts = [] } = {}) {
  const shown = currencies(sums).length ? currencies(sums) : [...new Set(parts.flatMap((part) => Object.keys(part ?? {})))].sort();
  const lines = shown.map((currency) => {
    const n = micros(sums, currency);
    const sign = signed && n > 0n ? '+' : '';
    return amount(sign + (unrounded ? exact(n) : rounded(n, currency)), currency, `${exact(n)} ${currency}`);
  });
  if (!lines.length) return h('span', { class: 'muted' }, '–');
  return href ? h('a', { class: 'figure', href }, lines) : h('span', {}, lines);
}

/** Shows a rounded quantity, and the exact one on hover. @param {string | undefined} decimal @param {string} [unit] */
export const measure = (decimal, unit) => (decimal ? h('span', { title: decimal }, quantity(decimal), unit && ` ${unit}`) : '–');

/** @param {string} decimal @param {string} currency */
export const price = (decimal, currency) => h('data', { value: decimal, title: decimal }, unitPrice(decimal, currency), ' ', h('small', {}, currency));

/** @param {Sums} sums */
export const provisionalNote = (sums) => (currencies(sums).length ? [figure(sums), ' may still change'] : 'All charges are final');

/** Shows a change in percent, in the lines of figure(delta). @param {Sums} delta @param {Sums} before */
export const trend = (delta, before) =>
  currencies(delta).map((currency) => {
    const n = micros(delta, currency);
    const text = currency in before ? percent(n < 0n ? -n : n, micros(before, currency)) : 'new';
    return h('div', { class: n > 0n ? 'warn' : 'good' }, n > 0n ? '▲ ' : '▼ ', text);
  });

/** @param {number} width From 0 to 1. @param {string} [kind] */
export const bar = (width, kind) => h('span', { class: kind, style: `width: ${width * 100}%` });

/**
 * Returns a function that shows a row's share of the positive rows, so that a credit cannot
 * take one above 100%. The largest row fills its bar.
 * @param {Sums[]} rows
 */
export function shareOf(rows) {
  /** @type {Record<string, bigint>[]} */
  const [largest, total] = [{}, {}];
  for (const row of rows) {
    for (const c in row) {
      if (micros(row, c) > (largest[c] ?? 0n)) largest[c] = micros(row, c);
      if (micros(row, c) > 0n) total[c] = (total[c] ?? 0n) + micros(row, c);
    }
  }
  return (/** @type {Sums} */ row) =>
    currencies(row).map((c) =>
      h('div', { class: 'share' },
        h('span', { class: 'track open' }, bar(fraction(micros(row, c), largest[c] ?? 0n))),
        h('span', {}, micros(row, c) > 0n ? percent(micros(row, c), total[c]) : '–')));
}

/** @param {string} label @param {Content} value @param {Content} [note] */
export const tile = (label, value, note) =>
  h('div', { class: 'tile' }, h('dt', {}, label), h('dd', { class: 'value' }, value), note && h('dd', {}, h('small', {}, note)));

/** @param {...Content} all */
export const tiles = (...all) => h('dl', { class: 'tiles' }, all);

/** Returns the amounts that a bill's total consists of. @param {Bill} bill */
export const partsOf = ({ items, accounts = [] }) => [...items.map((item) => item.own), ...accounts.map((line) => line.total)];
