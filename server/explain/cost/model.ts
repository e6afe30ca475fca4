/**
 * What one request costs etcd, the API server, the client and other clients. `estimateCost` prices a
 * request, and `cheaperWays` the similar ones that cost less. An unknown figure is absent, never 0.
 */
import type { Figure } from '#common/text/estimatedFigure';
import type { Lane } from '#protocol/costs/costPlan';
import type { EtcdEstimate, ServingWay } from '#protocol/costs/estimate';
import type { Matches, ResourceFacts } from './estimateModel';

/** What is known of the stored objects; any part may be missing. `StoredKeys` fits. */
export interface KnownObjects extends ResourceFacts {
  /** Objects in the list's range: its namespace, if it has one. */
  readonly keys?: number | undefined;
  /** Mean stored size of an object. */
  readonly bytesPerKey?: Figure | undefined;
  /** Default: unknown. Ignored without a selector. */
  readonly matches?: Matches | undefined;
  /** The requests that a whole walk took. They show about how many objects match. */
  readonly pages?: number | undefined;
  /** The client stopped after this many pages of a walk. Default: it reads all. */
  readonly pagesRead?: number | undefined;
  /** The keys that a run has read from etcd. A saving is counted from no other figure. */
  readonly keysOfRun?: number | undefined;
}

export type RequestKind =
  /** One request. With a continue token, a page from the middle of a walk. */
  | 'list'
  /** All pages (`toEnd`). With a continue token, all pages but the first. */
  | 'walk'
  | 'get'
  /** Starts with the current objects. Later changes are not priced. */
  | 'watchWithObjects'
  | 'watch'
  | 'deleteCollection';

export type Format = 'json' | 'protobuf' | 'metadata';

/** Bytes are counted before compression. */
export interface SentCost {
  readonly objects?: Figure;
  readonly json?: Figure;
  /** Absent for custom resources too, which have no protobuf. */
  readonly protobuf?: Figure;
  /** `PartialObjectMetadata`, as JSON. */
  readonly metadata?: Figure;
}

/** The rule behind each cost, in words that follow the payer's name. Rules need no counts. */
export interface CostRules {
  /** What etcd does, such as `reads every key of events`. */
  readonly etcd: string;
  /** What the API server does, such as `scans all pods in its cache`. */
  readonly server: string;
  /** What the client receives, such as `gets at most 500 objects`. */
  readonly client: string;
  /** The flow control seats, such as `up to 10 seats, one per 100 objects of the resource`. */
  readonly seats: string;
}

export interface CostFigures {
  /** Requests of the client: 1, or the pages of a walk. */
  readonly requests?: Figure;
  readonly etcd: Partial<EtcdEstimate>;
  /** Bytes of the largest page that etcd sends; 0 if it sends none. */
  readonly largestReply?: Figure;
  /** Objects taken from the watch cache, as `apiserver_cache_list_fetched_objects_total` counts. */
  readonly scanned?: Figure;
  readonly sent: SentCost;
  /** Seats of API Priority and Fairness for the first request. */
  readonly seats?: Figure;
  /** The seats of each later page of a walk. */
  readonly laterSeats?: Figure;
  readonly totalSeats?: Figure;
}

export interface RequestCost extends CostFigures {
  readonly kind: RequestKind;
  /** Who serves the first request. A refused one has no figures. */
  readonly way: ServingWay;
  /** Who serves the later pages of a walk. */
  readonly laterWay?: ServingWay;
  readonly rules: CostRules;
  /** The seats depend neither on the number of objects nor on their size. */
  readonly isAlwaysOneSeat?: true;
  /** How many objects match is unknown, so the likely figures of etcd assume that none does. */
  readonly isWorstCase: boolean;
  /** The simulation stopped early, so the figures are minimums. */
  readonly isPartial: boolean;
  /** The stored size of an object. */
  readonly bytesPerKey?: Figure;
}

export interface OtherCase {
  /** A clause that follows "if". */
  readonly when: string;
  readonly cost: RequestCost;
}

export interface CostWithLane extends RequestCost {
  /** Who serves the request and what it reads, in every case. `way`, `etcd` and `scanned` are of one. */
  readonly lane: Lane;
  /** What only JSON shows of a lane with several cases. */
  readonly forJson?: {
    readonly otherwise: OtherCase | undefined;
    /** The largest reply if etcd serves every page. */
    readonly largestEtcdReply: Figure | undefined;
  };
}

export interface CheaperWay {
  readonly name:
    | 'resourceVersion0'
    | 'watchFromVersion'
    | 'watch'
    | 'beforeLoop'
    | 'indexedField'
    | 'oneNamespace'
    | 'labelSelector'
    | 'pages'
    | 'largerPages'
    | 'metadataOnly'
    | 'protobuf';
  /** Set for `oneNamespace` if all matches are known to be in this one. */
  readonly namespace?: string;
  /** Such as `With resourceVersion=0`. */
  readonly title: string;
  /** Follows "saves", with figures where they are known: `2,503 keys (5.7 MB) from etcd`. */
  readonly saves: string;
  /** A sentence: what is different for the client. */
  readonly changes: string;
  /** Which figure of `cost.sent` applies. */
  readonly format: Format;
  readonly cost: CostWithLane;
  /** Set if the request may be an informer's, and this way makes it hold less. */
  readonly informer?: InformerHeap;
}

export interface InformerHeap {
  /** How the informer is assumed to decode the objects. */
  readonly form: 'typed' | 'unstructured' | 'metadata';
  readonly bytesPerObject?: Figure;
  readonly bytes?: Figure;
}
