/** What fills etcd: the language server's report, and the messages of the page that shows it. */
import * as v from 'valibot';
import {
  either,
  flag,
  MAX_NAME_LENGTH,
  oneOf,
  record,
  text,
  whole,
  type TypeOf,
} from '../messages/schema';
import type { RewrittenObject, UsedKey } from './etcdUsage';
import type { Advice, Report, Row, Table } from './report';

/** The list that returns the objects of a row. */
export const RowList = record({
  resource: text(MAX_NAME_LENGTH),
  namespace: text(MAX_NAME_LENGTH),
});
export type RowList = TypeOf<typeof RowList>;

export const COUNT_ALL = 'Count by listing every resource, including Secrets';
export const NOT_COUNTED =
  "This account may not read /metrics, so nothing is counted yet. Counting sends a list of one object for each resource, which the cluster's audit log may record. To measure only one resource, choose Show what fills etcd on its row in the side bar.";

/** Every offer of a namespace's report says this. */
export const LISTS_SECRETS = 'lists every kind, including Secrets';

export const UsageParams = record({
  /** Chosen by the caller; progress carries it. */
  runId: text(200),
  /** Read all values instead of samples. */
  isExact: flag,
  /** The user has pressed the button `COUNT_ALL`. */
  mayCountAll: v.exactOptional(flag),
  /** The user has agreed to `UsageReport.bytesToConfirm`. */
  mayReadLarge: v.exactOptional(flag),
  /** Measure only this resource or namespace; '' stands for all. */
  scope: v.exactOptional(RowList),
  /** With `scope`: the total bytes from which each object's share is computed. */
  wholeBytes: v.exactOptional(whole(0, Number.MAX_SAFE_INTEGER)),
});

export interface UsageProgress {
  readonly runId: string;
  readonly resource: string;
  /** Objects of the resource that were read so far. */
  readonly keys: number;
  /** Bytes read so far, over all resources. */
  readonly readBytes: number;
}

export type UsageObject = UsedKey & Partial<Pick<RewrittenObject, 'isDeleted' | 'revisions'>>;

/** What the page needs of a row of resources. */
export interface UsageItem {
  /** Bytes, or the number of objects if no size is known. */
  readonly bar: Readonly<Record<'live' | 'history' | 'margin', number>> & {
    readonly isEstimated: boolean;
    readonly isCount?: boolean;
  };
  readonly list?: RowList | undefined;
  /** The resource whose own report the row opens. */
  readonly measure?: RowList;
  /** The row's resource and namespace, if its objects can be read. */
  readonly scope?: RowList | undefined;
  readonly object?: UsageObject;
}

export const rowBytes = ({ item }: Row<UsageItem>): number =>
  item === undefined ? 0 : item.bar.live + item.bar.history;

export interface UsageTable extends Table<UsageItem> {
  /** A page folds the rows after these. */
  readonly firstRows?: number;
}

export interface DatabaseSize {
  readonly text: string;
  readonly sizeBytes: number;
  /** 0 for kine, which does not report it. */
  readonly inUseBytes: number;
  /** Unknown before etcd 3.6. */
  readonly quotaBytes: number | undefined;
}

/** The objects of a row that the user opened. */
export interface OpenedRow {
  readonly list: RowList;
  readonly objects: readonly Row<UsageItem>[];
  /** Why they could not be read. */
  readonly failure?: string;
}

export const remediesOf = ({ findings }: Pick<Report, 'findings'>): Advice[] =>
  findings.flatMap(({ advice }) => advice);

/** The usage of an etcd, a snapshot or an API server. One finding has all remedies. */
export interface UsageReport extends Report {
  /** Comes before the findings: the count and size of the one resource that was measured. */
  readonly summary?: readonly string[];
  /** Sentences that follow all findings, since they are about none of them. */
  readonly remarks?: readonly string[];
  /** The first table has the resources. */
  readonly tables: readonly UsageTable[];
  /** What only the longer report lists, such as `related objects`. */
  readonly leftOut?: readonly string[];
  /** The largest and the most rewritten, with the columns of the resources. */
  readonly objects: readonly Row<UsageItem>[];
  readonly databases: readonly DatabaseSize[];
  readonly hasAlarm: boolean;
  /** The object that the verdict names. */
  readonly blamed?: UsageObject | undefined;
  /** The cost of reading all values. Absent if that would show nothing new. */
  readonly unread?: { readonly keys: number; readonly bytes: number } | undefined;
  /** The page shows the button `COUNT_ALL`. */
  readonly offersCount?: boolean;
  /** The page offers the report on this namespace, since the account may not read /metrics. */
  readonly offeredNamespace?: string;
  /** The Secrets that were only counted. Their own report downloads their values. */
  readonly unsized?: RowList;
  /** Nothing was measured, since the API server would send about this much. Ask the user first. */
  readonly bytesToConfirm?: number;
  /** Added by the extension. */
  readonly opened?: readonly OpenedRow[];
}

/** The usage page's own actions. */
export const UsageAction = v.union([
  record({ kind: oneOf(['readAll', 'countAll']) }),
  record({ kind: oneOf(['list', 'measure']), list: RowList }),
]);
export type UsageAction =
  TypeOf<typeof UsageAction> | TypeOf<typeof UsageRowAction> | TypeOf<typeof CopyAction>;

export const UsageRowAction = either('readObjects', { list: RowList }, 'openObject', {
  key: text(8192),
});
/** Names an entry of the finding's advice. */
export const CopyAction = record({ kind: oneOf(['copy']), remedy: whole(0, 100) });

export const isInside = (object: RowList | undefined, { resource, namespace }: RowList): boolean =>
  object?.resource === resource && (namespace === '' || object.namespace === namespace);
