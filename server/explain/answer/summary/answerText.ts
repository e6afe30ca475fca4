/** The first sentence of an explanation: who serves the request, and what it scans and sends. */
import type { Figure } from '#common/text/estimatedFigure';
import { bytesText } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { KNOWN_ROOTS } from '#engine/kube/resources/resources';
import type { ServingWay } from '#protocol/costs/estimate';
import { servedByOf, type CostPlan } from '#protocol/costs/costPlan';
import { gotDetails, gotRows } from '#protocol/wording/planLabels';
import { planLead, planSentences, unsaidNote } from '#protocol/wording/planSentences';
import type { CostWithLane, KnownObjects, RequestCost } from '#explain/cost/model';
import { resourceKeysOf } from '#explain/cost/knownWork';
import { INTERNAL_PAGE, type CostedPlan } from '#explain/cost/plan';
import { describeWork } from '#explain/cost/rules';
import { sizesOf } from '#explain/cost/sizes';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { MAX_REPLY_BYTES } from '../estimate/assumptions';
import { whyNotCached } from '../whyEtcd';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { pinnedRevision } from '../measure/checkRevision';
import { refusalText } from '../explanationText';
import { countText, etcdFigures, numberText, objectsText } from '../figureText';
import { serverText } from '../serverText';
import { customResourceText, servingText } from '../servingText';
import { likelyPath, type Explanation } from '#explain/ways/model';

export interface PricedRequest {
  readonly explanation: Explanation;
  readonly plan: CostedPlan;
  readonly cost: CostWithLane;
}

/** The answer for a request that is refused, or that reads no stored objects. */
export const unpricedText = (explanation: Explanation, facts: ServerFacts): string =>
  withNewerServer(noCostText(explanation, facts), explanation, facts);

const withNewerServer = (text: string, { isPrefix }: Explanation, facts: ServerFacts): string =>
  isPrefix || facts.newerServer === undefined ? text : `${text} ${facts.newerServer}`;

function noCostText({ trail, isPrefix }: Explanation, facts: ServerFacts): string {
  const { way, text, refusal } = likelyPath(trail).end;
  if (refusal !== undefined) {
    const who = isPrefix ? 'etcd-list' : serverText(facts);
    return `${who} refuses this request with ${refusalText(refusal)}. ${asSentence(text)}`;
  }

  if (way === 'refused' || way === 'etcdCount' || way === 'otherServer') return text;

  // The trail is that of a valid list, so only the watch's own options can have been refused.
  return `${serverText(facts)} refuses this watch: sendInitialEvents needs the gate WatchList.`;
}

/** Warns that one reply of etcd is above gRPC's limit, or may well be. Empty otherwise. */
export function tooLargeText({ largestReply, isWorstCase }: RequestCost): string {
  if (largestReply === undefined) return '';

  const { low, likely, high } = largestReply;

  // The high end of a namespace that was not counted is the whole resource.
  if (high <= MAX_REPLY_BYTES || likely <= MAX_REPLY_BYTES / 2) return '';

  const isLikely = likely > MAX_REPLY_BYTES && !isWorstCase;
  const likelyFails = isLikely ? 'probably fails' : 'may fail';
  const fails = low > MAX_REPLY_BYTES ? 'fails' : likelyFails;
  const size = isLikely ? `about ${bytesText(likely)}` : `up to ${bytesText(high)}`;
  return `This request ${fails}: one reply of etcd is ${size}, and gRPC allows 2 GiB.`;
}

/** Warns if the watch cache fills from pages that are above gRPC's limit (rule W1). */
export function cacheFillNotes(plan: CostedPlan, known: KnownObjects): string[] {
  const { facts, hasCache, list } = plan;
  const mayStream = facts.gates.EtcdRangeStream && facts.rangeStream.answer !== false;
  const keys = Math.min(resourceKeysOf(plan, known) ?? 0, INTERNAL_PAGE);
  const size = known.resourceBytesPerKey ?? sizesOf(list.resource, known).stored;
  const bytes = keys * (size?.likely ?? 0);

  // A stream arrives in small chunks, so only pages can exceed the limit.
  if (!hasCache || mayStream || bytes <= MAX_REPLY_BYTES) return [];

  return [
    `The watch cache probably cannot fill when the API server starts: it reads a page of about ${bytesText(bytes)}, and gRPC allows 2 GiB. Store fewer or smaller objects, or use RangeStream, with Kubernetes 1.37 and etcd 3.7.`,
  ];
}

/** Warns that the request needs a revision that the measured cluster lacks. Empty for a watch, which waits for it. */
export function futureVersionText({ asked }: CostedPlan, { revision }: KnownObjects): string {
  const { resourceVersion, watch } = asked;
  if (revision === undefined || watch || !/^\d+$/.test(resourceVersion)) return '';

  const wanted = BigInt(resourceVersion);
  if (wanted <= BigInt(revision)) return '';
  return `This request will be refused: resourceVersion ${wanted} does not exist yet, since the cluster is at ${revision}. What follows applies once it exists.`;
}

/** Warns that the measured cluster has compacted the list's revision. Empty otherwise. */
export function compactedText({ asked }: CostedPlan, { isCompacted }: KnownObjects): string {
  if (isCompacted !== true) return '';
  return `This request gets 410 Gone: etcd has compacted revision ${pinnedRevision(asked)}, so the list must start again. What follows applies to a recent revision.`;
}

/** For a list whose revision nobody has checked. Empty if it is pinned to none. */
export function mayBeGoneText({ asked }: CostedPlan): string {
  const revision = pinnedRevision(asked);
  if (revision === undefined) return '';
  return `The server sends these rows, or 410 Gone if etcd has compacted revision ${revision}.`;
}

export const answerText = (priced: PricedRequest): string =>
  withNewerServer(servedText(priced), priced.explanation, priced.plan.facts);

function servedText({ explanation, plan, cost }: PricedRequest): string {
  const work = servedWorkText(plan, cost);
  if (explanation.isPrefix) {
    return `etcd answers this list, because a key prefix is not an API request${work}.`;
  }

  const server = serverText(plan.facts) + (isUncertain(plan) ? ' probably' : '');
  const reason = cost.way === 'watchCache' ? encryptionText(plan) : whyNotCached(explanation.trail);
  const texts = [servingText(plan, cost, { server, work }), reason, customResourceText(plan.asked)];
  return texts.filter(Boolean).join(' ');
}

/** Whether options that the input does not show could decide between the watch cache and etcd. */
const isUncertain = ({ asked: { unknown = [], hasReadEtcd }, hasCache }: CostedPlan): boolean =>
  unknown.length > 0 && hasReadEtcd !== true && hasCache;

const encryptionText = ({ kind, asksRevision, facts }: CostedPlan): string =>
  kind === 'get' && asksRevision && facts.encryption === undefined
    ? 'If the server encrypts any resource, it reads etcd instead.'
    : '';

/**
 * The answer for a list: the sentences of its plan, and what arrives. If the rules of its version send it
 * to etcd, it also says why.
 */
export function planAnswerText(plan: CostPlan, priced: PricedRequest): string {
  const { explanation, cost } = priced;
  const isByRules = servedByOf(cost.lane) === 'etcd' && plan.yours?.whyEtcd === undefined;
  const reason = isByRules && whyNotCached(explanation.trail);
  const details = gotDetails(plan);
  const sends = `It sends ${gotRows(plan)}${details.length > 0 ? ` (${details.join(', ')})` : ''}.`;
  const text = [planLead(plan), ...planSentences(plan), sends, unsaidNote(plan), reason];
  return withNewerServer(text.filter(Boolean).join(' '), explanation, priced.plan.facts);
}

const isEtcd = (way: ServingWay | undefined): boolean => way?.startsWith('etcd') === true;

function watchWorkText({ asked }: CostedPlan): string {
  if (!/^[1-9]/.test(asked.resourceVersion)) return ': it sends only later changes';
  return ": it sends the changes after that resourceVersion, or 410 Gone if it is too old. Start the watch from a list's resourceVersion, not from an object's, which can be much older";
}

/** The clause on the server's work: `: it scans 20,000 Pods and sends 100`. In words where a figure is unknown. */
export function servedWorkText(plan: CostedPlan, cost: RequestCost): string {
  // Without the real limit and selectors, the figures would be for another request.
  if (plan.asked.unknown?.some((name) => name !== 'resourceVersion')) return '';
  if (cost.kind === 'watch') return watchWorkText(plan);

  const { way, laterWay, requests, scanned, sent } = cost;
  const { bound, keys } = etcdFigures(cost);
  const rules = describeWork(plan);
  const objects = (figure: Figure): string => objectsText(figure, plan.asked.resource);
  const readsEtcd = isEtcd(way) || isEtcd(laterWay);
  const scans = scanned ? `scans ${objects(scanned)}` : rules.scans;
  const readsKeys = keys ? `reads ${bound}${countText(keys, 'key')}` : rules.reads;
  const reads = [way === 'watchCache' && scans, readsEtcd && readsKeys].filter(Boolean);

  // If the scan's figure already names the kind, the count of sent objects does not repeat it.
  const isNamed = scanned !== undefined && !readsEtcd;
  const count = sent.objects && (isNamed ? numberText : objects)(sent.objects);
  const sends =
    cost.kind === 'deleteCollection'
      ? `deletes ${count ?? 'every match'}`
      : `sends ${count ?? rules.sends}`;

  // An object counts again for each page that scans it.
  const pages =
    requests && (requests.likely > 1 || requests.doubt)
      ? `over ${countText(requests, 'page')} `
      : '';
  return `: ${pages}it ${reads.join(', ')} and ${sends}`;
}

/** The answer for a range in a log. The log names neither the client nor the server's version. */
export function loggedRangeText({ resource, logged, isOwn }: ExplainRequest): string {
  if (logged?.isKeysOnly) return 'This range has only keys, so it serves no list of objects.';

  if (isOwn) {
    return 'The API server read this range for itself, as it does to fill its watch cache.';
  }

  if (!KNOWN_ROOTS.some((root) => resource.startsWith(root))) {
    return "This range is outside of Kubernetes' usual keys. An API server with another --etcd-prefix, or another client of etcd, sent it.";
  }

  return 'The API server reads such a range to fill its watch cache, or for a list that the cache does not serve: of Events, a later page before Kubernetes 1.34, or one without resourceVersion before 1.31.';
}
