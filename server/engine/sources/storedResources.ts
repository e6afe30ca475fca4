/** Counts the keys below each prefix of an etcd. Reads no values. */
import { utf8Lossy } from '#common/cluster/bytes';
import { qualifiedName } from '#common/cluster/groupResource';
import { sideBySide } from '#common/time/sideBySide';
import { resourceOfOwner, resourceOfPrefix, rootBytes } from '#engine/kube/resources/resources';
import { DEFINITIONS_PREFIX } from '#engine/lists/targets/crd';
import { definitionNames, hasCrd, type StorageRead } from '#engine/lists/targets/definitions';
import {
  discoverPrefixes,
  rangeOfPrefix,
  type CountedPrefix,
} from '#engine/lists/targets/discover';
import { toDiscoveredResource } from '#engine/lists/targets/storedKeys';
import type { CountedResource, PrefixDetails, ResourceOptions } from './source';

/** etcd loads each definition whose key it lists. With more than this, single reads cost it less. */
const MAX_LISTED_PER_WANTED = 4;

/** Finds the stored resources and counts their keys. Returns the largest first. */
export async function countResources(
  from: StorageRead,
  { withDetails = false, onPartial }: ResourceOptions = {},
): Promise<CountedResource[]> {
  const root = rootBytes(from.root);
  const describe = (prefixes: CountedPrefix[], defined?: ReadonlySet<string>): CountedResource[] =>
    prefixes
      .toSorted((a, b) => b.keys - a.keys)
      .map((entry) => ({
        ...toCountedResource(root, entry),
        ...(defined && { details: { path: entry.prefix, scope: findScope(entry, defined) } }),
      }));
  const onFound = onPartial && ((soFar: CountedPrefix[]) => onPartial(describe(soFar)));
  const { prefixes, cut } = await discoverPrefixes(from.etcd, root, from.signal, onFound);
  const resources = describe(prefixes, withDetails ? await findDefined(from, prefixes) : undefined);
  if (!cut) return resources;

  // The first entry says for the whole list that it is incomplete.
  return resources.map((each, i) => (i === 0 ? { ...each, cut } : each));
}

function toCountedResource(root: Uint8Array, entry: CountedPrefix): CountedResource {
  const prefix = utf8Lossy(rangeOfPrefix(root, entry).key);
  const resource = resourceOfOwner(resourceOfPrefix(utf8Lossy(entry.prefix)));
  return {
    resource: resource === undefined || entry.isKey ? prefix : qualifiedName(resource),
    prefix,
    keys: entry.keys,
    namespaced: resource !== undefined && (resource.namespaced ?? entry.namespaced),
  };
}

/** Returns a set that includes the name of each stored custom resource that has a definition. */
async function findDefined(from: StorageRead, prefixes: CountedPrefix[]): Promise<Set<string>> {
  const names = prefixes.flatMap((entry) => toDiscoveredResource(entry) ?? []).map(qualifiedName);
  const stored = prefixes.find(({ prefix }) => utf8Lossy(prefix) === DEFINITIONS_PREFIX)?.keys ?? 0;
  if (stored < MAX_LISTED_PER_WANTED * names.length) return new Set(await definitionNames(from));

  const isDefined = await sideBySide(names, (name) => hasCrd(from, name));
  return new Set(names.filter((_, i) => isDefined[i]));
}

function findScope(entry: CountedPrefix, defined: ReadonlySet<string>): PrefixDetails['scope'] {
  const owner = resourceOfPrefix(utf8Lossy(entry.prefix));
  const resource = resourceOfOwner(owner);
  if (owner.type === 'internal') return 'notObjects';
  if (resource === undefined || entry.isKey) return 'unknown';
  if (resource.custom && !defined.has(qualifiedName(resource))) return 'noDefinition';
  return (resource.namespaced ?? entry.namespaced) ? 'namespaced' : 'cluster';
}
