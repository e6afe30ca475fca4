/** Whether a resource has a watch cache at all (rule C1). */
import type { ServerFacts } from './explainRequest';
import type { DecisionContext } from './decisionTree';
import type { ListedResource } from './parseRequest';
import { sourcesOf } from './upstreamSources';
import { excerpt } from './excerpt';

/** Upstream: `DefaultWatchCacheSizes`. */
function hasByDefault({ group, resource }: ListedResource): boolean {
  return !(resource === 'events' && (group === '' || group === 'events.k8s.io'));
}

export function hasWatchCache(
  resource: ListedResource,
  { watchCache, version }: ServerFacts,
  context: DecisionContext,
): boolean {
  const has = watchCache ?? hasByDefault(resource);
  const name = excerpt(resource.name);
  const by = watchCache === undefined ? ' by default' : ', as you specified';
  const text = has
    ? `${name} have a watch cache${by}.`
    : `${name} have no watch cache${by}: every list and get reads etcd.`;
  context.step({ rule: 'C1', source: sourcesOf(version).cacheOrNot, text });
  return has;
}
