/** What a list reads from: etcd (live, a snapshot or the demo) or an API server. */
import type { ServerCost, UnknownCost } from '../cluster/serverCost';
import type { PreparedList, PrepareOptions } from '../lists/prepare';
import type { ListRequest } from '../lists/request';
import type { RunOptions } from '../lists/run';
import type { StoreConfig } from '../store/list';
import type { StoredValue } from '../targets/target';

/** What only some sources can do. `keys` is to list by prefix, and to name an object's etcd key. */
export type Ability = 'keys' | 'chooseStream' | 'skipUnreadable';

export interface Source {
  /** For each ability that it lacks, the reason. It starts in lower case. */
  readonly cannot: Readonly<Partial<Record<Ability, string>>>;
  /** Checks a request and resolves its resource name. */
  prepare(request: ListRequest, options: PrepareOptions): Promise<PreparedList>;
  /** Call it right before `runList`, once for each run. */
  open(list: PreparedList, signal: AbortSignal): Promise<OpenList>;
}

/** The options for `runList`, and what only one kind of source has. */
export interface OpenList extends Omit<RunOptions, 'signal' | 'measured'> {
  /** Of etcd: a watch cache can be filled with it. */
  readonly config?: StoreConfig<StoredValue>;
  /** Of an API server, which gives no receipt for each etcd request. */
  readonly counters?: ServerCounters;
}

export interface ServerCounters {
  /** Requests for the list that were sent to the API server so far. */
  requests(): number;
  /** Reads what the server has counted since the list was opened. */
  cost(): Promise<ServerCost | UnknownCost>;
}
