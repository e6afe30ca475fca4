/** Reads one list in several ways at one revision, and checks that their results are equal. */
import type { PagedList } from '#engine/lists/pages';
import type { Totals } from '#engine/lists/totals';
import type { RequestRecord, RequestState } from '#engine/store/interfaces';
import { asError, isStoreError } from '#engine/store/errors';
import { AnswerCheck, FirstAnswer, type AnsweredObject, type Stretch } from './answers';
import { AnswersDifferError, findDifference } from './difference';
import {
  ComparisonFailedError,
  type ComparedWay,
  type Comparison,
  type RunPlace,
  type WayName,
} from './model';
import { runWay, WayFailedError, type WayEnd } from './runWay';

export interface CompareRequest<T> {
  readonly list: PagedList<T>;
  /** The ways in their order. Each round starts one way later, and the stream never runs first. */
  readonly ways: readonly WayName[];
  readonly rounds: number;
  /** The value as stored. */
  readonly valueOf: (object: T) => Uint8Array;
}

export interface CompareHooks {
  readonly signal: AbortSignal;
  readonly onRunStarted?: (place: RunPlace) => void;
  readonly onRequest?: (place: RunPlace, record: RequestRecord, state: RequestState) => void;
  /** Called after each run, even a failed one, before its error ends the comparison. */
  readonly onRunEnded?: (place: RunPlace, totals: Totals | undefined, error: unknown) => void;
}

/**
 * Runs a list in several ways, measures each, and checks that their answers agree. All ways read at
 * the revision of the first. Rejects with `ComparisonFailedError`, which has the results so far.
 * Its cause is a list's error, or `AnswersDifferError`.
 */
export async function compareWays<T>(
  request: CompareRequest<T>,
  hooks: CompareHooks,
): Promise<Comparison> {
  const comparing = new Comparing(request, hooks);
  try {
    await comparing.run();
    return comparing.comparison;
  } catch (error) {
    throw new ComparisonFailedError(error, comparing.comparison);
  }
}

interface First {
  readonly way: WayName;
  readonly answer: FirstAnswer;
  readonly end: WayEnd;
}

type Note = { -readonly [Name in keyof ComparedWay]: ComparedWay[Name] };

class Comparing<T> {
  private readonly notes: Map<WayName, Note>;
  private first: First | undefined;
  private agreed = 0;

  constructor(
    private readonly request: CompareRequest<T>,
    private readonly hooks: CompareHooks,
  ) {
    this.notes = new Map(request.ways.map((way) => [way, { way, durationsMs: [] }]));
  }

  get comparison(): Comparison {
    const ways = [...this.notes.values()].map((note) => ({ ...note }));
    return { revision: this.first?.end.revision ?? null, ways, agreed: this.agreed };
  }

  async run(): Promise<void> {
    const { ways, rounds } = this.request;
    const of = ways.length * rounds;

    // The first run sets the revision, which a stream does not learn if it is closed early (rule S2).
    const start = ways[0] === 'stream' ? 1 : 0;
    for (let round = 0; round < rounds; round++) {
      for (let i = 0; i < ways.length; i++) {
        const way = ways[(start + round + i) % ways.length];
        if (way === undefined || this.noteOf(way).unsupported === true) continue;

        await this.one({ way, round: round + 1, nth: round * ways.length + i + 1, of });
      }
    }
  }

  private noteOf(way: WayName): Note {
    const note = this.notes.get(way);
    if (note === undefined) throw new TypeError(`${way} is not compared`);
    return note;
  }

  private async one(place: RunPlace): Promise<void> {
    const note = this.noteOf(place.way);
    const { onRunStarted, onRunEnded } = this.hooks;
    onRunStarted?.(place);
    try {
      const end = await (this.first ? this.checked(place, this.first) : this.firstAnswer(place));
      note.figures ??= end.figures;
      note.durationsMs = [...note.durationsMs, end.figures.durationMs];
      onRunEnded?.(place, end.totals, undefined);
    } catch (error) {
      const failed = this.failureOf(note, error);
      const totals = error instanceof WayFailedError ? error.totals : undefined;
      onRunEnded?.(place, totals, failed);
      if (failed !== undefined) throw failed;
    }
  }

  /** Records a failed run, and returns its error. An etcd without streams is no error. */
  private failureOf(note: Note, error: unknown): Error | undefined {
    if (!(error instanceof WayFailedError)) return asError(error);

    if (isStoreError(error.cause, 'streamUnsupported')) note.unsupported = true;
    else note.broken = error.figures;
    return note.unsupported === true ? undefined : asError(error.cause);
  }

  private async firstAnswer(place: RunPlace): Promise<WayEnd> {
    const answer = new FirstAnswer();
    const end = await this.read(
      place.way,
      this.hooks.signal,
      (object) => answer.add(object),
      place,
    );
    this.first = { way: place.way, answer, end };
    return end;
  }

  /** Aborts the run at the first difference. Throwing there would leave its receipt incomplete. */
  private async checked(place: RunPlace, first: First): Promise<WayEnd> {
    const { signal } = this.hooks;
    const check = new AnswerCheck(first.answer);
    const differs = new AbortController();
    const found: Stretch[] = [];
    const take = (object: AnsweredObject): void => {
      const stretch = found.length === 0 ? check.add(object) : undefined;
      if (stretch === undefined) return;

      found.push(stretch);
      differs.abort();
    };

    let end: WayEnd | undefined;
    try {
      end = await this.read(place.way, AbortSignal.any([signal, differs.signal]), take, place);
    } catch (error) {
      if (found.length === 0 || signal.aborted) throw error;

      if (error instanceof WayFailedError) this.noteOf(place.way).broken = error.figures;
    }

    const stretch = found[0] ?? check.end();
    if (stretch === undefined && end?.continueToken === first.end.continueToken) {
      this.agreed++;
      return end;
    }

    if (end !== undefined) this.noteOf(place.way).broken = end.figures;
    const ways = [first.way, place.way] as const;
    throw new AnswersDifferError(
      ways,
      stretch === undefined
        ? { kind: 'token', first: first.end.continueToken, second: end?.continueToken ?? '' }
        : await findDifference(this.read.bind(this), ways, stretch, signal),
    );
  }

  /** Reads at the first answer's revision, once there is one. Reports requests only for a `place`. */
  private read(
    way: WayName,
    signal: AbortSignal,
    take: (object: AnsweredObject) => void,
    place?: RunPlace,
  ): Promise<WayEnd> {
    const { list, valueOf } = this.request;
    return runWay(list, way, this.first?.end.revision ?? null, {
      signal,
      onItems: (items) => {
        for (const { key, modRevision, object } of items) {
          take({ key, modRevision, value: valueOf(object) });
        }
      },
      onRequest: (record, state) => place && this.hooks.onRequest?.(place, record, state),
    });
  }
}
