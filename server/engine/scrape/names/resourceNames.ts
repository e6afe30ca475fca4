/** One name for each resource, whichever of its names a metric uses. */
import { qualifiedName } from '#common/cluster/groupResource';
import type { ServerScrape } from '../model';

/** Storage prefixes that differ from the name of their resource. */
const IRREGULAR: ReadonlyMap<string, string> = new Map([
  ['minions', 'nodes'],
  ['controllers', 'replicationcontrollers'],
  ['services/specs', 'services'],
  ['services/endpoints', 'endpoints'],
  ['ingress', 'ingresses'],
]);

/** The resource name for a storage prefix, such as `nodes` for `minions`. `prefix` has no leading slash. */
export const pluralOfPrefix = (prefix: string): string => IRREGULAR.get(prefix) ?? prefix;

export const isBuiltInGroup = (group: string): boolean =>
  !group.includes('.') || group.endsWith('.k8s.io');

/** Takes `PLURAL.GROUP` or a storage prefix such as `/minions`, and returns `PLURAL.GROUP`. */
export type NameResolver = (name: string) => string;

/**
 * Returns a function that turns a counter's resource into `PLURAL.GROUP`. Up to 1.33 the watch cache
 * counts under storage prefixes, and most of them have no group. The other counters of these servers
 * supply it.
 */
export function nameResolver(servers: readonly ServerScrape[]): NameResolver {
  const builtIn = new Map<string, string>();
  for (const { group, resource } of servers.flatMap(({ counters }) => [...counters.values()])) {
    if (resource.startsWith('/') || !isBuiltInGroup(group)) continue;

    const name = qualifiedName({ group, resource });

    // `nodes`, not `nodes.metrics.k8s.io`.
    if (name.length < (builtIn.get(resource)?.length ?? Infinity)) builtIn.set(resource, name);
  }

  return (name) => {
    // Both APIs of Events store the same objects.
    if (name === 'events.events.k8s.io') return 'events';
    if (!name.startsWith('/')) return name;

    const plural = pluralOfPrefix(name.slice(1));
    const [group = '', resource] = plural.split('/');
    return resource === undefined
      ? (builtIn.get(plural) ?? plural)
      : qualifiedName({ group, resource });
  };
}
