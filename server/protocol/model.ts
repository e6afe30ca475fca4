/**
 * What language server, extension host and panel tell each other: plain JSON. Revisions and counts
 * that may pass 2^53 are decimal text; keys are printable text, and hex where bytes matter.
 */
import * as v from 'valibot';
import type { Arriving } from '#common/text/arrivingText';
import { byFilter, FILTERS } from '#common/text/listFilters';
import { EtcdCost } from './costs/etcdCost';
import { Failure } from './messages/failure';
import type { LinkName, ObjectProblem } from './messages/links';
import {
  flag,
  listOf,
  MAX_NAME_LENGTH,
  number,
  oneOf,
  record,
  text,
  textOr,
  texts,
  whole,
  trueOrAbsent,
  type TypeOf,
} from './messages/schema';
import { ServedPage, ServedTotal } from './costs/served';
import { ConnectionSetting } from './settings';
import { SourceId } from './connections/sources';

export type { HoverText, TextPosition, TextRange } from './messages/hover';

/** Environment variables that point a terminal at a connection; null unsets one. Never a password. */
export type AccessVariables = Readonly<Record<string, string | null>>;

export const ConnectParams = record({
  connection: ConnectionSetting,
  /** For the `SourceId` of the open connection. */
  address: v.exactOptional(text()),
  password: v.exactOptional(text()),
  passphrase: v.exactOptional(text()),
});
export type ConnectParams = TypeOf<typeof ConnectParams>;

export interface ResourceEntry {
  /** The name for a query: `pods`, `deployments.apps`, `widgets.example.com`. */
  readonly name: string;
  /** Empty if unknown, as for a custom resource that has not been listed yet. */
  readonly kind: string;
  readonly shortNames?: readonly string[];
  /** True also when not known. */
  readonly namespaced: boolean;
  /** Whether objects of it are stored, where that is known. */
  readonly stored: boolean;
}

/** The members of a query, each with its own check. */
export const queryMembers = {
  /** A name, or a prefix of keys. */
  resource: text(MAX_NAME_LENGTH),
  /** Empty for all namespaces. */
  namespace: text(MAX_NAME_LENGTH),
  // A stored query lacks the filters that were added after it.
  ...byFilter(FILTERS, () => v.optional(text())),
  labelSelector: text(),
  fieldSelector: text(),
  /** Digits; empty or 0 for no limit. */
  limit: text(1000),
  resourceVersion: text(1000),
  resourceVersionMatch: oneOf(['', 'Exact', 'NotOlderThan']),
  continueToken: text(),
  readMode: oneOf(['auto', 'pages', 'stream']),
  /** Leave out objects that cannot be read, and name them. */
  skipUnreadable: flag,
  /** If absent, the list reads etcd. */
  serveFrom: v.optional(oneOf(['watchCache'])),
  /** Gets the one object that the field selector names, and fails if it is not there. */
  named: v.optional(trueOrAbsent),
};

/** One LIST as a person wrote it: it stays the same whichever page is read. Texts are as typed. */
export const ListQuery = record(queryMembers);
export type ListQuery = TypeOf<typeof ListQuery>;

/** The first 100 objects of `pods`, as a client that reads page by page asks for them. */
export const defaultQuery: ListQuery = {
  resource: 'pods',
  namespace: '',
  labelSelector: '',
  fieldSelector: '',
  limit: '100',
  resourceVersion: '',
  resourceVersionMatch: '',
  continueToken: '',
  readMode: 'auto',
  skipUnreadable: false,
};

export interface ListRow {
  /** Etcd key in hex, to open the object. */
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly labels: readonly (readonly [string, string])[];
  /** RFC 3339, empty when unknown. */
  readonly created: string;
  /** The object's resourceVersion. */
  readonly version: string;
  /** Bytes of the stored value; through an API server, of the object's JSON. */
  readonly size: number;
  /** One text for each column header. Sent only if `ListParams.cells` is set. */
  readonly cells?: readonly string[];
  /** For each cell that is an age, its time in RFC 3339; empty for the other cells. */
  readonly times?: readonly string[];
  /** The start of a value that is not an object. It may be a password: never store or log it. */
  readonly value?: string;
  /** The stored version and the encryption. Sent with `ListParams.cells`, but not by a context. */
  readonly storage?: readonly string[];
  /** The ID of the key's lease in hex, if it has one. Reliable only in a list by prefix. */
  readonly lease?: string;
  /** Only in a list of every kind on a context: whether the row's kind selects Pods, or is Node. */
  readonly leadsToPods?: boolean;
  /** The object has a `deletionTimestamp`. */
  readonly isBeingDeleted?: true;
  /** For a search: the first field that has the text. */
  readonly foundIn?: string;
  /** For a watch: the writers and fields of the object's latest changes, newest first. */
  readonly changes?: readonly SeenChange[];
}

export interface SeenChange {
  /** Such as `by tuner: spec.replicas`. */
  readonly text: string;
  /** How many changes had this text. */
  readonly count: number;
  /** When the watch saw the last of them, in milliseconds since 1970. */
  readonly at: number;
  /** `at` is instead the time of the write, from `managedFields`. */
  readonly isStated?: true;
}

/** What to call one object and several: `Pod`, `Pods`. */
export const KindNames = record({ one: text(), many: text() });
export type KindNames = TypeOf<typeof KindNames>;

/** The columns of kubectl's wide table, besides name and age. */
export interface ListColumns {
  /** Name with its group: `pods`, `deployments.apps`. */
  readonly resource: string;
  readonly headers: readonly string[];
  /** The headers that kubectl shows only with `-o wide`. */
  readonly wide?: readonly string[];
  /** Absent if the kind is unknown. */
  readonly kind?: KindNames;
  /** The objects select Pods, or are Nodes. */
  readonly leadsToPods?: true;
}

/** The user's column choices for one resource. */
export const ColumnChoice = record({
  /** Column names. If absent, shows the columns that fit. */
  shown: v.exactOptional(texts(200, 1000)),
  /** The keys of the labels that have a column. They leave the other columns automatic. */
  labels: v.exactOptional(texts(200)),
  /** The user has not chosen NAMESPACE either way, so a list of several namespaces shows it. */
  isNamespaceAutomatic: v.exactOptional(flag),
  /** Widths of resized columns, in pixels. */
  widths: listOf(record({ id: text(1000), width: whole(20, 5000) }), 200),
});
export type ColumnChoice = TypeOf<typeof ColumnChoice>;

const key = textOr(record({ hex: text() }));
const requestError = record({ code: text(), message: text() });

/** One etcd request, with the field names of the JSON receipt. */
export const RequestEntry = record({
  n: number,
  operation: text(),
  endpoint: text(),
  serializable: flag,
  startKey: key,
  endKey: v.nullable(key),
  limit: number,
  revision: text(),
  keys: number,
  matched: number,
  /** Keys that were fetched but not examined, because the list ended first. Absent if none. */
  unused: v.exactOptional(number),
  /** etcd's count of the keys from `startKey` to `endKey`. A stream has it only at its end. */
  counted: v.exactOptional(number),
  bytes: number,
  durationMs: number,
  firstByteMs: v.exactOptional(number),
  /** The part of a stream's time in which its rows were drawn. Absent if small. */
  outputMs: v.exactOptional(number),
  /** Time to decode and match a page. Only the panel has it, from `RequestDetails`. */
  decodeMs: v.exactOptional(number),
  /** Completion read labels over the same link meanwhile. Also from `RequestDetails`. */
  sharedLink: v.exactOptional(trueOrAbsent),
  chunks: v.exactOptional(number),
  refused: v.exactOptional(trueOrAbsent),
  /** Our own count or size sample before a list without a limit. */
  sample: v.exactOptional(trueOrAbsent),
  error: v.exactOptional(requestError),
});
export type RequestEntry = TypeOf<typeof RequestEntry>;

/** What the panel's chart needs beyond the receipt. */
export interface RequestDetails extends Pick<RequestEntry, 'decodeMs' | 'sharedLink'> {
  /** For a stream: its chunks, in order. */
  readonly chunkSizes?: readonly { readonly keys: number; readonly matched: number }[];
}

/** `requests` and `durationMs` include our own reads; `listCost()` subtracts them. */
export const TotalEntry = record({
  requests: number,
  /** How many of the requests were refused streams; absent if none. */
  refusedStreams: v.exactOptional(number),
  /** The sum of the requests that have `sample`; absent if none. Their keys are not in `fetched`. */
  samples: v.exactOptional(
    record({ requests: number, keys: number, bytes: number, durationMs: number }),
  ),
  /** The sum of the requests' `counted`, without samples. Older runs lack it. */
  counted: v.exactOptional(number),
  fetched: number,
  examined: number,
  evaluated: number,
  returned: number,
  resourceVersion: v.nullable(text()),
  continue: text(),
  remainingItemCount: v.nullable(number),
  naiveRequests: v.nullable(number),
  streamed: flag,
  /** The objects that filled our watch cache first. They are in no other figure. */
  cacheFill: v.exactOptional(number),
  /** A page began at a token that may have lost its key. */
  mayHaveSkipped: v.exactOptional(trueOrAbsent),
  /** Absent if etcd served the list. */
  servedBy: v.exactOptional(oneOf(['watchcache', 'mixed'])),
  largestReplyBytes: number,
  durationMs: number,
  error: v.exactOptional(requestError),
});
export type TotalEntry = TypeOf<typeof TotalEntry>;

/** The totals of a receipt, or what we measured through an API server. */
export const ListTotal = v.union([TotalEntry, ServedTotal]);
export type ListTotal = TotalEntry | ServedTotal;

/** Pushed while a run is read. `seq` counts from 0 without gaps within one `listId`. */
export interface ListEvent {
  readonly listId: string;
  readonly seq: number;
  readonly body:
    | {
        readonly kind: 'request';
        readonly request: RequestEntry;
        readonly done: boolean;
        /** Sent only if `ListParams.cells` is set. */
        readonly details?: RequestDetails;
        readonly arriving?: Arriving;
      }
    /** A request to an API server. Its `bytes` are 0 until the whole reply is here. */
    | {
        readonly kind: 'page';
        readonly page: ServedPage;
        readonly done: boolean;
        readonly arriving?: Arriving;
      }
    /** Before the first rows, where their cells were asked for. */
    | { readonly kind: 'columns'; readonly columns: ListColumns }
    | { readonly kind: 'rows'; readonly rows: readonly ListRow[] }
    /** The run's totals so far: when it goes on, and after each page if all are read. */
    | ({ readonly kind: 'totals' } & Pick<RunRecord, 'total' | 'snapshots'>)
    | ({ readonly kind: 'notice'; readonly text: string } & NoticeLife);
}

/** Set for a notice that ends before its run is replaced. */
export interface NoticeLife {
  /** It says what the list is reading, so it ends with the list. */
  readonly isProgress?: true;
  /** It says that the rows are of several revisions, so it ends when a watch lists them again. */
  readonly mixesRevisions?: true;
}

/** Acknowledges all events of a list up to this number. */
export const Taken = record({ listId: text(200), seq: whole(0, Number.MAX_SAFE_INTEGER) });
export type Taken = TypeOf<typeof Taken>;

const UnreadableEntry = record({
  key: text(),
  reason: text(),
  needsEncryptionConfig: v.exactOptional(flag),
});
export type UnreadableEntry = TypeOf<typeof UnreadableEntry>;

/** The answer when a run ends: its record, and what only its open source can say. */
export interface ListDone extends RunRecord {
  /** For a damaged snapshot, as in the connection's status. */
  readonly damage?: string;
  /** Storage roots that hold keys, where the connection's holds none. */
  readonly otherRoots?: readonly string[];
  /** How to run the same query elsewhere. */
  readonly commands: QueryCommands;
}

export interface QueryCommands {
  /** As a person would type it. */
  readonly kubectl: string;
  /** The exact request, with its limit. */
  readonly kubectlRaw: string;
  readonly apiPath: string;
  /** Absent if the source is not a running etcd. */
  readonly etcdctl?: string;
  readonly etcdList: string;
  /** A block of a query file: its title, and its request on the last line. */
  readonly queryFile: string;
}

export const CommandsParams = record({
  ...queryMembers,
  /** Whether the query follows its tokens to the end. */
  follow: v.exactOptional(flag),
  /** The keys for `-L`. */
  labelColumns: v.exactOptional(texts(1000)),
  /** The query's own `--context` and `--kubeconfig`, which replace the open connection. */
  cluster: v.exactOptional(record({ context: text(), kubeconfig: v.optional(text()) })),
  /** The query reads that context's namespace, in place of `namespace`. */
  usesContextNamespace: v.optional(flag),
});
export type CommandsParams = TypeOf<typeof CommandsParams>;

/** The size of a read without a limit, or of a watch cache before it is filled. */
export interface Measure {
  /** Stored keys below the list's prefix, from its continue token on. */
  readonly keys: string;
  /** Estimated from a sample. */
  readonly bytes: number;
  /** Maximum bytes of a reply or of the cache; -1 for no limit, as for a stream. */
  readonly budget: number;
  readonly streams: boolean;
  /** The source applies the selectors, so the reply may be smaller than `bytes`. */
  readonly isFiltered?: boolean;
  /** No sample was read, so `bytes` is the most that the objects can have. */
  readonly isSizeUnknown?: boolean;
  /** For all of the storage root, whose kinds no sample covers: etcd's size in use. */
  readonly mostBytes?: number;
  /** The source is the demo or a snapshot. */
  readonly loadsNoServer?: true;
}

export const OpenObjectParams = record({
  /** From `ListRow.key`. */
  key: text(8192),
  /** Revision to read at; empty for the latest. */
  revision: text(20),
  resource: text(MAX_NAME_LENGTH),
  reveal: flag,
  /** From `ListRow.foundIn`. */
  field: v.exactOptional(text(8192)),
  /** Return only the `ObjectSummary`, which takes one read. */
  summaryOnly: v.exactOptional(flag),
  /** For a CronJob, list its Jobs to link to their Pods: at this revision, or the latest if empty. */
  jobsAt: v.exactOptional(text(20)),
  /** Fail if the revision is compacted, rather than return the latest state. */
  needsRevision: v.exactOptional(flag),
});
export type OpenObjectParams = TypeOf<typeof OpenObjectParams>;

/** A query to run, or a sentence that says why there is nothing to list. */
export type Link =
  | { readonly query: ListQuery }
  | { readonly whyNot: string }
  /** A CronJob's Pods, until the object is opened with `jobsAt`. */
  | { readonly needsJobs: true };

/** Has only the links that fit the object's kind. */
export type ObjectLinks = Readonly<Partial<Record<LinkName, Link>>>;

export interface ObjectSummary {
  /** The revision that was asked for is compacted, so this is the latest state. */
  readonly isCompacted?: true;
  /** Absent for a value that is damaged or not an object. */
  readonly links?: ObjectLinks;
  /** Only with `summaryOnly`. */
  readonly problems?: readonly ObjectProblem[];
}

export interface OpenedObject extends ObjectSummary {
  readonly title: string;
  /** YAML, without `managedFields` as kubectl prints it. */
  readonly text: string;
  /** The YAML with `managedFields`; absent if the object has none. */
  readonly wholeText?: string;
  /** The line of `field`, from 0: in `wholeText` if `isWhole`, else in `text`. */
  readonly found?: { readonly line: number; readonly isWhole: boolean };
  /** Lines shown once above the text; empty for none. */
  readonly warning: string;
  readonly masked: boolean;
  /** The object's key in hex; absent if the source has no history. */
  readonly historyKey?: string;
}

export const GridSort = record({
  /** Name of the column. */
  column: text(1000),
  /** Index into the row's cells, for a column of the resource. */
  cell: v.exactOptional(whole(0, 1000)),
  descending: flag,
});
export type GridSort = TypeOf<typeof GridSort>;

/** How the panel filters and sorts a list's rows. */
export const StoredView = record({ filter: text(), sort: v.nullable(GridSort) });
export type StoredView = TypeOf<typeof StoredView>;

/** How far a list is read: a number of pages, or to its end. */
export type Extent = number | 'all';

/** Where the rows of a later revision begin. A revision is null until a list has said it. */
const RevisionChange = record({
  /** The index of the first such row. */
  at: number,
  revision: v.nullable(text()),
  /** The revision of the rows before it. */
  before: v.nullable(text()),
});

/** The end of a whole page: its continue token, and the rows of the run up to there. */
const PageEnd = record({ token: text(), rows: number });
export type PageEnd = TypeOf<typeof PageEnd>;

const entryMembers = {
  /** The id of the request that read the run last. */
  listId: v.exactOptional(text(200)),
  /** When the run began, in milliseconds since 1970. */
  at: number,
  connection: text(),
  /** Absent in older entries. */
  source: v.exactOptional(SourceId),
  /** The program in a kubectl terminal that sent the list. */
  sentBy: v.exactOptional(text()),
  query: ListQuery,
  /** All tokens were followed to the end. */
  follow: v.exactOptional(flag),
  /** The totals are those of several lists, each continuing the one before. */
  isContinued: v.exactOptional(flag),
  /** The LIST requests that gave a whole page. Older entries lack it. */
  pagesRead: v.exactOptional(number),
  /** Absent if the rows were neither filtered nor sorted. */
  view: v.exactOptional(StoredView),
  /** A long run keeps only its first and last requests. */
  requests: listOf(RequestEntry, 10_000),
  /** The requests to an API server, shortened in the same way. */
  pages: v.exactOptional(listOf(ServedPage, 10_000)),
  total: ListTotal,
  etcdCost: v.exactOptional(EtcdCost),
  /** Bytes of all replies, including samples and requests that are not kept. Older entries lack it. */
  bytes: v.exactOptional(number),
  kind: v.exactOptional(KindNames),
  /** The listed resource with its group, whatever the query calls it. */
  resource: v.exactOptional(text()),
  /** Unreadable objects that the run skipped. */
  skipped: v.exactOptional(number),
  /** The run read a damaged snapshot. */
  isDamaged: v.exactOptional(trueOrAbsent),
  /** The numbers of the requests whose page was interrupted. */
  interrupted: v.exactOptional(listOf(number, Infinity)),
  notes: v.exactOptional(texts(Infinity)),
  snapshots: v.exactOptional(listOf(RevisionChange, Infinity)),
  /** Says that the rows are of several revisions. */
  revisionsNote: v.exactOptional(text()),
  /** Why the run ended early, if it did. Its rows stay valid. */
  failure: v.exactOptional(Failure),
};

/** A run as it is stored, without values. `toRunRecord` opens it. */
export const HistoryEntry = record(entryMembers);
export type HistoryEntry = TypeOf<typeof HistoryEntry>;

/**
 * The one record of a run: a list, and the pages that the user added to it. Only the language server
 * writes it. It gets the record back to read more.
 */
export const RunRecord = record({
  ...entryMembers,

  // A stored run may lack these.
  listId: text(200),
  follow: flag,
  isContinued: flag,
  skipped: number,
  interrupted: listOf(number, Infinity),
  notes: texts(Infinity),
  snapshots: listOf(RevisionChange, Infinity),

  // The members below are never stored.
  /** Each page that had a continue token, in order. */
  tokens: listOf(PageEnd, Infinity),
  /** Where the run can go on. Null before its first whole page, and after its last. */
  resume: v.nullable(PageEnd),
  /** `total` without the pages that were interrupted. */
  complete: v.nullable(ListTotal),
  /** How many rows the notes cover. It can exceed `resume.rows`, after an interrupted page. */
  seenRows: v.exactOptional(number),
  /** The first of the skipped objects. */
  unreadable: listOf(UnreadableEntry, Infinity),
});
export type RunRecord = TypeOf<typeof RunRecord>;

/** Starts a run, or with `more` continues one. Cancel the request to stop it. */
export const ListParams = record({
  /** Chosen by the caller; events of this list carry it. */
  listId: text(200),
  query: ListQuery,
  /** Goes on after the run's last whole page; with `atLatest`, at the token that its 410 offered. */
  more: v.optional(record({ run: RunRecord, atLatest: v.optional(flag) })),
  /** Follow all tokens to the end. */
  follow: flag,
  /** Without `follow`: how many pages to read. Defaults to 1. */
  pages: v.optional(whole(1, Number.MAX_SAFE_INTEGER)),
  /** The client answers `CONFIRM_READ`, so the run pauses once it has read much. */
  asks: v.exactOptional(flag),
  /** Allows an unlimited read that was just counted and, if large, confirmed by the user. */
  confirmed: flag,
  /** The list was just measured: that read comes first in its receipt, as a sample. */
  measured: v.exactOptional(flag),
  /** Batches of events are answered by `etcdList/taken`; the list waits for a client that lags. */
  acknowledged: v.exactOptional(flag),
  /** The client shows its own progress. */
  silent: v.exactOptional(flag),
  /** Rows come with the cells of kubectl's wide table. */
  cells: v.exactOptional(flag),
  /** Reads an API server's `/metrics` before and after the list. */
  serverCounters: v.optional(flag),
  /** A list of every kind goes on although the everyday kinds are refused. */
  triesEveryKind: v.optional(flag),
});
export type ListParams = TypeOf<typeof ListParams>;
