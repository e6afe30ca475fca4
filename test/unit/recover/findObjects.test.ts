import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/bytes';
import { systemClock as clock } from '#common/clock';
import { findObjects } from '#recover/findObjects';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { openSource } from '#engine/sources/openSource';
import { encodeEnvelope, encodeObjectMeta } from '../../support/encode';
import { stagedCluster, states, testRecoveryStates } from '../../support/recoveryStates';
import { damagedShop } from '../../support/shopSnapshot';

async function startEtcd() {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const { store } = etcd;
  const config = { endpoints: [etcd.endpoint] };
  return {
    store,
    put: (key: string, value: Uint8Array) => store.put(utf8(key), value),
    delete: (key: string) => store.delete(utf8(key)),
    compact: (revision: bigint) => store.compact(revision),
    open: () =>
      openSource({ kind: 'etcd', config, root: '/registry', encryption: undefined }, { clock }),
  };
}

describe('on a live etcd', () => testRecoveryStates(startEtcd));

async function startBusyCluster() {
  const etcd = await startEtcd();
  const cluster = stagedCluster(etcd);
  for (const path of ['namespaces/shop', 'configmaps/shop/kept', 'configmaps/shop/gone'])
    await cluster.put(path);
  await cluster.remove('configmaps/shop/gone');
  etcd.store.putAll(utf8('/busy'), Array<Uint8Array>(6000).fill(utf8('1')));
  return cluster;
}

it('replays nothing for an existing object, and little for a recent deletion', async () => {
  const { find, remove } = await startBusyCluster();
  const query = { resource: 'cm', name: 'kept' };
  expect((await find(query)).cost.replayedRevisions).toBe(0);
  await remove('configmaps/shop/kept');
  expect(await find(query)).toMatchObject({ gaps: [], cost: { replayedRevisions: 500 } });
});

it('reports a search that the user did not allow', async () => {
  const { find } = await startBusyCluster();
  const unsearched = { reason: 'notConfirmed' };
  const query = { resource: 'cm', name: 'gone' };
  expect((await find(query)).gaps).toMatchObject([{ unsearched }, { kind: 'notFound' }]);
  expect((await find({ resource: 'cm' })).gaps).toMatchObject([{ unsearched }]);
  expect(await find()).toMatchObject({ gaps: [], unsearchedEarlier: unsearched });
  expect(states(await find(query, { confirmed: true }))).toEqual(['gone good']);
});

it('asks once for several long searches, and reports progress', async () => {
  const { find } = await startBusyCluster();
  const [ask, onProgress] = [vi.fn(() => Promise.resolve(true)), vi.fn()];
  await find({ namespace: 'unknown' }, { ask, onProgress });
  expect(ask).toHaveBeenCalledOnce();
  expect(onProgress).toHaveBeenCalled();
});

it('replays once for all missing volumes, and once for all deleted claims', async () => {
  const replayed = async (names: string[]) => {
    const { find, put, remove } = await startBusyCluster();
    for (const name of names) {
      const volumes = [{ persistentVolumeClaim: { claimName: name } }];
      await put(
        `persistentvolumeclaims/${name}/${name}`,
        'good',
        {},
        { spec: { volumeName: name } },
      );
      await remove(`persistentvolumeclaims/${name}/${name}`);
      await put(
        `deployments/${name}/web`,
        'good',
        {},
        { spec: { template: { spec: { volumes } } } },
      );
      await remove(`deployments/${name}/web`);
    }
    const { gaps, cost } = await find({ resource: 'deploy', namespace: '' }, { confirmed: true });
    expect(gaps).toHaveLength(names.length);
    return cost.replayedRevisions;
  };
  // Another long replay would add 6,000.
  expect((await replayed(['a', 'b', 'c'])) - (await replayed(['a']))).toBeLessThan(100);
});

it('says that the deletions of claims are unknown, only for a workload with claims', async () => {
  const { find, put } = await startBusyCluster();
  const spec = { volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
  await put('statefulsets/shop/db', 'good', {}, { spec });
  await put('statefulsets/shop/cache');
  const unsearched = async (name: string) =>
    (await find({ resource: 'sts', name })).unsearchedEarlier;
  expect(await unsearched('db')).toMatchObject({ reason: 'notConfirmed' });
  expect(await unsearched('cache')).toBeUndefined();
});

it('stops when it is cancelled', async () => {
  const { find } = await startBusyCluster();
  const abort = new AbortController();
  await expect(
    find({}, { signal: abort.signal, onProgress: () => abort.abort() }),
  ).rejects.toThrow();
});

it('drops a field that only older releases had', async () => {
  const { etcd, find } = stagedCluster(await startEtcd());
  const field = (tag: number[], content: number[]) => [...tag, content.length, ...content];
  // `spec.volumes[0].ephemeral.readOnly: true`
  const volume = field([0x12], field([0xea, 1], [0x10, 1]));
  const meta = field([0x0a], [...encodeObjectMeta({ name: 'a', namespace: 'shop' })]);
  const pod = Uint8Array.from([...meta, ...field([0x12], field([0x0a], volume))]);
  await etcd.put('/registry/pods/shop/a', encodeEnvelope('v1', 'Pod', pod));
  const [object] = (await find({ resource: 'pod', name: 'a' })).objects;
  expect(object?.value).toMatchObject({ spec: { volumes: [{ ephemeral: {} }] } });
  expect(JSON.stringify(object?.value)).not.toContain('x-undecoded');
});

it.each([
  [{ namespace: '' }, { fault: { kind: 'noResource' } }],
  [{ namespace: 'a/b' }, { fault: { kind: 'invalidName' } }],
  [{ resource: 'cm', name: 'a', namespace: '' }, { fault: { kind: 'noNamespace' } }],
  [{ resource: '/registry/pods/' }, { kind: 'unknownResource' }],
])('refuses %j', async (query, error) => {
  await expect(stagedCluster(await startEtcd()).find(query)).rejects.toMatchObject(error);
});

it('reports a damaged snapshot', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-list-recover-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const path = join(folder, 'damaged.db');
  writeFileSync(path, damagedShop());
  const { signal } = new AbortController();
  const file = { path, signal, byteBudget: 2 ** 30, skipsDamage: true };
  const storage = { root: '/registry', encryption: undefined };
  const source = await openSource({ kind: 'snapshot', ...file, ...storage }, { clock });
  onTestFinished(() => source.close());
  const { gaps } = await findObjects(source, { namespace: 'shop' }, { signal, confirmed: false });
  expect(gaps).toContainEqual({ kind: 'damagedFile' });
});

it('converts a named custom resource, also at a revision before its definition was deleted', async () => {
  const { etcd, put, remove, find } = stagedCluster(await startEtcd());
  const path = 'apiextensions.k8s.io/customresourcedefinitions/widgets.example.com';
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'widgets.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'widgets', kind: 'Widget' },
      versions: [
        { name: 'v1', served: false },
        { name: 'v2', served: true, storage: true },
      ],
    },
  };
  await etcd.put(`/registry/${path}`, utf8(JSON.stringify(definition)));
  const revision = BigInt(await put('example.com/widgets/shop/w'));
  await remove('example.com/widgets/shop/w', path);
  expect((await find({ resource: 'widgets', revision })).objects).toMatchObject([
    { isCustom: true, value: { apiVersion: 'example.com/v2' } },
  ]);
});
