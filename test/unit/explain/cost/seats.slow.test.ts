import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { exactly } from '#common/text/estimatedFigure';
import { estimateCost } from '#explain/cost/estimateCost';
import { asked, PODS, server, WALK } from './support';

/** Seats that real API servers logged with `-v=3`, with the counts and sizes from their metrics. */
const logged = readFileSync(join(import.meta.dirname, 'loggedSeats.tsv'), 'utf8')
  .trim()
  .split(/\r?\n/)
  .slice(1)
  .map((line) => line.split('\t'));

describe('seats', () => {
  it.each([
    ['1.31.4', 237],
    ['1.34.3', 242],
  ])('equal those that kube-apiserver %s logged', (release, count) => {
    const rows = logged.filter(([each]) => each === release);
    const wrong = rows.filter(([, uri = '', level, objects, size, seats]) => {
      const cost = estimateCost(asked(uri), server(release), {
        resourceKeys: Number(objects),
        bytesPerKey: size === '' ? undefined : exactly(Number(size)),
      });
      return cost.seats?.[level === 'exempt' ? 'high' : 'low'] !== Number(seats);
    });
    expect([rows.length, wrong]).toEqual([count, []]);
  });

  const INITIAL = 'pods?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan';

  it.each([
    ['1.30', 'pods?limit=100', {}, 2],
    ['1.30', 'pods?limit=100&resourceVersion=0', {}, 10],
    ['1.30', 'pods?limit=100', { ConsistentListFromCache: true }, 2],
    ['1.31', 'pods?limit=100', { ConsistentListFromCache: false }, 2],
    ['1.32', INITIAL, {}, 10],
    ['1.33', INITIAL, { WatchList: true }, 10],
    ['1.34', 'pods?watch=1', {}, 1],
    ['1.35', 'pods?watch=1', {}, 10],
    ['1.35', 'pods?watch=1', { WatchList: false }, 1],
    ['1.37', 'pods?watch=1&resourceVersion=7', {}, 1],
    ['1.37', 'pods?limit=100', {}, 2],
    ['1.37', 'pods?limit=100', { SizeBasedListCostEstimate: false }, 10],
    ['1.37', 'namespaces/a/pods/b', {}, 1],
  ])('of %s for %s with the gates %j are %i', (version, uri, gates, seats) => {
    expect(estimateCost(asked(uri), server(version, gates), PODS).seats?.likely).toBe(seats);
  });

  it('of a consistent list are those of an etcd list if etcd lacks progress requests', () => {
    const facts = { ...server('1.34'), progress: { answer: false, because: 'etcd is 3.5.9' } };
    const { seats } = estimateCost(asked('pods'), facts, PODS);
    expect(seats).toEqual({ likely: 37, low: 8, high: 40 });
  });

  it('of later pages grow with half of all objects if there is a selector', () => {
    const known = { ...PODS, matches: { kind: 'known', at: [1, 2, 3, 4, 5] } } as const;
    const cost = estimateCost(asked('pods?limit=2&labelSelector=a', WALK), server('1.34'), known);
    const { seats, laterSeats, totalSeats } = cost;
    expect([seats?.likely, laterSeats?.likely, totalSeats?.likely]).toEqual([1, 20, 41]);
  });

  it("are unknown if only a namespace's objects were counted", () => {
    const cost = estimateCost(asked('namespaces/a/pods'), server('1.31'), PODS);
    expect(cost.seats).toBeUndefined();
    expect(cost.rules.seats).toBe('up to 10 seats, one per 100 objects of the resource');
  });
});
