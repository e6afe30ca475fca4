/** The watch caches of one connection, by resource. They share one memory limit. */
import type { CacheStatus, WatchCache } from '#engine/store/cache/interfaces';
import type { WatchCacheInfo } from '#protocol/connections/watchCache';
import { failureOf, badRequest, unlessAborted } from '../editor/failures';

/** Each cache keeps a watch open on etcd. */
export const MAX_CACHES = 4;

export interface WatchCachesParts {
  /** Bytes that all caches may take together, evaluated each time. */
  readonly limitBytes: () => number;
  /** Called whenever `infos` may have changed. */
  readonly onChange: () => void;
}

export interface CacheOrder<T> {
  readonly name: string;
  /** `limitBytes` is what this cache may take now. Nothing is read yet. */
  readonly make: (limitBytes: () => number) => WatchCache<T>;
}

interface Kept<T> {
  readonly cache: WatchCache<T>;
  readonly filling: Promise<void>;
  /** Lists that wait until it is filled. */
  waiting: number;
  filled: boolean;
}

export class WatchCaches<T> {
  private readonly kept = new Map<string, Kept<T>>();

  constructor(private readonly parts: WatchCachesParts) {}

  get infos(): WatchCacheInfo[] {
    const limitBytes = this.parts.limitBytes();
    return [...this.kept].map(([name, { cache }]) => cacheInfo(name, cache.status(), limitBytes));
  }

  /** The cache that runs, or is being filled. */
  running(name: string): WatchCache<T> | undefined {
    const cache = this.kept.get(name)?.cache;
    return cache?.status().state === 'stopped' ? undefined : cache;
  }

  /** Bytes that are left for this cache beside the others. */
  room(name: string): number {
    let left = this.parts.limitBytes();
    for (const [other, { cache }] of this.kept) {
      if (other !== name) left -= cache.bytes;
    }

    return Math.max(0, left);
  }

  /**
   * The filled cache, which lists share. Starting one needs `confirmed`. Filling stops if all
   * waiting lists are cancelled.
   */
  async filled(
    order: CacheOrder<T>,
    confirmed: boolean,
    signal: AbortSignal,
  ): Promise<WatchCache<T>> {
    const known = this.running(order.name) && this.kept.get(order.name);
    const kept = known ?? this.begin(order, confirmed);
    kept.waiting += 1;
    try {
      await unlessAborted(kept.filling, signal);
    } finally {
      kept.waiting -= 1;
      if (signal.aborted && kept.waiting === 0 && !kept.filled) await this.end(order.name, kept);
    }

    return kept.cache;
  }

  /** Resolves when its watch has ended and its memory is free. */
  async stop(name: string): Promise<void> {
    const kept = this.kept.get(name);
    if (kept !== undefined) await this.end(name, kept);
  }

  async stopAll(): Promise<void> {
    await Promise.all([...this.kept.keys()].map((name) => this.stop(name)));
  }

  private async end(name: string, kept: Kept<T>): Promise<void> {
    if (this.kept.get(name) === kept) this.kept.delete(name);
    this.parts.onChange();
    await kept.cache.stop();
  }

  private begin(order: CacheOrder<T>, confirmed: boolean): Kept<T> {
    const { name } = order;
    if (!confirmed) {
      throw badRequest(
        `No watch cache of ${name} is running: run the list again and confirm to start one, or serve it from etcd.`,
      );
    }

    const others = [...this.kept.keys()].filter((other) => this.running(other) !== undefined);
    if (others.length >= MAX_CACHES) {
      throw badRequest(
        `${MAX_CACHES} watch caches are already running (${others.join(', ')}), which is the maximum: stop one of them first.`,
      );
    }

    return this.start(order);
  }

  private start({ name, make }: CacheOrder<T>): Kept<T> {
    const { onChange } = this.parts;
    const cache = make(() => this.room(name));
    const kept: Kept<T> = {
      cache,
      filling: cache.start({ onProgress: onChange }).then(() => {
        kept.filled = true;
        onChange();
      }),
      waiting: 0,
      filled: false,
    };
    this.kept.set(name, kept);
    onChange();

    // Waiting lists receive the error.
    kept.filling.catch(() => undefined);
    void cache.ended.then((failure) => {
      // Keep a cache that failed after it was filled, to show why.
      const isSeen = failure === undefined || !kept.filled;
      if (isSeen && this.kept.get(name) === kept) this.kept.delete(name);
      onChange();
    });
    return kept;
  }
}

/** A watch cache's status for the client. `limitBytes` is the limit of all caches together. */
function cacheInfo(resource: string, status: CacheStatus, limitBytes: number): WatchCacheInfo {
  const { state, interrupted, failure } = status;
  return {
    resource,
    state: state === 'off' ? 'filling' : state,
    objects: status.objects,
    bytes: status.bytes,
    limitBytes,
    revision: status.revision.toString(),
    snapshots: status.snapshots,
    ...(interrupted === undefined ? {} : { interrupted: failureOf(interrupted).sentence }),
    ...(failure === undefined ? {} : { failure: failureOf(failure).sentence }),
  };
}
