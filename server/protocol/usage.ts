/** What fills etcd: the language server's report, and the messages of the page that shows it. */
import { either, flag, LONGEST_NAME, record, text, type TypeOf } from './schema';

export const UsageParams = record({
  /** Chosen by the caller; progress carries it. */
  runId: text(200),
  /** Read all values instead of samples. */
  isExact: flag,
});

export interface UsageProgress {
  readonly runId: string;
  readonly resource: string;
  /** Objects of the resource that were read so far; 0 for a sample. */
  readonly keys: number;
}

export interface UsageFigures {
  readonly keys: number;
  /** Absent if the API server does not know it. */
  readonly bytes?: number;
  /** 0 if all values were read. Absent for the estimates of an API server. */
  readonly marginBytes?: number;
  readonly largestBytes?: number;
}

/** The list that returns the objects of a row. */
const RowList = record({ resource: text(LONGEST_NAME), namespace: text(LONGEST_NAME) });
export type RowList = TypeOf<typeof RowList>;

/** A resource, or one of its namespaces. */
export interface UsageRow extends UsageFigures {
  readonly name: string;
  readonly list: RowList;
  /** Largest first. */
  readonly namespaces: readonly UsageRow[];
}

export interface DatabaseSize {
  readonly endpoint: string;
  readonly sizeBytes: number;
  /** 0 for kine, which does not report it. */
  readonly inUseBytes: number;
  /** Absent before etcd 3.6. */
  readonly quotaBytes?: number;
  /** How to free space, in sentences. */
  readonly advice: readonly string[];
}

export interface StorageUsage {
  readonly total: UsageFigures;
  /** Largest first. */
  readonly resources: readonly UsageRow[];
  readonly databases: readonly DatabaseSize[];
  /** Where the figures come from and what they lack, in sentences. */
  readonly notes: readonly string[];
}

/** The usage page's own actions. */
export const UsageAction = either('readAll', {}, 'list', { list: RowList });
export type UsageAction = TypeOf<typeof UsageAction>;
