// The cloud costs and shared costs on a Subscription's page.

import { h } from '../dom.js';
import { figure } from '../figures.js';
import { meterName } from '../names.js';
import { table } from '../table.js';
import { card, cardTitle } from '../widgets.js';

/** @type {Record<string, string>} */
const BASES = { Cost: 'cost', Even: 'active hours' };

/** @param {Division} d @param {string} currency */
function division(d, currency) {
  const percent = (100 * Number(d.weight) / Number(d.totalWeight)).toLocaleString('en', { maximumFractionDigits: 2 });
  const whose = d.subscriptions > 1 ? `, for the namespace’s ${d.subscriptions} Subscriptions together` : '';
  return h('p', {}, `${percent}% of `, figure({ [currency]: d.poolMicros }), `, by ${BASES[d.split] ?? meterName(d.meter ?? '')}${whose}`);
}

/** @param {boolean} estimated */
const estimate = (estimated) => estimated && h('p', { class: 'muted' }, 'An estimate, as if the month were closed now.');

/** @param {CloudCost[]} costs @param {boolean} estimated */
export const cloudCosts = (costs, estimated) =>
  costs.length > 0 && card(
    cardTitle('Cloud resources'),
    estimate(estimated),
    table({
      rows: costs,
      plain: true,
      columns: [
        { title: 'Service', cell: (c) => c.service },
        { title: 'Namespace', kind: 'wide', cell: (c) => c.namespace },
        costs.some((c) => c.costMicros) && { title: 'Before markup', kind: 'number wide', cell: (c) => figure({ [c.currency]: c.costMicros ?? '0' }) },
        { title: 'Amount', kind: 'number', cell: (c) => figure({ [c.currency]: c.amountMicros }) },
      ],
    }));

/** @param {SharedCost[]} shares @param {boolean} estimated */
export const sharedCosts = (shares, estimated) =>
  shares.length > 0 && card(
    cardTitle('Shared costs'),
    estimate(estimated),
    table({
      rows: shares,
      plain: true,
      columns: [
        { title: 'Name', cell: (s) => s.displayName ?? s.name },
        shares.some((s) => s.division) && { title: 'Share', kind: 'wide', cell: (s) => (s.division ? division(s.division, s.currency) : '') },
        { title: 'Amount', kind: 'number', cell: (s) => figure({ [s.currency]: s.amountMicros }) },
      ],
    }));
