// Opens the overview at the URL in the first argument for test/bench/billing. Prints the
// seconds until it is drawn, and the total that it shows.

import assert from 'node:assert/strict';
import { launch } from './chromium.js';

const browser = await launch();
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 860 }, reducedMotion: 'reduce' });
  page.setDefaultTimeout(300_000);
  await page.goto(process.argv[2]);
  // The page's clock starts with the navigation. The frame after the last report has the charts.
  await page.waitForFunction(() => !!document.querySelector('main:has(> *):not(:has([aria-busy]))'));
  const milliseconds = await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => done(performance.now()))));
  assert.deepEqual(await page.locator('main [role=alert]').allTextContents(), []);
  assert.equal(await page.locator('main canvas').count(), 2, 'the charts of the days and the months');
  console.log(JSON.stringify({ seconds: milliseconds / 1000, total: await page.locator('.tile data').first().getAttribute('title') }));
} finally {
  await browser.close();
}
