// Layout, form controls, and the loading, empty and error states.

import { fill, h, restoreFocus } from './dom.js';
import { amended, go, isAccrued, month } from './location.js';
import { addMonths, periodName } from './periods.js';

/** @param {...Content} children */
export const row = (...children) => h('div', { class: 'row' }, children);

/** @param {...Content} children */
export const card = (...children) => h('section', { class: 'card stack' }, children);

/** @param {string} title @param {Content} [controls] */
export const cardTitle = (title, controls) =>
  h('div', { class: 'row spread' }, h('h2', {}, title), h('div', { class: 'row controls' }, controls));

/** @param {...Content} text */
export const notice = (...text) => h('p', { class: 'notice' }, text);

/** @param {string} text @param {string} tone good, warn, bad or muted. */
export const badge = (text, tone) => h('span', { class: `badge ${tone}` }, text);

/** Lists the labelled values that are not empty. @param {Record<string, Content>} all */
export const facts = (all) =>
  h('dl', { class: 'facts' }, Object.entries(all).map(([label, value]) => value && h('div', {}, h('dt', {}, label), h('dd', {}, value))));

/** Shows a filter, with a link that removes it. @param {string} text @param {Query} without */
export const chip = (text, without) => h('a', { class: 'chip', href: amended(without), 'aria-label': `Remove the filter ${text}` }, text, ' ×');

/** @param {string} title @param {...Content} text */
export const empty = (title, ...text) => h('div', { class: 'state' }, h('h2', {}, title), h('p', {}, text));

/** @param {string} period */
export function noCharges(period) {
  const earlier = addMonths(month(), -1);
  return empty(`No charges for ${periodName(period)}`,
    'Charges appear about an hour after a Subscription starts. ',
    h('a', { href: amended({ period: earlier }) }, `Show ${periodName(earlier)}`));
}

/** @param {unknown} error @param {() => void} [retry] */
export const failure = (error, retry) =>
  h('div', { class: 'state', role: 'alert' },
    h('h2', {}, 'Cannot show this report'),
    h('p', {}, error instanceof Error ? error.message : String(error)),
    retry && h('button', { onclick: retry }, 'Try again'));

/** Retries every failed part of the view, because they usually have the same cause. */
function retryAll() {
  for (const alert of document.querySelectorAll('.state[role=alert]')) alert.parentElement?.dispatchEvent(new Event('retry'));
}

/** Returns an element that shows a spinner, and then the content or its error. @param {() => Promise<Content>} load */
export function deferred(load) {
  const element = h('div', { class: 'stack', onretry: () => run() });
  const run = async () => {
    element.ariaBusy = 'true';
    fill(element, h('div', { class: 'state loading', role: 'status' }, 'Loading…'));
    fill(element, await load().catch((error) => failure(error, retryAll)));
    element.ariaBusy = null;
    restoreFocus();
  };
  run();
  return element;
}

/**
 * Returns a list that sets a URL parameter.
 * @param {string} label @param {string} name @param {string} selected
 * @param {string[][]} options Pairs of value and text.
 * @param {(value: string) => void} [change]
 */
export const select = (label, name, selected, options, change = (value) => go({ [name]: value })) =>
  h('label', {}, h('span', {}, label),
    h('select', { id: `select-${name}`, onchange: (event) => change(event.target.value) },
      options.map(([value, text]) => h('option', { value, selected: value === selected }, text ?? value))));

/** Returns the list that selects when amounts count. */
export const basisPicker = (accrued = isAccrued()) => select('Amounts', 'basis', accrued ? 'accrued' : 'billed', [['billed', 'As billed'], ['accrued', 'Accrued']]);

export const ACCRUAL = 'Fees are spread over the days that they pay for, and adjustments over their month.';

/**
 * Returns a button that saves a file, and shows an error next to it.
 * @param {string} text @param {() => Promise<[string, Blob]>} create Returns the name and content.
 */
export function download(text, create, label = text) {
  const error = h('p', { class: 'bad', role: 'alert', hidden: true });
  const button = h('button', { 'aria-label': label !== text && label }, text);
  button.addEventListener('click', async () => {
    if (button.ariaDisabled) return;
    [button.ariaDisabled, button.textContent, error.hidden] = ['true', 'Preparing…', true];
    try {
      const [name, content] = await create();
      const href = URL.createObjectURL(content);
      h('a', { href, download: name }).click();
      setTimeout(() => URL.revokeObjectURL(href), 60_000);
    } catch (cause) {
      [error.textContent, error.hidden] = [/** @type {Error} */ (cause).message, false];
    }
    [button.ariaDisabled, button.textContent] = [null, text];
  });
  return [button, error];
}
