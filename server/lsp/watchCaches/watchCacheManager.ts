/** Provides the open connection's watch caches to lists, and reports their status. */
import { isDeepStrictEqual } from 'node:util';
import { createWatchCache } from '#engine/store/cache/watchCache';
import type { WatchCache } from '#engine/store/cache/interfaces';
import type { Clock } from '#common/time/clock';
import type { Log } from '#common/process/log';
import { plainMessage } from '#engine/notices/failureText';
import { createCacheMetrics, type CacheMetrics } from '#engine/ownMetrics/cacheMetrics';
import type { StoreMetrics } from '#engine/ownMetrics/storeMetrics';
import type { ListParams } from '#protocol/model';
import type { WatchCacheInfo } from '#protocol/connections/watchCache';
import type { ListTarget, StoredValue } from '#engine/lists/targets/target';
import { cancelled, badRequest } from '../editor/failures';
import type { EngineGates } from '../connections/known/engineGates';
import type { OpenConnection } from '../connections/openConnection';
import type { Router } from '../requests/router';
import { WatchCaches } from './watchCaches';

export interface WatchCacheManagerParts {
  readonly limitMiB: () => number;
  /** A cache keeps its `CacheGates`; `FeatureGates` are read for each list. */
  readonly gates: () => EngineGates;
  readonly send: (caches: readonly WatchCacheInfo[]) => void;
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: StoreMetrics;
}

/** Milliseconds between status notifications. */
const SOON_MS = 150;
const LATER_MS = 1000;

export class WatchCacheManager {
  private open:
    { readonly connection: OpenConnection; readonly caches: WatchCaches<StoredValue> } | undefined;
  private readonly metrics: CacheMetrics;
  /** The target that each cache decodes its objects for. */
  private readonly targets = new WeakMap<WatchCache<StoredValue>, ListTarget>();
  private timer: NodeJS.Timeout | undefined;
  private lastSent = '[]';

  constructor(private readonly parts: WatchCacheManagerParts) {
    this.metrics = createCacheMetrics(parts.metrics.registry);
  }

  /** The cache of this target that runs, or is being filled, for this connection. */
  running(
    connection: OpenConnection | undefined,
    target: ListTarget,
  ): WatchCache<StoredValue> | undefined {
    if (connection === undefined || this.open?.connection !== connection) return undefined;
    return this.open.caches.running(cacheName(target));
  }

  /** Bytes that a cache of this target may take. */
  room(connection: OpenConnection, target: ListTarget): number {
    return this.of(connection).room(cacheName(target));
  }

  /** The store of a list that is to be served from a watch cache, filled first when none runs. */
  async storeFor(
    connection: OpenConnection,
    target: ListTarget,
    { query, confirmed }: Pick<ListParams, 'query' | 'confirmed'>,
    signal: AbortSignal,
  ): Promise<WatchCache<StoredValue>> {
    connection.requireEtcd('watchCache');
    if (target.kind === 'values') {
      throw badRequest(
        'A watch cache holds a resource, such as pods: choose one, or serve the prefix from etcd.',
      );
    }

    if (query.skipUnreadable) {
      throw badRequest('A watch cache cannot skip unreadable objects: serve the list from etcd.');
    }

    const name = cacheName(target);
    const make = (limitBytes: () => number): WatchCache<StoredValue> => {
      const cache = this.make(connection, target, limitBytes);
      this.targets.set(cache, target);
      return cache;
    };

    // An API server also fills its cache again when a CRD changes. The user has agreed to this one.
    const isOutdated = this.hasOtherFields(connection, target);
    if (isOutdated) await this.stop(name);
    return this.of(connection).filled({ name, make }, confirmed || isOutdated, signal);
  }

  /** Whether the target's cache was filled when its CRD had other selectable fields. */
  private hasOtherFields(connection: OpenConnection, target: ListTarget): boolean {
    const cache = this.running(connection, target);
    if (cache === undefined) return false;
    return !isDeepStrictEqual(this.targets.get(cache)?.selectablePaths, target.selectablePaths);
  }

  async stop(name: string): Promise<void> {
    await this.open?.caches.stop(name);
  }

  /** Throws `cancelled` for a connection that is closed: another may be open. */
  private of(connection: OpenConnection): WatchCaches<StoredValue> {
    if (connection.closed.aborted) throw cancelled();
    if (this.open?.connection === connection) return this.open.caches;

    const caches = new WatchCaches<StoredValue>({
      limitBytes: () => this.parts.limitMiB() * 1024 ** 2,
      onChange: () => this.tellIn(SOON_MS),
    });
    this.open = { connection, caches };
    const close = (): void => {
      this.open = undefined;
      void caches.stopAll();
    };

    connection.closed.addEventListener('abort', close, { once: true });
    return caches;
  }

  /** The cache's decoder also reads fields, since lists with any selector share the cache. */
  private make(
    connection: OpenConnection,
    target: ListTarget,
    limitBytes: () => number,
  ): WatchCache<StoredValue> {
    const { clock, log, metrics, gates } = this.parts;
    const { reader, features } = connection.requireEtcd('watchCache');
    return createWatchCache({
      store: {
        etcd: reader,
        root: target.root,
        resourcePrefix: target.path,
        groupResource: target.groupResource,
        decoder: target.decoder({ readsFields: true, onNonObject: () => undefined }),
        streamSupport: features,
        metrics,
        clock,
        log,
        gates: {
          get etcdRangeStream() {
            return gates().etcdRangeStream;
          },
          get allowUnsafeMalformedObjectDeletion() {
            return gates().allowUnsafeMalformedObjectDeletion;
          },
        },
        guardUnlimitedReads: true,
      },
      progress: features,
      metrics: this.metrics,
      gates: gates(),
      get limitBytes() {
        return limitBytes();
      },
    });
  }

  private tellIn(ms: number): void {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      this.tell();
    }, ms).unref();
  }

  /** Repeats while there are caches. */
  private tell(): void {
    const infos = this.open?.caches.infos ?? [];
    const text = JSON.stringify(infos);
    if (text !== this.lastSent) this.parts.send(infos);
    this.lastSent = text;
    if (infos.length > 0) this.tellIn(LATER_MS);
  }
}

/**
 * The name of the watch cache that serves a resource. Custom resources have a watch cache for each
 * version, as in the API server: fields and `apiVersion` differ.
 */
function cacheName({ name, groupResource, version, objectKind }: ListTarget): string {
  const { group, resource } = groupResource;
  return objectKind === undefined ? name : `${resource}.${version}.${group}`;
}

export function registerWatchCaches(router: Router, desk: WatchCacheManager): void {
  router.handle('etcdList/stopWatchCache', async ({ resource }) => {
    await desk.stop(plainMessage(resource));
    return null;
  });
}
