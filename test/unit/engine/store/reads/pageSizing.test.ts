import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { doublePageSize } from '#protocol/costs/doublingPages';
import { AdaptivePages } from '#engine/store/reads/adaptivePages';
import type { ListResult, ReadSettings } from '#engine/store/interfaces';
import { scriptedError, scriptedEtcd, scriptedValue } from '#test/etcd/scriptedEtcd';
import { listOptions, testStore } from '#test/lists/testStore';
import type { TestObject } from '#test/objects/testObjects';
import { runs } from '#test/testSize';

const cap = 10_000;

/** The pages and counts of a simulated list. */
interface Taken {
  readonly pages: readonly number[];
  readonly fetched: number;
  readonly examined: number;
  readonly matched: number;
}

type Next = (size: number, seen: { keys: number; matched: number }) => number;

function takenBy(next: Next, matches: readonly boolean[], limit: number): Taken {
  const pages: number[] = [];
  let [size, fetched, examined, matched] = [limit, 0, 0, 0];
  for (;;) {
    pages.push(size);
    fetched = Math.min(matches.length, fetched + size);
    while (examined < fetched && matched < limit) if (matches[examined++] === true) matched++;
    if (matched >= limit || fetched >= matches.length) return { pages, fetched, examined, matched };
    size = next(size, { keys: examined, matched });
  }
}

const byDoubling = (matches: readonly boolean[], limit: number): Taken =>
  takenBy((size) => Number(doublePageSize(BigInt(size))), matches, limit);

function byAdapting(matches: readonly boolean[], limit: number): Taken {
  const pages = new AdaptivePages(limit);
  return takenBy((_, seen) => pages.next(seen), matches, limit);
}

const every = (gap: number, keys = 100_000): boolean[] =>
  Array.from({ length: keys }, (_, i) => i % gap === 0);

/** Runs of keys that all match or all do not, from an even spread to extreme clusters. */
const clustered = fc
  .array(fc.tuple(fc.integer({ min: 1, max: 6000 }), fc.boolean()), { minLength: 1, maxLength: 30 })
  .map((runs) => runs.flatMap(([length, matches]) => Array<boolean>(length).fill(matches)));
const spread = fc
  .record({ gap: fc.integer({ min: 1, max: 400 }), keys: fc.integer({ min: 1, max: 60_000 }) })
  .map(({ gap, keys }) => every(gap, keys));
const random = fc
  .record({
    seed: fc.integer({ min: 1, max: 2 ** 30 }),
    share: fc.double({ min: 0.0005, max: 1, noNaN: true }),
    keys: fc.integer({ min: 1, max: 40_000 }),
  })
  .map(({ seed, share, keys }) => {
    let state = seed;
    return Array.from({ length: keys }, () => {
      state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff;
      return state / 0x7fffffff < share;
    });
  });
const limits = fc.oneof(
  fc.integer({ min: 1, max: 20 }),
  fc.constantFrom(100, 500, 5000, cap - 1),
  fc.integer({ min: 1, max: cap - 1 }),
);

describe('adaptive pages', () => {
  it('take at most one request more than doubling, for any distribution of matches', async () => {
    await fc.assert(
      fc.property(fc.oneof(clustered, spread, random), limits, (matches, limit) => {
        const ours = byAdapting(matches, limit);
        const theirs = byDoubling(matches, limit);
        expect(ours.pages.length).toBeLessThanOrEqual(theirs.pages.length + 1);
        expect(ours.examined).toBe(theirs.examined);
        expect(ours.matched).toBe(theirs.matched);
      }),
      runs(40, 300),
    );
  });

  it('start at the limit, stay within 10,000 keys, and fetch at most five times the keys examined', async () => {
    await fc.assert(
      fc.property(fc.oneof(clustered, spread, random), limits, (matches, limit) => {
        const { pages, fetched, examined } = byAdapting(matches, limit);
        expect(pages[0]).toBe(limit);
        for (const size of pages) {
          expect(Number.isInteger(size)).toBe(true);
          expect(size).toBeGreaterThan(0);
          expect(size).toBeLessThanOrEqual(cap);
        }
        expect(fetched).toBeLessThanOrEqual(5 * examined);
      }),
      runs(40, 300),
    );
  });

  it.each([
    [2, 100, 2, 2],
    [10, 100, 4, 3],
    [100, 100, 7, 4],
    [1000, 100, 16, 13],
    [10, 500, 4, 3],
    [1000, 500, 14, 12],
  ])(
    'with one match in %i keys at limit %i, cut %i requests to %i',
    (gap, limit, doubled, adapted) => {
      const [theirs, ours] = [byDoubling(every(gap), limit), byAdapting(every(gap), limit)];
      expect(theirs.pages).toHaveLength(doubled);
      expect(ours.pages).toHaveLength(adapted);
      expect(ours.fetched).toBeLessThanOrEqual(theirs.fetched);
    },
  );

  it('grow to at most four times the keys seen while nothing matches', () => {
    expect(byAdapting(Array<boolean>(30_000).fill(false), 100).pages).toEqual([
      100, 400, 2000, 10_000, 10_000, 10_000,
    ]);
  });

  it('fall back to doubling when the last page shows clusters', () => {
    const pages = new AdaptivePages(100);
    expect(pages.next({ keys: 100, matched: 0 })).toBe(400);
    // No match in the first page and 50 in the second is not an even spread, so the third page has
    // the size that doubling would use.
    expect(pages.next({ keys: 500, matched: 50 })).toBe(400);
  });
});

const keys = Array.from(
  { length: 3000 },
  (_, i) => `/registry/pods/ns/pod-${String(i).padStart(5, '0')}`,
);

/** Serves pages of `keys`, and records the limit of each request. */
function readerOf(matches: readonly boolean[]) {
  const limitsAsked: number[] = [];
  const all = keys.slice(0, matches.length);
  const { reader } = scriptedEtcd({
    range: ({ key, limit = 0n }) => {
      const start = new TextDecoder().decode(key);
      const from = all.findIndex((one) => one >= start);
      const rest = from < 0 ? [] : all.slice(from);
      limitsAsked.push(Number(limit));
      const kvs = rest
        .slice(0, limit > 0n ? Number(limit) : undefined)
        .map((one, i) => scriptedValue(one, new Map(matches[from + i] ? [['a', 'b']] : [])));
      const more = kvs.length < rest.length;
      const base = { revision: 7n, bytes: 10 * kvs.length, endpoint: 'script:1' };
      return Promise.resolve({ ...base, kvs, count: BigInt(rest.length), more });
    },
    streams: [[scriptedError('unimplemented')]],
  });
  return { reader, limitsAsked };
}

async function listed(matches: readonly boolean[], limit: bigint, settings: ReadSettings) {
  const { reader, limitsAsked } = readerOf(matches);
  const options = listOptions({ key: '/pods/ns', limit, labelSelector: 'a=b', settings });
  const result = await testStore({ etcd: reader }).getList(options);
  return { result, limitsAsked };
}

const answerOf = ({ items, continueToken, resourceVersion }: ListResult<TestObject>) => ({
  items: items.map(({ object }) => object.name),
  continueToken,
  resourceVersion,
});

describe('page sizing', () => {
  it('does not change the result', async () => {
    const small = fc.array(fc.tuple(fc.integer({ min: 1, max: 300 }), fc.boolean()), {
      minLength: 1,
      maxLength: 8,
    });
    await fc.assert(
      fc.property(small, fc.integer({ min: 1, max: 60 }), async (runs, limit) => {
        const matches = runs.flatMap(([length, matched]) => Array<boolean>(length).fill(matched));
        const doubled = await listed(matches, BigInt(limit), {});
        for (const pageSizing of ['fixed', 'adaptive'] as const) {
          const other = await listed(matches, BigInt(limit), { pageSizing });
          expect(answerOf(other.result)).toEqual(answerOf(doubled.result));
        }
      }),
      runs(8, 25),
    );
  });

  it.each([
    [undefined, [10, 20, 40, 80, 160, 320]],
    ['doubling', [10, 20, 40, 80, 160, 320]],
    // The tenth match is the 361st key.
    ['fixed', Array<number>(37).fill(10)],
    // Seven of 250 keys matched: three more at a rate of 7.5 in 251, plus twice that estimate's
    // spread.
    ['adaptive', [10, 40, 200, 236]],
  ] as const)('requests the expected page sizes with %s', async (pageSizing, asked) => {
    const settings = pageSizing === undefined ? {} : { pageSizing };
    const { limitsAsked, result } = await listed(every(40, 2000), 10n, settings);
    expect(result.items).toHaveLength(10);
    expect(limitsAsked).toEqual(asked);
  });

  it('keeps a limit above 10,000 unchanged', async () => {
    for (const pageSizing of ['doubling', 'adaptive'] as const) {
      const { limitsAsked } = await listed(every(2, 3000), 20_000n, { pageSizing });
      expect(limitsAsked).toEqual([20_000]);
    }
  });
});
