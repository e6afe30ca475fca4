/** What a context's panel shows above the rows. With PICTURES=1, screenshots go to build/webview. */
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { WorkedOut } from '#protocol/costs/served';
import { launch, noBrowser, openPanel, root, type Panel } from '../support/browser';
import { firstPage, footerSays, withContext } from '../support/contextStates';
import * as plans from '../support/plans';
import { firstPageCost, fromCache, servedList, workedOut } from '../support/served';
import { themes } from '../support/themes';

const costOf = (...lists: EtcdCost['lists']): EtcdCost => ({ ...firstPageCost, lists });
/** Its pages did not double, so the plan has no second lane. */
const inOneLane = (list: WorkedOut): EtcdCost => ({
  ...plans.costOf(plans.inCache(3003)),
  lists: [list],
});
const onePage = inOneLane(workedOut(3003, 100, [100]));
const allKeys = { keys: 300, evaluated: 300, pages: [{ limit: 0, keys: 300 }] };
const unlimited = inOneLane({ etcd: allKeys, ownRequests: [] });

describe.skipIf(noBrowser)('the panel on a context', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  async function open(width: number): Promise<Panel> {
    const panel = await openPanel(browser, { prepare: withContext({}), width });
    onTestFinished(panel.close);
    return panel;
  }

  async function topOf(panel: Panel, selector: string): Promise<number> {
    await panel.settled();
    return (await panel.page.locator(selector).first().boundingBox())!.y;
  }

  async function takePictures(panel: Panel, name: string): Promise<void> {
    if (process.env['PICTURES'] !== '1') return;
    for (const theme of themes) {
      await panel.setTheme(theme);
      await panel.page.screenshot({ path: join(root, `build/webview/calm-${name}.${theme}.png`) });
    }
  }

  /** Runs the query, and returns how far the rows move from its start, and when its cost arrives. */
  async function jumps(panel: Panel, etcdCost: EtcdCost): Promise<number[]> {
    const { host } = panel;
    const { list } = host;
    const steps: (() => void)[] = [];
    const held = (): Promise<void> => new Promise((resolve) => steps.push(resolve));
    host.openEnded.add('etcdCost');
    host.list = (...given) => held().then(() => list(...given));
    host.handlers.etcdCost = () => held().then(() => etcdCost);
    await panel.run();
    await expect.poll(() => steps).toHaveLength(1);
    const atStart = await topOf(panel, '.grid-tools');
    steps[0]!();
    await expect.poll(() => steps).toHaveLength(2);
    await footerSays(panel, '100 rows');
    const withRows = await topOf(panel, '.grid-tools');
    steps[1]!();
    await panel.says('assuming default settings');
    return [withRows - atStart, (await topOf(panel, '.grid-tools')) - withRows];
  }

  it.each([
    ['four pages', 1400, 'app=nginx', '100', firstPageCost],
    ['four pages', 900, 'app=nginx', '100', firstPageCost],
    ['four pages', 700, 'app=nginx', '100', firstPageCost],
    ['one page', 900, 'app=nginx', '100', onePage],
    ['no selector', 900, '', '100', onePage],
    ['no limit', 900, 'app=nginx', '', unlimited],
  ])('keeps the rows in place: %s, %i px', async (name, width, labels, limit, etcdCost) => {
    const panel = await open(width);
    await panel.textbox('labels').fill(labels);
    await panel.textbox('limit').fill(limit);
    const moved = await jumps(panel, etcdCost);
    await takePictures(panel, `${name.replace(' ', '-')}-${width}`);
    expect(moved).toEqual([0, 0]);
  });

  it.each([1400, 700])('has one line between the plan and the bars: %i px', async (width) => {
    const panel = await open(width);
    await firstPage(panel);
    const { y, height } = (await panel.page.locator('.plan').boundingBox())!;
    const linePx = 18;
    expect(Math.floor(((await topOf(panel, '.chart')) - y - height) / linePx)).toBe(1);
  });

  it('shows neither bars nor a strip without a selector', async () => {
    const panel = await open(900);
    await jumps(panel, onePage);
    expect(await panel.page.locator('.chart-box').isHidden()).toBe(true);
  });

  it.each([1400, 700, 520])('has one title over the bars and the strip: %i px', async (width) => {
    const panel = await open(width);
    await firstPage(panel);
    expect(await panel.page.locator('.chart-box').innerText()).toMatch(/^Without a cache: /);
    expect(await topOf(panel, '.chart-fold')).toBeLessThan(await topOf(panel, '.chart-parts'));
  });

  it('explains the dashed and the dotted line in the legend of the strip', async () => {
    const panel = await open(700);
    await firstPage(panel);
    const both = costOf(
      workedOut(1450, 1200, [100, 200, 400, 750]),
      workedOut(250, 250, [100, 150]),
    );
    panel.host.handlers.etcdCost = () => Promise.resolve(both);
    await panel.button('Next page').click();
    await panel.page.locator('.chart .page-start').waitFor({ state: 'attached' });
    expect(await panel.page.locator('.chart-box .strip-labels li').allInnerTexts()).toEqual([
      '1,450 checked (250 leftover keys fetched again for later pages)',
      'next LIST starts',
      'asked for, not received',
    ]);
    await takePictures(panel, 'legend');
  });

  it('runs with server counters from ⋯, with the keyboard alone', async () => {
    const panel = await open(700);
    const { keyboard } = panel.page;
    await firstPage(panel);
    const counters = panel.button('Run with server counters');
    expect(await counters.count()).toBe(0);
    await panel.press('More');
    await counters.waitFor();
    await panel.focus('Save as query');
    await keyboard.press('Tab');
    await takePictures(panel, 'more');
    panel.host.list = servedList(fromCache);
    await keyboard.press('Enter');
    await expect.poll(() => panel.host.called('etcdCost')).toHaveLength(2);
    await panel.settled();
    expect(await counters.count()).toBe(0);
    await panel.page.locator('#more-button[aria-expanded=false]:focus').waitFor();
  });
});
