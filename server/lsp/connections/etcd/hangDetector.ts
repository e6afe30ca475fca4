/** Tells a hung etcd from a slow one. Sends something only while a call waits in silence. */
import type { EtcdError } from '#engine/etcd/errors';

export interface HangDetectorParts {
  /** Resolves to undefined if the endpoint answered in any way, or else to the failure. */
  readonly ping: () => Promise<EtcdError | undefined>;
  /** False while the endpoint is known to be down, or has never answered. */
  readonly seemsUp: () => boolean;
  readonly onHang: (failure: EtcdError) => void;
}

/** How long calls may wait without a byte of any answer before a ping. */
const MAX_QUIET_MS = 1500;

export class HangDetector {
  private waitingCalls = 0;
  private answers = 0;
  private isPinging = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly parts: HangDetectorParts) {}

  /** Call the result once, when the wait is over. */
  noteWaiting(): () => void {
    this.waitingCalls += 1;
    this.timer ??= setInterval(() => void this.check(), MAX_QUIET_MS).unref();
    return () => {
      this.waitingCalls -= 1;
      if (this.waitingCalls > 0) return;

      clearInterval(this.timer);
      this.timer = undefined;
    };
  }

  noteAnswer(): void {
    this.answers += 1;
    this.timer?.refresh();
  }

  async check(): Promise<void> {
    const { ping, seemsUp, onHang } = this.parts;
    if (this.isPinging || !seemsUp()) return;

    const { answers } = this;
    this.isPinging = true;
    const failure = await ping();
    this.isPinging = false;
    this.timer?.refresh();

    // If any call got an answer during the ping, etcd is slow but not hung.
    if (failure !== undefined && answers === this.answers && seemsUp()) onHang(failure);
  }
}
