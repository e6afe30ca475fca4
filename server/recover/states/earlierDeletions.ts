/** Names the deleted objects that a recovery leaves out, so that the user can go further back. */
import { textAt } from '#engine/lists/targets/jsonFields';
import type { RawKey } from '#engine/sources/history/keyPlaces';
import type { EarlierDeletion, FoundObjects } from '../found';
import { whyLeftOut } from '../manifests/whyLeftOut';
import { holdsData } from '../verdict';
import { CLAIMS, VOLUMES } from './claims';
import { hasOtherContent } from './namesakes';
import type { State, StateFinder } from './stateFinder';
import type { Deletions } from './timeline';

/** Kubernetes deletes these all the time. A claim brings its volume. */
const NOT_NAMED = ['events', 'endpoints', 'leases', VOLUMES];

export async function findEarlierDeletions(
  finder: StateFinder,
  searches: readonly Deletions[],
  found: ReadonlyMap<RawKey, State>,
  namespace: State | undefined,
): Promise<Pick<FoundObjects, 'deletedEarlier' | 'unsearchedEarlier'>> {
  const earlier = new Map<RawKey, EarlierDeletion>();
  for (const write of searches.flatMap(({ writes }) => writes)) {
    const { key } = write;
    const name = finder.nameOf(key);
    if (name.resource === '' || NOT_NAMED.includes(name.resource) || earlier.has(key)) continue;

    // The found object is this one, in a state from before its deletion.
    const namesake = found.get(key);
    if (namesake && namesake.revision < write.revision) continue;

    const kv = write.before();
    if (kv === undefined) continue;

    if (whyLeftOut({ ...name, ...finder.read(kv), reason: 'resource', revision: write.revision })) {
      continue;
    }

    const volume = name.resource === CLAIMS ? textAt(finder.peek(kv), 'spec', 'volumeName') : '';

    // A claim that was recovered before has its old disk again.
    const newerVolume = namesake && textAt(finder.peek(namesake.kv), 'spec', 'volumeName');
    if (volume !== '' && newerVolume === volume) continue;

    const state = await finder.beforeDeletion(kv, write.revision - 1);
    const mayBeCovered = namesake !== undefined && !holdsData(name);
    if (mayBeCovered && !hasOtherContent(finder, state, namesake)) continue;

    earlier.set(key, {
      ...name,
      revision: state.revision,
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
