/** Chooses the one revision at which a namespace is recovered, and reads it. */
import { concatBytes, latin1, prefixEnd, utf8, utf8Lossy } from '#common/cluster/bytes';
import { sideBySide } from '#common/time/sideBySide';
import type { PrefixCut } from '#common/text/prefixCut';
import type { KeyValue } from '#engine/etcd/interfaces';
import { discoverPrefixes } from '#engine/lists/targets/discover';
import { keyBytes, type RawKey } from '#engine/sources/history/keyPlaces';
import { findKnownRoots } from '#engine/sources/kubernetesRoots';
import type { OtherRoot } from '../found';
import { keyOf } from './claims';
import type { State, StateFinder } from './stateFinder';
import { rawKey } from './timeline';

/** What Kubernetes adds to each new namespace, as `RESOURCE/NAME`. */
const AUTOMATIC =
  /^(events\/.*|serviceaccounts\/default|configmaps\/kube-root-ca\.crt|secrets\/default-token-\w+)$/;

/**
 * The Namespace that exists, or else the last one before its deletion. A new one that has never
 * held anything gives way to the one that it replaced, unless the user chose the revision.
 */
export async function findNamespace(
  finder: StateFinder,
  name: string,
  latest: number,
  isChosen: boolean,
): Promise<State | undefined> {
  const key = keyOf(finder, 'namespaces', name);
  const kv = await finder.timeline.get(key, latest);
  if (kv === undefined) return finder.findDeleted(key, latest);

  const state = await finder.beforeDeletion(kv, latest);
  const created = Number(kv.createRevision);

  // An earlier Namespace would have been deleted before the history begins.
  if (isChosen || created <= finder.window.oldest) return state;

  const isContent = (each: RawKey): boolean => {
    const object = finder.nameOf(each);
    return object.namespace === name && !AUTOMATIC.test(`${object.resource}/${object.name}`);
  };

  if (await mayHaveKey(finder, name, state.revision, isContent)) return state;

  const { writes } = await finder.timeline.deletions(finder.root, state.revision);
  if (writes.some((write) => write.revision > created && isContent(write.key))) return state;

  const earlier = await finder.findDeleted(key, created);
  return earlier ? { ...earlier, replacedAt: created } : state;
}

/** Whether an object's Namespace was deleted since. Gives its `state` unless a new one exists. */
export async function findDeletedNamespace(
  finder: StateFinder,
  name: string,
  revision: number,
): Promise<{ isDeleted: boolean; state?: State | undefined }> {
  const key = keyOf(finder, 'namespaces', name);
  const existing = await finder.existing(key, finder.window.latest);
  if (existing) return { isDeleted: existing.kv.createRevision > revision };

  const kv = await finder.timeline.get(key, revision);
  return { isDeleted: kv !== undefined, state: kv && (await finder.beforeDeletion(kv, revision)) };
}

/** For a recovery that chose no object: whether the Namespace is gone, or is newer than an object that it had. */
export async function lacksNamespace(finder: StateFinder, name: string): Promise<boolean> {
  const existing = await finder.existing(keyOf(finder, 'namespaces', name), finder.window.latest);
  const namesakes = finder.gaps.flatMap((gap) => (gap.kind === 'namesakes' ? gap.namesakes : []));
  return !existing || namesakes.some(({ revision }) => existing.kv.createRevision > revision);
}

/** The Namespaces that are being deleted now, since one accident often hits several. Searches no history. */
export async function findTerminatingNamespaces(finder: StateFinder): Promise<string[]> {
  const kvs = await finder.timeline.list(keyOf(finder, 'namespaces', ''), finder.window.latest);
  return kvs.filter((kv) => finder.isBeingDeleted(kv)).map((kv) => finder.nameOf(rawKey(kv)).name);
}

export async function readNamespace(
  finder: StateFinder,
  name: string,
  revision: number,
): Promise<KeyValue[]> {
  const { paths, cut } = await findPaths(finder, name, revision);
  if (cut) finder.gaps.push({ kind: 'cut', cut });
  return (await sideBySide(paths, (path) => finder.timeline.list(path, revision))).flat();
}

/** Whether any key of a namespace passes; stops at the first. Also true if the search for prefixes was cut short. */
async function mayHaveKey(
  finder: StateFinder,
  name: string,
  revision: number,
  passes: (key: RawKey) => boolean,
): Promise<boolean> {
  const { paths, cut } = await findPaths(finder, name, revision);
  let isFound = cut !== undefined;
  const isEnough = (page: KeyValue[]): boolean => (isFound ||= page.map(rawKey).some(passes));
  await sideBySide(paths, async (path) => {
    if (!isFound) await finder.timeline.list(path, revision, isEnough);
  });
  return isFound;
}

/** Where each stored resource would keep the objects of a namespace. */
async function findPaths(
  finder: StateFinder,
  name: string,
  revision: number,
): Promise<{ paths: RawKey[]; cut: PrefixCut | undefined }> {
  const { timeline } = finder;
  const root = keyBytes(finder.root);
  const found = await discoverPrefixes(timeline.readerAt(revision), root, timeline.signal);
  const paths = found.prefixes
    .map(({ prefix }) => latin1(concatBytes(root, prefix, utf8(`/${name}/`))))
    .filter((path) => {
      const resource = finder.resourceOf(path);
      return resource !== undefined && resource.namespaced !== false;
    });
  return { paths, cut: found.cut };
}

export async function findOtherRoots(
  { timeline, gaps, root: ownRoot }: StateFinder,
  name: string,
  revision: number,
): Promise<OtherRoot[]> {
  const { signal } = timeline;
  const reader = timeline.readerAt(revision);
  const found: OtherRoot[] = [];
  for (const root of await findKnownRoots(reader, signal)) {
    if (root === ownRoot) continue;

    const { prefixes, cut } = await discoverPrefixes(reader, utf8(root), signal);
    if (cut) gaps.push({ kind: 'cut', cut });
    const stored = await sideBySide(prefixes, async ({ prefix }) => {
      const key = concatBytes(utf8(root), prefix, utf8(`/${name}/`));
      const range = { key, rangeEnd: prefixEnd(key), countOnly: true };
      return (await reader.range(range, { signal })).count > 0n ? [utf8Lossy(prefix)] : [];
    });
    const resources = stored.flat();
    if (resources.length > 0) found.push({ root: root.slice(0, -1), resources });
  }

  return found;
}
