// A month or range compared with the one before, and a running month with the same days.

import { context, getDiff, isCurrentMonth } from '../api.js';
import { csvFile, keyFields } from '../csv.js';
import { h } from '../dom.js';
import { figure, trend } from '../figures.js';
import { filterChips, groupName, keyPicker, labelPrompt, matching, requestedKeys, selectedKey } from '../grouping.js';
import { basis, basisQuery, explanationLink, filters, isAccrued, link, param, span, where } from '../location.js';
import { sum } from '../money.js';
import { BUILT_IN, keyName } from '../names.js';
import { intervalName, periodName, previous, rangeOf } from '../periods.js';
import { table } from '../table.js';
import { basisPicker, card, deferred, download, noCharges, row } from '../widgets.js';

const SAME_DAYS = 'The month is not over, so the same days are compared. Fees count by day, and a monthly fee costs more per day in a shorter month. ' +
  'Adjustments and contract terms belong to a whole month, and are left out.';

/** @returns {View} */
export function changeView() {
  const [before, after] = [previous(span(), context.now), span()];
  return {
    title: 'Change',
    subtitle: `${periodName(after)} against ${isCurrentMonth(after) ? 'the same days of ' : ''}${periodName(before)}`,
    controls: [keyPicker(['account', 'tenant', 'namespace', 'subscription', 'offering', 'meter', 'class']), !isCurrentMonth(after) && basisPicker()],
    body: labelPrompt() || deferred(() => changes(before, after)),
  };
}

/** Links to a change by Subscription, then by meter and class, and finally to the charges. @param {Keys} keys @param {string} period */
function detailLink(keys, period) {
  const by = ['subscription', 'meter', ...(keys.meter && !BUILT_IN.includes(keys.meter) ? ['class'] : [])].find((key) => !(key in keys));
  return by ? link('change', { by, basis: param('basis'), ...where(keys) }) : explanationLink(keys, period, basis());
}

/** @param {string} before @param {string} after */
async function changes(before, after) {
  const [key, keys] = [selectedKey(), requestedKeys()];
  const diff = await getDiff({ period: after, compare: before, by: keys.join(','), ...(isCurrentMonth(after) ? { 'same-days': 'true' } : basisQuery()) });
  const items = matching(diff.items);
  const total = (/** @type {keyof Change} */ field) => sum(items.map((item) => item[field]));
  const name = (/** @type {{keys: Keys}} */ item) => groupName(item.keys, diff.names);
  const chips = filterChips(diff.names);

  /** @param {'before' | 'after'} field @param {string} period @returns {import('../table.js').Column<Diff['items'][number]>} */
  const side = (field, period) => {
    const days = diff.periods?.[field];
    const explain = (/** @type {Keys} */ keys) => explanationLink(keys, days ? rangeOf(days) : period, basis(!!days || isAccrued()));
    return {
      title: days ? intervalName(days) : periodName(period), kind: field === 'before' ? 'number wide' : 'number', sums: (i) => i[field],
      cell: (i) => figure(i[field], explain(i.keys)), total: figure(total(field), explain(filters())),
    };
  };
  return [
    chips.length > 0 && row(chips),
    card(!items.length ? noCharges(after) : table({
      rows: items,
      sort: '-Change',
      tools: download('Download CSV', async () => [
        `change-${after}-by-${key}.csv`, csvFile(items, keyFields(keys), { before: (i) => i.before, after: (i) => i.after, delta: (i) => i.delta }),
      ]),
      columns: [
        { title: keyName(key), text: name, cell: (i) => h('a', { href: detailLink(i.keys, after) }, name(i)), total: 'Total' },
        side('before', before),
        side('after', after),
        {
          title: 'Change', kind: 'number', sums: (i) => i.delta,
          cell: (i) => figure(i.delta, detailLink(i.keys, after), { signed: true }), total: figure(total('delta'), undefined, { signed: true }),
        },
        { title: 'Percent', kind: 'number wide', cell: (i) => trend(i.delta, i.before), total: trend(total('delta'), total('before')) },
      ],
    }), diff.periods && h('p', { class: 'muted' }, SAME_DAYS)),
  ];
}
