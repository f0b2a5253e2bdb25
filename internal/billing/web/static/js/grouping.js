// What the views that group by a key share. The API has no filter on keys, so they request
// the filtered keys as further groups and keep the matching ones.

import { context } from './api.js';
import { h } from './dom.js';
import { account, filters, go, namespace, param, where } from './location.js';
import { keyName, meterName, sourceOf, valueName } from './names.js';
import { card, chip, empty, select } from './widgets.js';

const LABEL_KEYS = ['label', 'namespace-label'];

/** Tenant is no default, because it depends on a label that a cluster may not use. */
export const defaultKey = () => ((context.namespaces || namespace()) && !account() ? 'subscription' : 'namespace');

export const selectedKey = () => param('by') || defaultKey();

/** Returns the keys to request. Classes of different meters are unrelated, so a class comes with its meter. */
export const requestedKeys = () => [...new Set([...Object.keys(filters()), ...(selectedKey() === 'class' ? ['meter'] : []), selectedKey()])];

/** Returns the name of a group under the selected key. @param {Keys} keys @param {Record<string, string>} names */
export const groupName = (keys, names) => (selectedKey() === 'class' ? meterName(sourceOf(keys)) : valueName(selectedKey(), keys[selectedKey()], names));

/** @template {{keys: Keys}} Item @param {Item[]} items */
export function matching(items) {
  const wanted = Object.entries(filters());
  return items.filter((item) => wanted.every(([key, value]) => item.keys[key] === value));
}

/** @param {Record<string, string>} names */
export const filterChips = (names) =>
  Object.entries(filters()).map(([key, value]) => chip(`${keyName(key)}: ${valueName(key, value, names)}`, where({ [key]: undefined })));

/** Returns the controls that select the key. @param {string[]} keys The choices besides labels. */
export function keyPicker(keys) {
  const [kind, label = ''] = selectedKey().split(':');
  const options = [...keys, ...LABEL_KEYS].map((key) => [key, keyName(key)]);
  return [
    select('Group by', 'by', kind, options, (key) => go({ by: LABEL_KEYS.includes(key) ? `${key}:${label}` : key, q: undefined, sort: undefined })),
    LABEL_KEYS.includes(kind) && h('input', {
      id: 'label-name', 'aria-label': 'Label name', placeholder: 'cost-center', value: label,
      onchange: (event) => go({ by: `${kind}:${event.target.value.trim()}` }),
    }),
  ];
}

/** Returns a prompt if the key is a label without a name. */
export const labelPrompt = () => selectedKey().endsWith(':') && card(empty('Enter the name of a label', 'For example, cost-center or app.kubernetes.io/part-of.'));
