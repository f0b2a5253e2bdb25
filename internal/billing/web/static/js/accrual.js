// Reconciles the billed amounts of the running month with the Overview, which accrues them.

import { getGroups, isCurrentMonth } from './api.js';
import { figure } from './figures.js';
import { link } from './location.js';
import { currencies, minus } from './money.js';
import { notice } from './widgets.js';

/** Returns a notice if the two totals differ. @param {string} period @param {Summary} bill */
export async function accrualNotice(period, bill) {
  if (!isCurrentMonth(period) || bill.accrued) return undefined;
  const accrued = await getGroups({ period, by: 'cluster', accrued: 'true' }).catch(() => undefined); // It must not hide the bill.
  if (!accrued) return undefined;
  const difference = minus(accrued.total, bill.total);
  const parts = [difference];
  return currencies(difference).length > 0 && notice(
    'This month is shown as billed so far: ', figure(bill.total, undefined, { parts }), '. Accrued, as in the Overview, it is ', figure(accrued.total, link('overview', { period }), { parts }),
    ', a difference of ', figure(difference, undefined, { signed: true }),
    '. A bill has each fee once it is due, and a monthly minimum in full. Accrued, both count for the days that have passed.');
}
