/** Every tab at six widths. With PICTURES=1, screenshots in all themes go to build/webview. */
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { launch, noBrowser, openPanel, root, type Panel } from '../support/browser';
import { states } from '../support/states';
import { themes } from '../support/themes';

/** Only tables may scroll sideways. */
function overflowing(): string[] {
  const parts = 'main, .grid, .tab-panel, .explain-tab, .token-tab, .chart-box';
  return Array.from(document.querySelectorAll(parts))
    .filter(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth)
    .map(({ className, tagName }) => className || tagName);
}

async function checkWidths(panel: Panel, name: string): Promise<void> {
  for (const width of [320, 480, 640, 800, 1100, 1400]) {
    await panel.page.setViewportSize({ width, height: 600 });
    await panel.settled();
    expect.soft(await panel.page.evaluate(overflowing), `${name} at ${width}`).toEqual([]);
    const fields = await panel.page
      .locator(':is(.labelSelector, .filter) input:visible')
      .evaluateAll((inputs) => inputs.map(({ clientWidth }) => clientWidth));
    expect.soft(Math.min(...fields), `fields at ${width}`).toBeGreaterThan(120);
    if (process.env['PICTURES'] !== '1') continue;
    for (const theme of themes) {
      await panel.setTheme(theme);
      await panel.page.screenshot({
        path: join(root, `build/webview/${name}-${width}.${theme}.png`),
      });
    }
  }
}

it.skipIf(noBrowser)('fits every tab into the width of the panel', async () => {
  const browser = await launch();
  onTestFinished(() => browser.close());
  const panel = await openPanel(browser);
  await states.find(({ name }) => name === 'explain-held')!.reach(panel);
  panel.host.notify('inspectToken', { text: 'eyJ2' });
  await panel.page.locator('.verdict').waitFor();
  for (const tab of ['Continue token', 'Explain', 'Requests', 'Results']) {
    await panel.tab(tab).click();
    await checkWidths(panel, tab);
  }
  await panel.unfold('Details');
  await panel.unfold('More');
  await checkWidths(panel, 'Details');
  expect(panel.faults).toEqual([]);
});
