/** Reads one level of the keys outside the storage root, like a directory. Reads no values. */
import { prefixEnd, prefixStart, nextKey, startsWithBytes, compareBytes } from '#common/bytes';
import { rawPrefixWord } from '#common/rawPrefix';
import { rootBytes } from '#engine/kube/resources/resources';
import type { StorageRead } from '#engine/lists/targets/definitions';
import { MAX_LEVEL_ENTRIES, type KeyEntry, type KeyLevel } from '#protocol/explorer';

const KEYS_PER_READ = 100n;
const SLASH = 0x2f;

interface Child {
  readonly prefix: Uint8Array;
  readonly isKey: boolean;
  /** The number of keys from this child's first to the end of the level. */
  readonly keysFromHere: number;
}

export async function readKeyLevel(from: StorageRead, parent: Uint8Array): Promise<KeyLevel> {
  const root = rootBytes(from.root);
  const children = startsWithBytes(parent, root) ? [] : await readChildren(from, parent);
  const entries = children.slice(0, MAX_LEVEL_ENTRIES).flatMap((child, i): KeyEntry[] => {
    if (startsWithBytes(child.prefix, root)) return [];
    const keys = child.keysFromHere - (children[i + 1]?.keysFromHere ?? 0);
    return [{ resource: rawPrefixWord(child.prefix), ...(!child.isKey && { keys }) }];
  });
  return { entries, keysLeft: children[MAX_LEVEL_ENTRIES]?.keysFromHere ?? 0 };
}

/** Each read skips the rest of the last child, so a child costs at most one, however large it is. */
async function readChildren({ etcd, signal }: StorageRead, parent: Uint8Array): Promise<Child[]> {
  const children: Child[] = [];
  const range = { rangeEnd: prefixEnd(parent), limit: KEYS_PER_READ, keysOnly: true };
  let [start, revision] = [prefixStart(parent), 0n];
  for (let reads = 0; reads <= MAX_LEVEL_ENTRIES; reads++) {
    const reply = await etcd.range({ ...range, key: start, revision }, { signal });
    revision ||= reply.revision;
    for (const [i, { key }] of reply.kvs.entries()) {
      if (compareBytes(key, start) < 0) continue;
      // A leading slash is no level of its own.
      const slash = key.indexOf(SLASH, Math.max(1, parent.length));
      const isKey = slash < 0;
      const prefix = isKey ? key : key.subarray(0, slash + 1);
      children.push({ prefix, isKey, keysFromHere: Number(reply.count) - i });
      start = isKey ? nextKey(key) : prefixEnd(prefix);
    }
    if (!reply.more || children.length > MAX_LEVEL_ENTRIES) break;
  }
  return children;
}
