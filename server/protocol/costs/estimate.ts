/** The estimated cost of a list, as the terminal and the panel get it. */
import type { Figure } from '#common/text/estimatedFigure';

export type ServingWay =
  | 'watchCache'
  /** From etcd, page by page, or in one read where there is no limit. */
  | 'etcdPages'
  | 'etcdStream'
  /** From etcd, one key. */
  | 'etcdKey'
  /** etcd counts keys, and reads no object. */
  | 'etcdCount'
  /** An aggregated API server answers, or the API server computes the objects. */
  | 'otherServer'
  | 'refused';

/** A request to etcd, or a chunk of a stream. */
export interface PageRead {
  /** Keys asked for; 0 for all. */
  readonly asked: number;
  /** Keys received. */
  readonly keys: number;
  /** Matches taken from the page. A full list ignores the rest of its last page. */
  readonly matched: number;
  /** Keys received but not examined. Absent in an estimate. */
  readonly unused?: number;
}

/** What every estimate says about etcd: that of a request, of a way to read it, and of a comparison. */
export interface EtcdEstimate {
  /** Includes the request for etcd's revision that precedes a consistent read from the cache. */
  readonly requests: Figure;
  /** Keys that etcd sends. */
  readonly keys: Figure;
  /** Bytes of all replies. Like every size, it is absent if the object size is unknown. */
  readonly bytes?: Figure;
}

export interface EstimatedCost extends EtcdEstimate {
  /** Keys examined before the list is full. Absent for `allPages`. */
  readonly examined?: Figure;
  readonly returned: Figure;
  readonly largestReply?: Figure;
  /** Held at once by the API server: the largest reply and all objects selected, as stored but not compressed. */
  readonly held?: Figure;
  /** Messages of a stream. */
  readonly chunks?: Figure;
  /** LIST requests of the client, where it follows its tokens to the end. */
  readonly lists?: Figure;
}

export type RowName =
  | 'allPages'
  | 'asked'
  | 'atEtcd'
  | 'otherGate'
  | 'toEnd'
  | 'naive'
  | 'naiveToEnd'
  | 'withoutLimit'
  | 'streamed'
  | 'resourceVersion0'
  | 'oneKey';

/** One way to read a list. */
export interface CostRow {
  readonly name: RowName;
  readonly title: string;
  readonly way: ServingWay;
  /** In words, if `way` serves only the first page, or only in one case. */
  readonly servedBy?: string;
  readonly cost: EstimatedCost;
  /** The simulation stopped early, so the figures are minimums. */
  readonly isPartial: boolean;
}

/** Page sizes over round trips. */
export interface PageSeries {
  readonly name: 'doubling' | 'naive' | 'stream';
  readonly title: string;
  /** Sizes in order; at most the first 2,000. */
  readonly pages: readonly PageRead[];
  /** The total number of pages. */
  readonly count: number;
  readonly keys: number;
}

export interface ListEstimate {
  /** Describes what the estimate is based on. */
  readonly stored: string;
  readonly assumptions: readonly string[];
  readonly rows: readonly CostRow[];
}
