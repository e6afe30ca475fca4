/** Discovers the stored prefixes with keys-only reads of one key each. */
import { concatBytes, nextKey, prefixEnd, utf8, utf8Lossy } from '#common/bytes';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { discoverNextProbe } from '#engine/kube/resources/resources';

/** Discovery stops here. A real cluster has a few hundred prefixes. */
export const MAX_PREFIXES = 5000;

export interface StoredPrefix {
  /** The path below the root, such as `minions`. */
  readonly prefix: Uint8Array;
  readonly isKey: boolean;
  /** After the prefix, the first key has a namespace and a name. */
  readonly namespaced: boolean;
}

/**
 * Makes one read per prefix, plus one. Calls `onFound` with the count so far before each read. Stops
 * at `limit` prefixes.
 */
export async function discoverPrefixes(
  etcd: Pick<EtcdReader, 'range'>,
  root: Uint8Array,
  signal: AbortSignal,
  onFound: (found: number) => void = () => undefined,
  limit = MAX_PREFIXES,
): Promise<StoredPrefix[]> {
  const prefixes: StoredPrefix[] = [];
  let key = root;
  while (prefixes.length < limit) {
    onFound(prefixes.length);
    const range = { key, rangeEnd: prefixEnd(root), limit: 1n, keysOnly: true };
    const { kvs } = await etcd.range(range, { signal });
    const first = kvs[0];
    if (first?.key.length === root.length && key === root) {
      // The root itself may be a key: start after it.
      key = nextKey(root);
      continue;
    }
    const probe = first && discoverNextProbe(root, first.key);
    if (first === undefined || probe === undefined) break;
    const isKey = first.key.length === root.length + probe.prefix.length;
    const rest = utf8Lossy(first.key.subarray(root.length + probe.prefix.length + 1));
    prefixes.push({ prefix: probe.prefix, isKey, namespaced: rest.includes('/') });
    key = probe.next;
  }
  return prefixes;
}

/** The etcd range of a discovered prefix, or its single key. */
export function rangeOfPrefix(
  root: Uint8Array,
  { prefix, isKey }: StoredPrefix,
): { readonly key: Uint8Array; readonly rangeEnd?: Uint8Array } {
  const key = concatBytes(root, prefix);
  if (isKey) return { key };
  const below = concatBytes(key, utf8('/'));
  return { key: below, rangeEnd: prefixEnd(below) };
}
