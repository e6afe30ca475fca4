import { expect, it } from 'vitest';
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { EtcdError } from '#engine/etcd/errors';
import type { EtcdReader, RangeRequest } from '#engine/etcd/interfaces';
import { checkTokenOnEtcd, describeTokenOnEtcd } from '#engine/lists/targets/tokenOnEtcd';
import { scriptedError } from '#test/etcd/scriptedEtcd';
import { fakeEtcd, lookup } from './fakeEtcd';

/** An empty etcd that refuses reads below `denied`. */
function check(start: string, prefix?: string, denied = '/none/') {
  const requests: RangeRequest[] = [];
  const range = (request: RangeRequest) => {
    requests.push(request);
    const endpoint = 'etcd:2379';
    return utf8Lossy(request.key).startsWith(denied)
      ? Promise.reject(new EtcdError({ code: 'permissionDenied', message: 'denied', endpoint }))
      : Promise.resolve({ kvs: [], count: 0n, more: false, revision: 9n, bytes: 0, endpoint });
  };
  const from = { etcd: { range }, root: '/registry', signal: new AbortController().signal };
  const search = { prefix: prefix === undefined ? undefined : utf8(prefix), guess: false };
  return { requests, result: checkTokenOnEtcd(from, { start, resourceVersion: 5n }, search) };
}

it.each([
  ['web/a\0', '/registry/pods/', 'missing', 1],
  ['web/a\0', undefined, 'missing', 8],
  ['a\0', undefined, 'unconfirmed', 3],
  ['web/a', '/registry/pods/', 'unconfirmed', 1],
  ['web/\ufffd\0', '/registry/pods/', 'unconfirmed', 1],
])('%j below %s is %s after %i keys-only reads of one key', async (start, prefix, kind, reads) => {
  const { requests, result } = check(start, prefix);
  expect((await result).kind).toBe(kind);
  const read = { key: expect.any(Uint8Array) as unknown, revision: 5n, limit: 1n, keysOnly: true };
  expect(requests).toEqual(Array.from({ length: reads }, () => read));
});

it('does not report a key as missing if reading it is denied', async () => {
  expect(await check('web/a\0', undefined, '/registry/secrets/').result).toEqual({
    kind: 'unconfirmed',
    because: 'denied',
  });
  await expect(check('web/a\0', undefined, '/registry/').result).rejects.toThrow('denied');
});

const withSecret = () => fakeEtcd(new Map([['/registry/secrets/web/a', utf8('v')]]));
const anywhere = { prefix: undefined, guess: true };

it('finds the last key among the common resources', async () => {
  const token = { start: 'web/a\0', resourceVersion: 5n };
  const result = await checkTokenOnEtcd(lookup(withSecret().range), token, anywhere);
  expect(result).toEqual({ kind: 'found', guessed: 'secrets' });
  expect(describeTokenOnEtcd(result, 'prod')).toEqual({ title: 'Still valid on prod', detail: '' });
});

it('reads below the root at the latest revision for a token without one', async () => {
  const { range, asked } = withSecret();
  const token = { start: 'web/a\0', resourceVersion: -1n };
  const result = await checkTokenOnEtcd(lookup(range), token, anywhere);
  expect(asked).toMatchObject([{ key: utf8('/registry/web/a\0'), revision: 0n }]);
  expect(describeTokenOnEtcd(result, 'prod').detail).toContain('not the start key');
});

it.each([
  ['compacted', 'Expired on prod (410 Gone)', 'has compacted its revision'],
  ['futureRevision', 'Might not be valid on prod', 'has not reached that revision'],
] as const)('explains the refusal %s', async (code, title, detail) => {
  const range: EtcdReader['range'] = () => Promise.reject(scriptedError(code));
  const token = { start: 'web/a\0', resourceVersion: 5n };
  const text = describeTokenOnEtcd(await checkTokenOnEtcd(lookup(range), token, anywhere), 'prod');
  expect(text).toEqual({ title, detail: expect.stringContaining(detail) as string });
});

it.each([
  ['/registry/pods/', 'It had no key /registry/pods/web/a at that revision'],
  [undefined, 'Its common resources had no such object'],
])('says where it missed the last key, with the prefix %s', async (prefix, detail) => {
  const text = describeTokenOnEtcd(await check('web/a\0', prefix).result, 'prod');
  expect(text.detail).toContain(detail);
});
