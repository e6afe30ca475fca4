/** Finds the items near a time without scanning all: a month of log has thousands of episodes. */
import type { Period } from '../model';
import { overlaps } from './periods';
import { TIME_SLACK_MS } from '../tuning';

const HOUR_MS = 3_600_000;
/** A period that spans more hours is not indexed by hour, and counts as near everything. */
const MAX_HOURS = 24;

function hoursOf(since: number, until: number): number[] | undefined {
  const [first, last] = [Math.floor(since / HOUR_MS), Math.floor(until / HOUR_MS)];
  if (last - first >= MAX_HOURS) return undefined;
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

export type HasEpisode = { readonly episode: Period };

export class EpisodeIndex<T extends HasEpisode = HasEpisode> {
  readonly items: T[] = [];
  /** The positions in `items`, for each hour that an item touches. `long` has those over `MAX_HOURS`. */
  private readonly byHour = new Map<number | 'long', number[]>();

  constructor(items: readonly T[] = []) {
    for (const item of items) this.add(item);
  }

  add(item: T): void {
    const { since, until } = item.episode;
    for (const hour of hoursOf(since, until) ?? (['long'] as const)) {
      const positions = this.byHour.get(hour) ?? [];
      this.byHour.set(hour, positions);
      positions.push(this.items.length);
    }

    this.items.push(item);
  }

  during(period: Period): T[] {
    return this.near(period).filter((item) => overlaps(item.episode, period));
  }

  /** All items that overlap the period, and some that are only near it, in the order added. */
  near({ since, until }: Period): readonly T[] {
    const hours = hoursOf(since - TIME_SLACK_MS, until + TIME_SLACK_MS);
    if (hours === undefined) return this.items;

    const positions = [...hours, 'long' as const].flatMap((hour) => this.byHour.get(hour) ?? []);
    return [...new Set(positions)].sort((a, b) => a - b).map((at) => this.items[at] as T);
  }
}
