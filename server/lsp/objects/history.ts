/** The past of objects, as the commands `history` and `recover` read it. */
import { systemClock } from '#common/time/clock';
import { bytesText } from '#common/text/numbers';
import { defaultQuery } from '#protocol/model';
import type { HistoryOptions } from '#engine/sources/history/search';
import type { StartProgress } from '../editor/progress';
import type { Router } from '../requests/router';
import { parseKey } from './openObject';
import { toListRequest } from '../queries/query';

const ALL_KEYS = '""';
const PROGRESS_DELAY_MS = 500;

export function registerHistory(router: Router, startProgress: StartProgress): void {
  /** Shows progress that the user can cancel. */
  function withProgress<T>(
    requestSignal: AbortSignal,
    read: (options: Omit<HistoryOptions, 'confirmed'>) => Promise<T>,
  ): Promise<T> {
    const progress = startProgress('Reading the history', true, PROGRESS_DELAY_MS);
    const signal = AbortSignal.any([requestSignal, progress.signal]);
    return read({ signal, onProgress: ({ bytes }) => progress.report(bytesText(bytes)) }).finally(
      () => progress.end(),
    );
  }

  router.handle('etcdList/history', ({ subject, limit, confirmed }, call) => {
    const key = subject.key === undefined ? undefined : parseKey(subject.key);
    const resource = subject.resource || ALL_KEYS;
    const query = { ...defaultQuery, resource, namespace: subject.namespace ?? '' };
    const { source } = call.connection;
    return withProgress(call.signal, async ({ signal, ...progress }) => {
      const { readHistory } = await import('#engine/sources/history/readHistory');
      const list = await source.prepare(toListRequest(query), { signal, notice: () => undefined });
      const selection = key ? { key, onlyDeleted: false } : { onlyDeleted: true };
      return readHistory(
        source,
        { list, ...selection, missingFirst: !key, limit, withTexts: true, reveal: false },
        { signal, confirmed, ...progress },
      );
    });
  });

  router.handle('etcdList/recover', ({ subject, confirmed, showSecrets }, call) => {
    return withProgress(call.signal, async (reading) => {
      const { recoveryDocument } = await import('./recoveryDocument');
      const options = { ...reading, confirmed, showSecrets, clock: systemClock };
      return recoveryDocument(call.connection, subject, options);
    });
  });
}
