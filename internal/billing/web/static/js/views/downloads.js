// The month as files.

import { getBill, getFile } from '../api.js';
import { h } from '../dom.js';
import { go, link, month, param } from '../location.js';
import { card, download, row, select } from '../widgets.js';
import { billFile } from './tree.js';

/** @returns {View} */
export function downloadsView() {
  const period = month();
  const [granularity, version, provisional] = [param('granularity') ?? 'day', param('version') ?? '1.2', param('provisional') === 'true'];
  const query = { period, granularity, 'focus-version': version, 'include-provisional': String(provisional) };
  const focus = (/** @type {string} */ text, /** @type {string} */ format) =>
    download(text, async () => [`focus-${period}.${format}`, await getFile('exports', { ...query, format })]);
  return {
    title: 'Downloads',
    body: [
      card(
        h('h2', {}, 'Bill'),
        h('p', { class: 'muted' }, 'One row per Subscription and currency, for spreadsheets. For sums by tenant, meter or label, use the ', h('a', { href: link('groups') }, 'breakdown'), '.'),
        row(download('Download CSV', async () => billFile(await getBill({ period }), period)))),
      card(
        h('h2', {}, 'FOCUS export'),
        h('p', { class: 'muted' }, 'Charges and adjustments in the FinOps Open Cost and Usage Specification. For a closed month, they add up to its statements.'),
        row(
          select('One row per', 'granularity', granularity, [['hour', 'Hour'], ['day', 'Day'], ['month', 'Month']]),
          select('Version', 'version', version, [['1.2'], ['1.3'], ['1.4']]),
          h('label', {},
            h('input', { id: 'provisional', type: 'checkbox', checked: provisional, onchange: () => go({ provisional: String(!provisional) }) }),
            'Include provisional charges')),
        row(focus('Download FOCUS CSV', 'csv'), focus('Download FOCUS Parquet', 'parquet'))),
    ],
  };
}
