/** All that the panel shows. `state.ts` changes it. */
import type { Failure } from '#protocol/messages/errors';
import type { CheckResult, QueryProblem } from '#protocol/queries/check';
import type { ErrorAdvice } from '#protocol/wording/errorAdvice';
import type { KeptQuery } from '#protocol/queries/keptQuery';
import type { PanelList, RowView } from '#protocol/queries/panelList';
import type { LinkName } from '#protocol/messages/links';
import type { HistoryEntry, ListQuery, ResourceEntry } from '#protocol/model';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { PanelStart, PanelTab, SourceChoice } from '#protocol/messages/panel';
import type { WatchCacheInfo } from '#protocol/connections/watchCache';
import type { PinnedFigures } from '../run/pinnedRun';
import type { Run } from '../run/run';
import type { IntendedSource } from '../query/sourceChoices';
import type { ExplainState } from '../explain/explainState';
import type { TokenState } from '../tokens/tokenState';
import type { WatchState } from '../watch/watchState';

/** How the user came to a list. */
export interface Arrival {
  readonly query: ListQuery;
  /** Watch was on when a link left this list. */
  readonly wasWatched?: boolean;
  /** A link filled in the selectors. */
  readonly isLink?: boolean;
  /** The link to offer if the list is empty. */
  readonly next?: { readonly name: LinkName; readonly query: ListQuery } | undefined;
}

export type KeptScreen = Pick<PanelState, 'watch'> & { readonly run: Run };

/** A list that the user left by following a link. Back returns to it. */
export interface TrailStep {
  readonly list: PanelList;
  readonly arrival: Arrival;
  /** Undefined if Back must read the list again. */
  readonly kept: KeptScreen | undefined;
}

export interface PanelState {
  /** False until the host has answered `ready`. */
  readonly ready: boolean;
  readonly trusted: boolean;
  readonly status: ConnectionStatus;
  readonly connections: readonly SourceChoice[];
  /** Set while the query is meant for a source that is not the open one. It does not run then. */
  readonly intended: IntendedSource | null;
  readonly history: readonly HistoryEntry[];
  readonly resources: readonly ResourceEntry[];
  /** Offered instead of `resources` while those are being read. */
  readonly resourcesSoFar: readonly ResourceEntry[] | null;
  readonly namespaces: readonly string[];
  readonly query: ListQuery;
  readonly example: KeptQuery['example'];
  readonly check: CheckResult | null;
  /** Warnings that a selector of the query matches nothing on this connection. */
  readonly unmatched: readonly QueryProblem[];
  readonly moreOpen: boolean;
  /** Whether the numbers of a run are all shown, with its chart in full size. */
  readonly detailsOpen: boolean;
  /** The request that a user chose in the chart, by its number; another object for each choice. */
  readonly request: { readonly n: number } | null;
  readonly tab: PanelTab;
  /** How often Why? was pressed. Each press shows the explanation of the run. */
  readonly whyPresses: number;
  readonly run: Run | null;
  /** How the run's rows are shown. `selected` is the row to start on: only the grid knows the current one. */
  readonly view: RowView;
  /** The lists that Back returns to, the latest last. */
  readonly trail: readonly TrailStep[];
  readonly watch: WatchState;
  readonly pinned: PinnedFigures | null;
  /** Compare made the pin, so a run of another resource ends it. */
  readonly isPinAutomatic: boolean;
  readonly token: TokenState;
  readonly explain: ExplainState;
  readonly server: 'up' | 'gone' | 'recovered';
  /** Why the server is gone, and whether it is started again. */
  readonly serverFailure: Failure | null;
  /** What failed outside of a list: connecting, opening, saving. */
  readonly trouble: Failure | null;
  /** The errors that the last pasted text states. */
  readonly pastedErrors: readonly ErrorAdvice[];
  /** An unlimited list is being counted, or waits for confirmation. */
  readonly counting: boolean;
  readonly watchCaches: readonly WatchCacheInfo[];
  /** The user's column choices for each resource. */
  readonly columnChoices: PanelStart['columnChoices'];
  /** The keys of a pasted `-L`, and the query that they came with. They are never stored. */
  readonly pastedLabels: { readonly query: ListQuery; readonly keys: readonly string[] } | null;
  /** Increases whenever the connection changes, so that stale responses can be dropped. */
  readonly connectionChanges: number;
}
