import { expect, it } from 'vitest';
import { utf8, utf8Lossy } from '#common/bytes';
import { EtcdError } from '#engine/etcd/errors';
import type { RangeRequest } from '#engine/etcd/interfaces';
import { checkTokenOnEtcd } from '#engine/lists/targets/tokenOnEtcd';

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
