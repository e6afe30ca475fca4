/** Counts the keys of each namespace without reading them: one request for each namespace. */
import { concatBytes, prefixEnd, utf8, utf8Lossy } from '#common/bytes';
import type { EtcdReader } from '#engine/etcd/interfaces';
import type { StoredNamespaces } from '#protocol/explorer';

const MAX_NAMESPACES = 500;
const SLASH = 0x2f;

/** `start` is the prefix of a namespaced resource, such as `/registry/pods/`. */
export async function countNamespaces(
  etcd: Pick<EtcdReader, 'range'>,
  start: Uint8Array,
  signal: AbortSignal,
): Promise<StoredNamespaces> {
  const rangeEnd = prefixEnd(start);
  const found: { readonly prefix: Uint8Array; readonly left: number }[] = [];
  let key = start;
  let revision = 0n;
  for (;;) {
    const range = { key, rangeEnd, limit: 1n, keysOnly: true, revision };
    const reply = await etcd.range(range, { signal });
    ({ revision } = reply);
    const first = reply.kvs[0]?.key;
    const left = Number(reply.count);
    if (first === undefined || found.length >= MAX_NAMESPACES) {
      const namespaces = found.map(({ prefix, left: from }, i) => ({
        namespace: utf8Lossy(prefix.subarray(start.length, -1)),
        keys: from - (found[i + 1]?.left ?? left),
      }));
      namespaces.sort((a, b) => b.keys - a.keys);
      return { namespaces, truncated: first !== undefined };
    }
    const slash = first.indexOf(SLASH, start.length);
    const prefix = concatBytes(first.subarray(0, slash < 0 ? first.length : slash), utf8('/'));
    found.push({ prefix, left });
    key = prefixEnd(prefix);
  }
}
