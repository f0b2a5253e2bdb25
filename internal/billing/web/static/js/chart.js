// Stacked bar charts of months, days or hours, in one currency.

import { h } from './dom.js';
import { figure } from './figures.js';
import { param } from './location.js';
import { abs, currenciesByUse, grouped, micros, rounded, sum, toUnits } from './money.js';
import { BUILT_IN, count, keyName, valueName } from './names.js';
import { DAY, HOUR, parts, periodName, shortName } from './periods.js';
import { select } from './widgets.js';

// These are distinct on both themes' backgrounds.
const COLORS = ['#4c7fe8', '#2bb3a3', '#f0a83a', '#9a6fe0', '#e8718d', '#7cb950', '#56b8e6'];
const GRAY = '#98a2b3';
const PALE = `${GRAY}55`;
const MAX_METERS = 12;

/**
 * Returns the color at a position, which can be any. Past COLORS, hues advance by the golden
 * angle and alternate in lightness, so that neighbors differ.
 * @param {number} i
 */
const colorAt = (i) => COLORS[i] ?? `hsl(${Math.round(15 + (i - COLORS.length) * 137.5) % 360}, 55%, ${i % 2 ? 42 : 68}%)`;

/** Built-in meters keep their colors, and custom ones follow by name. @param {(string | undefined)[]} values */
const meterOrder = (values) => [...new Set([...BUILT_IN, ...values.filter(Boolean).sort()])];

/**
 * @typedef {object} Point
 * @property {string} time A month, day or hour.
 * @property {string} value The value of the stacking key.
 * @property {Sums} sums
 */

/**
 * Splits points into a series per value. The smallest ones are merged, and have no value.
 * @param {Point[]} points @param {string} key @param {string} currency @param {Record<string, string>} [names]
 */
function seriesOf(points, key, currency, names) {
  const total = (/** @type {Point[]} */ of) => micros(sum(of.map((p) => p.sums)), currency);
  const all = [...Map.groupBy(points.filter((p) => currency in p.sums), (p) => p.value)]
    .map(([value, points]) => ({ value: /** @type {string | undefined} */ (value), name: key ? valueName(key, value, names) : 'Cost', points, total: total(points) }))
    .sort((a, b) => (abs(a.total) > abs(b.total) ? -1 : 1));
  const shown = key === 'meter' ? MAX_METERS : COLORS.length;
  if (all.length > shown + 1) {
    const rest = all.splice(shown);
    const points = rest.flatMap((series) => series.points);
    all.push({ value: undefined, name: count(rest.length, `other ${keyName(key).toLowerCase()}`), points, total: total(points) });
  }
  const meters = meterOrder(all.map((series) => series.value));
  return all.map((series, i) => {
    const byTime = Map.groupBy(series.points, (p) => p.time);
    const color = key === 'meter' ? (series.value ? colorAt(meters.indexOf(series.value)) : GRAY) : COLORS[i] ?? GRAY;
    return { ...series, color, at: (/** @type {string} */ time) => total(byTime.get(time) ?? []) };
  });
}

/** Releases all charts. Call it before their elements are removed. */
export function destroyCharts() {
  for (const chart of Object.values(Chart.instances)) chart.destroy();
}

/** Redraws all charts in the colors of the current theme. */
export function restyleCharts() {
  for (const chart of Object.values(Chart.instances)) chart.update();
}

/** @typedef {{name: string, color: string, value?: string, at: (time: string) => bigint}} Series */

/**
 * @typedef {object} Extras
 * @property {string[]} [times] The bars, if they are not the parts of the period.
 * @property {Map<string, string>} [notes] A word below the label of a bar.
 * @property {Record<string, string>} [names] NAMESPACE/NAME by Subscription uid.
 * @property {Point} [expected] What the forecast adds to a bar.
 * @property {boolean} [bare] Omits the legend and the list of currencies.
 */

/**
 * @param {Point[]} points
 * @param {string} period A month, a range or a day.
 * @param {string} key What the bars are stacked by, or "" if all points have one value.
 * @param {(time: string, value?: string) => string} explain Links to the explanation of a bar or a series.
 * @param {Extras} [extras]
 */
export function stackedChart(points, period, key, explain, { times = parts(period), notes, names, expected, bare } = {}) {
  const currencies = currenciesByUse([...points.map((p) => p.sums), expected?.sums ?? {}]);
  const currency = currencies.find((c) => c === param('currency')) ?? currencies[0];
  if (!currency) return h('p', { class: 'muted' }, 'All amounts are zero.');
  const stacked = seriesOf(points, key, currency, names);
  /** @type {Series[]} */
  const series = [...stacked];
  if (expected && micros(expected.sums, currency) > 0n) {
    series.push({ name: 'Still expected', color: PALE, at: (time) => (time === expected.time ? micros(expected.sums, currency) : 0n) });
  }
  const unit = times[0].length === HOUR ? 'hour' : times[0].length === DAY ? 'day' : 'month';
  const canvas = h('canvas', { role: 'img', 'aria-label': `Cost per ${unit} in ${currency}${key && `, stacked by ${key}`}` });
  const frame = h('div', { class: bare ? 'chart low' : 'chart' }, canvas);
  draw(canvas, times, series, currency, explain, notes);
  return [
    frame,
    !bare && h('div', { class: 'row spread' },
      h('ul', { class: 'legend' }, !!key && stacked.map((s) =>
        h('li', {}, h('span', { class: 'swatch', style: `background: ${s.color}` }),
          h('div', {}, h('span', { class: 'muted' }, s.name), figure({ [currency]: String(s.total) }, explain(period, s.value)))))),
      currencies.length > 1 && select('Currency', 'currency', currency, currencies.map((c) => [c]))),
  ];
}

/**
 * @param {HTMLCanvasElement} canvas @param {string[]} times @param {Series[]} series @param {string} currency
 * @param {(time: string, value?: string) => string} explain @param {Map<string, string>} [notes]
 */
function draw(canvas, times, series, currency, explain, notes) {
  const format = (/** @type {bigint} */ n) => `${grouped(rounded(n, currency))} ${currency}`;
  const color = () => getComputedStyle(document.querySelector('footer') ?? document.body).color;
  // Left to itself, the axis would add a whole step below zero for a small credit.
  const min = Math.min(0, ...times.map((time) => series.reduce((n, s) => n + Math.min(0, toUnits(s.at(time))), 0)));
  Chart.defaults.font.family = getComputedStyle(document.body).fontFamily;
  new Chart(canvas, {
    type: 'bar',
    data: {
      labels: times.map((time) => [shortName(time), notes?.get(time) ?? []].flat()),
      datasets: series.map((s) => ({ label: s.name, backgroundColor: s.color, data: times.map((time) => toUnits(s.at(time))), categoryPercentage: 0.88, maxBarThickness: 90 })),
    },
    options: {
      animation: false,
      locale: 'en',
      maintainAspectRatio: false,
      scales: {
        x: { stacked: true, grid: { display: false }, border: { display: false }, ticks: { color, maxRotation: 0, autoSkipPadding: 10 } },
        y: {
          stacked: true, min, grid: { color: `${GRAY}33` }, border: { display: false },
          ticks: { color, maxTicksLimit: 7, includeBounds: false }, title: { display: true, text: currency, color: GRAY },
        },
      },
      plugins: {
        legend: { display: false },
        tooltip: {
          padding: 10,
          boxPadding: 4,
          callbacks: {
            title: ([item]) => [periodName(times[item.dataIndex]), notes?.get(times[item.dataIndex])].filter(Boolean).join(', '),
            label: (item) => `${series[item.datasetIndex].name}: ${format(series[item.datasetIndex].at(times[item.dataIndex]))}`,
            footer: ([item]) => {
              const amounts = series.map((s) => s.at(times[item.dataIndex]));
              const total = (/** @type {bigint[]} */ of) => format(of.reduce((a, b) => a + b, 0n));
              return series.at(-1)?.color === PALE && amounts.at(-1) ? `Forecast: ${total(amounts)}` : `Total: ${total(amounts)}`;
            },
          },
        },
      },
      onHover: (_, [hit]) => (canvas.style.cursor = hit ? 'pointer' : ''),
      onClick: (_, [hit]) => hit && (location.hash = explain(times[hit.index], series[hit.datasetIndex].value)),
    },
  });
}
