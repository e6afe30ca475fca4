/** Chooses the one revision at which a namespace is recovered, and reads it. */
import { concatBytes, latin1, utf8 } from '../../common/bytes';
import type { KeyValue } from '../../etcd/interfaces';
import { discoverPrefixes } from '../../lists/targets/discover';
import { keyBytes } from '../../sources/history/keyPlaces';
import { keyOf } from './claims';
import type { State, StateFinder } from './stateFinder';
import { rawKey } from './timeline';

/** What Kubernetes adds to each new namespace, as `RESOURCE/NAME`. */
const AUTOMATIC =
  /^(events\/.*|serviceaccounts\/default|configmaps\/kube-root-ca\.crt|secrets\/default-token-\w+)$/;

/** The Namespace before its deletion, also if an empty one has replaced it. Else the one that exists. */
export async function findNamespace(
  finder: StateFinder,
  name: string,
  latest: number,
): Promise<State | undefined> {
  const key = keyOf(finder, 'namespaces', name);
  const kv = await finder.timeline.get(key, latest);
  if (kv === undefined) return finder.findDeleted(key, latest);
  const state = await finder.beforeDeletion(kv, latest);
  // An earlier Namespace would have been deleted before the history begins.
  if (kv.createRevision <= finder.window.oldest) return state;
  for await (const each of readNamespace(finder, name, state.revision)) {
    const object = finder.nameOf(rawKey(each));
    if (!AUTOMATIC.test(`${object.resource}/${object.name}`)) return state;
  }
  return (await finder.findDeleted(key, Number(kv.createRevision))) ?? state;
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
