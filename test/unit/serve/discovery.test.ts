import { expect, it } from 'vitest';
import { utf8 } from '../../../server/common/bytes';
import { systemClock } from '../../../server/common/clock';
import { createFeatureChecker } from '../../../server/etcd/features';
import type { EtcdReader } from '../../../server/etcd/interfaces';
import { Discovery } from '../../../server/serve/discovery';
import { etcdSource } from '../../../server/sources/etcdSource';
import { fakeEtcd } from '../lists/targets/fakeEtcd';

const { signal } = new AbortController();
const DEFINITIONS = 'apiextensions.k8s.io/customresourcedefinitions';

function emptyCluster() {
  const stored = new Map<string, Uint8Array>();
  const reader = { range: fakeEtcd(stored).range } as EtcdReader;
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
    define: (plural: string, strategy = 'None') =>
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
          versions: [{ name: 'v1', storage: true }, { name: 'v2' }, { name: 'v3', served: false }],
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
    versions: [{ version: 'v2' }, { version: 'v1' }],
  });
  expect(await get('/apis/shop.test/v1')).toMatchObject({
    resources: [{ name: 'carts', shortNames: ['ct'], categories: ['all'] }],
  });
});

it('refuses versions that need a conversion', async () => {
  const { get, find, define } = emptyCluster();
  define('carts', 'Webhook');
  expect(await get('/apis/shop.test/v2')).toBeUndefined();
  expect(await find('shop.test', 'v2', 'carts')).toContain('ask for carts.v1.shop.test');
  expect(await get('/apis/autoscaling/v1')).toBeUndefined();
  expect(await find('autoscaling', 'v1', 'horizontalpodautoscalers')).toContain('.v2.autoscaling');
});

it('offers the objects of an old cluster in their stored version', async () => {
  const { get, find, put } = emptyCluster();
  put('cronjobs/shop/report', 'batch/v1beta1', 'CronJob');
  expect(await get('/apis/batch/v1beta1')).toMatchObject({ resources: [{ name: 'cronjobs' }] });
  expect(await find('batch', 'v1', 'cronjobs')).toContain('ask for cronjobs.v1beta1.batch');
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

it("reports the version of the API server's Pod, or says that it is unknown", async () => {
  const { get, put } = emptyCluster();
  expect(JSON.stringify(await get('/version'))).toContain('cluster-version-unknown');
  const container = {
    name: 'kube-apiserver',
    command: ['kube-apiserver', '--etcd-servers=http://etcd.test'],
    image: 'kube-apiserver:v1.31.2',
  };
  put('pods/kube-system/kube-apiserver-a', 'v1', 'Pod', { containers: [container] });
  expect(await get('/version')).toEqual({ major: '1', minor: '31', gitVersion: 'v1.31.2' });
});
