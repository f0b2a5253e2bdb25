// Copies Chart.js and its licenses from node_modules into the embedded page. With --check, it
// fails if the copies differ from the locked packages. The directory is not named vendor,
// which Go module archives treat specially.

import { readFileSync, writeFileSync } from 'node:fs';

const read = (/** @type {string} */ path) => readFileSync(new URL(path, import.meta.url), 'utf8');

// The bundle contains Chart.js's only dependency.
const licenses = [['chart.js', 'LICENSE.md'], ['@kurkle/color', 'LICENSE']].map(([name, file]) => `${name}\n\n${read(`node_modules/${name}/${file}`)}`);
const files = { 'chart.umd.min.js': read('node_modules/chart.js/dist/chart.umd.min.js'), 'LICENSES.txt': licenses.join('\n\n') };

for (const [name, content] of Object.entries(files)) {
  const path = `../../../internal/billing/web/static/third-party/${name}`;
  if (!process.argv.includes('--check')) {
    writeFileSync(new URL(path, import.meta.url), content);
  } else if (read(path) !== content) {
    console.error(`internal/billing/web/static/third-party/${name} differs from the locked package: run "npm run vendor" in test/ui/_browser`);
    process.exitCode = 1;
  }
}
