import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { latin1, prefixEnd, utf8 } from '#common/cluster/bytes';
import type { EtcdErrorCode } from '#engine/etcd/errors';
import type { EtcdReader, RangeRequest } from '#engine/etcd/interfaces';
import { impossibleCount } from '#engine/etcd/kine';
import { walkKeys, type Child, type WalkOptions } from '#engine/store/reads/walkKeys';
import { scriptedError } from '#test/etcd/scriptedEtcd';
import { runs } from '#test/testSize';
import { countTrips, memoryEtcd } from '../../../support/countTrips';

type Reader = Pick<EtcdReader, 'range'>;

const { signal } = new AbortController();
const times = <T>(length: number, make: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => make(i));
const etcdOf = (keys: readonly string[]) =>
  memoryEtcd(keys.map((key) => [Buffer.from(key, 'latin1')]));
const folders = (count: number, size: (i: number) => number, name = (i: number) => `t${i}s`) =>
  times(count, (i) => times(size(i), (j) => `/${name(i)}/${j}`)).flat();
const rows = (children: readonly Child[]) =>
  children.map(({ prefix, keys }): [string, number] => [latin1(prefix), keys]);
const walk = (etcd: Reader, options: Partial<WalkOptions> = {}, parent = '/') =>
  walkKeys({ etcd, signal }, utf8(parent), { limit: 5000, ...options });

function plainCount(keys: readonly string[], parent = '/'): [string, number][] {
  const counts = new Map<string, number>();
  for (const key of keys.filter((each) => each.startsWith(parent)).sort()) {
    const child = key.slice(0, key.indexOf('/', parent.length) + 1 || undefined);
    counts.set(child, (counts.get(child) ?? 0) + 1);
  }
  return [...counts];
}

it.each(['3.6.0', '3.7.0'])(
  'equals a plain count on etcd %s, whatever the keys',
  async (version) => {
    const letter = fc.constantFrom(...'\0-./09:abz{\xfe\xff'.split(''));
    const name = fc.string({ unit: letter, minLength: 1, maxLength: 4 });
    const folder = fc.tuple(name, fc.constantFrom(0, 0, 1, 3, 24, 30, 100, 600));
    const stored = fc.array(folder, { minLength: 10, maxLength: 40 });
    const [parents, limits] = [fc.constantFrom('', '/', 'a'), fc.constantFrom(1, 7, 12, 5000)];
    const property = fc.property(stored, parents, limits, async (all, parent, limit) => {
      const written = all.flatMap(([path, size]) =>
        size === 0 ? [parent + path] : times(size, (i) => `${parent}${path}/${i || ''}`),
      );
      const keys = [...new Set([...written, '.', '/', 'b'])];
      const expected = plainCount(keys, parent);
      const partial: [string, number][] = [];
      const onFound = (soFar: readonly Child[]) => partial.push(...rows(soFar));
      const { children, keysLeft } = await walk(
        countTrips(etcdOf(keys), version),
        { limit, onFound },
        parent,
      );
      expect(rows(children)).toEqual(expected.slice(0, limit));
      expect(keysLeft).toBe(expected.slice(limit).reduce((sum, [, count]) => sum + count, 0));
      const counts = new Map(expected);
      expect(partial.filter(([child, count]) => counts.get(child) !== count)).toEqual([]);
    });
    await fc.assert(property, runs(20, 1000));
  },
);

describe('trips, and the work of etcd', () => {
  const words = (i: number) => `${((i * 2_654_435_761) % 26 ** 5).toString(26)}s`;
  it.each([
    ['250 small types', folders(250, (i) => 1 + (i % 12)), 8],
    ['2,500 small types', folders(2500, (i) => 1 + (i % 12)), 16],
    ['250 types of 120 keys', folders(250, () => 120), 24],
    ['250 types of 120 keys, named by letters', folders(250, () => 120, words), 24],
  ])('%s', async (_, keys, maxTrips) => {
    const etcd = countTrips(etcdOf(keys));
    const expected = plainCount(keys);
    expect(rows((await walk(etcd)).children)).toEqual(expected);
    const { trips, requests, bytes, countedKeys, maxInFlight, maxExpectedBytes } = etcd.count;
    expect(trips).toBeLessThanOrEqual(maxTrips);
    expect(requests).toBeLessThan(1.5 * expected.length);
    expect(bytes).toBeLessThan(400 * expected.length);
    // With one read for each child, etcd counts half of all keys each time.
    expect(countedKeys).toBeLessThan((keys.length * expected.length) / 2 / 5);
    expect(maxInFlight).toBeLessThanOrEqual(64);
    expect(maxExpectedBytes).toBeGreaterThan(0);
    expect(maxExpectedBytes).toBeLessThanOrEqual(16e6);
  });

  it.each([
    ['250 small types', folders(250, (i) => 1 + (i % 12)), 32],
    ['250 types of 120 keys', folders(250, () => 120), 40],
    ['500 single keys', times(500, (i) => `/${i}`), 25],
  ])('makes etcd 3.6 load few values for %s', async (_, keys, maxTrips) => {
    const etcd = countTrips(etcdOf(keys), '3.6.0');
    const { children } = await walk(etcd);
    expect(rows(children)).toEqual(plainCount(keys));
    expect(etcd.count.loadedKeys).toBeLessThan(4 * children.length);
    expect(etcd.count.maxInFlight).toBeLessThanOrEqual(16);
    expect(etcd.count.trips).toBeLessThanOrEqual(maxTrips);
  });

  it.each([
    ['a short walk', folders(3, () => 600)],
    ['a walk with few keys left', folders(16, () => 30)],
  ])('does not cut %s', async (_, keys) => {
    const etcd = countTrips(etcdOf(keys));
    await walk(etcd);
    expect(etcd.count.maxInFlight).toBe(1);
  });

  it('stops reading at the limit', async () => {
    const etcd = countTrips(etcdOf(times(20_000, (i) => `/${i}`)));
    expect(await walk(etcd, { limit: 500 })).toMatchObject({ keysLeft: 19_500 });
    expect(etcd.count).toMatchObject({ requests: 2, loadedKeys: 600 });
  });

  it('reports more children after each trip but the last', async () => {
    const found: number[] = [];
    await walk(etcdOf(folders(3, () => 200)), { onFound: (soFar) => found.push(soFar.length) });
    expect(found).toEqual([0, 1, 2]);
  });
});

it.each([
  ['only its page', (page: number) => page],
  ['more with each read', (page: number, request: number) => page + 1000 * request],
])('fails if a server counts %s', async (_, count) => {
  const etcd = etcdOf(folders(3, () => 200));
  let requests = 0;
  const range: Reader['range'] = async (request) => {
    const reply = await etcd.range({ ...request, limit: ++requests === 1 ? 1n : 100n });
    return { ...reply, count: BigInt(count(reply.kvs.length, requests)) };
  };
  await expect(walk({ range })).rejects.toThrow(impossibleCount('memory:1').message);
});

describe('revisions', () => {
  const [older, newer] = [folders(5, () => 200), folders(6, () => 150)];

  /** Revision 1 has the older keys. The third request finds a newer revision, or fails with `code`. */
  function changing(code?: EtcdErrorCode): Reader {
    const states = [etcdOf(older), etcdOf(newer)] as const;
    let requests = 0;
    return {
      async range(request) {
        const revision = ++requests < 3 ? 1n : 2n;
        const asked = request.revision || revision;
        if (code && asked < revision) throw scriptedError(code);
        return { ...(await states[asked === 1n ? 0 : 1].range(request)), revision };
      },
    };
  }

  it('stays at the revision of its first reply', async () => {
    const { children, revision } = await walk(changing());
    expect([rows(children), revision]).toEqual([plainCount(older), 1n]);
  });

  it.each(['compacted', 'futureRevision'] as const)('starts over after %s', async (code) => {
    const { children, revision } = await walk(changing(code));
    expect([rows(children), revision]).toEqual([plainCount(newer), 2n]);
  });

  it.each([
    ['compacted', 3],
    ['unavailable', 1],
    ['replyTooLarge', 2],
  ] as const)('fails with %s after %i requests', async (code, requests) => {
    const etcd = countTrips({ range: () => Promise.reject(scriptedError(code)) });
    await expect(walk(etcd)).rejects.toMatchObject({ code });
    expect(etcd.count.requests).toBe(requests);
  });
});

describe('kine', () => {
  const keys = folders(12, () => 120);

  it('gets no range that ends inside the parent', async () => {
    const [etcd, asked] = [etcdOf(keys), [] as RangeRequest[]];
    const range: Reader['range'] = async (request) => {
      asked.push(request);
      return { ...(await etcd.range(request)), isKine: true };
    };
    expect(rows((await walk({ range })).children)).toEqual(plainCount(keys));
    expect(asked.map(({ rangeEnd }) => rangeEnd)).toEqual(asked.map(() => prefixEnd(utf8('/'))));
  });

  it('is asked for one key if a page with its values is too large', async () => {
    const etcd = etcdOf(keys);
    const range: Reader['range'] = (request) =>
      request.limit === 1n ? etcd.range(request) : Promise.reject(scriptedError('replyTooLarge'));
    expect(rows((await walk({ range })).children)).toEqual(plainCount(keys));
  });
});
