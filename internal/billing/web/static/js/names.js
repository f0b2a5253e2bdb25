// Display names. Values that this file does not know are shown as they are.

import { METERS } from './meters.js';

export { METERS };

/** @param {string} text */
export const capitalized = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** Only adjustments can lack a meter. @param {string} meter */
export const meterName = (meter) => METERS.get(meter)?.name ?? (meter || 'Adjustments');

/** @param {string} key */
export const keyName = (key) => capitalized(key.replace('namespace-label', 'namespace label').replace(':', ' '));

/**
 * @param {string} key @param {string} value
 * @param {Record<string, string>} [names] NAMESPACE/NAME by Subscription uid.
 */
export function valueName(key, value, names) {
  if (key === 'meter') return meterName(value);
  return (key === 'subscription' && names?.[value]) || value || '(none)';
}

/** Returns text such as "1,200 rows". @param {number} n @param {string} noun */
export const count = (n, noun) => `${n.toLocaleString('en')} ${noun}${n === 1 ? '' : 's'}`;
