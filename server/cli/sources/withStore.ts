/** Runs `get` on its source, or on a watch cache that is filled for it and stopped afterwards. */
import type { CacheEstimate, CacheStatus, WatchCache } from '#engine/store/cache/interfaces';
import { createWatchCache } from '#engine/store/cache/watchCache';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import { createCacheMetrics } from '#engine/ownMetrics/cacheMetrics';
import type { OpenList, Source } from '#engine/sources/source';
import type { GetPlan } from '../args/plan';
import { note, throttledStatus, type Context } from '../context';
import { usageError } from '../exit';

export interface ServeRequest {
  readonly plan: Pick<GetPlan, 'serveFrom' | 'request'>;
  readonly context: Context;
  /** The resource or prefix, for messages. */
  readonly name: string;
  readonly source: Pick<Source, 'etcd' | 'cannot'>;
}

/** Runs `work` on the list, through a new watch cache if the plan asks for one. Stops the cache even on failure. */
export async function withStore<R>(
  request: ServeRequest,
  opened: OpenList,
  work: (served: OpenList) => Promise<R>,
): Promise<R> {
  const { serveFrom } = request.plan;
  const [{ config }, features] = [opened, request.source.etcd?.features];
  if (serveFrom.kind === 'etcd' || !config || !features) return work(opened);

  if (config.rawPrefix !== undefined) {
    throw usageError('a watch cache cannot hold the keys of --prefix: leave out --serve-from');
  }

  const { stream } = request.plan.request;
  const streams = stream === 'auto' ? config.gates.etcdRangeStream : stream !== 'off';
  const gates = { ...config.gates, etcdRangeStream: streams };
  const cache = createWatchCache({
    store: { ...config, gates },
    progress: features,
    metrics: createCacheMetrics(config.metrics.registry),
    gates: serveFrom.gates,
    limitBytes: serveFrom.limitBytes,
  });
  try {
    await fillCache(cache, request);
    return await work({ ...opened, store: cache, servedFrom: 'watchCache' });
  } finally {
    await cache.stop();
  }
}

async function fillCache<T>(
  cache: WatchCache<T>,
  { context, name, source }: ServeRequest,
): Promise<void> {
  const { clock, notes, signal } = context;
  const startedAt = clock.monotonic();
  const showStatus = throttledStatus(context);
  let expected = 0n;
  await cache.start({
    signal,
    onEstimate: (estimate) => {
      expected = estimate.objects;
      note(context, estimateText(name, estimate));
    },
    onProgress: ({ objects }) => {
      showStatus(
        () => `filling the watch cache: ${thousands(objects)} of ${thousands(expected)} objects …`,
      );
    },
    onRestart: () => {
      note(
        context,
        'etcd compacted the revision that was being read, so the watch cache is filled again',
      );
    },
  });
  notes.clearStatus();
  note(context, filledText(cache.status(), clock.monotonic() - startedAt, source.cannot));
}

function estimateText(name: string, { objects, bytes, limitBytes }: CacheEstimate): string {
  const size = `about ${bytesText(Math.round(bytes))}`;
  return `filling a watch cache of ${name}: ${counted(Number(objects), 'object')}, ${size} of at most ${bytesText(limitBytes)}`;
}

function filledText(status: CacheStatus, ms: number, cannot: Source['cannot']): string {
  const { objects, bytes, revision, supportsProgress } = status;
  const what = `it holds ${counted(objects, 'object')} (${bytesText(bytes)}) as of revision ${revision}, after ${duration(ms)}`;
  if (supportsProgress) return what;

  if (cannot.watchCache !== undefined) {
    return `${what}; lists without a resource version bypass it, because ${cannot.watchCache}`;
  }

  return `${what}; lists without a resource version go to etcd, because the etcd version is unknown, or does not report watch progress reliably`;
}
