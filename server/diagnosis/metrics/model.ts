/** What the steps from scrapes to findings pass to each other. */
import type { ServerScrape } from '#engine/scrape/model';
import type { RequestSample } from '#engine/scrape/live/requestsInFlight';
import type { ResourceLoad } from '#engine/scrape/requests/resourceLoads';
import type { WebhookCalls } from '#engine/scrape/requests/webhooks';
import type { Card } from '#protocol/reports/report';
import type { Wording } from '#diagnosis/questions/wording/describeCause';
import type { Diagnosis } from '#diagnosis/questions/diagnose';
import type { Traffic } from '#diagnosis/questions/model';
import type { ServerFacts } from '#explain/facts/serverFacts';
import type { CounterRule, StatedReason } from '#diagnosis/reasons/model';
import type { ScrapePeriod } from './period';

/** Servers whose counters are summed. */
export interface ServerGroup {
  readonly servers: readonly ServerScrape[];
  /** Empty for the group of all servers. */
  readonly server: string;
  readonly period: ScrapePeriod | undefined;
  readonly loads: readonly ResourceLoad[];
  readonly facts: ServerFacts;
  /** The older scrapes. Without them, the counters begin with the start of the servers. */
  readonly older: readonly ServerScrape[];
  /** When one of the servers started between the scrapes, in milliseconds since 1970. */
  readonly restartedAt: number | undefined;
  readonly sample?: RequestSample | undefined;
}

export interface CountedReason {
  readonly stated: StatedReason;
  readonly rule: CounterRule;
  /** Empty unless the rule is for one resource at a time. */
  readonly resource: string;
  readonly count: number;
  /** All calls or requests that could have been counted; 0 if the rule names none. */
  readonly of: number;
  readonly ms: number;
}

/** Requests of one kind for one resource, and their share of the measured time. */
export interface TimeTaken {
  readonly traffic: readonly Traffic[];
  readonly share: number;
}

export type MetricsFindingKind =
  /** Requests were answered with 429, with 5xx, or again and again with 403 or 410. */
  | 'rejected'
  | 'failed'
  | 'refused'
  /** A cache check found a difference, or stored objects cannot be decoded. */
  | 'damaged'
  /** Lists take many bytes or much time, wherever they are served. */
  | 'heavy'
  | 'spiral'
  | 'scan'
  | 'overread'
  /** Lists read much from etcd, and waste little. */
  | 'etcdLoad'
  /** Watches begin by reading etcd. */
  | 'watchReads'
  | 'initialEvents'
  | 'cacheScan'
  | 'fallbacks'
  /** Far more small requests than healthy programs send. */
  | 'writes'
  | 'gets'
  | 'watches'
  /** A part of the server suffers. */
  | 'webhook'
  | 'etcd'
  | 'apiServer'
  | 'restart';

/** What requests without a resource are for: a path such as `/apis`, an aggregated API, or we cannot tell. */
export type UnnamedTarget = 'path' | 'aggregatedApi' | 'unknown';

export interface DescribedFinding extends Omit<Card, 'when'> {
  readonly kind: MetricsFindingKind;
  /** Names the cause, with the figures. */
  readonly sentence: string;
  /** The resource as `PLURAL.GROUP`. Empty if the finding is not about one. */
  readonly resource: string;
  /** Set if the finding is about requests without a resource, and not about the whole server. */
  readonly unnamed?: UnnamedTarget;
  /** The resources that the card's figures name. The table has a row for each. */
  readonly named?: readonly string[];
  readonly advice: readonly string[];
  /** If a part of the server suffers: the webhook's name, `etcd` or `kube-apiserver`. */
  readonly program?: string;
  readonly evidence?: readonly string[];
  /** The id of the finding's entry in the table of reasons. */
  readonly reason?: string;
  /** The users that samples saw most with these requests. */
  readonly accounts?: readonly string[];
}

export interface MetricsFinding extends DescribedFinding, Card {
  /** Empty if the finding is about all servers. */
  readonly server: string;
}

export interface Context extends ServerGroup {
  readonly reasons: readonly CountedReason[];
  /** The admission webhooks by name. The one that took the most time is first. */
  readonly webhooks: ReadonlyMap<string, WebhookCalls>;
  readonly diagnosis: Diagnosis;
  readonly times: readonly TimeTaken[];
  readonly wording: Wording;
  /** When it happened, such as `, in 60.0 s between the scrapes`. */
  readonly when: string;
}

export interface RequestRow extends Pick<MetricsFinding, 'server' | 'resource' | 'unnamed'> {
  /** The row is for an aggregated API, whose requests the other counters miss. */
  readonly isPassedOn?: boolean;
  readonly lists?: number | undefined;
  readonly gets?: number | undefined;
  readonly writes?: number | undefined;
  readonly watches?: number | undefined;
  /** Open at the time of the scrape. Undefined without that gauge. */
  readonly openWatches?: number | undefined;
  /** Requests of any kind that got 5xx, 401, 403 or 429. */
  readonly errors: number;
  /** The input has no status codes, so `errors` is unknown. */
  readonly lacksStatus?: boolean;
  readonly listErrors: number;
  /** The mean duration of gets and writes. Undefined without durations. */
  readonly meanMs?: number | undefined;
  /** The share of the measured time of all requests. Undefined without durations. */
  readonly timeShare?: number | undefined;
}
