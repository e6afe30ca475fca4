/** The figures of a pinned run, on every kind of source. */
import { describe, expect, it } from 'vitest';
import { UNKNOWN } from '#common/text/figures';
import type { Lane } from '#protocol/costs/costPlan';
import type { TotalEntry } from '#protocol/model';
import type { ServerCounts } from '#protocol/costs/served';
import { chartContent } from '../../../../webview/panel/chart/chartContent';
import {
  apiRequestsText,
  cautions,
  didSameJob,
  differenceTexts,
  figuresOf,
  figureTexts,
  largestReplyText,
  listSameResource,
  pinToDraw,
} from '../../../../webview/panel/run/pinnedRun';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { freshRun, type Run } from '../../../../webview/panel/run/run';
import { afterDone } from '../../../../webview/panel/run/runEvents';
import { initialState } from '../../../../webview/panel/state/state';
import { Pinned } from '../../../../webview/panel/views/run/pinned';
import * as data from '../../support/data';
import * as plans from '../../support/plans';
import { servedDone, workedOut } from '../../support/served';

const started = freshRun('a', { ...emptyQuery, limit: '100' }, false);
const onEtcd = (over: Partial<TotalEntry> = {}): Run =>
  afterDone(started, 'a', data.done({ total: data.total(over) }));
const onContext = (counts: ServerCounts): Run => afterDone(started, 'a', servedDone({ counts }));
function doubled(requests: number): Run {
  const fetched = 100 * (2 ** requests - 1);
  const sizes = Array.from({ length: requests }, (_, at) => 100 * 2 ** at);
  return {
    ...onContext({ etcd: { requests, fetched, returned: 100 }, otherLists: 0 }),
    etcdCost: { lists: [workedOut(fetched, fetched, sizes)] },
  };
}

describe('a pinned run', () => {
  it.each<[string, number | undefined, Run]>([
    ['etcd', 12_700, onEtcd()],
    ['our watch cache', 0, onEtcd({ servedBy: 'watchcache' })],
    ['both of them', undefined, onEtcd({ servedBy: 'mixed' })],
    ["an API server's etcd", 700, doubled(3)],
    ['its etcd among other lists', undefined, onContext({ etcd: { fetched: 9 }, otherLists: 1 })],
    ['a server whose counters did not grow', undefined, onContext({ otherLists: 0 })],
  ])('counts the keys that a list from %s read from etcd as %s', (_, keys, run) => {
    expect(figuresOf(run).keys).toBe(keys);
  });

  it.each([3, 1])('has outlines in the chart of a context that read %i pages', (requests) => {
    const { drawing } = chartContent(doubled(requests), figuresOf(doubled(4))) ?? {};
    expect(drawing?.pages).toHaveLength(requests);
    expect(drawing?.pinned?.map(({ keys }) => keys)).toEqual([100, 200, 400, 800]);
  });

  it('has no outlines in its own chart, nor in that of another resource', () => {
    const state = { pinned: figuresOf({ ...onEtcd(), resource: 'pods' }), resources: [] };
    expect(pinToDraw({ ...onEtcd(), resource: 'pods' }, state)).toBe(state.pinned);
    expect(pinToDraw({ ...onEtcd(), resource: 'nodes' }, state)).toBeNull();
    expect(pinToDraw(state.pinned.run, state)).toBeNull();
    expect(pinToDraw(onEtcd(), { ...state, pinned: null })).toBeNull();
  });

  it('says where its requests went, if that was not straight to etcd', () => {
    expect(figureTexts(figuresOf(doubled(3)))[0]).toBe('3 etcd requests');
    expect(figureTexts(figuresOf(onContext({ otherLists: 0 })))[0]).toBe('1 API request');
    expect(figureTexts(figuresOf(onEtcd()))[0]).toBe('7 requests');
  });

  it('says which run has paid twice for a page, since the difference includes that', () => {
    const whole = figuresOf(onEtcd());
    const resumed = figuresOf({ ...onEtcd(), interrupted: [2] });
    const stopped = figuresOf({ ...resumed.run, phase: 'stopped' });
    const text = 'read an interrupted page again, and its figures count both reads.';
    expect(cautions(resumed, whole)).toEqual([`The pinned run ${text}`]);
    expect(cautions(whole, resumed)).toEqual([`This run ${text}`]);
    expect(cautions(whole, stopped)).toEqual([]);
  });

  it("says that an API server's requests and bytes are not etcd's", () => {
    const [etcd, context] = [figuresOf(onEtcd()), figuresOf(doubled(7))];
    expect(cautions(etcd, context)).toEqual([
      "One run counts etcd's requests and stored bytes, the other an API server's requests and JSON.",
    ]);
    expect(cautions(context, context)).toEqual([]);
  });
});

describe('the difference on a context without counters', () => {
  const costing = (lane: Lane, sizes = [100, 200, 400], labelSelector = 'app'): Run => ({
    ...afterDone(started, 'a', servedDone()),
    query: { ...started.query, labelSelector },
    isWorkingOut: false,
    etcdCost: { ...plans.costOf(lane), lists: [workedOut(900, 400, sizes)] },
  });
  const fromEtcd = costing(plans.fromEtcd(700, 3));
  const cached = costing(plans.inCache(900));
  const unknown = costing({ is: 'unknown', why: 'noCount' });
  const walk = costing(plans.aboutKeys(70), []);
  const undecided = costing(plans.eitherOr(plans.inCache(900), plans.aboutKeys(70)), []);

  it.each<[string, string, Run, Run]>([
    ['keys', '90 % fewer', fromEtcd, costing(plans.fromEtcd(70, 1), [70])],
    ['scans', '50 % fewer', cached, costing(plans.inCache(450))],
    [
      'a counted scan',
      '90 % fewer',
      cached,
      onContext({ watchCache: { evaluated: 90 }, otherLists: 0 }),
    ],
    ['keys and a scan', 'not comparable', fromEtcd, cached],
    ['an unknown scan and a known one', UNKNOWN, unknown, cached],
    ['a known scan and an unknown one', UNKNOWN, cached, unknown],
    ['a walk', '90 % fewer', fromEtcd, walk],
    ['an either-or', UNKNOWN, fromEtcd, undecided],
  ])('of %s is "%s"', (_, text, pinned, now) => {
    expect(differenceTexts(figuresOf(pinned), figuresOf(now))[1]).toBe(text);
  });

  const onePage = costing(plans.fromEtcd(700, 1), [700]);
  const inSevenLists = (run: Run): Run => ({ ...run, total: servedDone({ requests: 7 }).total });

  it("is in etcd's requests, if they are known for both runs", () => {
    const [pinned, now] = [figuresOf(onePage), figuresOf(fromEtcd)];
    expect(figureTexts(pinned, now)[0]).toBe('1 etcd request');
    expect(differenceTexts(pinned, now)).toEqual(['3.0 times as many', 'the same', 'the same']);
    expect(apiRequestsText(pinned, now)).toBe('');
    expect(apiRequestsText(figuresOf(inSevenLists(onePage)), now)).toBe(
      'The list now takes 1 request to the API server instead of 7.',
    );
  });

  it('is otherwise in the requests to the API server', () => {
    const [pinned, now] = [figuresOf(inSevenLists(walk)), figuresOf(fromEtcd)];
    expect(figureTexts(pinned, now).slice(0, 2)).toEqual(['7 API requests', '~70 keys']);
    expect(figureTexts(now, pinned)[0]).toBe('1 API request');
    expect(differenceTexts(pinned, now)[0]).toBe('86 % fewer');
    expect(apiRequestsText(pinned, now)).toBe('');
  });

  it("names etcd's largest reply, if only the pages have changed", () => {
    const text = (now: Run) => largestReplyText(figuresOf(onePage), figuresOf(now));
    const allPages = costing(plans.fromEtcd(700, 7), [], '');
    expect(text(fromEtcd)).toBe("etcd's largest reply now has 400 keys instead of 700.");
    expect(text(allPages)).toBe("etcd's largest reply now has 100 keys instead of 700.");
    for (const other of [onePage, cached, walk, undecided]) expect(text(other)).toBe('');
  });

  it('names both figures, or none, for a run that the cache may have served', () => {
    expect(figureTexts(figuresOf(undecided))[1]).toBe('0 or ~70 keys');
    expect(figureTexts(figuresOf(unknown))[1]).toBe('keys unknown');
  });

  it('compares only the keys with those of an etcd, and says that they are inferred', () => {
    const runs = [figuresOf(onEtcd()), figuresOf(fromEtcd)] as const;
    expect(differenceTexts(...runs)).toEqual(['not comparable', '94 % fewer', 'not comparable']);
    expect(cautions(...runs)).toContain("The API server's keys are inferred, not measured.");
  });
});

it('warns of later matches only if a list in all namespaces was narrowed to one, and kept its rows', () => {
  const within = (namespace: string, resource = 'pods') =>
    figuresOf({ ...onEtcd(), query: { ...started.query, namespace, resource } });
  expect(cautions(within(''), within('shop'))).toEqual([
    'A list in one namespace would miss later matches elsewhere.',
  ]);
  expect(cautions(within('web'), within('shop'))).toEqual([]);
  expect(cautions(within(''), within('shop', 'services'))).toEqual([]);
  expect(cautions(within(''), { ...within('shop'), returned: 3 })).toEqual([]);
});

it.each([
  ['pods', undefined, true],
  ['po', 'Pod', true],
  ['services', undefined, false],
  ['services', 'Service', false],
])('compares a pin of pods with %s of the kind %s: %s', (resource, one, isSame) => {
  const pods = { ...started, kind: { one: 'Pod', many: 'Pods' } };
  const other = {
    ...started,
    query: { ...emptyQuery, resource },
    kind: one ? { one, many: '' } : null,
  };
  expect(listSameResource(pods, other, [])).toBe(isSame);
});

it.each([
  ['clusters.east.example.org', true],
  ['clusters.west.example.org', false],
])('compares a pin of clusters.east.example.org with %s: %s', (other, isSame) => {
  const kind = { one: 'Cluster', many: 'Clusters' };
  const runOf = (resource: string) => ({ ...started, kind, resource });
  expect(listSameResource(runOf('clusters.east.example.org'), runOf(other), [])).toBe(isSame);
});

it.each([
  ['pods', '', 'The pinned run returned 100 objects, and this one 7.'],
  ['pods', 'next', 'not compared, because one was stopped or has more to read.'],
  ['services', '', 'not compared, because they list different resources.'],
])('says above a pin of pods how %s with the token "%s" compare', (resource, token, text) => {
  const pinned = figuresOf(onEtcd({ returned: 100 }));
  const run = { ...onEtcd({ returned: 7, continue: token }), query: { ...emptyQuery, resource } };
  const view = Pinned({ state: { ...initialState(), pinned, run }, controller: {} as never });
  const lead: unknown = expect.stringMatching(`${text}$`);
  expect(view?.props).toHaveProperty('children.0.props.children', lead);
});

describe('the run that fills the watch cache', () => {
  const filling = onEtcd({ servedBy: 'watchcache', cacheFill: 20_000 });

  it('is compared with no other run, whichever is pinned', () => {
    const [filled, direct] = [figuresOf(filling), figuresOf(onEtcd())];
    expect([didSameJob(direct, filled), didSameJob(filled, direct)]).toEqual([false, false]);
    expect(didSameJob(direct, figuresOf(onEtcd({ servedBy: 'watchcache' })))).toBe(true);
  });

  it('shows the keys of the fill, and no size', () => {
    expect(figureTexts(figuresOf(filling))).toEqual([UNKNOWN, '20,000 keys', UNKNOWN]);
  });

  it('says why it is not compared', () => {
    const state = { ...initialState(), pinned: figuresOf(onEtcd()), run: filling };
    const lead: unknown = expect.stringContaining('because one filled the watch cache');
    const view = Pinned({ state, controller: {} as never });
    expect(view?.props).toHaveProperty('children.0.props.children', lead);
  });
});
