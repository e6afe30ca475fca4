import type { Failure } from '#protocol/messages/errors';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { ListTotal } from '#protocol/model';

/** What a query of a file cost when it last ran. Its lens and the panel's Explain tab show it. */
export interface LastRun {
  /** Milliseconds since 1970 of its end. */
  readonly at: number;
  /** The number of the connection that the query ran on; null without one. */
  readonly connection: number | null;
  readonly connectionName?: string;
  /** Absent when it failed before anything was read. */
  readonly total?: ListTotal;
  readonly etcdCost?: EtcdCost | undefined;
  readonly failure?: Failure;
}
