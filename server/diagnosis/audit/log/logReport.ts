/** What was read from the logs, and what was not. */
import type { TotalsRow } from './forms/totalsRow';
import type { CountedRequests } from './loggedRequest';

/** Whose field names the requests had. What is wrapped around them does not matter. */
export type LogForm = 'audit' | 'counted' | 'aks' | 'gke' | 'server' | 'legacy' | 'trace' | 'etcd';

export interface FileName {
  /** As given, or below a given folder. `-` is standard input. */
  readonly path: string;
  /** The name inside an archive. */
  readonly entry?: string | undefined;
}

/** A result of a log service that lacks events, or may. */
export interface CutExport {
  readonly service?: 'insights' | 'elastic' | 'kql' | undefined;
  readonly rows: number;
  /** The events that the query matched; 0 if unknown. */
  readonly matched: number;
  /** The service stopped early, so more than `matched` may match. */
  readonly isPartial: boolean;
}

export interface QueryState {
  /** Such as `Running` or `Complete`. */
  readonly status: string;
  /** The events that it has searched. */
  readonly scanned: number;
}

/** The counted rows of a file. */
export interface CountedResult extends Pick<
  CountedRequests,
  'allRequests' | 'allFailed' | 'period' | 'isJoined' | 'hasVerb' | 'hasStage'
> {
  readonly rows: number;
  readonly requests: number;
  /** The part of `allFailed` that these rows have. */
  readonly failed: number;
  readonly hasStatus: boolean;
  readonly hasSender: boolean;
  readonly hasQuery: boolean;
}

export interface ReadLog extends FileName {
  /** Of its first event. */
  readonly form: LogForm;
  readonly events: number;
  /** Its times have no zone, and may well be local ones. */
  readonly hasLocalTimes?: true;
  /** Its times are too rough to give durations. */
  readonly hasRoundedTimes?: true;
  /** Of its requests without an audit ID, which cannot be told from their copies in another file. */
  readonly checksum?: number;
  /** It has each counted row twice. */
  readonly isDoubled?: true;
  readonly cut?: CutExport;
  readonly counted?: CountedResult;
  /** They are not among the `events`. */
  readonly totals?: readonly TotalsRow[];
}

export type SkipKind =
  /** A file in which no request was found. */
  | 'no-requests'
  /** A file in a folder or an archive that cannot be opened or unpacked. */
  | 'unreadable-file'
  /** A compressed file or an archive that ends too early. What came before is counted. */
  | 'cut-file'
  /** The file ends inside JSON that wraps its requests. */
  | 'cut-json'
  | 'damaged-file'
  | 'binary-file'
  /** Beyond `MAX_ARCHIVE_DEPTH` and `MAX_HELD_ZIP_BYTES`. */
  | 'deep-archive'
  | 'large-zip'
  /** Bytes that are not text, in a file that has text too. */
  | 'not-text'
  /** Seems to have a request, which cannot be read. */
  | 'unreadable'
  /** The result of a query that has no rows. */
  | 'empty-result'
  /** A counted row without a count or a URI. */
  | 'few-columns'
  /** A counted row of which no column, or several, may be the count. */
  | 'unclear-count'
  /** A counted row whose count is ambiguous, a fraction or a rate. `columns` has the first such count. */
  | 'bad-count'
  /** A line such as `4 200 /api`. It is read as a count and a status. */
  | 'count-or-status'
  /** A count such as `1.2K`. Its requests are counted. */
  | 'rounded-count'
  /** Rows such as Kibana's `Other`. `count` is the number of their requests. */
  | 'not-broken-down'
  /** A row that adds up the others. */
  | 'total-row'
  /** A series with a count for each step. */
  | 'range-of-counts'
  /** A bucket of Elasticsearch with aggregations of its own, which were not read. */
  | 'sub-buckets'
  /** Hits and aggregations, or several aggregations, which may count the same requests. */
  | 'several-results'
  /** Columns of numbers in rows that were read. */
  | 'unused-columns'
  /** Rows of totals beyond those that one result can have. */
  | 'many-totals'
  /** An event that is cut off. Its request is counted, but may lack its time and status. */
  | 'cut-event'
  /** A row whose user or status is broken JSON. Its request is counted. */
  | 'broken-cell'
  /** An event without a time that can be read. Its request is counted. */
  | 'no-time'
  /** An entry in the YAML that gcloud prints by default. */
  | 'gcloud-yaml'
  /** Beyond `MAX_TEXT_LENGTH` and `MAX_DEPTH`. */
  | 'too-large'
  | 'too-deep';

/** Counted rows that were not read. */
export const UNREAD_COUNTS: readonly SkipKind[] = [
  'few-columns',
  'unclear-count',
  'bad-count',
  'range-of-counts',
];

export interface Skipped extends FileName {
  readonly kind: SkipKind;
  readonly count: number;
  /** Of the first one, from 1. Undefined if it is about the whole file. */
  readonly line: number | undefined;
  /** What is wrong with a whole file, such as "the gzip file is cut off". It has no names. */
  readonly why?: string | undefined;
  readonly columns?: readonly string[];
  readonly query?: QueryState;
}

export interface LogReport {
  /** The files that had requests or totals. Beyond 5,000 names, the rest is summed up under the last one. */
  readonly files: readonly ReadLog[];
  /** One for each file and kind. */
  readonly skipped: readonly Skipped[];
}

/** A path that the user gave cannot be read. `cause` is for `whyUnreadable`. */
export class UnreadableLog extends Error {
  override readonly name = 'UnreadableLog';
  constructor(
    readonly path: string,
    options: ErrorOptions,
  ) {
    super('a log cannot be read', options);
  }
}
