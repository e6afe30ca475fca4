/** What `usage` costs over a distant link. */
import { describe, expect, it } from 'vitest';
import { EtcdError } from '#engine/etcd/errors';
import type { EtcdReader, RangeReply } from '#engine/etcd/interfaces';
import type { ListConnection } from '#engine/lists/prepare';
import { explainUsage } from '#engine/sources/usage/cause/explainUsage';
import { measureUsage } from '#engine/sources/usage/measureUsage';
import { readAhead } from '#engine/sources/usage/readAhead';
import type { UsageScope } from '#protocol/reports/etcdUsage';
import { countTrips } from '../../../support/countTrips';
import { readerOf, trueBytes, type Layout } from './layouts';

const MB = 1_000_000;
const { signal } = new AbortController();
const request = { signal, isExact: false, onProgress: (): void => undefined };

/** Each of `count` types has `keys` objects, in four namespaces. */
const types = (count: number, keys: number, bytes: number): Layout =>
  new Map(
    Array.from({ length: count * keys }, (_, i) => {
      const key = `/registry/example.com/t${i % count}s/n${Math.floor(i / count) % 4}/o-${i}`;
      return [key, bytes];
    }),
  );

function distant(
  layout: Layout,
  inUseBytes: number,
  change = (near: EtcdReader) => near.range.bind(near),
) {
  const near = readerOf(layout, inUseBytes);
  const { range, count } = countTrips({ range: change(near) });
  return { etcd: { ...near, range, members: () => Promise.resolve([]) }, count };
}

/** Leaves out the trips that find the resources. */
async function measure(layout: Layout, inUseBytes = 100 * MB) {
  const { etcd, count } = distant(layout, inUseBytes);
  let before = 0;
  const narrow = ({ prefix }: { prefix: string }): string => {
    before = count.trips;
    return prefix;
  };
  const usage = await measureUsage({ ...request, etcd, root: '/registry', narrow });
  expect(count.maxInFlight).toBeLessThanOrEqual(64);
  return { ...usage, ...count, trips: count.trips - before };
}

function explain(reader: EtcdReader, scope?: UsageScope) {
  const connection = { reader, root: '/registry', encryption: undefined } as ListConnection;
  return explainUsage(connection, { ...request, scope });
}

describe('usage', () => {
  it.each([
    ['250 small types', 250, 6, 10],
    ['2,500 small types', 2500, 6, 82],
    ['120 types of 150 keys', 120, 150, 14],
    ['one type of 20,000 keys', 1, 20_000, 42],
  ])('reads %s once, in few trips', async (_, count, keys, maxTrips) => {
    const layout = types(count, keys, 1000);
    const { total, isExact, trips, bytes } = await measure(layout);
    expect([isExact, total.bytes]).toEqual([true, trueBytes(layout)]);
    expect(trips).toBeLessThanOrEqual(maxTrips);
    expect(bytes).toBeLessThan(1.1 * total.bytes);
  });

  it('reads types of several megabytes side by side in a small database', async () => {
    expect((await measure(types(3, 2500, 2000))).trips).toBeLessThan(35);
  });

  it('samples a large resource in few trips, with at most 1,000 values', async () => {
    const { isExact, trips, requests } = await measure(types(1, 20_000, 5000), 1000 * MB);
    expect(isExact).toBe(false);
    expect(trips).toBeLessThanOrEqual(32);
    expect(requests).toBeLessThanOrEqual(1012);
  });

  it('ends a sample of large objects close to its byte limit', async () => {
    const { bytes } = await measure(types(1, 2000, 200_000), 1000 * MB);
    expect(bytes).toBeLessThan(38 * MB);
  });

  it('does not read ahead in a resource that it will sample', async () => {
    const [small, large] = [types(1, 3000, 100), new Map<string, number>()];
    for (let i = 0; i < 9000; i++) large.set(`/registry/secrets/a/s-${i}`, 10_000);
    const alone = await measure(large, 1000 * MB);
    const both = await measure(new Map([...small, ...large]), 1000 * MB);
    expect(both.bytes - alone.bytes).toBeLessThan(1.1 * trueBytes(small));
  });

  it('reads only the namespace that was asked for', async () => {
    const layout = types(100, 24, 10_000);
    const { etcd, count } = distant(layout, 30 * MB);
    const { total } = await explain(etcd, { resource: '', namespace: 'n2' });
    const inside = new Map([...layout].filter(([key]) => key.includes('/n2/')));
    expect(total).toMatchObject({ keys: 600, bytes: trueBytes(inside) });
    expect(count.bytes).toBeLessThan(1.05 * total.bytes);
    expect(count.trips).toBeLessThan(50);
  });

  it('counts every key once if etcd compacts while it reads side by side', async () => {
    const layout = types(100, 30, 100);
    let valueReads = 0;
    const near = readerOf(layout, MB);
    const range: EtcdReader['range'] = async (read) => {
      const revision = !read.keysOnly && ++valueReads > 100 ? 3n : 2n;
      if (read.revision === 2n && revision === 3n) {
        throw new EtcdError({ code: 'compacted', message: '', endpoint: 'a' });
      }
      return { ...(await near.range(read)), revision };
    };
    const etcd = { ...near, range };
    const { total } = await measureUsage({ ...request, etcd, root: '/registry' });
    expect(total).toMatchObject({ keys: 3000, bytes: trueBytes(layout) });
  });

  it.each([
    ['small objects side by side', 1000, (trips: number) => trips < 90],
    ['large objects one at a time, to keep its byte limit', 60_000, (trips: number) => trips > 160],
  ])('reads the history of %s', async (_, bytes, isExpected) => {
    // Each key was written at every revision from 1 to 50.
    const { etcd, count } = distant(types(100, 1, bytes), 100 * MB, (near) => async (read) => {
      const reply = await near.range(read);
      const at = read.revision === undefined || read.revision === 0n ? 50n : read.revision;
      const kvs = reply.kvs.map((kv) => ({
        ...kv,
        createRevision: 1n,
        modRevision: at,
        version: at,
      }));
      return { ...reply, kvs, revision: 50n };
    });
    const { mostRewritten } = await explain(etcd);
    expect(mostRewritten.map(({ writes }) => writes)).toEqual(Array(20).fill(50));
    expect(count.trips).toSatisfy(isExpected);
    expect(count.maxExpectedBytes).toBeLessThanOrEqual(16 * MB);
  });
});

it('stops reading ahead at 16 MB, and frees each range that was read', async () => {
  const [read, ended] = [[0, 0, 0], new Set<number>()];
  const sources = read.map(async function* (_, i) {
    try {
      while (++read[i]! < 10) {
        yield await Promise.resolve({ bytes: 5 * MB, more: true } as RangeReply);
      }
      yield { bytes: 0, more: false } as RangeReply;
    } finally {
      ended.add(i);
    }
  });
  let bytes = 0;
  for await (const page of readAhead(sources, () => false)[0]!) bytes += page.bytes;
  expect([bytes, read, ended]).toEqual([45 * MB, [10, 4, 2], new Set([0])]);
});

describe('usage of one namespace', () => {
  const scope = { resource: '', namespace: 'shop' };
  const storing = (...namespaces: string[]): EtcdReader => {
    const keys = [...namespaces.map((name) => `namespaces/${name}`), 'pods/shop/a'];
    return distant(new Map(keys.map((key) => [`/registry/${key}`, 100])), MB).etcd;
  };

  it.each([
    ['others are stored', ['default', 'shop-2'], 'shop'],
    ['it is stored', ['default', 'shop'], undefined],
    ['no Namespace is stored', [], undefined],
  ])('calls it missing only with evidence: %s', async (_, namespaces, missing) => {
    expect((await explain(storing(...namespaces), scope)).missingNamespace).toBe(missing);
  });

  it.each([
    ['created', storing('default'), storing('default', 'shop')],
    ['deleted', storing('default', 'shop'), storing('default')],
  ])('does not call it missing if it is %s during the read', async (_, before, after) => {
    let etcd = before;
    const range: EtcdReader['range'] = (asked, options) => {
      if (Buffer.from(asked.key).includes('/pods/shop/')) etcd = after;
      return etcd.range(asked, options);
    };
    expect((await explain({ ...before, range }, scope)).missingNamespace).toBeUndefined();
    expect(etcd).toBe(after);
  });
});
