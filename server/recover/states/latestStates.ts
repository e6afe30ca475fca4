/** Finds what became of the found objects: which are still being deleted, and what went with a CRD. */
import { prefixEnd, utf8 } from '#common/cluster/bytes';
import { holdingFinalizers } from '#engine/lists/targets/deletion';
import { textAt } from '#engine/lists/targets/jsonFields';
import type { RawKey } from '#engine/sources/history/keyPlaces';
import type { DeletedDefinition, FoundObject, HeldObject, OwnNamespace } from '../found';
import { whyLeftOut } from '../manifests/whyLeftOut';
import { builtInKindOf } from '../verdict';
import type { State, StateFinder } from './stateFinder';
import { rawKey } from './timeline';

const MAX_NEWEST = 3;

/** The objects of these states that are still being deleted at the latest revision. `path` is their key or prefix. */
export async function findHeld(
  finder: StateFinder,
  path: RawKey,
  states: readonly State[],
): Promise<HeldObject[]> {
  const { timeline, window } = finder;
  const created = new Map(states.map(({ kv }) => [rawKey(kv), kv.createRevision]));
  const current = path.endsWith('/')
    ? await timeline.list(path, window.latest)
    : [await timeline.get(path, window.latest)];
  return current.flatMap((kv) => {
    const isFound = kv !== undefined && created.get(rawKey(kv)) === kv.createRevision;
    const object = isFound && finder.isBeingDeleted(kv) ? finder.peek(kv) : undefined;
    const finalizers = holdingFinalizers(object);
    if (kv === undefined || finalizers === undefined) return [];

    return { ...finder.nameOf(rawKey(kv)), uid: textAt(object, 'metadata', 'uid'), finalizers };
  });
}

/** Whether the object of this state is still there at the latest revision, and is not being deleted. */
async function stillExists(finder: StateFinder, { kv }: State): Promise<boolean> {
  const current = await finder.existing(rawKey(kv), finder.window.latest);
  return current?.kv.createRevision === kv.createRevision;
}

/** The CRDs among these states that are deleted and had objects, which Kubernetes deletes with them. */
export async function findDeletedDefinitions(
  finder: StateFinder,
  states: readonly State[],
): Promise<DeletedDefinition[]> {
  const { timeline } = finder;
  const definitions: DeletedDefinition[] = [];
  for (const state of states) {
    const { name, ...resource } = finder.nameOf(rawKey(state.kv));
    const isDefinition = builtInKindOf(resource) === 'CustomResourceDefinition';
    if (!isDefinition || (await stillExists(finder, state))) continue;

    const { revision } = state;
    const [plural, ...group] = name.split('.');
    const key = utf8(`${finder.root}${group.join('.')}/${plural}/`);
    const range = { key, rangeEnd: prefixEnd(key), countOnly: true };
    const { count } = await timeline.readerAt(revision).range(range, { signal: timeline.signal });
    if (count > 0n) definitions.push({ name, revision, objects: Number(count) });
  }

  return definitions;
}

/** Dates a Namespace that is not deleted, and its newest objects: any of them may have replaced a lost one. */
export async function findLivingNamespace(
  finder: StateFinder,
  namespace: State,
  found: ReadonlyMap<RawKey, FoundObject>,
  states: readonly State[],
): Promise<OwnNamespace | undefined> {
  if (!(await stillExists(finder, namespace))) return undefined;

  const isWanted = ({ kv }: State): boolean => {
    const object = found.get(rawKey(kv));
    return object !== undefined && object.namespace !== '' && !whyLeftOut(object);
  };

  const newest = states
    .filter(isWanted)
    .sort((a, b) => Number(b.kv.createRevision - a.kv.createRevision))
    .slice(0, MAX_NEWEST);
  return {
    newest: [...newest, namespace].map(({ kv }) => ({
      ...finder.nameOf(rawKey(kv)),
      createdAt: finder.creationTime(kv),
    })),
  };
}
