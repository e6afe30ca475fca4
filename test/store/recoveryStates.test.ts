import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock as clock } from '#common/time/clock';
import { openSource } from '#engine/sources/openSource';
import {
  stagedCluster,
  states,
  testRecoveryStates,
  type WritableEtcd,
} from '#test/backups/recoveryStates';
import { saveSnapshot } from '#test/backups/saveSnapshot';
import { etcdMissing, startEtcd } from '#test/etcd/etcdServer';
import { kineMissing, startKine } from '#test/etcd/kineServer';
import { tempFolder } from '#test/tempFolder';

const VERSION = '3.6';
const folder = tempFolder();
const path = join(folder, 'etcd.db');

async function start(kind: 'etcd' | 'snapshot'): Promise<WritableEtcd> {
  const etcd = await startEtcd(VERSION);
  onTestFinished(() => etcd.stop());
  const { writer, url } = etcd;
  const storage = { root: '/registry', encryption: undefined };
  return {
    put: (key, value) => writer.put(key, value),
    delete: (key) => writer.delete(key),
    compact: (revision) => writer.compact(revision),
    async open() {
      if (kind === 'etcd') {
        return openSource({ kind, config: { endpoints: [url] }, ...storage }, { clock });
      }
      await saveSnapshot(url, path);
      const { signal } = new AbortController();
      return openSource({ kind, path, signal, byteBudget: 2 ** 30, ...storage }, { clock });
    },
  };
}

describe.each(['etcd', 'snapshot'] as const)('the states of a recovery from a real %s', (kind) => {
  testRecoveryStates(() => start(kind), etcdMissing(VERSION));
});

it.skipIf(kineMissing())('finds a namespace on kine, with a gap once it terminates', async () => {
  const kine = await startKine();
  onTestFinished(() => kine.stop());
  const { writer, url } = kine;
  const storage = { root: '/registry', encryption: undefined };
  const { put, mark, bind, putVolume, find } = stagedCluster({
    put: (key, value) => writer.put(key, value),
    delete: (key) => writer.delete(key),
    compact: (revision) => writer.compact(revision),
    open: () => openSource({ kind: 'etcd', config: { endpoints: [url] }, ...storage }, { clock }),
  });
  await put('namespaces/shop');
  await putVolume('old', 'Released');
  await bind('new');
  const found = await find();
  expect(states(found)).toEqual(['shop good', 'data good', 'new good']);
  expect(found).toMatchObject({ gaps: [], lacksHistory: true, rivalVolumes: [{ name: 'old' }] });
  await mark('namespaces/shop');
  const terminating = await find();
  expect(states(terminating)).toEqual(states(found));
  expect(terminating.gaps).toEqual([{ kind: 'noHistory' }]);
  await writer.compact(BigInt(await put('configmaps/other/a')));
  expect((await find()).gaps).toContainEqual(expect.objectContaining({ kind: 'compacted' }));
});
