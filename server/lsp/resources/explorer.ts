/** Requests of the explorer view: what is stored, how many keys and how large. */
import { parseRawPrefix } from '#common/cluster/rawPrefix';
import { noneIfDenied } from '#engine/etcd/errors';
import { readKeyLevel } from '#engine/sources/keyLevel';
import { prefixEnd, utf8, nextKey } from '#common/cluster/bytes';
import { cellText } from '#common/text/escape';
import { countNamespaces } from '#engine/sources/usage/namespaces';
import { sampleSize } from '#engine/sources/usage/sampleSize';
import { isCachedOnRelease } from '#engine/store/cache/versions/serverDescription';
import type { StoredResource } from '#protocol/messages/explorer';
import type { OpenConnection } from '../connections/openConnection';
import { unlessAborted } from '../editor/failures';
import { withPartialResults } from '../requests/partialResults';
import type { Router } from '../requests/router';
import type { Notify } from '../requests/services';

export function registerExplorer(router: Router, notify: Notify): void {
  // Without resources the tree asks for the first level of keys, which explains a refusal.
  router.handle('etcdList/storedResources', async (_, { signal, connection }) => {
    const { automatic, scraped } = connection;
    const send = (soFar: StoredResource[]): void =>
      notify('etcdList/storedSoFar', markUncached(soFar, connection));
    const stored = await withPartialResults(send, (onPartial) =>
      automatic.resources(signal, {
        onPartial,
        scraped: scraped && unlessAborted(scraped, signal),
      }),
    ).catch(noneIfDenied);
    return markUncached(stored, connection);
  });
  router.handle('etcdList/storedNamespaces', async ({ prefix }, { signal, connection }) => {
    const { reader } = connection.requireEtcd('keys');
    const { namespaces, truncated } = await countNamespaces(reader, utf8(prefix), signal);
    return {
      namespaces: namespaces.map(({ namespace, keys }) => ({
        namespace: cellText(namespace),
        keys,
      })),
      truncated,
    };
  });
  router.handle('etcdList/keyLevel', ({ prefix }, { signal, connection }) => {
    const { reader: etcd, root } = connection.requireEtcd('keys');
    return readKeyLevel({ etcd, root, signal }, parseRawPrefix(prefix) ?? utf8(prefix));
  });
  router.handle('etcdList/storedSize', ({ prefix }, { signal, connection }) => {
    const { reader: etcd } = connection.requireEtcd('keys');
    const start = utf8(prefix);

    // Without a trailing slash, the prefix names a single key.
    const end = prefix.endsWith('/') ? prefixEnd(start) : nextKey(start);
    return sampleSize({ etcd, start, end, signal });
  });
}

function markUncached(
  stored: readonly StoredResource[],
  { serverDescription }: OpenConnection,
): StoredResource[] {
  const { version } = serverDescription;
  return stored.map((each) =>
    isCachedOnRelease(each.resource, version) ? each : { ...each, isUncached: true },
  );
}
