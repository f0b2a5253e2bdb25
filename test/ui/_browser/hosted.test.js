// Signs in to the hosted page through oauth2-proxy. ../hosted_test.go starts the servers, and
// describes the users and their amounts.

import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, test } from 'node:test';
import { launch } from './chromium.js';

/** @typedef {import('playwright-core').Page} Page */

const PAGE = process.env.PAGE ?? assert.fail('PAGE is not set: run go test ./test/ui');
const API = 'apis/billing.finops.stakater.com/v1alpha1';
const [ACME, GLOBEX, BOTH] = ['1,234.56', '777.77', '2,012.33'];

const browser = await launch();
after(() => browser.close());

/** Opens an address in a new browser profile and signs in. @param {import('node:test').TestContext} t @param {string} user */
async function open(t, user, address = '') {
  const context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1280, height: 860 } });
  const page = await context.newPage();
  page.setDefaultTimeout(120_000);
  /** @type {string[]} */
  const problems = [];
  page.on('pageerror', (error) => problems.push(String(error.stack)));
  page.on('console', (message) => /Content.Security.Policy|Trusted/.test(message.text()) && problems.push(message.text()));
  t.after(async () => {
    await context.close();
    assert.deepEqual(problems, []);
  });
  await page.goto(PAGE + address);
  await signIn(page, user);
  return page;
}

/** @param {Page} page @param {string} user */
async function signIn(page, user) {
  await page.getByRole('button', { name: 'Sign in with' }).click();
  await page.getByLabel('User').fill(user);
  await page.getByRole('button', { name: 'Continue' }).click();
  await page.waitForURL((url) => url.href.startsWith(PAGE));
}

/** Waits for a text, and checks that the page lacks others. @param {Page} page @param {string} text @param {...string} hidden */
async function sees(page, text, ...hidden) {
  await page.getByText(text).filter({ visible: true }).first().waitFor();
  await page.locator('[aria-busy]:visible').first().waitFor({ state: 'detached' });
  const all = await page.locator('body').innerText();
  for (const other of [...hidden, 'kubectl']) assert.ok(!all.includes(other), `${other} is visible in: ${all}`);
}

/** Requests a report with the page's session. @param {Page} page @param {string} path @param {Record<string, string>} headers */
const get = (page, path, headers = {}) => page.evaluate(async ({ address, headers }) => {
  const response = await fetch(address, { headers });
  return { status: response.status, body: await response.text() };
}, { address: API + path, headers });

/** Checks that no report or download of the scopes is served. @param {Page} page @param {...string} scopes */
async function isRefused(page, ...scopes) {
  for (const scope of scopes) {
    for (const report of ['bills?', 'statements?', 'exports?format=csv&', 'exports?format=parquet&']) {
      const { status, body } = await get(page, `${scope}/${report}period=2027-01`, { 'X-Remote-Group': 'oidc:finance', 'Impersonate-User': 'fiona@example.org' });
      assert.deepEqual([status, /^you have no access/.test(JSON.parse(body).message)], [403, true], `${scope}/${report}: ${body}`);
    }
  }
}

/** Saves the month's export, and returns which tenants' amounts it has. @param {Page} page */
async function exported(page) {
  await page.evaluate(() => (location.hash = 'view=downloads&period=2027-01'));
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: /FOCUS CSV/ }).click()]);
  const text = await readFile(await file.path(), 'utf8');
  return [ACME, GLOBEX].filter((amount) => text.includes(amount.replace(',', '')));
}

/** @param {Page} page @param {string} name */
async function enter(page, name) {
  await page.getByLabel('Account or namespace').fill(name);
  await page.getByRole('button', { name: 'Show bills' }).click();
}

/** @param {Page} page @param {string} name */
const screenshot = (page, name) => process.env.SCREENSHOTS && page.screenshot({ path: `${process.env.SCREENSHOTS}/hosted-${name}.png` });

test('a tenant reaches the namespace that its group names, and no other', async (t) => {
  const page = await open(t, 'alice');
  await sees(page, ACME, GLOBEX, 'globex');
  assert.equal(new URL(page.url()).search, '?namespace=acme');
  await screenshot(page, 'tenant');
  assert.deepEqual(await exported(page), [ACME]);
  await isRefused(page, '', '/namespaces/globex-prod', '/billingaccounts/globex');
  assert.equal((await get(page, '/namespaces/acme/exports?period=2027-01&namespace=globex-prod')).status, 403);

  for (const query of ['account=globex', 'namespace=acme,globex-prod', 'namespace=absent', 'namespace=<b>/..']) {
    await page.goto(`${PAGE}?${query}`);
    await sees(page, 'No access to these bills', GLOBEX, ACME);
  }
  await screenshot(page, 'refused');
  await page.getByRole('link', { name: 'Namespace acme' }).click();
  await sees(page, ACME);

  await page.getByRole('link', { name: 'Other bills' }).click();
  await enter(page, 'Acme-Labs, acme');
  await sees(page, ACME, GLOBEX);
  assert.equal(new URL(page.url()).search, '?namespace=acme-labs,acme');
});

test('a tenant enters its account once, and sees no other', async (t) => {
  const page = await open(t, 'bob');
  await sees(page, 'Signed in as bob@example.org', 'acme', 'globex');
  await screenshot(page, 'form');
  await enter(page, 'acme');
  await sees(page, 'You have no access to “acme”', ACME);
  await enter(page, 'globex');
  await sees(page, GLOBEX, ACME, 'acme');

  await page.goto(PAGE);
  await sees(page, GLOBEX, ACME);
  assert.equal(new URL(page.url()).search, '?account=globex');
  assert.deepEqual(await exported(page), [GLOBEX]);
  await isRefused(page, '', '/namespaces/acme', '/namespaces/globex-prod');

  // A Subscription of the account is requested from its namespace.
  const [uid] = Object.keys(JSON.parse((await get(page, '/billingaccounts/globex/bills?period=2027-01&by=subscription')).body).names);
  const explanation = await page.evaluate(`import('${PAGE}js/scope.js')
    .then(({ send }) => send('${API}/explanations?period=2027-01&subscription=${uid}')).then((response) => response.text())`);
  assert.match(String(explanation), /no access to the explanations of the namespace globex-prod/);

  await page.getByRole('link', { name: 'Sign out' }).click();
  await signIn(page, 'carol');
  await sees(page, 'Signed in as carol@example.org', 'globex', GLOBEX);
});

test('finance sees both tenants, also after following the link of one', async (t) => {
  const page = await open(t, 'fiona', '?account=globex');
  await sees(page, GLOBEX, BOTH);
  await page.goto(PAGE);
  await sees(page, BOTH);
  assert.deepEqual([new URL(page.url()).search, await page.locator('#tab-margin').count()], ['', 0]);
  assert.deepEqual(await exported(page), [ACME, GLOBEX]);
});

test('an ended session hides the amounts, and signing in returns to the bookmark', async (t) => {
  const bookmark = '?namespace=acme#view=overview&period=2027-01';
  const page = await open(t, 'alice', bookmark);
  await sees(page, ACME);
  await page.context().clearCookies();
  await page.getByRole('button', { name: 'Refresh' }).click();
  await sees(page, 'Your session has ended', ACME);
  await screenshot(page, 'ended');
  await page.getByRole('button', { name: 'Sign in again' }).click();
  await signIn(page, 'alice');
  await sees(page, ACME);
  assert.equal(page.url(), PAGE + bookmark);
});

test('a token that the API server refuses leads to a new sign-in', async (t) => {
  const page = await open(t, 'stranger');
  await sees(page, 'the cluster does not accept your sign-in');
  await page.getByRole('button', { name: 'Sign in again' }).click();
  await signIn(page, 'fiona');
  await sees(page, BOTH);
});

test('the proxy renews the ID token', { timeout: 120_000 }, async (t) => {
  const page = await open(t, 'renewed'); // The API server accepts only this user's renewed tokens.
  let status = 401;
  while (status === 401) ({ status } = await get(page, '/namespaces/acme/bills?period=2027-01'));
  assert.equal(status, 200);
});
