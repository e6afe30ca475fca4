/**
 * Not in upstream: sizes each page by the match rate so far. Used only on request, for comparison.
 */
import { maxPageSize } from './doublingPages';

/** Keys examined, and how many of them matched. */
export interface Seen {
  readonly keys: number;
  readonly matched: number;
}

/** Maximum page size as a multiple of the keys seen so far: small samples are unreliable. */
const growth = 4;
/** Safety margin added to the expected page size, in standard deviations. */
const margin = 2;
/** Match rates that differ by more standard deviations than this indicate clusters. */
const doubt = 3;
const cap = Number(maxPageSize);

/**
 * Estimates how many keys hold `wanted` more matches. Adds half a match and one key to the counts,
 * so the rate is never zero. The margin covers the variance of both the rate and the future
 * matches.
 */
function keysFor(wanted: number, { keys, matched }: Seen): number {
  const share = (matched + 0.5) / (keys + 1);
  const spread = Math.sqrt((1 - share) * (1 / wanted + 1 / (matched + 0.5)));
  return (wanted / share) * (1 + margin * spread);
}

/** Whether the last page's match rate differs enough from earlier pages to suggest clusters. */
function isClustered(before: Seen, last: Seen): boolean {
  if (before.keys === 0 || last.keys === 0) return false;
  const share = (before.matched + last.matched) / (before.keys + last.keys);
  const deviation = Math.sqrt(share * (1 - share) * (1 / before.keys + 1 / last.keys));
  const apart = Math.abs(last.matched / last.keys - before.matched / before.keys);
  return apart > doubt * deviation;
}

/**
 * Page sizes for a list with a limit below 10,000. The first page is the limit, as upstream.
 *
 * - A page holds enough keys to fill the list at the match rate so far, plus a margin, so another
 *   page is rarely needed.
 * - A page is at most four times the keys seen so far, and at most 10,000. So a list never fetches
 *   more than five times the keys it examines.
 * - If matches are clustered, the rate predicts nothing, so the page gets doubling's size.
 * - n pages read at least as many keys as n - 1 doubling pages. So a list takes at most one more
 *   request than with doubling.
 */
export class AdaptivePages {
  private before: Seen = { keys: 0, matched: 0 };
  /** What doubling would have asked for so far: its last page, and all of them. */
  private doubled: number;
  private doubledKeys: number;

  constructor(private readonly limit: number) {
    this.doubled = limit;
    this.doubledKeys = limit;
  }

  /** The next page's size. Call it when all pages so far are examined and the list is short. */
  next(seen: Seen): number {
    const { keys, matched } = seen;
    const last = { keys: keys - this.before.keys, matched: matched - this.before.matched };
    const least = this.doubledKeys - keys;
    this.doubled = Math.min(cap, this.doubled * 2);
    this.doubledKeys += this.doubled;
    const expected = isClustered(this.before, last)
      ? this.doubled
      : Math.ceil(keysFor(this.limit - matched, seen));
    this.before = seen;
    return Math.max(1, least, Math.min(cap, growth * keys, expected));
  }
}
