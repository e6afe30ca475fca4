/** The panel's watch: one request keeps it open, and the page fetches its updates one by one. */
import * as v from 'valibot';
import { ListQuery, type ListRow } from '../model';
import { flag, record, text, type TypeOf } from './schema';

export const WatchId = record({ watchId: text(200) });
export type WatchId = TypeOf<typeof WatchId>;

export const WatchParams = record({
  watchId: text(200),
  query: ListQuery,
  /** The rows have all changes up to this revision. With 0, the watch begins with a new list. */
  revision: v.pipe(text(), v.regex(/^\d{1,19}$/, 'must be a revision in digits')),
  /** As for a list. It concerns only the list with which the watch begins. */
  asks: v.exactOptional(flag),
});
export type WatchParams = TypeOf<typeof WatchParams>;

export type WatchStep =
  | { readonly kind: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly row: ListRow }
  /** A new list is `listing`, a `row` for each object, and `listed`. It replaces all rows. */
  | { readonly kind: 'row'; readonly row: ListRow }
  | { readonly kind: 'listed'; readonly revision: string }
  | { readonly kind: 'watching' | 'listing' }
  | {
      readonly kind: 'expired';
      readonly retryInMs: number;
      readonly refusedReplay?: number | undefined;
      /** A clause, if the cause is another or a restored etcd, and not a 410. */
      readonly historyChange?: string | undefined;
    }
  | { readonly kind: 'broken'; readonly reason: string };

export interface WatchUpdate {
  /** What happened since the last update, in order. */
  readonly steps: readonly WatchStep[];
  /** Totals since the watch began, without new lists. */
  readonly cost: { readonly read: number; readonly matched: number; readonly bytes: number };
  /** How often it skipped an unreadable object. */
  readonly skipped: number;
  /** A warning that counts what a search could not read since the watch began. */
  readonly unsearched?: string | undefined;
  /** The update was full, so more changes may be waiting. */
  readonly isBehind: boolean;
}
