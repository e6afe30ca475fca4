/** A list as the user has it in the panel. Whatever returns to a list, saves it or compares it takes all of it. */
import type { SourceId } from '../connections/sources';
import { extentOf } from '../costs/storedRun';
import type { Extent, HistoryEntry, ListQuery, ListTotal, StoredView } from '../model';

export type { Extent };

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

/** What a run, or its entry in the history, says about its list. */
interface ListFacts extends Omit<PanelList, 'hasNewerRows'> {
  readonly total: ListTotal | null;
}

export function toPanelList(facts: ListFacts): PanelList {
  const { source, connection, query, extent, view, total } = facts;
  const read = total?.resourceVersion;
  const hasNewerRows = Boolean(read) && Number(read) !== Number(query.resourceVersion);
  return { source, connection, query, extent, view, hasNewerRows };
}

export const listOfEntry = (entry: HistoryEntry): PanelList =>
  toPanelList({ source: null, view: PLAIN_VIEW, ...entry, extent: extentOf(entry) });

/** The part of a view that may be stored. Undefined if the rows are neither filtered nor sorted. */
export const storedView = ({ filter, sort }: RowView): StoredView | undefined =>
  filter === '' && sort === null ? undefined : { filter, sort };

/** The rows and requests that the panel keeps in memory for Back. It reads the other lists again. */
export const MAX_KEPT_ROWS = 50_000;
