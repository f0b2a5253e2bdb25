// Display names. Values that this file does not know are shown as they are.

import { KINDS } from './kinds.js';
import { METERS } from './meters.js';
import { periodName } from './periods.js';

export { METERS };

/** @param {string} text */
export const capitalized = (text) => text.charAt(0).toUpperCase() + text.slice(1);

/** The fee and the built-in meters. METERS also gets the custom ones that reports describe. */
export const BUILT_IN = [...METERS.keys()];

/** @param {CustomMeter[]} meters */
export function addMeters(meters = []) {
  for (const { name, displayName, unit } of meters) METERS.set(name, { name: displayName || name, unit });
}

/** Returns a meter with its class, such as storage/ssd. @param {{meter?: string | null, class?: string}} of */
export const sourceOf = (of) => (of.meter && of.class ? `${of.meter}/${of.class}` : of.meter ?? '');

/** Returns the meter of a source, without its class. @param {string} source */
export const meterOf = (source) => source.split('/', 1)[0];

/** Reports whether a kind of line follows from a contract. @param {string} kind */
export const isContractual = (kind) => KINDS.get(kind)?.contractual ?? false;

/** Returns text such as "Discount contract" or "Shared cost: Platform team". @param {{kind: string, termId?: string, displayName?: string}} line */
export const termName = ({ kind, termId, displayName }) =>
  [KINDS.get(kind)?.name ?? capitalized(kind), displayName ?? termId].filter(Boolean).join(displayName || kind === 'cloud' ? ': ' : ' ');

/** Reports whether a value of the key meter is one, and not a kind of line such as "(cloud)". @param {string} source */
export const isMeter = (source) => source !== '' && !source.startsWith('(');

/** Returns the value that a key has for an amount of an account as a whole. @param {string} account */
export const accountLabel = (account) => `(account ${account})`;

/** Reverses accountLabel. @param {string} value */
export const accountOf = (value) => value.match(/^\(account ([a-z0-9.-]+)\)$/)?.[1];

/** Returns text such as "CPU" or "Block storage (ssd)". Only adjustments can lack a meter. @param {string} source */
export function meterName(source) {
  const meter = meterOf(source);
  const name = METERS.get(meter)?.name ?? KINDS.get(meter.match(/^\((.*)\)$/)?.[1] ?? '')?.name ?? (meter || 'Adjustments');
  return meter === source ? name : `${name} (${source.slice(meter.length + 1)})`;
}

/** @param {string} key */
export const keyName = (key) => capitalized(key.replace('namespace-label', 'namespace label').replace('usage-namespace', 'namespace of use').replace(':', ' '));

/**
 * @param {string} key @param {string} value
 * @param {Record<string, string>} [names] NAMESPACE/NAME by Subscription uid.
 */
export function valueName(key, value, names) {
  if (key === 'meter') return meterName(value);
  if ((key === 'day' || key === 'month') && value) return periodName(value);
  if (accountOf(value)) return `Contract of ${accountOf(value)}`;
  if ((key === 'workload' || key === 'usage-namespace') && value.startsWith('(')) return capitalized(value.slice(1, -1));
  return (key === 'subscription' && names?.[value]) || value || '(none)';
}

/** Returns text such as "1,200 rows". @param {number} n @param {string} noun */
export const count = (n, noun) => `${n.toLocaleString('en')} ${noun}${n === 1 ? '' : noun.endsWith('s') ? 'es' : 's'}`;
