import { sum } from '#common/collections/sum';
import type { ListItem } from '#engine/store/interfaces';
import type { Page } from './run';

/** Collects where the pages of our own run ended. An API server's pages end at the same keys. */
export class PageEnds {
  /** The keys from where the run began to the end of its range. Undefined if etcd did not count them. */
  keys: number | undefined;
  /** The keys examined and the matches so far, at the end of each page. */
  ends: { readonly keys: number; readonly matched: number }[] = [];
  /** False if the run skipped an object, which may have been a match. */
  showsMatches = true;
  pages = 0;
  /** The size of etcd's replies, without samples. */
  bytes = 0;
  /** The revision of the last write to any row. */
  newestRevision = 0n;

  /** A copy, to which a list that continues this run adds its pages. */
  continued(): PageEnds {
    return Object.assign(new PageEnds(), this, { ends: [...this.ends] });
  }

  addRows(items: readonly ListItem<unknown>[]): void {
    for (const { modRevision } of items) {
      if (modRevision > this.newestRevision) this.newestRevision = modRevision;
    }
  }

  add({ receipt, unreadable, continueToken }: Page): void {
    this.pages++;
    this.bytes += sum(receipt?.requests.map(({ sample, bytes }) => (sample ? 0 : bytes)) ?? []);

    // A page from our own watch cache has examined other keys.
    if (receipt === undefined || receipt.total.servedBy !== undefined) {
      this.showsMatches = false;
      return;
    }

    if (unreadable.length > 0) this.showsMatches = false;

    const { examined, returned, remainingItemCount } = receipt.total;
    const before = this.ends.at(-1);
    const keys = (before?.keys ?? 0) + examined;
    this.ends.push({ keys, matched: (before?.matched ?? 0) + returned });
    if (before !== undefined) return;

    const count = receipt.requests.find(({ sample, error }) => !sample && !error)?.count;
    const remaining = continueToken === '' ? 0n : remainingItemCount;
    if (remaining !== null) this.keys = examined + Number(remaining);
    else if (count !== undefined) this.keys = Number(count);
  }
}
