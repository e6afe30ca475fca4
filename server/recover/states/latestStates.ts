/** Finds what still exists of the found objects. */
import type { KeyValue } from '#engine/etcd/interfaces';
import { holdingFinalizers } from '#engine/lists/targets/deletion';
import { textAt } from '#engine/lists/targets/jsonFields';
import type { FoundObject, HeldObject, OwnNamespace } from '../found';
import { whyLeftOut } from '../manifests/whyLeftOut';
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
      const finalizers = holdingFinalizers(object);
      const uid = textAt(object, 'metadata', 'uid');
      return finalizers ? { ...finder.nameOf(rawKey(kv)), uid, finalizers } : [];
    });
}

/** Dates a Namespace that is not deleted, and its newest objects: any of them may have replaced a lost one. */
export async function findLivingNamespace(
  finder: StateFinder,
  { kv }: State,
  objects: readonly FoundObject[],
): Promise<OwnNamespace | undefined> {
  if (!(await finder.stillExists(kv))) return undefined;

  const newest = objects
    .filter((each) => each.namespace !== '' && !whyLeftOut(each))
    .map(({ group, resource, namespace, name, value }) => {
      const createdAt = Date.parse(textAt(value, 'metadata', 'creationTimestamp'));
      return { group, resource, namespace, name, createdAt };
    })
    .filter(({ createdAt }) => !Number.isNaN(createdAt))
    .sort((a, b) => b.createdAt - a.createdAt)
    .slice(0, MAX_NEWEST);
  const own = { ...finder.nameOf(rawKey(kv)), createdAt: finder.creationTime(kv) };
  return { newest: [...newest, own] };
}
