import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { connect } from '#engine/etcd/connect';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { countStored } from '#engine/sources/usage/countStored';
import { measureUsage } from '#engine/sources/usage/measureUsage';
import { sampleSize } from '#engine/sources/usage/sampleSize';

let etcd: DemoEtcd;
let reader: EtcdReader;
const truth = new Map<string, number>();

/** Few ConfigMaps that are large, and many Pods that are small: counts alone mislead. */
beforeAll(async () => {
  etcd = await startDemoEtcd();
  const put = (key: string, bytes: number): void => {
    etcd.store.put(utf8(key), new Uint8Array(bytes));
    const resource = key.split('/')[2] ?? '';
    truth.set(resource, (truth.get(resource) ?? 0) + key.length + bytes);
  };
  for (let i = 0; i < 120; i++) put(`/registry/configmaps/${i < 80 ? 'ci' : 'web'}/c${i}`, 100_000);
  for (let i = 0; i < 1500; i++) {
    put(`/registry/pods/ns-${i % 5}/pod-${i}`, 4000 + ((i * 7919) % 1009));
  }
  put('/registry/ranges/serviceips', 5000);
  reader = connect({ endpoints: [etcd.endpoint], clock: systemClock });
});
afterAll(async () => {
  reader.close();
  await etcd.stop();
});

const measure = (isExact: boolean) =>
  measureUsage({
    etcd: reader,
    root: '/registry',
    signal: new AbortController().signal,
    isExact,
    onProgress: () => undefined,
  });

describe('what takes the space', () => {
  it('is known to the byte when everything is read', async () => {
    const { resources, total, isExact } = await measure(true);
    expect(isExact).toBe(true);
    expect(resources.map(({ resource, keys, bytes }) => [resource, keys, bytes])).toEqual([
      ['configmaps', 120, truth.get('configmaps')],
      ['pods', 1500, truth.get('pods')],
      ['/registry/ranges/serviceips', 1, truth.get('ranges')],
    ]);
    expect(total).toMatchObject({ keys: 1621, marginBytes: 0 });
    expect(resources[0]?.namespaces.map(({ namespace, keys }) => [namespace, keys])).toEqual([
      ['ci', 80],
      ['web', 40],
    ]);
  });

  it('is exact without being asked if the database is small', async () => {
    expect(await measure(false)).toEqual(await measure(true));
  });
});

it('counts each key once in a range that is barely larger than its sample', async () => {
  const start = utf8('/small/');
  const range = { etcd: reader, start, end: utf8('/small0') };
  const sample = { objects: 12, places: 6, probes: 8 };
  for (let keys = 1; keys <= 24; keys++) {
    etcd.store.put(utf8(`/small/${String.fromCharCode(96 + keys)}`), new Uint8Array(92));
    const size = await sampleSize({ ...range, sample, signal: new AbortController().signal });
    expect(size).toMatchObject({ keys, bytes: 100 * keys });
  }
});

it.each([
  ['large', 8, 10_000, 16, 1000],
  ['small', 5, 1000, 200, 30_000],
])('sizes a namespace whose first objects are %s', async (namespace, few, first, many, later) => {
  const put = (name: string, bytes: number) =>
    etcd.store.put(utf8(`/uneven/secrets/${namespace}/${name}`), new Uint8Array(bytes));
  for (let i = 0; i < few; i++) put(`app-${i}`, first);
  for (let i = 0; i < many; i++) put(`sh.helm.release.v1.${i}`, later);
  const name = `secrets/${namespace}`;
  const stored = await countStored(
    reader,
    { root: '/uneven', encryption: undefined },
    [name],
    new AbortController().signal,
  );
  const share = (stored.get(name)?.bytes ?? 0) / (few * first + many * later);
  expect(Math.abs(share - 1)).toBeLessThan(0.15);
});
