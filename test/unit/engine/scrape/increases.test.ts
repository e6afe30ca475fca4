import { describe, expect, it } from 'vitest';
import { metricsReport } from '#diagnosis/metrics/report';
import type { Scrape } from '#engine/scrape/model';
import { printReport } from '#protocol/reportLayout/printReport';
import { describeMetrics } from '#diagnosis/metrics/output/describeMetrics';
import { DEPLOYMENTS, PODS, read, textOf } from './texts';

const STARTED = 1_700_000_000;

interface At {
  readonly times: number;
  readonly started?: number;
  readonly at?: number;
  readonly instance?: string;
  readonly name?: string;
}

/** A scrape with PODS multiplied by `times`, a process start time and optional timestamps. */
function at({ times, started = STARTED, at: time, instance, name = 'a' }: At): Scrape {
  const pods = {
    ...PODS,
    lists: PODS.lists * times,
    fetched: PODS.fetched * times,
    evaluated: PODS.evaluated * times,
    returned: PODS.returned * times,
    requests: PODS.requests * times,
    seconds: PODS.seconds * times,
  };
  const text = textOf('storage', [pods, DEPLOYMENTS], `process_start_time_seconds ${started}`);
  const labelled =
    instance === undefined
      ? text
      : text
          .replace(/\{/g, `{instance="${instance}",`)
          .replace('seconds 17', `seconds{instance="${instance}"} 17`);
  const timed = time === undefined ? labelled : labelled.replace(/^([^#\n].*)$/gm, `$1 ${time}`);
  return read(timed, name);
}

function between(newer: readonly Scrape[], older: readonly Scrape[], seconds?: number) {
  return metricsReport(newer, older, { sort: 'fetched', byServer: false, top: undefined, seconds });
}

describe('two scrapes', () => {
  it('report the increases, and omit resources that did not change', () => {
    const { etcd, span, seconds, notes } = between([at({ times: 3 })], [at({ times: 1 })]);
    expect(etcd).toMatchObject([{ resource: 'pods', lists: 40, fetched: 508_000 }]);
    expect(etcd).toHaveLength(1);
    expect([span, seconds, notes]).toEqual(['between', undefined, []]);
  });

  it('give rates from their timestamps or from a given interval', () => {
    const timed = between(
      [at({ times: 2, at: 1700000060000 })],
      [at({ times: 1, at: 1700000000000 })],
    );
    expect(timed.seconds).toBe(60);
    expect(printReport(describeMetrics(timed, { isVerbose: true }))).toMatch(
      /LISTS\/S.*FETCHED\/S.*\npods +20 +0\.333 +254,000 +4,233 /,
    );
    const given = between([at({ times: 2 })], [at({ times: 1 })], 10);
    expect([given.seconds, given.notes]).toEqual([10, []]);
  });

  it('get a note when the given interval differs from their timestamps', () => {
    const { notes, seconds } = between(
      [at({ times: 2, at: 1700000060000 })],
      [at({ times: 1, at: 1700000000000 })],
      600,
    );
    expect(seconds).toBe(600);
    expect(notes).toEqual([expect.stringContaining('60 s apart, not 600 s')]);
  });

  it('can be compared across an upgrade', () => {
    const older = read(textOf('resource', [PODS]));
    const newer = read(textOf('storage', [{ ...PODS, lists: 25, fetched: 254_100 }]));
    expect(between([newer], [older]).etcd).toMatchObject([{ lists: 5, fetched: 100 }]);
  });
});

describe('a server that restarted', () => {
  it('is counted from its restart', () => {
    const older = at({ times: 5 });
    const newer = at({ times: 1, started: STARTED + 100 });
    const { etcd, notes } = between([newer], [older]);
    expect(etcd).toMatchObject([{ resource: 'pods', lists: 20 }, { resource: 'deployments.apps' }]);
    expect(notes).toEqual([expect.stringContaining('a restarted between the scrapes (6 of its')]);
  });

  it('does not affect the other servers', () => {
    const older = [at({ times: 5, instance: 'x' }), at({ times: 5, instance: 'y' })];
    const newer = [
      at({ times: 6, instance: 'y' }),
      at({ times: 1, instance: 'x', started: STARTED + 9 }),
    ];
    const { etcd, notes } = between(newer, older);
    expect(etcd[0]).toMatchObject({ lists: 40 });
    expect(notes).toEqual([expect.stringContaining('x restarted')]);
  });
});

describe('servers that were started together', () => {
  it('are paired by the nearest start time, in any order', () => {
    const [first, second] = [STARTED, STARTED + 1.5];
    const older = [
      at({ times: 50, started: second, name: 'b' }),
      at({ times: 1, started: first, name: 'a' }),
    ];
    // The reported start time varies a little between scrapes.
    const newer = [
      at({ times: 2, started: first + 0.7, name: 'a, later' }),
      at({ times: 51, started: second - 0.1, name: 'b, later' }),
    ];
    for (const given of [newer, [...newer].reverse()]) {
      const { etcd, notes } = between(given, older);
      expect([etcd[0]?.lists, notes]).toEqual([2 * PODS.lists, []]);
    }
  });
});

describe('scrapes that do not match', () => {
  it('are rejected when the older one is given as the newer', () => {
    expect(() => between([at({ times: 1 })], [at({ times: 2, name: 'b' })])).toThrow(
      'a is older than b: swap the two scrapes',
    );
    expect(() =>
      between([at({ times: 9, started: STARTED - 5000 })], [at({ times: 1, name: 'b' })]),
    ).not.toThrow();
    expect(() =>
      between([at({ times: 1, started: STARTED - 5000 })], [at({ times: 2, name: 'b' })]),
    ).toThrow('a is older than b');
  });

  it('are rejected when a restart cannot be distinguished from the wrong order', () => {
    const bare = (times: number) => read(textOf('group', [{ ...PODS, lists: times }]));
    expect(() => between([bare(3)], [bare(4)])).toThrow(
      'swap the two scrapes or, if the server restarted in between',
    );
  });

  it('are rejected when the servers cannot be paired', () => {
    const one = [at({ times: 1 })];
    const two = [
      at({ times: 2, started: STARTED + 50, name: 'b' }),
      at({ times: 2, started: STARTED + 90, name: 'c' }),
    ];
    expect(() => between(two, one)).toThrow(
      'cannot match the older scrape (1 server) with the newer one (2 servers)',
    );
  });

  it('get a note for a server that is missing from one', () => {
    const older = [at({ times: 1, instance: 'x' }), at({ times: 1, instance: 'z' })];
    const newer = [at({ times: 2, instance: 'x' })];
    const { etcd, notes } = between(newer, older);
    expect(etcd).toMatchObject([{ lists: 20 }]);
    expect(notes).toEqual(['Skipped z: it is not in the newer scrape.']);
  });
});

describe('a changed clock', () => {
  it('hides the rates but keeps the counts', () => {
    const { seconds, notes, etcd } = between(
      [at({ times: 2, at: 1_699_990_000_000 })],
      [at({ times: 1, at: 1_700_000_000_000 })],
    );
    expect(seconds).toBeUndefined();
    expect(notes).toEqual([
      expect.stringContaining('Rates are not shown: the time in the newer scrape'),
    ]);
    expect(etcd).toMatchObject([{ lists: 20 }]);
  });

  it('may explain a later start time with growing counters', () => {
    const { etcd, notes } = between(
      [at({ times: 2, started: STARTED + 3600 })],
      [at({ times: 1 })],
    );
    expect(etcd).toMatchObject([{ lists: 20 }]);
    expect(notes).toEqual([expect.stringContaining('its clock was changed, or it restarted')]);
  });

  it('may explain an earlier start time, and so may swapped scrapes', () => {
    const { etcd, notes } = between(
      [at({ times: 2, started: STARTED - 3600 })],
      [at({ times: 1 })],
    );
    expect(etcd).toMatchObject([{ lists: 20 }]);
    expect(notes).toEqual([
      expect.stringContaining('its clock was changed, or the scrapes are swapped.'),
    ]);
  });
});
