/** An interrupted run must fail with the reason. Its partial results never count as a pass. */
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { etcdMissing, startEtcd } from '#test/etcd/etcdServer';
import { tempFolder } from '#test/tempFolder';
import { Cluster } from './cluster';
import { Court, stateOf } from './court';
import { Engine } from './engine';
import { Mismatch, Referee } from './match';
import { Oracle, oracleMissing, RefereeFault } from './oracle';
import type { Outcome } from './outcome';
import { families } from './plans/families';
import { listOf } from './plans/lists';
import type { BadPlan, ClusterPlan } from './plans/plan';
import { playRandom } from './playRandom';

const scratch = tempFolder();

/** Writes a program that answers every request with this line. */
function fakeOracle(name: string, line: string): string {
  const file = join(scratch, name);
  writeFileSync(
    file,
    `#!${process.execPath}
require('node:readline').createInterface({ input: process.stdin }).on('line', () => {
  console.log(${JSON.stringify(line)});
});
`,
  );
  chmodSync(file, 0o755);
  return file;
}

const older = (): string =>
  fakeOracle('older', '{"versions":["k8s.io/apiserver v0.36.1"],"revision":"0"}');

describe.skipIf(oracleMissing() || etcdMissing('3.7'))('a comparison fails', () => {
  it.each(['oracle', 'etcd'] as const)('when the %s dies midway', async (victim) => {
    const court = await Court.open('3.7');
    try {
      let left = 60;
      const listing: Pick<Engine, 'list'> = {
        list: async (...args) => {
          left--;
          if (left === 0 && victim === 'etcd') await court.etcd.kill();
          if (left === 0 && victim === 'oracle') process.kill(court.oracle.pid!, 'SIGKILL');
          return court.engine.list(...args);
        },
      };
      const sides = { oracle: court.oracle, engine: listing };
      const played = playRandom(sides, families.random, { cases: 500, seed: 1 });
      const fault: unknown = await played.catch((error: unknown) => error);
      expect(fault).toBeInstanceOf(RefereeFault);
      expect(String(fault)).toMatch(
        victim === 'etcd' ? /; etcd 3\.7 has ended$/ : /the oracle ended \(SIGKILL\)/,
      );
      expect(left).toBeLessThanOrEqual(0);
    } finally {
      await court.close();
    }
  });

  it('when etcd runs out of space', async () => {
    const court = await Court.open('3.7', 1024 ** 2);
    try {
      const played = playRandom(court, families.random, { cases: 5000, seed: 1 });
      const fault: unknown = await played.catch((error: unknown) => error);
      expect(fault).toBeInstanceOf(RefereeFault);
      expect(String((fault as Error).cause)).toContain('database space exceeded');
    } finally {
      await court.close();
    }
  });
});

describe.skipIf(oracleMissing() || etcdMissing('3.7'))('a comparison notices', () => {
  let court: Court;
  beforeAll(async () => {
    court = await Court.open('3.7');
    return () => court.close();
  });

  const raw = (name: string, bytes: string): BadPlan => ({
    kind: 'bad',
    namespace: 'web',
    name,
    raw: Buffer.from(bytes, 'latin1').toString('base64'),
    damage: { keep: 0, at: 0, xor: 0 },
  });
  const plan: ClusterPlan = {
    root: 'registry',
    resourcePrefix: '/pods',
    writes: [raw('a', 'k8s\0\x0a'), raw('b', '{')],
    steps: [listOf({})],
  };
  /** Runs the plan with our outcomes changed by `change`. */
  const play = (name: string, change: (outcome: Outcome) => Outcome): Promise<void> => {
    const list: Engine['list'] = async (...args) => {
      const answer = await court.engine.list(...args);
      return { ...answer, outcome: change(answer.outcome) };
    };
    return new Cluster(new Referee(court.oracle, { list }), plan, name).play();
  };

  it('that the sides failed at different keys, even if the wording is not compared', async () => {
    await expect(play('same', (outcome) => outcome)).resolves.toBeUndefined();
    const passed = play('passed', (outcome) => ({
      ...outcome,
      failures: outcome.failures.map((key) => key.replace(/a$/, 'b')),
      error: { ...outcome.error!, message: 'unexpected end of JSON input' },
    }));
    await expect(passed).rejects.toThrow(/^ *failures\n/m);
  });

  it('that the metrics differ', async () => {
    const counted = play('counted', (outcome) => ({
      ...outcome,
      metrics: outcome.metrics.map((line) => line.replace(/(?<=fetched.*) 2$/, ' 3')),
    }));
    await expect(counted).rejects.toThrow(/^metrics\n/);
  });
});

describe.skipIf(oracleMissing() || etcdMissing('3.7'))('a comparison stops its etcd', () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });
  const mustBeGone = (endpoint: string): Promise<void> =>
    expect(fetch(`http://${endpoint}/health`)).rejects.toThrow();

  it('when a side fails to start', async () => {
    let endpoint = '';
    vi.spyOn(Engine, 'start').mockImplementation((started) => {
      endpoint = started;
      return Promise.reject(new Error('no engine'));
    });
    await expect(Court.open('3.7')).rejects.toThrow('no engine');
    await mustBeGone(endpoint);
  });

  it('when a side fails to stop', async () => {
    const court = await Court.open('3.7');
    const { engine, etcd } = court;
    const stop = engine.stop.bind(engine);
    vi.spyOn(engine, 'stop').mockImplementation(async () => {
      await stop();
      throw new Error('the engine goes on');
    });
    await expect(court.close()).rejects.toThrow('the engine goes on');
    await mustBeGone(etcd.endpoint);
  });
});

describe.skipIf(etcdMissing('3.7'))('stateOf', () => {
  it('reports a healthy etcd, a hanging one, and one that ran out of space', async () => {
    // Own etcd: the test pauses and kills it.
    const etcd = await startEtcd('3.7');
    try {
      expect(await stateOf(etcd)).toContain('"health":"true"');
      await etcd.pause();
      expect(await stateOf(etcd, 0.25)).toBe(
        'etcd 3.7 does not answer within 0.25 s, but has not ended',
      );
      await etcd.kill();
      const panic = '{"level":"panic","error":"write wal: no space left on device"}';
      const logs = (): string => `{"level":"info"}\n${panic}\n{"level":"info"}`;
      const { endpoint } = etcd;
      expect(await stateOf({ version: '3.7', endpoint, logs })).toBe(
        `etcd 3.7 has ended: ${panic}`,
      );
    } finally {
      await etcd.stop();
    }
  });
});

it.skipIf(oracleMissing())(
  'reports a difference even if the run breaks while shrinking it',
  async () => {
    let lists = 0;
    const oracle = await Oracle.start();
    const fails = (): Promise<never> =>
      Promise.reject(lists++ === 0 ? new Mismatch('they differ') : new RefereeFault('broken'));
    const sides = { oracle, engine: { list: fails } };
    vi.spyOn(Cluster.prototype, 'play').mockImplementation(fails);
    const settings = { cases: 5, seed: 1, folder: scratch };
    await expect(playRandom(sides, families.random, settings)).rejects.toThrow(
      /ours differs from upstream\n {2}they differ/,
    );
    expect(lists).toBeGreaterThan(1);
    vi.restoreAllMocks();
    await oracle.stop();
  },
);

describe('Oracle.start', () => {
  it('names the request that the oracle did not answer', async () => {
    const options = { binary: fakeOracle('mute', ''), patienceMs: 500 };
    writeFileSync(options.binary, `#!${process.execPath}\nprocess.stdin.resume();\n`);
    await expect(Oracle.start(undefined, options)).rejects.toThrow(
      "the oracle did not answer 'versions' within 0.5 s",
    );
  });

  it('rejects an oracle that answers null', async () => {
    const binary = fakeOracle('null', 'null');
    await expect(Oracle.start(undefined, { binary })).rejects.toThrow(
      'what the oracle said is no answer: null',
    );
  });

  it('rejects an oracle that is not built on the pinned version', async () => {
    await expect(Oracle.start(undefined, { binary: older() })).rejects.toThrow(
      /^the oracle is not on k8s\.io\/apiserver v[\d.]+: k8s\.io\/apiserver v0\.36\.1$/,
    );
  });

  it('rejects an oracle that names no version, prints invalid JSON, or exits', async () => {
    const silent = fakeOracle('silent', '{"revision":"0"}');
    await expect(Oracle.start(undefined, { binary: silent })).rejects.toThrow('it names none');
    const garbage = fakeOracle('garbage', 'Segmentation fault');
    await expect(Oracle.start(undefined, { binary: garbage })).rejects.toThrow(RefereeFault);
    await expect(Oracle.start(undefined, { binary: '/bin/false' })).rejects.toThrow(
      /the oracle ended \(1\)/,
    );
  });
});
