/**
 * Gives the lines of klog, which writes no year, that of the dated lines in the same input. Otherwise
 * an old log of several programs would seem to span years.
 */
import type { FileName } from './logReport';
import type { LoggedLine, LoggedRequest } from './loggedRequest';
import type { LogListener } from './fileTally';
import { MAX_AHEAD_MS } from './forms/logLines';

export interface FileListener extends LogListener {
  /** Called before the requests of each file. */
  readonly onFile?: (name: FileName) => void;
}

/** Lines wait for a dated one until they take this much memory. Then they keep the latest possible year. */
const MAX_HELD_BYTES = 64_000_000;
const LINE_BYTES = 200;
const REQUEST_BYTES = 1500;
/** An earlier time stands for one that is not set. */
const EARLIEST_DATE = Date.UTC(2001, 0);

export class SharedYear implements FileListener {
  readonly keepsMessages: boolean;
  private datedAt: number | undefined;
  /** The calls that wait for a dated line, in their order. */
  private readonly held: (() => void)[] = [];
  private heldBytes = 0;

  constructor(
    private readonly listener: FileListener,
    private readonly now: number,
  ) {
    this.keepsMessages = listener.keepsMessages === true;
  }

  readonly onSender = (name: string, count: number): void => this.listener.onSender?.(name, count);

  readonly onFile = (name: FileName): void => this.pass(() => this.listener.onFile?.(name));

  readonly onRequest = (request: LoggedRequest): void => {
    if (request.lacksYear) {
      this.hold(REQUEST_BYTES, () => this.listener.onRequest(this.datedRequest(request)));
      return;
    }

    this.noteDate(request.receivedAt ?? request.stageAt);
    this.flush();
    this.listener.onRequest(request);
  };

  readonly onLine = ({ stated, at, lacksYear }: LoggedLine): void => {
    if (lacksYear) {
      this.hold(LINE_BYTES, () => this.listener.onLine?.({ stated, at: this.dated(at) }));
      return;
    }

    this.noteDate(at);
    this.pass(() => this.listener.onLine?.({ stated, at }));
  };

  /** Passes on what waits. Call it at the end of the input. */
  flush(): void {
    if (this.held.length === 0) return;

    for (const call of this.held.splice(0)) call();
  }

  private noteDate(at: number | undefined): void {
    if (at === undefined || at < EARLIEST_DATE) return;

    this.datedAt = at;
    this.flush();
  }

  private pass(call: () => void): void {
    if (this.held.length > 0) this.hold(LINE_BYTES, call);
    else call();
  }

  private hold(bytes: number, call: () => void): void {
    this.held.push(call);
    this.heldBytes += bytes;
    if (this.datedAt !== undefined || this.heldBytes > MAX_HELD_BYTES) this.flush();
  }

  private datedRequest(request: LoggedRequest): LoggedRequest {
    const { receivedAt, stageAt } = request;
    const loggedAt = stageAt ?? receivedAt ?? 0;
    const shift = this.dated(loggedAt) - loggedAt;
    return {
      ...request,
      receivedAt: receivedAt && receivedAt + shift,
      stageAt: stageAt && stageAt + shift,
      lacksYear: undefined,
    };
  }

  /** Moves a time into the year in which it is nearest to the last dated line, but not into the future. */
  private dated(at: number): number {
    const { datedAt } = this;
    if (datedAt === undefined) return at;

    // A log may cross New Year. `Date` drops fractions of a millisecond.
    const year = new Date(datedAt).getUTCFullYear();
    const [nearest = at] = [year - 1, year, year + 1]
      .map((each) => new Date(at).setUTCFullYear(each) + (at % 1))
      .filter((each) => each <= this.now + MAX_AHEAD_MS)
      .sort((a, b) => Math.abs(a - datedAt) - Math.abs(b - datedAt));
    return nearest;
  }
}
