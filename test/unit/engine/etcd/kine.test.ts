import { status } from '@grpc/grpc-js';
import { afterEach, expect, it } from 'vitest';
import { prefixEnd, utf8, utf8Lossy } from '#common/cluster/bytes';
import { silentLog } from '#common/process/log';
import { connect, type ConnectionConfig } from '#engine/etcd/connect';
import { isReadable, kineRange } from '#engine/etcd/kineRange';
import type { WireRangeRequest } from '#engine/etcd/rpc/messages';
import { etcdRefusals, Refusal, startFakeEtcd } from '#test/etcd/fakeEtcd';
import { startOldKine } from '#test/etcd/oldKine';

const ends: (() => void)[] = [];
afterEach(() => {
  for (const end of ends.splice(0)) end();
});

function open(
  server: { readonly endpoint: string; stop(): void },
  more: Partial<ConnectionConfig> = {},
) {
  const reader = connect({ endpoints: [server.endpoint], ...more });
  ends.push(() => {
    reader.close();
    server.stop();
  });
  return reader;
}

it.each([
  ['answers', () => ({})],
  [
    'denies',
    () => {
      throw etcdRefusals.denied;
    },
  ],
] as const)(
  'probes a server without a member ID only once, and finds it is not kine when it %s',
  async (_, toQuestion) => {
    const asked: WireRangeRequest[] = [];
    const header = { clusterId: 0n, memberId: 0n, revision: 7n, raftTerm: 0n };
    const server = await startFakeEtcd({
      range: (request) => {
        asked.push(request);
        return request.keysOnly ? toQuestion() : { header, count: 1n };
      },
    });
    const reader = open(server);
    for (let i = 0; i < 3; i++) {
      expect(await reader.range({ key: utf8('a') })).toMatchObject({ revision: 7n, count: 1n });
    }
    expect(asked).toHaveLength(4);
    expect(reader.isKine).toBe(false);
  },
);

it.each(['0.11.8', '0.13.19'] as const)(
  'reads part of a directory from kine %s',
  async (release) => {
    const names = ['c', 'a', 'd', 'b'];
    const value = utf8('v');
    const entries = names.map((name) => [`/registry/x/${name}`, value] as const);
    const reader = open(await startOldKine(release, entries));
    const keysOf = async (key: string, rangeEnd: Uint8Array, keysOnly = false) => {
      const { kvs, count } = await reader.range({ key: utf8(key), rangeEnd, keysOnly });
      expect(count).toBe(BigInt(kvs.length));
      expect(kvs.every((kv) => kv.value.length === (keysOnly ? 0 : 1))).toBe(true);
      return kvs.map((kv) => utf8Lossy(kv.key).at(-1)).join('');
    };
    expect(await keysOf('/registry/x/b', utf8('/registry/x/c\0'))).toBe('bc');
    expect(await keysOf('/registry/x/b', utf8('/registry/x/c\0'), true)).toBe('bc');
    expect(await keysOf('/registry/x/b\0', prefixEnd(utf8('/registry/x/')))).toBe('cd');
    expect(await keysOf('/registry/', prefixEnd(utf8('/registry/')), true)).toBe('abcd');
  },
);

const threeKeys = ['c', 'a', 'b'].map((name) => [`/x/${name}`, utf8('v')] as const);

it('counts a whole directory of an unsorted kine without its values, and a part by reading it', async () => {
  const kine = await startOldKine('0.11.8', threeKeys);
  const reader = open(kine);
  const count = (key: string) =>
    reader.range({ key: utf8(key), rangeEnd: utf8('/x0'), countOnly: true });
  expect(await count('/x/')).toMatchObject({ count: 3n, kvs: [] });
  expect(kine.answered.map(({ countOnly }) => countOnly)).toEqual([true]);
  expect(await count('/x/b')).toMatchObject({ count: 2n, kvs: [] });
});

it('reads from a key to the open end between two text bounds, since kine misreads a NUL', async () => {
  const features = { keysOnly: true, sorted: true };
  const request = { key: utf8('b'), rangeEnd: Uint8Array.of(0) };
  const numbers = { createRevision: 1n, modRevision: 1n, version: 1n, lease: 0n };
  const kvs = ['a', 'b', 'c'].map((key) => ({ key: utf8(key), value: utf8('v'), ...numbers }));
  const reply = await kineRange(features, request, ({ key, rangeEnd }) => {
    expect([key, rangeEnd]).toEqual([utf8('\x01'), utf8('\u{10ffff}')]);
    return Promise.resolve({ kvs, count: 3n, more: false, revision: 3n, bytes: 0, endpoint: '' });
  });
  expect([reply.kvs, isReadable(features, request)]).toEqual([kvs.slice(1), false]);
});

it.each([true, false])('trusts a keys-only reply if kine has that option: %s', (keysOnly) => {
  expect(isReadable({ keysOnly, sorted: true }, { key: utf8('a'), keysOnly: true })).toBe(keysOnly);
});

it('answers a stream to the open end with one Range', async () => {
  const kine = await startOldKine('0.13.19', threeKeys);
  const chunks = [];
  for await (const chunk of open(kine).rangeStream({
    key: utf8('/'),
    rangeEnd: Uint8Array.of(0),
  })) {
    chunks.push(chunk);
  }
  expect(chunks).toMatchObject([{ revision: 3n, isKine: true }]);
});

it('warns that kine has no serializable reads, and reads without them', async () => {
  const warnings: string[] = [];
  const log = { ...silentLog, warn: (line: string) => void warnings.push(line) };
  const reader = open(await startOldKine('0.13.19', threeKeys), { serializable: true, log });
  expect((await reader.range({ key: utf8('/x/a') })).count).toBe(1n);
  expect(warnings).toEqual([expect.stringContaining('serializable')]);
});

const DIRECTORY = { key: utf8('/a/'), rangeEnd: utf8('/a0') };
const revisions = { createRevision: 1n, modRevision: 1n, version: 1n, lease: 0n };
const stored = { key: utf8('/a/b'), value: utf8('v'), ...revisions };
const headerFrom = (id: bigint) => ({ clusterId: id, memberId: id, revision: 7n, raftTerm: 0n });

it("reads from MicroK8s' store, which calls an option unsupported", async () => {
  const header = headerFrom(0n);
  const server = await startFakeEtcd({
    range: ({ keysOnly }) => {
      if (keysOnly) throw new Refusal(status.UNKNOWN, 'keysOnly is unsupported');
      return { header, kvs: [stored], count: 1n };
    },
    status: () => ({ header }),
  });
  const reader = open(server);
  expect((await reader.range(DIRECTORY)).kvs).toHaveLength(1);
  expect((await reader.range({ ...DIRECTORY, keysOnly: true })).kvs).toHaveLength(1);
  expect(reader.isKine).toBe(true);
});

/** A server whose pages have one key and more to come. `countedAt` has each count's revision. */
async function counting(memberId: bigint, inPage: bigint, alone: bigint) {
  const header = headerFrom(memberId);
  const countedAt: bigint[] = [];
  const server = await startFakeEtcd({
    range: ({ countOnly, rangeEnd, revision }) => {
      if (rangeEnd.length === 0) return { header };
      if (!countOnly) return { header, kvs: [stored], count: inPage, more: true };
      countedAt.push(revision);
      return { header, count: alone };
    },
  });
  const reader = open(server);
  const read = (revision: bigint) => reader.range({ ...DIRECTORY, limit: 1n, revision });
  return { read, countedAt };
}

it.each([
  [0n, 2n],
  [5n, 1n],
])('counts again if member %s counts %s for a page of one key', async (memberId, inPage) => {
  const { read, countedAt } = await counting(memberId, inPage, 40n);
  expect([(await read(0n)).count, (await read(3n)).count]).toEqual([40n, 40n]);
  expect(countedAt).toEqual([7n, 3n]);
});

it.each([
  [0n, 3n],
  [5n, 2n],
])('trusts member %s if it counts %s for a page of one key', async (memberId, inPage) => {
  const { read, countedAt } = await counting(memberId, inPage, 40n);
  expect([(await read(0n)).count, countedAt]).toEqual([inPage, []]);
});

it('fails if the second count cannot be true either', async () => {
  const { read } = await counting(0n, 2n, 1n);
  await expect(read(0n)).rejects.toThrow('its count of keys cannot be true');
});
