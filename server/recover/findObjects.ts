/** Finds the objects of a recovery, each in the state that it had before its deletion began. */
import type { KeyValue } from '#engine/etcd/interfaces';
import { pathSegmentNameErrors } from '#engine/kube/selectors/index';
import { RequestError } from '#engine/lists/errors';
import type { PrepareOptions } from '#engine/lists/prepare';
import { TargetError } from '#engine/lists/targets/errors';
import { textAt } from '#engine/lists/targets/jsonFields';
import { wantedForm, type ListTarget } from '#engine/lists/targets/target';
import { NoHistoryError } from '#engine/sources/history/errors';
import type { RawKey } from '#engine/sources/history/keyPlaces';
import type { HistoryOptions } from '#engine/sources/history/search';
import { findWriteTime } from '#engine/sources/snapshot/writeTime';
import type { Source } from '#engine/sources/source';
import { sourceAtRevision } from '#engine/sources/sourceAtRevision';
import type { FoundObject, FoundObjects, OtherRoot, RecoveryQuery } from './found';
import { whyLeftOut } from './manifests/whyLeftOut';
import { CLAIMS, findClaims, findVolume, keyOf, preloadVolumes, VOLUMES } from './states/claims';
import { findEarlierDeletions } from './states/earlierDeletions';
import { findDefinitions, findHeld, findNewest } from './states/latestStates';
import {
  findDeletedNamespace,
  findNamespace,
  findOtherRoots,
  findTerminatingNamespaces,
  lacksNamespace,
  readNamespace,
} from './states/namespaceState';
import { findNamesakes, findNotDeleted, findSuperseded, mayHaveNamesake } from './states/namesakes';
import { findOtherDeletions } from './states/otherDeletions';
import { StateFinder, type State } from './states/stateFinder';
import { rawKey, Timeline, type Deletions } from './states/timeline';
import { checkVolumes } from './states/volumes';

export type FindOptions = HistoryOptions & Partial<Pick<PrepareOptions, 'notice'>>;

interface Scope {
  /** Undefined for a whole namespace. */
  readonly target?: ListTarget | undefined;
  /** Empty for all namespaces, or a resource that has none. */
  readonly namespace: string;
  readonly name?: string | undefined;
  /** The user chose the revision. */
  readonly isChosen: boolean;
}

interface Selection {
  readonly states: readonly State[];
  readonly reason: FoundObject['reason'];
  /** Set if all states are of one revision. */
  readonly revision?: number;
  /** The Namespace of the states, unless one object was named. */
  readonly own?: State | undefined;
  /** What the named object or resource has at the source's latest revision. */
  readonly current?: readonly KeyValue[];
  /** Where to look for objects that were deleted before these states. */
  readonly earlierPath?: RawKey | undefined;
  readonly otherRoots?: readonly OtherRoot[];
}

/**
 * Finds the objects to recover in etcd's history, with the claims, volumes and Namespaces that they
 * need. Throws `NoHistoryError`, `RequestError`, `TargetError`, and `EtcdError` for a revision that is
 * not stored.
 */
export async function findObjects(
  source: Source,
  query: RecoveryQuery,
  options: FindOptions,
): Promise<FoundObjects> {
  const { finder, scope, named, latest } = await openSearch(source, query, options);
  const { timeline } = finder;
  const isChosen = Boolean(query.revision);
  const selection = await select(finder, { ...scope, isChosen }, latest);
  const { states, reason, revision, own, current = [], earlierPath, otherRoots = [] } = selection;
  const upTo = revision ?? latest;

  const found = createFoundSet(finder, named);
  for (const state of states) found.add(state, reason);
  noteStoredVersion([...found.objects.values()], named?.form.apiVersion, options);

  const earlierSearch = earlierPath ? [await timeline.deletions(earlierPath, upTo)] : [];
  const storage = await addStorage(finder, found, scope.namespace, upTo);
  const searches = [...earlierSearch, ...storage.searches];
  const deletedNamespaces = await addNamespaces(finder, found, storage.namespaces, scope);

  const earlier = await findEarlierDeletions(finder, searches, found.states, own);
  const single = reason === 'object' ? states[0] : undefined;
  const { otherDeletions, superseded, notDeleted } = single
    ? await checkNamedObject(finder, single, found, earlier.deletedEarlier, isChosen)
    : {};
  const { noHistory } = timeline;
  if (noHistory && found.objects.size === 0) throw noHistory;

  const { gaps, window } = finder;
  gaps.push(...sourceGaps(source, timeline, reason === 'resource' || upTo < latest));
  return {
    objects: [...found.objects.values()],
    named: scope.target?.groupResource,
    notDeleted,
    mayHaveNamesake: single && !isChosen && (await mayHaveNamesake(finder, single)),
    revision,
    replacedAt: own?.replacedAt,
    newest: own && (await findNewest(finder, own, states, found.objects)),
    // A named CRD counts even if it exists: the source may be a backup from before its deletion.
    definitions: findDefinitions(finder, states, single ? [] : current),
    held: findHeld(finder, states, current),
    ...earlier,
    lacksHistory: noHistory !== undefined,
    otherDeletions,
    superseded,
    ...(await checkVolumes(finder, storage.printed, searches, earlier.deletedEarlier)),
    otherRoots,
    deletedNamespaces,
    terminatingNamespaces: await findTerminatingNamespaces(finder),
    writtenAt: await findWriteTime(source, options.signal, query.revision || undefined),
    gaps,
    root: finder.root,
    oldestRevision: window.oldest,
    latestRevision: window.latest,
    cost: timeline.cost,
  };
}

/** A resource, in the version that the user named. */
type NamedTarget = ListTarget & { readonly form: ReturnType<typeof wantedForm> };

interface Search {
  readonly finder: StateFinder;
  readonly scope: Omit<Scope, 'isChosen'>;
  readonly named: NamedTarget | undefined;
  /** The chosen revision, or else the source's latest. */
  readonly latest: number;
}

/** Resolves what the query names, and opens the history up to its revision. */
async function openSearch(
  source: Source,
  query: RecoveryQuery,
  options: FindOptions,
): Promise<Search> {
  const { etcd, cannot } = source;
  if (etcd === undefined) throw new NoHistoryError(cannot.history);

  const past = query.revision ? sourceAtRevision(etcd, query.revision, cannot) : source;
  const scope = await resolveScope(past, query, options);
  const { target } = scope;
  const named = target && { ...target, form: wantedForm(query.resource ?? '', target) };
  const timeline = new Timeline(etcd, (key) => mayBelong(key, scope.namespace), options);
  const finder = new StateFinder(etcd, timeline, await timeline.window());
  const latest = Number(query.revision ?? 0) || finder.window.latest;
  await timeline.checkRevision(latest);
  return { finder, scope, named, latest };
}

/** Finds the source's own gaps. kine shows no deletions, so a whole resource or an earlier state may lack objects. */
function sourceGaps(
  { snapshot }: Source,
  { noHistory }: Timeline,
  needsDeletions: boolean,
): FoundObjects['gaps'] {
  const gaps: FoundObjects['gaps'][number][] = [];
  if (noHistory && needsDeletions) gaps.push({ kind: 'noHistory' });
  if (snapshot?.damage) gaps.push({ kind: 'damagedFile' });
  return gaps;
}

/** The objects to recover, in the order in which they were found. */
interface FoundSet {
  readonly objects: ReadonlyMap<RawKey, FoundObject>;
  readonly states: ReadonlyMap<RawKey, State>;
  /** Keeps the first state of each key. */
  add(state: State | undefined, why?: FoundObject['reason']): void;
}

function createFoundSet(finder: StateFinder, named: NamedTarget | undefined): FoundSet {
  const objects = new Map<RawKey, FoundObject>();
  const states = new Map<RawKey, State>();
  const add: FoundSet['add'] = (state, why = 'brought') => {
    if (state === undefined || objects.has(rawKey(state.kv))) return;

    const key = rawKey(state.kv);
    const object = {
      ...finder.nameOf(key),
      ...finder.read(state.kv, why === 'brought' ? undefined : named),
      reason: why,
      revision: state.revision,
    };
    objects.set(key, object);
    states.set(key, state);
    if (state.isCompacted && !whyLeftOut(object)) finder.noteGap('compacted', key);
  };

  return { objects, states, add };
}

interface Storage {
  /** The built-in objects that the file will have. */
  readonly printed: readonly FoundObject[];
  /** The objects' namespaces, each with a revision at which it existed. */
  readonly namespaces: ReadonlyMap<string, number>;
  readonly searches: readonly Deletions[];
}

/** Adds the claims of the found workloads, and the volumes of all claims. */
async function addStorage(
  finder: StateFinder,
  found: FoundSet,
  namespace: string,
  upTo: number,
): Promise<Storage> {
  const claimsPath = keyOf(finder, CLAIMS, namespace && `${namespace}/`);
  const namespaces = new Map<string, number>();
  const printed: FoundObject[] = [];
  const searches: Deletions[] = [];
  await preloadVolumes(finder, [...found.objects.values()]);

  // The loop also visits what it adds, so a workload's claims bring their volumes.
  for (const object of found.objects.values()) {
    if (whyLeftOut(object)) continue;

    if (object.namespace !== '') namespaces.set(object.namespace, object.revision);
    if (object.isCustom) continue;

    if (object.value) printed.push(object);
    if (object.resource === CLAIMS) {
      found.add(await findVolume(finder, object));
    } else if (object.reason !== 'namespace') {
      const { claims, ...deletions } = await findClaims(finder, object, upTo, claimsPath);
      for (const claim of claims) found.add(claim);
      searches.push(deletions);
    }
  }

  return { printed, namespaces, searches };
}

/** Adds the objects' Namespaces that were deleted too, and returns their names. */
async function addNamespaces(
  finder: StateFinder,
  found: FoundSet,
  namespaces: Storage['namespaces'],
  { target, namespace }: Omit<Scope, 'isChosen'>,
): Promise<string[]> {
  const deleted: string[] = [];
  for (const [name, seenAt] of namespaces) {
    const { isDeleted, state } = await findDeletedNamespace(finder, name, seenAt);
    if (isDeleted) deleted.push(name);
    found.add(state);
  }

  const isEmptyResource = target !== undefined && found.objects.size === 0 && namespace !== '';
  if (isEmptyResource && (await lacksNamespace(finder, namespace))) deleted.push(namespace);
  return deleted;
}

/** Finds what else was deleted with a named object, and whether it was changed later or never deleted. */
async function checkNamedObject(
  finder: StateFinder,
  state: State,
  { objects }: FoundSet,
  deletedEarlier: FoundObjects['deletedEarlier'],
  isChosen: boolean,
): Promise<Partial<Pick<FoundObjects, 'otherDeletions' | 'superseded' | 'notDeleted'>>> {
  const [object] = objects.values();
  const otherDeletions = object?.namespace
    ? await findOtherDeletions(finder, object, objects, deletedEarlier)
    : undefined;
  const superseded = isChosen ? await findSuperseded(finder, state) : undefined;
  const notDeleted = superseded ? undefined : await findNotDeleted(finder, state, isChosen);
  return { otherDeletions, superseded, notDeleted };
}

async function resolveScope(
  source: Source,
  { resource, name, namespace }: RecoveryQuery,
  { signal, notice = () => undefined }: FindOptions,
): Promise<Omit<Scope, 'isChosen'>> {
  for (const word of [namespace, name ?? '']) {
    const [reason] = pathSegmentNameErrors(word);
    if (reason !== undefined) throw new RequestError({ kind: 'invalidName', name: word, reason });
  }

  if (resource === undefined && namespace === '') throw new RequestError({ kind: 'noResource' });
  if (resource === undefined) return { namespace };

  const target = await source.findTarget({ resource, namespace }, { signal, notice });
  if (target.kind === 'values') {
    throw new TargetError('unknownResource', 'recover needs a resource, not a prefix of keys');
  }

  if (target.name === 'namespaces' && name) return { namespace: name };

  if (target.namespaced && name && namespace === '') {
    throw new RequestError({ kind: 'noNamespace', resource: target.name, name });
  }

  return { target, namespace: target.namespaced ? namespace : '', name };
}

/** Says so if an object cannot be converted to the version that the user named. */
function noteStoredVersion(
  objects: readonly FoundObject[],
  wanted: string | undefined,
  { notice }: FindOptions,
): void {
  const shown = objects
    .map(({ value }) => textAt(value, 'apiVersion'))
    .find((version) => version !== '' && version !== wanted);
  if (wanted && shown) notice?.({ kind: 'unconverted', shown, wanted });
}

/** Whether recovering `namespace` may need this key: its objects, its Namespace or a volume. '' allows all keys. */
function mayBelong(key: RawKey, namespace: string): boolean {
  const [parent, last] = key.split('/').slice(-2);
  if (namespace === '' || parent === namespace || parent === VOLUMES) return true;
  return parent === 'namespaces' && last === namespace;
}

async function select(finder: StateFinder, scope: Scope, latest: number): Promise<Selection> {
  const { target, namespace, name } = scope;
  if (target === undefined) return selectNamespace(finder, scope, latest);

  const path = [target.path.slice(1), namespace].filter((part) => part !== '');
  const key = keyOf(finder, ...path, name ?? '');
  if (!name) return selectResource(finder, key, scope, latest);

  const state = await finder.find(key, latest);
  const namesakes = state && !scope.isChosen ? await findNamesakes(finder, state) : [];
  if (namesakes.length > 0) {
    finder.gaps.push({ kind: 'namesakes', namesakes, ...finder.nameOf(key) });
  }

  // A StatefulSet replaces a deleted claim with an empty one.
  const earlierPath = target.name === CLAIMS ? key : undefined;
  const states = state && namesakes.length === 0 ? [state] : [];
  const current = await finder.timeline.get(key, finder.window.latest);
  return { states, reason: 'object', current: current ? [current] : [], earlierPath };
}

async function selectNamespace(
  finder: StateFinder,
  { namespace: name, isChosen }: Scope,
  latest: number,
): Promise<Selection> {
  const own = await findNamespace(finder, name, latest, isChosen);
  if (own === undefined) finder.noteGap('notFound', keyOf(finder, 'namespaces', name));
  const revision = own?.revision ?? latest;
  const states = own ? [own] : [];
  for (const kv of await readNamespace(finder, name, revision)) {
    states.push(await finder.beforeDeletion(kv, revision));
  }

  const otherRoots = await findOtherRoots(finder, name, revision);
  return { states, reason: 'namespace', revision, own, earlierPath: finder.root, otherRoots };
}

/**
 * Selects a resource's objects to recover. In a deleted namespace or at an older revision, these are
 * the ones that existed then. Otherwise they are all that the history has.
 */
async function selectResource(
  finder: StateFinder,
  prefix: RawKey,
  { namespace, isChosen }: Scope,
  latest: number,
): Promise<Selection> {
  const own =
    namespace === '' ? undefined : await findNamespace(finder, namespace, latest, isChosen);
  if (own?.isCompacted) finder.noteGap('compacted', rawKey(own.kv));
  const revision = own?.revision ?? latest;
  const states: State[] = [];
  const listed = await finder.timeline.list(prefix, revision);
  for (const kv of listed) states.push(await finder.beforeDeletion(kv, revision));

  // At the latest revision, go on and add the objects that are already deleted.
  if (revision < finder.window.latest) {
    const current = await finder.timeline.list(prefix, finder.window.latest);
    return { states, reason: 'resource', revision, own, current, earlierPath: prefix };
  }

  const keys = new Set(states.map(({ kv }) => rawKey(kv)));
  const { writes, unsearched } = await finder.timeline.deletions(prefix, latest);
  finder.noteUnsearched(unsearched);
  for (const deletion of writes) {
    const state = keys.has(deletion.key) ? undefined : await finder.deletedState(deletion);
    if (state) states.push(state);
    keys.add(deletion.key);
  }

  return { states, reason: 'resource', own, current: listed, earlierPath: prefix };
}
