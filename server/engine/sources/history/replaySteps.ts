/** Decides how far back each watch of a search goes, and asks the user before a long one. */
import { MAX_REPLAYED, MAX_UNASKED_REPLAY, type Unsearched } from '#protocol/reports/history';
import type { Search } from './search';

/** The revisions of the first watch. Most searches with a limit end there. */
const FIRST_STEP = 500;
/** The revisions that we still search if the whole history is too long. */
const RECENT_STEP = 5000;
/** After it has sent this many revisions, etcd takes the lock again and rereads all later ones. */
export const BATCH_REVISIONS = 1000;
/** Keys count as busy if their replay costs this share of the worst case. */
const BUSY_SHARE = 0.9;

/** What etcd replays for a watch from `step` revisions ago, if each of them changed a watched key. */
function worstReplay(step: number): number {
  const batches = Math.ceil(step / BATCH_REVISIONS);
  return batches * step - (BATCH_REVISIONS * batches * (batches - 1)) / 2;
}

/** The longest step for which etcd replays at most `budget` revisions, whatever they changed. */
function longestStep(budget: number): number {
  let step = Math.max(0, budget);
  while (step > 0 && worstReplay(step) > budget) step--;
  return step;
}

/** Whether one watch of any keys can search a history of this length within the limit for unasked replays. */
export const isShortHistory = (revisions: number): boolean =>
  worstReplay(revisions) <= MAX_UNASKED_REPLAY;

interface Past {
  /** The length of the history. */
  readonly revisions: number;
  /** The database is small enough for a replay without consent. */
  readonly isSmall: boolean;
  /** The one key exists, so a replay can only add an earlier object of its name. That is rarely needed. */
  readonly exists: boolean;
  /** Whether the keys have changed too rarely in the last `step` revisions to cause a reread. */
  readonly isQuiet: (step: number) => Promise<boolean>;
}

export class ReplaySteps {
  /** Undefined until the user has answered. */
  private isAgreed: boolean | undefined;
  /** What the whole history would cost, if that is above the limit. */
  private excess: number | undefined;
  private hasGivenUp = false;

  constructor(
    private readonly search: Search,
    private readonly past: Past,
  ) {
    const { revisions } = past;
    if (search.confirmed) this.isAgreed = true;

    // Nearly every revision of a cluster's etcd changes a key below its root.
    const expected = search.isWholeRoot ? worstReplay(revisions) : revisions;
    if (expected > MAX_REPLAYED) this.excess = expected;
  }

  /** How many revisions the next watch goes back, given the newest `searched` ones. Or else why there is none. */
  async next(searched: number): Promise<number | Omit<Unsearched, 'upTo'>> {
    const { search, past, excess } = this;
    const refuse = (reason: Unsearched['reason'], revisions: number): Omit<Unsearched, 'upTo'> => ({
      revisions,
      reason: past.exists ? 'earlierObjects' : reason,
    });
    if (excess !== undefined && searched >= RECENT_STEP) return refuse('tooMany', excess);

    const wanted = Math.min(this.wantedStep(searched), past.revisions);
    if (this.isAgreed) return wanted;

    // After a short step, the whole history would no longer fit the limit.
    const budget = this.unaskedBudget();
    const isShortStep = wanted < past.revisions;
    const fitsOnlyAlone = past.revisions <= budget && wanted + past.revisions > budget;
    if (isShortStep && fitsOnlyAlone && (await past.isQuiet(past.revisions))) return past.revisions;

    const unasked = await this.unaskedStep(Math.min(wanted, budget), searched);
    if (wanted <= unasked) return wanted;

    // A search with a limit may end within what needs no consent. Any other asks first, to replay once.
    const gainsUnasked = unasked > searched;
    if (gainsUnasked && search.limit !== Infinity) return unasked;

    // One question covers all later steps, so it names the longest that we would take.
    const longest = past.revisions <= MAX_REPLAYED ? past.revisions : RECENT_STEP;
    if (!past.exists) this.isAgreed ??= await search.ask?.(longest);
    if (this.isAgreed) return wanted;

    return gainsUnasked ? unasked : refuse('notConfirmed', longest);
  }

  /** A watch gives up once it has cost more than this. */
  maxReplayed(): number {
    return this.isAgreed ? MAX_REPLAYED : this.unaskedBudget();
  }

  /** Learns from a watch's cost whether the whole history is within the limit. */
  record(step: number, replayed: number): void {
    const { search, past } = this;
    const isQuietRoot = search.isWholeRoot && replayed < BUSY_SHARE * worstReplay(step);

    // The root has only a part of this etcd's writes, so it causes fewer rereads than we expected.
    if (isQuietRoot && !this.hasGivenUp && past.revisions <= MAX_REPLAYED) this.excess = undefined;
    if (replayed <= MAX_REPLAYED) return;

    this.excess = replayed;
    this.hasGivenUp = true;
  }

  /** Each watch replays up to the latest revision, so a short one pays only if the search can end there. */
  private wantedStep(searched: number): number {
    const { keys, limit } = this.search;
    const hasLimit = limit !== Infinity;
    if (hasLimit && searched < FIRST_STEP) return FIRST_STEP;

    const mayEndSoon = hasLimit && keys.rangeEnd !== undefined && searched <= RECENT_STEP / 2;
    return mayEndSoon || this.excess !== undefined ? RECENT_STEP : Infinity;
  }

  /** Only quiet keys get the `longest` step. Others must leave room for etcd's rereads. */
  private async unaskedStep(longest: number, searched: number): Promise<number> {
    const withRereads = longestStep(this.unaskedBudget());
    const gains = longest > Math.max(withRereads, searched);
    return gains && (await this.past.isQuiet(longest)) ? longest : withRereads;
  }

  /** The cost includes the earlier searches of the same recovery. */
  private unaskedBudget(): number {
    if (!this.past.isSmall) return 0;

    const limit = this.past.exists ? FIRST_STEP : MAX_UNASKED_REPLAY;
    return limit - this.search.cost.replayedRevisions;
  }
}
