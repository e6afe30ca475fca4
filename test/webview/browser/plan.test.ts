/** The plan of a list's cost in each of its states. With PICTURES=1, screenshots go to build/webview. */
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Lane } from '#protocol/costs/costPlan';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { ListParams, ListQuery } from '#protocol/model';
import { emptyQuery } from '../../../webview/panel/query/query';
import { launch, noBrowser, openPanel, root, type OpenOptions } from '../support/browser';
import type { Panel } from '../support/browser';
import { footerSays, withContext } from '../support/contextStates';
import * as data from '../support/data';
import { aboutKeys, byVersion, costOf, eitherOr, fromEtcd, inCache } from '../support/plans';
import { planOf } from '../support/plans';
import { firstPageCost, workedOut } from '../support/served';
import { themes } from '../support/themes';

interface PlanState {
  readonly source: 'demo' | 'etcd' | 'context';
  readonly query?: Partial<ListQuery>;
  readonly follow?: boolean;
  readonly cost?: EtcdCost;
  readonly lanes: readonly string[];
  readonly note?: string;
}

const OURS = '12,700 keys 7 requests · 24.8 MB · measured → This run direct read, without a cache';
const GOT = '100 Pods 312 ms';
const ONE_REPLY = '100 Pods 230.0 kB · 45 ms';
const TWO_REPLIES = '200 Pods 2 pages · 460.0 kB · 99 ms';
const measured: Lane = {
  is: 'measured',
  work: { servedBy: 'both', keys: 3886, requests: 44, scanned: 3035 },
};

const STATES = {
  demo: { source: 'demo', lanes: [`${OURS} → ${GOT}`] },
  etcd: {
    source: 'etcd',
    cost: costOf(inCache(20_000)),
    lanes: [
      '0 keys assuming default settings → Your API server 1.34 would scan 20,000 cached objects',
      `${OURS} → ${GOT}`,
    ],
  },
  'unknown-version': {
    source: 'etcd',
    cost: costOf(byVersion(fromEtcd(12_700, 7), inCache(20_000))),
    lanes: [
      '0 or 12,700 keys depends on the server → Your API server Choose its version',
      `${OURS} → ${GOT}`,
    ],
    note: 'By default, your API server answers from its cache if it has Kubernetes 1.31 or later.',
  },
  'ignored-limit': {
    source: 'etcd',
    query: { resourceVersion: '0' },
    cost: costOf(inCache(20_000), { yours: { ignoresLimit: true, rows: 200 } }),
    lanes: [
      '0 keys assuming default settings → Your API server 1.34 would scan 20,000 cached objects → 200 Pods',
      `${OURS} → ${GOT}`,
    ],
    note: 'With resourceVersion=0, the watch cache of your API server ignores the limit. To get pages, leave out resourceVersion=0.',
  },
  prefix: {
    source: 'etcd',
    query: { resource: '/config/', labelSelector: '' },
    lanes: ['12,700 keys 7 requests · 24.8 MB · measured → This run → 100 keys 312 ms'],
  },
  cached: {
    source: 'context',
    cost: firstPageCost,
    lanes: [
      '0 keys assuming default settings → Your API server 1.34 scans 3,003 cached objects',
      `1,500 keys 4 requests · inferred → Without a cache for comparison, not run → ${ONE_REPLY}`,
    ],
  },
  'no-cache': {
    source: 'context',
    cost: {
      ...costOf(fromEtcd(700, 3), { yours: { whyEtcd: 'noCache' } }),
      lists: [workedOut(3003, 400, [100, 200, 400])],
    },
    lanes: [
      `700 keys 3 requests · inferred → Your API server 1.34 no Pods cache by default → ${ONE_REPLY}`,
    ],
  },
  'either-or': {
    source: 'context',
    follow: true,
    cost: {
      ...costOf(eitherOr(inCache(22_800), aboutKeys(3900))),
      lists: [workedOut(3035, 3035, [])],
      isMetricsForbidden: false,
    },
    lanes: [
      `0 or ~3,900 keys depends on the server → Your API server 1.34 scans its cache → ${TWO_REPLIES}`,
    ],
    note: 'By default, your API server answers later pages from its cache only if any Pod changed in the last minutes. Run with server counters',
  },
  measured: {
    source: 'context',
    follow: true,
    cost: { ...costOf(measured), lists: [workedOut(3035, 3035, [])] },
    lanes: [
      `3,886 keys 44 requests · measured → Your API server 1.34 scanned 3,035 cached objects → ${TWO_REPLIES}`,
    ],
  },
  'scanned-again': {
    source: 'context',
    follow: true,
    cost: { ...costOf(inCache(3036)), lists: [workedOut(3035, 3035, [])] },
    lanes: [
      `0 keys assuming default settings → Your API server 1.34 scans 3,036 cached objects → ${TWO_REPLIES}`,
    ],
    note: 'Your API server scans its cache again for each page',
  },
  'later-pages-from-etcd': {
    source: 'context',
    follow: true,
    cost: {
      ...costOf({ is: 'exact', work: { servedBy: 'both', keys: 700, scanned: 9000 } }),
      lists: [workedOut(3035, 3035, [])],
    },
    lanes: [`700 keys inferred → Your API server 1.34 scans 9,000 cached objects → ${TWO_REPLIES}`],
  },
  'scanned-once': {
    source: 'context',
    cost: { ...costOf(inCache(9000)), lists: [workedOut(3035, 100, [100])] },
    lanes: [
      `0 keys assuming default settings → Your API server 1.34 scans 9,000 cached objects → ${ONE_REPLY}`,
    ],
  },
  uncounted: {
    source: 'context',
    cost: costOf({ is: 'unknown', servedBy: 'etcd', why: 'timeout' }),
    lanes: [`keys unknown → Your API server 1.34 does not use its cache → ${ONE_REPLY}`],
    note: 'did not count the keys in time',
  },
} satisfies Record<string, PlanState>;

describe.skipIf(noBrowser)('the plan', () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launch();
  });
  afterAll(() => browser.close());

  async function open({ source, cost }: PlanState, options?: OpenOptions): Promise<Panel> {
    const panel = await openPanel(browser, {
      width: 900,
      height: 670,
      ...options,
      prepare: (host) => {
        if (source === 'context') withContext({})(host);
        if (source === 'demo') host.start = data.start(data.connected('demo', true));
        if (cost) host.handlers.etcdCost = () => Promise.resolve(cost);
      },
    });
    onTestFinished(panel.close);
    return panel;
  }

  async function run(panel: Panel, { query: given, follow = false }: PlanState): Promise<void> {
    const query = { ...emptyQuery, labelSelector: 'app=nginx', ...given };
    await panel.host.tell('runQuery', { handle: panel.host.handle, query, follow });
    await footerSays(panel, 'more may follow');
    await panel.settled();
  }

  async function drawn(state: PlanState, options?: OpenOptions): Promise<Panel> {
    const panel = await open(state, options);
    await run(panel, state);
    return panel;
  }

  const boxOf = async ({ page }: Panel, selector: string) =>
    (await page.locator(selector).first().boundingBox())!;

  async function takePictures(panel: Panel, name: string): Promise<void> {
    for (const width of process.env['PICTURES'] === '1' ? [900, 552, 400] : []) {
      await panel.page.setViewportSize({ width, height: 670 });
      for (const theme of themes) {
        await panel.setTheme(theme);
        const path = join(root, `build/webview/plan-${name}-${width}.${theme}.png`);
        await panel.page.screenshot({ path });
      }
    }
  }

  it.each<[string, PlanState]>(Object.entries(STATES))('draws %s', async (name, state) => {
    const panel = await drawn(state);
    expect(await panel.lanes()).toEqual(state.lanes);
    const notes = await panel.page.locator('.totals .plan-note').allInnerTexts();
    expect(notes).toEqual(state.note ? [expect.stringContaining(state.note)] : []);

    // What a window of 600 px leaves beside the activity bar.
    await panel.page.setViewportSize({ width: 552, height: 670 });
    const { x, width } = await boxOf(panel, '.totals .got');
    expect(x + width).toBeLessThanOrEqual(552);
    await takePictures(panel, name);
    expect(panel.faults).toEqual([]);
  });

  it('has the evidence in the tooltip of a figure', async () => {
    const { page } = await drawn(STATES.etcd);
    expect(await page.locator('.yours .flow-label').getAttribute('title')).toMatch(
      /^Your API server .* watch cache\. This assumes default settings/,
    );
  });

  it("keeps the demo's plan, bars and strip within 276 px", async () => {
    const panel = await drawn(STATES.demo);
    const height = (await boxOf(panel, '.results')).y - (await boxOf(panel, '.totals')).y;
    expect(height).toBeLessThanOrEqual(276);
    expect(panel.host.called('etcdCost')).toEqual([]);
  });

  it.each([900, 552])('moves no row when the lane of the server arrives: %i px', async (width) => {
    const panel = await open(STATES.etcd, { width });
    let answer: (cost: EtcdCost) => void = () => undefined;
    panel.host.openEnded.add('etcdCost');
    panel.host.handlers.etcdCost = () => new Promise((resolve) => (answer = resolve));
    await run(panel, STATES.etcd);
    expect((await panel.lanes())[0]).toBe('… → Your API server');
    const { y } = await boxOf(panel, '.results');

    answer(STATES.etcd.cost);
    await panel.says('assuming default settings');
    expect((await boxOf(panel, '.results')).y).toBe(y);
  });

  it('greys only the lane and the bars that did not happen', async () => {
    const grey = async (state: PlanState) => {
      const panel = await drawn(state);
      return panel.page
        .locator('.would')
        .evaluateAll((all) => all.map((each) => each.getAttribute('class')));
    };

    expect(await grey(STATES.etcd)).toEqual(['lane yours would']);
    expect(await grey(STATES.cached)).toEqual([
      'lane uncached would',
      'chart-box side-by-side would',
    ]);
    expect(await grey(STATES['no-cache'])).toEqual([]);
  });

  it('gives a screen reader one sentence for each lane, also in a narrow panel', async () => {
    const panel = await drawn(STATES.etcd, { width: 400 });
    const tree = await panel.page.getByRole('group', { name: 'Plan' }).ariaSnapshot();
    expect(tree.split('\n').slice(1)).toEqual([
      expect.stringMatching(/paragraph: Your API server .* would read no keys .* This assumes/),
      expect.stringMatching(/paragraph: This run.* read 12,700 keys from etcd in 7 requests/),
      expect.stringContaining(`paragraph: ${GOT}`),
    ]);
  });

  // What a window of 1,280 × 720 leaves, with and without the side bar.
  it.each([
    ['etcd', 922],
    ['etcd', 1222],
    ['demo', 922],
    ['cached', 922],
  ] as const)('leaves room for ten rows below the bars of %s at %i px', async (name, width) => {
    const panel = await drawn(STATES[name], { width, height: 624 });
    const { y, height } = await boxOf(panel, '.grid');
    expect(height).toBeGreaterThanOrEqual((1 + 10) * 22);
    expect(y + height).toBeLessThanOrEqual((await boxOf(panel, '.footer')).y);
    expect((await boxOf(panel, '.chart')).height).toBeGreaterThan(70);
  });

  it.each(['etcd', 'demo', 'cached'] as const)(
    'has at most five lines of cost for %s at 500 px, and the rest behind a fold',
    async (name) => {
      const panel = await drawn(STATES[name], { width: 500 });
      const cost = (await boxOf(panel, '.results')).y - (await boxOf(panel, '.totals')).y;
      expect(Math.floor(cost / 18)).toBeLessThanOrEqual(5);
      for (const part of ['.ran .server-name', '.ran .lane-keys', '.got > b', '.chart-sizes']) {
        expect(await panel.page.locator(part).isVisible(), part).toBe(true);
      }

      await panel.page.locator('.chart-fold').click();
      await panel.page.locator('.strip-bar').waitFor();
      expect((await boxOf(panel, '.chart-why')).width).toBeGreaterThan(200);
    },
  );

  it('keeps any other note at 500 px', async () => {
    const { page } = await drawn(STATES['ignored-limit'], { width: 500 });
    expect(await page.locator('.plan-note').isVisible()).toBe(true);
  });

  it.each([
    ['etcd', ['none', '" from etcd"']],
    ['scanned-again', ['" from etcd"']],
  ] as const)('says "from etcd" only once for %s at 500 px', async (name, endings) => {
    const { page } = await drawn(STATES[name], { width: 500 });
    const shown = await page
      .locator('.lane-keys')
      .evaluateAll((all) => all.map((keys) => getComputedStyle(keys, '::after').content));
    expect(shown).toEqual(endings);
  });

  it.each([
    { name: 'demo', width: 920, isSaid: true },
    { name: 'demo', width: 919, isSaid: false },
    { name: 'prefix', width: 920, isSaid: false },
  ] as const)('says "one key per object" for $name at $width px: $isSaid', async (each) => {
    const { page } = await drawn(STATES[each.name], { width: each.width });
    expect(await page.getByText('one key per object').isVisible()).toBe(each.isSaid);
  });

  it('leaves out the note on repeated scans at 500 px', async () => {
    const { page } = await drawn(STATES['scanned-again'], { width: 500 });
    await page.locator('.plan-note').waitFor({ state: 'attached' });
    expect(await page.locator('.plan-note').isVisible()).toBe(false);
  });

  it('draws higher bars in a high panel', async () => {
    const barsAt = async (height: number) =>
      (await boxOf(await drawn(STATES.demo, { height }), '.chart')).height;
    expect((await barsAt(800)) - (await barsAt(624))).toBe(37);
  });

  it('opens the setting of the version, and works the lane out again once it is set', async () => {
    const panel = await drawn(STATES['unknown-version']);
    await panel.press('Choose its version');
    await panel.settled();
    expect(panel.host.called('openSetting')).toEqual([{ id: 'etcdList.kubernetesVersion' }]);

    panel.host.handlers.etcdCost = () => Promise.resolve(STATES.etcd.cost);
    await panel.host.tell('explainAnew', null);
    await expect.poll(() => panel.lanes()).toEqual(STATES.etcd.lanes);
  });

  it("settles an either-or with the server's counters, by keyboard", async () => {
    const panel = await drawn(STATES['either-or']);
    await panel.press('Run with server counters');
    const lists = () => panel.host.called('list') as ListParams[];
    await expect.poll(lists).toMatchObject([{}, { follow: true, serverCounters: true }]);
    await panel.page.locator('#tab-rows:focus').waitFor();
  });

  it('is drawn by Explain in words, without a run or counts', async () => {
    const panel = await open(STATES.etcd);
    const lane = { is: 'unknown', servedBy: 'etcd', why: 'notCounted', reads: 'all' } as const;
    const plan = planOf(lane, { ran: 'neither', kind: { one: 'Event', many: 'Events' } });
    panel.host.handlers.explain = (params) => {
      const answer = data.explained(params);
      return Promise.resolve({ ...answer, summary: { ...answer.summary, plan } });
    };
    await panel.tab('Explain').click();
    await panel.says('Cheaper');
    expect(await panel.lanes('.explain-tab')).toEqual([
      'all Events assuming default settings → Your API server 1.34 does not use its cache → all matches',
    ]);
    await takePictures(panel, 'explain');
  });

  it.each([
    ['etcd', 0],
    ['demo', 1],
    ['uncounted', 1],
  ] as const)(
    "is drawn by Explain only if the run lacks the server's keys: %s",
    async (name, lanes) => {
      const panel = await drawn(STATES[name]);
      await panel.press('Why?');
      await panel.says('Cheaper');
      expect(await panel.lanes('.explain-tab')).toHaveLength(lanes);
      await takePictures(panel, `why-${name}`);
    },
  );
});
