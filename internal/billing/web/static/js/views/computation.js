// How the charge of one hour and meter, or a share of idle cost, was computed.

import { h } from '../dom.js';
import { figure, measure, price } from '../figures.js';
import { exact, unitPrice } from '../money.js';
import { METERS, count, meterName, sourceOf } from '../names.js';
import { table } from '../table.js';
import { badge, card, cardTitle, facts, notice } from '../widgets.js';

/** Keeps all six decimals, because hourly amounts are often below a cent. @param {string | null | undefined} micros @param {string | null} currency */
const unrounded = (micros, currency) => figure(micros && currency ? { [currency]: micros } : {}, undefined, { unrounded: true });

/** @param {string | null | undefined} micros @param {string | null} currency */
const priceOf = (micros, currency) => (micros && currency ? price(exact(BigInt(micros)), currency) : '–');

const BASES = new Map([['Usage', 'What was used'], ['Request', 'What was reserved'], ['Max', 'The larger of use and reservation'], ['Declared', 'The declared quantity']]);
const ALIGNMENTS = new Map([['ActivatedAt', 'from the start'], ['HourBoundary', 'on the hour'], ['DayBoundary', 'from midnight'], ['MonthBoundary', 'from the first of the month']]);
const UNITS = new Map([['mo', 'month'], ['d', 'day'], ['h', 'hour'], ['m', 'minute'], ['s', 'second']]);

/** Returns text such as "3 months, from the first of the month". @param {Fee} fee */
function feePeriod({ period, alignment }) {
  const unit = UNITS.get(period.replace(/^\d+/, ''));
  return [unit ? count(parseInt(period), unit) : period, ALIGNMENTS.get(alignment)].filter(Boolean).join(', ');
}

/** Returns text such as "16 days, 14 hours". @param {number} seconds */
function duration(seconds) {
  const counts = { day: Math.floor(seconds / 86_400), hour: Math.floor(seconds / 3600) % 24, minute: Math.floor(seconds / 60) % 60, second: seconds % 60 };
  return Object.entries(counts).filter(([, n]) => n).map(([unit, n]) => count(n, unit)).join(', ') || '0 seconds';
}

/** @param {Charge} charge */
export function computation({ meter, steps, ...charge }) {
  const { fee, usage } = steps ?? {};
  const { factorMilli, absoluteMicros } = usage?.margin ?? {};
  const { rate, monthHours } = usage?.custom ?? {};
  const currency = charge.currency ?? '';
  return card(
    h('div', { class: 'row' }, h('h2', {}, meterName(sourceOf({ meter, ...charge }))), charge.final ? badge('Final', 'muted') : badge('Provisional', 'warn')),
    facts({
      Amount: figure(charge.amount, undefined, { unrounded: true }),
      Quantity: measure(charge.quantity, METERS.get(meter)?.unit),
      'Unit price': charge.unitPrice ? price(charge.unitPrice, currency) : charge.unitPriceMicros && priceOf(charge.unitPriceMicros, charge.currency),
      'List price': rate && [price(rate, currency), !!monthHours && ` per month of ${monthHours} hours`],
      Offering: steps?.offering,
      'Fee period': fee && feePeriod(fee),
      'Charged for': usage && (BASES.get(usage.custom?.type ?? usage.basis) ?? BASES.get('Usage')),
      Markup: absoluteMicros ? `List price + ${unitPrice(exact(BigInt(absoluteMicros)), currency)}` : typeof factorMilli === 'number' && `List price × ${(factorMilli / 1000).toFixed(3)}`,
    }),
    !!fee?.proratedSeconds && h('p', {}, `The first period is prorated to the ${duration(fee.proratedSeconds)} since activation.`),
    !!fee?.periodSeconds && !fee.proratedSeconds && h('p', {}, `The last period is prorated to the ${duration(fee.closingSeconds ?? 0)} until deactivation.`),
    !!fee?.periodSeconds && h('p', {}, `The whole period has ${duration(fee.periodSeconds)}.`),
    !!fee?.minPeriods && h('p', {}, `The minimum term of ${count(fee.minPeriods, 'period')} is charged even after deactivation.`),
    fee?.closeOut && h('p', {}, 'This last period was charged in advance, after the Subscription was deleted.'),
    usage && workloads(usage),
    steps && !steps.reproduced &&
      notice(charge.final ? 'The stored usage gives a different amount. Ask your platform team to verify it.' : 'This amount will be updated within the hour.'));
}

/** @param {Usage} usage */
function workloads({ allocations, allocationCount, margin, cluster, custom }) {
  return [
    allocations.length > 0 && table({
      rows: allocations,
      plain: true,
      columns: [
        { title: 'Workload', cell: (a) => (custom?.type === 'Declared' ? 'Declared quantity' : a.workload ?? '(other namespace)') },
        { title: 'Minutes', kind: 'number wide', cell: (a) => measure((a.billableSeconds / 60).toFixed(2)) },
        allocations.some((a) => a.used) && { title: 'Used', kind: 'number wide', cell: (a) => measure(a.used) },
        allocations.some((a) => a.used) && { title: 'Reserved', kind: 'number wide', cell: (a) => measure(a.requested) },
        { title: 'Quantity', kind: 'number wide', cell: (a) => measure(a.quantity) },
        margin && !custom && { title: 'List price', kind: 'number wide', cell: (a) => priceOf(a.rateMicros, a.currency) },
        !custom && { title: 'Unit price', kind: 'number wide', cell: (a) => priceOf(a.unitPriceMicros, a.currency) },
        { title: 'Amount', kind: 'number', cell: (a) => unrounded(a.amountMicros, a.currency) },
      ],
    }),
    allocationCount > allocations.length && h('p', { class: 'muted' }, `These are the first ${allocations.length} of ${count(allocationCount, 'row')}.`),
    cluster && h('p', { class: 'muted' },
      'Whole cluster: ', measure(cluster.measured), ' measured, ', measure(cluster.unclaimed), ' without a Subscription, ', measure(cluster.unrated), ' without a price.'),
  ];
}

/** @param {IdleShare[]} shares */
export function idleShares(shares) {
  const cluster = shares.some((s) => s.cluster); // It is hidden in namespace scope.
  return card(
    cardTitle('Share of idle capacity'),
    h('p', { class: 'muted' }, 'The cost of the capacity that nobody used is divided in proportion to the quantities of everything that ran.'),
    table({
      rows: shares,
      plain: true,
      columns: [
        { title: 'Meter', cell: (s) => meterName(s.meter) },
        cluster && { title: 'Idle cost', kind: 'number wide', cell: (s) => figure({ [s.currency]: s.cluster?.idleMicros ?? '0' }) },
        { title: 'Quantity', kind: 'number', cell: (s) => measure(s.quantity) },
        cluster && { title: 'Whole cluster', kind: 'number wide', cell: (s) => measure(s.cluster?.measured) },
        cluster && { title: 'Of which billed', kind: 'number wide', cell: (s) => measure(s.cluster?.billed) },
        { title: 'Amount', kind: 'number', cell: (s) => figure({ [s.currency]: s.amountMicros }) },
      ],
    }));
}
