import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bySize, runs } from '#test/testSize';
import { pod, putPods, ready, rig, type PodGiven, type Rig } from './support';

const TEN = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j'];

/** Ten namespaces with `pods` Pods each. The Namespace objects are stored too. */
async function cluster(
  pods: number,
  settings: Parameters<typeof rig>[0] = {},
  given?: (i: number) => PodGiven,
): Promise<Rig> {
  const made = await rig(settings);
  for (const namespace of TEN) {
    putPods(made.etcd, namespace, pods, given);
    made.etcd.put(`/registry/namespaces/${namespace}`, Buffer.from('{}'));
  }
  return made;
}

/** The number of values that each request asked for. */
const valuesRead = ({ etcd }: Rig): number[] =>
  etcd.requests.flatMap(({ limit = 1n, keysOnly }) => (keysOnly ? [] : Number(limit)));

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);

describe('a sample', () => {
  it('covers all objects of a small resource, in pages at one revision', async () => {
    const made = await cluster(500);
    const index = await ready(made, 'pods');
    expect(index?.isExact).toBe(true);
    expect(index?.coverage).toEqual({
      objects: 5000,
      total: 5000,
      unreadable: 0,
      startingPoints: 1,
    });
    expect(index?.labelValues('app')?.all).toEqual(TEN);
    expect(made.etcd.requests.map(({ limit, revision }) => [limit, revision])).toEqual([
      [8n, 0n],
      ...[1000, 1000, 1000, 1000, 992].map((limit) => [BigInt(limit), 7n]),
    ]);
    expect(made.store.keysRead).toBe(5000);
  });

  it('lists the keys of a larger resource, and reads a random few', async () => {
    const made = await cluster(501);
    const index = await ready(made, 'pods');
    expect(index).toMatchObject({ isExact: false, isFair: true });
    expect(index?.coverage).toMatchObject({ objects: 500, total: 5010, unreadable: 0 });
    expect(index?.labelValues('app')?.all).toEqual(TEN);
    expect(sum(valuesRead(made))).toBeLessThanOrEqual(508);
    expect(made.etcd.requests.filter(({ keysOnly }) => keysOnly)).toHaveLength(1);
    expect(made.etcd.most).toBeLessThanOrEqual(64);
    expect(made.store.keysRead).toBe(5002 + sum(valuesRead(made)));
  });

  it('reads only a few Events, and does not list their keys', async () => {
    const made = await rig();
    for (let i = 0; i < 3000; i++) {
      const metadata = { name: `e-${i}`, namespace: 'a' };
      const event = JSON.stringify({ apiVersion: 'v1', kind: 'Event', metadata });
      made.etcd.put(`/registry/events/a/e-${i}`, Buffer.from(event));
    }
    const index = await ready(made, 'events');
    expect(index).toMatchObject({ isExact: false, isFair: false, coverage: { total: 3000 } });
    expect(made.store.keysRead).toBeLessThan(550);
  });

  it('counts no object twice', async () => {
    const sizes = fc.array(fc.integer({ min: 0, max: 40 }), { minLength: 10, maxLength: 10 });
    const goals = fc.integer({ min: 10, max: 300 });
    await fc.assert(
      fc.property(sizes, goals, async (counts, sampleObjects) => {
        const made = await rig({ exactUpTo: 0, sampleObjects });
        TEN.forEach((namespace, n) => {
          for (let i = 0; i < (counts[n] ?? 0); i++) {
            const name = `${namespace}-${i}`;
            made.etcd.put(`/registry/pods/${namespace}/${name}`, pod(namespace, name));
          }
        });
        const index = await ready(made, 'pods');
        const total = counts.reduce((a, b) => a + b);
        expect(index?.coverage).toMatchObject({ objects: Math.min(sampleObjects, total), total });
        const names = index?.fieldValues('metadata.name');
        expect(names?.size ?? 0).toBe(index?.coverage.objects);
        expect(sum(valuesRead(made))).toBeLessThanOrEqual(sampleObjects + 8);
      }),
      runs(10, 60),
    );
  });
});

describe('large values', () => {
  it('are read a few at a time, within the byte limit of a sample', async () => {
    const size = 300_000;
    const made = await rig();
    putPods(made.etcd, 'web', 52, () => ({ labels: { app: 'x' }, size }));
    const index = await ready(made, 'pods', 'web');
    expect(index?.isExact).toBe(true);
    const limits = made.etcd.requests.map(({ limit }) => Number(limit));
    expect(Math.max(...limits.slice(1)) * size).toBeLessThan(4.1 * 1024 * 1024);

    // A resource with few objects is still sampled if it is too large.
    for (const sizes of [{}, { exactUpTo: 0, sampleObjects: 100 }]) {
      const more = await rig(sizes);
      putPods(more.etcd, 'web', 70, () => ({ labels: { app: 'x' }, size }));
      const part = await ready(more, 'pods', 'web');
      expect(part?.coverage.total).toBe(70);
      expect(part?.coverage.objects).toBeLessThan(60);
      expect((part?.coverage.objects ?? 99) * size).toBeLessThan(16.1 * 1024 * 1024);
    }
  });

  it("stay within the byte limit at etcd's maximum size, and come from all namespaces", async () => {
    const largest = 1_400_000;
    const some = await rig({ exactUpTo: 0, sampleObjects: 500 });
    putPods(some.etcd, 'web', bySize(14, 30), () => ({ size: largest }));
    const index = await ready(some, 'pods', 'web');
    expect((index?.coverage.objects ?? 99) * largest).toBeLessThan(16.1 * 1024 * 1024);

    // 60 kB each: the byte limit ends the sample early.
    const many = await rig({ exactUpTo: 0, sampleObjects: 500 });
    for (const letter of ['c', 'h', 'n', 'v']) {
      putPods(many.etcd, `ns-${letter}`, 100, () => ({ labels: { of: letter }, size: 60_000 }));
      many.etcd.put(`/registry/namespaces/ns-${letter}`, Buffer.from('{}'));
    }
    const spread = await ready(many, 'pods');
    expect(spread?.labelValues('of')?.all).toEqual(['c', 'h', 'n', 'v']);
  });

  it('stay within the byte budget of the connection', async () => {
    const made = await rig({}, { connected: false });
    made.etcd.byteBudget = 1024 * 1024;
    await made.connect();
    putPods(made.etcd, 'web', bySize(70, 200), () => ({ size: 20_000 }));
    const index = await ready(made, 'pods', 'web');
    expect(index?.isExact).toBe(false);
    expect(sum(valuesRead(made)) * 20_000).toBeLessThan(1024 * 1024);
  });
});

describe('unreadable objects', () => {
  const encrypted = Buffer.from('k8s:enc:aescbc:v1:key1:\u0001\u0002');

  it('fail the sample after one page if all are unreadable', async () => {
    const made = await rig();
    for (let i = 0; i < 3000; i++) made.etcd.put(`/registry/secrets/web/s-${i}`, encrypted);
    expect(await ready(made, 'secrets', 'web')).toBeUndefined();
    expect(made.store.state('secrets', 'web')).toMatchObject({
      state: 'failed',
      sentence: expect.stringMatching(/encrypted by aescbc/) as string,
    });
    expect(made.store.keysRead).toBe(8);
  });

  it('are counted and skipped if some are readable, and make the index inexact', async () => {
    const made = await rig();
    putPods(made.etcd, 'web', 40);
    for (let i = 0; i < 5; i++) made.etcd.put(`/registry/pods/web/zz-${i}`, encrypted);
    const index = await ready(made, 'pods', 'web');
    expect(index?.coverage).toEqual({ objects: 40, total: 45, unreadable: 5, startingPoints: 1 });
    expect(index?.isExact).toBe(false);
    expect(made.etcd.requests.map(({ limit }) => limit)).toEqual([8n, 37n]);
  });
});
