// How the charge of one hour and meter, or a share of idle cost, was computed.

import { h } from '../dom.js';
import { figure } from '../figures.js';
import { exact, grouped, shortened } from '../money.js';
import { BUILT_IN, METERS, count, meterName, sourceOf } from '../names.js';
import { table } from '../table.js';
import { badge, card, cardTitle, facts, notice } from '../widgets.js';

/** Keeps all six decimals, because hourly amounts are often below a cent. @param {string | null | undefined} micros @param {string | null} currency */
const unrounded = (micros, currency) => figure(micros && currency ? { [currency]: micros } : {}, undefined, { unrounded: true });

/** @param {Charge} charge */
export function computation({ meter, steps, ...charge }) {
  const { fee, usage } = steps ?? {};
  const { factorMilli, absoluteMicros } = usage?.margin ?? {};
  const { rate, monthHours } = usage?.custom ?? {};
  const quantity = BUILT_IN.includes(meter) ? grouped : shortened;
  const price = (/** @type {string} */ decimal) => h('span', { title: decimal }, `${shortened(decimal)} ${charge.currency}`);
  return card(
    h('div', { class: 'row' }, h('h2', {}, meterName(sourceOf({ meter, ...charge }))), charge.final ? badge('Final', 'muted') : badge('Provisional', 'warn')),
    facts({
      Amount: figure(charge.amount, undefined, { unrounded: true }),
      Quantity: `${quantity(charge.quantity)} ${METERS.get(meter)?.unit ?? ''}`,
      'Unit price': charge.unitPrice ? price(charge.unitPrice) : charge.unitPriceMicros && unrounded(charge.unitPriceMicros, charge.currency),
      'PriceBook rate': rate && [price(rate), !!monthHours && ` per month of ${monthHours} hours`],
      Offering: steps?.offering,
      'Fee period': fee && `${fee.period}, aligned to ${fee.alignment}`,
      Basis: usage?.custom?.type ?? usage?.basis,
      Margin: absoluteMicros ? `Rate + ${exact(BigInt(absoluteMicros))}` : typeof factorMilli === 'number' && `Rate × ${(factorMilli / 1000).toFixed(3)}`,
    }),
    !!fee?.proratedSeconds && h('p', {}, `The first period is prorated to the ${count(fee.proratedSeconds, 'second')} since activation.`),
    !!fee?.periodSeconds && !fee.proratedSeconds && h('p', {}, `The last period is prorated to the ${count(fee.closingSeconds ?? 0, 'second')} until deactivation.`),
    !!fee?.periodSeconds && h('p', {}, `The whole period has ${count(fee.periodSeconds, 'second')}.`),
    !!fee?.minPeriods && h('p', {}, `The minimum term of ${count(fee.minPeriods, 'period')} is charged even after deactivation.`),
    fee?.closeOut && h('p', {}, 'This last period was charged in advance, after the Subscription was deleted.'),
    usage && workloads(usage),
    steps && !steps.reproduced &&
      notice(charge.final ? 'The stored data gives a different amount. Run provider-finops verify.' : 'The next charge run will update this amount.'));
}

/** @param {Usage} usage */
function workloads({ allocations, allocationCount, margin, cluster, custom }) {
  return [
    allocations.length > 0 && table({
      rows: allocations,
      plain: true,
      columns: [
        { title: 'Workload', cell: (a) => (custom?.type === 'Declared' ? 'Declared quantity' : a.workload ?? '(other namespace)') },
        { title: 'Seconds', kind: 'number wide', cell: (a) => a.billableSeconds.toLocaleString('en') },
        allocations.some((a) => a.used) && { title: 'Used', kind: 'number wide', cell: (a) => grouped(a.used ?? '–') },
        allocations.some((a) => a.used) && { title: 'Requested', kind: 'number wide', cell: (a) => grouped(a.requested ?? '–') },
        { title: 'Quantity', kind: 'number wide', cell: (a) => (custom ? shortened : grouped)(a.quantity) },
        margin && !custom && { title: 'PriceBook rate', kind: 'number wide', cell: (a) => unrounded(a.rateMicros, a.currency) },
        !custom && { title: 'Unit price', kind: 'number wide', cell: (a) => unrounded(a.unitPriceMicros, a.currency) },
        { title: 'Amount', kind: 'number', cell: (a) => unrounded(a.amountMicros, a.currency) },
      ],
    }),
    allocationCount > allocations.length && h('p', { class: 'muted' }, `These are the first ${allocations.length} of ${count(allocationCount, 'allocation')}.`),
    cluster && h('p', { class: 'muted' }, `Whole cluster: ${cluster.measured} measured, ${cluster.unclaimed} selected by no Subscription, ${cluster.unrated} without a rate.`),
  ];
}

/** @param {IdleShare[]} shares */
export function idleShares(shares) {
  const cluster = shares.some((s) => s.cluster); // It is hidden in namespace scope.
  return card(
    cardTitle('Share of idle cost'),
    h('p', { class: 'muted' }, 'The idle cost of the cluster is divided in proportion to the quantities of everything that ran.'),
    table({
      rows: shares,
      plain: true,
      columns: [
        { title: 'Meter', cell: (s) => meterName(s.meter) },
        cluster && { title: 'Idle cost', kind: 'number wide', cell: (s) => unrounded(s.cluster?.idleMicros, s.currency) },
        { title: 'Own quantity', kind: 'number', cell: (s) => grouped(s.quantity) },
        cluster && { title: 'Measured', kind: 'number wide', cell: (s) => grouped(s.cluster?.measured ?? '–') },
        cluster && { title: 'Billed', kind: 'number wide', cell: (s) => grouped(s.cluster?.billed ?? '–') },
        { title: 'Amount', kind: 'number', cell: (s) => unrounded(s.amountMicros, s.currency) },
      ],
    }));
}
