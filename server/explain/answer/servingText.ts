/** Words who serves a request by the rules of the server's version, for `get` and for `explain`. */
import { NOT_IF_AGGREGATED } from '#protocol/wording/planSentences';
import type { RequestKind } from '#explain/cost/model';
import type { CostedPlan } from '#explain/cost/plan';
import { contradictionOf } from '#explain/ways/contradiction';
import { dropsSnapshots } from '#explain/ways/delegate';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { requestedResourceOf } from '#explain/ways/parseRequest';

const NOUNS: Readonly<Record<RequestKind, string>> = {
  list: 'this list',
  walk: 'this list',
  get: 'this get',
  watch: 'this watch',
  watchWithObjects: 'the first objects of this watch',
  deleteCollection: 'the list behind this deletecollection',
};

const IF_KEPT = 'if the cache still has the revision';

export const LATER_PAGES =
  'Later pages come from the cache if it still has the revision, and otherwise from etcd';

/**
 * Says whether the watch cache or etcd serves a request. `otherwise` is the less likely case, if a
 * snapshot in the cache decides. Only the server knows its snapshots, so we state that condition.
 * `work` is a clause to append, such as `: it scans 20,000 Pods and sends 100`.
 */
export function servingText(
  { kind, way, laterWay = way, asked, facts }: CostedPlan,
  otherwise: Pick<CostedPlan, 'way'> | undefined,
  { server, work }: { readonly server: string; readonly work: string },
): string {
  const isCached = way === 'watchCache';
  const isContradicted = isCached && contradictionOf(asked, facts) !== undefined;
  const who = isContradicted
    ? `By its counters, this server reads such lists from etcd, so the following does not hold for it. ${server}`
    : server;
  const verb = kind === 'watchWithObjects' ? 'takes' : 'answers';
  const fromCache = `${who} ${verb} ${NOUNS[kind]} from its watch cache`;
  if (otherwise && otherwise.way !== way) {
    if (isCached) return `${fromCache} ${IF_KEPT}${work}. Otherwise it reads etcd.`;
    return `${fromCache} ${IF_KEPT}, and otherwise from etcd${work}.`;
  }

  const byDefault =
    isContradicted || facts.origins.watchCache.kind === 'assumed' ? ' by default' : '';
  if (!isCached) return `${who} serves ${NOUNS[kind]} from etcd${byDefault}${work}.`;

  // If a recent write decides, `laterWay` is only a guess from the resource's name.
  const isGuessed = otherwise !== undefined && dropsSnapshots(facts.version);
  if (laterWay === way && !isGuessed) {
    return `${fromCache}${byDefault}${work}.${otherwise ? ` ${LATER_PAGES}.` : ''}`;
  }

  const later = otherwise ? `. ${LATER_PAGES}` : ', and reads later pages from etcd';
  return `${who} answers the first page from its watch cache${byDefault}${later}${work}.`;
}

/** Whether a resource is not known to be built in or custom, so that an aggregated API may serve it. */
export function mayBeAggregated(asked: ExplainRequest): boolean {
  const { isCustom, namespaced } = requestedResourceOf(asked);
  return asked.servedBy === 'unknown' || (isCustom && namespaced === undefined);
}

export const customResourceText = (asked: ExplainRequest): string =>
  mayBeAggregated(asked) ? NOT_IF_AGGREGATED : '';
