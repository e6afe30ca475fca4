import { Readable } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { createFeatureChecker } from '#engine/etcd/features';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { Discovery } from '#serve/discovery';
import { readServerVersion } from '#engine/sources/describe/readServerVersion';
import { etcdSource } from '#engine/sources/etcdSource';
import { fakeEtcd } from '../engine/lists/targets/fakeEtcd';

const { signal } = new AbortController();
const DEFINITIONS = 'apiextensions.k8s.io/customresourcedefinitions';

function emptyCluster(range?: EtcdReader['range']) {
  const stored = new Map<string, Uint8Array>();
  const reader = { range: range ?? fakeEtcd(stored).range } as EtcdReader;
  const features = createFeatureChecker(systemClock);
  const source = etcdSource({ reader, root: '/registry', encryption: undefined, features });
  const discovery = new Discovery(source);
  const put = (path: string, apiVersion: string, kind: string, spec: object = {}) => {
    const metadata = { name: path.split('/').at(-1) };
    stored.set(`/registry/${path}`, utf8(JSON.stringify({ apiVersion, kind, metadata, spec })));
  };
  return {
    discovery,
    stored,
    put,
    get: (path: string) => discovery.document(path, signal),
    find: (group: string, version: string, plural: string) =>
      discovery.find(group, version, plural, signal),
    register: (name: string, spec?: object) =>
      put(
        `apiregistration.k8s.io/apiservices/${name}`,
        'apiregistration.k8s.io/v1',
        'APIService',
        spec,
      ),
    define: (plural: string, strategy = 'None', storage = 'v1') =>
      put(
        `${DEFINITIONS}/${plural}.shop.test`,
        'apiextensions.k8s.io/v1beta1',
        'CustomResourceDefinition',
        {
          group: 'shop.test',
          names: {
            plural,
            kind: 'Cart',
            listKind: 'Carts',
            shortNames: ['ct'],
            categories: ['all'],
          },
          conversion: { strategy },
          versions: [
            { name: 'v1', storage: storage === 'v1' },
            { name: 'v2' },
            { name: 'v1beta1' },
            { name: 'v3', storage: storage === 'v3', served: false },
          ],
        },
      ),
  };
}

it('offers a new definition in each served version, with its names', async () => {
  const { get, find, define } = emptyCluster();
  expect(await get('/apis/shop.test')).toBeUndefined();
  define('carts');
  expect(await find('shop.test', 'v2', 'carts')).toMatchObject({ listKind: 'Carts' });
  expect(await find('shop.test', 'v3', 'carts')).toBeUndefined();
  expect(await find('test', 'v1', 'carts.shop')).toBeUndefined();
  await get('/apis');
  expect(await get('/apis/shop.test')).toMatchObject({
    versions: [{ version: 'v2' }, { version: 'v1' }, { version: 'v1beta1' }],
  });
  expect(await get('/apis/shop.test/v1')).toMatchObject({
    resources: [{ name: 'carts', shortNames: ['ct'], categories: ['all'] }],
  });
});

const offers = (...versions: string[]) => ({
  versions: versions.map((version) => ({ version })),
  preferredVersion: { version: versions[0] },
});

it('offers the storage version and older ones if a webhook converts', async () => {
  const { get, find, define } = emptyCluster();
  define('carts', 'Webhook');
  expect(await get('/apis/shop.test')).toMatchObject(offers('v1', 'v1beta1'));
  expect(await find('shop.test', 'v2', 'carts')).toMatchObject({ version: 'v2' });
});

it('offers every served version if the storage version is not served', async () => {
  const { get, define } = emptyCluster();
  define('carts', 'Webhook', 'v3');
  expect(await get('/apis/shop.test')).toMatchObject(offers('v2', 'v1', 'v1beta1'));
});

it('offers an optional resource whose first object is unreadable', async () => {
  const { get, stored } = emptyCluster();
  stored.set('/registry/resourceclaims/shop/gpu', utf8('damaged'));
  expect(await get('/apis/resource.k8s.io')).toMatchObject(offers('v1'));
});

it('lists the reviews last if there is no autoscaling group', async () => {
  const { discovery, get } = emptyCluster();
  const reader = discovery as unknown as { readAll: () => Promise<object[]> };
  vi.spyOn(reader, 'readAll').mockResolvedValue([{ group: 'apps', version: 'v1' }]);
  const groups = [{ name: 'apps' }, { name: 'authorization.k8s.io' }];
  expect(await get('/apis')).toMatchObject({ groups });
});

it('offers both versions of autoscalers', async () => {
  expect(await emptyCluster().get('/apis/autoscaling')).toMatchObject(offers('v2', 'v1'));
});

it('offers the current version beside that of the first stored object', async () => {
  const { get, find, put, define } = emptyCluster();
  put('cronjobs/shop/report', 'batch/v1beta1', 'CronJob');
  put('deployments/shop/web', 'apps/v1beta1', 'Deployment');
  put('volumeattributesclasses/fast', 'storage.k8s.io/v1beta1', 'VolumeAttributesClass');
  define('carts');
  for (const [group, name] of Object.entries({
    batch: 'cronjobs',
    apps: 'deployments',
    'storage.k8s.io': 'volumeattributesclasses',
  })) {
    expect(await get(`/apis/${group}`)).toMatchObject(offers('v1', 'v1beta1'));
    expect(JSON.stringify(await get(`/apis/${group}/v1`))).toContain(name);
    expect(await find(group, 'v1beta1', name)).toMatchObject({ version: 'v1beta1' });
  }
  expect(await find('batch', 'v1beta1', 'jobs')).toBeUndefined();
  expect(await get('/apis/apiextensions.k8s.io')).toMatchObject(offers('v1'));
});

it('offers an alpha API that it cannot convert only in its stored version', async () => {
  const { get, find, put } = emptyCluster();
  put('resourceclaims/shop/gpu', 'resource.k8s.io/v1alpha2', 'ResourceClaim');
  expect(await get('/apis/resource.k8s.io')).toMatchObject(offers('v1alpha2'));
  expect(await find('resource.k8s.io', 'v1', 'resourceclaims')).toMatchObject({ version: 'v1' });
});

it('offers an empty optional resource in the current and the registered version', async () => {
  const { get, register } = emptyCluster();
  register('v1beta1.resource.k8s.io');
  expect(await get('/apis/resource.k8s.io')).toMatchObject(offers('v1', 'v1beta1'));
});

it("has the fields that upstream's OpenAPI requires in each document", async () => {
  const { get, define } = emptyCluster();
  define('carts');
  const expectFields = (document: unknown, fields: string): void => {
    for (const field of fields.split(' ')) {
      expect(document).toHaveProperty(field, expect.anything());
    }
  };
  const build = 'gitCommit gitTreeState buildDate goVersion compiler platform';
  expectFields(await get('/version'), `major minor gitVersion ${build}`);
  expectFields(await get('/api'), 'versions serverAddressByClientCIDRs');
  const { groups } = (await get('/apis')) as {
    groups: { name: string; versions: { groupVersion: string }[] }[];
  };
  const paths = ['/api/v1'];
  for (const group of groups) {
    for (const each of [group, await get(`/apis/${group.name}`)]) {
      expectFields(each, 'name versions');
    }
    for (const version of group.versions) {
      expectFields(version, 'groupVersion version');
      paths.push(`/apis/${version.groupVersion}`);
    }
  }
  expect(paths).toContain('/apis/shop.test/v1');
  for (const path of paths) {
    const list = (await get(path)) as { resources: Record<string, string>[] };
    expectFields(list, 'groupVersion resources');
    for (const each of list.resources) {
      expectFields(each, 'name singularName namespaced kind verbs');
    }
  }
});

it('leaves out an empty optional resource that would hide a custom one', async () => {
  const { get, define, register } = emptyCluster();
  const offered = async () => {
    await get('/apis');
    return JSON.stringify(await get('/apis/networking.k8s.io/v1'));
  };
  register('v1.networking.k8s.io');
  expect(await offered()).toContain('ipaddresses');
  define('ipaddresses');
  expect(await offered()).not.toContain('ipaddresses');
});

it('refuses an aggregated API, and does not offer it', async () => {
  const { get, find, register } = emptyCluster();
  register('v1beta1.metrics.k8s.io', { service: { name: 'metrics-server' } });
  register('v1.apps');
  expect(await get('/apis/metrics.k8s.io')).toBeUndefined();
  expect(await find('metrics.k8s.io', 'v1beta1', 'pods')).toContain('is an aggregated API');
  expect(await find('apps', 'v1', 'pods')).toBeUndefined();
});

it('counts the definitions that it cannot read', async () => {
  const { get, stored, discovery } = emptyCluster();
  stored.set(`/registry/${DEFINITIONS}/carts.shop.test`, utf8('k8s:enc:aescbc:v1:key1:x'));
  await get('/apis');
  expect(discovery.warnings).toEqual([expect.stringContaining('left out 1 of 1')]);
});

it('is known by our own client as a server without a watch cache', async () => {
  const own = (await emptyCluster().get('/version')) as object;
  const read = (changes: object) =>
    readServerVersion(() => Readable.from([JSON.stringify({ ...own, ...changes })]));
  expect(await read({})).toEqual({ watchCache: false });
  expect(await read({ gitVersion: 'v1.34.3' })).toEqual({ version: 'v1.34.3', watchCache: false });
  expect(await read({ gitVersion: 'v1.34.3', goVersion: 'go1.24' })).toEqual({
    version: 'v1.34.3',
  });
});

it("reports the version of the API server's Pod, or says that it is unknown", async () => {
  const { get, put } = emptyCluster();
  expect(JSON.stringify(await get('/version'))).toContain('cluster-version-unknown');
  const container = {
    name: 'kube-apiserver',
    command: ['kube-apiserver', '--etcd-servers=http://etcd.test'],
    image: 'kube-apiserver:v1.31.2',
  };
  put('pods/kube-system/kube-apiserver-a', 'v1', 'Pod', { containers: [container] });
  expect(await get('/version')).toMatchObject({ major: '1', minor: '31', gitVersion: 'v1.31.2' });
});

it('is live but not ready while etcd does not answer', async () => {
  expect(await emptyCluster().get('/readyz')).toBe('ok');
  const { get } = emptyCluster(() => Promise.reject(new Error('etcd is away')));
  expect(await get('/livez')).toBe('ok');
  await expect(get('/readyz')).rejects.toThrow('etcd is away');
});
