/** Names the deleted objects that a recovery leaves out, so that the user can go further back. */
import { listAt, textAt, valueAt } from '../../lists/targets/jsonFields';
import type { RawKey } from '../../sources/history/keyPlaces';
import type { EarlierDeletion, FoundObject, FoundObjects } from '../found';
import { CLAIMS, VOLUMES } from './claims';
import type { StateFinder } from './stateFinder';

/** A new object of the same name does not have the old one's data. */
const WITH_DATA = [CLAIMS, 'namespaces'];
/** Kubernetes deletes these all the time. A claim brings its volume. */
const NOT_NAMED = ['events', 'endpoints', 'leases', VOLUMES];
const BUILT_IN_OWNER = /^(v1|apps\/.*|batch\/.*)$/;

/** Whether Kubernetes makes the object again for its owner. */
export const isReplaced = ({ resource, value }: Pick<FoundObject, 'resource' | 'value'>): boolean =>
  resource !== CLAIMS &&
  listAt(value, 'metadata', 'ownerReferences').some(
    (owner) =>
      valueAt(owner, 'controller') === true && BUILT_IN_OWNER.test(textAt(owner, 'apiVersion')),
  );

export async function findEarlierDeletions(
  finder: StateFinder,
  path: RawKey,
  upTo: number,
  found: ReadonlyMap<RawKey, FoundObject>,
): Promise<Pick<FoundObjects, 'deletedEarlier' | 'unsearchedEarlier'>> {
  const { writes, unsearched } = await finder.timeline.deletions(path, upTo);
  const earlier = new Map<RawKey, EarlierDeletion>();
  for (const write of writes) {
    const { key } = write;
    const name = finder.nameOf(key);
    if (name.resource === '' || NOT_NAMED.includes(name.resource) || earlier.has(key)) continue;
    const namesake = found.get(key);
    if (namesake && (!WITH_DATA.includes(name.resource) || namesake.revision < write.revision))
      continue;
    const kv = write.before();
    if (kv === undefined || isReplaced({ ...name, ...finder.read(kv) })) continue;
    const { revision } = await finder.beforeDeletion(kv, write.revision - 1);
    earlier.set(key, { ...name, revision });
  }
  const deletedEarlier = [...earlier.values()].sort((a, b) => b.revision - a.revision);
  return { deletedEarlier, unsearchedEarlier: unsearched };
}
