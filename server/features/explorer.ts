/** Requests of the explorer view: what is stored, how many keys and how large. */
import { concatBytes, prefixEnd, utf8, utf8Lossy } from '../common/bytes';
import { qualifiedName } from '../common/groupResource';
import { cellText } from '../common/text/escape';
import { resourceOfOwner, resourceOfPrefix, rootBytes } from '../kube/resources/resources';
import type { StoredNamespaces, StoredResource } from '../protocol/explorer';
import { discoverPrefixes, rangeOfPrefix, type StoredPrefix } from '../targets/discover';
import { countNamespaces } from '../usage/namespaces';
import { sampleSize } from '../usage/sampleSize';
import type { ConnectionHolder } from './connectionHolder';
import { onConnection } from './onConnection';
import type { OpenConnection } from './openConnection';
import type { Router } from './router';

/** Counts that run at a time. */
const AT_ONCE = 8;

export function registerExplorer(router: Router, holder: ConnectionHolder): void {
  const read = <T>(
    signal: AbortSignal,
    work: (connection: OpenConnection, signal: AbortSignal) => Promise<T>,
  ): Promise<T> => {
    const connection = holder.required();
    return onConnection(connection, signal, (both) => work(connection, both));
  };
  router.handle('etcdList/storedResources', (_, { signal }) => read(signal, storedResources));
  router.handle('etcdList/storedNamespaces', ({ prefix }, { signal }) =>
    read(signal, (connection, both) => storedNamespaces(connection, prefix, both)),
  );
  router.handle('etcdList/storedSize', ({ prefix }, { signal }) =>
    read(signal, (connection, both) => storedSize(connection, prefix, both)),
  );
}

async function storedResources(
  connection: OpenConnection,
  signal: AbortSignal,
): Promise<StoredResource[]> {
  const { reader, root } = connection;
  const { prefixes } = await discoverPrefixes(reader, rootBytes(root), signal);
  const stored: StoredResource[] = [];
  for (let i = 0; i < prefixes.length; i += AT_ONCE) {
    const some = prefixes.slice(i, i + AT_ONCE);
    stored.push(...(await Promise.all(some.map((each) => countOf(connection, each, signal)))));
  }
  return stored.toSorted((a, b) => (b.keys ?? 0) - (a.keys ?? 0));
}

async function countOf(
  { reader, root }: OpenConnection,
  found: StoredPrefix,
  signal: AbortSignal,
): Promise<StoredResource> {
  const range = rangeOfPrefix(rootBytes(root), found);
  const { count } = await reader.range({ ...range, countOnly: true }, { signal });
  const prefix = utf8Lossy(range.key);
  const resource = resourceOfOwner(resourceOfPrefix(utf8Lossy(found.prefix)));
  return {
    resource: resource === undefined || found.isKey ? prefix : qualifiedName(resource),
    prefix,
    keys: Number(count),
    namespaced: resource !== undefined && (resource.namespaced ?? found.namespaced),
  };
}

async function storedNamespaces(
  { reader }: OpenConnection,
  prefix: string,
  signal: AbortSignal,
): Promise<StoredNamespaces> {
  const { namespaces, truncated } = await countNamespaces(reader, utf8(prefix), signal);
  return {
    namespaces: namespaces.map(({ namespace, keys }) => ({ namespace: cellText(namespace), keys })),
    truncated,
  };
}

async function storedSize(
  { reader: etcd }: OpenConnection,
  prefix: string,
  signal: AbortSignal,
): Promise<{ readonly bytes: number }> {
  const start = utf8(prefix);
  const end = prefix.endsWith('/') ? prefixEnd(start) : concatBytes(start, utf8('\0'));
  return sampleSize({ etcd, start, end, namespaced: false, signal });
}
