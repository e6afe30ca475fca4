import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  doubling,
  naive,
  simulatePages,
  readToEnd,
  MAX_PAGES,
  type EstimatedRange,
  type Pager,
} from '#explain/cost/estimatePages';
import { ALL, at, even, NO_PLACEMENT, together } from '#explain/cost/estimatePlacement';
import { chunksOf, readStream } from '#explain/cost/estimateStream';

const range = (share: number, limit: number, keys = 1_000_000): EstimatedRange => ({
  keys,
  placement: even(share),
  limit,
});

describe('a list with limit 100', () => {
  it('reads 12,700 keys in 7 doubling or 100 fixed pages when 1 % match', () => {
    const read = simulatePages(range(0.01, 100), doubling);
    expect(read.pages.map(({ asked }) => asked)).toEqual([100, 200, 400, 800, 1600, 3200, 6400]);
    expect(read).toMatchObject({ requests: 7, fetched: 12_700, examined: 10_000, returned: 100 });
    expect(simulatePages(range(0.01, 100), naive).requests).toBe(100);
  });

  it('reads 16 doubling pages, or 991 to 1,000 fixed ones, when 0.1 % match', () => {
    const read = simulatePages(range(0.001, 100), doubling);
    expect(read.requests).toBe(16);
    expect(read.pages.slice(7).map(({ asked }) => asked)).toEqual(Array(9).fill(10_000));
    expect(simulatePages(range(0.001, 100), naive).requests).toBe(1000);
    const first = { ...range(0.001, 100), placement: even(0.001, 'first') };
    expect(simulatePages(first, naive).requests).toBe(991);
    const one = { ...range(0.01, 100), placement: even(0.01, 'first') };
    expect(simulatePages(one, naive).requests).toBe(100);
    expect(simulatePages(one, doubling).examined).toBe(9901);
  });

  it('reads one page when all match, and every key when none does', () => {
    const all = simulatePages({ keys: 1000, placement: ALL, limit: 100 }, doubling);
    expect(all).toMatchObject({ requests: 1, fetched: 100, more: true });
    const none = simulatePages({ keys: 1000, placement: NO_PLACEMENT, limit: 100 }, doubling);
    expect(none).toMatchObject({ requests: 4, fetched: 1000, returned: 0, more: false });
  });

  it('reads one empty page when there are no keys', () => {
    const read = simulatePages({ keys: 0, placement: ALL, limit: 100 }, doubling);
    expect(read).toMatchObject({ requests: 1, fetched: 0, more: false });
  });
});

it('keeps a limit above 10,000, and grows a smaller one up to 10,000', () => {
  const sizes = (limit: number) =>
    simulatePages({ keys: 100_000, placement: NO_PLACEMENT, limit }, doubling).pages.map(
      ({ asked }) => asked,
    );
  expect(sizes(25_000)).toEqual([25_000, 25_000, 25_000, 25_000]);
  expect(sizes(7000).slice(0, 3)).toEqual([7000, 10_000, 10_000]);
});

it('estimates very many pages without simulating each', () => {
  const read = simulatePages(range(1e-9, 10, 1e12), naive);
  expect(read.pages).toHaveLength(MAX_PAGES);
  expect(read).toMatchObject({ requests: 1e9, fetched: 1e10, isPartial: false });
  const ended = simulatePages({ keys: 1e12 + 5, placement: NO_PLACEMENT, limit: 10 }, naive);
  expect(ended).toMatchObject({ requests: 1e11 + 1, fetched: 1e12 + 5, largest: 10 });
});

it('marks the result as partial when the page size never settles', () => {
  const restless: Pager = { next: ({ asked }) => (asked === 1 ? 2 : 1), isSettled: () => false };
  const read = simulatePages({ keys: 1e9, placement: NO_PLACEMENT, limit: 1 }, restless);
  expect(read.isPartial).toBe(true);
});

it('continues from the last key examined, so the rest of a page is read again', () => {
  const read = readToEnd({ keys: 1000, placement: even(0.1), limit: 50 }, doubling);
  // 50, 100, 200, 400 keys for the first 500; then the same again.
  expect(read).toMatchObject({ lists: 2, requests: 8, fetched: 1250, returned: 100 });
  const all = readToEnd({ keys: 1000, placement: ALL, limit: 300 }, doubling);
  expect(all).toMatchObject({ lists: 4, requests: 4, fetched: 1000, returned: 1000 });
});

/** The engine's loop, key by key. */
function slow(keys: readonly boolean[], limit: number, pager: Pager) {
  let [at, found, requests, size] = [0, 0, 0, limit];
  let fetched = 0;
  for (;;) {
    const page = keys.slice(at, at + size);
    requests++;
    fetched += page.length;
    let examined = 0;
    for (const isSelected of page) {
      if (found >= limit) break;
      examined++;
      if (isSelected) found++;
    }
    const start = at;
    at += examined;
    const hasMore = start + page.length < keys.length;
    if (found >= limit || !hasMore) {
      return { requests, fetched, examined: at, returned: found, more: at < keys.length };
    }
    const matched = page.filter(Boolean).length;
    size = pager.next({ asked: size, keys: page.length, matched }, { keys: at, matched: found });
  }
}

it('matches a key-by-key simulation, wherever the matches are', async () => {
  const kept = fc.array(fc.boolean(), { maxLength: 400 });
  await fc.assert(
    fc.property(kept, fc.integer({ min: 1, max: 60 }), fc.boolean(), (keys, limit, grows) => {
      const places = keys.flatMap((isSelected, i) => (isSelected ? [i + 1] : []));
      const pager = grows ? doubling : naive;
      const read = simulatePages({ keys: keys.length, placement: at(places), limit }, pager);
      expect(read).toMatchObject(slow(keys, limit, pager));
      expect(read.pages.reduce((sum, page) => sum + page.matched, 0)).toBe(read.returned);
    }),
  );
});

it('keeps nth() and among() consistent for every placement', () => {
  const placements = [even(0.03), even(0.03, 'first'), even(1 / 3), together(17, 40), ALL];
  for (const placement of placements) {
    for (let n = 1; n <= 40; n++) {
      const key = placement.nth(n);
      expect([placement.among(key), placement.among(key - 1)]).toEqual([n, n - 1]);
    }
  }
});

describe('a stream', () => {
  it('starts with 10 keys and doubles until a chunk is half of 1.5 MiB', () => {
    const { sizes, count } = chunksOf(5000, 2048);
    expect(sizes.slice(0, 7)).toEqual([10, 20, 40, 80, 160, 320, 640]);
    expect(sizes.slice(7)).toEqual([640, 640, 640, 640, 640, 530]);
    expect(count).toBe(13);
  });

  it('halves chunks that exceed 3 MiB', () => {
    expect(chunksOf(30, 1024 * 1024).sizes.slice(0, 4)).toEqual([10, 5, 2, 2]);
  });

  it('is one request for the limit, or for all keys', () => {
    const read = readStream({ keys: 5000, placement: ALL, limit: 100 }, 2048);
    expect(read).toMatchObject({ requests: 1, fetched: 100, chunks: 4, more: true });
    expect(readStream({ keys: 5000, placement: ALL, limit: 0 }, undefined).chunks).toBeUndefined();
    expect(chunksOf(0, 2048).count).toBe(1);
  });
});
