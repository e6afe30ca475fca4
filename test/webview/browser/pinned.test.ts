import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { launch, noBrowser, openPanel, type Panel } from '../support/browser';
import * as data from '../support/data';

describe.skipIf(noBrowser)('a pinned run', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  const rowsOf = async ({ page }: Panel) =>
    (await page.locator('.pinned-runs tr').allInnerTexts()).map((row) =>
      row.trim().split(/\s*\t\s*/),
    );

  /** Uses only the keyboard. */
  async function pinFirstRun(): Promise<Panel> {
    const panel = await openPanel(browser);
    onTestFinished(panel.close);
    const { keyboard } = panel.page;
    await keyboard.type('app=nginx');
    await keyboard.press('Enter');
    await panel.press('More');
    await panel.button('Pin').waitFor();
    while (!(await panel.page.evaluate(() => document.activeElement?.id === 'pin')))
      await keyboard.press('Tab');
    await keyboard.press('Enter');
    await panel.page.getByText('Run another query to compare').waitFor();
    panel.host.list = data.threePages;
    return panel;
  }

  it('shows the pinned query and the time of each request at 500 px', async () => {
    const panel = await pinFirstRun();
    await panel.page.setViewportSize({ width: 500, height: 900 });
    await panel.tab('Requests').click();
    await panel.page.locator('.pinned-runs').getByText('pods -l app=nginx limit 100').waitFor();
    const time = await panel.page.getByRole('columnheader', { name: 'Time' }).boundingBox();
    expect(time!.x + time!.width).toBeLessThan(490);
  });

  it('stands beside the next run, with the difference and its pages as outlines', async () => {
    const panel = await pinFirstRun();
    await panel.textbox('namespace').fill('web');
    await panel.textbox('namespace').press('Enter');
    await panel.page.getByText('Difference').waitFor();
    expect(await rowsOf(panel)).toEqual([
      ['Pinned', 'pods -l app=nginx limit 100', '7 requests', '12,700 keys', '24.8 MB', '×'],
      ['Now', 'pods in web -l app=nginx limit 100', '3 requests', '700 keys', '1.4 MB'],
      ['Difference', '57 % fewer', '94 % fewer', '94 % less'],
    ]);
    expect(await panel.page.locator('.chart-box .bar').count()).toBe(3);
    expect(await panel.page.locator('.chart-box rect.outline').count()).toBe(7);
    expect(await panel.page.locator('.pinned-runs p').innerText()).toBe(
      'The pinned run returned 100 objects, and this one 7.',
    );
  });

  it('says that the runs are from different connections', async () => {
    const panel = await pinFirstRun();
    panel.host.notify('status', data.connected('staging', false, 1));
    await panel.settled();
    await panel.run();
    await panel.page
      .getByText('The runs are from different connections: prod and staging.')
      .waitFor();
  });

  it('comes back after a reload, with the run and its chart, and asks for no list', async () => {
    const first = await pinFirstRun();
    await first.settled();
    const saved = await first.page.evaluate(() => window.savedState);
    const panel = await openPanel(browser, { saved });
    onTestFinished(panel.close);
    await panel.page.getByText('Old figures: read at 12:00.').waitFor();
    expect(await rowsOf(panel)).toEqual(await rowsOf(first));
    await expect.poll(() => panel.page.locator('.chart-box .bar').count()).toBe(7);
    await panel.tab('Token').click();
    await panel.page.getByText('The token of this run was not stored.').waitFor();
    for (const method of ['list', 'measure', 'decodeToken'] as const)
      expect(panel.host.called(method)).toEqual([]);
    expect(panel.faults).toEqual([]);
  });

  it('goes away with its button, which leaves the focus on ⋯', async () => {
    const panel = await pinFirstRun();
    await panel.press('Unpin');
    await panel.page.locator('.pinned-runs').waitFor({ state: 'detached' });
    expect(await panel.page.evaluate(() => document.activeElement?.id)).toBe('more-button');
  });
});
