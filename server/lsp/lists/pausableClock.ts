/** A clock whose durations leave out the time that a list waits for its client. */
import type { Clock } from '#common/time/clock';

export class PausableClock implements Clock {
  private endedPausesMs = 0;
  private pausedAt: number | undefined;

  constructor(private readonly clock: Clock) {}

  /** The length of all pauses, with the one that is going on. */
  get pausedMs(): number {
    const now = this.clock.monotonic();
    return this.endedPausesMs + now - (this.pausedAt ?? now);
  }

  now(): number {
    return this.clock.now();
  }

  monotonic(): number {
    return (this.pausedAt ?? this.clock.monotonic()) - this.endedPausesMs;
  }

  /** Stops the clock until `work` ends. Pauses must not overlap. */
  async pauseDuring(work: () => Promise<void>): Promise<void> {
    const pausedAt = (this.pausedAt = this.clock.monotonic());
    try {
      await work();
    } finally {
      this.endedPausesMs += this.clock.monotonic() - pausedAt;
      this.pausedAt = undefined;
    }
  }
}
