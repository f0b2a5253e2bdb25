import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';

/** Starts a Chromium that reaches only 127.0.0.1. */
export const launch = () => chromium.launch({
  executablePath: process.env.CHROMIUM ?? assert.fail('CHROMIUM is not set: run go test ./test/ui'),
  chromiumSandbox: process.getuid?.() !== 0, // Chromium refuses to run as root with it.
  args: [
    '--disable-gpu', '--disable-quic', '--disable-background-networking', '--disable-component-update', '--disable-sync',
    '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  ],
});
