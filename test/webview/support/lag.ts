/**
 * `PANEL_LAG_MS=600` delays each frame of the page and each message of the host. A test that reads
 * the page too early then fails on a quiet machine too. Playwright looks again within 500 ms, so a
 * shorter lag finds only some of those tests.
 */
import type { Page } from 'playwright-core';

export const lagMs = Number(process.env['PANEL_LAG_MS'] ?? 0);

function delayFrames(ms: number): void {
  const nextFrame = requestAnimationFrame.bind(window);
  const waiting = new Map<number, FrameRequestCallback>();
  let lastId = 0;
  let isScheduled = false;
  const runFrame = (time: number): void => {
    isScheduled = false;
    for (const id of [...waiting.keys()]) {
      const callback = waiting.get(id);
      waiting.delete(id);
      callback?.(time);
    }
  };
  window.requestAnimationFrame = (callback) => {
    if (!isScheduled) setTimeout(() => nextFrame(runFrame), ms);
    isScheduled = true;
    waiting.set(++lastId, callback);
    return lastId;
  };
  window.cancelAnimationFrame = (id) => void waiting.delete(id);
}

export async function addLag(page: Page): Promise<void> {
  if (lagMs > 0) await page.addInitScript(delayFrames, lagMs);
}
