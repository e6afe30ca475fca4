/** Counts what a run has read since the user's last action, and pauses it to ask before it reads much more. */
import { cellText } from '#common/text/escape';
import { roughBytes, thousands } from '#common/text/numbers';
import { kindNames } from '#engine/lists/targets/kindNames';
import type { ListTarget } from '#engine/lists/targets/target';
import { StoreError } from '#engine/store/errors';
import type { RequestRecord, RequestState } from '#engine/store/interfaces';
import { loadsServer } from '#protocol/connections/sources';
import type { ServedPage } from '#protocol/costs/served';
import type { ConnectionHandle } from '#protocol/messages/handle';
import type { ListParams } from '#protocol/model';
import { MAX_LIGHT_BYTES, type ConfirmRead } from '#protocol/queries/unlimited';
import { amountOf } from '#protocol/wording/planFigures';
import { unlessAborted } from '../editor/failures';
import type { PausableClock } from './pausableClock';

export class ReadGuard {
  /** Aborts when the user stops the read, or declines to go on. */
  readonly signal: AbortSignal;
  /** False if the client cannot ask the user, or the read loads no server. */
  readonly asks: boolean;
  private readonly declined = new AbortController();
  private bytes = 0;
  private rows = 0;
  private noun = { one: 'object', many: 'objects' };
  /** The objects after those rows, if the source said so. */
  private remaining: bigint | null = null;
  /** Requests that run side by side share one question. */
  private answer: Promise<void> | undefined;

  constructor(
    private readonly params: Pick<ListParams, 'query' | 'asks' | 'more'>,
    private readonly handle: ConnectionHandle,
    private readonly confirmRead: ConfirmRead,
    signal: AbortSignal,
  ) {
    this.asks = params.asks === true && loadsServer(handle.source);
    this.signal = AbortSignal.any([signal, this.declined.signal]);
  }

  get isDeclined(): boolean {
    return this.declined.signal.aborted;
  }

  setTarget(target: ListTarget): void {
    this.noun = kindNames(target) ?? this.noun;
  }

  addRequest({ bytes }: RequestRecord, state: RequestState): void {
    if (state === 'done') this.bytes += bytes;
  }

  addServedPage({ bytes, kinds }: ServedPage, isDone: boolean): void {
    // In a list of every kind, each report has the bytes of all requests so far.
    if (kinds) this.bytes = bytes;
    else if (isDone) this.bytes += bytes;
  }

  addRows(count: number): void {
    this.rows += count;
    this.remaining = null;
  }

  endPage(remaining: bigint | null): void {
    this.remaining = remaining;
  }

  /** Resolves when the next request may start, and rejects if the user stops. `clock` stands still meanwhile. */
  async beforeRequest(clock?: PausableClock): Promise<void> {
    if (!this.asks || this.bytes <= MAX_LIGHT_BYTES) return;

    const wait = (): Promise<void> => this.ask(this.question, true);
    this.answer ??= clock ? clock.pauseDuring(wait) : wait();
    await this.answer;
  }

  /** Resolves if the user agrees, and rejects if they decline or stop. */
  async ask(text: string, isRest: boolean): Promise<void> {
    const { signal, handle, params } = this;
    if (!signal.aborted) {
      const answer = this.confirmRead({ text, resource: params.query.resource, handle, isRest });

      // A question that fails counts as a no.
      const isAgreed = await unlessAborted(answer, signal).catch(() => false);
      if (!isAgreed && !this.signal.aborted) this.declined.abort();
    }

    if (signal.aborted) throw new StoreError({ code: 'cancelled', message: 'context canceled' });
  }

  private get question(): string {
    const { bytes, rows, noun, remaining } = this;
    const rest = remaining === null ? '' : `, with ${thousands(remaining)} more to come`;
    const amount = `${roughBytes(bytes)} for ${cellText(amountOf(rows, noun))}`;

    // The rows of an earlier action are not counted.
    const when = this.params.more ? 'since you continued it' : 'so far';
    return `This list has read ${amount} ${when}${rest}. Read the rest?`;
  }
}
