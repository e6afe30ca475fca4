import { afterEach, expect, it } from 'vitest';
import { prefixEnd, utf8, utf8Lossy } from '#common/bytes';
import { connect } from '#engine/etcd/connect';
import type { WireRangeRequest } from '#engine/etcd/rpc/messages';
import { startOldKine } from '../../../support/oldKine';
import { etcdRefusals, startFakeEtcd } from './fakeEtcd';

const ends: (() => void)[] = [];
afterEach(() => {
  for (const end of ends.splice(0)) end();
});

function open(server: { readonly endpoint: string; stop(): void }) {
  const reader = connect({ endpoints: [server.endpoint] });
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
