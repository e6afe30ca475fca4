import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { systemClock as clock } from '#common/time/clock';
import { MAX_UNASKED_REPLAY } from '#protocol/reports/history';
import { findObjects } from '#recover/findObjects';
import type { FoundObjects } from '#recover/found';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { etcdSource } from '#engine/sources/etcdSource';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { openSource } from '#engine/sources/openSource';
import { stagedCluster, states, testRecoveryStates } from '#test/backups/recoveryStates';
import { damagedShop } from '#test/backups/shopSnapshot';
import { overriding } from '#test/etcd/readerOverride';
import { encodeEnvelope, encodeObjectMeta } from '#test/objects/encode';
import { tempFolder } from '#test/tempFolder';
import { damagedPod } from '../support/damagedPod';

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

const earlierNames = ({ deletedEarlier }: FoundObjects) => deletedEarlier.map(({ name }) => name);

async function startBusyCluster() {
  const etcd = await startEtcd();
  const cluster = stagedCluster(etcd);
  for (const path of ['namespaces/shop', 'configmaps/shop/kept', 'configmaps/shop/gone']) {
    await cluster.put(path);
  }
  await cluster.remove('configmaps/shop/gone');
  etcd.store.putAll(utf8('/busy'), Array<Uint8Array>(6000).fill(utf8('1')));
  return cluster;
}

it('finds a recent deletion within one limit for all its unasked searches', async () => {
  const { find, remove } = await startBusyCluster();
  const query = { resource: 'cm', name: 'kept' };
  await remove('configmaps/shop/kept');
  const { objects, gaps, cost } = await find(query);
  expect([objects.length, gaps]).toEqual([1, []]);
  expect(cost.replayedRevisions).toBeLessThanOrEqual(MAX_UNASKED_REPLAY);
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

describe('with consent', () => {
  /** Deletes a Secret, and then writes below the root, as in a real cluster, or outside it. */
  async function startAfter(writes: number, busy = '/registry/leases/a') {
    const etcd = await startEtcd();
    const cluster = stagedCluster(etcd);
    for (const path of ['namespaces/shop', 'secrets/shop/db']) await cluster.put(path);
    await cluster.remove('secrets/shop/db');
    for (let n = 0; n < writes / 100; n++) {
      etcd.store.putAll(utf8(`${busy}/${n}`), Array<Uint8Array>(100).fill(utf8('1')));
    }
    return cluster;
  }
  const [query, confirmed] = [{ resource: 'secret', name: 'db' }, { confirmed: true }];

  it('finds a replaced object in one pass over a long history', async () => {
    const { find, put } = await startAfter(12_000);
    const deleted = await find(query, confirmed);
    expect(states(deleted)).toEqual(['db good']);
    // The search for other deletions stops before the rereads that would pass the limit.
    expect(deleted.cost.replayedRevisions).toBe(12_003 + 15_000);
    expect(deleted.otherDeletions?.unsearched?.reason).toBe('tooMany');

    await put('secrets/shop/db', 'new');
    expect(await find(query, confirmed)).toMatchObject({
      gaps: [{ kind: 'namesakes' }],
      cost: { replayedRevisions: 12_004 },
    });
  });

  it('searches all of a root that has few of the writes', async () => {
    const { find } = await startAfter(12_000, '/other');
    expect(earlierNames(await find({}, confirmed))).toEqual(['db']);
  });

  it('replays a short history once for all searches', async () => {
    const { find } = await startAfter(100);
    expect((await find(query, confirmed)).cost.replayedRevisions).toBe(103);
  });

  it('asks before it replays a part, and then replays once', async () => {
    const { find } = await startAfter(6000, '/other');
    const { cost } = await find({}, { ask: () => Promise.resolve(true) });
    expect(cost.replayedRevisions).toBe(6003);
  });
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

it('reports a damaged snapshot, and its time', async () => {
  const folder = tempFolder();
  const path = join(folder, 'damaged.db');
  writeFileSync(path, damagedShop());
  const { signal } = new AbortController();
  const file = { path, signal, byteBudget: 2 ** 30, skipsDamage: true };
  const storage = { root: '/registry', encryption: undefined };
  const source = await openSource({ kind: 'snapshot', ...file, ...storage }, { clock });
  onTestFinished(() => source.close());
  const find = (revision?: bigint) =>
    findObjects(source, { namespace: 'shop', revision }, { signal, confirmed: false });
  const { gaps, writtenAt, oldestRevision } = await find();
  expect(gaps).toContainEqual({ kind: 'damagedFile' });
  expect(writtenAt).toBeGreaterThan(0);
  expect((await find(0n)).writtenAt).toBe(writtenAt);
  expect((await find(BigInt(oldestRevision))).writtenAt).not.toBe(writtenAt);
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
  await put('namespaces/shop');
  const revision = BigInt(await put('example.com/widgets/shop/w'));
  await remove('example.com/widgets/shop/w', path, 'namespaces/shop');
  expect((await find({ resource: 'widgets', revision })).objects).toMatchObject([
    { isCustom: true, value: { apiVersion: 'example.com/v2' } },
    { kind: 'Namespace', value: { apiVersion: 'v1' } },
  ]);
});

it('reads no history for a name that is no resource', async () => {
  const { find } = stagedCluster(await startEtcd());
  const onProgress = vi.fn();
  await expect(find({ resource: 'typo' }, { onProgress })).rejects.toThrow('there is no resource');
  expect(onProgress).not.toHaveBeenCalled();
});

it('says that an object keeps its version, only if the user named another', async () => {
  const { etcd, put, find } = stagedCluster(await startEtcd());
  await etcd.put('/registry/cronjobs/shop/broken', utf8('{"kind'));
  await put('cronjobs/shop/new', 'good', {}, { apiVersion: 'batch/v1' });
  const notice = vi.fn();
  for (const resource of ['cronjobs', 'cronjobs.v1.batch', 'cronjobs.v1beta1.batch']) {
    await find({ resource }, { notice });
  }
  expect(notice.mock.calls).toEqual([
    [{ kind: 'unconverted', shown: 'batch/v1', wanted: 'batch/v1beta1' }],
  ]);
});

it('lists the volumes only if it prints a claim', async () => {
  const requests = async (count: number) => {
    const { put, putVolume, find } = stagedCluster(await startEtcd());
    await put('configmaps/shop/a');
    for (let i = 0; i < count; i++) await putVolume(`disk-${i}`, 'Released');
    return (await find({ resource: 'cm', name: 'a' })).cost.requests;
  };
  expect(await requests(20)).toBe(await requests(1));
});

describe('on kine', () => {
  /** A read of one key at a revision before `hidden.before` finds nothing, and does not fail. */
  async function startKine(hidden = { before: 0n }) {
    const etcd = await startEtcd();
    const asKine = (reader: EtcdReader): EtcdReader =>
      overriding(reader, {
        status: async (...args) => ({ ...(await reader.status(...args)), isKine: true }),
        async range(request, options) {
          const reply = await reader.range(request, options);
          const isHidden = !!request.revision && request.revision < hidden.before;
          return isHidden && !request.rangeEnd ? { ...reply, kvs: [] } : reply;
        },
      });
    const open = async () => {
      const access = (await etcd.open()).etcd;
      return etcdSource({ ...access, reader: asKine(access.reader) });
    };
    const cluster = stagedCluster({ ...etcd, open });
    for (const path of ['namespaces/shop', 'configmaps/shop/a']) await cluster.put(path);
    return cluster;
  }

  it('finds a namespace that exists, and reports a gap for a terminating one', async () => {
    const { find, mark } = await startKine();
    const found = await find();
    expect(states(found)).toEqual(['shop good', 'a good']);
    expect(found).toMatchObject({ gaps: [], lacksHistory: true });
    await mark('namespaces/shop');
    const terminating = await find();
    expect(states(terminating)).toEqual(['shop good', 'a good']);
    expect(terminating.gaps).toEqual([{ kind: 'noHistory' }]);
  });

  it('reports a gap if the state before the deletion is compacted', async () => {
    const hidden = { before: 0n };
    const { find, mark } = await startKine(hidden);
    hidden.before = BigInt(await mark('namespaces/shop'));
    expect((await find()).gaps).toMatchObject([{ kind: 'compacted', name: 'shop' }]);
  });

  it('reports a gap for a whole resource, and refuses a deleted object', async () => {
    const { find } = await startKine();
    expect((await find({ resource: 'cm' })).gaps).toEqual([{ kind: 'noHistory' }]);
    expect(await find({ resource: 'cm', name: 'a' })).toMatchObject({
      gaps: [],
      lacksHistory: true,
    });
    for (const query of [{ resource: 'cm', name: 'gone' }, { namespace: 'gone' }]) {
      await expect(find(query)).rejects.toThrow('this server is kine');
    }
  });
});

it('gives no manifest for an object that is damaged inside', async () => {
  const { etcd, find } = stagedCluster(await startEtcd());
  await etcd.put('/registry/pods/shop/torn', damagedPod());
  const [object] = (await find({ resource: 'pod', name: 'torn' })).objects;
  expect(object).toMatchObject({ value: undefined, unreadable: 'damaged' });
});

it('reads the values of a resource once', async () => {
  const etcd = await startEtcd();
  const { put, mark, find } = stagedCluster(etcd);
  const data = { data: { text: 'x'.repeat(100_000) } };
  await put('namespaces/shop');
  for (const name of ['a', 'b']) await put(`configmaps/shop/${name}`, 'good', {}, data);
  await put('configmaps/shop/held');
  await mark('configmaps/shop/held');

  // Otherwise the search for deletions would replay these writes.
  etcd.compact(etcd.store.revision - 1n);
  const { held, cost } = await find({ resource: 'cm' });
  expect(held).toMatchObject([{ name: 'held' }]);
  expect(cost.bytes).toBeGreaterThan(200_000);
  expect(cost.bytes).toBeLessThan(300_000);
});
