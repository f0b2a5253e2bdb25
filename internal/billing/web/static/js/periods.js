// Periods are the plugin's: 2027-01, 2027-01-15 or 2027-01-15T09, in UTC, or a range of days
// such as 2027-01-10..2027-01-20. A prefix of an RFC 3339 time is the period that contains it.

export const MONTH = 7;
export const DAY = 10;
export const HOUR = 13;

const MONTH_NAMES = 'January February March April May June July August September October November December'.split(' ');
const HOUR_MILLISECONDS = 3_600_000;
const DAY_MILLISECONDS = 24 * HOUR_MILLISECONDS;

// A longer range is shown by month.
const MAX_DAYS = 100;

/** @param {string} period */
const start = (period) => new Date(period + '0000-01-01T00:00:00Z'.slice(period.length));

/** @param {string} period */
export const isRange = (period) => period.includes('..');

/** @param {string} text @returns {boolean} */
export function isPeriod(text) {
  const ends = text.split('..');
  if (ends.length === 2) return ends.every((day) => day.length === DAY && isPeriod(day));
  return /^\d{4}-\d\d(-\d\d(T\d\d)?)?$/.test(text) && !!start(text).toJSON()?.startsWith(text);
}

/** Reports whether a period contains the first hour of its month, in which adjustments count. @param {string} period */
export const startsMonth = (period) => `${period.slice(0, MONTH)}-01T00`.startsWith(period);

/** @param {string} month @param {number} count */
export function addMonths(month, count) {
  const date = start(month);
  date.setUTCMonth(date.getUTCMonth() + count);
  return date.toISOString().slice(0, MONTH);
}

/** @param {string} day @param {number} count */
const addDays = (day, count) => new Date(start(day).getTime() + count * DAY_MILLISECONDS).toISOString().slice(0, DAY);

/** Returns the first and the last day of a period. @param {string} period */
export function daysOf(period) {
  if (isRange(period)) return period.split('..');
  return period.length === MONTH ? [`${period}-01`, addDays(addMonths(period, 1), -1)] : [period.slice(0, DAY), period.slice(0, DAY)];
}

/** @param {string} period */
function dayCount(period) {
  const [first, last] = daysOf(period).map((day) => start(day).getTime());
  return (last - first) / DAY_MILLISECONDS + 1;
}

/** Returns the month before a month or, before a range, as many days as it has had by now. @param {string} period @param {string} now */
export function previous(period, now) {
  if (!isRange(period)) return addMonths(period, -1);
  const [[first, last], today] = [daysOf(period), now.slice(0, DAY)];
  return `${addDays(first, -dayCount(first <= today && today < last ? `${first}..${today}` : period))}..${addDays(first, -1)}`;
}

/** Returns the range of the days that a report's interval touches. @param {Interval} interval */
export const rangeOf = ({ from, to }) => `${from.slice(0, DAY)}..${new Date(Date.parse(to) - 1).toISOString().slice(0, DAY)}`;

/** Returns the part of a range that lies in a day or month. Any other period has all of it. @param {string} part @param {string} period */
export function clipped(part, period) {
  if (!isRange(period) || part.length !== MONTH) return part;
  const [[a, b], [c, d]] = [daysOf(part), daysOf(period)];
  return a >= c && b <= d ? part : `${a > c ? a : c}..${b < d ? b : d}`;
}

/** Returns what a chart divides a month, a range or a day into. @param {string} period */
export const unitOf = (period) => (period.length === DAY ? 'hour' : dayCount(period) > MAX_DAYS ? 'month' : 'day');

/** Returns the periods of unitOf. @param {string} period */
export function parts(period) {
  if (unitOf(period) === 'hour') return Array.from({ length: 24 }, (_, i) => `${period}T${String(i).padStart(2, '0')}`);
  const [first, last] = daysOf(period);
  if (unitOf(period) === 'day') return Array.from({ length: dayCount(period) }, (_, i) => addDays(first, i));
  const months = [first.slice(0, MONTH)];
  while (!last.startsWith(months[months.length - 1])) months.push(addMonths(months[0], months.length));
  return months;
}

/** Formats a period or an RFC 3339 time, such as "January 2027", "1–9 Jan 2027" or "15 Jan 2027, 09:00". @param {string} period @returns {string} */
export function periodName(period) {
  if (isRange(period)) {
    const [first, last] = daysOf(period);
    if (first === last) return periodName(last);
    if (first.slice(0, MONTH) === last.slice(0, MONTH)) return `${Number(first.slice(-2))}–${periodName(last)}`;
    return `${periodName(first).replace(` ${last.slice(0, 4)}`, '')} – ${periodName(last)}`;
  }
  const [year, month] = [period.slice(0, 4), MONTH_NAMES[Number(period.slice(5, MONTH)) - 1]];
  if (period.length === MONTH) return `${month} ${year}`;
  const day = `${Number(period.slice(8, DAY))} ${month.slice(0, 3)} ${year}`;
  return period.length === DAY ? day : `${day}, ${period.slice(11, 16).padEnd(5, ':00')}`;
}

/** Formats a report's interval, with its hours if it is shorter than a day. @param {Interval} interval */
export const intervalName = (interval) =>
  (Date.parse(interval.to) - Date.parse(interval.from) < DAY_MILLISECONDS && !interval.to.includes('T00:00')
    ? `${periodName(interval.from)}–${interval.to.slice(11, 16)}` : periodName(rangeOf(interval)));

/** Returns the label of a bar, such as "Jan 2027", "15 Jan" or "09:00". @param {string} part */
export function shortName(part) {
  if (part.length === MONTH) return periodName(`${part}-01`).slice(2);
  return part.length === DAY ? periodName(part).slice(0, -5) : `${part.slice(-2)}:00`;
}
