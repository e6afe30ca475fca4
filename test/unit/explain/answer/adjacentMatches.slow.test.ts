/** Compares measured ranges with the cost of random layouts of workloads, whose Pods are adjacent. */
import { expect, it } from 'vitest';
import { seededRandom } from '#common/collections/seededRandom';
import { indexedKeys, measuredKeys } from '#explain/answer/estimate/estimateSample';
import type { StoredKeys } from '#explain/cost/estimateModel';
import { doubling } from '#explain/cost/estimatePages';
import { pagesReading, toEndReading } from '#explain/cost/readings';
import { bySize } from '#test/testSize';

type Random = (below: number) => number;

const RUNS = bySize(60, 1000);

/** Up to five workloads match. Positions count from 1. */
function randomLayout(random: Random) {
  const keys = 600 + random(2 ** (8 + random(8)));
  const matching = new Set<number>();
  for (let workloads = 1 + random(5); workloads > 0; workloads--) {
    const size = 1 + random(Math.ceil(keys / 2 ** (2 + random(7))));
    const before = random(keys - size + 1);
    for (let i = 1; i <= size; i++) matching.add(before + i);
  }
  const limit = [2, 5, 20, 100, 500][random(5)] ?? 1;
  return { keys, matching, limit };
}

type Layout = ReturnType<typeof randomLayout>;

const counted = ({ keys, matching }: Layout): StoredKeys =>
  indexedKeys({ keys, objects: keys, places: 1, matched: matching.size });

/** Ten objects from each of 50 parts, as on etcd. */
function sampled({ keys, matching }: Layout, random: Random): StoredKeys {
  const places = Array.from({ length: 50 }, (_, part) => {
    const from = Math.floor((part * keys) / 50);
    const size = Math.floor(((part + 1) * keys) / 50) - from;
    const drawn = new Set<number>();
    while (drawn.size < 10) drawn.add(from + 1 + random(size));
    const matched = [...drawn].filter((key) => matching.has(key)).length;
    return { objects: 10, matched, bytes: 10_000, addedBytes: 0, matchedBytes: 0 };
  });
  const cost = { requests: 0, keys: 0, bytes: 0 };
  return measuredKeys({ keys, places, isFair: true, unreadable: 0, cost });
}

it.each([
  ['one list', 'a count', pagesReading, counted, 1],
  ['one list', 'a sample', pagesReading, sampled, 0.93],
  ['a walk', 'a count', toEndReading, counted, 0.93],
  ['a walk', 'a sample', toEndReading, sampled, 0.93],
])('includes the true cost of %s, from %s of the matches', (_, __, read, measure, least) => {
  const random = seededRandom(9173);
  let covered = 0;
  for (let run = 0; run < RUNS; run++) {
    const layout = randomLayout(random);
    const stored = measure(layout, random);
    const at = [...layout.matching].sort((a, b) => a - b);
    const range = read(stored, layout.limit, doubling).cost;
    const real = read({ ...stored, matches: { kind: 'known', at } }, layout.limit, doubling).cost;
    const isCovered = (['requests', 'keys', 'examined', 'returned'] as const).every(
      (name) => range[name]!.low <= real[name]!.likely && real[name]!.likely <= range[name]!.high,
    );
    if (isCovered) covered++;
  }
  expect(covered / RUNS).toBeGreaterThanOrEqual(least);
});
