/** A list as the user has it in the panel. Whatever returns to a list, saves it or compares it takes all of it. */
import type { SourceId } from '../connections/sources';
import type { Failure } from '../messages/errors';
import type { HistoryEntry, ListQuery, ListTotal, StoredView } from '../model';

/** How far a list is read: a number of pages, or to its end. */
export type Extent = number | 'all';

/** How a list's rows are shown. */
export interface RowView extends StoredView {
  /** The key of the selected row. It names an object, so it is never stored. */
  readonly selected?: string | undefined;
}

export const PLAIN_VIEW: RowView = { filter: '', sort: null };

export interface PanelList {
  /** Null if unknown, as for an older entry of the history. */
  readonly source: SourceId | null;
  /** The name of the source. */
  readonly connection: string;
  readonly query: ListQuery;
  readonly extent: Extent;
  readonly view: RowView;
  /** Some rows are newer than the revision that the query asks for. */
  readonly hasNewerRows: boolean;
}

/** A list to read on the open source. Without a view, it keeps the panel's filter. */
export type ListToRun = Pick<PanelList, 'query' | 'extent'> & Partial<Pick<PanelList, 'view'>>;

export type ListEnding = 'done' | 'stopped' | 'failed';

export function listEnding(failure: Failure | null | undefined): ListEnding {
  if (!failure) return 'done';
  return failure.code === 'cancelled' ? 'stopped' : 'failed';
}

/** What a run, or its entry in the history, says about its list. */
interface ListFacts extends Pick<PanelList, 'source' | 'connection' | 'query' | 'view'> {
  readonly follow: boolean;
  readonly isContinued: boolean;
  readonly phase: 'running' | 'stopping' | ListEnding;
  readonly total: ListTotal | null;
}

export function toPanelList(facts: ListFacts): PanelList {
  const { source, connection, query, view, total } = facts;
  const read = total?.resourceVersion;
  const hasNewerRows = Boolean(read) && Number(read) !== Number(query.resourceVersion);
  return { source, connection, query, extent: extentOf(facts), view, hasNewerRows };
}

function extentOf({ query, follow, isContinued, phase, total }: ListFacts): Extent {
  // Only Stop makes a list that was to be read to its end a shorter one.
  if (follow && (phase !== 'stopped' || !total)) return 'all';
  if (!total) return 1;
  if (phase === 'done' && total.continue === '') return isContinued ? 'all' : 1;

  // A page that is still being read, or was interrupted, does not count.
  const limit = Number(query.limit);
  const pages = limit > 0 ? total.returned / limit : 1;
  return Math.max(1, phase === 'done' ? Math.ceil(pages) : Math.floor(pages));
}

export function listOfEntry(entry: HistoryEntry): PanelList {
  const { source = null, view = PLAIN_VIEW, follow = false, isContinued = false, failure } = entry;
  return toPanelList({ ...entry, source, view, follow, isContinued, phase: listEnding(failure) });
}

/** The part of a view that may be stored. Undefined if the rows are neither filtered nor sorted. */
export const storedView = ({ filter, sort }: RowView): StoredView | undefined =>
  filter === '' && sort === null ? undefined : { filter, sort };

/** The rows and requests that the panel keeps in memory for Back. It reads the other lists again. */
export const MAX_KEPT_ROWS = 50_000;
