/** Counts what a run has read since the user's last action, and pauses it to ask before it reads much more. */
import { cellText } from '#common/text/escape';
import { roughBytes, thousands } from '#common/text/numbers';
import { kindNames } from '#engine/lists/targets/kindNames';
import type { ListTarget } from '#engine/lists/targets/target';
import { StoreError } from '#engine/store/errors';
import type { RequestRecord, RequestState } from '#engine/store/interfaces';
import type { ServedPage } from '#protocol/costs/served';
import { MAX_LIGHT_BYTES } from '#protocol/queries/unlimited';
import { amountOf } from '#protocol/wording/planFigures';
import type { OpenConnection } from '../connections/openConnection';
import { unlessAborted } from '../failures';
import type { Router } from '../router';
import type { PausableClock } from './pausableClock';

interface GuardedRead {
  /** Of the list or the watch. */
  readonly id: string;
  /** Whether its client answers questions. */
  readonly asks: boolean | undefined;
  /** Whether it adds to the rows of an earlier action, which are not counted. */
  readonly goesOn?: boolean;
  readonly connection: Pick<OpenConnection, 'id'>;
  readonly signal: AbortSignal;
  readonly sendQuestion: (text: string) => void;
}

/** The questions that wait for an answer. */
export class Questions {
  private readonly open = new Map<string, () => void>();

  constructor(router: Router) {
    router.handle('etcdList/readOn', ({ id }) => {
      this.open.get(id)?.();
      return null;
    });
  }

  guard({ id, asks, goesOn, connection, signal, sendQuestion }: GuardedRead): ReadGuard {
    const ask = async (text: string): Promise<void> => {
      const answered = new Promise<void>((resolve) => this.open.set(id, resolve));
      sendQuestion(text);
      try {
        await unlessAborted(answered, signal);
      } catch (cause) {
        // To decline is to stop.
        throw new StoreError({ code: 'cancelled', message: 'context canceled', cause });
      } finally {
        this.open.delete(id);
      }
    };

    const loadsServer = connection.id.kind !== 'demo' && connection.id.kind !== 'snapshot';
    return new ReadGuard(asks && loadsServer ? ask : undefined, goesOn);
  }
}

export class ReadGuard {
  private bytes = 0;
  private rows = 0;
  private noun = { one: 'object', many: 'objects' };
  /** The objects after those rows, if the source said so. */
  private remaining: bigint | null = null;
  /** Requests that run side by side share one question. */
  private answer: Promise<void> | undefined;

  /** `ask` resolves if the user agrees. */
  constructor(
    private readonly ask: ((text: string) => Promise<void>) | undefined,
    private readonly goesOn?: boolean,
  ) {}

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
    const { ask } = this;
    if (!ask || this.bytes <= MAX_LIGHT_BYTES) return;

    const wait = (): Promise<void> => ask(this.question);
    this.answer ??= clock ? clock.pauseDuring(wait) : wait();
    await this.answer;
  }

  private get question(): string {
    const { bytes, rows, noun, remaining } = this;
    const rest = remaining === null ? '' : `, with ${thousands(remaining)} more to come`;
    const amount = `${roughBytes(bytes)} for ${cellText(amountOf(rows, noun))}`;
    const read = this.goesOn ? `another ${amount}` : `${amount} so far`;
    return `Read ${read}${rest}. Read the rest?`;
  }
}
