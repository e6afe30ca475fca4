/** Times lists and Watch in the panel of a real VS Code, for `npm run bench -- panel watch`. */
import { readFileSync, rmSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { bytesText } from '#common/text/numbers';
import type { PanelList, StartPanel, WatchingPanel } from '../../bench/panelCases';
import { newestVSCode } from '../codeServers.mjs';
import { launchBrowserServer } from '../support/browser';
import { CodeServer } from '../support/codeServer';
import { extensionsFolder, installExtensions, vsixFile } from '../support/extensions';
import { ListPanel } from '../support/panel';
import { dialog } from '../support/parts';
import { patienceMs } from '../support/waiting';
import { Workbench } from '../support/workbench';

/**
 * Runs in the panel, so that the driver's own delays do not count. Resolves with the milliseconds
 * from the next click until the end of its list has been drawn.
 */
function timeNextList(status: Element): { ended: Promise<number> } {
  let clickedAt = NaN;
  const onClick = ({ timeStamp }: Event): void => void (clickedAt = timeStamp);
  document.addEventListener('click', onClick, { capture: true, once: true });
  const ended = new Promise<number>((resolve) => {
    const observer = new MutationObserver(() => {
      if (status.textContent.endsWith(' so far.')) return;
      observer.disconnect();
      // The page changes at the start of a frame, so this timer fires after it is painted.
      setTimeout(() => resolve(performance.now() - clickedAt));
    });
    observer.observe(status, { childList: true });
  });
  return { ended };
}

async function timeClick(panel: ListPanel, button: string): Promise<number> {
  const timer = await panel.frame.locator('main > [role=status]').evaluateHandle(timeNextList);
  await panel.button(button).click();
  return await timer.evaluate(({ ended }) => ended);
}

async function timeList(panel: ListPanel, list: PanelList) {
  await panel.ask(list);
  const ms = (await timeClick(panel, 'Run')) + (await timeClick(panel, 'Fetch all pages'));
  return { seconds: ms / 1000, sentence: await panel.planText() };
}

const openPanel: StartPanel<{ code: Workbench; panel: ListPanel }> = async (endpoint, onEnd) => {
  const extensions = extensionsFolder(newestVSCode);
  rmSync(extensions, { recursive: true, force: true });
  installExtensions(newestVSCode, extensions, [vsixFile()]);
  const server = await CodeServer.start(newestVSCode);
  onEnd(() => server.stop());
  const launched = await launchBrowserServer();
  onEnd(() => launched.close());
  // Unlike in the tests, animations run: users pay for them too.
  const browser = await chromium.connect(launched.wsEndpoint());
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  page.setDefaultTimeout(patienceMs);
  const settings = { 'etcdList.connections': [{ name: 'bench', endpoints: [endpoint] }] };
  const code = await Workbench.open(server, server.makeFolder({ name: 'bench', settings }), page);
  const panel = await ListPanel.open(code);
  await panel.connect('bench');
  // The question before a large read comes once, in the warm-up.
  const agree = dialog(code).getByRole('button', { name: /^Read (everything|the rest)$/ });
  agree.click({ timeout: 0 }).catch(() => undefined);
  return { code, panel };
};

export const startPanel: StartPanel = async (endpoint, onEnd) => {
  const { panel } = await openPanel(endpoint, onEnd);
  return (list) => timeList(panel, list);
};

/** Runs in the panel. Resolves with the time at which so many rows have been drawn. */
function awaitRows(grid: Element, rows: number): { drawnAt: Promise<number> } {
  const drawnAt = new Promise<number>((resolve) => {
    const observer = new MutationObserver(() => {
      if (Number(grid.ariaRowCount) !== rows + 1) return;
      observer.disconnect();
      setTimeout(() => resolve(Date.now()));
    });
    observer.observe(grid, { attributeFilter: ['aria-rowcount'] });
  });
  return { drawnAt };
}

/** Runs in the panel, and scrolls by one row in each frame. */
async function scroll(grid: Element, seconds: number): Promise<string> {
  const frames: number[] = [];
  let last = await new Promise(requestAnimationFrame);
  for (const end = last + seconds * 1000; last < end;) {
    grid.scrollTop = (grid.scrollTop + 22) % (grid.scrollHeight - grid.clientHeight);
    const now = await new Promise(requestAnimationFrame);
    frames.push(now - last);
    last = now;
  }
  const slow = frames.sort((a, b) => a - b)[Math.floor(frames.length * 0.95)]!;
  return `${Math.round(frames.length / seconds)} frames/s, 95 % within ${Math.round(slow)} ms`;
}

async function describeMemory({ page, server }: Workbench): Promise<string> {
  const session = await page.context().newCDPSession(page);
  await session.send('HeapProfiler.collectGarbage');
  const { usedSize } = await session.send('Runtime.getHeapUsage');
  await session.detach();
  const { pid } = server.processes('/dist/server/main.js')[0]!;
  const kiB = Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
  return `window's heap ${bytesText(usedSize)}, language server ${bytesText(kiB * 1024)}`;
}

export const startWatch: StartPanel<WatchingPanel> = async (endpoint, onEnd) => {
  const { code, panel } = await openPanel(endpoint, onEnd);
  await panel.run({ labels: '', limit: '500' });
  await panel.frame.getByRole('switch', { name: 'Watch' }).click();
  await panel.footerSays(/watching/);
  await panel.button(/^status/i).click();
  console.error(`Without changes: ${await panel.grid.evaluate(scroll, 5)}`);
  const grid = await panel.grid.evaluateHandle((element) => element);
  return {
    timeUntilRows: async (rows, write) => {
      const waiting = await grid.evaluateHandle(awaitRows, rows);
      const start = Date.now();
      await write();
      return ((await waiting.evaluate(({ drawnAt }) => drawnAt)) - start) / 1000;
    },
    scroll: (seconds) => grid.evaluate(scroll, seconds),
    memory: () => describeMemory(code),
    rowsText: () => panel.footer.locator('.rows-text').innerText(),
  };
};
