/** Resources that an API server keeps in an etcd of their own, as large clusters do with Events. */
import { cellText } from '#common/text/escape';
import { requestedResourceOf, type ServedResource } from '#explain/ways/parseRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';

/** The address that `--etcd-servers-overrides` names for a resource. That flag ignores custom resources. */
export function otherEtcdOf(asked: ServedResource, facts: ServerFacts): string | undefined {
  const { name, isCustom } = requestedResourceOf(asked);

  // Both groups of Events have the same objects.
  const stored = name === 'events.events.k8s.io' ? 'events' : name;
  const address = isCustom ? undefined : facts.otherEtcds?.get(stored);
  return address && cellText(address);
}
