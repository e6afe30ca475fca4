import { expect, it } from 'vitest';
import { utf8 } from '#common/bytes';
import type { EtcdErrorCode } from '#engine/etcd/errors';
import type { RangeRequest } from '#engine/etcd/interfaces';
import { readKeyPages } from '#engine/store/readPages';
import { scriptedError, scriptedEtcd } from '../../../support/scriptedEtcd';
import { etcdWithPods } from './readContext';

/** Reads five keys from an etcd that fails each page above `maxPage` with this code. */
function read(maxPage: bigint, code: EtcdErrorCode) {
  const pods = etcdWithPods(5);
  const limits: bigint[] = [];
  const range = (request: RangeRequest) => {
    limits.push(request.limit!);
    return request.limit! > maxPage ? Promise.reject(scriptedError(code)) : pods.range(request);
  };
  const { signal } = new AbortController();
  const keys = { etcd: scriptedEtcd({ range }).reader, start: utf8('/'), end: utf8('0'), signal };
  async function count(): Promise<number> {
    let found = 0;
    for await (const { kvs } of readKeyPages(keys, 5, 1)) found += kvs.length;
    return found;
  }
  return { limits, found: count() };
}

it('shrinks a page that is too large, down to one key', async () => {
  expect(await read(2n, 'replyTooLarge').found).toBe(5);
  const { limits, found } = read(0n, 'replyTooLarge');
  await expect(found).rejects.toMatchObject({ code: 'replyTooLarge' });
  expect(limits.filter((limit) => limit === 1n)).toEqual([1n]);
});

it('does not repeat a page that fails for another reason', async () => {
  const { limits, found } = read(2n, 'unavailable');
  await expect(found).rejects.toMatchObject({ code: 'unavailable' });
  expect(limits).toHaveLength(1);
});
