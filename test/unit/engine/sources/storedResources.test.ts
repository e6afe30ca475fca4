import { expect, it } from 'vitest';
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { createFeatureChecker } from '#engine/etcd/features';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { discoverPrefixes } from '#engine/lists/targets/discover';
import { findWithoutCrd } from '#engine/lists/targets/storedKeys';
import { etcdSource } from '#engine/sources/etcdSource';
import { readKeyLevel } from '#engine/sources/keyLevel';
import { scriptedEtcd } from '#test/etcd/scriptedEtcd';
import { countTrips, memoryEtcd } from '../../support/countTrips';

const { signal } = new AbortController();
const DEFINITIONS = 'apiextensions.k8s.io/customresourcedefinitions';
const value = new Uint8Array(50_000);
const times = (length: number, make: (i: number) => string | string[]): string[] =>
  Array.from({ length }, (_, i) => make(i)).flat();
const etcdOf = (paths: readonly string[]) =>
  countTrips(memoryEtcd(paths.map((path) => [`/registry/${path}`, value])));
const definitions = (count: number) => times(count, (i) => `${DEFINITIONS}/t${i}s.example.com`);

function sourceOf({ range }: Pick<EtcdReader, 'range'>) {
  const [{ reader }, features] = [scriptedEtcd({ range }), createFeatureChecker(systemClock)];
  return etcdSource({ reader, root: '/registry', encryption: undefined, features });
}

const cluster = (types: number, size: (i: number) => number): string[] => [
  ...definitions(types),
  ...times(types, (i) => times(size(i), (j) => `example.com/t${i}s/web/o${j}`)),
  ...times(2000, (i) => `pods/web/p${i}`),
];

it.each([
  [250, 'few', 10],
  [2500, 'few', 20],
  [250, 'over 100', 27],
])('counts %i types of %s keys in %i trips, without values', async (types, size, maxTrips) => {
  const paths = cluster(types, (i) => (size === 'few' ? 1 + (i % 12) : 101));
  const etcd = etcdOf(paths);
  const resources = await sourceOf(etcd).resources(signal, { withDetails: true });
  expect(resources).toHaveLength(types + 2);
  expect(resources.reduce((sum, { keys = 0 }) => sum + keys, 0)).toBe(paths.length);
  expect(resources.filter(({ details }) => details?.scope !== 'namespaced')).toHaveLength(1);
  expect(etcd.count.trips).toBeLessThanOrEqual(maxTrips);
  expect(etcd.count.bytes).toBeLessThan(1500 * types);
});

it.each([2, 1000])('takes the scope from the keys, among %i definitions', async (count) => {
  const custom = ['example.com/t0s/web/a', 'example.com/t1s/a', 'example.com/others/web/a'];
  const etcd = etcdOf([...definitions(count), ...custom, 'masterleases/a', 'odd', 'routes/web/a']);
  const resources = await sourceOf(etcd).resources(signal, { withDetails: true });
  expect(resources.map(({ resource, details }) => `${resource} ${details?.scope}`)).toEqual([
    'customresourcedefinitions.apiextensions.k8s.io cluster',
    'others.example.com noDefinition',
    't0s.example.com namespaced',
    't1s.example.com cluster',
    '/registry/masterleases/ notObjects',
    '/registry/odd unknown',
    'routes noDefinition',
  ]);
  expect(etcd.count.loadedKeys).toBeLessThan(150);
});

it('reports the resources and their names while they arrive', async () => {
  const source = sourceOf(etcdOf(cluster(100, () => 5)));
  const [counted, named] = [[] as unknown[][], [] as number[]];
  const all = await source.resources(signal, { onPartial: (soFar) => counted.push(soFar) });
  await source.resourceNames?.(signal, ({ others }) => named.push(others.size));
  expect(all).toEqual(expect.arrayContaining(counted.flat()));
  expect(counted.some(({ length }) => length > 1 && length < 100)).toBe(true);
  expect(named.some((size) => size > 1 && size < 100)).toBe(true);
});

it('finds prefixes whose names begin alike, and skips a key that equals the root', async () => {
  const paths = ['', 'pods', 'pods-a/x', 'pods/', 'pods/web/a', 'pods0', 'services/specs/web/a'];
  const found = async (limit?: number, stored = paths) =>
    (
      await discoverPrefixes(etcdOf(stored), utf8('/registry/'), signal, undefined, limit)
    ).prefixes.map(({ prefix, isKey, keys }) => `${utf8Lossy(prefix)} ${isKey ? 'key' : keys}`);
  expect(await found()).toEqual([
    'pods key',
    'pods-a 1',
    'pods 2',
    'pods0 key',
    'services/specs 1',
  ]);
  expect(await found(2)).toEqual(['pods key', 'pods-a 1']);
  expect(await found(2, paths.slice(1))).toEqual(['pods key', 'pods-a 1']);
});

it.each([
  [['a/1', 'b/1'], undefined],
  [['', 'a/1', 'b/1'], undefined],
  [['a/1', 'b/1', 'c/1', 'c/2'], 2],
  [['', 'a/1', 'b/1', 'c/1', 'c/2'], 2],
  [['a/1', 'b/1', 'c/1', 'c/2', 'd'], 3],
])('counts the keys that follow two prefixes of %j', async (paths, keys) => {
  const { cut } = await discoverPrefixes(etcdOf(paths), utf8('/registry/'), signal, undefined, 2);
  expect(cut).toEqual(keys && { limit: 2, after: '/registry/b/', keys });
});

it('resolves a resource that follows more prefixes than are searched for a name', async () => {
  const source = sourceOf(etcdOf([...times(101, (i) => `flag${i}`), 'routes/web/a']));
  const options = { signal, notice: () => undefined };
  const target = await source.findTarget({ resource: 'routes', namespace: '' }, options);
  expect(target.path).toBe('/routes');
});

it('leaves the storage root out of a level of keys', async () => {
  const etcd = countTrips(memoryEtcd([['/app/a'], ['/app/b'], ['/registry/pods/a'], ['key']]));
  const level = (parent: string) => readKeyLevel({ etcd, root: '/registry', signal }, utf8(parent));
  expect(await level('/registry/')).toEqual({ entries: [], keysLeft: 0 });
  // One read shows that the user may read the root.
  expect(etcd.count.requests).toBe(1);
  expect((await level('')).entries).toEqual([
    { resource: '"/app/"', keys: 2 },
    { resource: '"key"' },
  ]);
});

it('resolves a built-in short name in one trip, without reading a definition', async () => {
  const etcd = etcdOf(definitions(250));
  const options = { signal, notice: () => undefined };
  const target = await sourceOf(etcd).findTarget({ resource: 'deploy', namespace: 'web' }, options);
  expect(target.name).toBe('deployments.apps');
  expect(etcd.count).toMatchObject({ trips: 1, bytes: 0, loadedKeys: 0 });
});

it('lists no other definitions to see that a resource has its own', async () => {
  const etcd = etcdOf([...definitions(50), 'apiregistration.k8s.io/apiservices/v1.example.com']);
  const from = { etcd, root: '/registry', signal };
  expect(await findWithoutCrd(from, ['t1s.example.com'])).toEqual([]);
  expect(etcd.count.loadedKeys).toBe(1);
});

it.each([
  [0, 0],
  [40, 1],
])('checks the CRDs of %i resources in %i requests', async (count, requests) => {
  const etcd = etcdOf(definitions(50));
  const names = times(count, (i) => `t${i}s.example.com`);
  expect(await findWithoutCrd({ etcd, root: '/registry', signal }, names)).toEqual([]);
  expect(etcd.count.requests).toBe(requests);
});
