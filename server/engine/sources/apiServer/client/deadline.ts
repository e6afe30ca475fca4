import type { Clock } from '#common/time/clock';
import { MAX_TIMER_MS } from '#engine/etcd/limits';

/** A timeout that can be paused, so that a slow reader or a prompt does not use it up. */
export class Deadline {
  /** Aborts when the time is up, or with `outer`. */
  readonly signal: AbortSignal;
  private readonly expiry = new AbortController();
  private timer: NodeJS.Timeout | undefined;
  private limitMs: number;
  private leftMs: number;
  private resumedAt = 0;

  /** Starts at once. A timeout of 0 never expires. */
  constructor(
    timeoutMs: number,
    outer: AbortSignal,
    private readonly clock: Clock,
  ) {
    this.limitMs = this.leftMs = timeoutMs || Infinity;
    this.signal = AbortSignal.any([outer, this.expiry.signal]);
    this.resume();
  }

  /** The whole time. Infinity if there is no limit. */
  get timeoutMs(): number {
    return this.limitMs;
  }

  get hasExpired(): boolean {
    return this.expiry.signal.aborted;
  }

  resume(): void {
    if (this.timer !== undefined || this.leftMs > MAX_TIMER_MS) return;

    this.resumedAt = this.clock.monotonic();
    const expire = (): void => this.expiry.abort();
    this.timer = setTimeout(expire, Math.max(this.leftMs, 0));
  }

  /** Gives the whole time again. A paused deadline stays paused. */
  restart(): void {
    const isRunning = this.timer !== undefined;
    this.pause();
    this.leftMs = this.limitMs;
    if (isRunning) this.resume();
  }

  /** Removes the limit for good. */
  lift(): void {
    this.limitMs = Infinity;
    this.restart();
  }

  pause(): void {
    if (this.timer === undefined) return;

    clearTimeout(this.timer);
    this.timer = undefined;
    this.leftMs -= this.clock.monotonic() - this.resumedAt;
  }
}
