/** A list through an API server: its sums and its texts. */
import { describe, expect, it } from 'vitest';
import { addTotals } from '#protocol/costs/addTotals';
import { measuredPlan } from '#protocol/costs/measuredPlan';
import { yourSentence } from '#protocol/wording/planSentences';
import { valueIfValid } from '#protocol/messages/schema';
import type { ServedTotal, WorkedOut } from '#protocol/costs/served';
import { chartContent } from '../../../../webview/panel/chart/chartContent';
import { keyRangeOf } from '../../../../webview/panel/chart/keyRange';
import { cautions, figuresOf } from '../../../../webview/panel/run/pinnedRun';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { freshRun, type Run } from '../../../../webview/panel/run/run';
import { runDetails } from '../../../../webview/panel/run/runDetails';
import { planOfRun } from '../../../../webview/panel/run/runPlan';
import { afterDone, afterEvents } from '../../../../webview/panel/run/runEvents';
import { restoredRun, SavedRun, savedRun } from '../../../../webview/panel/run/savedRun';
import { initialState, reduce } from '../../../../webview/panel/state/state';
import { planText } from '#test/planText';
import { outcome } from '../../../../webview/panel/views/query/history';
import { announcement } from '../../../../webview/panel/views/run/live';
import { whyRun } from '../../../../webview/panel/run/whyRun';
import * as data from '../../support/data';
import { costOf, fromEtcd, inCache } from '../../support/plans';
import {
  forbidden,
  fromCache,
  onContext,
  page,
  servedDone,
  servedTotal,
  workedOut,
} from '../../support/served';

const etcd = { requests: 7, fetched: 12_700, evaluated: 9901, returned: 100 };
const query = { ...emptyQuery, labelSelector: 'app=nginx' };
const ran = (over: Partial<ServedTotal>): Run =>
  afterDone(freshRun('a', query, false), 'a', servedDone(over));

describe("the API server's counters", () => {
  it('add up over pages, except for a figure that one page lacks', () => {
    const first = servedTotal({ counts: { etcd, otherLists: 1 } });
    const second = servedTotal({ counts: { ...fromCache.counts, etcd: { fetched: 300 } } });
    expect(addTotals(first, second, '100')).toEqual(
      servedTotal({
        requests: 2,
        returned: 200,
        bytes: 460_000,
        durationMs: 90,
        counts: { ...fromCache.counts, etcd: { fetched: 13_000 }, otherLists: 1 },
      }),
    );
  });

  it.each([
    [forbidden, fromCache],
    [fromCache, forbidden],
    [{}, fromCache],
  ])('are unknown unless every page has them: %j, %j', (first, second) => {
    const sum = addTotals(servedTotal(first), servedTotal(second), '100');
    expect(sum).not.toHaveProperty('counts');
    expect(sum).toHaveProperty('whyUncounted');
  });

  it('are left out of Details if they are unknown, not shown as 0', () => {
    expect(runDetails(ran(forbidden)).map(([name]) => name)).toEqual(['resourceVersion', 'Sizes']);
    expect(runDetails(ran({ counts: { ...fromCache.counts, etcd } })).slice(0, 2)).toEqual([
      ['Evaluated', '12,904 objects'],
      ['Served from', 'watch cache and etcd'],
    ]);
  });

  it("name no source in Details if another client's list may have used one of the two", () => {
    const among = (counts: object) => runDetails(ran({ counts: { ...counts, otherLists: 1 } }))[0];
    expect(among({ ...fromCache.counts, etcd })).toEqual(['resourceVersion', '84213']);
    expect(among({ etcd })).toEqual(['Served from', 'etcd']);
  });
});

describe('inferred pages', () => {
  const first = workedOut(3003, 1200, [100, 200, 400, 800]);
  const second = workedOut(1803, 150, [100, 200], 1);
  const refused: WorkedOut = { why: 'failed', message: 'pods "web-1" is private', ownRequests: [] };
  const etcdCost = { ...costOf(inCache(3003), { uncached: fromEtcd(1500, 4) }), lists: [first] };
  const costing = (...lists: WorkedOut[]): Run => ({
    ...ran({}),
    isWorkingOut: false,
    etcdCost: { ...etcdCost, lists },
  });

  it('are marked as such, and show no matches', () => {
    const chart = chartContent(costing(first));
    expect(chart?.line).toBe('100 → 200 → 400 → 800 keys per request (inferred)');
    expect(chart?.drawing.hasMatches).toBe(false);
    expect(chart?.drawing.pages.map(({ unused }) => unused)).toEqual([0, 0, 0, 300]);
  });

  it('are explained by Why? if they grow, without a figure of the plan', () => {
    expect(whyRun(costing(first))).toBe(
      'etcd cannot filter by label. While too few objects match, a server without a watch cache asks etcd again for twice as many keys, up to 10,000.',
    );
    expect(whyRun(costing(workedOut(3003, 100, [100])))).toBe('');
    expect(whyRun(costing(workedOut(3003, 3003, [])))).toBe('');
    expect(whyRun({ ...costing(first), isWorkingOut: true })).toBe('');
  });

  it('have no strip without a selector', () => {
    const run = { ...costing(workedOut(3003, 100, [100])), query: emptyQuery };
    expect(keyRangeOf(run)).toBeUndefined();
  });

  it('get room before they arrive, unless the list cannot have bars', () => {
    const run = ran({});
    expect(chartContent(run)?.summary).toContain('not yet inferred');
    expect(chartContent({ ...run, follow: true })).toBeUndefined();
    expect(chartContent({ ...run, query: { ...query, named: true } })).toBeUndefined();
    const unfiltered = { ...run, query: emptyQuery };
    expect(chartContent(unfiltered)).toBeUndefined();
    expect(chartContent(unfiltered, figuresOf(costing(first)))).toBeDefined();
  });

  it('start at the limit again after Next page, and fetch the unused keys again', () => {
    const run = costing(first, second);
    expect(chartContent(run)?.drawing.clientPages).toEqual([1, 1, 1, 1, 2, 2]);
    expect(keyRangeOf(run)).toMatchObject({
      evaluated: 1350,
      unused: 150,
      unread: 1503,
      refetched: 300,
      steps: [100, 200, 400, 500, 100, 50],
    });
    expect(runDetails(run).at(-1)?.[1]).toBe(
      'Not in these totals: 3 extra requests (3.0 kB) to infer what etcd read.',
    );
  });

  it('are not drawn if one page lacks them', () => {
    const run = costing(first, refused);
    expect([chartContent(run), keyRangeOf(run)]).toEqual([undefined, undefined]);
  });

  it('are dropped when a later page fails', () => {
    const run = afterDone(costing(first), 'a', { ...servedDone(), failure: data.expired });
    expect([run.etcdCost, run.isWorkingOut]).toEqual([undefined, false]);
  });

  it('reach a run that was pinned meanwhile, but not the next run', () => {
    const next = { ...ran({}), listId: 'b' };
    const before = { ...initialState(), run: next, pinned: figuresOf(ran({})) };
    const { run, pinned } = reduce(before, { type: 'etcdCost', listId: 'a', etcdCost });
    expect([run?.etcdCost, pinned?.pages.length]).toEqual([undefined, 4]);
    expect(cautions(pinned!, figuresOf({ ...next, served: false }))).toContain(
      "The pinned run's bars are inferred, not measured.",
    );
  });

  it("survive a reload without the server's message, unless they lack the last page", () => {
    const yours = { ...etcdCost.plan!.yours, server: '' };
    const saved = { ...etcdCost, plan: { ...etcdCost.plan, yours } };
    expect(restoredRun(savedRun(costing(first))!).etcdCost).toEqual(saved);
    const failed = costOf({ is: 'unknown', why: 'failed', message: 'web-1' });
    expect(JSON.stringify(savedRun({ ...costing(), etcdCost: failed })!)).not.toContain('web-1');
    expect(JSON.stringify(savedRun(costing(refused)))).not.toContain('web-1');
    expect(savedRun({ ...costing(first), isWorkingOut: true })?.entry.etcdCost).toBeUndefined();
  });

  it('are kept from a run that 1.6.0 has saved, with its figures', () => {
    const cases = [{ versions: {}, work: { keys: 0, scanned: 3003 } }];
    const cluster = { server: 'not kept', basis: 'defaults', cases };
    const old = { lists: [first], summary: 'The cache answers.', scanned: 3003, cluster };
    const entry = { ...savedRun(ran({}))!.entry, etcdCost: old };
    const run = restoredRun(valueIfValid(SavedRun, { entry })!);
    expect(chartContent(run)?.drawing.pages).toHaveLength(4);
    expect(figuresOf(run).work).toBe('3,003 scanned');
  });

  it('are absent in a run that 1.0.0 has saved, which still shows its counters', () => {
    const counts = { etcd, otherLists: 0 };
    const total = {
      ...servedTotal({ counts }),
      etcdReads: [{ pages: 1, requests: 7, fetched: 12_700 }],
    };
    const entry = { at: data.now, connection: 'eks', query, requests: [], pages: [page(1)], total };
    const run = restoredRun(valueIfValid(SavedRun, { entry })!);
    expect(run.total).toMatchObject({ counts });
    expect(chartContent(run)).toBeUndefined();
  });
});

it('counts no keys before, during or after a list through an API server', () => {
  const connected = reduce(initialState(), { type: 'status', status: onContext() });
  const begin = { listId: 'a', query, extent: 'all', cause: 'fresh' } as const;
  const run = reduce(connected, { type: 'run', at: 0, ...begin }).run!;
  expect(planText(run)).toBe('… → 0 objects · so far…');
  const body = { kind: 'page', page: page(1), done: true } as const;
  const running = afterEvents(run, [{ listId: 'a', seq: 0, body }]);
  expect(announcement(running)).toBe('1 request, 0 rows so far.');
  expect(announcement(ran({}))).toBe('100 rows in 1 request. More rows are available.');
  const entry = { at: data.now, connection: 'eks', query, requests: [], total: servedTotal() };
  expect(outcome(entry, data.now)).toMatch(/ · 100 rows in 1 request · 230.0 kB · \d+ ms$/);
});

it.each([
  ['prod', data.connected('prod'), false],
  ['prod', onContext('prod'), true],
  ['demo', data.connected('demo', true), false],
  ['demo', data.connected('prod'), true],
])('finds the source of an older history entry by its name: %s, %#', (name, status, isOther) => {
  const state = reduce(initialState(), { type: 'status', status });
  const entry = { ...data.history[0]!, connection: name };
  expect(reduce(state, { type: 'past', entry }).intended !== null).toBe(isOther);
});

it.each([
  ['a request that got a 410', '', 2],
  ['the page before a stop', 'more', 3],
])('counts the pages of a list that was continued after %s', (_, token, pages) => {
  const error = { code: 'expired', message: '' };
  const failed = servedTotal({ requests: 2, continue: token, error });
  const total = addTotals(failed, servedTotal({ requests: 1 }), '100');
  expect(measuredPlan({ total, state: 'done' }).got.pages).toBe(pages);
});

it.each([
  [0, /reads no keys from etcd\.$/],
  [5, /, since it has no watch cache for this resource\.$/],
])('says why a server read etcd only if it got keys: %d', (keys, text) => {
  const plan = measuredPlan({ total: servedTotal(), state: 'done' });
  const yours = { ...plan.yours!, lane: fromEtcd(keys, 1), whyEtcd: 'noCache' } as const;
  expect(yourSentence(plan, yours)).toMatch(text);
});

it('says that the keys of a search through an API server are not counted', () => {
  const run = { ...ran({}), served: true, isWorkingOut: false };
  const laneOf = (contains: string) =>
    planOfRun({ ...run, query: { ...query, contains } }).yours?.lane;
  expect(laneOf('redis')).toEqual({ is: 'unknown', why: 'notCounted' });
  expect(laneOf('')).not.toEqual(laneOf('redis'));
});
