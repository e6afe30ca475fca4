/** Texts with their counts, found by prefix or fuzzy search. */
import { firstIndex } from '#common/collections/firstIndex';
import { MATCH_KINDS, FuzzySearch } from './fuzzySearch';

export interface CountedText {
  readonly text: string;
  readonly count: number;
}

/** The search index over the texts. */
interface Search {
  readonly fuzzySearch: FuzzySearch;
  /** The index of the text at each rank, the most frequent text first. */
  readonly byRank: Uint32Array;
  /** The rank of each text, by its index. */
  readonly ranks: Uint32Array;
}

/** Lists up to this size are indexed on their first search, since most are never searched. */
const SMALL = 1_000;

export class CountedTexts {
  private search: Search | undefined;

  /** `texts` must be distinct and sorted by UTF-16 units; `counts` has one number for each. */
  constructor(
    private readonly texts: readonly string[],
    private readonly counts: Uint32Array,
  ) {
    // Index a large list now, so that its first completion does not have to wait.
    if (texts.length > SMALL) this.search = buildSearch(texts, counts);
  }

  /** Makes a list whose counts are all 0. `texts` may be in any order. */
  static uncounted(texts: Iterable<string>): CountedTexts {
    const sorted = [...new Set(texts)].sort();
    return new CountedTexts(sorted, new Uint32Array(sorted.length));
  }

  get size(): number {
    return this.texts.length;
  }

  /** All texts, sorted by UTF-16 units. */
  get all(): readonly string[] {
    return this.texts;
  }

  /** Returns -1 for an unknown text. */
  indexOf(text: string): number {
    const at = this.firstFrom(text);
    return this.texts[at] === text ? at : -1;
  }

  /** Returns 0 for an unknown text. */
  countOf(text: string): number {
    return this.counts[this.indexOf(text)] ?? 0;
  }

  /**
   * Finds up to `most` texts that start with `typed`. If these are too few, adds texts that contain
   * it, and then texts that have its characters in order.
   */
  find(typed: string, most: number): CountedText[] {
    const search = (this.search ??= buildSearch(this.texts, this.counts));
    const { fuzzySearch, ranks } = search;
    const { length } = ranks;
    if (typed === '') return this.taken([...search.byRank.subarray(0, most)]);

    const [start, end] = this.rangeOf(typed);
    const exact = new LowestRanks(most);
    for (let i = start; i < end; i++) exact.offer(ranks[i] ?? length);
    const atRank = (rank: number): number => search.byRank[rank] ?? length;
    if (exact.isFull) return this.taken(exact.best().map(atRank));

    const left = most - exact.offered;
    const alike = MATCH_KINDS.map(() => new LowestRanks(left));
    fuzzySearch.forEachMatch(typed, (text, how) => {
      if (text < start || text >= end) alike[how]?.offer(ranks[text] ?? length);
    });
    const best = [exact, ...alike].flatMap((each) => each.best()).slice(0, most);
    return this.taken(best.map(atRank));
  }

  private taken(numbers: readonly number[]): CountedText[] {
    return numbers.map((i) => ({ text: this.texts[i] ?? '', count: this.counts[i] ?? 0 }));
  }

  /** The range of texts with this prefix. The end is exclusive. */
  private rangeOf(beginning: string): readonly [number, number] {
    if (beginning === '') return [0, this.texts.length];

    const start = this.firstFrom(beginning);
    const { length } = beginning;
    return [start, firstIndex(this.texts, (text) => text.slice(0, length) > beginning)];
  }

  private firstFrom(text: string): number {
    return firstIndex(this.texts, (each) => each >= text);
  }
}

function buildSearch(texts: readonly string[], counts: Uint32Array): Search {
  const byRank = byFrequency(counts);
  const ranks = new Uint32Array(byRank.length);
  byRank.forEach((text, rank) => (ranks[text] = rank));
  return { fuzzySearch: new FuzzySearch(texts), byRank, ranks };
}

/** The indexes of the texts, the most frequent first. Ties keep their order. */
export function byFrequency(counts: Uint32Array): Uint32Array {
  const { length } = counts;
  const most = counts.reduce((a, b) => Math.max(a, b), 0);

  // Pack count and index into one number, to sort without a comparator. Fits below 2^21 texts.
  const keys = Float64Array.from(counts, (count, i) => (most - count) * length + i).sort();
  return Uint32Array.from(keys, (key) => key % length);
}

/** Keeps the lowest `most` of many distinct ranks. */
export class LowestRanks {
  offered = 0;
  private kept: number[] = [];
  private limit = Infinity;

  constructor(private readonly most: number) {}

  get isFull(): boolean {
    return this.offered >= this.most;
  }

  offer(rank: number): void {
    this.offered++;
    if (rank >= this.limit) return;

    this.kept.push(rank);

    // Sort only when the buffer has doubled, so that an offer is cheap in any input order.
    if (this.kept.length >= 2 * this.most + 1) this.cut();
  }

  /** The kept ranks, the lowest first. */
  best(): readonly number[] {
    this.cut();
    return this.kept;
  }

  private cut(): void {
    const lowest = Uint32Array.from(this.kept).sort().subarray(0, this.most);
    this.kept = [...lowest];
    if (lowest.length === this.most) this.limit = lowest.at(-1) ?? 0;
  }
}
