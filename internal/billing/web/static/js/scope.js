// The hosted page's session, and the choice of whose bills it shows. That choice is the query of
// its address: ?namespace=a,b or ?account=NAME, or none for the cluster. Under kubectl finops ui,
// the flags choose, and this module passes everything through.

import { fill, h } from './dom.js';

/** @typedef {{namespace?: string, account?: string}} Scope */
/** @typedef {{now: string, hosted?: boolean, user?: string, signOut?: string, suggestions?: string[]}} Session */

const API = 'apis/billing.finops.stakater.com/v1alpha1/';
const NAME = /^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$/;
const HOUR = '2027-01-19T12'.length;

/** @type {Session} */
let session = { now: '' };
/** @type {Scope} */
let scope = {};

/** Replaces the page, and is set until the next one loads. @type {HTMLElement | undefined} */
let screen;

/** What a caller waits for once a screen has replaced the page. @type {Promise<never>} */
const never = new Promise(() => {});

/**
 * Fetches an address within the chosen scope. It never returns after the session has ended.
 * @param {string} address @param {AbortSignal} [signal]
 */
export async function send(address, signal) {
  if (screen) return never;
  const response = await request(scoped(address), signal);
  const namespace = response.status === 403 && (await namespaceOfSubscription(address, signal));
  return namespace ? request(scoped(address, namespace), signal) : response;
}

/**
 * Finds the namespace of a report's Subscription in the account's bill. An account has no
 * reports of single Subscriptions, but the caller may have access to that namespace.
 * @param {string} address @param {AbortSignal} [signal] @returns {Promise<string | undefined>}
 */
async function namespaceOfSubscription(address, signal) {
  const query = new URLSearchParams(address.split('?')[1]);
  const uid = query.get('subscription');
  if (!scope.account || !uid) return undefined;
  const period = [...query].filter(([name]) => ['period', 'from', 'to'].includes(name));
  const bill = await request(reportAddress(scope, 'bills', new URLSearchParams([...period, ['by', 'subscription']])), signal);
  return bill.ok ? (await bill.json()).names[uid]?.split('/')[0] : undefined;
}

/** @param {string} address @param {AbortSignal} [signal] @returns {Promise<Response>} */
async function request(address, signal) {
  // A proxy without a session answers 401, or redirects to its sign-in page.
  const response = await fetch(address, { signal, redirect: 'manual' }).catch((error) => {
    if (!session.hosted) throw error;
  });
  if (!response) return new Response('The server cannot be reached. Check your connection, and try again.', { status: 503 });
  const ended = response.status === 401 || response.type === 'opaqueredirect';
  if (ended && (session.hosted || address === 'context')) return showSignIn();
  if (!session.hosted || response.ok || response.headers.get('Content-Type') === 'application/json') return response;
  // This is a proxy's error page, usually in HTML.
  return new Response(`The server is unavailable (error ${response.status}). Try again later.`, { status: response.status });
}

/**
 * Moves a cluster-wide report to the path of its namespaces, which needs access to only those.
 * @param {string} address @param {string} [fallback] The namespaces of a report that names none.
 */
function scoped(address, fallback = scope.namespace) {
  const [path, search] = address.split('?');
  const resource = path.slice(API.length);
  const query = new URLSearchParams(search);
  const names = query.get('namespace') ?? fallback;
  if (!path.startsWith(API) || resource.includes('/') || !names || !(scope.namespace || scope.account)) return address;
  query.delete('namespace');
  return reportAddress({ namespace: names }, resource, query);
}

/** @param {Scope} of @param {string} resource @param {URLSearchParams} query */
function reportAddress({ namespace, account }, resource, query) {
  const [first, ...others] = namespace?.split(',') ?? [];
  if (others.length) query.set('namespace', others.join(','));
  return `${API}${account ? `billingaccounts/${account}/` : first ? `namespaces/${first}/` : ''}${resource}?${query}`;
}

/**
 * Returns the context with the scope that the caller has chosen. It never returns if it has to ask.
 * @template {Session} Context @param {Context} context
 */
export async function withScope(context) {
  session = context;
  if (!context.hosted) return context;
  scope = await choose();
  if (scope.namespace || scope.account) remember(scope);
  history.replaceState(null, '', addressOf(scope) + location.hash);
  document.getElementById('session')?.remove();
  document.getElementById('scope')?.after(h('span', { id: 'session', class: 'row' }, h('a', { href: '?choose' }, 'Other bills'), signOutLink()));
  return { ...context, namespaces: scope.namespace?.split(',') ?? null, account: scope.account ?? '' };
}

/** @returns {Promise<Scope>} */
async function choose() {
  const query = new URLSearchParams(location.search);
  const asked = scopeOf(query);
  if (asked) return (await mayRead(asked)) ? asked : showForm(await offers(), asked);
  if (query.has('choose')) return showForm(await offers());
  if (await mayRead({})) return {};
  const last = remembered();
  if (last && (await mayRead(last))) return last;
  const found = await offers();
  return found.length === 1 ? found[0] : showForm(found);
}

/** @param {URLSearchParams} query @returns {Scope | undefined} */
function scopeOf(query) {
  const [account, namespace] = [query.get('account'), query.get('namespace')];
  return account ? { account } : namespace ? { namespace } : undefined;
}

/** @param {Scope} of */
const queryOf = (of) => String(new URLSearchParams(Object.entries(of))).replaceAll('%2C', ',');

/** @param {Scope} of */
const addressOf = (of) => location.pathname + (queryOf(of) && `?${queryOf(of)}`);

/** @param {Scope} of */
function nameOf({ namespace, account }) {
  if (account) return `Account ${account}`;
  return namespace ? `Namespace${namespace.includes(',') ? 's' : ''} ${namespace.replaceAll(',', ', ')}` : 'All namespaces';
}

/** Requests the bill of one hour. A refusal does not tell whether the name exists. @param {Scope} of */
async function mayRead(of) {
  if (!(of.account ? [of.account] : of.namespace?.split(',') ?? []).every((name) => NAME.test(name))) return false;
  const response = await request(reportAddress(of, 'bills', new URLSearchParams({ period: session.now.slice(0, HOUR), by: 'cluster' })));
  const body = await response.text();
  if (response.ok || [400, 403, 404].includes(response.status)) return response.ok;
  const message = response.headers.get('Content-Type') === 'application/json' ? JSON.parse(body).message : body;
  throw new Error(message.replace(/^./, (/** @type {string} */ first) => first.toUpperCase()));
}

/** Returns the distinct scopes that the caller may read. @param {Scope[]} candidates */
async function readable(candidates) {
  const distinct = [...new Map(candidates.map((of) => [queryOf(of), of])).values()];
  const allowed = await Promise.all(distinct.map(mayRead));
  return distinct.filter((_, i) => allowed[i]);
}

/** @param {string} name @returns {Scope[]} */
const meanings = (name) => [{ account: name }, { namespace: name }];

/** Returns the scopes that the caller need not type. */
function offers() {
  const last = remembered();
  return readable([{}, ...(last ? [last] : []), ...(session.suggestions ?? []).flatMap(meanings)]);
}

/** Each user of a browser has their own choice. */
const storageKey = () => `scope ${location.pathname} ${session.user}`;

function remembered() {
  try {
    return scopeOf(new URLSearchParams(localStorage.getItem(storageKey()) ?? ''));
  } catch {
    return undefined;
  }
}

/** @param {Scope} of */
function remember(of) {
  try {
    localStorage.setItem(storageKey(), queryOf(of));
  } catch {
    // Storage is blocked, so only a bookmark keeps the choice.
  }
}

/** @param {string} returnTo */
function signOutAddress(returnTo) {
  const address = new URL(session.signOut ?? '', location.href);
  address.searchParams.set('rd', address.origin === location.origin ? returnTo : location.origin + returnTo);
  return address.href;
}

const signOutLink = () => session.signOut && h('a', { href: signOutAddress(location.pathname), title: `Signed in as ${session.user}` }, 'Sign out');

/** Hides the page, with its amounts, behind a card. @param {string} title @param {...Content} content */
function show(title, ...content) {
  screen?.remove();
  for (const part of document.querySelectorAll('body > *')) part.setAttribute('hidden', '');
  const heading = h('h1', { tabindex: '-1' }, title);
  screen = h('main', { id: 'screen', style: 'max-width: 36rem; min-height: 0; padding-top: 12vh' }, h('section', { class: 'card stack' }, heading, content));
  document.body.append(screen);
  document.title = `${title} · FinOps`;
  (screen.querySelector('input') ?? heading).focus();
  return never;
}

function showSignIn() {
  // The proxy may still hold the token that the cluster refused, so its session must end too.
  const again = () => (session.signOut ? location.assign(signOutAddress(location.pathname + location.search + location.hash)) : location.reload());
  return show('Your session has ended',
    h('p', {}, 'Sign in again to return to this page.'),
    h('div', { class: 'row' }, h('button', { class: 'primary', onclick: again }, 'Sign in again')),
    h('p', { class: 'muted' }, 'If you have just signed in, the cluster does not accept your sign-in. Tell your platform team.'));
}

/** @param {Scope[]} found What the caller may read. @param {Scope} [refused] What the address asked for. */
function showForm(found, refused) {
  const links = h('div', { class: 'row' });
  const offer = (/** @type {Scope[]} */ all) => {
    fill(links, all.map((of) => h('a', { class: 'chip', href: addressOf(of) + location.hash }, nameOf(of))));
    links.hidden = !all.length;
  };
  const input = h('input', { id: 'name', required: true, autocapitalize: 'none', spellcheck: 'false', 'aria-describedby': 'hint', style: 'flex: 1' });
  const problem = h('p', { class: 'bad', role: 'alert' });
  const complain = (/** @type {string} */ text) => { [problem.textContent, problem.hidden] = [text, !text]; };
  const refusal = (/** @type {string} */ name) => `You have no access to “${name}”, or it does not exist. Check the spelling, or ask your platform team for access.`;

  /** @param {SubmitEvent} event */
  async function submit(event) {
    event.preventDefault();
    complain('');
    const name = input.value.toLowerCase().split(/[\s,]+/).filter(Boolean).join(',');
    try {
      const matches = name ? await readable(meanings(name)) : [];
      if (!matches.length) return complain(refusal(input.value));
      if (matches.length > 1) {
        offer(matches);
        return links.querySelector('a')?.focus();
      }
      // Assigning the same address with a fragment would load nothing.
      history.replaceState(null, '', addressOf(matches[0]) + location.hash);
      location.reload();
    } catch (error) {
      complain(/** @type {Error} */ (error).message);
    }
  }

  offer(found);
  complain(refused ? refusal(refused.account ?? refused.namespace ?? '') : '');
  return show(refused ? 'No access to these bills' : 'Whose bills do you want to see?',
    problem,
    links,
    h('form', { class: 'stack', style: 'gap: 6px', onsubmit: submit },
      h('label', { for: 'name' }, 'Account or namespace'),
      h('div', { class: 'row' }, input, h('button', { class: 'primary' }, 'Show bills')),
      h('small', { id: 'hint' }, 'Your platform team knows the name. Separate several namespaces with commas. This browser remembers your choice.')),
    h('p', { class: 'row spread muted' }, session.user && h('span', {}, `Signed in as ${session.user}`), signOutLink()));
}
