import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { launch, noBrowser, openPanel, type Panel } from '../support/browser';
import { withContext } from '../support/contextStates';
import * as data from '../support/data';
import { costOf, fromEtcd, inCache } from '../support/plans';
import { listInShop, onContext, workedOut } from '../support/served';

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
    while (!(await panel.page.evaluate(() => document.activeElement?.id === 'pin'))) {
      await keyboard.press('Tab');
    }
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
    panel.host.list = async (...args) => {
      const done = await data.threePages(...args);
      return { ...done, total: { ...done.total, continue: '' } };
    };
    await panel.textbox('namespace').fill('web');
    await panel.textbox('namespace').press('Enter');
    await panel.page.getByText('Difference').waitFor();
    expect(await rowsOf(panel)).toEqual([
      ['Run', 'Requests', 'Objects read', 'Size of replies'],
      ['Pinned', 'pods -l app=nginx limit 100', '7 requests', '12,700 keys', '24.8 MB', '×'],
      ['Now', 'pods in web -l app=nginx limit 100', '3 requests', '700 keys', '1.4 MB'],
      ['Difference', '57 % fewer', '94 % fewer', '94 % less'],
    ]);
    expect(await panel.page.locator('.chart-box .bar').count()).toBe(3);
    expect(await panel.page.locator('.chart-box rect.outline').count()).toBe(7);
    const labels = await panel.page.locator('.chart .pinned-keys').allTextContents();
    expect(labels.join(' ')).toBe('100 200 400 800 1,600 3,200 6,400');
    expect(await panel.page.locator('.pinned-runs > :first-child').innerText()).toBe(
      'The pinned run returned 100 objects, and this one 7.',
    );
  });

  it.each([
    ['pages', 400, ['pinned run asked', '100', '400']],
    ['replies without a limit', 0, ['pinned run got', '100', '137']],
  ])("labels the pinned run's %s as it labels the current ones", async (_, limit, labels) => {
    const panel = await openPanel(browser);
    onTestFinished(panel.close);
    panel.host.list = (__, emit) => {
      const first = data.request(1, { limit: Math.min(limit, 100), keys: 100 });
      for (const request of [first, data.request(2, { limit, keys: 137 })]) {
        emit({ kind: 'request', request, done: true });
      }

      return Promise.resolve(data.done({ total: data.total({ requests: 2, fetched: 237 }) }));
    };
    await panel.run();
    await panel.press('More');
    await panel.press('Pin');
    panel.host.list = data.threePages;
    await panel.run();
    await panel.says(/pinned run (asked|got)/);
    const texts = panel.page
      .locator('.chart text', { hasText: 'pinned' })
      .or(panel.page.locator('.pinned-keys'));
    expect(await texts.allTextContents()).toEqual(labels);
  });

  it('has no difference to a run that ends before its rows do', async () => {
    const panel = await pinFirstRun();
    await panel.textbox('namespace').fill('web');
    await panel.textbox('namespace').press('Enter');
    await panel.page.getByText('The runs are not compared').waitFor();
    expect((await rowsOf(panel)).map(([name]) => name)).toEqual(['Run', 'Pinned', 'Now']);
  });

  async function runWithOffer(): Promise<Panel> {
    const panel = await openPanel(browser, { prepare: withContext({}) });
    onTestFinished(panel.close);
    const { host } = panel;
    host.list = listInShop;
    host.handlers.etcdCost = () => {
      const isFirst = host.called('list').length === 1;
      const scanned = isFirst ? 1500 : 100;
      const lists = [workedOut(scanned, scanned, isFirst ? [100, 200, 400, 800] : [100])];
      return Promise.resolve({ ...costOf(inCache(scanned)), lists });
    };
    await panel.textbox('labels').fill('app');
    await panel.run();
    await panel.says('All 40 matches are now in shop.');
    return panel;
  }

  it('is made by Compare, which lists nothing until it is pressed', async () => {
    const panel = await runWithOffer();
    expect(panel.host.called('list')).toHaveLength(1);
    await panel.focus('Why?');
    await panel.page.keyboard.press('Tab');
    await panel.page.keyboard.press('Enter');
    await panel.says('93 % fewer');
    await panel.says('would miss later matches elsewhere');
    expect(panel.host.called('list')).toMatchObject([{}, { query: { namespace: 'shop' } }]);
    expect(await panel.button('Compare').count()).toBe(0);
    expect(await panel.page.evaluate(() => document.activeElement?.id)).toMatch(/^tab-/);
  });

  it("keeps each figure on one line at 500 px, and compares etcd's requests", async () => {
    const panel = await runWithOffer();
    await panel.page.setViewportSize({ width: 500, height: 900 });
    const { host } = panel;
    host.handlers.etcdCost = () => {
      const sizes = host.called('list').length === 2 ? [123_456] : [61_728, 61_728];
      const lists = [workedOut(123_456, 123_456, sizes)];
      const { pages = [] } = lists[0]?.etcd ?? {};
      const keys = pages.reduce((sum, page) => sum + page.keys, 0);
      return Promise.resolve({ ...costOf(fromEtcd(keys, pages.length)), lists });
    };
    await panel.run();
    await panel.says('123,456 keys from etcd in 1 request');
    await panel.press('Compare');
    await panel.says('2.0 times as many');
    const cells = panel.page.locator('.pinned-runs td:not(.query):not(:last-child)');
    expect(await cells.first().innerText()).toBe('1 etcd request');
    const boxes = await cells.evaluateAll((all) =>
      all.map((cell) => {
        const range = document.createRange();
        range.selectNodeContents(cell);
        return { lines: range.getClientRects().length, right: range.getBoundingClientRect().right };
      }),
    );
    expect(boxes.map(({ lines }) => lines)).toEqual(Array.from({ length: 9 }, () => 1));
    expect(Math.max(...boxes.map(({ right }) => right))).toBeLessThan(500);
  });

  it('ends with a list of another resource if Compare made it', async () => {
    const panel = await runWithOffer();
    await panel.press('Compare');
    await panel.says('93 % fewer');
    await panel.textbox('resource').fill('events');
    await panel.run();
    await panel.page.locator('.pinned-runs').waitFor({ state: 'detached' });
    expect(panel.host.called('list').at(-1)).toMatchObject({ query: { resource: 'events' } });
  });

  it('is not offered for a run of an earlier connection', async () => {
    const panel = await runWithOffer();
    panel.host.notify('status', Object.assign(onContext(), { connectionNumber: 7 }));
    await panel.page.locator('.offer').waitFor({ state: 'detached' });
  });

  it('is offered only once in Explain, which links to the guide', async () => {
    const panel = await runWithOffer();
    await panel.press('Why?');
    await panel.button('Run in shop').waitFor();
    expect(await panel.button('Compare').count()).toBe(0);
    await panel.press('Guide: Make a list cheaper');
    await expect.poll(() => panel.host.called('openCheaperGuide')).toHaveLength(1);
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
    await panel.tab('Continue token').click();
    await panel.page.getByText('The token of this run was not stored.').waitFor();
    for (const method of ['list', 'measure', 'decodeToken'] as const) {
      expect(panel.host.called(method)).toEqual([]);
    }
    expect(panel.faults).toEqual([]);
  });

  it('goes away with its button, which leaves the focus on ⋯', async () => {
    const panel = await pinFirstRun();
    await panel.press('Unpin');
    await panel.page.locator('.pinned-runs').waitFor({ state: 'detached' });
    expect(await panel.page.evaluate(() => document.activeElement?.id)).toBe('more-button');
  });
});
