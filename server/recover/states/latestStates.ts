/** Finds what still exists of the found objects. */
import type { KeyValue } from '#engine/etcd/interfaces';
import { textAt } from '#engine/lists/targets/jsonFields';
import { readDeletion } from '#engine/sources/deletionTally';
import type { RawKey } from '#engine/sources/history/keyPlaces';
import type { DatedObject, FoundObject, HeldObject } from '../found';
import { whyLeftOut } from '../manifests/whyLeftOut';
import { builtInKindOf } from '../verdict';
import type { State, StateFinder } from './stateFinder';
import { rawKey } from './timeline';

const MAX_NEWEST = 3;

/** The objects of these states that are still being deleted. `current` are the values at the latest revision. */
export function findHeld(
  finder: StateFinder,
  states: readonly State[],
  current: readonly KeyValue[],
): HeldObject[] {
  const created = new Map(states.map(({ kv }) => [rawKey(kv), kv.createRevision]));
  return current
    .filter((kv) => created.get(rawKey(kv)) === kv.createRevision && finder.isBeingDeleted(kv))
    .flatMap((kv) => {
      const object = finder.peek(kv);
      const deletion = readDeletion(object);
      const uid = textAt(object, 'metadata', 'uid');
      return deletion ? { ...finder.nameOf(rawKey(kv)), uid, deletion } : [];
    });
}

/** The CRDs of these states that are missing from `current`, made again, or being deleted. */
export function findDefinitions(
  finder: StateFinder,
  states: readonly State[],
  current: readonly KeyValue[],
): Pick<FoundObject, 'name' | 'revision'>[] {
  const byKey = new Map(current.map((kv) => [rawKey(kv), kv]));
  return states.flatMap(({ kv, revision }) => {
    const object = finder.nameOf(rawKey(kv));
    if (builtInKindOf(object) !== 'CustomResourceDefinition') return [];

    const now = byKey.get(rawKey(kv));
    const exists = now?.createRevision === kv.createRevision && !finder.isBeingDeleted(now);
    return exists ? [] : { name: object.name, revision };
  });
}

/**
 * When a namespace's newest objects, and the Namespace itself, were created: any of them may have
 * replaced a lost one. Undefined if the Namespace is deleted.
 */
export async function findNewest(
  finder: StateFinder,
  own: State,
  states: readonly State[],
  found: ReadonlyMap<RawKey, FoundObject>,
): Promise<DatedObject[] | undefined> {
  if (!(await finder.stillExists(own.kv))) return undefined;

  const isWanted = ({ kv }: State): boolean => {
    const object = found.get(rawKey(kv));
    return object !== undefined && object.namespace !== '' && !whyLeftOut(object);
  };

  // An encrypted object shows no creation time, but etcd knows its revision.
  const newest = states
    .filter(isWanted)
    .sort((a, b) => Number(b.kv.createRevision - a.kv.createRevision))
    .slice(0, MAX_NEWEST);
  return [...newest, own].map(({ kv }) => ({
    ...finder.nameOf(rawKey(kv)),
    createdAt: finder.creationTime(kv),
  }));
}
