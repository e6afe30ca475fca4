/** Which states `findObjects` must choose. The same cases run on a live etcd and on a snapshot. */
import { expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { textAt } from '#engine/lists/targets/jsonFields';
import { findObjects } from '#recover/findObjects';
import type { FoundObjects, RecoveryQuery } from '#recover/found';
import type { Source } from '#engine/sources/source';
import { encodeEnvelope, encodeObjectMeta } from '../objects/encode';

export interface WritableEtcd {
  put(key: string, value: Uint8Array): Promise<bigint> | bigint;
  delete(key: string): unknown;
  compact(revision: bigint): unknown;
  /** Reads all that was written so far. */
  open(): Promise<Source>;
}

const TYPES: Record<string, string> = {
  namespaces: 'v1 Namespace',
  configmaps: 'v1 ConfigMap',
  secrets: 'v1 Secret',
  events: 'v1 Event',
  pods: 'v1 Pod',
  serviceaccounts: 'v1 ServiceAccount',
  persistentvolumeclaims: 'v1 PersistentVolumeClaim',
  persistentvolumes: 'v1 PersistentVolume',
  deployments: 'apps/v1 Deployment',
  statefulsets: 'apps/v1 StatefulSet',
  jobs: 'batch/v1 Job',
  cronjobs: 'batch/v1beta1 CronJob',
  horizontalpodautoscalers: 'autoscaling/v2 HorizontalPodAutoscaler',
  'example.com': 'example.com/v1 Widget',
  'apiextensions.k8s.io': 'apiextensions.k8s.io/v1 CustomResourceDefinition',
};
const NAMESPACE = 'namespaces/shop';
const CLAIM = 'persistentvolumeclaims/shop/data';
const VOLUME = 'persistentvolumes/disk';
const DELETING = { deletionTimestamp: '2024-01-01T00:00:00Z' };
const OWNED = { ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet' }] };
const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];

/** Each object has a label `state`, which shows the write that was chosen. */
export function stagedCluster(etcd: WritableEtcd) {
  const put = async (path: string, state = 'good', more: object = {}, rest: object = {}) => {
    const parts = path.split('/');
    const [apiVersion, kind] = (TYPES[parts[0] ?? ''] ?? '').split(' ');
    const namespace = parts.length > 2 ? parts.at(-2) : undefined;
    const metadata = { name: parts.at(-1), namespace, labels: { state }, ...more };
    const json = JSON.stringify({ apiVersion, kind, metadata, ...rest });
    return Number(await etcd.put(`/registry/${path}`, utf8(json)));
  };
  const mark = (path: string) => put(path, 'deleting', DELETING);
  const remove = async (...paths: string[]) => {
    for (const path of paths) await etcd.delete(`/registry/${path}`);
  };
  const putStorage = async () => {
    await put(VOLUME);
    return put(CLAIM, 'good', {}, { spec: { volumeName: 'disk' } });
  };
  const putVolume = (name: string, phase: string, claim = 'data', namespace = 'shop') => {
    const spec = { claimRef: { namespace, name: claim } };
    return put(`persistentvolumes/${name}`, 'good', {}, { spec, status: { phase } });
  };
  const bind = async (volumeName: string) => {
    await putVolume(volumeName, 'Bound');
    return put(CLAIM, 'good', {}, { spec: { volumeName } });
  };
  const find = async (query: Partial<RecoveryQuery> = {}, options = {}) => {
    const source = await etcd.open();
    const all = { signal: new AbortController().signal, confirmed: false, ...options };
    return findObjects(source, { namespace: 'shop', ...query }, all).finally(() => source.close());
  };
  return { etcd, put, mark, remove, putStorage, putVolume, bind, find };
}

export const states = ({ objects }: FoundObjects): string[] =>
  objects.map(({ name, value }) => `${name} ${textAt(value, 'metadata', 'labels', 'state')}`);

const earlier = ({ deletedEarlier }: FoundObjects) =>
  deletedEarlier.map(({ name, revision }) => [name, revision]);

const rivals = ({ rivalVolumes }: FoundObjects) =>
  rivalVolumes.map(({ name, phase, claimVolume }) => [name, phase, claimVolume]);

export function testRecoveryStates(startEtcd: () => Promise<WritableEtcd>, skip = false): void {
  const test = (title: string, run: (cluster: ReturnType<typeof stagedCluster>) => Promise<void>) =>
    it.skipIf(skip)(title, async () => run(stagedCluster(await startEtcd())));

  test('finds an existing object as it is, and a deleted one before its deletion began', async (c) => {
    const query = { resource: 'cm', name: 'a' };
    await c.put('configmaps/shop/a', 'old');
    const revision = await c.put('configmaps/shop/a');
    const check = async () => {
      const found = await c.find(query);
      expect([states(found), found.gaps]).toEqual([['a good'], []]);
      expect(found.objects[0]).toMatchObject({ kind: 'ConfigMap', revision });
    };
    await check();
    await c.mark('configmaps/shop/a');
    await c.mark('configmaps/shop/a');
    await check();
    await c.remove('configmaps/shop/a');
    await check();
    const old = await c.find({ ...query, revision: BigInt(revision - 1) });
    expect(states(old)).toEqual(['a old']);
  });

  test('chooses none of several objects of one name, unless their content is the same', async (c) => {
    const [path, query] = ['secrets/shop/db', { resource: 'secret', name: 'db' }];
    const choices = async () => {
      const found = await c.find(query);
      const gap = found.gaps.find((each) => each.kind === 'namesakes');
      return (
        gap?.namesakes.map(({ revision, isDeleted }) => [revision, isDeleted]) ?? states(found)
      );
    };
    await c.put(path, 'old', { uid: '1' });
    await c.remove(path);
    const old = await c.put(path, 'old', { uid: '2' });
    expect(await choices()).toEqual(['db old']);

    await c.mark(path);
    await c.remove(path);
    const made = await c.put(path, 'new');
    const earlierOnes = [old, old - 2].map((revision) => [revision, true]);
    expect(await choices()).toEqual([[made, false], ...earlierOnes]);
    expect(states(await c.find(query))).toEqual([]);
    expect(states(await c.find({ ...query, revision: BigInt(old) }))).toEqual(['db old']);
    expect(states(await c.find({ ...query, revision: BigInt(made) }))).toEqual(['db new']);

    await c.remove(path);
    expect(await choices()).toEqual([[made, true], ...earlierOnes]);
  });

  test('finds the namesakes of an object outside namespaces', async (c) => {
    await c.put(VOLUME, 'old');
    await c.remove(VOLUME);
    await c.put(VOLUME, 'new');
    expect((await c.find({ resource: 'pv', name: 'disk' })).gaps).toMatchObject([
      { kind: 'namesakes' },
    ]);
  });

  const rollout = (number: string) => ({
    annotations: { 'deployment.kubernetes.io/revision': number },
  });
  const finished = { status: { conditions: [{ type: 'Complete', status: 'True' }] } };

  test('ignores a namesake that had finished, or differs only in what the cluster wrote', async (c) => {
    await c.put(NAMESPACE);
    await c.put('deployments/shop/a', 'good', rollout('7'), { status: { replicas: 3 } });
    await c.put('jobs/shop/a', 'old', {}, finished);
    await c.remove('deployments/shop/a', 'jobs/shop/a');
    await c.put('deployments/shop/a', 'good', rollout('1'));
    await c.put('jobs/shop/a');
    for (const resource of ['deploy', 'job']) {
      expect(states(await c.find({ resource, name: 'a' }))).toEqual(['a good']);
    }
    expect(earlier(await c.find())).toEqual([]);
  });

  test('finds the first state of an object that was being deleted from the start', async (c) => {
    const revision = await c.mark('configmaps/shop/a');
    await c.mark('configmaps/shop/a');
    const found = await c.find({ resource: 'cm', name: 'a' });
    expect([states(found), found.objects[0]?.revision]).toEqual([['a deleting'], revision]);
  });

  test('finds the existing and the last deleted objects of a resource', async (c) => {
    for (const state of ['old', 'good']) {
      for (const name of ['a', 'b']) await c.put(`configmaps/shop/${name}`, state);
      await c.remove('configmaps/shop/a', 'configmaps/shop/b');
    }
    const revision = BigInt(await c.put('configmaps/shop/a', 'new'));
    await c.put('configmaps/shop-2/c');
    const found = await c.find({ resource: 'cm' });
    expect(states(found)).toEqual(['a new', 'b good']);
    const replaced = found.deletedEarlier.filter(({ isReplaced }) => isReplaced);
    expect(replaced.map(({ name }) => name)).toEqual(['a', 'b']);
    const pinned = await c.find({ resource: 'cm', revision });
    expect([states(pinned), pinned.deletedEarlier[0]?.name]).toEqual([['a new'], 'b']);
  });

  test('reads a namespace as one state from before its deletion', async (c) => {
    await c.put(NAMESPACE);
    await c.put('configmaps/other/b');
    await c.put('example.com/widgets/shop/w');
    await c.put('configmaps/shop/a');
    const revision = await c.putStorage();
    const check = async () => {
      const found = await c.find();
      expect(states(found)).toEqual(['shop good', 'a good', 'w good', 'data good', 'disk good']);
      expect(found).toMatchObject({ gaps: [], deletedEarlier: [], revision });
      expect(found.objects.filter((each) => each.isCustom)).toMatchObject([{ name: 'w' }]);
      const maps = states(await c.find({ resource: 'configmaps' }));
      expect(maps.filter((state) => state !== 'shop good')).toEqual(['a good']);
    };
    await check();
    await c.mark(NAMESPACE);
    await c.put('configmaps/shop/a', 'teardown');
    await c.remove('configmaps/shop/a', 'example.com/widgets/shop/w', CLAIM);
    await c.put(VOLUME, 'released');
    await check();
    await c.remove(VOLUME, NAMESPACE);
    await check();
    await c.put(NAMESPACE, 'new');
    await c.put('serviceaccounts/shop/default');
    await c.put('configmaps/shop/kube-root-ca.crt');
    await check();
    expect((await c.find({ resource: 'ns', name: 'shop', namespace: '' })).revision).toBe(revision);
    await c.put('configmaps/shop/fresh');
    const used = await c.find();
    expect(states(used)).toContain('shop new');
    expect(earlier(used)).toContainEqual(['shop', revision]);
  });

  test('finds when the namespace was created, unless one object is named', async (c) => {
    const creationTimestamp = '2026-03-04T05:06:07Z';
    await c.put(NAMESPACE, 'good', { creationTimestamp });
    await c.put('configmaps/shop/a');
    for (const query of [{}, { resource: 'cm' }]) {
      expect((await c.find(query)).newest).toMatchObject([
        { name: 'a', createdAt: undefined },
        { name: 'shop', createdAt: Date.parse(creationTimestamp) },
      ]);
    }
    expect((await c.find({ resource: 'cm', name: 'a' })).newest).toBeUndefined();
    await c.put(NAMESPACE);
    expect((await c.find()).newest?.[1]).toMatchObject({
      name: 'shop',
      createdAt: undefined,
    });
  });

  test('goes back to an earlier namespace only if the new one has never held anything', async (c) => {
    await c.put(NAMESPACE);
    const first = await c.put('configmaps/shop/a');
    await c.mark(NAMESPACE);
    await c.remove('configmaps/shop/a', NAMESPACE);
    const made = await c.put(NAMESPACE, 'new');
    for (const path of ['events/shop/e', VOLUME]) await c.put(path);
    await c.remove('events/shop/e', VOLUME);
    for (const query of [{}, { resource: 'cm' }]) {
      expect(await c.find(query)).toMatchObject({ revision: first, replacedAt: made });
      const chosen = await c.find({ ...query, revision: BigInt(made) });
      expect(chosen).toMatchObject({ revision: made, replacedAt: undefined });
    }
    const createRevision = await c.put('configmaps/shop/b');
    const revision = await c.put('configmaps/shop/b');
    await c.remove('configmaps/shop/b');
    const emptied = await c.find();
    expect([states(emptied), emptied.replacedAt]).toEqual([['shop new'], undefined]);
    expect(emptied.deletedEarlier).toMatchObject([
      { name: 'b', revision, createRevision, isReplaced: false, isOfEarlierNamespace: false },
      { name: 'a', isReplaced: false, isOfEarlierNamespace: true },
      { name: 'shop', revision: first, isReplaced: true, isOfEarlierNamespace: true },
    ]);
  });

  test('misses no earlier claim if the new one has the same volume', async (c) => {
    await c.put(NAMESPACE);
    await c.putStorage();
    await c.remove(CLAIM);
    await c.putStorage();
    expect((await c.find()).deletedEarlier).toEqual([]);
  });

  test('names what Helm uninstalled, with a revision that includes the release', async (c) => {
    const labels = { owner: 'helm', status: 'uninstalling' };
    const paths = ['events/shop/e', 'pods/shop/p', 'deployments/shop/web', 'secrets/shop/release'];
    await c.put(NAMESPACE);
    await c.put('events/shop/e');
    await c.put('pods/shop/p', 'good', OWNED);
    await c.put('deployments/shop/web');
    const installed = await c.put('secrets/shop/release');
    const marked = await c.put('secrets/shop/release', '', { labels });
    await c.put('configmaps/other/b');
    await c.remove(...paths, 'configmaps/other/b');
    const found = await c.find();
    expect(states(found)).toEqual(['shop good']);
    expect(earlier(found)).toEqual([
      ['web', marked + 3],
      ['release', installed],
    ]);
    const before = await c.find({ revision: BigInt(marked + 3) });
    expect(states(before)).toEqual(['shop good', 'web good', 'release good']);
  });

  test('names a deleted claim although an empty one has replaced it', async (c) => {
    const revision = await c.put(CLAIM, 'good', OWNED);
    await c.remove(CLAIM);
    await c.put(CLAIM);
    const found = await c.find({ resource: 'pvc', name: 'data' });
    expect([states(found), earlier(found)]).toEqual([['data good'], [['data', revision]]]);
  });

  test('brings the claims of Pods, CronJobs and Deployments', async (c) => {
    const template = { spec: { volumes } };
    await c.putStorage();
    await c.put('pods/shop/w', 'good', {}, template);
    await c.put('deployments/shop/w', 'good', {}, { spec: { template } });
    await c.put('cronjobs/shop/w', 'good', {}, { spec: { jobTemplate: { spec: { template } } } });
    for (const resource of ['po', 'deploy', 'cj']) {
      const found = await c.find({ resource, name: 'w' });
      expect(states(found)).toEqual(['w good', 'data good', 'disk good']);
      expect(found.objects.map(({ reason }) => reason)).toEqual(['object', 'brought', 'brought']);
    }
  });

  test('brings a claim that was deleted first, and its volume before the release', async (c) => {
    await c.putStorage();
    await c.put('deployments/shop/w', 'good', {}, { spec: { template: { spec: { volumes } } } });
    await c.mark(CLAIM);
    await c.remove(CLAIM);
    await c.put(VOLUME, 'released');
    await c.remove('deployments/shop/w');
    await c.put(CLAIM, 'new');
    const found = await c.find({ resource: 'deploy', name: 'w' });
    expect([states(found), found.gaps]).toEqual([['w good', 'data good', 'disk good'], []]);
  });

  test("brings the claims of a StatefulSet's templates, as they are if they exist", async (c) => {
    const claim = (name: string) => `persistentvolumeclaims/shop/data-db-${name}`;
    for (const name of ['1', '5', 'backup-0']) await c.put(claim(name));
    const volumeClaimTemplates = [{ metadata: { name: 'data' } }];
    const spec = { volumeClaimTemplates, ordinals: { start: 1 }, template: { spec: { volumes } } };
    await c.put('statefulsets/shop/db', 'good', {}, { spec, status: { replicas: 2 } });
    await c.remove('statefulsets/shop/db');
    await c.put(claim('1'), 'resized');
    const found = await c.find({ resource: 'sts', name: 'db' });
    expect(states(found)).toEqual(['db good', 'data-db-1 resized', 'data-db-5 good']);
    expect(found.gaps).toMatchObject([{ kind: 'notFound', name: 'data-db-2' }]);
  });

  test("names a workload's claims that were deleted or replaced before it", async (c) => {
    const claim = (name: string) => `persistentvolumeclaims/shop/${name}`;
    const mounts = [{ name: 'logs', persistentVolumeClaim: { claimName: 'logs' } }];
    const spec = {
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
      template: { spec: { volumes: mounts } },
    };
    await c.put('statefulsets/shop/db', 'good', {}, { spec });
    for (const name of ['data-db-0', 'data-db-1', 'logs', 'data-db-backup-0']) {
      await c.put(claim(name));
      await c.remove(claim(name));
    }
    for (const name of ['data-db-0', 'logs']) await c.put(claim(name), 'empty');
    const check = async () => {
      for (const name of ['db', undefined]) {
        const { deletedEarlier } = await c.find({ resource: 'sts', name });
        expect(deletedEarlier.map((each) => each.name)).toEqual(['logs', 'data-db-1', 'data-db-0']);
      }
    };
    await check();
    await c.remove('statefulsets/shop/db');
    await check();
  });

  test('brings the Namespace only while it is deleted', async (c) => {
    const find = async () => states(await c.find({ resource: 'deploy', name: 'web' }));
    await c.put(NAMESPACE);
    await c.put('deployments/shop/web');
    expect(await find()).toEqual(['web good']);
    await c.mark(NAMESPACE);
    await c.remove('deployments/shop/web');
    expect(await find()).toEqual(['web good', 'shop good']);
    await c.remove(NAMESPACE);
    expect(await find()).toEqual(['web good', 'shop good']);
    await c.put(NAMESPACE, 'new');
    expect(await find()).toEqual(['web good']);
  });

  test('says whether the namespace of a workload was deleted, also if it exists again', async (c) => {
    const find = async () => (await c.find({ resource: 'deploy', name: 'web' })).deletedNamespaces;
    await c.put('deployments/shop/web');
    expect(await find()).toEqual([]);
    await c.put(NAMESPACE);
    expect(await find()).toEqual([]);
    await c.mark(NAMESPACE);
    await c.remove('deployments/shop/web');
    expect(await find()).toEqual(['shop']);
    await c.remove(NAMESPACE);
    await c.put(NAMESPACE, 'new');
    expect(await find()).toEqual(['shop']);
  });

  test('names the other volume of a claim that was made again', async (c) => {
    const queries = [{}, { resource: 'pvc' }, { resource: 'deploy', name: 'w' }];
    const check = async (expected: unknown[], more = {}) => {
      for (const query of queries) {
        expect(rivals(await c.find({ ...query, ...more }))).toEqual(expected);
      }
    };
    await c.put(NAMESPACE);
    await c.put('deployments/shop/w', 'good', {}, { spec: { template: { spec: { volumes } } } });
    await c.putVolume('of-another-claim', 'Released', 'logs');
    await c.putVolume('of-another-namespace', 'Released', 'data', 'depot');
    const revision = BigInt(await c.bind('old'));
    await check([]);
    await c.remove(CLAIM);
    await c.putVolume('old', 'Released');
    await c.put(CLAIM);
    await check([['old', 'Released', '']]);
    await c.bind('new');
    await check([['old', 'Released', 'new']]);
    await check([['new', 'Bound', 'old']], { revision });
    await c.put('persistentvolumes/old', 'good', {}, { status: { phase: 'Available' } });
    await check([['old', 'Available', 'new']]);
    await c.remove('persistentvolumes/old');
    await check([['old', undefined, 'new']]);
  });

  test("names the old volume although the claim's deletion is compacted", async (c) => {
    await c.put(NAMESPACE);
    await c.putVolume('old', 'Released');
    await c.etcd.compact(BigInt(await c.bind('new')));
    const claim = {
      group: '',
      resource: 'persistentvolumeclaims',
      namespace: 'shop',
      name: 'data',
    };
    expect((await c.find()).rivalVolumes).toEqual([
      { name: 'old', claim, claimVolume: 'new', phase: 'Released' },
    ]);
    await c.remove('persistentvolumes/old');
    expect(rivals(await c.find())).toEqual([['old', undefined, 'new']]);
  });

  test('names no other volume if the new claim has the old one, or is unreadable', async (c) => {
    await c.put(NAMESPACE);
    await c.put(CLAIM);
    await c.remove(CLAIM);
    await c.bind('disk');
    expect(rivals(await c.find())).toEqual([]);
    await c.remove(CLAIM);
    await c.bind('disk');
    expect(rivals(await c.find())).toEqual([]);
    await c.etcd.put(`/registry/${CLAIM}`, utf8('{"kind'));
    expect(rivals(await c.find())).toEqual([]);
  });

  test('names the volume of a claim that was deleted earlier', async (c) => {
    await c.put(NAMESPACE);
    await c.put('configmaps/shop/a', 'good', {}, { spec: { volumeName: 'none' } });
    await c.bind('disk');
    await c.remove('configmaps/shop/a', CLAIM);
    expect(await c.find()).toMatchObject({
      deletedEarlier: [{ volume: 'disk' }, { volume: '' }],
      rivalVolumes: [],
    });
  });

  test('names another root that had keys of the namespace before its deletion', async (c) => {
    await c.put(NAMESPACE);
    await c.put('configmaps/shop/a');
    for (const path of ['builds/shop-2/b', 'users/shop']) {
      await c.etcd.put(`/openshift.io/${path}`, utf8('{}'));
    }
    expect((await c.find()).otherRoots).toEqual([]);
    await c.etcd.put('/openshift.io/routes/shop/web', utf8('{}'));
    await c.mark(NAMESPACE);
    await c.etcd.delete('/openshift.io/routes/shop/web');
    expect((await c.find()).otherRoots).toEqual([{ root: '/openshift.io', resources: ['routes'] }]);
  });

  test('leads from the last revision of a deleted definition to its objects', async (c) => {
    const path = 'apiextensions.k8s.io/customresourcedefinitions/widgets.example.com';
    const names = { plural: 'widgets', kind: 'Widget' };
    const spec = { group: 'example.com', names, versions: [{ name: 'v1', served: true }] };
    await c.put(path, 'good', {}, { spec });
    await c.put('example.com/widgets/shop/w');
    const marked = await c.put(path, 'deleting', DELETING, { spec });
    await c.remove('example.com/widgets/shop/w');
    const emptied = await c.put(path, 'emptied', DELETING, { spec });
    await c.remove(path);
    await expect(c.find({ resource: 'widget' })).rejects.toThrow('there is no resource');
    const late = await c.find({ resource: 'widget', revision: BigInt(emptied) });
    expect(late.deletedEarlier).toMatchObject([{ name: 'w', revision: marked }]);
    const found = await c.find({ resource: 'widget', revision: BigInt(marked) });
    expect(states(found)).toEqual(['w good']);
  });

  test('gives the version that the user names', async (c) => {
    await c.put('horizontalpodautoscalers/shop/a', 'good', {}, { spec: { maxReplicas: 2 } });
    await c.put('cronjobs/shop/a');
    for (const [resource, apiVersion] of [
      ['hpa', 'autoscaling/v2'],
      ['hpa.v1.autoscaling', 'autoscaling/v1'],
      ['cronjobs.v1beta1.batch', 'batch/v1beta1'],
    ]) {
      expect((await c.find({ resource })).objects).toMatchObject([{ value: { apiVersion } }]);
    }
  });

  test('reports no gap for an object that is left out', async (c) => {
    const status = { conditions: [{ type: 'Complete', status: 'True' }] };
    await c.put(NAMESPACE);
    await c.mark('example.com/widgets/shop/w');
    const job = { spec: { template: { spec: { volumes } } }, status };
    await c.etcd.compact(BigInt(await c.put('jobs/shop/done', 'good', {}, job)));
    expect(await c.find()).toMatchObject({ objects: { length: 3 }, gaps: [] });
    expect(await c.find({ resource: 'jobs' })).toMatchObject({ objects: { length: 1 }, gaps: [] });
  });

  test('names an earlier deletion only if a recovery would print the object', async (c) => {
    const status = { conditions: [{ type: 'Complete', status: 'True' }] };
    const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', controller: true };
    await c.put(NAMESPACE);
    await c.put('jobs/shop/done', 'good', {}, { status });
    const revision = await c.put('secrets/shop/login', 'good', { ownerReferences: [owner] });
    await c.remove('secrets/shop/login', 'jobs/shop/done');
    expect(earlier(await c.find())).toEqual([['login', revision]]);
  });

  test('reports a state that is compacted, and what is missing', async (c) => {
    await c.put(NAMESPACE);
    await c.putStorage();
    await c.remove(VOLUME);
    await c.put('pods/shop/p', 'deleting', { ...OWNED, ...DELETING });
    const revision = await c.mark(NAMESPACE);
    await c.remove(CLAIM);
    await c.etcd.compact(BigInt(revision));
    const found = await c.find();
    expect(states(found)).toEqual(['shop deleting', 'data good', 'p deleting']);
    expect(found).toMatchObject({ revision, oldestRevision: revision });
    expect(found.gaps).toMatchObject([
      { kind: 'compacted', name: 'shop' },
      { kind: 'notFound', name: 'disk' },
    ]);
    expect((await c.find({ resource: 'cm' })).gaps).toMatchObject([{ kind: 'compacted' }]);
    const query = { resource: 'cm', name: 'none' };
    expect((await c.find(query)).gaps).toMatchObject([{ kind: 'notFound' }]);
    await expect(c.find({ ...query, revision: 2n })).rejects.toMatchObject({ code: 'compacted' });
    const future = c.find({ ...query, revision: 99n });
    await expect(future).rejects.toMatchObject({ code: 'futureRevision' });
  });

  test('converts old versions, and gives no value that it cannot read whole', async (c) => {
    const meta = encodeObjectMeta({ name: 'new', namespace: 'shop' });
    const unknownField = Uint8Array.of(0x0a, meta.length, ...meta, 0x78, 1);
    await c.put('cronjobs/shop/old');
    await c.put('deployments/shop/ancient', 'good', {}, { apiVersion: 'apps/v1beta1' });
    await c.put('secrets/shop/plain', 'good', {}, { data: { a: 'YQ==' } });
    await c.etcd.put('/registry/secrets/shop/locked', utf8('k8s:enc:aescbc:v1:key1:abc'));
    await c.etcd.put('/registry/configmaps/shop/broken', utf8('{"kind'));
    await c.etcd.put(
      '/registry/configmaps/shop/new',
      encodeEnvelope('v1', 'ConfigMap', unknownField),
    );
    expect((await c.find()).objects).toMatchObject([
      { name: 'broken', kind: 'ConfigMap', value: undefined, unreadable: 'damaged' },
      { name: 'new', value: undefined, unreadable: 'undecoded', isSecret: false },
      { name: 'old', value: { apiVersion: 'batch/v1' } },
      { name: 'ancient', value: undefined, unreadable: 'unconverted' },
      { name: 'locked', value: undefined, unreadable: 'encrypted', isSecret: true },
      { name: 'plain', value: { data: { a: 'YQ==' } }, isSecret: true },
    ]);
  });
}
