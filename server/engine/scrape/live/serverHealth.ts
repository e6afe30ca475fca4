/** What a live API server shows besides its counters, which have only the requests that have ended. */
import type { ClusterScrapes } from '../model';
import type { InFlight } from './requestsInFlight';

/** The answers of `/readyz`, from all servers behind the address. */
export interface ServerReadiness {
  /** Readiness by the latest answer of each server. Undefined without an answer. */
  readonly isReady?: boolean;
  readonly answers: number;
  /** How many of the answers had a failed check. */
  readonly failures: number;
  readonly failedChecks: readonly string[];
  /** An answer had a check of etcd that passed. A server may exclude those, or have none. */
  readonly hasEtcdPassed?: boolean;
  /** When a check first failed, in milliseconds since 1970. */
  readonly failedAt?: number;
}

/** Our own requests failed, or got no answer. */
export interface ServerOutage {
  /** Milliseconds since 1970. */
  readonly at: number;
  /** How long it took until a request was answered again. Undefined if none was. */
  readonly ms?: number;
  readonly failedRequests: number;
  /** The first path that failed. It is that of the samples only if no other failed. */
  readonly path: string;
  /** The first error. None: the server stayed silent. */
  readonly error: string | undefined;
  /** The requests in the last samples before the outage. Undefined without samples. */
  readonly before: readonly InFlight[] | undefined;
}

/** One of our own requests, and its wait for the first byte. */
export interface SlowRequest {
  readonly path: string;
  readonly ms: number;
  readonly isAnswered: boolean;
}

export interface ServerHealth {
  readonly readiness: ServerReadiness;
  /** The longest outage. */
  readonly outage?: ServerOutage | undefined;
  /** Our slowest request, if it was slow enough to be a symptom. */
  readonly slowest?: SlowRequest | undefined;
  readonly stalled: readonly InFlight[];
  /** Why the last scrapes are missing, or all of them. It starts in lower case. */
  readonly whyIncomplete?: string;
}

/** Scrapes of live servers. If incomplete, `newer` has the first or none, and `older` is empty. */
export interface LiveScrapes extends ClusterScrapes {
  readonly health: ServerHealth;
}

export const isSick = ({ readiness, outage, slowest, stalled }: ServerHealth): boolean =>
  readiness.failures > 0 || outage !== undefined || slowest !== undefined || stalled.length > 0;
