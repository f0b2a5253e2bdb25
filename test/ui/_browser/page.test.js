// The expected figures are the plugin's own output for the same database.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { Plugin, download, follow, loaded, navigate, open, read, show, stopAll, tiles, variable } from './harness.js';

const VIEWS = {
  overview: 'view=overview',
  tenants: 'view=overview&period=2027-01&stack=tenant',
  namespace: 'view=overview&ns=payments',
  range: 'view=overview&period=2026-12-20..2027-01-10',
  trend: 'view=trend',
  accounts: 'view=accounts',
  workloads: 'view=workloads',
  margin: 'view=margin',
  running: 'view=change',
  tree: 'view=tree&expand=all',
  groups: 'view=groups&by=subscription&where.tenant=payments',
  change: 'view=change&period=2027-01',
  budgets: 'view=budgets',
  statements: 'view=statements',
  statement: 'view=statement&period=2027-01&number=default-000038',
  explain: 'view=explain&subscription=payments/payments-platform',
  downloads: 'view=downloads',
};

const markup = variable('MARKUP');
const [tenants, large, unusual, custom] = ['TENANTS_DSN', 'LARGE_DSN', 'UNUSUAL_DSN', 'CUSTOM_DSN'].map((name) => new Plugin(variable(name)));
const [tenantsUI, largeUI, unusualUI, customUI] = await prepare().catch(async (error) => {
  await stopAll();
  throw error;
});
after(stopAll);

async function prepare() {
  // The invented tenants lack the rows of the hours without cost.
  await tenants.bytes('close --period 2026-12 --allow ChargesNotFinal --issuer', 'Platform Engineering');
  await tenants.bytes('adjust --id outage-0114 --subscription payments/payments-platform --period 2027-01 --kind credit --amount=-250 --currency EUR --reason',
    'Ingress outage on 14 January');
  await tenants.bytes('close --period 2027-01 --allow ChargesNotFinal');
  await unusual.bytes('adjust --id markup --subscription odd/markup --period 2027-01 --kind credit --amount=-2.01 --currency EUR --reason', markup);
  await unusual.bytes('close --period 2027-01 --allow HoursMissing,ChargesNotFinal,MixedCurrencies --issuer', markup);
  return Promise.all([tenants, large, unusual, custom].map(async (plugin) => (await plugin.serve()).url));
}

/** Selects columns, counting from the end if negative, and sorts the rows. @param {string[][]} rows @param {...number} indexes */
const columns = (rows, ...indexes) => rows.map((row) => indexes.map((i) => row.at(i))).sort();

/** Returns the cells of a table's rows with all their decimals. @param {import('playwright-core').Page} page */
const unrounded = (page, rows = 'tbody tr, tfoot tr') =>
  page.locator(rows).evaluateAll((all) => all.map((row) => [...row.children].map((cell) => {
    const [title, currency] = [cell.querySelector('[title]')?.getAttribute('title'), cell.querySelector('data small')?.textContent];
    return !title ? cell.textContent.replace(/^–$/, '-') : currency && !title.endsWith(currency) ? `${title} ${currency}` : title;
  })));

/** Returns the cell of the TOTAL row. @param {string[][]} rows */
const total = (rows, index = -1) => rows.at(-1)?.at(index);

test('figures equal those of the plugin', async (t) => {
  const page = await open(t, tenantsUI);
  const january = await tenants.table('bill --period 2027-01');
  const forecast = await tenants.table('bill --by tenant --forecast');
  const { 'Billed so far': toDate, Forecast, 'January 2027': before } = await tiles(page);
  assert.deepEqual([toDate, Forecast, before], [total(await tenants.table('bill')), total(forecast), total(january)]);
  assert.notEqual(toDate, total(await tenants.table('bill --accrued')));
  await follow(page, 'a:text-is("Show as table")');
  assert.equal(total(await read(page), 2), toDate);
  await show(page, 'view=overview');
  await follow(page, 'a:text-is("Spread them over the days")');
  assert.equal(total(await read(page), 2), total(await tenants.table('bill --accrued')));

  await show(page, 'view=groups&by=tenant');
  assert.deepEqual(columns(await read(page), 0, 2, 3), columns(forecast, 0, 1, 2));

  await show(page, 'view=tree&period=2027-01&expand=all');
  const tree = await read(page);
  assert.deepEqual(columns(tree.slice(0, -1), 0, 1, 3, 4), columns(january.slice(0, -1), 0, 1, 3, 4));
  assert.equal(total(tree), total(january));

  await show(page, 'view=groups&period=2027-01&by=label:cost-center');
  assert.deepEqual(columns(await read(page), 0, 2), columns(await tenants.table('bill --period 2027-01 --by label:cost-center'), 0, 1));

  await show(page, 'view=change&period=2027-01&by=namespace');
  assert.deepEqual(columns(await read(page), 0, 1, 2, 3), columns(await tenants.table('diff 2026-12 2027-01 --by namespace'), 0, 1, 2, 3));

  await show(page, 'view=statements');
  assert.deepEqual(columns(await read(page, 'tbody tr'), 0, 1, -2), columns(await tenants.table('statements --period 2027-01'), 0, 2, -1));

  await show(page, 'view=explain&period=2027-01&subscription=search/search-postgres');
  const [days, expected] = [await unrounded(page), await tenants.table('explain search/search-postgres 2027-01')];
  assert.deepEqual(days.map((row) => row.slice(1).sort()), expected.map((row) => row.slice(1).map((cell) => cell.replace(/^0$/, '-')).sort()));
});

test('the trend, the days and a range equal those of the plugin', async (t) => {
  const page = await open(t, `${tenantsUI}#view=trend`);
  const months = (await tenants.table('bill --months 3')).map((row) => row.at(-1));
  assert.deepEqual((await read(page)).map((row) => row.slice(0, 3)),
    [['February 2027', 'To date', months[2]], ['January 2027', 'Closed', months[1]], ['December 2026', 'Closed', months[0]], ['TOTAL', '', months[3]]]);

  await follow(page, 'tbody a:text-is("January 2027")');
  assert.equal(await page.locator('.heading .badge:visible').innerText(), 'Closed');
  const fees = await page.evaluate(() => /** @type {number[]} */ (Object.values(Chart.instances).flatMap((c) => c.data.datasets).find((d) => d.label === 'Fee')?.data));
  assert.ok(fees.length === 31 && Math.max(...fees) < 1.1 * Math.min(...fees), `The monthly fees are not spread: ${fees}`);
  await follow(page, 'a:text-is("Show as table")');
  assert.deepEqual((await read(page)).map((row) => row[2]), (await tenants.table('bill --period 2027-01 --by day --accrued')).map((row) => row[1]));
  assert.equal(total(await read(page)), months[1]);

  await navigate(page, () => page.getByRole('button', { name: 'Date range' }).click());
  await navigate(page, () => page.getByLabel('First day').fill('2027-02-05'));
  assert.match(await page.getByRole('alert').innerText(), /first day is after the last/);
  await navigate(page, () => page.getByLabel('Last day').fill('2027-02-14'));
  await follow(page, '#tab-overview');
  const range = await tenants.table('diff 2027-01-26..2027-02-04 2027-02-05..2027-02-14 --accrued --by namespace');
  const { TOTAL, '26 Jan – 4 Feb 2027': before } = await tiles(page);
  assert.deepEqual([before, TOTAL, await page.locator('.heading .badge:visible').count()], [total(range, 1), total(range, 2), 0]);
  await follow(page, '#tab-change');
  assert.deepEqual(columns(await read(page), 0, 1, 2, 3), columns(range, 0, 1, 2, 3));

  await navigate(page, () => page.getByRole('button', { name: 'Whole month' }).click());
  assert.deepEqual((await read(page, 'thead tr', 'th'))[0].slice(1, 3), ['1–18 Jan 2027', '1–18 Feb 2027']);
  assert.deepEqual(columns(await read(page), 0, 1, 2, 3), columns(await tenants.table('diff last-month this-month --same-days --by namespace'), 0, 1, 2, 3));
});

test('a namespace has its own page', async (t) => {
  const page = await open(t, `${tenantsUI}#view=accounts&period=2027-01`);
  await follow(page, 'tbody a:text-is("payments")');
  const billed = total(await tenants.table('bill -n payments --period 2027-01'));
  assert.deepEqual([await page.innerText('h1'), (await tiles(page)).TOTAL], ['Namespace payments', billed]);
  assert.deepEqual(columns(await read(page, '.card:has(h2:text-is("Statements")) tbody tr'), 1, 3), columns(await tenants.table('statements -n payments'), 0, -1));
  await follow(page, '#tab-trend');
  assert.equal((await read(page))[0][2], billed);
  assert.equal(await page.locator('#tab-margin, #tab-accounts').count(), 0);
  await follow(page, '#scope a');
  assert.equal(await page.innerText('h1'), 'Overview');
});

test('the overview of a closed month accounts for the total of its statements', async (t) => {
  const page = await open(t, `${tenantsUI}#view=statements&period=2027-01`);
  const cents = (/** @type {unknown} */ text) => Math.round(parseFloat(String(text).replaceAll(',', '')) * 100);
  const billed = cents(total(await read(page), -2));
  await show(page, 'view=overview&period=2027-01');
  const notice = page.locator('.notice', { hasText: 'January 2027 is closed.' });
  assert.match(await notice.innerText(), /Each is rounded separately/);
  const [shown, ...differences] = (await notice.locator('data', { hasText: 'EUR' }).allInnerTexts()).map(cents);
  assert.deepEqual([shown, differences.reduce((a, b) => a + b, cents((await tiles(page)).TOTAL))], [billed, billed]);
  await show(page, 'view=overview');
  assert.doesNotMatch(await page.innerText('main'), /is closed/);
});

test('budgets show the figures and states of the plugin', async (t) => {
  const page = await open(t, `${tenantsUI}#view=budgets`);
  /** @type {Bill} */
  const { items } = JSON.parse(String(await tenants.bytes('bill --forecast -o json')));
  /** @type {Record<string, string>} */
  const states = { ActualExceeded: 'Exceeded', ForecastExceeded: 'At risk', WithinBudget: 'On track' };
  const euros = (/** @type {string} */ micros) => `${(Math.round(Number(micros) / 1e4) / 100).toFixed(2)} EUR`;
  const expected = items.flatMap(({ namespace, name, budget: b }) =>
    (b ? [[`${namespace}/${name}`, states[b.state], euros(b.actualMicros), euros(b.forecastMicros), euros(b.amountMicros)]] : []));
  const rows = await read(page);
  assert.deepEqual(columns(rows, 0, 1, 3, 4, 5), expected.sort());
  assert.deepEqual([...new Set(rows.map((row) => row[1]))], Object.values(states));

  // The staging Subscription of this family is in another namespace, and does not count.
  await follow(page, 'tr:has-text("payments-platform") a.figure');
  assert.deepEqual((await read(page)).at(-1)?.slice(2), rows.find(([name]) => name === 'payments/payments-platform')?.slice(3, 5));
});

test('a click on a figure leads to the parts that add up to it', async (t) => {
  const page = await open(t, `${unusualUI}#period=2027-01`);
  const [[, , tenant]] = await read(page, 'tr:has(a:text-is("acme"))');
  await follow(page, 'tr:has(a:text-is("acme")) a.figure');
  assert.equal(total(await read(page)), tenant);
  const [[, , subscription]] = await read(page, 'tr:has-text("acme-web")');
  await follow(page, 'tr:has-text("acme-web") a.figure');
  assert.equal((await tiles(page)).Charges, subscription);
  await follow(page, 'a:text-is("15 Jan 2027")');
  await follow(page, 'tr:has-text("10:00") a[href*=cpuHour]');
  const workloads = await unusual.table('explain acme/acme-web 2027-01-15T10 cpuHour');
  assert.deepEqual(columns(await unrounded(page), 0, 2, 3, 4, 5), columns(workloads, 0, 2, 5, 3, 4));
  assert.match(await page.innerText('main'), /List price × 1\.150/);

  await show(page, 'period=2027-01');
  const position = await page.evaluate(() => {
    const chart = /** @type {import('chart.js').Chart} */ (Chart.getChart(/** @type {HTMLCanvasElement} */ (document.querySelector('canvas'))));
    const bar = /** @type {import('chart.js').BarElement} */ (chart.getDatasetMeta(chart.data.datasets.findIndex((d) => d.label === 'Fee')).data[20]);
    return /** @type {{x: number, y: number}} */ (bar.getCenterPoint());
  });
  await navigate(page, () => page.locator('canvas').first().click({ position }));
  assert.equal(total(await read(page)), (await unusual.table('bill --period 2027-01-21 --by meter --accrued')).find(([meter]) => meter === 'subscription')?.[1]);

  await show(page, 'view=statements');
  await follow(page, 'tr:has-text("sharing") a');
  await follow(page, 'tr:has-text("idle") a');
  assert.doesNotMatch(await page.innerText('main'), /gpuHour|[0-9a-f]{8}-/);
  assert.equal((await tiles(page))['On the bill'], total(await unusual.table('bill --period 2027-01 -n sharing')));
  const [, share, idle, measured, billed] =
    String(await unusual.bytes('explain sharing/training 2027-01')).match(/(\S+ EUR) is billed .*cluster: (.+) idle, (.+) measured, (.+) billed/) ?? [];
  assert.deepEqual(await unrounded(page, '.card:has(h2:text("idle capacity")) tbody tr'), [['GPU', idle, '30', measured, billed, share]]);
});

test('downloads equal the files of the plugin', async (t) => {
  const page = await open(t, `${unusualUI}#view=downloads&period=2027-01`);
  await page.locator('.heading .badge').waitFor();
  assert.equal(String(await download(page, 'Download CSV')), String(await unusual.bytes('bill --period 2027-01 -o csv')));
  assert.deepEqual(await download(page, 'Download FOCUS Parquet'), await unusual.bytes('export --period 2027-01 --format parquet'));
  await navigate(page, () => page.getByLabel('Version').selectOption('1.4'));
  assert.deepEqual(await download(page, 'Download FOCUS CSV'), await unusual.bytes('export --period 2027-01 --focus-version 1.4'));
  await show(page, 'view=groups&period=2027-01&by=label:team');
  assert.equal(String(await download(page, 'Download CSV')), String(await unusual.bytes('bill --period 2027-01 --by label:team -o csv')));
  await show(page, 'view=change&by=tenant');
  assert.equal(String(await download(page, 'Download CSV')), String(await unusual.bytes('diff 2027-01 2027-02 --same-days --by tenant -o csv')));
  await show(page, 'view=trend&stack=tenant');
  assert.equal(String(await download(page, 'Download CSV')), String(await unusual.bytes('bill --months 12 --by tenant -o csv')));
  await show(page, 'view=statements&period=2027-01');
  for (const format of ['pdf', 'csv']) {
    assert.deepEqual(await download(page, `Download all as ${format.toUpperCase()}`), await unusual.bytes(`statements --period 2027-01 -o ${format}`));
  }
  await follow(page, 'tbody a');
  for (const format of ['pdf', 'csv']) {
    assert.deepEqual(await download(page, `Download ${format.toUpperCase()}`), await unusual.bytes(`statements default-000001 -o ${format}`));
  }
});

test("the margin has the cloud's bill", async (t) => {
  const { url } = await new Plugin(variable('CLOUD_MARGIN_DSN')).serve();
  const page = await open(t, `${url}#view=margin&period=2027-01&by=namespace&basis=billed`);
  assert.deepEqual(await tiles(page), { Revenue: '150.00 EUR', 'Cloud bill': '135.00 EUR', Margin: '15.00 EUR' });
  assert.match(await page.innerText('main'), /10\.00\s*EUR of it is not billed[^]*25\.00\s*EUR for the cluster itself/);
});

test("a Subscription's page has its cloud costs and shared costs", async (t) => {
  const plugin = new Plugin(variable('PLATFORM_DSN'));
  const { url } = await plugin.serve();
  const page = await open(t, `${url}#view=explain&period=2027-01&subscription=shop/plan`);
  const card = (/** @type {string} */ title) => `.card:has(h2:text-is("${title}"))`;
  const [cloud, shared] = [card('Cloud resources'), card('Shared costs')];
  assert.deepEqual(await read(page, `${cloud} tbody tr`), [[markup, 'shop', '100.00 EUR', '110.00 EUR']]);
  assert.deepEqual(await read(page, `${shared} tbody tr`), [[markup, '200.00 EUR', '150.00 EUR']]);
  assert.match(await page.innerText(shared), /An estimate[^]*75% of 200\.00 EUR, by cost/);
  assert.equal((await tiles(page))['On the bill'], '290.00 EUR');
  assert.match(await page.innerText('main'), /The bill includes the estimates below/);

  // These kinds stand in for a meter in a breakdown, but an explanation cannot be limited to them.
  assert.doesNotMatch(await page.innerText('#select-meter'), /Cloud|Shared/);
  await show(page, 'view=groups&period=2027-01&by=subscription&where.meter=(cloud)');
  await follow(page, 'tbody a');
  assert.equal(await page.locator(cloud).count(), 1);

  await show(page, 'view=explain&period=2027-01&subscription=blog/plan');
  assert.equal(await page.locator(cloud).count(), 0);

  // A reader of one namespace gets neither the cost before the markup nor the pool.
  const scoped = await plugin.serve('-n', 'shop');
  const own = await open(t, `${scoped.url}#view=explain&period=2027-01&subscription=shop/plan`);
  assert.deepEqual(await read(own, `${cloud} tbody tr, ${shared} tbody tr`), [[markup, 'shop', '110.00 EUR'], [markup, '150.00 EUR']]);

  await plugin.bytes('close --period 2027-01 --allow ChargesNotFinal,HoursMissing --issuer Platform');
  const names = [`Cloud resources: ${markup}`, `Shared cost: ${markup}`];
  const closed = await open(t, `${url}#view=explain&period=2027-01&subscription=shop/plan`);
  assert.deepEqual((await read(closed, `${card('Adjustments billed in January 2027')} tbody tr`)).map(([name]) => name).filter((name) => name.includes(markup)), names);
  await show(closed, 'view=settlement&period=2027-01&account=shop');
  assert.deepEqual((await read(closed, 'tbody tr')).map(([name]) => name), ['Charges, CPU', 'Surcharge: On-call service', ...names]);
  assert.equal((await plugin.table('explain --account shop 2027-01'))[1][0], 'surcharge On-call service');
});

test('workloads and margins equal those of the plugin', async (t) => {
  const page = await open(t, `${unusualUI}#view=workloads&period=2027-01&ns=acme`, /status of 403/);
  const workloads = await unusual.table('bill -n acme --period 2027-01 --by workload');
  const shown = (await read(page, 'tbody tr')).map((row) => [row[0].replace(/^(\S+) in ([^/]+)/, '$2/$1').replace(/^[A-Z][^/]*$/, (name) => `(${name.toLowerCase()})`), row.at(-1)]);
  assert.deepEqual(shown.sort(), columns(workloads.slice(0, -1), 0, 1));
  assert.equal((await tiles(page)).TOTAL, total(workloads));
  const [[, , largest]] = await read(page);
  await follow(page, 'tbody a');
  assert.equal(total(await read(page)), largest);

  await show(page, 'view=workloads&period=2027-01&by=usage-namespace');
  const [[name, , amount]] = await read(page);
  assert.equal(amount, (await unusual.table('bill --period 2027-01 --by usage-namespace')).find((row) => row[0] === name)?.[1]);
  await follow(page, 'tbody a');
  assert.equal(total(await read(page)), amount);

  await follow(page, '#tab-margin');
  const [figures, margins] = [await tiles(page), await unusual.table('margin --period 2027-01')];
  assert.deepEqual([figures.Revenue, figures['Cost of workloads']], [total(await unusual.table('bill --period 2027-01')), '30.50 EUR']);
  assert.equal(figures.Margin, total(margins, 5));
  assert.match(await page.innerText('main'), /Revenue is incomplete[^]*Costs are incomplete[^]*Load balancers/);
  assert.doesNotMatch(await page.innerText('main'), /at most|the real margin is lower/);

  await page.route('**/margins?*', (route) => route.fulfill({ status: 403 }));
  await page.click('#refresh');
  await page.locator('#tab-margin').waitFor({ state: 'detached' });
});

test('markup stays text, and amounts stay exact', async (t) => {
  const page = await open(t, `${unusualUI}#period=2027-01&stack=tenant`);
  const isText = async (/** @type {string} */ selector) => {
    assert.ok((await page.locator(selector).allTextContents()).some((text) => text.includes(markup)), selector);
    assert.equal(await page.locator('main img, main b').count(), 0);
  };
  await isText('.legend li');
  await show(page, 'view=groups&period=2027-01&by=label:team');
  await isText('td');
  await follow(page, 'tr:has-text("<img") a');
  await isText('.chip');
  const amounts = '1.2346 CLF, -1.01 EUR, 9007199254.74 IDR, 1.001 IQD, 301 JPY, 1.235 KWD, 0.0004 USD';
  assert.deepEqual([total(await read(page)), total(await unusual.table('bill --period 2027-01 -n odd'))], [amounts, amounts]);

  await show(page, 'view=statements');
  await follow(page, 'tr:has-text("odd"):has-text("EUR") a');
  await isText('.paper strong');
  const lines = await unusual.table(`statements ${new URLSearchParams(page.url()).get('number')}`);
  assert.deepEqual((await read(page, 'table:has(th:text-is("Item")) :is(tbody, tfoot) tr')).map((row) => row.at(-1)), lines.map((row) => `${row.at(-1)} EUR`));
  await follow(page, 'tr:has-text("reference markup") a');
  await isText('td');
  assert.equal((await read(page))[0][2], '-2.01 EUR');
  assert.equal((await tiles(page))['On the bill'], amounts);
});

test('custom meters have their titles, classes and colors', async (t) => {
  const page = await open(t, `${customUI}#period=2027-01`);
  const colors = await page.locator('.swatch').evaluateAll((all) => all.map((swatch) => getComputedStyle(swatch).backgroundColor));
  assert.equal(new Set(colors).size, 13);
  const legend = await read(page, '.legend li', '.muted, .figure');
  assert.deepEqual([legend[0], legend[12]], [[markup, '42.00 EUR'], ['3 other meters', '6.00 EUR']]);

  await show(page, 'view=groups&period=2027-01&by=class&where.meter=storage');
  assert.deepEqual(columns(await read(page), 0, 2), [[`${markup} (${markup})`, '12.00 EUR'], [`${markup} (ssd)`, '30.00 EUR'], ['TOTAL', '42.00 EUR']]);
  await follow(page, 'tr:has-text("(ssd)") a');
  await follow(page, 'tbody a');
  assert.equal(await page.getByLabel('Meter', { exact: false }).first().inputValue(), 'storage/ssd');
  assert.equal(total(await unrounded(page)), '30.001176 EUR');

  await show(page, 'view=explain&period=2027-01&subscription=acme/web&meter=storage');
  assert.deepEqual((await read(page)).at(-1), ['TOTAL', '12.00 EUR', '30.00 EUR', '42.00 EUR']);
  assert.equal(await page.locator('main img, main b').count(), 0);

  await show(page, 'view=explain&period=2027-01-01T05&subscription=acme/web&meter=storage/ssd');
  const facts = Object.fromEntries(await read(page, '.facts div', 'dt, dd'));
  assert.deepEqual([facts.Quantity, facts['Unit price']], ['3,100.123 GiB-Hours', '0.000134408… EUR']);
});

test('the keyboard operates the tree, and the URL keeps its state', async (t) => {
  const page = await open(t, tenantsUI);
  const press = async (/** @type {string} */ keys) => {
    for (const key of keys.split(' ')) await page.keyboard.press(key);
  };
  const focused = () => page.evaluate(() => document.activeElement?.ariaLabel ?? document.activeElement?.textContent);
  const tabTo = async (/** @type {string} */ name) => {
    for (let i = 0; (await focused()) !== name; i++) {
      assert.ok(i < 30, `Tab does not reach ${name}`);
      await press('Tab');
    }
  };
  const names = async () => (await read(page, 'tbody tr')).map(([name]) => name);
  await tabTo('Subscriptions');
  await navigate(page, () => press('Enter'));
  assert.equal((await names()).length, 20);
  await tabTo('Children of payments-platform');
  await press('Enter');
  assert.equal((await names()).length, 23);
  await press('ArrowLeft');
  assert.equal((await names()).length, 20);
  await press('ArrowRight ArrowDown');
  assert.equal(await focused(), 'payments-training');

  const expanded = await names();
  await navigate(page, () => press('Enter'));
  assert.equal(await focused(), 'Explanation');
  await navigate(page, () => page.goBack());
  assert.deepEqual(await names(), expanded);
  await press('/ p a y m Space b a c k');
  await page.reload();
  await loaded(page);
  assert.deepEqual(await names(), ['payments/payments-platform', 'payments/payments-postgres', 'payments/payments-backup']);
});

test('the page has loading, empty and error states', async (t) => {
  const server = await tenants.serve();
  const page = await open(t, `${server.url}#period=2026-06`, /Failed to load resource/);
  assert.match(await page.innerText('main'), /No charges for June 2026/);

  /** @type {(value?: unknown) => void} */
  let release = () => {};
  const held = new Promise((resolve) => (release = resolve));
  await page.route('**/bills?*', (route) => held.then(() => route.abort()));
  await page.evaluate(() => (location.hash = 'view=overview'));
  assert.equal(await page.getByRole('status').first().innerText(), 'Loading…');
  release();
  await loaded(page);
  await page.unrouteAll();
  await page.getByRole('button', { name: 'Try again' }).click();
  await loaded(page);
  assert.deepEqual([await page.locator('[role=alert]').count(), await page.locator('canvas:visible').count()], [0, 2]);

  for (const [state, message] of Object.entries({
    'view=explain&subscription=no/such': /not found/, 'view=groups&by=color': /invalid key "color"/, 'period=2027-13': /2027-13.* is invalid/, 'view=x': /does not exist/,
  })) {
    await show(page, state);
    assert.match(await page.getByRole('alert').innerText(), message);
  }
  await show(page, 'view=downloads');
  await server.stop();
  await page.getByRole('button', { name: 'Download FOCUS CSV' }).click();
  assert.match(await page.getByRole('alert').innerText(), /not running/);
});

test('-n limits the page, also through a kubeconfig', async (t) => {
  // The other server stands in for the Kubernetes API server.
  const { url } = await new Plugin().serve('--server', tenantsUI, '-n', 'payments');
  const page = await open(t, `${url}#view=groups&period=2027-01`);
  assert.equal(await page.innerText('#scope'), 'payments');
  assert.deepEqual(columns(await read(page), 0, 2), columns(await tenants.table('bill -n payments --period 2027-01 --by subscription'), 0, 1));
  await follow(page, 'a:text-is("payments/payments-platform")');
  assert.match(await page.innerText('main'), /Credit: Ingress outage on 14 January/);
  await show(page, 'view=groups&namespace=search');
  assert.match(await page.getByRole('alert').innerText(), /search is not selected/);
});

test('10,000 Subscriptions need a bounded DOM', async (t) => {
  const page = await open(t, `${largeUI}#stack=tenant`);
  const requests = await page.evaluate(() => performance.getEntriesByType('resource').filter((entry) => /\/(bills|statements)\?/.test(entry.name)).length);
  assert.equal(requests, 4);
  const isBounded = async () => assert.ok((await page.locator('*').count()) < 2000);
  assert.equal((await tiles(page))['Billed so far'], '500050.00 EUR'); // 0.01 × (1 + … + 10,000)
  assert.equal(await page.locator('.legend li').last().locator('.muted').innerText(), '993 other tenants');
  await isBounded();
  for (const state of ['view=groups&by=subscription', 'view=change&by=subscription', 'view=tree&expand=all']) {
    await show(page, state);
    await page.getByRole('button', { name: 'Next', exact: true }).click();
    assert.match(await page.innerText('main'), /51–100 of 10,000/);
    await isBounded();
  }
  await page.getByRole('searchbox').fill('app-4321');
  assert.deepEqual(columns(await read(page, 'tbody tr'), 0, 3), [['team-1/app-1', '0.01 EUR'], ['team-321/app-4321', '43.21 EUR']]);
});

test('a month that has ended has drafts until it is closed', async (t) => {
  const plugin = new Plugin(variable('ACCOUNTS_DSN'));
  const page = await open(t, `${(await plugin.serve()).url}#view=statements`);
  await follow(page, 'a:text-is("Show the drafts of January 2027")');
  assert.deepEqual(await read(page), [['<b>Acme</b> GmbH', '30.00 EUR'], ['globex', '50.00 EUR'], ['trial', '0.00 EUR'], ['TOTAL', '80.00 EUR']]);
  assert.deepEqual(await download(page, 'Download drafts as PDF'), await plugin.bytes('close --period 2027-01 --allow HoursMissing,ChargesNotFinal --dry-run -o pdf'));
  await follow(page, 'tbody a:text-is("globex")');
  assert.deepEqual(await read(page, 'tbody tr'), [['globex', '50.00 EUR']]);
});

test('an account has its own bill, contract and statement', async (t) => {
  const plugin = new Plugin(variable('ACCOUNTS_DSN'));
  await plugin.bytes('close --period 2027-01 --allow HoursMissing,ChargesNotFinal');
  const page = await open(t, `${(await plugin.serve()).url}#view=accounts&period=2027-01`);
  const screenshot = (/** @type {string} */ name) => variable('SCREENSHOTS') && page.screenshot({ path: `${variable('SCREENSHOTS')}/account-${name}.png`, fullPage: true });
  await screenshot('list');
  assert.deepEqual(await page.locator('tbody tr > :first-child a').allInnerTexts(), ['globex', '<b>Acme</b> GmbH', 'trial']);
  assert.deepEqual((await read(page)).map((row) => row[3]), ['50.00 EUR', '30.00 EUR', '0.00 EUR', '80.00 EUR']);
  await follow(page, 'tbody a:has-text("GmbH")');
  assert.equal((await tiles(page)).TOTAL, '30.00 EUR');
  await screenshot('overview');

  await follow(page, '#tab-tree');
  assert.deepEqual((await read(page)).map((row) => row.at(-1)), ['170.00', '50.00', '40.00', '-10.00', '-100.00', '-120.00', '30.00'].map((n) => `${n} EUR`));
  assert.equal(String(await download(page, 'Download CSV')), String(await plugin.bytes('bill --account acme --period 2027-01 -o csv')));
  await screenshot('tree');
  await follow(page, 'tbody a:text-is("Discount contract")');
  assert.deepEqual((await read(page))[3], ['Discount contract', '10% of 100.00', '-10.00 EUR', '110.00 EUR']);
  await screenshot('contract');

  await follow(page, '#tab-statements');
  await follow(page, 'tbody a');
  assert.match(await page.locator('.facts').innerText(), /<b>Acme<\/b> GmbH\s*Hauptstrasse 1[^]*PO-4711/);
  /** @type {Statement} */
  const statement = JSON.parse(String(await plugin.bytes('statements --account acme -o json'))).statements[0];
  const lines = await page.locator('table').first().locator('tbody tr').allInnerTexts();
  assert.equal(lines.length, statement.lines.length);
  for (const [i, { description = 'missing', notes = [], unit = '', amount }] of statement.lines.entries()) {
    for (const text of [description, ...notes, unit, amount]) assert.ok(lines[i].includes(text), `${lines[i]} lacks ${text}`);
  }
  assert.deepEqual((await read(page, 'table:has(th:text-is("Left")) tbody tr')).map((row) => row.at(-1)), ['0.00 EUR']);
  await screenshot('statement');
  await follow(page, '#scope a');
  assert.equal((await tiles(page)).TOTAL, '80.00 EUR');

  await show(page, 'view=overview&period=2027-01&account=trial');
  assert.equal((await tiles(page)).TOTAL, '0.00 EUR');
  await show(page, 'view=settlement&period=2027-01&account=trial');
  assert.match(await page.innerText('main'), /30.00 available, 20.00 expired/);
  await show(page, 'view=margin&period=2027-01');
  assert.match(await page.innerText('main'), /210.00\sEUR\s+130.00\sEUR\s+of it is paid from prepaid credit/);

  // February bills only acme's minimum of 150.00, which is above its budget.
  await show(page, 'view=overview');
  assert.equal((await tiles(page))['Billed so far'], '150.00 EUR');
  assert.match(await page.innerText('main'), /1 exceeded/);
  await show(page, 'view=budgets');
  assert.deepEqual(columns(await read(page), 1, 3, 5), [['Exceeded', '150.00 EUR', '100.00 EUR']]);
  await show(page, 'view=accounts');
  assert.equal(total(await read(page), 3), '150.00 EUR');
  await show(page, 'view=trend');
  assert.equal((await read(page))[0][2], '150.00 EUR');
  await show(page, 'view=workloads');
  assert.equal((await tiles(page)).TOTAL, '150.00 EUR');
  await show(page, 'view=budgets&ns=acme-a');
  assert.match(await page.innerText('main'), /No budgets/);
});

test('every view fits a phone, in both themes', async (t) => {
  const page = await open(t, `${tenantsUI}#view=downloads`);
  const background = () => page.evaluate(() => getComputedStyle(document.documentElement).backgroundColor);
  const light = await background();
  await page.emulateMedia({ colorScheme: 'dark' });
  assert.notEqual(await background(), light);
  await page.getByLabel('Theme').selectOption('light');
  assert.equal(await background(), light);
  await page.getByLabel('Theme').selectOption('System');

  await page.setViewportSize({ width: 360, height: 740 });
  for (const state of Object.values(VIEWS)) {
    await show(page, state);
    const overflowing = await page.locator('html, .card, .tile').evaluateAll((all) => all.filter((e) => e.scrollWidth > e.clientWidth).map((e) => e.textContent.trim().slice(0, 60)));
    assert.deepEqual([overflowing, await page.getByRole('alert').count()], [[], 0], `${state}: ${overflowing}`);
    assert.doesNotMatch(await page.innerText('main'), /[0-9a-f]{8}-[0-9a-f]{4}|cpuHour|Released|BillingAccount/, state);
  }
});

test('printing shows all rows and no controls', async (t) => {
  const page = await open(t, `${largeUI}#view=groups&by=subscription&q=app-99`);
  await page.evaluate(() => addEventListener('beforeprint', () => (document.title = String(document.querySelectorAll('tbody tr').length))));
  await page.pdf();
  assert.deepEqual([await page.title(), await page.locator('tbody tr').count()], ['111', 50]);
  await page.emulateMedia({ media: 'print' });
  assert.equal(await page.locator('nav:visible, input:visible, select:visible').count(), 0);
});

// With SCREENSHOTS set to a directory, save every view for review and for the documentation.
if (variable('SCREENSHOTS')) {
  const urls = Object.entries(VIEWS).map(([name, state]) => [name, `${tenantsUI}#${state}`]);
  urls.push(['meters', `${customUI}#period=2027-01`], ['classes', `${customUI}#view=explain&period=2027-01&subscription=acme/web&meter=storage`]);
  urls.push(['usage', `${unusualUI}#view=workloads&period=2027-01`], ['costs', `${unusualUI}#view=margin&period=2027-01`]);
  for (const [name, url] of [...urls, ['hour', `${unusualUI}#view=explain&subscription=acme/acme-web&period=2027-01-15T10`]]) {
    test(`screenshots of ${name}`, async (t) => {
      const page = await open(t, url);
      const path = `${variable('SCREENSHOTS')}/${name}`;
      await page.screenshot({ path: `${path}-light.png`, fullPage: true });
      await page.pdf({ path: `${path}.pdf`, format: 'A4' });
      await page.emulateMedia({ colorScheme: 'dark' });
      await page.screenshot({ path: `${path}-dark.png`, fullPage: true });
      await page.setViewportSize({ width: 375, height: 740 });
      await navigate(page, () => page.click('#refresh'));
      await page.screenshot({ path: `${path}-phone.png`, fullPage: true });
    });
  }
}
