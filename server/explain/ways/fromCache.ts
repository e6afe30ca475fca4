/** What the watch cache does with a list that it serves (rules C2, C4 to C6). */
import { NOT_READY } from '#engine/store/cache/firstSource';
import { gatesInVersion } from '#engine/store/cache/versions/gates';
import { rulesForVersion } from '#engine/store/cache/versions/rulesByVersion';
import { capabilitiesOf } from '#engine/store/cache/versions/capabilities';
import { isEarlyPatch } from '#engine/store/cache/versions/version';
import type { Delegation } from '#engine/store/cache/delegation';
import { hasSelector } from '#engine/store/items/predicate';
import { counted } from '#common/text/numbers';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { decideFromEtcd } from './fromEtcd';
import type { DecisionContext } from './decisionTree';
import { refusedWith, type ServingOutcome } from './model';
import type { ServedRequest } from './parseRequest';
import { optionsOf } from './position';
import { sourcesOf } from './upstreamSources';
import { selectorWords } from './requestText';
import { excerpt } from './excerpt';

export interface CacheRequest {
  readonly request: ServedRequest;
  readonly facts: ServerFacts;
  readonly delegation: Delegation;
  /** The revision that the cache waits for; undefined when any state will do. */
  readonly awaited: Awaited | undefined;
}

export interface Awaited {
  /** The revision as sentences name it: `revision 84213`. */
  readonly revision: string;
  /** The revision as upstream's error has it; empty when unknown. */
  readonly wanted: string;
  /** Whether the cache has not reached the revision yet. */
  readonly isLate: boolean;
}

/** What a consistent read waits for. */
export const CURRENT: Awaited = { revision: "etcd's current revision", wanted: '', isLate: false };

export function decideFromCache(left: CacheRequest, context: DecisionContext): ServingOutcome {
  const { request, facts } = left;
  if (!asksReady(request, facts, context)) {
    const notReady = whileNotReady(left, context);
    if (notReady !== undefined) return notReady;
  }

  if (left.awaited !== undefined && !catchesUp(facts, left.awaited, context)) {
    return afterTimeout(left, left.awaited, context);
  }

  if (losesPage(left)) {
    const text =
      'Kubernetes 1.33.0 to 1.33.2 look for a first page of exactly that revision, which the cache does not keep: it goes to etcd. 1.33.3 and later serve it from the cache.';
    context.step({ rule: 'C4', source: 'pkg/storage/cacher/watch_cache.go list', text });
    return decideFromEtcd(request, facts, context);
  }

  const outcome = served(request, facts, context);
  return left.delegation.consistentRead ? { ...outcome, asksRevision: true } : outcome;
}

/**
 * Whether a bug of 1.33.0 to 1.33.2 sends a first page to etcd: a consistent read with a limit
 * takes etcd's revision as the one to match exactly. Upstream: `GetList` in
 * `pkg/storage/cacher/delegator.go`, `list` in `watch_cache.go`.
 */
function losesPage({ request, facts, delegation }: CacheRequest): boolean {
  const { asked, predicate, narrowed } = request;
  const hasBug = isEarlyPatch(facts.version, facts.patch) && !facts.gates.ListFromCacheSnapshot;
  const isFirstPage = narrowed.recursive && predicate.limit > 0n && asked.from.kind === 'beginning';
  return hasBug && delegation.consistentRead && isFirstPage;
}

export function asksReady(
  { resource }: Pick<ServedRequest, 'resource'>,
  { version }: ServerFacts,
  context: DecisionContext,
): boolean {
  return context.ask({
    rule: 'C5',
    source: sourcesOf(version).notReady,
    likely: true,
    yes: `the watch cache of ${excerpt(resource.name)} is ready`,
    no: 'the watch cache is not ready: the API server has just started, or is loading the list again',
    about: 'only the API server knows',
  });
}

/** Decides what happens to a list while the watch cache is not ready. Undefined if it waits until the cache is. */
function whileNotReady(
  { request, facts, delegation }: CacheRequest,
  context: DecisionContext,
): ServingOutcome | undefined {
  const { version, gates } = facts;
  const { whenNotReady, readsRevisionBeforeReady } = rulesForVersion(version);
  const notReady = whenNotReady(optionsOf(request), gates);
  if (notReady === 'refused') {
    if (delegation.consistentRead && readsRevisionBeforeReady) {
      const text =
        "Before it checks whether the cache is ready, the API server reads etcd's current revision.";
      context.step({ rule: 'C4', source: sourcesOf(version).delegatorList, text });
    }

    return refusedWhileNotReady(request, facts, context);
  }

  if (notReady === 'waits') return becomesReady(facts, context);

  const text = gates.ResilientWatchCacheInitialization
    ? `No selector and a limit of ${request.predicate.limit}: etcd may serve such a list in place of a cache that is not ready.`
    : `${unguarded(facts)} a list that accepts any revision goes to etcd.`;
  context.step({ rule: 'C5', source: sourcesOf(version).notReady, text });
  return decideFromEtcd(request, facts, context);
}

/** The start of a sentence on why lists are not refused while the cache is not ready: the gate or the version. */
function unguarded({ version }: ServerFacts): string {
  const name = 'ResilientWatchCacheInitialization';
  return gatesInVersion(version).has(name)
    ? `The gate ${name} is off:`
    : `Kubernetes ${version} refuses nothing while the cache is not ready:`;
}

/** Adds the steps of a request that waits for the cache. Returns the 503 if it times out, and otherwise undefined. */
export function becomesReady(
  facts: ServerFacts,
  context: DecisionContext,
): ServingOutcome | undefined {
  const source = sourcesOf(facts.version).delegatorList;
  const text = `${unguarded(facts)} the request waits for it.`;
  context.step({ rule: 'C5', source, text });
  const isReady = context.ask({
    rule: 'C5',
    source,
    likely: true,
    yes: 'the cache becomes ready while the request waits',
    no: 'the request times out before the cache is ready',
    about: 'it depends on how long the cache takes to read its list',
  });
  return isReady ? undefined : refusedWith({ status: 503, message: 'context deadline exceeded' });
}

function refusedWhileNotReady(
  request: ServedRequest,
  { version }: ServerFacts,
  context: DecisionContext,
): ServingOutcome {
  const why = hasSelector(request.predicate) ? selectorWords(request) : 'no limit';
  const text = `With ${why}, the list is not passed on to etcd: only lists with a limit and no selector are.`;
  context.step({ rule: 'C5', source: sourcesOf(version).notReady, text });
  const retry = capabilitiesOf(version).backsOff
    ? 'Retry-After grows from 1 to 30 seconds while the cache is not ready.'
    : 'Retry-After is 1 second.';
  return refusedWith({ status: 429, message: NOT_READY }, retry);
}

export function catchesUp(facts: ServerFacts, awaited: Awaited, context: DecisionContext): boolean {
  const source = sourcesOf(facts.version).wait;
  const { revision, isLate } = awaited;
  if (awaited === CURRENT) {
    const text =
      "The API server reads etcd's current revision, asks etcd for progress every 100 ms, and waits until the cache has seen that revision, at most 3 s.";
    context.step({ rule: 'C4', source, text });
  }

  return context.ask({
    rule: 'C4',
    source,
    likely: true,
    yes: isLate
      ? `the cache sees ${revision} within 3 s`
      : `the cache has seen ${revision}, or does within 3 s`,
    no: `the cache does not see ${revision} within 3 s`,
    about: 'it depends on how far the cache is behind etcd',
  });
}

/** The error for a revision that the cache does not reach in time. The cache's own revision cannot be predicted. */
export function tooLarge({ wanted }: Awaited): string {
  return `Timeout: Too large resource version: ${wanted === '' ? "(etcd's revision)" : wanted}, current: (the cache's revision)`;
}

export function afterTimeout(
  { request, facts }: Pick<CacheRequest, 'request' | 'facts'>,
  awaited: Awaited,
  context: DecisionContext,
): ServingOutcome {
  const { version, gates } = facts;
  const consistentRead = awaited === CURRENT;
  const failure = 'tooLargeResourceVersion';
  const next = rulesForVersion(version).afterFailure(failure, consistentRead, gates);
  const source = sourcesOf(version)[request.asked.named ? 'delegatorGet' : 'delegatorList'];
  if (next === 'etcd') {
    const text = 'A consistent read that the cache cannot serve in time goes to etcd.';
    context.step({ rule: 'C4', source, text });
    return decideFromEtcd(request, facts, context);
  }

  const message = tooLarge(awaited);
  if (next === 'tooManyRequests') {
    const text = 'The gate ConsistentListFromCacheSkipTimeoutFallback is on: nothing goes to etcd.';
    context.step({ rule: 'C4', source, text });
    return refusedWith({ status: 429, message }, 'Retry-After is 1 second.');
  }

  const why = consistentRead
    ? `Kubernetes ${version} does not fall back to etcd.`
    : 'only a consistent read falls back to etcd.';
  return refusedWith({ status: 504, message }, why);
}

function served(
  request: ServedRequest,
  { version }: ServerFacts,
  context: DecisionContext,
): ServingOutcome {
  const { asked, predicate, narrowed } = request;
  const step = (rule: string, text: string) =>
    context.step({ rule, source: sourcesOf(version).cacheList, text });
  if (!narrowed.recursive) {
    step(
      'N2',
      'Not recursive: the one object is looked up in memory; limit and continue token have no effect.',
    );
    return { way: 'watchCache', text: 'From the watch cache: one object.' };
  }

  const limit = rulesForVersion(version).cacheLimit(predicate.limit, asked.resourceVersion);
  const { limit: given } = predicate;
  if (given > 0n && limit === 0n) {
    step(
      'C2',
      `resourceVersion is exactly 0: the limit of ${given} is ignored, and all objects that match come in one answer.`,
    );
    return { way: 'watchCache', text: 'From the watch cache, all at once; etcd reads nothing.' };
  }

  if (limit === 0n) {
    step('C6', 'No limit: all objects that match come in one answer, without a continue token.');
    return { way: 'watchCache', text: 'From the watch cache, all at once; etcd reads no object.' };
  }

  step(
    'C6',
    `The API server stops at the limit of ${limit}, and returns a continue token for the rest.`,
  );
  return {
    way: 'watchCache',
    text: `From the watch cache, at most ${counted(limit, 'object')}; etcd reads no object.`,
  };
}
