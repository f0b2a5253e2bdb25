// Starts the plugin and Chromium for page.test.js. ../ui_test.go sets the variables.

import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { launch } from './chromium.js';

/** @typedef {import('playwright-core').Page} Page */

export const variable = (/** @type {string} */ name) => process.env[name] ?? assert.fail(`${name} is not set: run go test ./test/ui`);

// The plugin's clock stands at noon on 19 January 2027. This moves it to 19 February.
const clockOffset = '--clock-offset=744h';

/** @type {import('node:child_process').ChildProcess[]} */
const servers = [];

const browser = await launch();

// Neither the time zone, which is a day ahead of UTC, nor the locale may change a figure.
const context = await browser.newContext({ viewport: { width: 1280, height: 860 }, timezoneId: 'Pacific/Kiritimati', locale: 'de-DE', reducedMotion: 'reduce' });

export async function stopAll() {
  for (const server of servers) server.kill();
  await browser.close();
}

/** The plugin with a database or, without one, with only its flags. */
export class Plugin {
  /** @param {string} [dsn] */
  constructor(dsn) {
    this.flags = dsn ? [clockOffset, '--database'] : [clockOffset];
    this.env = { FINOPS_TEST_AS_PLUGIN: '1', KUBECONFIG: '/dev/null', POSTGRES_CONNECTION_STRING: dsn };
  }

  /** Returns a command's output. @param {string} command Words that are separated by spaces. @param {...string} more */
  async bytes(command, ...more) {
    const args = [...this.flags, ...command.split(' '), ...more];
    return (await promisify(execFile)(variable('PLUGIN'), args, { env: this.env, encoding: 'buffer', maxBuffer: 1 << 26 })).stdout;
  }

  /** Returns the cells of a command's first table, without its header. @param {string} command */
  async table(command) {
    const [, rows] = String(await this.bytes(command)).match(/^[A-Z][A-Z:-]+ {2}.*\n((?:.* {2}.*\n)+)/m) ?? assert.fail(`${command} printed no table`);
    return rows.trimEnd().split('\n').map((line) => line.replace(/^[│├└─ ]+/, '').split(/ {2,}/));
  }

  /** Starts "ui" and returns its URL. @param {...string} flags */
  async serve(...flags) {
    const server = spawn(variable('PLUGIN'), [...this.flags, 'ui', ...flags], { env: this.env });
    servers.push(server);
    let stderr = '';
    server.stderr.on('data', (data) => (stderr += data));
    const stop = async () => server.kill() && (await once(server, 'exit'));
    for await (const url of createInterface({ input: server.stdout })) return { url, stop };
    return assert.fail(`ui printed no URL: ${stderr}`);
  }
}

/**
 * Opens a page. The test fails if it logs an error, which includes violations of the Content
 * Security Policy, opens a dialog or requests anything outside its URL.
 * @param {import('node:test').TestContext} t
 * @param {string} url
 * @param {RegExp} [expected] Console errors to ignore.
 */
export async function open(t, url, expected) {
  const page = await context.newPage();
  page.setDefaultTimeout(120_000);
  const base = url.split('#')[0];
  /** @type {string[]} */
  const problems = [];
  page.on('console', (message) => message.type() === 'error' && !expected?.test(message.text()) && problems.push(message.text()));
  page.on('pageerror', (error) => problems.push(String(error.stack)));
  page.on('dialog', (dialog) => problems.push(`dialog: ${dialog.message()}`) && dialog.dismiss());
  page.on('request', (request) => request.url().startsWith(base) || request.url().startsWith('blob:') || problems.push(request.url()));
  t.after(async () => {
    await page.close();
    assert.deepEqual(problems, []);
  });
  await page.goto(url);
  await loaded(page);
  return page;
}

/** Waits until the view has its reports. @param {Page} page */
export const loaded = (page) => page.locator('main:has(> *):not(:has([aria-busy]))').waitFor();

/** Runs an action that changes the view, and waits for the new one. @param {Page} page @param {() => Promise<unknown>} action */
export async function navigate(page, action) {
  await page.locator('main > :first-child').evaluate((element) => element.classList.add('stale'));
  await action();
  await page.locator('.stale').waitFor({ state: 'detached' });
  await loaded(page);
}

/** @param {Page} page @param {string} state A URL fragment. */
export const show = (page, state) => navigate(page, () => page.evaluate((hash) => (location.hash = hash), state));

/** @param {Page} page @param {string} selector */
export const follow = (page, selector) => navigate(page, () => page.locator(selector).first().click());

/**
 * Returns the text of elements as the plugin's tables would print it: without thousands
 * separators, with a comma between currencies, and with the namespace before the name.
 * @param {Page} page @param {string} rows @param {string} cells
 * @returns {Promise<string[][]>}
 */
export const read = (page, rows = 'tbody tr, tfoot tr', cells = 'td') =>
  page.locator(rows).evaluateAll((all, cells) => all.map((row) => [...row.querySelectorAll(cells)].map((cell) => {
    const amounts = [...cell.querySelectorAll('data')].map((data) => data.textContent.replaceAll(',', ''));
    const namespace = cell.querySelector('a + small');
    if (amounts.length) return amounts.join(', ');
    if (namespace) return `${namespace.textContent}/${namespace.previousSibling?.textContent}`;
    return cell.textContent.trim().replace(/^–$/, '-').replace(/^Total$/, 'TOTAL');
  })), cells);

/** Returns the values of the tiles by label. @param {Page} page */
export const tiles = async (page) => Object.fromEntries(await read(page, '.tile', 'dt, .value'));

/** Clicks a button and returns the file that it saves. @param {Page} page @param {string} name */
export async function download(page, name) {
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name, exact: true }).click()]);
  return readFile(await file.path());
}
