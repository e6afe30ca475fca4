import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { launch, noBrowser, openPanel, type OpenOptions, type Panel } from '../support/browser';
import { emptyQuery } from '../../../webview/panel/query/query';
import { firstPage, footerSays, withContext } from '../support/contextStates';
import * as data from '../support/data';

describe.skipIf(noBrowser)('above the rows', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  async function listed(options: OpenOptions = {}): Promise<Panel> {
    const panel = await openPanel(browser, options);
    onTestFinished(panel.close);
    await firstPage(panel);
    return panel;
  }
  const boxOf = async ({ page }: Panel, selector: string) =>
    (await page.locator(selector).first().boundingBox())!;

  /** What VS Code leaves of a window of 1,400 × 900 with its side bar open. */
  const editor = { top: 70, width: 1050, height: 808 };

  it.each([
    ['an etcd', {}],
    ['a context', { prepare: withContext({}) }],
  ])('the bars are high, and the rows begin in the upper half: %s', async (_, options) => {
    const panel = await listed({ ...editor, ...options });
    expect((await boxOf(panel, '.chart .reach')).height).toBeGreaterThan(80);
    expect(editor.top + (await boxOf(panel, '.grid-body')).y).toBeLessThan(450);
  });

  it.each([
    ['an etcd', {}],
    ['a context', { prepare: withContext({}) }],
  ])('the strip is close to the last bar in a wide panel: %s', async (_, options) => {
    const panel = await listed({ width: 1800, ...options });
    const bar = await boxOf(panel, '.chart .bar:last-of-type .reach');
    const gap = (await boxOf(panel, '.chart-box .strip')).x - bar.x - bar.width;
    expect(gap).toBeGreaterThan(0);
    expect(gap).toBeLessThan(50);
  });

  /** Lists with `count` requests for each page of rows, in what a window of 1,280 × 720 leaves. */
  async function withBars(count: number, width: number, height = 624): Promise<Panel> {
    const panel = await openPanel(browser, { width, height });
    onTestFinished(panel.close);
    panel.host.list = (_, emit) => {
      for (let n = 1; n <= count; n++) {
        const matched = n === count ? 100 : 0;
        const request = data.request(n, { limit: 6400, keys: 6400, matched });
        emit({ kind: 'request', request, done: true });
      }

      emit({ kind: 'rows', rows: data.rows(0, 100) });
      return Promise.resolve(data.done({ total: data.total({ requests: count }) }));
    };

    const query = { ...emptyQuery, labelSelector: 'app=nginx' };
    await panel.host.tell('runQuery', { handle: panel.host.handle, query, follow: false });
    await footerSays(panel, 'more may follow');
    await panel.settled();
    return panel;
  }

  async function placeOfStrip(panel: Panel): Promise<string> {
    const bars = await boxOf(panel, '.chart');
    return (await boxOf(panel, '.chart-box .strip')).x > bars.x ? 'beside' : 'below';
  }

  it.each([
    { count: 8, width: 860, height: 624, place: 'beside' },
    { count: 8, width: 860, height: 700, place: 'below' },
    { count: 15, width: 922, height: 624, place: 'below' },
    { count: 15, width: 1222, height: 624, place: 'beside' },
  ])(
    'all $count bars have a label at $width × $height, with the strip $place them',
    async ({ count, width, height, place }) => {
      const panel = await withBars(count, width, height);
      expect(await panel.page.locator('.chart .size').count()).toBe(count);
      expect(await placeOfStrip(panel)).toBe(place);
    },
  );

  it('the strip stays beside the bars after Next page', async () => {
    const panel = await withBars(7, 922);
    await panel.button('Next page').click();
    await footerSays(panel, '200 rows');
    await panel.says('7 earlier');
    expect(await placeOfStrip(panel)).toBe('beside');
  });

  it('the query of the run appears after an edit, and moves no row', async () => {
    const panel = await listed();
    const { y } = await boxOf(panel, '.grid-head');
    expect((await boxOf(panel, '.run-of')).width).toBe(1);
    await panel.textbox('labels').fill('app=web');
    await panel.settled();
    expect((await boxOf(panel, '.run-of')).width).toBeGreaterThan(100);
    expect((await boxOf(panel, '.grid-head')).y).toBe(y);
  });

  it('the query of the run appears after a reconnect', async () => {
    const panel = await listed();
    panel.host.notify('status', data.connected('prod', false, 1));
    await panel.settled();
    expect((await boxOf(panel, '.run-of')).width).toBeGreaterThan(100);
  });

  it('the chart loses its colour after a reconnect, until a list runs again', async () => {
    const panel = await listed();
    const chart = panel.page.locator('.chart-box .chart');
    const filter = () => chart.evaluate((element) => getComputedStyle(element).filter);
    expect(await filter()).toBe('none');
    panel.host.notify('status', data.connected('prod', false, 1));
    await expect.poll(filter).toBe('grayscale(1)');
    await panel.run();
    await expect.poll(filter).toBe('none');
  });

  it.each([
    ['all keys', { keys: 40, counted: 40 }, 0],
    ['a part of the keys', { keys: 40, counted: 900 }, 1],
  ])('one request gets a strip only if it leaves keys: %s', async (_, read, strips) => {
    const panel = await openPanel(browser);
    onTestFinished(panel.close);
    panel.host.list = (_params, emit) => {
      emit({ kind: 'request', request: data.request(1, { ...read, matched: 4 }), done: true });
      emit({ kind: 'rows', rows: data.rows(0, 4) });
      return Promise.resolve(data.done({ total: data.total({ returned: 4, continue: '' }) }));
    };
    await panel.textbox('labels').fill('app=web');
    await panel.run();
    await panel.says('etcd cannot filter by label, and 4 of 40 keys matched.');
    await panel.settled();
    expect(await panel.page.locator('.chart-box .strip').count()).toBe(strips);
  });

  it('no strip claims all keys if a token may have skipped some', async () => {
    const panel = await listed();
    const strip = panel.page.locator('.chart-box .strip');
    expect(await strip.count()).toBe(1);
    const { list } = panel.host;
    const total = data.total({ mayHaveSkipped: true, continue: '' });
    panel.host.list = async (...given) => ({ ...(await list(...given)), total });
    await panel.run();
    await panel.says('some may be missing');
    expect(await strip.count()).toBe(0);
    expect(await panel.page.locator('.strip-labels li').allInnerTexts()).toEqual([
      'fetched',
      'not checked',
      'matched',
    ]);
  });
});
