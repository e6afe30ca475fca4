/** Finds the resources of the stored cluster, each in the versions that we can print it in. */
import { concatBytes, prefixEnd, utf8 } from '../common/bytes';
import { qualifiedName } from '../common/groupResource';
import { DecodeError, TransformError } from '../kube/decode/errors';
import type { JsonObject } from '../kube/decode/jsonValue';
import { decodeObject } from '../kube/decode/object';
import { readByKey } from '../kube/encryption/encryption';
import { metadataFields } from '../kube/fields/selectableFields';
import { toPrintable } from '../kube/print/printable';
import { rootBytes, type Resource } from '../kube/resources/resources';
import { servedVersions, type CustomDefinition } from '../lists/targets/customDefinition';
import { readNamesBelow, type StorageRead } from '../lists/targets/definitions';
import { textAt, valueAt } from '../lists/targets/jsonFields';
import { API_SERVICES } from '../lists/targets/storedKeys';

export interface ApiResource extends Pick<
  Resource,
  'group' | 'resource' | 'singular' | 'kind' | 'shortNames' | 'categories'
> {
  readonly version: string;
  readonly listKind: string;
  readonly namespaced: boolean;
  /** The name to give to `Source.prepare`. */
  readonly word: string;
}

export function customResources(definition: CustomDefinition): ApiResource[] {
  const { group, plural, kind, listKind = `${kind}List`, hasWebhook } = definition;
  return servedVersions(definition)
    .filter(({ storage }) => storage || !hasWebhook)
    .map(({ name: version }) => {
      const word = `${plural}.${version}.${group}`;
      return { ...definition, resource: plural, version, listKind, word };
    });
}

/** Empty if the cluster does not have this resource. `isShadowed`: a custom one has its plural. */
export async function builtInResources(
  from: StorageRead,
  builtIn: Resource,
  isShadowed = false,
): Promise<ApiResource[]> {
  const version = await findVersion(from, builtIn, isShadowed);
  if (version === undefined) return [];
  const { kind, namespaced = true } = builtIn;
  return [
    { ...builtIn, version, namespaced, listKind: `${kind}List`, word: qualifiedName(builtIn) },
  ];
}

/** Only an API server converts built-in objects, so the first stored one decides. */
async function findVersion(
  from: StorageRead,
  builtIn: Resource,
  isShadowed: boolean,
): Promise<string | undefined> {
  const { group, prefix, versions, optional } = builtIn;
  if (group === '' || prefix === 'events') return versions[0];
  const first = await readFirst(from, `${prefix}/`);
  const [storedGroup, stored] = textAt(first, 'apiVersion').split('/');
  if (storedGroup === group && stored !== undefined) return stored;
  if (!optional || first !== undefined) return versions[0];
  // kubectl would prefer this empty resource, which the cluster may not even have.
  if (isShadowed) return undefined;
  const services = await readNamesBelow(from, API_SERVICES);
  return versions.find((version) => services.includes(`${version}.${group}`));
}

/** `name` is that of an APIService, such as `v1beta1.metrics.k8s.io`. */
export async function isAggregated(from: StorageRead, name: string): Promise<boolean> {
  const service = await readFirst(from, API_SERVICES + name);
  return (
    textAt(service, 'metadata', 'name') === name && Boolean(valueAt(service, 'spec', 'service'))
  );
}

/** The first object whose key starts with this path. An unreadable one has no members. */
async function readFirst(from: StorageRead, path: string): Promise<JsonObject | undefined> {
  const { etcd, root, encryption, signal } = from;
  const key = concatBytes(rootBytes(root), utf8(path));
  const range = { key, rangeEnd: prefixEnd(key), limit: 1n };
  const [stored] = (await etcd.range(range, { signal })).kvs;
  if (stored === undefined) return undefined;
  try {
    const value = readByKey({ root, encryption }, stored.value, stored.key);
    return toPrintable(decodeObject(value, metadataFields(false)), stored).value;
  } catch (error) {
    if (error instanceof DecodeError || error instanceof TransformError) return {};
    throw error;
  }
}
