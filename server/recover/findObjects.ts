/** Finds the objects of a recovery, each in the state that it had before its deletion began. */
import { pathSegmentNameErrors } from '../kube/selectors';
import { RequestError } from '../lists/errors';
import type { PrepareOptions } from '../lists/prepare';
import { TargetError } from '../lists/targets/errors';
import type { ListTarget } from '../lists/targets/target';
import { NoHistoryError } from '../sources/history/errors';
import type { RawKey } from '../sources/history/keyPlaces';
import type { HistoryOptions } from '../sources/history/search';
import type { Source } from '../sources/source';
import { sourceAtRevision } from '../sources/sourceAtRevision';
import type { FoundObject, FoundObjects, RecoveryQuery } from './found';
import { CLAIMS, findClaims, findVolume, keyOf, VOLUMES } from './states/claims';
import { findEarlierDeletions, isReplaced } from './states/earlierDeletions';
import { findNamespace, readNamespace } from './states/namespaceState';
import { StateFinder, type State } from './states/stateFinder';
import { rawKey, Timeline } from './states/timeline';

export type FindOptions = HistoryOptions & Partial<Pick<PrepareOptions, 'notice'>>;

interface Scope {
  /** Undefined for a whole namespace. */
  readonly target?: ListTarget | undefined;
  /** Empty for all namespaces, or a resource that has none. */
  readonly namespace: string;
  readonly name?: string | undefined;
}

interface Selection {
  readonly states: readonly State[];
  readonly reason: FoundObject['reason'];
  /** Set if all states are of one revision. */
  readonly revision?: number;
  /** Where to look for objects that were deleted before these states. */
  readonly earlierPath?: RawKey | undefined;
}

/** Throws `NoHistoryError`, `RequestError`, `TargetError`, and `EtcdError` for a revision that is not stored. */
export async function findObjects(
  source: Source,
  query: RecoveryQuery,
  options: FindOptions,
): Promise<FoundObjects> {
  const { etcd, cannot } = source;
  if (etcd === undefined) throw new NoHistoryError(cannot.history);
  const past = query.revision ? sourceAtRevision(etcd, query.revision, cannot) : source;
  const scope = await resolveScope(past, query, options);
  const timeline = new Timeline(etcd, (key) => mayBelong(key, scope.namespace), options);
  const finder = new StateFinder(etcd, timeline, await timeline.window(), scope.target);
  const latest = Number(query.revision ?? 0) || finder.window.latest;
  await timeline.checkRevision(latest);
  const { states, reason, revision, earlierPath } = await select(finder, scope, latest);

  const found = new Map<RawKey, FoundObject>();
  for (const state of states) await addObject(finder, found, state, reason);
  // The loop also visits what it adds, so a workload's claims bring their volumes.
  for (const object of found.values()) {
    if (object.isCustom) continue;
    if (object.resource === CLAIMS) {
      const volume = await findVolume(finder, object);
      if (volume) await addObject(finder, found, volume, 'brought');
    } else if (object.reason !== 'namespace') {
      for (const claim of await findClaims(finder, object, revision ?? latest))
        await addObject(finder, found, claim, 'brought');
    }
  }
  const earlier =
    earlierPath === undefined
      ? { deletedEarlier: [] }
      : await findEarlierDeletions(finder, earlierPath, revision ?? latest, found);
  const { gaps, window } = finder;
  if (source.snapshot?.damage) gaps.push({ kind: 'damagedFile' });
  const objects = [...found.values()];
  return {
    objects,
    revision,
    ...earlier,
    gaps,
    oldestRevision: window.oldest,
    cost: timeline.cost,
  };
}

async function resolveScope(
  source: Source,
  { resource, name, namespace }: RecoveryQuery,
  { signal, notice = () => undefined }: FindOptions,
): Promise<Scope> {
  for (const word of [namespace, name ?? '']) {
    const [reason] = pathSegmentNameErrors(word);
    if (reason !== undefined) throw new RequestError({ kind: 'invalidName', name: word, reason });
  }
  if (resource === undefined && namespace === '') throw new RequestError({ kind: 'noResource' });
  if (resource === undefined) return { namespace };
  const target = await source.findTarget({ resource, namespace }, { signal, notice });
  if (target.kind === 'values')
    throw new TargetError('unknownResource', 'recover needs a resource, not a prefix of keys');
  if (target.name === 'namespaces' && name) return { namespace: name };
  if (target.namespaced && name && namespace === '')
    throw new RequestError({ kind: 'noNamespace', resource: target.name, name });
  return { target, namespace: target.namespaced ? namespace : '', name };
}

/** Whether the key is a volume's, the Namespace's, or in that namespace. */
function mayBelong(key: RawKey, namespace: string): boolean {
  const [parent, last] = key.split('/').slice(-2);
  if (namespace === '' || parent === namespace || parent === VOLUMES) return true;
  return parent === 'namespaces' && last === namespace;
}

async function select(finder: StateFinder, scope: Scope, latest: number): Promise<Selection> {
  const { target, namespace, name } = scope;
  if (target === undefined) return selectNamespace(finder, namespace, latest);
  const path = [target.path.slice(1), namespace].filter((part) => part !== '');
  const key = keyOf(finder, ...path, name ?? '');
  if (!name) return selectResource(finder, key, namespace, latest);
  const state = await finder.find(key, latest);
  if (state === undefined) finder.noteMissing(key, false);
  // A StatefulSet replaces a deleted claim with an empty one.
  const earlierPath = target.name === CLAIMS ? key : undefined;
  return { states: state ? [state] : [], reason: 'object', earlierPath };
}

async function selectNamespace(
  finder: StateFinder,
  name: string,
  latest: number,
): Promise<Selection> {
  const own = await findNamespace(finder, name, latest);
  if (own === undefined) finder.noteMissing(keyOf(finder, 'namespaces', name), false);
  const revision = own?.revision ?? latest;
  const states = own ? [own] : [];
  for await (const kv of readNamespace(finder, name, revision))
    states.push(await finder.beforeDeletion(kv, revision));
  return { states, reason: 'namespace', revision, earlierPath: finder.root };
}

/** In a deleted namespace or at a given revision, one state. Otherwise all that the history has. */
async function selectResource(
  finder: StateFinder,
  prefix: RawKey,
  namespace: string,
  latest: number,
): Promise<Selection> {
  const own = namespace === '' ? undefined : await findNamespace(finder, namespace, latest);
  if (own?.isCompacted) finder.gaps.push({ kind: 'compacted', ...finder.nameOf(rawKey(own.kv)) });
  const revision = own?.revision ?? latest;
  const states: State[] = [];
  for (const kv of await finder.timeline.list(prefix, revision))
    states.push(await finder.beforeDeletion(kv, revision));
  if (revision < finder.window.latest)
    return { states, reason: 'resource', revision, earlierPath: prefix };
  const keys = new Set(states.map(({ kv }) => rawKey(kv)));
  const { writes, unsearched } = await finder.timeline.deletions(prefix, latest);
  finder.noteUnsearched(unsearched);
  for (const deletion of writes) {
    const state = keys.has(deletion.key) ? undefined : await finder.deletedState(deletion);
    if (state) states.push(state);
    keys.add(deletion.key);
  }
  return { states, reason: 'resource', earlierPath: prefix };
}

async function addObject(
  finder: StateFinder,
  found: Map<RawKey, FoundObject>,
  state: State,
  reason: FoundObject['reason'],
): Promise<void> {
  const { kv, revision, isCompacted } = state;
  const key = rawKey(kv);
  if (found.has(key)) return;
  const name = finder.nameOf(key);
  const isDeleted = (await finder.survivor(state, finder.window.latest)) === undefined;
  const object = { key: kv.key, ...name, ...finder.read(kv), reason, revision, isDeleted };
  found.set(key, object);
  if (isCompacted && !isReplaced(object)) finder.gaps.push({ kind: 'compacted', ...name });
}
