import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { findResource } from '#engine/kube/resources/resources';
import { PageEnds } from '#engine/lists/pageEnds';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import { builtInTarget } from '#engine/lists/targets/target';
import type { ServerDescription } from '#engine/store/cache/versions/serverDescription';
import { lanesOfServedRun, serverOfOwnRun, type ServedList } from '#explain/answer/plan/planOfRun';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { CostPlan, likelyOf, servedByOf } from '#protocol/costs/costPlan';
import type { PageServers, ServedTotal, ServerCounts, WorkedOut } from '#protocol/costs/served';
import { fits } from '#protocol/messages/schema';
import { laneLabels } from '#protocol/wording/planLabels';
import { planTexts } from '#protocol/wording/planLines';
import { servedTotal } from '#test/costPlans';

const PODS = { one: 'Pod', many: 'Pods' };
const V134 = { version: 'v1.34.3' };
const OLD_ETCD = { progress: { answer: false, because: 'etcd 3.4.23' } };

function list(overrides: Partial<ListRequest> = {}) {
  const request = { ...plainRequest('pods', 'shop', 5n), labelSelector: 'app=web', ...overrides };
  return { request, target: builtInTarget(findResource(request.resource)!, '/registry') };
}

const factsOf = (server: ServerDescription) =>
  gatherFacts([{ ...server, origin: { kind: 'context' } }]);

/** The fifth match is the 148th of 250 keys. */
const ONE_PAGE: WorkedOut = {
  etcd: {
    keys: 250,
    evaluated: 148,
    pages: [5, 10, 20, 40, 80].map((keys) => ({ limit: keys, keys })),
  },
  ownRequests: [],
};

interface Run {
  readonly request?: Partial<ListRequest>;
  readonly total?: Partial<ServedTotal>;
  readonly workedOut?: WorkedOut;
  readonly lists?: ServedList[];
}

function onContext(server: ServerDescription, run: Run = {}): CostPlan {
  const total = servedTotal(run.total);
  const { lists = [{ ...total, workedOut: run.workedOut ?? ONE_PAGE }] } = run;
  const lanes = lanesOfServedRun(list(run.request), factsOf(server), { total, lists });
  const plan = { ran: 'yours', state: 'done', kind: PODS, got: { rows: 5 }, ...lanes } as const;
  expect(fits(CostPlan, plan)).toBe(true);
  return plan;
}

const keysOf = (plan: CostPlan): string[] => laneLabels(plan).map(({ keys }) => keys);

describe('one page on a context', () => {
  it.each([
    ['v1.34.3-eks-1', 250],
    ['v1.38.0', 149],
  ])('is scanned in the cache of %s, beside the pages that it saves', (version, scanned) => {
    expect(onContext({ version })).toMatchObject({
      yours: { lane: { is: 'exact', work: { servedBy: 'cache', keys: 0, scanned } } },
      uncached: { is: 'exact', work: { keys: 155, requests: 5 } },
    });
  });

  it.each<[string, ServerDescription, string, string | undefined]>([
    ['Events', V134, 'events', 'noCache'],
    ['Kubernetes 1.30', { version: 'v1.30.2' }, 'pods', undefined],
    ['an old etcd', { ...V134, ...OLD_ETCD }, 'pods', 'oldEtcd'],
    ['Events on an unknown version', {}, 'events', 'noCache'],
  ])('has one lane, from etcd, for %s', (_, server, resource, whyEtcd) => {
    const { yours, uncached } = onContext(server, { request: { resource } });
    expect(yours?.lane).toMatchObject({ is: 'exact', work: { keys: 155, requests: 5 } });
    expect(yours?.whyEtcd).toBe(whyEtcd);
    expect(uncached).toBeUndefined();
  });

  it('has no second lane if its pages would not grow', () => {
    const etcd = { keys: 250, evaluated: 5, pages: [{ limit: 5, keys: 5 }] };
    expect(keysOf(onContext(V134, { workedOut: { etcd, ownRequests: [] } }))).toEqual(['0 keys']);
  });

  it('gives both figures if the server hides its version', () => {
    const [yours] = laneLabels(onContext({}));
    expect(yours).toMatchObject({ keys: '0 or 155 keys', basis: 'depends on the server' });
  });

  it.each(['pods', 'secrets'])('gives both figures for an exact revision of %s', (resource) => {
    const request = { resource, resourceVersion: '7', resourceVersionMatch: 'Exact' };
    const plan = onContext(V134, { request });
    expect(plan.yours?.lane).toMatchObject({ is: 'eitherOr', on: 'keptRevision' });
    expect(keysOf(plan)[0]).toBe('0 or 155 keys');
  });

  it("says first that the answer for an older server is 1.30's", () => {
    expect(planTexts(onContext({ version: 'v1.29.4' }))).toEqual([
      'This answer is for Kubernetes 1.30, the nearest version to 1.29 that we know.',
      'Your API server (Kubernetes 1.29, default settings) reads 155 keys from etcd in 5 requests.',
    ]);
  });

  it.each([
    ['v1.30.4', 5],
    ['v1.29.4', undefined],
  ])(
    "takes a namespace's Pods for the scan of %s only if it has their index",
    (version, scanned) => {
      const request = { resourceVersion: '0', labelSelector: '' };
      const workedOut = { why: 'anyRevision', ownRequests: [] } as const;
      const { yours } = onContext({ version }, { request, workedOut, total: { continue: '' } });
      expect(likelyOf(yours?.lane, 'scanned')).toBe(scanned);
    },
  );

  it('says why the keys of Events are unknown, but needs no count to know that a cache reads none', () => {
    const workedOut = { why: 'failed', message: '403 Forbidden.', ownRequests: [] } as const;
    expect(planTexts(onContext(V134, { request: { resource: 'events' }, workedOut }))[1]).toBe(
      "etcd's pages could not be inferred: our request to count the keys failed (403 Forbidden).",
    );
    const cached = onContext(V134, { workedOut });
    expect(keysOf(cached)).toEqual(['0 keys']);
    expect(planTexts(cached)[1]).toContain('403 Forbidden');
  });

  it("names no cache for a resource that is not built in and has other tokens than etcd's", () => {
    const pods = list();
    const request = { ...pods.request, resource: 'nests.herons.example' };
    const nests = { request, target: { ...pods.target, name: request.resource } };
    const servedBy = (listed: typeof pods, why: NonNullable<WorkedOut['why']>) => {
      const total = servedTotal();
      const lists = [{ ...total, workedOut: { why, ownRequests: [] } }];
      return servedByOf(lanesOfServedRun(listed, factsOf(V134), { total, lists }).yours?.lane);
    };
    expect(servedBy(nests, 'otherStorage')).toBeUndefined();
    expect(servedBy(nests, 'timeout')).toBe('cache');
    expect(servedBy(pods, 'otherStorage')).toBe('cache');
  });
});

describe("the server's counters", () => {
  const etcd = { fetched: 40, requests: 3 };
  const watchCache = { evaluated: 9 };
  const counted = (counts: ServerCounts, version = V134.version) =>
    onContext({ version }, { total: { counts } }).yours;

  it('are the figures, unless they include other lists', () => {
    expect(counted({ etcd, watchCache, otherLists: 0 })?.lane).toEqual({
      is: 'measured',
      work: { servedBy: 'both', keys: 40, requests: 3, scanned: 9 },
    });
    expect(counted({ etcd, watchCache, otherLists: 1 })).toMatchObject({
      settings: 'defaults',
      lane: { is: 'exact', work: { servedBy: 'cache', scanned: 250 } },
    });
  });

  it('name the likely causes if the cache served nothing, unless it need not have', () => {
    const total = { counts: { etcd, otherLists: 0 } };
    const noteOf = (request: Partial<ListRequest>) =>
      planTexts(onContext(V134, { request, total }))[1];
    expect(noteOf({})).toContain('may be off or still filling, or etcd older than');
    expect(noteOf({ resource: 'events' })).toBeUndefined();
    expect(noteOf({ resourceVersion: '7', resourceVersionMatch: 'Exact' })).toBeUndefined();
  });

  it('overrule the version if one of them stood still', () => {
    expect(counted({ etcd, otherLists: 2 })).toMatchObject({
      settings: 'counters',
      whyEtcd: 'unexpected',
      lane: { is: 'exact', work: { keys: 155 } },
    });
    expect(counted({ watchCache, otherLists: 2 }, 'v1.30.2')?.lane).toEqual({
      is: 'exact',
      work: { servedBy: 'cache', keys: 0 },
    });
  });
});

describe('later pages on a context', () => {
  /** All 50 matches among 1,000 keys, in 10 pages. The first page ends at the 100th key. */
  function walk(server: ServerDescription, shown: PageServers = {}, request = {}): CostPlan {
    const etcd = { keys: 1000, evaluated: 1000, pages: [] };
    const workedOut = { etcd, firstPageKeys: 100, ownRequests: [], ...shown };
    const total = { requests: 10, returned: 50, continue: '' };
    return onContext(server, { request, total, workedOut });
  }

  it.each(['pods', 'secrets'])(
    'have both figures on 1.34, whatever the name %s suggests',
    (resource) => {
      const plan = walk(V134, {}, { resource });
      expect(plan.yours?.lane).toMatchObject({
        on: 'recentWrite',
        cases: [
          { hasSnapshot: true, lane: { work: { keys: { high: 0 } } } },
          { hasSnapshot: false, lane: { work: { keys: { low: 900, high: 1850 } } } },
        ],
      });
      expect(keysOf(plan)).toEqual([expect.stringMatching(/^0 or ~1,\d\d0 keys$/)]);
    },
  );

  it.each<[PageServers['servedBy'], string | undefined]>([
    [['cache'], 'cache'],
    [['cache', 'etcd'], 'both'],
    [['etcd'], 'etcd'],
    [['cache', null], undefined],
  ])('are served as the tokens %j show', (servedBy = [], expected) => {
    expect(servedByOf(walk(V134, { servedBy }).yours?.lane)).toBe(expected);
  });

  it('depend on the revision on an old etcd, if no token shows more', () => {
    expect(walk({ ...V134, ...OLD_ETCD }).yours?.lane).toMatchObject({ on: 'keptRevision' });
  });

  it.each([
    ['v1.33.4', 'both'],
    ['v1.37.0', undefined],
    ['v1.38.0', 'cache'],
  ])('on %s are served by %s', (version, servedBy) => {
    expect(servedByOf(walk({ version }).yours?.lane)).toBe(servedBy);
  });

  it('may scan nearly all keys each, since the matches may all come first', () => {
    // The pages then start at the keys 0, 100, 105 and so on to 145, and each scans to the end.
    const { yours } = walk(V134, { servedBy: ['cache'] });
    expect(yours?.lane).toMatchObject({ work: { scanned: { high: 1000 + 10 * 900 - 5 * 45 } } });
  });

  it('are exact if every key matches', () => {
    const etcd = { keys: 50, evaluated: 50, pages: [] };
    const workedOut = { etcd, firstPageKeys: 5, ownRequests: [] };
    const total = { requests: 10, returned: 50, continue: '' };
    expect(keysOf(onContext({ version: 'v1.32.0' }, { total, workedOut }))).toEqual(['45 keys']);
  });

  it('cost exactly the pages fetched after Next page', () => {
    const page = (keys: number, evaluated: number): ServedList => ({
      requests: 1,
      returned: 5,
      workedOut: { etcd: { keys, evaluated, pages: [] }, ownRequests: [] },
    });
    const run = { total: { requests: 2, returned: 10 }, lists: [page(250, 20), page(230, 12)] };
    expect(onContext({ version: 'v1.32.0' }, run).yours?.lane).toEqual({
      is: 'exact',
      work: { servedBy: 'both', keys: 15, requests: 2, scanned: 250 },
    });
  });
});

describe('our own run', () => {
  /** Two pages, whose newest row has revision 70. `compacted` is the value of `compact_rev_key`. */
  async function onEtcd(server: ServerDescription, compacted?: string | Error, request = {}) {
    const ends = [
      { keys: 20, matched: 5 },
      { keys: 32, matched: 10 },
    ];
    const pageEnds = Object.assign(new PageEnds(), { keys: 250, ends, pages: 2 });
    pageEnds.addRows([70n, 9n].map((modRevision) => ({ modRevision }) as never));
    const range = vi.fn((_: unknown, { signal }: { signal: AbortSignal }) =>
      compacted instanceof Error || signal.aborted
        ? Promise.reject(new Error('failed'))
        : Promise.resolve({ kvs: compacted === undefined ? [] : [{ value: utf8(compacted) }] }),
    );
    const etcd = { range } as unknown as EtcdReader;
    const run = { pageEnds, etcd, signal: new AbortController().signal };
    const yours = await serverOfOwnRun(list(request), factsOf(server), run);
    return { yours, servedBy: servedByOf(yours?.lane), reads: range.mock.calls.length };
  }

  it.each([
    ['nothing was compacted', undefined, 'cache'],
    ['a row is as new as the compaction', '70', 'cache'],
    ['all rows are older', '71', undefined],
    ['the key holds no revision', 'soon', undefined],
    ['the key cannot be read', new Error('denied'), undefined],
  ])('proves the cache of 1.34 or not if %s', async (_, compacted, servedBy) => {
    expect(await onEtcd(V134, compacted)).toMatchObject({ servedBy, reads: 1 });
  });

  it('does without the compaction after 5 s', async () => {
    const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(AbortSignal.abort());
    onTestFinished(() => timeout.mockRestore());
    expect((await onEtcd(V134, '70')).yours?.lane.is).toBe('eitherOr');
    expect(timeout).toHaveBeenCalledWith(5000);
  });

  it('reads the compaction only if that can change the answer', async () => {
    expect((await onEtcd({ version: 'v1.33.4' })).reads).toBe(0);
    expect((await onEtcd(V134, '1', { resource: 'events' })).reads).toBe(0);
    expect((await onEtcd(V134, '1', { resourceVersion: '7' })).reads).toBe(0);
  });

  it('gives the server its own count of rows if its cache ignores the limit', async () => {
    const anyRevision = { resourceVersion: '0', labelSelector: '' };
    const pods = await onEtcd(V134, '1', anyRevision);
    expect(pods.yours).toMatchObject({ ignoresLimit: true, rows: 250 });

    const events = await onEtcd(V134, '1', { ...anyRevision, resource: 'events' });
    expect(events.servedBy).toBe('etcd');
    expect(events.yours?.ignoresLimit).toBeUndefined();
  });
});
