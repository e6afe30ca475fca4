/**
 * Sends a list's events in order, numbered without gaps. Batches them, because thousands of short
 * requests would flood the client and delay a stop.
 */
import type { Clock } from '#common/time/clock';
import type { Arriving } from '#common/text/arrivingText';
import { plainMessage } from '#engine/notices/failureText';
import type { RequestState } from '#engine/store/interfaces';
import { FailureError } from '#protocol/messages/errors';
import type {
  ListColumns,
  ListEvent,
  RequestDetails,
  RequestEntry,
  ListRow,
  NoticeLife,
  RunRecord,
} from '#protocol/model';
import type { ServedPage } from '#protocol/costs/served';

export const MAX_BATCH_ROWS = 500;
/** Maximum row text per batch, in UTF-16 units. A longer row gets its own batch. */
export const MAX_BATCH_TEXT = 1024 * 1024;
/** Maximum events per batch, for a list that makes many requests and finds few rows. */
const MAX_BATCH_EVENTS = 1000;
/** With this many batches unacknowledged, the list fills the next one and then waits. */
const MAX_UNACKNOWLEDGED_BATCHES = 4;
/** Milliseconds between two batches that are not full: the client draws each one. */
const BATCH_MS = 100;

type Body = ListEvent['body'];

/** Resolves when the message was handed to the pipe; rejects when the client is gone. */
export type SendEvents = (events: readonly ListEvent[]) => Promise<void>;

export class ListEventSender {
  private seq = 0;
  private queue: Body[] = [];
  private queuedRows = 0;
  private queuedText = 0;
  private sentAt = -Infinity;
  private timer: NodeJS.Timeout | undefined;
  private lastSend: Promise<void> = Promise.resolve();
  private failed: FailureError | undefined;
  /** The last `seq` of each unacknowledged batch. */
  private unacknowledged: number[] = [];
  private onAcknowledged: (() => void) | undefined;

  /** With `signal`, batches wait for `acknowledge` until the signal aborts. */
  constructor(
    private readonly listId: string,
    private readonly send: SendEvents,
    private readonly clock: Clock,
    private readonly signal?: AbortSignal,
  ) {
    signal?.addEventListener('abort', () => this.onAcknowledged?.(), { once: true });
  }

  /** Why a batch could not be sent; nothing is sent after it. */
  get failure(): FailureError | undefined {
    return this.failed;
  }

  /** The client has processed every event up to this number. */
  acknowledge(seq: number): void {
    this.unacknowledged = this.unacknowledged.filter((last) => last > seq);
    this.onAcknowledged?.();
    if (this.queue.length > 0) this.schedule();
  }

  /** Replaces an earlier update of the same request. */
  request(
    request: RequestEntry,
    state: RequestState,
    details?: RequestDetails,
    arriving?: Arriving,
  ): void {
    const done = state === 'done';
    const extras = { ...(details && { details }), ...(arriving && { arriving }) };
    this.replace({ kind: 'request', request, done, ...extras }, (body) => {
      return body.kind === 'request' && body.request.n === request.n;
    });
  }

  /** Replaces an earlier update of the same request. In a list of every kind, each stands for all. */
  page(page: ServedPage, done: boolean, arriving?: Arriving): void {
    this.replace(
      { kind: 'page', page, done, ...(arriving && { arriving }) },
      (body) => body.kind === 'page' && (body.page.n === page.n || page.kinds !== undefined),
    );
  }

  /** Replaces earlier totals. */
  totals(soFar: Pick<RunRecord, 'total' | 'snapshots'>): void {
    this.replace({ kind: 'totals', ...soFar }, (body) => body.kind === 'totals');
  }

  columns(columns: ListColumns): void {
    this.push({ kind: 'columns', columns });
  }

  notice(text: string, life: NoticeLife = {}): void {
    this.push({ kind: 'notice', text, ...life });
  }

  /** Resolves when the client can take more. Rejects with `failure`. */
  async rows(rows: readonly ListRow[]): Promise<void> {
    for (let at = 0; at < rows.length;) {
      await this.ready();
      const part = this.rowsThatFit(rows.slice(at, at + MAX_BATCH_ROWS - this.queuedRows));
      at += part.length;
      if (part.length > 0) {
        this.addRows(part);
        continue;
      }

      await this.waitWhile(() => this.isAhead);
      this.flush();
    }

    await this.ready();
  }

  /** Resolves when there is room for more events. Rejects with `failure`. */
  async ready(): Promise<void> {
    await this.lastSend;
    if (this.failed !== undefined) throw this.failed;

    await this.waitWhile(() => this.isAhead && this.isFull);
  }

  private async waitWhile(mustWait: () => boolean): Promise<void> {
    while (mustWait()) await new Promise<void>((resolve) => (this.onAcknowledged = resolve));
  }

  /** Sends the last batch, also to a client that lags. Resolves when it is written, or fails. */
  async drain(): Promise<void> {
    await this.lastSend;
    this.flush();
    await this.lastSend;
  }

  private get isAhead(): boolean {
    const { signal, unacknowledged } = this;
    return signal?.aborted === false && unacknowledged.length >= MAX_UNACKNOWLEDGED_BATCHES;
  }

  /** Drops queued events and sends no more. */
  dispose(): void {
    clearTimeout(this.timer);
    this.queue = [];
  }

  /** The first rows that still fit. */
  private rowsThatFit(rows: readonly ListRow[]): readonly ListRow[] {
    let text = this.queuedText;
    let count = 0;
    for (const row of rows) {
      text += textLength(row);
      if (text > MAX_BATCH_TEXT && this.queuedRows + count > 0) break;

      count += 1;
    }

    return rows.slice(0, count);
  }

  private get isFull(): boolean {
    const { queuedRows, queuedText, queue } = this;
    return (
      queuedRows >= MAX_BATCH_ROWS ||
      queuedText >= MAX_BATCH_TEXT ||
      queue.length >= MAX_BATCH_EVENTS
    );
  }

  /** Each batch has a single rows event. */
  private addRows(rows: readonly ListRow[]): void {
    this.queuedRows += rows.length;
    this.queuedText += rows.reduce((sum, row) => sum + textLength(row), 0);
    const at = this.queue.findIndex(({ kind }) => kind === 'rows');
    const found = this.queue[at];
    if (found?.kind !== 'rows') {
      this.push({ kind: 'rows', rows });
      return;
    }

    this.queue[at] = { kind: 'rows', rows: [...found.rows, ...rows] };
    this.schedule();
  }

  private replace(body: Body, isSame: (body: Body) => boolean): void {
    const at = this.queue.findLastIndex(isSame);
    if (at >= 0) this.queue[at] = body;
    else this.push(body);
  }

  private push(body: Body): void {
    this.queue.push(body);
    this.schedule();
  }

  /** Sends queued events now or soon. If the client lags, its next acknowledgement retries. */
  private schedule(): void {
    if (this.isAhead) return;

    const delayMs = this.sentAt + BATCH_MS - this.clock.monotonic();
    if (delayMs <= 0 || this.isFull) this.flush();
    else {
      this.timer ??= setTimeout(() => {
        this.timer = undefined;
        if (!this.isAhead) this.flush();
      }, delayMs);
    }
  }

  private flush(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    if (this.queue.length === 0 || this.failed !== undefined) return;

    const { listId } = this;
    const events = this.queue.map((body) => ({ listId, seq: this.seq++, body }));
    this.queue = [];
    this.queuedRows = 0;
    this.queuedText = 0;
    this.sentAt = this.clock.monotonic();
    if (this.signal !== undefined) this.unacknowledged.push(this.seq - 1);
    const sending = this.send(events).catch((error: unknown) => {
      this.failed ??= sendFailure(error);
    });
    this.lastSend = Promise.all([this.lastSend, sending]).then(() => undefined);
  }
}

function textLength({ key, namespace, name, labels, cells = [] }: ListRow): number {
  const cellsLength = cells.reduce((sum, cell) => sum + cell.length, 0);
  const fixedLength = key.length + namespace.length + name.length + cellsLength;
  return labels.reduce((sum, [label, value]) => sum + label.length + value.length, fixedLength);
}

function sendFailure(error: unknown): FailureError {
  const why = plainMessage(error instanceof Error ? error.message : String(error));
  const sentence = `The list stopped because its rows could not be sent to VS Code (${why.replace(/\.$/, '')}). Run it again with a smaller limit.`;
  return new FailureError({ code: 'internal', sentence }, error);
}
