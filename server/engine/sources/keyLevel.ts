/** Reads one level of the keys outside the storage root, like a directory. Reads no values. */
import { prefixEnd, prefixStart, startsWithBytes } from '#common/cluster/bytes';
import { rawPrefixWord } from '#common/cluster/rawPrefix';
import { sideBySide } from '#common/time/sideBySide';
import { describeEtcdError } from '#engine/etcd/describe';
import { isEtcdError, noneIfDenied, type EtcdError, type Grant } from '#engine/etcd/errors';
import { rootBytes } from '#engine/kube/resources/resources';
import type { StorageRead } from '#engine/lists/targets/definitions';
import { walkKeys } from '#engine/store/reads/walkKeys';
import { MAX_LEVEL_ENTRIES, type KeyEntry, type KeyLevel } from '#protocol/messages/explorer';
import { isRootRefused } from './kubernetesRoots';

const SLASH = 0x2f;

/**
 * Lists the keys and prefixes directly below `parent`, outside Kubernetes' root. A user who may not
 * read the whole root sees no resources, and so gets the keys inside it too.
 */
export async function readKeyLevel(from: StorageRead, parent: Uint8Array): Promise<KeyLevel> {
  const root = rootBytes(from.root);
  const isInRoot = startsWithBytes(parent, root);
  if (isInRoot && !(await isRootRefused(from))) return { entries: [], keysLeft: 0 };

  try {
    const { children, keysLeft } = await walkKeys(from, parent, {
      // A leading slash is no level of its own.
      findSlash: (key) => key.indexOf(SLASH, Math.max(1, parent.length)),
      limit: MAX_LEVEL_ENTRIES,
    });
    const entries = children
      .filter(({ prefix }) => isInRoot || !startsWithBytes(prefix, root))
      .map(({ prefix, isKey, keys }) => ({
        resource: rawPrefixWord(prefix),
        ...(!isKey && { keys }),
      }));
    return { entries, keysLeft };
  } catch (error) {
    if (!isEtcdError(error, 'permissionDenied')) throw error;
    return readGrantedLevel(from, parent, error);
  }
}

async function readGrantedLevel(
  from: StorageRead,
  parent: Uint8Array,
  refusal: EtcdError,
): Promise<KeyLevel> {
  const root = rootBytes(from.root);
  const lacksRoot = await isRootRefused(from);

  // A list cannot read a range that is no prefix, so only the note names it.
  const grants = (refusal.denied?.grants ?? [])
    .filter(({ kind, key }) => kind !== 'range' && startsWithBytes(key, parent))
    .filter(({ key }) => lacksRoot || !startsWithBytes(key, root))
    .slice(0, MAX_LEVEL_ENTRIES);
  const notes = [describeEtcdError(refusal)];
  if (lacksRoot && startsWithBytes(root, parent)) {
    notes.push(`Not checked: the storage root ${rawPrefixWord(root)} was refused.`);
  }

  const entries = await sideBySide(grants, (grant) => countGranted(from, grant));
  return { entries: entries.flat(), keysLeft: 0, notes };
}

/** Makes the entry for a granted key or prefix, with a prefix's count. Empty if etcd refuses the read after all. */
async function countGranted(
  { etcd, signal }: StorageRead,
  { kind, key }: Grant,
): Promise<KeyEntry[]> {
  const range = kind === 'key' ? { key } : { key: prefixStart(key), rangeEnd: prefixEnd(key) };
  try {
    const keys = Number((await etcd.range({ ...range, countOnly: true }, { signal })).count);
    return [{ resource: rawPrefixWord(key), isGrant: true, ...(kind !== 'key' && { keys }) }];
  } catch (error) {
    return noneIfDenied(error);
  }
}
