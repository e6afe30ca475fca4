/** An explanation as plain data: which way an API server would serve a list, by which rules. */
import type { ServingWay } from '#protocol/costs/estimate';
import type { KubernetesVersion } from '#protocol/kubernetes';

export interface Step {
  /** The rule's number in docs/rules.md, such as `C4`. */
  readonly rule: string;
  /** Upstream's file and function. */
  readonly source: string;
  /** One sentence, with the request's own values. */
  readonly text: string;
}

export interface ServingOutcome {
  readonly way: ServingWay;
  /** One sentence. For a refusal, it follows the server's message. */
  readonly text: string;
  /** What the API server answers, in its own words. */
  readonly refusal?: Refusal;
  /** The watch cache asks etcd for its current revision first. */
  readonly asksRevision?: true;
}

export interface Refusal {
  /** Absent where only the text is known. */
  readonly status?: number;
  readonly message: string;
}

/** A condition that is not known here, with both ways from it. */
export interface Fork {
  readonly rule: string;
  readonly source: string;
  /** What would help to find out which branch applies. */
  readonly about: string;
  readonly likely: ServingBranch;
  readonly otherwise: ServingBranch;
}

export interface ServingBranch {
  readonly when: string;
  readonly trail: Trail;
}

/** Steps in the order in which they are decided, and what follows them. */
export interface Trail {
  readonly steps: readonly Step[];
  readonly end: ServingOutcome | Fork;
}

export interface Alternative {
  readonly name: 'withoutLimit' | 'resourceVersion0' | 'streamed' | 'oneKey';
  readonly title: string;
  /** What changes for the client. */
  readonly meaning: string;
  readonly trail: Trail;
}

export interface CheckedServer {
  /** Such as `1.37`. */
  readonly version: KubernetesVersion;
  /** The release of `k8s.io/apiserver` that the steps cite. */
  readonly release: string;
}

export interface Explanation {
  /** A list of keys, which no API server takes part in. */
  readonly isPrefix?: true;
  /** The steps are those of a list with the same options. */
  readonly isWatch?: true;
  /** The request in one line. */
  readonly request: string;
  /** The API server that is explained; absent for a key prefix. */
  readonly server?: CheckedServer;
  readonly notes: readonly string[];
  readonly trail: Trail;
  /** The steps at etcd, for a list that the cache usually serves. */
  readonly atEtcd?: Trail;
  /** The steps for later pages, if there are any. */
  readonly following?: Trail;
  readonly alternatives: readonly Alternative[];
}

/** The outcome of a refused request. */
export const refusedWith = (refusal: Refusal, text = 'nothing is read.'): ServingOutcome => ({
  way: 'refused',
  text,
  refusal,
});

export function isFork(end: ServingOutcome | Fork): end is Fork {
  return 'likely' in end;
}

/** The most likely outcome, and the steps to it. */
export function likelyPath(trail: Trail): {
  readonly steps: readonly Step[];
  readonly end: ServingOutcome;
} {
  if (!isFork(trail.end)) return { steps: trail.steps, end: trail.end };

  const rest = likelyPath(trail.end.likely.trail);
  return { steps: [...trail.steps, ...rest.steps], end: rest.end };
}

/** All possible outcomes of a request's decision tree, such as `watchCache`, `etcdPages` or `refused`, each once. */
export function waysOf({ end }: Trail): readonly ServingWay[] {
  if (!isFork(end)) return [end.way];
  return [...new Set([...waysOf(end.likely.trail), ...waysOf(end.otherwise.trail)])];
}
