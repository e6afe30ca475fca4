/**
 * The record of one audit event or log line, for `audit`, `explain` and the hover. A request has one
 * for each stage that was logged.
 */
import type { StatedReason } from '#diagnosis/reasons/model';

/** A log without stages has one entry when the request ends: `ResponseComplete`. */
export type Stage = 'RequestReceived' | 'ResponseStarted' | 'ResponseComplete' | 'Panic';

/** A part that the event does not have is empty; so is the core group. */
export interface ObjectRef {
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
}

/** In milliseconds. The API server adds these only to requests that took over 500 ms. */
export interface Latencies {
  readonly etcd: number | undefined;
  /** Waiting in a queue of API Priority and Fairness. */
  readonly queue: number | undefined;
  /** Mutating and validating webhooks together. */
  readonly webhook?: number | undefined;
  /** The part of `webhook` that went to mutating ones. */
  readonly mutating?: number | undefined;
  readonly serialize: number | undefined;
  /** Sending the response to the client. */
  readonly write: number | undefined;
}

/** A row of a query's result. `query/columns.ts` describes the figures; 0 is unknown. */
export interface CountedRequests {
  readonly count: number;
  /** From one of our queries: it counts requests, not events. */
  readonly isJoined: boolean;
  readonly hasVerb: boolean;
  readonly hasStage: boolean;
  readonly totalMs: number | undefined;
  readonly period: number;
  readonly copies: number;
  readonly selectors: number;
  readonly shortWatches: number;
  readonly shortWatchMs: number;
  readonly namespaceNames: readonly string[];
  readonly namespaces: number;
  readonly target: string;
  readonly targetWrites: number;
  readonly samePage: number;
  readonly allRequests: number;
  /** Undefined if it is unknown: 0 says that no request failed. */
  readonly allFailed?: number | undefined;
}

/** Separates the names in `groups` and `webhooks`. It is JSON's, so a list needs no parsing. */
export const NAME_SEPARATOR = '","';

/** A line of a log that is no request. */
export interface LoggedLine {
  readonly stated: StatedReason | undefined;
  readonly at: number;
  /** As in `LoggedRequest`. */
  readonly lacksYear?: true;
}

/**
 * The texts may be slices of a large text: copy those that are kept for long. `RequestCleaner` has
 * copied the users and the user agent already.
 */
export interface LoggedRequest {
  /** The same for all stages of one request; empty where the log has none. */
  readonly id: string;
  readonly stage: Stage;
  /**
   * As in an audit event: `get`, `list`, `watch`, `create`, `update`, `patch`, `delete` or
   * `deletecollection`. For a path such as `/healthz`, the HTTP method in lower case.
   */
  readonly verb: string;
  /** Path and query, such as `/api/v1/pods?limit=500`. */
  readonly uri: string;
  /** False where the log drops every query, as GKE does: selectors and limit are unknown. */
  readonly hasQuery: boolean;
  readonly objectRef: ObjectRef | undefined;
  /** The impersonated user, if there is one. Empty where the log does not say; so are the next two. */
  readonly user: string;
  readonly agent: string;
  readonly address: string;
  /** When the server got the request, in milliseconds since 1970, with fractions. */
  readonly receivedAt: number | undefined;
  /** When the request reached this stage. */
  readonly stageAt: number | undefined;
  /** The HTTP status. */
  readonly code: number | undefined;
  /** The line names no caller, but shows that the API server asked. See `isOwnRequest`. */
  readonly isOwn?: boolean | undefined;
  /** Who logged in, if `user` is impersonated. */
  readonly impersonator?: string | undefined;
  /** The Pod whose service account token was used. */
  readonly pod?: string | undefined;
  /** From the API server's own log: the priority level and the FlowSchema, as `LEVEL/SCHEMA`. */
  readonly flow?: string | undefined;
  /** It got 429 after it was authorized. Flow control rejects before that. */
  readonly isThrottledElsewhere?: boolean | undefined;
  /** The groups of `user`, and the mutating webhooks that the request passed; see `NAME_SEPARATOR`. */
  readonly groups?: string | undefined;
  readonly webhooks?: string | undefined;
  /** What a report calls the file of the request. An event does not name its API server. */
  file?: string | undefined;
  /** Why it failed or waited, if the log says it. */
  readonly stated?: StatedReason | undefined;
  /** Of a 5xx or 429 answer whose reason we do not know; shortened and masked. */
  readonly message?: string | undefined;
  /** The message of any error. `RequestCleaner` masks or removes it. */
  readonly statusMessage?: string | undefined;
  readonly latencies?: Latencies | undefined;
  /** The year of its times is a guess, until `SharedYear` has passed it on. */
  readonly lacksYear?: true | undefined;
  /** It is from a log that has only slow requests. */
  readonly slowLog?: 'trace' | 'etcd' | undefined;
  /** What such a log says of the answer. A trace has the objects, and 0 bytes. */
  readonly returned?: { readonly keys: number; readonly bytes: number } | undefined;
  /** It stands for many: its times are when the first and the last began, and `latencies` are sums. */
  readonly counted?: CountedRequests | undefined;
}

/** The record of a line that states nothing. */
export const UNSTATED: LoggedRequest = {
  id: '',
  stage: 'ResponseComplete',
  verb: '',
  uri: '',
  hasQuery: false,
  objectRef: undefined,
  user: '',
  agent: '',
  address: '',
  receivedAt: undefined,
  stageAt: undefined,
  code: undefined,
};

const LOOPBACK_OR_UNSTATED = /^(?:127\.|::1$|$)/;

/** Whether the API server sent this request itself. Without a user, it guesses from the user agent and address. */
export function isOwnRequest(request: LoggedRequest): boolean {
  const { isOwn, user, impersonator, agent, address, code } = request;
  if (isOwn) return true;
  if (user !== '') return user === 'system:apiserver' && impersonator === undefined;

  // Any client can send this user agent, and so does the API server of another cluster.
  return agent.startsWith('kube-apiserver/') && LOOPBACK_OR_UNSTATED.test(address) && code !== 401;
}

export const isFailedCode = (code: number): boolean => code >= 400 && code !== 404;
