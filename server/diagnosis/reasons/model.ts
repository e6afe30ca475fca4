/** Why requests fail or wait, in the words of the server, of etcd or of a client library. */
import type { Counter } from '#engine/scrape/names/families';
import type { MetricRole } from '#engine/scrape/names/metricRole';

/**
 * The part at fault. With `client`, the server rightly refuses a request. `flowControl` is only a
 * symptom of load. With all others, the clients that fail are victims. `etcd` includes what it stores.
 * With `unknown`, the text says only how a request ended, so it is no cause in a diagnosis.
 */
export type Fault =
  | 'etcd'
  | 'webhook'
  | 'aggregatedApi'
  | 'watchCache'
  | 'apiServer'
  | 'flowControl'
  | 'client'
  | 'unknown';

/** A counter of an API server's metrics that shows a reason. */
export interface CounterRule {
  readonly role: MetricRole;
  readonly where?: (counter: Counter) => boolean;
  /** The counter of all calls or requests, of which the counted ones are a part. */
  readonly of?: MetricRole;
  /** The counter of the calls' time. If set, the reason holds only if they are slow. */
  readonly seconds?: MetricRole;
  /** The counter's `index` is the name. */
  readonly isNamed?: true;
  /** The counter explains only the requests for its own resource. */
  readonly isByResource?: true;
  readonly minResources?: number;
  /** The statuses and the kinds of the requests that it explains. By default, slow ones of any kind. */
  readonly codes?: readonly number[];
  readonly kinds?: readonly ('write' | 'list' | 'watch' | 'other')[];
}

/** A part of a message that says more than its reason, and a few words of our own for it. */
export type Detail = readonly [pattern: RegExp, words: string];

/** In each pattern, the first group that matches is the name: of a webhook, an API or a quota. */
export interface Reason {
  /** Never change an id: reports and the results of queries contain it. */
  readonly id: string;
  readonly fault: Fault;
  /**
   * Matches a status message, also where it is quoted. Start with `^` if other programs use the same
   * words: it then matches only in an API server's answer. Queries use it too: keep to RE2 syntax.
   */
  readonly message?: RegExp;
  /** Matches an answer without a message. */
  readonly status?: { readonly code: number; readonly path?: RegExp };
  /** Matches a line that the API server, etcd, kine or a client logs itself. */
  readonly line?: RegExp;
  /**
   * Matches the part of the error that people quote, which must mean nothing else. Only a short text
   * that the user asks about is searched for it.
   */
  readonly quote?: RegExp;
  /** Matches a line with the value that a validation error echoes, which other patterns do not see. */
  readonly invalidValue?: RegExp;
  /** A step of a trace, if it took most of the request's time. */
  readonly step?: RegExp;
  /** Annotations below `apiserver.latency.k8s.io/`, if they have most of the request's time. */
  readonly latencies?: readonly string[];
  /** An annotation of an audit event, as `KEY=VALUE`. */
  readonly annotation?: RegExp;
  /** The name of a check of `/readyz` that failed. */
  readonly check?: RegExp;
  readonly counters?: readonly CounterRule[];
  readonly details?: readonly Detail[];
  /** Names the webhook whose call failed. The detail then says whether it answered, and chooses the advice. */
  readonly webhook?: (name: string) => string;
  /** The first that matches replaces `meaning`. */
  readonly meanings?: readonly Detail[];
  /** Its group is the revision that the client asked for. */
  readonly asked?: RegExp;
  /** Its group is the key in etcd that the error is about. */
  readonly storedKey?: RegExp;
  /** A client's load can also cause this reason. */
  readonly mayBeLoad?: true;
  /** It begins with the first refusal, so it explains no earlier trouble. */
  readonly isSudden?: true;
  /** Healthy clusters log this too, so it is a finding only if it is frequent. */
  readonly isHarmless?: true;
  /** This many requests or lines make a finding. Default: as for any other symptom. */
  readonly minCount?: number;
  /** What is wrong, as a clause such as `etcd is full`. `name` is empty if it is unknown. */
  readonly title: (name: string, client?: ClientWords) => string;
  /** What clients ask for in vain. If only a few programs get the error, the title names them. */
  readonly askedFor?: string;
  /** What the reason means, in one or two sentences. */
  readonly meaning: string;
  /** What to do. It must be safe for every cause that gives the same text. */
  readonly advice: string;
  /** Shorter advice for a card, if `advice` is too long for one line. */
  readonly nextStep?: string;
}

export interface StatedReason {
  readonly reason: Reason;
  /** Empty if the input names nothing. It has only the characters of Kubernetes' names. */
  readonly name: string;
  /** The words of the first of the reason's `details`, and of its `meanings`, that the text has. */
  readonly detail?: string | undefined;
  readonly meaning?: string | undefined;
  /** The revision that the client asked for. `name` is then the server's. */
  readonly asked?: string | undefined;
  /** The keys in etcd that the errors are about. They have the names of users' objects. */
  readonly storedKeys?: readonly string[] | undefined;
}

/** A reason, and the entries of a text that state it. */
export interface FoundReason {
  readonly found: StatedReason;
  readonly lines: string[];
}

/** How a title refers to the client. By default it says "it", because a report names the client first. */
export interface ClientWords {
  readonly it: string;
  readonly its: string;
}
