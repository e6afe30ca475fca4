/** Explain, as the panel shows it: the decision as a chain of rules, and what the list would cost. */
import * as v from 'valibot';
import type { CostPlan } from '../costs/costPlan';
import type { ListEstimate, ServingWay } from '../costs/estimate';
import { ListQuery } from '../model';
import { FileContext, RequestInLog } from '../queries/queryToExplain';
import { ServedTotal } from '../costs/served';
import { flag, listOf, number, record, text, whole, type TypeOf } from './schema';

export const MAX_CHECKPOINTS = 50_000;

const count = whole(0, Number.MAX_SAFE_INTEGER);

/** Inputs for the estimate, as typed; all empty for none. */
export const GivenCost = record({
  keys: text(1000),
  matchRate: text(1000),
  objectSize: text(1000),
  clustered: flag,
  /** From a run: the matches among the first `keys`, at the end of each page. Replaces `matchRate`. */
  checkpoints: v.exactOptional(listOf(record({ keys: count, matched: count }), MAX_CHECKPOINTS)),
  /** From labels that were read before. Replaces `matchRate`. */
  sample: v.exactOptional(record({ objects: count, matched: count, isFair: flag })),
});
export type GivenCost = TypeOf<typeof GivenCost>;

export const ExplainParams = record({
  query: ListQuery,
  /** Follows all tokens to the end. */
  follow: flag,
  /** Reads a bounded sample: at most 500 objects, 16 MiB and 24 keys more. Without it nothing is read. */
  measure: flag,
  given: GivenCost,
  inFile: v.exactOptional(FileContext),
  inLog: v.exactOptional(RequestInLog),
  /** A finished run of the query. Without it, the summary is for the pages that `inFile`'s client reads, or else the first. */
  run: v.exactOptional(
    record({
      isWalk: flag,
      served: v.exactOptional(ServedTotal),
      /** The keys from etcd that the run's plan shows. */
      keys: v.exactOptional(number),
      /** Set while the run has only its first page, and more follow. */
      firstPageMs: v.exactOptional(number),
      /** The figures of a run on etcd, if the inputs above are others. They replace a sample's. */
      given: v.exactOptional(GivenCost),
    }),
  ),
});
export type ExplainParams = TypeOf<typeof ExplainParams>;

export interface ChainStep {
  /** The rule's letter in docs/rules.md. */
  readonly rule: string;
  /** Upstream's file and function. */
  readonly source: string;
  readonly text: string;
  /** What follows where the answer is the unlikely one. */
  readonly otherwise?: string;
}

export interface Chain {
  readonly title: string;
  readonly steps: readonly ChainStep[];
  readonly end: string;
}

/** Where the Kubernetes version of an explanation came from. */
export type VersionSource =
  | { readonly kind: 'assumed' | 'setting' | 'stored' | 'auditLog' }
  | { readonly kind: 'context'; readonly context: string };

/** Figures as people read them; `unknown` where they are. */
export interface WayFigures {
  readonly etcdKeys: string;
  readonly scanned: string;
  readonly sent: string;
}

export interface CheaperRow extends WayFigures {
  readonly name: string;
  readonly title: string;
  /** The words that follow "Saves". */
  readonly saves: string;
  readonly changes: string;
}

/** What `etcd-list explain` prints by default. */
export interface ListSummary {
  /** The cost without a run. Absent for a request that is no list of an API server. */
  readonly plan?: CostPlan;
  readonly answer: string;
  readonly costs: readonly { readonly payer: string; readonly text: string }[];
  /** Sentences on the later pages, and on how long their tokens last. Empty after a run's second page. */
  readonly toTheEnd: readonly string[];
  /** Where the figures come from, and which are missing. */
  readonly basis: string;
  /** The number of objects is unknown, and no run was given. The panel says how to get it. */
  readonly needsCounts?: true;
  /** The request's own figures. Absent without counts. */
  readonly figures?: WayFigures;
  readonly cheaper: readonly CheaperRow[];
  /** Set if no cheaper way makes the list read less for the same rows: says so, and what is left to do. */
  readonly noSaving?: string;
}

export interface ExplainedList {
  readonly request: string;
  readonly summary: ListSummary;
  /** Absent for a key prefix, which no version lists. */
  readonly versionFrom?: VersionSource;
  readonly way: ServingWay;
  /** When a list that the watch cache serves reads etcd after all: clauses that follow "It reads etcd if". */
  readonly exceptions: readonly string[];
  /** One sentence that says who serves the list. */
  readonly served: string;
  readonly notes: readonly string[];
  readonly chains: readonly Chain[];
  readonly alternatives: readonly {
    readonly title: string;
    readonly served: string;
    readonly meaning: string;
  }[];
  /** Absent where nothing is known of the keys. */
  readonly estimate?: ListEstimate;
}
