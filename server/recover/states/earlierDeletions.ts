/** Names the deleted objects that a recovery leaves out, so that the user can go further back. */
import { textAt } from '#engine/lists/targets/jsonFields';
import type { RawKey } from '#engine/sources/history/keyPlaces';
import type { EarlierDeletion, FoundObject, FoundObjects } from '../found';
import { whyLeftOut } from '../manifests/whyLeftOut';
import { CLAIMS, VOLUMES } from './claims';
import type { State, StateFinder } from './stateFinder';
import type { Deletions } from './timeline';

/** A new object of the same name does not have the old one's data. */
const WITH_DATA = [CLAIMS, 'namespaces'];
/** Kubernetes deletes these all the time. A claim brings its volume. */
const NOT_NAMED = ['events', 'endpoints', 'leases', VOLUMES];

export async function findEarlierDeletions(
  finder: StateFinder,
  searches: readonly Deletions[],
  found: ReadonlyMap<RawKey, Pick<FoundObject, 'value' | 'revision'>>,
  namespace: State | undefined,
): Promise<Pick<FoundObjects, 'deletedEarlier' | 'unsearchedEarlier'>> {
  const earlier = new Map<RawKey, EarlierDeletion>();
  for (const write of searches.flatMap(({ writes }) => writes)) {
    const { key } = write;
    const name = finder.nameOf(key);
    if (name.resource === '' || NOT_NAMED.includes(name.resource) || earlier.has(key)) continue;

    const namesake = found.get(key);

    // A found object of the same name covers this deletion, unless it is a newer claim or
    // Namespace: that lacks the old data.
    if (namesake && (!WITH_DATA.includes(name.resource) || namesake.revision < write.revision)) {
      continue;
    }

    const kv = write.before();
    if (kv === undefined) continue;

    if (whyLeftOut({ ...name, ...finder.read(kv), reason: 'resource', revision: write.revision })) {
      continue;
    }

    const volume = name.resource === CLAIMS ? textAt(finder.peek(kv), 'spec', 'volumeName') : '';

    // A claim that was recovered before has its old disk again.
    if (volume !== '' && textAt(namesake?.value, 'spec', 'volumeName') === volume) continue;

    const { revision } = await finder.beforeDeletion(kv, write.revision - 1);
    earlier.set(key, {
      ...name,
      revision,
      createRevision: Number(kv.createRevision),
      isReplaced: namesake !== undefined,
      isOfEarlierNamespace: write.revision < (namespace?.kv.createRevision ?? 0),
      volume,
    });
  }

  const deletedEarlier = [...earlier.values()].sort((a, b) => b.revision - a.revision);
  return {
    deletedEarlier,
    unsearchedEarlier: searches.find((each) => each.unsearched)?.unsearched,
  };
}
