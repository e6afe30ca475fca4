/** Reads one level of the keys outside the storage root, like a directory. Reads no values. */
import { startsWithBytes } from '#common/bytes';
import { rawPrefixWord } from '#common/rawPrefix';
import { rootBytes } from '#engine/kube/resources/resources';
import type { StorageRead } from '#engine/lists/targets/definitions';
import { walkKeys } from '#engine/store/walkKeys';
import { MAX_LEVEL_ENTRIES, type KeyLevel } from '#protocol/explorer';

const SLASH = 0x2f;

export async function readKeyLevel(from: StorageRead, parent: Uint8Array): Promise<KeyLevel> {
  const root = rootBytes(from.root);
  if (startsWithBytes(parent, root)) return { entries: [], keysLeft: 0 };
  const { children, keysLeft } = await walkKeys(from, parent, {
    // A leading slash is no level of its own.
    findSlash: (key) => key.indexOf(SLASH, Math.max(1, parent.length)),
    limit: MAX_LEVEL_ENTRIES,
  });
  const entries = children
    .filter(({ prefix }) => !startsWithBytes(prefix, root))
    .map(({ prefix, isKey, keys }) => ({
      resource: rawPrefixWord(prefix),
      ...(!isKey && { keys }),
    }));
  return { entries, keysLeft };
}
