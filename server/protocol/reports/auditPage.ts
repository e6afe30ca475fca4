/** Messages of the audit page. */
import * as v from 'valibot';
import { QUERY_ENGINES, type AuditCounts, type AuditReport } from './audit';
import type { Report, Table } from './report';
import { flag, number, oneOf, record, someOf, text, type TypeOf } from '../messages/schema';
import { SourceId } from '../connections/sources';
import { RequestFilter } from './requestFilter';

export const MAX_LOG_PATHS = 10_000;

/** Milliseconds since 1970. */
export const TimeRange = record({ since: number, until: number });
export type TimeRange = TypeOf<typeof TimeRange>;

/** Files and folders; null for the demo's sample log. */
export const LogPaths = v.nullable(someOf(text(), MAX_LOG_PATHS));

export const AuditParams = record({
  runId: text(200),
  paths: LogPaths,
  range: v.nullable(TimeRange),
  /** Adds the counts and sizes of this source, which must be open. With null, no cluster is read. */
  source: v.nullable(SourceId),
  anonymize: flag,
});
export type AuditParams = TypeOf<typeof AuditParams>;

export const AuditRequestsParams = record({
  runId: text(200),
  paths: LogPaths,
  filter: RequestFilter,
});
export type AuditRequestsParams = TypeOf<typeof AuditRequestsParams>;

export const AuditQueryParams = record({
  engine: oneOf(QUERY_ENGINES),
  /** The log files to query. Only DuckDB needs them. */
  files: v.nullable(someOf(text(), MAX_LOG_PATHS)),
});

export interface AuditProgress {
  readonly runId: string;
  readonly text: string;
}

/** A row of the page's table: a program, or one of its requests. */
export interface AuditItem {
  readonly caller: string;
  /** As in `AuditRow`; null for a program. */
  readonly request: string | null;
  readonly uri: string | null;
  readonly filter?: RequestFilter | undefined;
  readonly counts: AuditCounts;
  /** The indexes of the findings that are about it. */
  readonly findings: readonly number[];
  /** The row sums up the Kubernetes programs that have no finding. */
  readonly isRoutine: boolean;
  /** The row, or one below it, leads a column or has a remark. So it comes before "Show more". */
  readonly notable?: 'leader' | 'remark' | undefined;
}

export interface AuditPageReport extends AuditReport {
  /** The report as the page shows it, with its findings in the order of `findings`. */
  readonly shown: Report & { readonly tables: readonly [Table<AuditItem>] };
  /** Sentences about the requests and the time that the report covers, and about its sizes. */
  readonly coverage: string;
  /** The report covers only a part of the log. */
  readonly isNarrowed: boolean;
  /** The cluster whose counts and sizes were added. */
  readonly cluster: string | null;
  /** The API server's version, if the log shows it. */
  readonly version?: string;
}

/** The data of an exported audit page. */
export interface SavedAudit {
  readonly title: string;
  readonly report: AuditPageReport;
}

export const AuditAction = v.union([
  record({ kind: oneOf(['addSizes', 'removeSizes', 'export']) }),
  record({ kind: oneOf(['range']), range: v.nullable(TimeRange) }),
  record({ kind: oneOf(['requests']), filter: RequestFilter }),
  record({ kind: oneOf(['explain', 'run']), uri: text(), caller: text() }),
]);
export type AuditAction = TypeOf<typeof AuditAction>;
