import { expect, it } from 'vitest';
import { compareBytes, concatBytes, utf8 } from '#common/bytes';
import type { EtcdReader, RangeRequest } from '#engine/etcd/interfaces';
import { countNamespaces } from '#engine/sources/usage/namespaces';

/** Answers from these keys as etcd does: the first key, and how many there are. */
function readerOf(keys: readonly Uint8Array[]): EtcdReader {
  const range = ({ key, rangeEnd }: RangeRequest): Promise<unknown> => {
    const found = keys.filter(
      (each) =>
        compareBytes(each, key) >= 0 && compareBytes(each, rangeEnd ?? new Uint8Array()) < 0,
    );
    const kvs = found.slice(0, 1).map((first) => ({ key: first }));
    return Promise.resolve({ kvs, count: BigInt(found.length), revision: 1n });
  };
  return { range } as Partial<EtcdReader> as EtcdReader;
}

it('a namespace that is not UTF-8 is counted once', async () => {
  const odd = concatBytes(utf8('/registry/pods/'), Uint8Array.of(0xff));
  const reader = readerOf([
    utf8('/registry/pods/a/1'),
    utf8('/registry/pods/a/2'),
    utf8('/registry/pods/a/3'),
    concatBytes(odd, utf8('/1')),
    concatBytes(odd, utf8('/2')),
  ]);
  const signal = new AbortController().signal;
  const { namespaces, truncated } = await countNamespaces(reader, utf8('/registry/pods/'), signal);
  expect(namespaces.map(({ namespace, keys }) => [namespace, keys])).toEqual([
    ['a', 3],
    ['\ufffd', 2],
  ]);
  expect(truncated).toBe(false);
});
