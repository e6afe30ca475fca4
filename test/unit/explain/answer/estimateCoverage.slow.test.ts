/**
 * Checks on many random clusters that a range estimated from a sample contains the real cost about
 * 95 % of the time.
 */
import { expect, it } from 'vitest';
import { pagesReading } from '#explain/cost/readings';
import { doubling, simulatePages } from '#explain/cost/estimatePages';
import { at } from '#explain/cost/estimatePlacement';
import { measuredKeys } from '#explain/answer/estimate/estimateSample';
import { bySize } from '#test/testSize';

const KEYS = 20_000;
const PLACES = 50;
const EACH = 10;
const RUNS = bySize(100, 400);

/** A seeded random number generator. */
function numbers(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/** The positions of matching keys, counted from 1. Each run of `clump` keys matches at random. */
function matchesOf(random: () => number, share: number, clump: number): number[] {
  const places: number[] = [];
  for (let from = 1; from <= KEYS; from += clump) {
    if (random() >= share) continue;
    for (let key = from; key < from + clump && key <= KEYS; key++) places.push(key);
  }
  return places;
}

function sampleOf(places: readonly number[], random: () => number) {
  const matching = new Set(places);
  const taken = Array.from({ length: PLACES }, (_, i) => {
    const drawn = Array.from({ length: EACH }, () => Math.ceil(((i + random()) * KEYS) / PLACES));
    const matched = drawn.filter((key) => matching.has(key)).length;
    return { objects: EACH, matched, bytes: EACH * 1000, addedBytes: 0, matchedBytes: 0 };
  });
  const cost = { requests: PLACES, keys: PLACES * EACH, bytes: PLACES * EACH * 1000 };
  return measuredKeys({ keys: KEYS, places: taken, isFair: true, unreadable: 0, cost });
}

it.each([
  [0.2, 100, 1],
  [0.03, 100, 1],
  [0.03, 500, 1],
  [0.01, 20, 1],
  [0.01, 100, 1],
  [0.002, 20, 1],
  [0.05, 100, 10],
  [0.05, 100, 100],
  [0.2, 200, 500],
])('covers the real cost with match rate %f, limit %i and clumps of %i', (share, limit, clump) => {
  const random = numbers(share * 1e6 + limit + clump);
  let covered = 0;
  for (let run = 0; run < RUNS; run++) {
    const places = matchesOf(random, share, clump);
    const { cost } = pagesReading(sampleOf(places, random), limit, doubling);
    const taken = simulatePages({ keys: KEYS, placement: at(places), limit }, doubling);
    const within = (figure: { low: number; high: number }, value: number): boolean =>
      figure.low <= value && value <= figure.high;
    if (within(cost.requests, taken.requests) && within(cost.examined!, taken.examined)) covered++;
  }
  expect(covered / RUNS).toBeGreaterThan(0.93);
});
