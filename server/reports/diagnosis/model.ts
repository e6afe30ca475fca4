/** What a diagnosis reads: requests that were counted, from a log, a log service or a scrape. */
import type { StatedReason } from '../reasons/model';

/** `failed` got 5xx at once. `lost` timed out, or has no end. */
export const OUTCOMES = ['served', 'throttled', 'refused', 'failed', 'lost'] as const;
export type RequestOutcome = (typeof OUTCOMES)[number];

/** The requests of one sender, shape, bucket of time and status. */
export interface CountedRow {
  readonly outcome: RequestOutcome;
  /** The HTTP status; 0 without an answer. */
  readonly status: number;
  readonly count: number;
  /** How many of the requests have a duration. `ms` is the sum of these durations. */
  readonly timed: number;
  readonly ms: number;
  /** When the first and the last request began; 0 if that is unknown. */
  readonly first: number;
  readonly last: number;
  /** Why the requests failed or waited, if the input says it. */
  readonly stated?: StatedReason | undefined;
  /** The object of most of these requests, as `NAMESPACE/NAME`; for Kubernetes' writes, its workload. */
  readonly subject?: string | undefined;
  /** A lower bound on how many more requests the subject has than all others together. */
  readonly subjectLead?: number | undefined;
  /** How many requests are number `REPEATS.object` or later for their object. Undefined if the input cannot tell. */
  readonly again?: number | undefined;
  /** The audit ID of one of the requests. Not every row has one. */
  readonly auditID?: string | undefined;
}

/**
 * What requests can have in common. `access` is `read` or `write`, `source` is `etcd` or `cache`, and
 * `origin` is `kubernetes` or `client`.
 */
export type TraitKind =
  | ('access' | 'source' | 'resource' | 'apiGroup' | 'namespace' | 'verb' | 'webhook')
  | ('program' | 'user' | 'group' | 'address' | 'origin' | 'file');

/** A trait that is missing or empty is unknown. */
export type Traits = Readonly<Partial<Record<TraitKind, string | readonly string[]>>>;

/** Requests with the traits that all of their traffic has, and for a single request its own. */
export interface ComparedRow extends CountedRow {
  readonly shared: Readonly<Partial<Record<TraitKind, string>>>;
  readonly own?: Traits;
  /** The log states that most of the request's time did not go to mutating webhooks. */
  readonly waitedElsewhere?: boolean | undefined;
}

export interface ComparedPeriod extends Period {
  readonly rows: readonly ComparedRow[];
}

/** Who sends requests. Equal senders are the same object, so compare them with `===`. */
export interface Sender {
  /** The sender is a part of the control plane or of a node. */
  readonly isKubernetes: boolean;
  /** How many copies of the program seem to run. */
  readonly copies: number;
}

export type TrafficKind =
  /** Reads a collection: a list, or a watch that starts with all objects. */
  | 'list'
  | 'watch'
  /** Reads one object, or something as small. */
  | 'get'
  | 'write'
  /** A request whose duration says nothing about the server, such as `exec` or `/metrics`. */
  | 'other'
  | 'healthCheck';

/** Parts of the requests' time, in milliseconds, as far as the input has them. */
export type Waits = Readonly<Record<'queue' | 'sending' | 'etcd' | 'webhook', number>>;

/** The estimated cost of one list in milliseconds, independent of its measured time. */
export interface ListCost {
  /** Bounds from the number of objects; 0 and infinity if that is unknown. */
  readonly minMs: number;
  readonly maxMs: number;
  /** The cost to assume for lists without a duration. */
  readonly guessMs: number;
  /** The list may read all objects of its resource in the cluster. */
  readonly isWide: boolean;
}

/** All counted rows of one sender and request shape. */
export interface Traffic {
  readonly sender: Sender;
  readonly kind: TrafficKind;
  /** The resource as `PLURAL.GROUP`. */
  readonly resource: string;
  readonly subresource: string;
  /** These requests wait when etcd is slow. */
  readonly needsEtcd: boolean;
  /** What all of these requests have in common, if the input shows more than the fields above. */
  readonly traits?: ComparedRow['shared'];
  /** In the order of their buckets. */
  readonly rows: readonly CountedRow[];
  /** Our own samples and scrapes, which are nobody's load. */
  readonly isOurs?: boolean;
  /** The input has only the slow requests, so they show neither the pace nor a silence. */
  readonly isSlowOnly?: boolean;
  readonly waits: Waits;
  readonly listCost?: ListCost | undefined;
  /** The mean size of a write's body or of a get's answer, and the work that it adds to each. */
  readonly body?: { readonly bytes: number; readonly ms: number };
  /** How often the sender asks for each object, if rows lack `again`. All pages of a list count once. */
  readonly repeats: number;
  /** The requests come from informers that start: each reads once, and then watches. */
  readonly isStartUp: boolean;
  /** Requests by namespace; '' for objects without one. */
  readonly namespaces: ReadonlyMap<string, number>;
  /** The object that most of the writes go to. */
  readonly target?: string | undefined;
  /** Counts of the messages of 5xx and 429 answers that the table of reasons lacks. */
  readonly messages?: ReadonlyMap<string, number> | undefined;
  /** From a log: the `timeout=` that the client sets. */
  readonly timeoutMs?: number | undefined;
  /** From a log: watches from a resourceVersion that end at once. It has 200 for the 410 inside them. */
  readonly hasExpired?: boolean;
  /** From a scrape: these lists stand for the objects that watches began with. */
  readonly isWatchStart?: boolean;
  /** From a scrape: how many more watches are open than in the older one. */
  readonly opened?: number;
}

/** A time range in milliseconds since 1970. Both ends are included. */
export interface Period {
  readonly since: number;
  readonly until: number;
}

/** The time that an input covers. */
export interface InputSpan {
  /** Each row is within one bucket. Buckets begin at the multiples of their length. */
  readonly bucketMs: number;
  /** Undefined if the input has no times. */
  readonly times: Period | undefined;
  /** Each row covers the whole input, as in a scrape, so nothing shows when something began. */
  readonly isSummed?: boolean;
}

export interface CountedInput extends InputSpan {
  readonly traffic: readonly Traffic[];
  /** Log lines that state a reason, but are not requests. */
  readonly statedLines?: readonly CountedRow[];
  /** The single requests of a period or of a part of it, without health checks, if they are known. */
  readonly singleRequests?: (period: Period) => ComparedPeriod | undefined;
  /** Nodes of the cluster; 0 if that is unknown. */
  readonly nodes: number;
  /** When API servers started, as far as the input shows it. */
  readonly starts?: readonly number[];
  /** How long a request for one object took before the input begins. */
  readonly earlierMs?: number | undefined;
}

export const LEASES = 'leases.coordination.k8s.io';
