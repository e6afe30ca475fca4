/** Chooses the one revision at which a namespace is recovered, and reads it. */
import { concatBytes, latin1, utf8 } from '#common/bytes';
import type { KeyValue } from '#engine/etcd/interfaces';
import { discoverPrefixes } from '#engine/lists/targets/discover';
import { keyBytes, type RawKey } from '#engine/sources/history/keyPlaces';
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
  for await (const each of readNamespace(finder, name, state.revision))
    if (isContent(rawKey(each))) return state;
  const { writes } = await finder.timeline.deletions(finder.root, state.revision);
  if (writes.some((write) => write.revision > created && isContent(write.key))) return state;
  const earlier = await finder.findDeleted(key, created, finder.root);
  return earlier ? { ...earlier, replacedAt: created } : state;
}

/** The Namespace of an object, if the object cannot be created without it. */
export async function findDeletedNamespace(
  finder: StateFinder,
  name: string,
  revision: number,
): Promise<State | undefined> {
  const key = keyOf(finder, 'namespaces', name);
  if (await finder.existing(key, finder.window.latest)) return undefined;
  const kv = await finder.timeline.get(key, revision);
  return kv && finder.beforeDeletion(kv, revision);
}

export async function* readNamespace(
  finder: StateFinder,
  name: string,
  revision: number,
): AsyncGenerator<KeyValue> {
  const { timeline } = finder;
  const root = keyBytes(finder.root);
  const reader = timeline.readerAt(revision);
  for (const { prefix } of await discoverPrefixes(reader, root, timeline.signal)) {
    const path = latin1(concatBytes(root, prefix, utf8(`/${name}/`)));
    const resource = finder.resourceOf(path);
    if (resource !== undefined && resource.namespaced !== false)
      yield* await timeline.list(path, revision);
  }
}
