/** The revisions of an object, or a resource's deletions, as `etcd-list history` reads them. */
import { bytesText } from '../../common/text/numbers';
import { defaultQuery } from '../../protocol/model';
import type { ConnectionHolder } from '../connections/connectionHolder';
import { onConnection } from '../connections/onConnection';
import type { StartProgress } from '../progress';
import type { Router } from '../router';
import { listingConnection, parseKey } from './openObject';
import { toListRequest } from './query';

const ALL_KEYS = '""';
const PROGRESS_DELAY_MS = 500;

export function registerHistory(
  router: Router,
  holder: ConnectionHolder,
  startProgress: StartProgress,
): void {
  router.handle('etcdList/history', ({ subject, limit, confirmed }, call) => {
    const connection = listingConnection(holder, subject.connectionNumber);
    const key = subject.key === undefined ? undefined : parseKey(subject.key);
    const resource = subject.resource || ALL_KEYS;
    const query = { ...defaultQuery, resource, namespace: subject.namespace ?? '' };
    const progress = startProgress('Reading the history', true, PROGRESS_DELAY_MS);
    const cancelled = AbortSignal.any([call.signal, progress.signal]);
    return onConnection(connection, cancelled, async (signal, { source }) => {
      const { readHistory } = await import('../../sources/history/readHistory');
      const list = await source.prepare(toListRequest(query), { signal, notice: () => undefined });
      return readHistory(
        source,
        { list, ...(key && { key }), onlyDeleted: !key, limit, withTexts: true, reveal: false },
        { signal, confirmed, onProgress: ({ bytes }) => progress.report(bytesText(bytes)) },
      );
    }).finally(() => progress.end());
  });
}
