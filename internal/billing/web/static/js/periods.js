// Periods are the plugin's: 2027-01, 2027-01-15 or 2027-01-15T09, in UTC. A prefix of an
// RFC 3339 time is therefore the period that contains it.

export const MONTH = 7;
export const DAY = 10;
export const HOUR = 13;

const MONTH_NAMES = 'January February March April May June July August September October November December'.split(' ');

/** @param {string} period */
const start = (period) => new Date(period + '0000-01-01T00:00:00Z'.slice(period.length));

/** @param {string} text */
export const isPeriod = (text) => /^\d{4}-\d\d(-\d\d(T\d\d)?)?$/.test(text) && start(text).toJSON()?.startsWith(text);

/** Reports whether a period contains the first hour of its month, in which adjustments count. @param {string} period */
export const startsMonth = (period) => `${period.slice(0, MONTH)}-01T00`.startsWith(period);

/** @param {string} month @param {number} count */
export function addMonths(month, count) {
  const date = start(month);
  date.setUTCMonth(date.getUTCMonth() + count);
  return date.toISOString().slice(0, MONTH);
}

/** Returns the days of a month or the hours of a day. @param {string} period */
export function parts(period) {
  const [length, hours] = period.length === MONTH ? [DAY, 24] : [HOUR, 1];
  const first = start(period).getTime();
  return Array.from({ length: 31 }, (_, i) => new Date(first + i * hours * 3_600_000).toISOString().slice(0, length))
    .filter((part) => part.startsWith(period));
}

/** Formats a period or an RFC 3339 time, such as "January 2027" or "15 Jan 2027, 09:00". @param {string} period */
export function periodName(period) {
  const [year, month] = [period.slice(0, 4), MONTH_NAMES[Number(period.slice(5, MONTH)) - 1]];
  if (period.length === MONTH) return `${month} ${year}`;
  const day = `${Number(period.slice(8, DAY))} ${month.slice(0, 3)} ${year}`;
  return period.length === DAY ? day : `${day}, ${period.slice(11, 16).padEnd(5, ':00')}`;
}
