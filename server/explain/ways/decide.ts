/** Decides what serves a list or get, in upstream's order. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import type { VersionFacts } from '#engine/store/cache/versions/rules';
import { rulesForVersion } from '#engine/store/cache/versions/rulesByVersion';
import { capabilitiesOf } from '#engine/store/cache/versions/capabilities';
import { StoreError } from '#engine/store/errors';
import type { ExplainRequest } from './explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { decideDelegation } from './delegate';
import { decideFromEtcd, keyRangeText } from './fromEtcd';
import { decideGet } from './get';
import { explore, type DecisionContext } from './decisionTree';
import { refusedWith, type ServingOutcome, type Trail } from './model';
import { optionsOf, positionOf, prefixOf, refusedBy } from './position';
import {
  parseRequest,
  refuseWatchList,
  type RefusedRequest,
  type ServedRequest,
} from './parseRequest';
import { withoutIgnoredShard } from './shards';
import { SOURCES, sourcesOf } from './upstreamSources';
import { hasWatchCache } from './watchCache';
import { excerpt } from './excerpt';

/** Builds the tree of the API server's decisions for a request. It branches wherever the facts leave one open. */
export const exploreRequest = (asked: ExplainRequest, facts: ServerFacts): Trail =>
  explore((context) => decide(asked, facts, context));

/**
 * Follows the API server's decisions for a request, and asks `context` where the facts leave one
 * open.
 *
 * @internal For tests, which answer its questions themselves.
 */
export function decide(
  asked: ExplainRequest,
  facts: ServerFacts,
  context: DecisionContext,
): ServingOutcome {
  if (isKeyPrefix(asked.resource)) return decidePrefix(asked, facts, context);

  const read =
    refuseWatchList(asked, facts.gates.WatchList) ??
    parseRequest(withoutIgnoredShard(asked, facts));
  if (read.kind === 'refused') return refusedByHandler(read, facts, context);

  const { request } = read;
  if (asked.named && !request.narrowed.recursive) return decideGet(request, facts, context);

  narrowStep(request, facts, context);
  const position = positionOf(request);
  const { validatesFirst } = capabilitiesOf(facts.version);
  if (position instanceof StoreError && validatesFirst) {
    return refusedBy(position, facts, context);
  }

  const hasCache = hasWatchCache(request.resource, facts, context);
  if (position instanceof StoreError) {
    return refusedByStorage(position, request, facts, hasCache, context);
  }

  if (!hasCache) return decideFromEtcd(request, facts, context);
  return decideDelegation(request, facts, position, context);
}

function refusedByHandler(
  { at, refusal }: RefusedRequest,
  { version }: ServerFacts,
  context: DecisionContext,
): ServingOutcome {
  const { options, decode, narrow } = sourcesOf(version);
  if (at === 'shard') {
    context.step({ rule: 'F3', source: narrow, text: 'The API server cannot parse the shard.' });
    return refusedWith(
      capabilitiesOf(version).refusesBadShards ? refusal : { ...refusal, status: 500 },
    );
  }

  const source = at === 'options' ? options : decode;
  const text = 'The API server refuses the request before it reaches storage.';
  context.step({ rule: at === 'fields' ? 'F1' : 'O5', source, text });
  return refusedWith(refusal);
}

function narrowStep(request: ServedRequest, facts: ServerFacts, context: DecisionContext): void {
  const { asked, narrowed } = request;
  const step = (text: string) =>
    context.step({ rule: 'N1', source: sourcesOf(facts.version).narrow, text });
  const fields = excerpt(asked.fieldSelector);
  if (!narrowed.recursive) {
    step(
      `${fields} selects one name: the list becomes a read of one key, ${keyRangeText(request, facts)}.`,
    );
  } else if (narrowed.namespace !== asked.namespace && narrowed.namespace !== '') {
    step(`${fields} selects one namespace: the list reads only ${excerpt(narrowed.namespace)}.`);
  }
}

/** The refusal of invalid options before Kubernetes 1.33, which comes only after the choice between cache and etcd. */
function refusedByStorage(
  error: StoreError,
  request: ServedRequest,
  { version, gates }: ServerFacts,
  hasCache: boolean,
  context: DecisionContext,
): ServingOutcome {
  const { validate, parse } = sourcesOf(version);
  const { toEtcd } = rulesForVersion(version).shouldDelegateList(
    optionsOf(request),
    nothingKnown(request),
    gates,
  );
  const ofEtcd = toEtcd || !hasCache;
  const text = ofEtcd
    ? 'The list goes to etcd, whose store refuses the options.'
    : 'The cache cannot parse the resourceVersion, and fails with an internal error.';
  context.step({ rule: 'O1', source: ofEtcd ? validate : parse, text });
  const { status = 500, message, cause } = error;
  const isOfCache = !ofEtcd && cause instanceof Error;
  return refusedWith(isOfCache ? { status: 500, message: cause.message } : { status, message });
}

/** Placeholder facts: a list with a version or a token needs none. */
const nothingKnown = (request: ServedRequest): VersionFacts => ({
  keyPrefix: prefixOf(request),
  supportsProgress: () => false,
  hasSeen: () => false,
  hasSnapshotFor: () => false,
});

/** Decides how a key prefix is read: always from etcd, since no API server serves one. */
function decidePrefix(
  asked: ExplainRequest,
  facts: ServerFacts,
  context: DecisionContext,
): ServingOutcome {
  const text = asked.hasReadEtcd
    ? 'The log shows that this range reached etcd.'
    : 'A prefix of keys is not an API request, so no watch cache serves it.';
  context.step({ rule: 'K1', source: SOURCES.prefix, text });
  const read = parseRequest(asked);
  if (read.kind === 'refused') return refusedWith(read.refusal);

  const position = positionOf(read.request);
  if (position instanceof StoreError) return refusedBy(position, facts, context);
  return decideFromEtcd(read.request, { ...facts, root: '/' }, context);
}
