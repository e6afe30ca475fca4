/** A query that a command opens in the panel's Explain tab. */
import * as v from 'valibot';
import type { EtcdCost } from '../costs/etcdCost';
import type { ListQuery, ListTotal } from '../model';
import { flag, number, oneOf, record, text, type TypeOf } from '../messages/schema';
import { SourceId } from '../connections/sources';

/** The client that sends a query. It decides which advice applies. */
export const QueryClient = record({
  isKubectl: flag,
  /** It follows every continue token. */
  toEnd: flag,
  /** kubectl has `--sort-by`. */
  isSorted: v.exactOptional(v.literal(true)),
  /** kubectl prints only names or fields, as with `-o name`. */
  printsPart: v.exactOptional(v.literal(true)),
  /** kubectl asks for a table, and not for whole objects. */
  asksTable: v.exactOptional(v.literal(true)),
  /** What kubectl does after the list. */
  followedBy: v.exactOptional(oneOf(['watch', 'deletes'])),
});
export type QueryClient = TypeOf<typeof QueryClient>;

/** What a query file can say about a query, and the query bar cannot. */
export const FileContext = record({
  /** The name of the query whose token this one continues. */
  continues: v.nullable(text()),
  isWatch: flag,
  /** Absent for a client that sends just this request. */
  client: v.exactOptional(QueryClient),
});
export type FileContext = TypeOf<typeof FileContext>;

/** What an audit log shows of a request. */
export const RequestInLog = record({
  caller: text(),
  /** How many such requests the caller sent. Absent if the report has no row for them. */
  requests: v.exactOptional(number),
  /** As in `AuditRow`, if all of these requests failed. */
  failure: v.exactOptional(text()),
  /** The summary of the finding about it. */
  finding: v.exactOptional(text()),
  /** The version of the API server that wrote the log. */
  version: v.exactOptional(text()),
  /** The log's cluster, if the user named it. */
  source: v.nullable(SourceId),
});
export type RequestInLog = TypeOf<typeof RequestInLog>;

/** A file query's last run that succeeded, from its first object on. */
export interface RunInFile {
  readonly connectionNumber: number;
  readonly total: ListTotal;
  readonly etcdCost?: EtcdCost | undefined;
}

export interface QueryToExplain {
  readonly query: ListQuery;
  /** Known inputs of the estimate, as the user would type them. */
  readonly counts?: {
    readonly keys: string;
    readonly matchRate?: string;
    readonly objectSize?: string;
    readonly sample?: {
      readonly objects: number;
      readonly matched: number;
      readonly isFair: boolean;
    };
  };
  /** The counts are made up, and are not those of the open source. */
  readonly isExample?: true;
  readonly inFile?: FileContext;
  readonly lastRun?: RunInFile;
  readonly inLog?: RequestInLog;
}
