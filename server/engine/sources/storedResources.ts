/** Counts the keys below each prefix of an etcd. */
import { utf8Lossy } from '#common/bytes';
import { qualifiedName } from '#common/groupResource';
import { resourceOfOwner, resourceOfPrefix, rootBytes } from '#engine/kube/resources/resources';
import { readDefinition, type StorageRead } from '#engine/lists/targets/definitions';
import { discoverPrefixes, rangeOfPrefix, type StoredPrefix } from '#engine/lists/targets/discover';
import type { CountedResource, PrefixDetails, ResourceOptions } from './source';

const MAX_PARALLEL_COUNTS = 8;

export async function countResources(
  from: StorageRead,
  { withDetails = false, onProgress }: ResourceOptions = {},
): Promise<CountedResource[]> {
  const { etcd, root, signal } = from;
  const prefixes = await discoverPrefixes(etcd, rootBytes(root), signal, onProgress);
  const count = async (entry: StoredPrefix): Promise<CountedResource> => ({
    ...(await countResource(from, entry)),
    ...(withDetails && { details: await readDetails(from, entry) }),
  });
  const stored: CountedResource[] = [];
  for (let i = 0; i < prefixes.length; i += MAX_PARALLEL_COUNTS) {
    stored.push(...(await Promise.all(prefixes.slice(i, i + MAX_PARALLEL_COUNTS).map(count))));
  }
  return stored.toSorted((a, b) => (b.keys ?? 0) - (a.keys ?? 0));
}

async function countResource(
  { etcd, root, signal }: StorageRead,
  entry: StoredPrefix,
): Promise<CountedResource> {
  const range = rangeOfPrefix(rootBytes(root), entry);
  const { count } = await etcd.range({ ...range, countOnly: true }, { signal });
  const prefix = utf8Lossy(range.key);
  const resource = resourceOfOwner(resourceOfPrefix(utf8Lossy(entry.prefix)));
  return {
    resource: resource === undefined || entry.isKey ? prefix : qualifiedName(resource),
    prefix,
    keys: Number(count),
    namespaced: resource !== undefined && (resource.namespaced ?? entry.namespaced),
  };
}

async function readDetails(from: StorageRead, entry: StoredPrefix): Promise<PrefixDetails> {
  const owner = resourceOfPrefix(utf8Lossy(entry.prefix));
  const resource = resourceOfOwner(owner);
  const withScope = (scope: PrefixDetails['scope']): PrefixDetails => ({
    path: entry.prefix,
    scope,
    isCustom: owner.type === 'resource' && owner.resource.custom,
  });
  const knownScope = (namespaced: boolean): PrefixDetails =>
    withScope(namespaced ? 'namespaced' : 'cluster');
  if (owner.type === 'internal') return withScope('notObjects');
  if (resource === undefined || entry.isKey) return withScope('unknown');
  if (resource.namespaced !== undefined) return knownScope(resource.namespaced);
  if (resource.group === '') return withScope('noDefinition');
  try {
    const definition = await readDefinition(from, qualifiedName(resource));
    return definition === undefined ? withScope('noDefinition') : knownScope(definition.namespaced);
  } catch (error) {
    if (from.signal.aborted) throw error;
    return withScope('unknown');
  }
}
