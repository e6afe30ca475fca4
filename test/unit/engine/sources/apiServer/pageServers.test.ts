/** Who served a list, read from its continue tokens. Real servers judge it in `test/costs`. */
import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '#common/time/clock';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import { runList } from '#engine/lists/run';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import { ClusterError } from '#engine/sources/apiServer/client/errors';
import type { GetOptions } from '#engine/sources/apiServer/client/kubectl';
import { markOf, whoServed } from '#engine/store/tokens/whoServed';
import { findBasis } from '#explain/answer/measure/basis';
import { explain } from '#explain/answer/explain';
import { measureSource } from '#explain/answer/measure/measureSource';
import { lanesOfServedRun } from '#explain/answer/plan/planOfRun';
import { summarize } from '#explain/answer/summary/summary';
import type { Evidence } from '#explain/facts/evidence';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { explainRequestOf } from '#explain/ways/explainRequest';
import { withShown } from '#explain/ways/shownServer';
import type { ServedPage } from '#protocol/costs/served';
import { laneLabels } from '#protocol/wording/planLabels';
import { servedTotal } from '#test/costPlans';

const PROBE = '!etcd-list.invalid/probe';
const NAMES = Array.from({ length: 100 }, (_, n) => `p${String(n).padStart(2, '0')}`);

const tokenAt = (start: string, rv = 7): string =>
  Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv, start })).toString('base64url');

/** Whether the watch cache serves a request. `n` counts the lists from 0. */
type IsCached = (query: URLSearchParams, n: number, signal?: AbortSignal) => boolean;

const isPinned = (query: URLSearchParams): boolean =>
  query.has('continue') || query.get('resourceVersionMatch') === 'Exact';

const BUSY: IsCached = () => true;
const QUIET: IsCached = (query) => !isPinned(query);
const NO_CACHE: IsCached = () => false;
const OLD_ETCD: IsCached = (query) => query.has('resourceVersion') && !isPinned(query);

/** 100 objects in one namespace, of which every tenth matches `app`. */
function page(query: URLSearchParams, isCached: boolean): object {
  const token = Buffer.from(query.get('continue') ?? '', 'base64url').toString();
  const { start = '' } = JSON.parse(token || '{}') as { start?: string };
  const following = NAMES.filter((name) => name >= start.replace(/^\//, ''));
  const ignoresLimit = isCached && query.get('resourceVersion') === '0';
  const limit = ignoresLimit ? Infinity : Number(query.get('limit') ?? Infinity);
  const selector = query.get('labelSelector');
  const names = following
    .filter((name) => selector !== 'app' || name.endsWith('0'))
    .slice(0, limit);
  const last = names[limit - 1];
  const left = last ? following.length - following.indexOf(last) - 1 : 0;
  const more = left > 0 && {
    continue: tokenAt(`${isCached ? '/' : ''}${last}\0`),
    ...(selector === null && { remainingItemCount: left }),
  };
  const items = names.map((name) => ({ metadata: { name, namespace: 'web' } }));
  return { kind: 'PodList', metadata: { resourceVersion: '7', ...more }, items };
}

const options = { signal: new AbortController().signal, notice: () => undefined };

async function serve(isCached: IsCached, version = 'v1.34.3', given: Evidence[] = []) {
  const sent: URLSearchParams[] = [];
  const get = (path: string, { signal }: GetOptions = {}) => {
    if (path === '/version') return Readable.from([JSON.stringify({ gitVersion: version })]);

    const query = new URL(path, 'https://server').searchParams;
    const reply = page(query, isCached(query, sent.push(query) - 1, signal));
    return Readable.from([JSON.stringify(reply)]);
  };
  const source = new ApiServerSource({ get, close: () => undefined }, systemClock, Infinity);
  await source.serverVersion(options.signal);
  const facts = gatherFacts([...given, { origin: { kind: 'context' }, version }]);
  const isPlainExact = (query: URLSearchParams): boolean =>
    query.get('resourceVersionMatch') === 'Exact' && !query.has('labelSelector');
  // After a list with a selector, a request like that is one of our counts.
  const probes = () =>
    sent.filter(
      (query) =>
        query.get('labelSelector') === PROBE ||
        (isPlainExact(query) && !sent[0]?.has('labelSelector')),
    );
  const requestOf = (changed: Partial<ListRequest>): ListRequest => ({
    ...plainRequest('pods', 'web', 20n),
    toEnd: true,
    ...changed,
  });

  async function run(changed: Partial<ListRequest> = {}) {
    const pages: ServedPage[] = [];
    const onServedPage = (each: ServedPage, done: boolean) => {
      if (done) pages.push(each);
    };
    const list = await source.prepare(requestOf(changed), options);
    const opened = await source.open(list, { ...options, onServedPage });
    const ignore = () => Promise.resolve();
    const handlers = { rows: ignore, page: ignore, request: vi.fn(), notice: vi.fn() };
    const { rows, last } = await runList(list, handlers, { ...opened, ...options });
    const workedOut = await opened.workOutPages!(options.signal);
    const total = servedTotal({
      requests: pages.length,
      returned: rows,
      continue: last!.continueToken,
    });
    const lanes = lanesOfServedRun(list, facts, { total, lists: [{ ...total, workedOut }] });
    const [yours] = laneLabels({ ran: 'yours', state: 'done', got: {}, ...lanes });
    const evidence = lanes.yours?.settings === 'defaults' ? '' : ` from ${lanes.yours?.settings}`;
    return {
      whyEtcd: lanes.yours?.whyEtcd,
      shows: `${yours?.keys}, ${yours?.basis}${evidence}`,
      scanned: yours?.work.figure,
      servers: pages.map(({ servedBy }) => servedBy),
      probes: probes().length,
    };
  }

  async function explained(changed: Partial<ListRequest> = {}) {
    const written = explainRequestOf(requestOf(changed));
    const { asked, stored, shown } = (await measureSource(written, source, facts, options))!;
    const known = withShown(facts, shown);
    const basis = findBasis(asked, known, stored);
    return summarize({ explanation: explain(asked, known), facts: known, asked, basis });
  }

  return { run, explained, sent, probes };
}

it.each([
  ['/a\0', 7, 'v1.34.3', 'cache'],
  ['/a\0', 7, '', 'cache'],
  ['a\0', 7, 'v1.29.1', 'etcd'],
  ['a\0', 7, 'v1.37.2-eks-1', 'etcd'],
  ['a\0', 7, 'v1.38.0', undefined],
  ['a\0', 7, 'v1.41.0', undefined],
  ['a\0', 7, '', undefined],
  ['/a\0', -1, 'v1.34.3', undefined],
  ['/a', 7, 'v1.34.3', undefined],
])('reads the start key %j at revision %i of "%s" as %s', (start, rv, release, server) => {
  expect(whoServed(markOf(tokenAt(start, rv), 7n), release)).toBe(server);
});

describe('a run', () => {
  const APP = { labelSelector: 'app' };
  const ANY = { resourceVersion: '0', toEnd: false };

  it.each<[string, IsCached, Partial<ListRequest>, string, number]>([
    ['a busy resource', BUSY, {}, '0 keys, inferred from replies', 0],
    ['a quiet resource', QUIET, {}, '80 keys, inferred from replies', 0],
    ['no cache', NO_CACHE, {}, '100 keys, inferred from replies', 0],
    ['a snapshot that is dropped', (_, n) => n < 3, {}, '40 keys, inferred from replies', 0],
    ['one page from etcd among others', (_, n) => n !== 1, {}, '20 keys, inferred from replies', 0],
    ['two pages', QUIET, { limit: 60n }, '40 keys, inferred from probe', 1],
    ['two pages with a selector', BUSY, { ...APP, limit: 6n }, '0 keys, inferred from probe', 0],
    ['one page with a selector', OLD_ETCD, APP, '100 keys, inferred from probe', 1],
    ['a last page', QUIET, { continueToken: tokenAt('p89\0') }, '10 keys, inferred from probe', 1],
    [
      'the token of a 410',
      QUIET,
      { continueToken: tokenAt('p89\0', -1) },
      '0 keys, inferred from probe',
      1,
    ],
    ['one small page', NO_CACHE, { limit: 500n }, '0 keys, assuming default settings', 0],
    ['version 0', OLD_ETCD, ANY, '0 keys, inferred from probe', 1],
    ['version 0 without a cache', NO_CACHE, { ...ANY, ...APP }, '100 keys, inferred from probe', 1],
    ['Events', NO_CACHE, { ...APP, resource: 'events' }, '100 keys, inferred', 0],
  ])('of %s shows its keys and their basis', async (_, isCached, request, shows, probes) => {
    expect(await (await serve(isCached)).run(request)).toMatchObject({ shows, probes });
  });

  it('names the server of each page but the last', async () => {
    const { servers } = await (await serve(QUIET)).run({ limit: 40n });
    expect(servers).toEqual(['cache', 'etcd', undefined]);
  });

  it.each(['v1.30.2', 'v1.38.0', ''])('sends no probe to the version "%s"', async (version) => {
    expect(await (await serve(NO_CACHE, version)).run(APP)).toMatchObject({ probes: 0 });
  });

  it('sends no probe for a later page before 1.34, since etcd serves it', async () => {
    const { run } = await serve(QUIET, 'v1.33.4');
    expect(await run({ limit: 60n })).toMatchObject({ shows: '40 keys, inferred', probes: 0 });
  });

  it('does not deny the cache of 1.30, which leaves each list with a limit to etcd', async () => {
    const recent = { resourceVersion: '1', resourceVersionMatch: 'NotOlderThan', toEnd: false };
    const whyEtcd = async (version: string) =>
      (await (await serve(NO_CACHE, version)).run(recent)).whyEtcd;
    expect(await whyEtcd('v1.30.2')).toBeUndefined();
    expect(await whyEtcd('v1.31.4')).toBe('noCache');
  });

  it('takes no token of 1.38 for one of etcd', async () => {
    expect(await (await serve(NO_CACHE, 'v1.38.0')).run()).toMatchObject({
      shows: '0 keys, assuming default settings',
      servers: Array.from({ length: 5 }),
    });
  });

  it('needs no version for a token of the cache', async () => {
    // The cache of 1.38 would scan fewer, but its tokens have no slash.
    expect(await (await serve(BUSY, '')).run()).toMatchObject({
      shows: '0 keys, inferred from replies',
      scanned: '300',
    });
  });

  it('keeps its counts and the defaults if the probe fails', async () => {
    const { run } = await serve((query) => {
      if (query.get('labelSelector') === PROBE) throw new ClusterError('too many requests');
      return false;
    });
    expect((await run(APP)).shows).toBe('0 keys, assuming default settings');
  });

  it('probes a later page without a selector, which would take more seats', async () => {
    const { run, probes } = await serve(QUIET);
    await run({ limit: 60n });
    expect(probes().map((query) => query.has('labelSelector'))).toEqual([false]);
  });

  it('probes with one row, and never with version 0', async () => {
    const { run, probes } = await serve(BUSY);
    await run({ ...ANY, ...APP });
    expect(Object.fromEntries(probes()[0]!)).toMatchObject({
      limit: '1',
      resourceVersion: '1',
      resourceVersionMatch: 'NotOlderThan',
    });
  });
});

describe('explain', () => {
  it.each<[string, IsCached, RegExp, number]>([
    ['a busy resource', BUSY, /inferred\) would read no keys.*A write or a compaction/, 0],
    ['a quiet resource', QUIET, /inferred\) would read 80 keys.*A write or a compaction/, 0],
    [
      'no cache',
      NO_CACHE,
      /100 keys from etcd in 5 requests, since it has no watch cache[^!]*\)\.$/,
      1,
    ],
    ['an old etcd', OLD_ETCD, /read 100 keys.*etcd is probably older than 3\.4\.31/, 2],
    [
      'a cache that fills',
      (_, n) => n > 0,
      /changed in the last minutes, it would read no keys/,
      2,
    ],
  ])('says who serves %s', async (_, isCached, answer, probeCount) => {
    const { explained, probes } = await serve(isCached);
    expect((await explained()).answer).toMatch(answer);
    expect(probes()).toHaveLength(probeCount);
  });

  it.each([0, 1])('keeps its sample, and names no cause, if probe %i fails', async (failing) => {
    let probed = 0;
    const { explained } = await serve((query, n) => {
      if (query.get('labelSelector') !== PROBE) return OLD_ETCD(query, n);
      if (probed === failing) throw new ClusterError('too many requests');

      probed += 1;
      return OLD_ETCD(query, n);
    });
    expect((await explained()).answer).toMatch(/read 100 keys.*may be off or still filling/);
  });

  it('does not wait for a probe that gets no answer', async () => {
    const timeout = new AbortController();
    const spy = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(timeout.signal);
    onTestFinished(() => spy.mockRestore());
    const { explained } = await serve((query, _, signal) => {
      if (query.get('labelSelector') === PROBE) timeout.abort();
      signal?.throwIfAborted();
      return false;
    });
    expect((await explained()).answer).toMatch(/read 100 keys.*may be off or still filling/);
    expect(spy).toHaveBeenLastCalledWith(5000);
  });

  it('knows that a cache in use serves version 0 too', async () => {
    const { explained } = await serve(BUSY);
    expect((await explained({ resourceVersion: '0' })).answer).toContain('inferred');
  });

  it('asks for a later page of Secrets, of which it reads only one', async () => {
    const { explained } = await serve(QUIET);
    expect((await explained({ resource: 'secrets' })).answer).toContain('would read 80 keys');
  });

  it("advises a Node's index only if the cache serves the list", async () => {
    const advice = async (isCached: IsCached) =>
      (await (await serve(isCached)).explained()).cheaper.map(({ name }) => name);
    expect(await advice(BUSY)).toContain('indexedField');
    expect(await advice(OLD_ETCD)).not.toContain('indexedField');
  });

  it('ignores the tokens if a flag names another version', async () => {
    const flag = { origin: { kind: 'flag' }, version: '1.30' } as const;
    const { answer } = await (await serve(BUSY, 'v1.34.3', [flag])).explained();
    expect(answer).toContain('(Kubernetes 1.30, default settings) would read 100 keys');
  });
});
