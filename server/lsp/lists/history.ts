/** The past of objects, as the commands `history` and `recover` read it. */
import { systemClock } from '#common/clock';
import { bytesText } from '#common/text/numbers';
import { defaultQuery } from '#protocol/model';
import type { HistoryOptions } from '#engine/sources/history/search';
import type { ConnectionHolder } from '../connections/connectionHolder';
import { onConnection } from '../connections/onConnection';
import type { OpenConnection } from '../connections/openConnection';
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
  /** Shows progress that the user can cancel. */
  function withProgress<T>(
    connection: OpenConnection,
    requestSignal: AbortSignal,
    read: (options: Omit<HistoryOptions, 'confirmed'>) => Promise<T>,
  ): Promise<T> {
    const progress = startProgress('Reading the history', true, PROGRESS_DELAY_MS);
    return onConnection(connection, AbortSignal.any([requestSignal, progress.signal]), (signal) =>
      read({ signal, onProgress: ({ bytes }) => progress.report(bytesText(bytes)) }),
    ).finally(() => progress.end());
  }

  router.handle('etcdList/history', ({ subject, limit, confirmed }, call) => {
    const connection = listingConnection(holder, subject.connectionNumber);
    const key = subject.key === undefined ? undefined : parseKey(subject.key);
    const resource = subject.resource || ALL_KEYS;
    const query = { ...defaultQuery, resource, namespace: subject.namespace ?? '' };
    const { source } = connection;
    return withProgress(connection, call.signal, async ({ signal, ...progress }) => {
      const { readHistory } = await import('#engine/sources/history/readHistory');
      const list = await source.prepare(toListRequest(query), { signal, notice: () => undefined });
      return readHistory(
        source,
        { list, ...(key && { key }), onlyDeleted: !key, limit, withTexts: true, reveal: false },
        { signal, confirmed, ...progress },
      );
    });
  });

  router.handle('etcdList/recover', ({ subject, confirmed, showSecrets }, call) => {
    const connection = listingConnection(holder, subject.connectionNumber);
    const { connectionNumber } = holder;
    return withProgress(connection, call.signal, async (reading) => {
      const { recoveryDocument } = await import('./recoveryDocument');
      const options = { ...reading, confirmed, showSecrets, clock: systemClock };
      return { ...(await recoveryDocument(connection, subject, options)), connectionNumber };
    });
  });
}
