/** A report page in Chromium, in the document that the extension gives VS Code. */
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { webviewHtml } from '#client/common/html';
import type { ReportStatus } from '#protocol/reports/report';
import { applyTheme, patienceMs, root } from './browser';
import { addLag } from './lag';

const origin = 'https://report.test';

export interface ReportPage {
  readonly page: Page;
  readonly faults: readonly string[];
  /** The kinds of the actions that the page has sent. */
  readonly sent: () => Promise<string[]>;
  readonly lastSent: () => Promise<unknown>;
  readonly show: (report: unknown, state?: ReportStatus['state'], text?: string) => Promise<void>;
}

export async function openReportPage(browser: Browser, kind: string): Promise<ReportPage> {
  const page = await browser.newPage({ locale: 'en-US', reducedMotion: 'reduce' });
  page.setDefaultTimeout(patienceMs);
  const faults: string[] = [];
  page.on('pageerror', ({ message }) => faults.push(message));
  page.on('console', (message) => {
    if (message.type() === 'error') faults.push(message.text());
  });
  const body = webviewHtml({
    cspSource: origin,
    nonce: 'script',
    styleNonce: 'style',
    script: `${origin}/main.js`,
    style: `${origin}/style.css`,
    language: 'en',
  });
  await page.route(`${origin}/**`, (route) => {
    const { pathname } = new URL(route.request().url());
    if (pathname === '/') return route.fulfill({ contentType: 'text/html', body });
    if (pathname === '/favicon.ico') return route.fulfill({ status: 204 });
    return route.fulfill({ path: join(root, 'dist/webview', kind, pathname) });
  });
  await page.addInitScript(
    'sent = []; acquireVsCodeApi = () => ({ postMessage: (action) => sent.push(action), setState: (state) => (stored = state) })',
  );
  await addLag(page);
  await page.goto(origin);
  await applyTheme(page, 'dark');
  // VS Code's own style sheet does this.
  await page.evaluate(() => {
    document.body.style.cssText = 'margin: 0; font: 13px var(--vscode-font-family)';
  });
  const show: ReportPage['show'] = (report, state = 'idle', text = '') =>
    page.evaluate(
      (messages) => {
        for (const data of messages) window.dispatchEvent(new MessageEvent('message', { data }));
      },
      [
        { kind: 'report', title: `A ${kind} page`, report },
        { kind: 'status', state, text },
      ],
    );
  const sent = () => page.evaluate<string[]>('sent.map(({ kind }) => kind)');
  return { page, faults, show, sent, lastSent: () => page.evaluate('sent.at(-1)') };
}
