import { chromium } from 'playwright-core';
import type { BrowserServer } from 'playwright-core';
import { findChromium } from '../codeServers.mjs';

/**
 * Starts headless Chromium without background networking, and without a sandbox, which fails as
 * root.
 */
export async function launchBrowserServer(): Promise<BrowserServer> {
  const executablePath = findChromium();
  if (executablePath === undefined) {
    throw new Error('Chromium is absent: see node test/programs/get.mjs');
  }
  return await chromium.launchServer({
    executablePath,
    chromiumSandbox: false,
    args: [
      '--disable-gpu',
      '--disable-quic',
      '--disable-background-networking',
      '--disable-dev-shm-usage',
    ],
  });
}
