import { describe, expect, it } from 'vitest';
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { EtcdError } from '#engine/etcd/errors';
import type { RangeRequest } from '#engine/etcd/interfaces';
import { UsageTotals } from '#engine/sources/usage/cause/totals';
import { distinctFamilies } from '#engine/sources/usage/cause/summarize';
import { findDoubts } from '#diagnosis/usage/findDoubts';
import { fitIntoSpace, measureUsage } from '#engine/sources/usage/measureUsage';
import { familyName, totalOf, type ResourceUsage } from '#protocol/reports/etcdUsage';
import { chooseBudget } from '#engine/sources/usage/readBudget';
import { readSizes, type RangeVisitor } from '#engine/sources/usage/readSizes';
import { PinnedReader } from '#engine/sources/usage/readers';
import { bySize } from '#test/testSize';
import { randomLayout, readerOf, trueBytes, type Layout } from './layouts';

const MB = 1_000_000;
const { signal } = new AbortController();
const onProgress = (): void => undefined;
const BUDGET = { wholeBytes: 64 * MB, sampleObjects: 1000, sampleBytes: 16 * MB };
const SECRETS = { start: utf8('/registry/secrets/'), end: utf8('/registry/secrets0') };

const measure = (layout: Layout, inUseBytes: number) => {
  const etcd = readerOf(layout, inUseBytes);
  return measureUsage({ etcd, root: '/registry', signal, isExact: false, onProgress });
};

const sample = (
  layout: Layout,
  visitor: RangeVisitor = { onKey: onProgress, onValue: onProgress },
) => {
  const range = { ...SECRETS, etcd: readerOf(layout, 0), namespaced: true };
  return readSizes({ ...range, signal, visitor, onProgress }, BUDGET);
};

/** Each family is the start of its keys, their number and their size. */
const layoutOf = (...families: (readonly [string, number, number])[]): Layout =>
  new Map(
    families.flatMap(([start, count, size]) =>
      Array.from({ length: count }, (_, i) => [`/registry/secrets/${start}${i}`, size] as const),
    ),
  );

describe('a sample', () => {
  it('has the truth within its margin nine times in ten', { timeout: 60_000 }, async () => {
    const hits: boolean[] = [];
    for (let seed = 0; hits.length < bySize(10, 30); seed++) {
      const layout = randomLayout(seed, 4000);
      const { bytes, marginBytes } = await sample(layout);
      if (marginBytes > 0) hits.push(Math.abs(bytes - trueBytes(layout)) <= marginBytes);
    }
    expect(hits.filter(Boolean).length).toBeGreaterThanOrEqual(bySize(9, 27));
  });

  it.each([
    ['many objects with one name prefix', ['web/noisy.17f', 8000, 12_000]],
    ['a few large objects in a namespace of their own', ['zoo/x', 3, MB]],
    ['a few large objects with similar names', ['web/model-', 12, MB]],
  ] as const)('finds %s', async (_, family) => {
    const layout = layoutOf(['web/app-', 20_000, 5000], family);
    const { bytes, marginBytes, largestBytes } = await sample(layout);
    expect(marginBytes).toBeGreaterThan(0);
    expect(marginBytes / bytes).toBeLessThan(0.1);
    expect(bytes / trueBytes(layout)).toBeCloseTo(1, 2);
    expect(largestBytes).toBeGreaterThan(family[2]);
  });

  it('shows every key in order, and each value once with its weight', async () => {
    const layout = layoutOf(['a/app-', 9000, 9000], ['a/x', 30, 50], ['b/job-', 900, 20_000]);
    const [keys, values]: [string[], string[]] = [[], []];
    let weights = 0;
    const { namespaces } = await sample(layout, {
      onKey: ({ key }) => keys.push(utf8Lossy(key)),
      onValue: ({ key }, weight) => {
        values.push(utf8Lossy(key));
        weights += weight;
      },
    });
    expect(keys).toEqual([...layout.keys()].sort());
    expect(new Set(values).size).toBe(values.length);
    expect(values.length).toBeLessThan(1200);
    expect(weights).toBeCloseTo(layout.size);
    expect(namespaces).toMatchObject([
      { namespace: 'a', keys: 9030 },
      { namespace: 'b', keys: 900 },
    ]);
  });
});

describe('usage', () => {
  it('reads a small resource of a large database whole', async () => {
    const layout = layoutOf(['web/app-', 500, 1000], ['web/big', 12, MB]);
    const { isExact, total } = await measure(layout, 2000 * MB);
    expect([isExact, total.bytes]).toEqual([true, trueBytes(layout)]);
  });

  it('reads a small part of a large resource', async () => {
    const { isExact, cost } = await measure(layoutOf(['web/app-', 20_000, 50_000]), 1100 * MB);
    expect(isExact).toBe(false);
    expect(cost.bytes).toBeLessThan(35 * MB);
    expect(cost.requests).toBeLessThan(1100);
  });

  it('bounds a page of huge objects that follow many small ones', async () => {
    const layout = layoutOf(['a/app-', 3000, 500], ['b/big-', 200, MB]);
    const whole = readerOf(layout, 230 * MB);
    const replies: number[] = [];
    const range = async (request: RangeRequest) => {
      const reply = await whole.range(request);
      replies.push(reply.bytes);
      return reply;
    };
    const progress: number[] = [];
    const { isExact, cost } = await measureUsage({
      etcd: { ...whole, range },
      root: '/registry',
      signal,
      isExact: false,
      onProgress: (_resource, _keys, readBytes) => progress.push(readBytes),
    });
    const [largest, second] = replies.sort((a, b) => b - a);
    expect(isExact).toBe(true);
    expect(largest).toBeLessThan(101 * MB);
    expect(second).toBeLessThan(5 * MB);
    expect(progress.at(-1)).toBe(cost.bytes);
  });

  it('reads a resource whole only within what is left of 256 MB', () => {
    const wholeBytes = (read: number) => chooseBudget([], read * MB)?.wholeBytes;
    expect([0, 220, 250].map(wholeBytes)).toEqual([64 * MB, 36 * MB, 4 * MB]);
  });

  it('names no family after one sampled value', () => {
    const totals = new UsageTotals('/registry');
    const add = (name: string, weight: number): void => {
      const numbers = { createRevision: 2n, modRevision: 2n, version: 1n, lease: 0n };
      const key = utf8(`/registry/secrets/a/${name}`);
      totals.addObject({ key, value: new Uint8Array(1000), ...numbers }, weight);
    };
    add('alone-1', 45);
    for (const name of ['first-1', 'first-2', 'first-3']) add(name, 1);
    const families = distinctFamilies(totals);
    // The sample may have missed more of these.
    expect(families.map((each) => [familyName(each.origin), totals.isSampled(each)])).toEqual([
      ['named first-*', true],
    ]);
  });

  it('reads at one revision until etcd compacts it', async () => {
    const asked: (bigint | undefined)[] = [];
    let [latest, compacted] = [5n, 0n];
    const range = ({ revision }: RangeRequest) => {
      asked.push(revision);
      if (revision !== undefined && revision < compacted) {
        return Promise.reject(new EtcdError({ code: 'compacted', message: '', endpoint: '' }));
      }
      const reply = { kvs: [], count: 0n, more: false, bytes: 0, endpoint: '' };
      return Promise.resolve({ ...reply, revision: latest++ });
    };
    const pinned = new PinnedReader({ range });
    for (compacted of [0n, 0n, 6n, 6n]) await pinned.range({ key: SECRETS.start });
    expect(asked).toEqual([undefined, 5n, 5n, undefined, 7n]);
  });
});

describe('the check of estimates', () => {
  const row = (resource: string, megabytes: number, margin: number): ResourceUsage => {
    const figures = { keys: 1000, bytes: megabytes * MB, marginBytes: margin * MB };
    return { resource, prefix: '', namespaced: false, namespaces: [], largestBytes: 0, ...figures };
  };
  const using = (megabytes: number) => {
    const sizes = { sizeBytes: 900 * MB, inUseBytes: megabytes * MB };
    return [{ endpoint: 'a', ...sizes, quotaBytes: undefined, oldBytes: undefined }];
  };
  const doubts = (resources: ResourceUsage[], inUse: number, history = 0) =>
    findDoubts({ total: totalOf(resources), resources, databases: using(inUse) }, history * MB);

  it('lowers estimates to the space in use, and leaves exact sizes', () => {
    const rows = [row('secrets', 300, 600), row('pods', 20, 0)];
    expect(fitIntoSpace(rows, using(100))).toEqual([row('secrets', 80, 80), rows[1]]);
    expect(fitIntoSpace(rows, using(400))).toEqual([row('secrets', 300, 300), rows[1]]);
    expect(fitIntoSpace(rows, using(900))).toEqual(rows);
    expect(fitIntoSpace(rows, using(0))).toEqual(rows);
  });

  it('suspects huge objects where history does not explain the space in use', () => {
    const rows = [row('secrets', 100, 5)];
    expect(doubts(rows, 200)[0]).toMatch(/^About 84.0 MB .* a few huge objects/);
    expect(doubts(rows, 126)).toMatchObject([expect.stringContaining('is unexplained')]);
    expect(doubts(rows, 200, 70)).toEqual([]);
    expect(doubts([row('secrets', 100, 0)], 200)).toEqual([]);
  });

  it('says when margins are too wide to rank by', () => {
    expect(doubts([row('secrets', 100, 60), row('pods', 20, 0)], 130)).toMatchObject([
      'The sample is too uncertain to rank secrets (100.0 MB ± 60 %).',
    ]);
    expect(doubts([row('secrets', 100, 9), row('pods', 95, 0)], 210)).toMatchObject([
      expect.stringContaining('cannot tell whether secrets'),
    ]);
    expect(doubts([row('secrets', 100, 9), row('pods', 80, 0)], 200)).toEqual([]);
  });
});
