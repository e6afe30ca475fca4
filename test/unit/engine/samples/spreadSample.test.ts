import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { compareBytes, prefixEnd, utf8 } from '#common/cluster/bytes';
import { EtcdError } from '#engine/etcd/errors';
import { parseLabelSelector } from '#engine/kube/selectors/index';
import { storedCatalog } from '#engine/lists/targets/catalog';
import { resolveResource } from '#engine/lists/targets/resolveResource';
import { chooseSplitKey, findSplitKeys, type RankedKey } from '#engine/samples/samplePlaces';
import type { SampleShape } from '#engine/samples/sampleRange';
import { spreadSample } from '#engine/samples/spreadSample';
import { bySize } from '#test/testSize';
import { FakeEtcd, pod } from '../../lsp/labelIndexes/support';

const START = utf8('/registry/pods/');
const END = prefixEnd(START);

async function sampled(etcd: FakeEtcd, selector: string, sample: Partial<SampleShape> = {}) {
  const signal = new AbortController().signal;
  const catalog = storedCatalog({ etcd, root: '/registry', signal });
  const lookup = { catalog, root: '/registry', notice: () => undefined };
  const target = await resolveResource('pods', lookup);
  const decoder = target.decoder({ readsFields: true, onNonObject: () => undefined });
  const label = parseLabelSelector(selector);
  return spreadSample({
    etcd,
    decoder,
    predicate: { label, field: undefined },
    start: START,
    end: END,
    signal,
    sample,
  });
}

/** Pods with these names. Every n-th has `app=nginx`. */
function filled(names: readonly string[], every: number, size = 0): FakeEtcd {
  const etcd = new FakeEtcd();
  names.forEach((name, i) => {
    const labels = { app: (i + 1) % every === 0 ? 'nginx' : 'other' };
    etcd.put(`/registry/pods/web/${name}`, pod('web', name, { labels, size }));
  });
  return etcd;
}

const numbered = (count: number, prefix = 'web-7d9f-') =>
  Array.from({ length: count }, (_, i) => `${prefix}${String(i).padStart(6, '0')}`);

describe('a sample of few objects', () => {
  it('returns the position of every match', async () => {
    const etcd = filled(numbered(300), 100);
    const sample = await sampled(etcd, 'app=nginx');
    expect(sample).toMatchObject({ keys: 300, at: [100, 200, 300], unreadable: 0 });
    expect(sample.cost).toMatchObject({ requests: 2, keys: 300 });
  });

  it('is empty when there are no objects', async () => {
    const sample = await sampled(new FakeEtcd(), 'app=nginx');
    expect(sample).toMatchObject({ keys: 0, at: [], places: [] });
  });

  it('counts unreadable objects and continues', async () => {
    const etcd = filled(numbered(30), 10);
    etcd.put('/registry/pods/web/x', utf8('k8s:enc:aescbc:v1:key1:abc'));
    expect(await sampled(etcd, 'app=nginx')).toMatchObject({ keys: 31, unreadable: 1 });
  });
});

describe('a sample of many objects', () => {
  it('is read at up to nine places, and is not fair, if there are too many keys to list', async () => {
    const etcd = filled(numbered(6000), 100);
    const { places, at, cost, keys, isFair } = await sampled(etcd, 'app=nginx', {
      listedKeys: 5999,
    });
    expect(isFair).toBe(false);
    expect(keys).toBe(6000);
    expect(at).toBeUndefined();
    expect(places.length).toBeGreaterThanOrEqual(7);
    const objects = places.reduce((sum, place) => sum + place.objects, 0);
    expect(Math.abs(objects - 500)).toBeLessThan(10);
    expect(cost.requests).toBeLessThanOrEqual(43);
    expect(cost.keys).toBeLessThanOrEqual(objects + 24);
    expect(etcd.requests.every(({ rangeEnd, limit = 0n }) => !rangeEnd || limit > 0n)).toBe(true);
  });

  it('stays within its byte limit when objects are large', async () => {
    const etcd = filled(numbered(bySize(70, 150)), 100, 300_000);
    const { cost, places } = await sampled(etcd, 'app=nginx');
    expect(cost.bytes).toBeLessThan(16.5 * 1024 * 1024);
    expect(places.length).toBeGreaterThan(4);
  });

  it('stays fair if the objects are larger than the first ones suggest', async () => {
    const etcd = filled(numbered(8, 'a-'), 100);
    for (const app of ['b', 'c', 'd', 'nginx']) {
      for (const name of numbered(100, `${app}-`)) {
        etcd.put(`/registry/pods/web/${name}`, pod('web', name, { labels: { app }, size: 5000 }));
      }
    }
    etcd.byteBudget = 1_500_000;
    // The second page is sized by the first, so keep it short.
    const range = etcd.range.bind(etcd);
    etcd.range = (request, options) =>
      range(
        request.keysOnly || (request.limit ?? 0n) < 50n ? request : { ...request, limit: 50n },
        options,
      );
    const { places, isFair } = await sampled(etcd, 'app=nginx');
    const objects = places.reduce((sum, place) => sum + place.objects, 0);
    const matched = places.reduce((sum, place) => sum + place.matched, 0);
    expect(isFair).toBe(true);
    expect(objects).toBeLessThan(400);
    expect(matched / objects).toBeCloseTo(0.25, 1);
  });

  it('stops when aborted', async () => {
    const etcd = filled(numbered(2000), 100);
    etcd.hold();
    const stop = new AbortController();
    const decoder = {
      transform: (value: Uint8Array) => value,
      decode: () => 0,
      attributes: () => ({ labels: new Map(), fields: new Map() }),
    };
    const predicate = { label: undefined, field: undefined };
    const reading = spreadSample({
      etcd,
      decoder,
      predicate,
      start: START,
      end: END,
      signal: stop.signal,
    });
    stop.abort();
    await expect(reading).rejects.toMatchObject({ code: 'cancelled' });
    expect(etcd.requests).toHaveLength(1);
  });
});

describe('findSplitKeys', () => {
  const places = async (names: readonly string[], reads = 24) => {
    const keys = names.map(utf8).sort(compareBytes);
    let asked = 0;
    const ranker = (key: Uint8Array): Promise<RankedKey | undefined> => {
      asked++;
      const rank = keys.findIndex((each) => compareBytes(each, key) >= 0);
      return Promise.resolve(rank < 0 ? undefined : { key: keys[rank]!, rank });
    };
    const wanted = { first: keys[0]!, end: utf8('0'), total: keys.length, places: 9, reads };
    const found = await findSplitKeys(wanted, ranker);
    return { found, asked, keys };
  };

  it.each([
    ['numbers', numbered(5000, '/pods/web/job-')],
    [
      'one large namespace',
      [...numbered(500, '/a/'), ...numbered(4000, '/b/x-'), ...numbered(100, '/c/')],
    ],
    [
      'generated names',
      Array.from(
        { length: 5000 },
        (_, i) => `/web/web-7d-${((i * 2654435761) % 60466176).toString(36).padStart(5, '0')}`,
      ),
    ],
  ])('divides %s into parts of similar size', async (_, names) => {
    const { found, asked } = await places(names);
    expect(asked).toBeLessThanOrEqual(24);
    expect(found.length).toBeGreaterThanOrEqual(7);
    const parts = found.map(({ rank }, i) => (found[i + 1]?.rank ?? names.length) - rank);
    expect(Math.max(...parts)).toBeLessThan(names.length / 3);
  });

  it('returns distinct existing keys with their ranks, in order', async () => {
    const name = fc.string({ minLength: 1, maxLength: 8, unit: 'grapheme' });
    await fc.assert(
      fc.property(fc.uniqueArray(name, { minLength: 1, maxLength: 60 }), async (names) => {
        const { found, asked, keys } = await places(names.map((each) => `/${each}`));
        expect(asked).toBeLessThanOrEqual(24);
        expect(found[0]?.rank).toBe(0);
        const ranks = found.map(({ rank }) => rank);
        expect([...new Set(ranks)].sort((a, b) => a - b)).toEqual(ranks);
        for (const { key, rank } of found) expect(keys[rank]).toEqual(key);
      }),
    );
  });

  it('cuts a part strictly between its ends', async () => {
    const key = fc.uint8Array({ minLength: 0, maxLength: 6 });
    await fc.assert(
      fc.property(key, key, fc.nat(6), (a, b, shared) => {
        const [low, high] = compareBytes(a, b) <= 0 ? [a, b] : [b, a];
        const part = { key: low, rank: 0, next: high, nextRank: 9, shared };
        const cut = chooseSplitKey({ ...part, shared: Math.min(shared, low.length) });
        if (cut === undefined) return;
        expect(compareBytes(low, cut)).toBeLessThan(0);
        expect(compareBytes(cut, high)).toBeLessThan(0);
      }),
    );
  });
});

it('continues at the latest revision after a compaction, and returns no positions', async () => {
  const etcd = filled(numbered(400), 10);
  const compacted = new Set<bigint>();
  const range = etcd.range.bind(etcd);
  etcd.range = async (request, options) => {
    if (compacted.has(request.revision ?? 0n)) {
      throw new EtcdError({ code: 'compacted', message: 'compacted', endpoint: 'a:1' });
    }
    const reply = await range(request, options);
    if (request.revision === 0n) compacted.add(reply.revision);
    return request.revision === 0n && etcd.requests.length > 1
      ? { ...reply, revision: reply.revision + 1n }
      : reply;
  };
  const sample = await sampled(etcd, 'app=nginx');
  expect(sample.keys).toBe(400);
  expect(sample).not.toHaveProperty('at');
  expect(sample.places.reduce((sum, { matched }) => sum + matched, 0)).toBe(40);
});
