// The stacked bar chart of a period's days or hours, in one currency.

import { h } from './dom.js';
import { figure } from './figures.js';
import { param } from './location.js';
import { abs, currenciesByUse, grouped, micros, rounded, sum, toUnits } from './money.js';
import { BUILT_IN, count, keyName, valueName } from './names.js';
import { MONTH, parts, periodName } from './periods.js';
import { select } from './widgets.js';

// These are distinct on both themes' backgrounds.
const COLORS = ['#4c7fe8', '#2bb3a3', '#f0a83a', '#9a6fe0', '#e8718d', '#7cb950', '#56b8e6'];
const GRAY = '#98a2b3';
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
 * @property {string} time A day or hour.
 * @property {string} value The value of the stacking key.
 * @property {Sums} sums
 */

/**
 * Splits points into a series per value. The smallest ones are merged, and have no value.
 * @param {Point[]} points @param {string} key @param {string} currency
 */
function seriesOf(points, key, currency) {
  const total = (/** @type {Point[]} */ of) => micros(sum(of.map((p) => p.sums)), currency);
  const all = [...Map.groupBy(points.filter((p) => currency in p.sums), (p) => p.value)]
    .map(([value, points]) => ({ value: /** @type {string | undefined} */ (value), name: valueName(key, value), points, total: total(points) }))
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

/**
 * @param {Point[]} points
 * @param {string} period A month or a day.
 * @param {string} key What the bars are stacked by.
 * @param {(time: string, value?: string) => string} explain Links to the explanation of a bar or a series.
 */
export function stackedChart(points, period, key, explain) {
  const currencies = currenciesByUse(points.map((p) => p.sums));
  const currency = currencies.find((c) => c === param('currency')) ?? currencies[0];
  const [times, series] = [parts(period), seriesOf(points, key, currency)];
  const unit = period.length === MONTH ? 'day' : 'hour';
  const format = (/** @type {bigint} */ n) => `${grouped(rounded(n, currency))} ${currency}`;
  const canvas = h('canvas', { role: 'img', 'aria-label': `Cost per ${unit} in ${currency}, stacked by ${key}` });
  const frame = h('div', { class: 'chart' }, canvas);
  const color = () => getComputedStyle(document.querySelector('footer') ?? document.body).color;

  Chart.defaults.font.family = getComputedStyle(document.body).fontFamily;
  new Chart(canvas, {
    type: 'bar',
    data: {
      labels: times.map((time) => (unit === 'day' ? String(Number(time.slice(-2))) : `${time.slice(-2)}:00`)),
      datasets: series.map((s) => ({ label: s.name, backgroundColor: s.color, data: times.map((time) => toUnits(s.at(time))), categoryPercentage: 0.88 })),
    },
    options: {
      animation: false,
      locale: 'en',
      maintainAspectRatio: false,
      scales: {
        x: { stacked: true, grid: { display: false }, border: { display: false }, ticks: { color, maxRotation: 0 } },
        y: { stacked: true, grid: { color: `${GRAY}33` }, border: { display: false }, ticks: { color, maxTicksLimit: 7 }, title: { display: true, text: currency, color: GRAY } },
      },
      plugins: {
        legend: { display: false },
        tooltip: {
          padding: 10,
          boxPadding: 4,
          callbacks: {
            title: ([item]) => periodName(times[item.dataIndex]),
            label: (item) => `${series[item.datasetIndex].name}: ${format(series[item.datasetIndex].at(times[item.dataIndex]))}`,
            footer: ([item]) => `Total: ${format(series.reduce((n, s) => n + s.at(times[item.dataIndex]), 0n))}`,
          },
        },
      },
      onHover: (_, [hit]) => (canvas.style.cursor = hit ? 'pointer' : ''),
      onClick: (_, [hit]) => hit && (location.hash = explain(times[hit.index], series[hit.datasetIndex].value)),
    },
  });

  return [
    frame,
    h('div', { class: 'row spread' },
      h('ul', { class: 'legend' }, series.map((s) =>
        h('li', {}, h('span', { class: 'swatch', style: `background: ${s.color}` }),
          h('div', {}, h('span', { class: 'muted' }, s.name), figure({ [currency]: String(s.total) }, explain(period, s.value)))))),
      currencies.length > 1 && select('Currency', 'currency', currency, currencies.map((c) => [c]))),
  ];
}
