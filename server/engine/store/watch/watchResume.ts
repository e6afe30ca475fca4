/**
 * A watch that resumes when it breaks, after the last delivered revision (rule W2). Upstream:
 * `startWatching` in `pkg/storage/etcd3/watcher.go`, plus the retries of etcd's own client.
 */
import { prefixEnd, prefixStart } from '#common/cluster/bytes';
import { qualifiedName } from '#common/cluster/groupResource';
import type { Log } from '#common/process/log';
import { isEtcdError } from '#engine/etcd/errors';
import type { OpenedWatch, WatchBatch, WatchStream } from '#engine/etcd/interfaces';
import { MAX_UNASKED_REPLAY } from '#protocol/reports/history';
import type { ReadContext } from '../reads/chunks';
import { historyChanged, tooLargeResourceVersion, watchTooFarBack } from '../errorTexts';
import { readAndRecord } from '../reads/recordedRange';
import { Backoff, type RetryTiming } from './watchBackoff';
import { isRetryable, watchCancelled, watchError } from './watchErrors';
import { ETCD_PING_MS, unlessHung } from './watchHangs';
import type { FeedOptions } from './watchInterfaces';
import type { WatchPosition } from './watchPosition';

export interface WatchContext {
  readonly read: ReadContext;
  /** Cancels calls and waits. The same signal as in `read`. */
  readonly signal: AbortSignal;
  readonly position: WatchPosition;
  readonly timing: RetryTiming;
  readonly log: Log;
  readonly options: FeedOptions;
}

interface OpenStream {
  readonly stream: WatchStream;
  readonly iterator: AsyncIterator<WatchBatch>;
  readonly endpoint: string;
}

/**
 * etcd's watcher falls behind a reader that stalls, and then replays the whole gap. So a watch with
 * a limit closes after this long, and opens again within that limit (rule W4).
 */
const STALLED_READER_MS = 5_000;

/** A quiet watch gets progress sooner, so a longer gap may mean that our process was suspended. */
const SUSPENDED_MS = 2 * ETCD_PING_MS;

export class ResumingWatch {
  readonly #context: WatchContext;
  readonly #backoff: Backoff;
  #open: OpenStream | undefined;
  #stallTimer: NodeJS.Timeout | undefined;
  /** Wall-clock time, which also passes while the machine sleeps. */
  #heardAt = 0;
  /** Whether a watch was ever acknowledged, which shows that etcd once had the revision. */
  #revisionExisted: boolean;
  #interrupted = false;
  /** 0 while unknown. etcd's gRPC proxy sends 0 if a watch joins that of another client. */
  #clusterId = 0n;
  #progressWanted = false;
  /** Asks for fragments, to read messages over the byte budget. Upstream never does. */
  #useFragments = false;

  /** `revisionExisted` is true if the position came from this etcd, not from the caller. */
  constructor(context: WatchContext, revisionExisted: boolean) {
    this.#context = context;
    this.#revisionExisted = revisionExisted;
    this.#backoff = new Backoff(() => context.timing.random());
  }

  /**
   * The next batch; rejects with a `StoreError` if the watch cannot continue without missing
   * events.
   */
  async next(): Promise<WatchBatch> {
    clearTimeout(this.#stallTimer);
    for (;;) {
      try {
        const { iterator, endpoint } = this.#open ?? (await this.#begin());
        const step = await (this.#context.options.detectsHangs === true
          ? unlessHung(iterator.next(), ETCD_PING_MS, () => this.#ping(endpoint))
          : iterator.next());
        if (step.done === true) throw watchCancelled(this.#context.signal);

        this.#backoff.reset();
        if (this.#context.options.mayReplay !== undefined) this.#closeIfStalled();
        return step.value;
      } catch (error) {
        await this.#recover(error);
      }
    }
  }

  /**
   * Sends the request now or once the watch opens, and again if the watch breaks before the reply.
   */
  requestProgress(): void {
    this.#progressWanted = true;
    this.#open?.stream.requestProgress();
  }

  progressReceived(): void {
    this.#progressWanted = false;
  }

  close(): void {
    clearTimeout(this.#stallTimer);
    this.#open?.stream.cancel();
    this.#open = undefined;
  }

  #closeIfStalled(): void {
    const before = this.#heardAt;
    this.#heardAt = this.#context.read.clock.now();
    if (this.#heardAt - before > SUSPENDED_MS) this.close();
    else this.#stallTimer = setTimeout(() => this.close(), STALLED_READER_MS).unref();
  }

  /** Calls `onQuiet` and pings the member. Throws only if it is unavailable: a refusal is an answer too. */
  async #ping(endpoint: string): Promise<void> {
    this.#context.options.onQuiet?.();
    await this.#context.read.etcd.ping?.(endpoint, ETCD_PING_MS).catch((error: unknown) => {
      if (isEtcdError(error, 'unavailable')) throw error;
    });
  }

  async #begin(): Promise<OpenStream> {
    const { read, position, options } = this.#context;
    await this.#checkReplay();
    const stream = read.etcd.watch(
      {
        key: prefixStart(read.keyPrefix),
        ...(options.range?.recursive !== false && { rangeEnd: prefixEnd(read.keyPrefix) }),
        ...(options.previousValues === true && { prevKv: true }),
        startRevision: position.resume(),
        progressNotify: true,
        fragment: this.#useFragments,
      },
      { signal: read.signal },
    );
    try {
      await this.#checkHistory(await stream.opened);
    } catch (error) {
      stream.cancel();
      throw error;
    }

    const { endpoint } = await stream.opened;
    this.#revisionExisted = true;
    this.#heardAt = read.clock.now();
    if (this.#progressWanted) stream.requestProgress();
    this.#open = { stream, iterator: stream[Symbol.asyncIterator](), endpoint };
    if (this.#interrupted) options.onResumed?.();
    options.onOpened?.();
    this.#interrupted = false;
    return this.#open;
  }

  /** Runs before the watch opens, since etcd starts the replay at once. kine takes no lock for it. */
  async #checkReplay(): Promise<void> {
    const { read, position, options } = this.#context;
    if (options.mayReplay === undefined) return;

    const revisions = Number((await this.#latestRevision()) - position.revision);
    if (revisions <= MAX_UNASKED_REPLAY || read.etcd.isKine === true) return;

    if (!(await options.mayReplay(revisions, position.revision))) {
      throw watchTooFarBack(position.revision, revisions);
    }
  }

  async #latestRevision(): Promise<bigint> {
    const { read } = this.#context;
    const range = { key: read.resourceKey, limit: 1n };
    return (await readAndRecord(read, 'getCurrentResourceVersion', range, false)).revision;
  }

  /**
   * A watch from a future revision waits silently and misses the writes before it. One member may
   * lag, so this checks with a linearizable read.
   */
  async #checkHistory({ revision, clusterId, endpoint }: OpenedWatch): Promise<void> {
    const { read, position, options } = this.#context;
    this.#clusterId ||= clusterId;
    if (clusterId !== 0n && clusterId !== this.#clusterId) {
      throw historyChanged(`another etcd cluster answers at ${endpoint}`);
    }

    if (options.previousValues === true && revision > position.revision) {
      // An old etcd silently drops a deletion at the very revision that it compacted. Then this
      // read fails as compacted.
      const range = { key: read.resourceKey, limit: 1n, revision: position.revision };
      await read.etcd.range(range, { signal: read.signal });
    }

    if (revision >= position.revision) return;

    const current = await this.#latestRevision();
    if (current >= position.revision) return;

    // If etcd never had the revision, the caller asked for a future one.
    if (!this.#revisionExisted) throw tooLargeResourceVersion(position.revision, current);

    const change = `from ${String(position.revision)} to ${String(current)}`;
    throw historyChanged(`etcd's revision went back ${change}, as after a restore from a backup`);
  }

  /** Waits before the next attempt. Throws if a retry cannot help. */
  async #recover(error: unknown): Promise<void> {
    const { signal, timing, log, options, read } = this.#context;
    const established = this.#open !== undefined;
    this.close();
    if (signal.aborted) throw watchCancelled(signal);
    if (!isEtcdError(error)) throw error;

    const isTooLarge = error.code === 'replyTooLarge' && !this.#useFragments;
    if (!isTooLarge && !isRetryable(error, established)) throw watchError(error);

    this.#useFragments ||= isTooLarge;
    const retryInMs = this.#backoff.next();
    this.#interrupted = true;
    const resource = qualifiedName(read.groupResource);
    log.debug(`the watch of ${resource} broke: ${error.message}; next try in ${retryInMs} ms`);
    options.onInterrupted?.({ error, retryInMs });
    await timing.wait(retryInMs, signal).catch(() => {
      throw watchCancelled(signal);
    });
  }
}
