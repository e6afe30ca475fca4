import { describe, expect, it } from 'vitest';
import { wilson } from '#common/text/countRange';
import { meanOf, shareOf, worthOf } from '#explain/cost/estimateShare';

describe("Wilson's interval", () => {
  // Newcombe (1998), Statistics in Medicine 17, Table I, method 3.
  it.each([
    [81, 263, 0.2553, 0.3662],
    [15, 148, 0.0624, 0.1605],
    [0, 20, 0, 0.1611],
    [1, 29, 0.0061, 0.1718],
  ])('of %i in %i is %f to %f', (matched, objects, low, high) => {
    const found = wilson(matched, objects);
    expect(found.low).toBeCloseTo(low, 4);
    expect(found.high).toBeCloseTo(high, 4);
  });

  it('is 0 to 1 for an empty sample', () => {
    expect(wilson(0, 0)).toMatchObject({ low: 0, high: 1 });
  });
});

/** A seeded random number generator. */
function numbers(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return state / 2 ** 32;
  };
}

it('covers the true share in about 95 % of independent samples', () => {
  const random = numbers(1);
  let covered = 0;
  for (let run = 0; run < 2000; run++) {
    const places = Array.from({ length: 9 }, () => ({
      objects: 100,
      matched: Array.from({ length: 100 }, random).filter((value) => value < 0.05).length,
    }));
    const { low, high } = shareOf(places, 1_000_000).share;
    if (low <= 0.05 && 0.05 <= high) covered++;
  }
  expect(covered).toBeGreaterThan(1860);
});

it('suspects adjacent matches if they are few, or all in one part of the sample', () => {
  const clustered = (...matches: number[]) =>
    shareOf(
      matches.map((matched) => ({ objects: 100, matched })),
      10_000,
    ).clustered;
  expect(clustered(10, 12, 9, 11, 8)).toBe(false);
  expect(clustered(0, 50, 0, 0, 0)).toBe('perhaps');
  expect(clustered(0, 1, 0, 0, 0)).toBe('perhaps');
});

it('lowers the effective sample size when places differ', () => {
  const alike = Array.from({ length: 5 }, () => ({ objects: 100, matched: 10 }));
  expect(worthOf(alike)).toBe(500);
  const [first, ...others] = alike.map((place) => ({ ...place, matched: 0 }));
  expect(worthOf([{ ...first!, matched: 50 }, ...others])).toBeLessThan(5);
});

it('widens the range of the mean size when places differ', () => {
  const alike = [
    { objects: 10, bytes: 1000 },
    { objects: 10, bytes: 1000 },
  ];
  expect(meanOf(alike)).toEqual({ likely: 100, low: 100, high: 100 });
  const { likely, low, high } = meanOf([alike[0]!, { objects: 10, bytes: 3000 }]);
  expect(likely).toBe(200);
  expect(low).toBe(0);
  expect(high).toBeGreaterThan(300);
});
