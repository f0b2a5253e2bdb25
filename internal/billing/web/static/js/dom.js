// Builds elements. Strings only ever become text nodes or attribute values.

/** @param {Content} content @returns {(Node | string)[]} */
const flatten = (content) => (Array.isArray(content) ? content.flatMap(flatten) : content ? [content] : []);

/**
 * Creates an element. Functions in attributes are event listeners, named like "onclick".
 * "style" is set through the CSSOM, because the Content Security Policy forbids the attribute.
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Record<string, string | boolean | undefined | ((event: any) => void)>} attributes
 * @param {...Content} children
 */
export function h(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === 'function') element.addEventListener(name.slice(2), value);
    else if (name === 'style') element.style.cssText = String(value);
    else if (value !== undefined && value !== false) element.setAttribute(name, value === true ? '' : value);
  }
  fill(element, children);
  return element;
}

/** Replaces an element's children. @param {Element} element @param {...Content} children */
export function fill(element, ...children) {
  const fragment = document.createDocumentFragment();
  for (const child of flatten(children)) fragment.append(child);
  element.replaceChildren(fragment);
}

let focusedId = '';

/** Runs a redraw, then focuses the successor of the focused element, which has the same id. @param {() => void} redraw */
export function keepFocus(redraw) {
  focusedId = document.activeElement?.id ?? '';
  redraw();
  restoreFocus();
}

/** Completes keepFocus for a successor that appears later, unless the user has moved on to a control. */
export function restoreFocus() {
  if (document.activeElement?.matches('body, h1')) document.getElementById(focusedId)?.focus({ preventScroll: true });
}
