/** Messages between the panel's page and the extension host, which `panelRpc.ts` carries. */
import type { ConnectionHandle, WithHandle } from './handle';
import type { SentParams } from './lsp';
import type { HistorySubject } from './historyParams';
import type { KeyLevel, PrefixParams } from './explorer';
import type { TextFindings } from '../wording/errorAdvice';
import type { Failure } from './errors';
import type { EtcdCost } from '../costs/etcdCost';
import type { ExplainedList } from './explain';
import type {
  CheckResult,
  QueryProblem,
  SelectorCompletions,
  SelectorPosition,
} from '../queries/check';
import type { ReadQuestion } from '../queries/unlimited';
import type { KeptQuery } from '../queries/keptQuery';
import type { PanelList } from '../queries/panelList';
import type { CompareParams } from '../reports/compare';
import type {
  ColumnChoice,
  CommandsParams,
  HistoryEntry,
  ListDone,
  ListEvent,
  ListParams,
  ListQuery,
  Measure,
  ObjectLinks,
  ObjectSummary,
  OpenObjectParams,
  QueryCommands,
  ResourceEntry,
  StoredView,
  Taken,
  ListRow,
} from '../model';
import type { Command } from '../names';
import type { SourceId } from '../connections/sources';
import type { ConnectionStatus } from '../connections/status';
import type { DecodeTokenParams, EncodeTokenParams, TokenFacts, TokenToInspect } from './token';
import type { PastedRequest } from '../queries/queryFiles';
import type { QueryClient, QueryToExplain } from '../queries/queryToExplain';
import type { WatchId, WatchParams, WatchUpdate } from './watch';
import type { WatchCacheInfo } from '../connections/watchCache';

export type PanelTab = 'rows' | 'roundTrips' | 'token' | 'explain';

/** A source that the panel offers. Its texts are untrusted. */
export interface SourceChoice {
  readonly source: SourceId;
  readonly name: string;
  /** Its endpoints, its folder, or its kind; may be empty. */
  readonly detail: string;
  /** It is the kubeconfig's current context. At most one source is. */
  readonly isCurrent?: boolean;
}

export interface PanelStart {
  readonly status: ConnectionStatus;
  /** Every source but the demo, the one used last first, and then the current context. */
  readonly connections: readonly SourceChoice[];
  /** The names that earlier releases saw renamed or removed. See `withAddress`. */
  readonly formerNames: readonly string[];
  readonly history: readonly HistoryEntry[];
  readonly trusted: boolean;
  /** A list was still running when the previous page closed, and was stopped. */
  readonly interrupted: boolean;
  readonly watchCaches: readonly WatchCacheInfo[];
  /** By resource. */
  readonly columnChoices: Readonly<Record<string, ColumnChoice>>;
  /** What the query bar held last in this workspace. */
  readonly keptQuery?: KeptQuery | undefined;
  /** What `keepPin` stored last in this workspace. The page validates it. */
  readonly keptPin?: unknown;
}

export type ExportFormat = 'csv' | 'json' | 'ndjson' | 'receipt';

/** Page to host. Each is answered, or refused with a `Failure`; cancelling it ends its etcd calls. */
export interface PanelRequests {
  /** The page is ready for notifications. */
  ready: { params: null; result: PanelStart };
  /** Connects to a source; asks for a password when one is needed. */
  connect: {
    params: {
      readonly source: SourceId;
      /** Storage root to use in place of the connection's own. */
      readonly root?: string;
      /** First asks for the snapshot's EncryptionConfiguration. */
      readonly asksForKeys?: true;
    };
    result: ConnectionStatus;
  };
  /** Opens VS Code's searchable list of all sources, and connects to the chosen one. */
  chooseConnection: { params: null; result: null };
  /** Asks for a snapshot file, and connects to it. */
  openSnapshot: { params: null; result: null };
  /** Asks for endpoints in an input box, connects, and keeps what connected in the settings. */
  addConnection: { params: null; result: ConnectionStatus };
  disconnect: { params: null; result: ConnectionStatus };
  resources: { params: null; result: readonly ResourceEntry[] };
  keyLevel: { params: WithHandle<PrefixParams>; result: KeyLevel };
  namespaces: { params: WithHandle; result: readonly string[] };
  pastedRequest: { params: { readonly text: string }; result: PastedRequest };
  examineText: { params: { readonly text: string }; result: TextFindings };
  /** Follows a link in the advice for an error. */
  openPage: { params: { readonly command: Command }; result: null };
  check: { params: ListQuery; result: CheckResult };
  /** Warns of selectors that match no stored object. */
  checkMatches: { params: ListQuery; result: readonly QueryProblem[] };
  completeSelector: { params: SelectorPosition; result: SelectorCompletions };
  /** Keeps the query for the next panel of this workspace. */
  keepQuery: { params: KeptQuery; result: null };
  /** Keeps the pinned run for the next panel of this workspace, in the form that the page gives it. */
  keepPin: { params: { readonly pin: object | undefined }; result: null };
  /** Adds the filter and the sort of a list that has ended to its entry in the history. */
  keepView: { params: { readonly listId: string; readonly view: StoredView }; result: null };
  /** Before a read without a limit: count, then ask. */
  measure: { params: WithHandle<ListQuery>; result: Measure };
  /** Reads from etcd only when the user selects Measure. */
  explain: { params: SentParams<'etcdList/explainList'>; result: ExplainedList };
  /** If cancelled, returns the record so far. */
  list: { params: WithHandle<ListParams>; result: ListDone };
  /** The plan of a run that has succeeded. */
  etcdCost: { params: { readonly listId: string }; result: EtcdCost };
  /** Answers a batch of `listEvents`, so that a list never runs ahead of what the page can show. */
  taken: { params: Taken; result: null };
  watch: { params: WithHandle<WatchParams>; result: null };
  watchUpdate: { params: WatchId; result: WatchUpdate | null };
  /** Ends the watch of a watch cache, or its filling. */
  stopWatchCache: { params: { readonly resource: string }; result: null };
  /** Keeps which columns the user chose for a resource; null forgets it. */
  keepColumns: {
    params: { readonly resource: string; readonly choice: ColumnChoice | null };
    result: null;
  };
  /** Asks the user for one of these label keys, each given with its number of rows. Null if dismissed. */
  pickLabel: {
    params: { readonly keys: readonly (readonly [key: string, rows: number])[] };
    result: string | null;
  };
  commands: { params: WithHandle<CommandsParams>; result: QueryCommands };
  openObject: {
    params: {
      readonly row: ListRow;
      readonly revision: string;
      readonly resource: string;
      readonly handle: ConnectionHandle;
    };
    result: null;
  };
  /** Reads the object of a row, and returns the queries that it leads to. */
  links: {
    params: PanelRequests['openObject']['params'] & Pick<OpenObjectParams, 'jobsAt'>;
    result: ObjectLinks;
  };
  summary: { params: PanelRequests['openObject']['params']; result: ObjectSummary };
  showRecovery: PanelRequests['openObject'];
  showNamespaceUsage: { params: WithHandle<{ readonly namespace: string }>; result: null };
  showHistory: { params: WithHandle<HistorySubject>; result: null };
  decodeToken: { params: DecodeTokenParams; result: TokenFacts };
  encodeToken: { params: EncodeTokenParams; result: TokenFacts };
  copy: {
    params: {
      readonly text: string;
      readonly what: string;
      /** How a copied command differs from the screen. */
      readonly difference?: string;
      /** The page has written it already. */
      readonly written?: boolean;
    };
    result: null;
  };
  /** Asks for a file and writes it. */
  export: {
    params: {
      readonly format: ExportFormat;
      readonly text: string;
      readonly suggestedName: string;
    };
    result: { readonly saved: boolean };
  };
  /** Asks for a query file, and appends `QueryCommands.queryFile` to it. */
  saveQuery: { params: { readonly text: string }; result: null };
  showLog: { params: null; result: null };
  /** Opens VS Code's own view of what an untrusted workspace may do. */
  manageTrust: { params: null; result: null };
  openSetting: { params: { readonly id: string }; result: null };
  openCheaperGuide: { params: null; result: null };
  /** Opens the page that compares ways to read. */
  compare: { params: CompareParams; result: null };
  /** Asks the user before a read of everything, or before a watch cache is filled. */
  confirmUnlimited: { params: ReadQuestion; result: { readonly yes: boolean } };
}

/** Host to page. */
export interface PanelNotifications {
  status: ConnectionStatus;
  listEvents: readonly ListEvent[];
  /** All that a slow `resources` request has found so far. */
  resourcesSoFar: readonly ResourceEntry[];
  /** All watch caches of the open connection. */
  watchCaches: readonly WatchCacheInfo[];
  history: readonly HistoryEntry[];
  /** The Kubernetes version or the feature gates changed, so Explain is out of date. */
  explainAnew: null;
  /** The panel has come into view, or got or lost the focus. */
  shown: null;
  /** The user ran List resources, and will type a query. */
  focusQuery: null;
  /** Opens the token inspector on this text. */
  inspectToken: TokenToInspect;
  /** Explains the errors, the request or the token in this text. Runs nothing. */
  explainText: { readonly text: string };
  /** Puts this into the query bar and runs it, and shows its rows. */
  runQuery: {
    readonly handle: ConnectionHandle;
    readonly query: ListQuery;
    readonly follow: boolean;
    /** The earlier list that this one repeats, with its extent and its view. */
    readonly repeats?: PanelList;
    /** Back returns to the list that this one replaces. */
    readonly isLink?: true;
    /** Who sends the query, for Explain's advice. */
    readonly client?: QueryClient;
  };
  /** Shows a run of the history, without reading anything. */
  showPast: HistoryEntry;
  /** Puts this into the query bar and opens the Explain tab. Runs nothing. */
  explainQuery: QueryToExplain;
  /** The sources, after they changed. */
  connections: readonly SourceChoice[];
  /** The language server ended; `recovered` is true once it runs again. */
  serverGone: { readonly recovered: boolean; readonly failure?: Failure };
  trusted: boolean;
}

export type PanelRequest = keyof PanelRequests;
