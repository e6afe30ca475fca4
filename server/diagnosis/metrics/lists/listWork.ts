/** What the reads of a whole resource cost a calm server, from what they fetched, scanned and sent. */
import type { ResourceLoad } from '#engine/scrape/requests/resourceLoads';
import { fetchMs, MS_PER } from '#explain/cost/workPrices';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { watchReads } from './typicalReads';

/** Mean seconds of a watch. An informer's lasts 5 to 10 minutes. */
export const SHORT_WATCH_SECONDS = 60;

/** Estimates the milliseconds that all lists of a resource spent reading etcd, scanning the cache and sending. */
export function listWork(load: ResourceLoad): Record<'etcd' | 'scan' | 'sending', number> {
  const { api, etcd, cache } = load;
  return {
    etcd: fetchMs(etcd?.clients.fetched, etcd?.clients.fetchedBytes),
    scan: (cache?.clients.fetched ?? 0) * MS_PER.scanned,
    sending: (api.bytes ?? 0) * MS_PER.byte,
  };
}

/** The objects that watches began with, and their milliseconds of work. */
export function watchStartWork(
  load: ResourceLoad,
  facts: ServerFacts,
): Record<'objects' | 'ms', number> {
  const { initialEvents = 0, initialBytes = 0, secondsPerWatch = Infinity } = load.api;

  // An informer renews its watch with a resourceVersion. It reads nothing, and gets what it missed.
  const areShort = secondsPerWatch < SHORT_WATCH_SECONDS;
  const reads = watchReads(load, facts);
  if (reads !== undefined && (reads.isCertain || areShort)) {
    return { objects: reads.keys, ms: reads.keys * (MS_PER.key + MS_PER.event) };
  }

  const sending = areShort ? initialBytes * MS_PER.byte : 0;
  return { objects: initialEvents, ms: Math.max(initialEvents * MS_PER.event, sending) };
}
