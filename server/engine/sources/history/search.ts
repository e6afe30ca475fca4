/** What the searches of a live etcd and of a snapshot share. */
import type { KeyValue, RangeRequest } from '#engine/etcd/interfaces';
import type { HistoryCost, Unsearched } from '#protocol/reports/history';
import type { RawKey } from './keyPlaces';
import type { RevisionWindow } from './pastReader';

/** One put or deletion of a key. A snapshot reads its states only on demand. */
export interface Write {
  readonly key: RawKey;
  readonly revision: number;
  readonly isDeletion: boolean;
  before(): KeyValue | undefined;
  after(): KeyValue | undefined;
}

export interface HistoryOptions {
  readonly signal: AbortSignal;
  /** The user already agreed to a long replay. */
  readonly confirmed: boolean;
  /** Asks whether a live etcd may replay this many revisions. */
  readonly ask?: (revisions: number) => Promise<boolean>;
  readonly onProgress?: (cost: HistoryCost) => void;
}

export interface Search extends HistoryOptions {
  readonly keys: Pick<RangeRequest, 'key' | 'rangeEnd'>;
  readonly onlyDeleted: boolean;
  readonly selects: (write: Write) => boolean;
  /** The search looks for one more write, to tell whether any were left out. */
  readonly limit: number;
  /** How many of the writes that it comes across the search keeps, if that is more than `limit`. */
  readonly kept?: number | undefined;
  /** `keys` are all that is below the storage root. */
  readonly isWholeRoot?: boolean;
  /** The oldest revision, if it was found before. That saves a binary search. */
  readonly oldest?: number | undefined;
  /** The search adds to it. */
  readonly cost: HistoryCost;
}

export interface FoundWrites extends RevisionWindow {
  /** Newest first. */
  readonly writes: readonly Write[];
  readonly unsearched?: Unsearched | undefined;
}

/** Appends a selected write, and drops old ones that the limit would leave out. */
export function keepNewest(writes: Write[], write: Write, search: Search): void {
  const { selects } = search;
  const limit = Math.max(search.limit, search.kept ?? 0);
  if (selects(write)) writes.push(write);
  if (writes.length > 2 * limit) writes.splice(0, limit);
}
