/** An LRU cache of label indexes. */
import type { Clock } from '#common/time/clock';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';

interface Held {
  readonly index: LabelIndex;
  readonly weight: number;
}

/** Labels and fields that an object has at most before it counts as several. */
const USUAL_PAIRS = 32;
/** Every index counts as at least this many objects. */
const MIN_WEIGHT = 100;

export class IndexCache {
  /** The least recently used first. */
  private readonly held = new Map<string, Held>();
  /** When each was read, those that were dropped since included. */
  private readonly readAt = new Map<string, { wall: number; monotonic: number }>();
  private weight = 0;

  constructor(private readonly clock: Clock) {}

  /** Makes it the most recently used. */
  get(id: string): LabelIndex | undefined {
    const found = this.held.get(id);
    if (found === undefined) return undefined;

    this.held.delete(id);
    this.held.set(id, found);
    return found.index;
  }

  /** Whether the index was read less than `maxAgeMs` ago, even if it was dropped since. */
  wasReadWithin(id: string, maxAgeMs: number): boolean {
    return (this.ageMs(id) ?? Infinity) < maxAgeMs;
  }

  /** Asks both clocks: the monotonic one stops while a laptop sleeps, and the other can be set back. */
  ageMs(id: string): number | undefined {
    const at = this.readAt.get(id);
    return at && Math.max(this.clock.now() - at.wall, this.clock.monotonic() - at.monotonic);
  }

  /** Drops others until all together count at most `most` objects; the new one stays. */
  put(id: string, index: LabelIndex, most: number, maxAgeMs: number): void {
    this.forgetTimes(maxAgeMs);
    this.drop(id);
    const weight = weightOf(index);
    this.held.set(id, { index, weight });
    this.weight += weight;
    this.readAt.set(id, { wall: this.clock.now(), monotonic: this.clock.monotonic() });
    this.trim(most);
  }

  /** Drops the least recently used until the rest counts at most `most`, or one is left. */
  trim(most: number): boolean {
    const before = this.held.size;
    for (const id of [...this.held.keys()]) {
      if (this.weight <= most || this.held.size === 1) break;

      this.drop(id);
    }

    return this.held.size < before;
  }

  /** Drops the index as if it had never been read. */
  forget(id: string): void {
    this.drop(id);
    this.readAt.delete(id);
  }

  private drop(id: string): void {
    const found = this.held.get(id);
    if (found === undefined) return;

    this.weight -= found.weight;
    this.held.delete(id);
  }

  /** Drops the old timestamps of evicted indexes. */
  private forgetTimes(maxAgeMs: number): void {
    for (const id of [...this.readAt.keys()]) {
      if (!this.held.has(id) && !this.wasReadWithin(id, maxAgeMs)) this.readAt.delete(id);
    }
  }
}

function weightOf({ coverage, pairs }: LabelIndex): number {
  return Math.max(MIN_WEIGHT, coverage.objects, Math.ceil(pairs / USUAL_PAIRS));
}
