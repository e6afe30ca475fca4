/**
 * Remembers the revisions of recent lists of the latest state. A watch may follow them however busy
 * etcd is (rule W4): a new list would be as far behind, so the client would list for ever.
 */
import type { Clock } from '../common/clock';
import type { ListOptions, ListStore } from '../store/interfaces';
import { parseRequestedVersion } from '../store/resourceVersion';

export const RECENT_LIST_MS = 60_000;

export class RecentLists {
  /** When a page at each revision last ended, oldest first. */
  private readonly endedAt = new Map<bigint, number>();

  constructor(private readonly clock: Clock) {}

  track<T>(store: ListStore<T>): ListStore<T> {
    return {
      getList: async (options, hooks) => {
        const page = await store.getList(options, hooks);
        this.addPage(options, page.resourceVersion);
        return page;
      },
    };
  }

  /** The minute counts from the last page of a long list. */
  private addPage({ resourceVersion, predicate }: ListOptions, revision: bigint): void {
    const isKnown = this.has(revision);
    const isFirstPage = predicate.continueToken === '';
    const isLatest = isFirstPage ? parseRequestedVersion(resourceVersion) !== revision : isKnown;
    if (!isLatest) return;
    this.endedAt.delete(revision);
    this.endedAt.set(revision, this.clock.monotonic());
  }

  has(revision: bigint): boolean {
    for (const [oldest, time] of this.endedAt) {
      if (this.clock.monotonic() - time <= RECENT_LIST_MS) break;
      this.endedAt.delete(oldest);
    }
    return this.endedAt.has(revision);
  }
}
