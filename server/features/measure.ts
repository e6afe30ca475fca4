/** Measures a list without a limit, paged or streamed, before the user confirms it. */
import { meanWeightOf } from '../cache/sizeCheck';
import { prefixEnd } from '../common/bytes';
import type { Clock } from '../common/clock';
import { keyPrefixOf, prepareList } from '../lists/prepare';
import type { StoreMetrics } from '../metrics/storeMetrics';
import type { ListQuery, Measure } from '../protocol/model';
import { estimatedBytes, readSample } from '../store/guard';
import type { RequestRecord } from '../store/interfaces';
import { ReceiptBuilder } from '../store/receipt';
import type { ConnectionHolder } from './connectionHolder';
import { onConnection } from './onConnection';
import type { OpenConnection } from './openConnection';
import { requestOf, willStream } from './query';
import type { Router } from './router';
import type { WatchCacheManager } from './watchCaches/watchCacheManager';

export interface MeasureParts {
  readonly holder: ConnectionHolder;
  readonly clock: Clock;
  readonly metrics: StoreMetrics;
  readonly caches: WatchCacheManager;
}

export function registerMeasure(router: Router, parts: MeasureParts): void {
  router.handle('etcdList/measure', async (query, call): Promise<Measure> => {
    const connection = parts.holder.required();
    return onConnection(connection, call.signal, (signal) =>
      measure(query, connection, parts, signal),
    );
  });
}

/**
 * A limited read returns the whole count. The next list shows it as a sample, unless it
 * was for filling a watch cache.
 */
async function measure(
  query: ListQuery,
  connection: OpenConnection,
  { clock, metrics, holder, caches }: MeasureParts,
  signal: AbortSignal,
): Promise<Measure> {
  const notice = (): undefined => undefined;
  const list = await prepareList(requestOf(query), connection, { signal, notice });
  const { target } = list;
  const fills = query.serveFrom !== undefined && !caches.running(connection, target);
  const key = fills ? keyPrefixOf(target) : list.keyPrefix;
  const { reader } = connection;
  const records: RequestRecord[] = [];
  const receipt = new ReceiptBuilder(clock, (record, state) => {
    if (state === 'done') records.push(record);
  });
  const { groupResource } = target;
  const context = {
    etcd: reader,
    receipt,
    metrics,
    groupResource,
    clock,
    signal,
  };
  const reply = await readSample(context, { key, rangeEnd: prefixEnd(key) });
  const { count } = reply;
  const bytes = estimatedBytes(reply, count);
  connection.noteMeasured(fills ? undefined : { keyPrefix: key, requests: records, count, bytes });
  if (fills) {
    const weight = Math.round(meanWeightOf(reply.kvs) * Number(count));
    const budget = caches.room(connection, target);
    return { keys: String(count), bytes: weight, budget, streams: false };
  }
  const streams = willStream(query, holder);
  // A stream comes in parts, each of which the budget bounds.
  const budget = streams ? -1 : reader.byteBudget;
  return { keys: String(count), bytes, budget, streams };
}
