// The steps from a month's charges to its total: those of an account, and monthly terms.

import { getAccountExplanation } from '../api.js';
import { h } from '../dom.js';
import { figure, measure } from '../figures.js';
import { account, link, month } from '../location.js';
import { currencies, grouped, minus, rounded } from '../money.js';
import { count, meterName, sourceOf, termName } from '../names.js';
import { table } from '../table.js';
import { card, cardTitle, deferred, empty, facts, noCharges, notice } from '../widgets.js';

/** @param {string} currency @param {string | bigint} micros */
const money = (currency, micros) => figure({ [currency]: String(micros) });

/** @returns {View} */
export const settlementView = () => ({
  title: 'Contract',
  body: account() ? deferred(() => settlement(month()))
    : card(empty('No account is selected', 'Select one in the ', h('a', { href: link('accounts') }, 'list of accounts'), '.')),
});

/** @param {string} period */
async function settlement(period) {
  const report = await getAccountExplanation({ period });
  if (!report.steps.length) return card(noCharges(period));
  return [
    report.estimated && notice('The month is open. The amounts are estimated as if it were closed now.'),
    card(table({
      rows: report.steps,
      plain: true,
      columns: [
        { title: 'Step', cell: (s) => [termName(s), s.meter && meterName(sourceOf(s))].filter(Boolean).join(', '), total: 'Total' },
        { title: 'Rule', cell: rule },
        { title: 'Amount', kind: 'number', cell: (s) => money(s.currency, s.amountMicros), total: figure(report.total, undefined, { parts: report.steps.map((s) => ({ [s.currency]: s.amountMicros })) }) },
        { title: 'Subtotal', kind: 'number wide', cell: (s) => money(s.currency, s.subtotalMicros) },
      ],
    })),
    currencies(minus(report.billed, report.total)).length > 0 &&
      notice('The bill for the month is ', figure(report.billed), ', because an adjustment counts in the month that bills it.'),
    monthlyTerms(report.terms, report.estimated),
  ];
}

/** @param {Step} step */
function rule({ percent, baseMicros, minimumMicros, availableMicros, leftMicros, expires, currency }) {
  const decimal = (/** @type {string} */ micros) => grouped(rounded(BigInt(micros), currency));
  if (baseMicros) return `${percent}% of ${decimal(baseMicros)}${minimumMicros ? `, at least ${decimal(minimumMicros)}` : ''}`;
  if (minimumMicros) return `Minimum of ${decimal(minimumMicros)}`;
  return availableMicros && leftMicros && `${decimal(availableMicros)} available, ${decimal(leftMicros)} ${expires ? 'expired' : 'left'}`;
}

/** @param {MonthlyTerms[]} all @param {boolean} estimated */
export const monthlyTerms = (all, estimated) => all.map(({ pool, own, currency, offering, ...source }) => {
  const title = `Allowances and volume pricing of ${meterName(sourceOf(source))}`;
  if (!pool) return notice(`${title} apply to the whole account, and are on its bill.`);
  return card(
    cardTitle(estimated ? `${title} (estimate)` : title),
    h('p', { class: 'muted' }, `${offering}, for ${pool.subscription ?? count(pool.subscriptions, 'Subscription')}. The cost is the charges × the payable quantity ÷ the quantity.`),
    facts({
      Quantity: measure(pool.quantity),
      'Hours per unit-month': !!pool.monthHours && String(pool.monthHours),
      [`Rounded up to a multiple of ${pool.roundUpTo}`]: pool.roundUpTo !== '0' && measure(pool.rounded),
      [`After ${grouped(pool.included)} included`]: pool.included !== '0' && measure(pool.billable),
      'Payable after tiers': measure(pool.weighted),
      Charges: money(currency, pool.chargedMicros),
      Cost: money(currency, BigInt(pool.chargedMicros) + BigInt(pool.differenceMicros)),
      Difference: money(currency, pool.differenceMicros),
      'Share of this Subscription': own && pool.subscriptions > 1 && money(currency, own.differenceMicros),
    }));
});
