/** Asks for the first pages of later kinds, while the rows of the current kind are passed on. */
import { asError } from '#engine/store/errors';

/** With the current kind, eight requests run at a time. */
const MAX_AHEAD = 7;

/** No request starts while the early replies have more characters. One that has begun is kept: the server has built it. */
const MAX_HELD = 8_000_000;

/** Starts the pages of a kind. It calls `onArrival` with the length of each piece of a reply. */
export type ReadKind<K, P> = (kind: K, onArrival: (length: number) => void) => AsyncIterable<P>;

interface EarlyRead<P> {
  readonly pages: AsyncIterator<P>;
  readonly first: Promise<IteratorResult<P> | Error>;
}

export class ReadAhead<K, P> {
  private readonly unasked: Set<K>;
  private readonly early = new Map<K, EarlyRead<P>>();
  /** The early reads that wait for their reply. */
  private readonly running = new Set<K>();
  private readonly lengths = new Map<K, number>();
  private held = 0;

  constructor(
    kinds: readonly K[],
    private readonly read: ReadKind<K, P>,
  ) {
    this.unasked = new Set(kinds);
  }

  /** Asks for the first pages of these few kinds, and of no other. Returns the error of each that failed. */
  async tryFirst(kinds: readonly K[]): Promise<(Error | undefined)[]> {
    const replies = await Promise.all(kinds.map((kind) => this.start(kind)));
    return replies.map((reply) => (reply instanceof Error ? reply : undefined));
  }

  /** Yields all pages of one kind, and meanwhile asks for those that follow it. */
  async *pagesOf(kind: K): AsyncGenerator<P, void> {
    const early = this.early.get(kind);
    this.unasked.delete(kind);
    this.early.delete(kind);
    this.running.delete(kind);
    this.release(kind);
    this.fill();

    if (early === undefined) {
      yield* this.read(kind, () => undefined);
      return;
    }

    const first = await early.first;
    if (first instanceof Error) throw first;

    for (let next = first; next.done !== true; next = await early.pages.next()) yield next.value;
  }

  /** Begins no further request. */
  stop(): void {
    this.unasked.clear();
  }

  private fill(): void {
    for (const kind of this.unasked) {
      if (this.running.size >= MAX_AHEAD || this.held > MAX_HELD) return;

      this.running.add(kind);
      void this.start(kind).then(() => {
        this.running.delete(kind);
        this.fill();
      });
    }
  }

  private start(kind: K): EarlyRead<P>['first'] {
    this.unasked.delete(kind);
    this.lengths.set(kind, 0);
    const pages = this.read(kind, (length) => this.hold(kind, length))[Symbol.asyncIterator]();
    const first = pages.next().catch(asError);
    this.early.set(kind, { pages, first });
    return first;
  }

  private hold(kind: K, length: number): void {
    const before = this.lengths.get(kind);
    const isCurrent = before === undefined;
    if (isCurrent) return;

    this.lengths.set(kind, before + length);
    this.held += length;
  }

  private release(kind: K): void {
    this.held -= this.lengths.get(kind) ?? 0;
    this.lengths.delete(kind);
  }
}
