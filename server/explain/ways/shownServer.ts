/** Who serves a list, as far as the server itself has shown it. That goes before the rules of its version. */
import { cellText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { originName } from '#explain/facts/origin';
import type { ServerFacts } from '#explain/facts/serverFacts';
import type { ExplainRequest } from './explainRequest';
import { requestedResourceOf } from './parseRequest';

/** The same server, without what its counters show. */
export function byRulesAlone({ counted: _, ...facts }: ServerFacts): ServerFacts {
  return facts;
}

/**
 * Says how the server's counters show that etcd serves a list. They do not say which lists read etcd,
 * so they show it only if the cache served no list of this kind.
 */
export function countedFromEtcd(asked: ExplainRequest, facts: ServerFacts): string | undefined {
  const { name } = requestedResourceOf(asked);
  const lists = facts.counted?.fromEtcd.get(name);

  // The counters are about lists, so they say nothing about a get.
  if (facts.counted === undefined || lists === undefined || asked.named) return undefined;

  const isConsistent = asked.resourceVersion === '' && asked.from.kind === 'beginning';
  if ((isConsistent ? lists.consistentFromCache : lists.fromCache) > 0) return undefined;

  const cause = isConsistent
    ? 'etcd may be older than 3.4.31 or 3.5.13, or the cache may be off'
    : 'The cache may be off';
  return `By the counters of ${originName(facts.counted.origin)}, lists of ${cellText(name)} fetched ${counted(lists.fetched, 'object')} from etcd, and the watch cache served no such list. ${cause}.`;
}
