/** Finds resources and storage roots by their keys, without definitions. */
import { utf8Lossy } from '#common/cluster/bytes';
import { DOTTED_GROUPS } from '#engine/kube/resources/builtIn';
import {
  BUILT_IN,
  KNOWN_ROOTS,
  normalizeRoot,
  resourceOfOwner,
  resourceOfPrefix,
  rootBytes,
  type Resource,
} from '#engine/kube/resources/resources';
import { definitionNames, hasCrd, readNamesBelow, type StorageRead } from './definitions';
import { discoverPrefixes, type StoredPrefix } from './discover';
import { parseResourceWord } from './matchCrds';

/** The first key below a path of the root, without the path: one keys-only read of one key. */
async function firstKeyBelow(from: StorageRead, path: string): Promise<string | undefined> {
  return (await readNamesBelow(from, path, 1n))[0];
}

/** Names of the API services, such as `v1.apps`: the API server keeps one for each version it serves. */
export const API_SERVICES = 'apiregistration.k8s.io/apiservices/';

/**
 * Whether the cluster serves a built-in resource. An optional one counts as served if it has stored
 * objects, or if an APIService exists for a version that comes with it.
 */
export async function isServedResource(from: StorageRead, resource: Resource): Promise<boolean> {
  if (!resource.optional) return true;
  if ((await firstKeyBelow(from, `${resource.prefix}/`)) !== undefined) return true;

  // A group with other resources is served anyway, so only an alpha or beta version counts there.
  const isNewGroup = BUILT_IN.every(({ group, optional }) => optional || group !== resource.group);
  const services = await readNamesBelow(from, API_SERVICES);
  return services.some((service) => {
    const [version = '', ...group] = service.split('.');
    return group.join('.') === resource.group && (isNewGroup || /^v\d+(alpha|beta)/.test(version));
  });
}

/** A resource without a definition in this etcd, known by its keys. */
export interface DiscoveredResource {
  /** Empty if the keys do not name a group. */
  readonly group: string;
  readonly resource: string;
  /** The path below the root, without slashes at either end. */
  readonly prefix: string;
  /** After the prefix, keys have a namespace and a name. */
  readonly namespaced: boolean;
}

/** The resource stored at a prefix; undefined for a built-in resource or a single key. */
export function toDiscoveredResource({
  prefix,
  isKey,
  namespaced,
}: StoredPrefix): DiscoveredResource | undefined {
  const owner = resourceOfOwner(resourceOfPrefix(utf8Lossy(prefix)));
  if (owner?.custom !== true || isKey) return undefined;
  return { group: owner.group, resource: owner.resource, prefix: owner.prefix, namespaced };
}

/** Maximum number of groups to search for a word without a group. */
const MAX_GROUPS = 20;

/** Maximum number of prefixes to search if etcd has no APIServices. */
const MAX_PREFIXES = 100;

/**
 * Finds a resource of an aggregated API server by its plural or singular: below its group, or directly
 * below the root if the server has its own. `definitions` are the names of all definitions.
 */
export async function findDiscoveredResource(
  from: StorageRead,
  word: string,
  definitions: readonly string[],
): Promise<DiscoveredResource | undefined> {
  const readings = parseResourceWord(word).reverse();
  const { name = '', group = '' } = readings[0] ?? {};
  if (group !== '') {
    const groups = readings.map((reading) => reading.group).filter((each) => each.includes('.'));
    return findInGroups(from, name, groups);
  }

  const services = await readNamesBelow(from, API_SERVICES);
  if (services.length === 0) return findByPrefixes(from, name);

  const atRoot = mayBeAtRoot(name) ? await probeResource(from, '', name, name) : undefined;
  const groups = aggregatedGroups(services, definitions).slice(0, MAX_GROUPS);
  return atRoot ?? findInGroups(from, name, groups);
}

async function findInGroups(
  from: StorageRead,
  name: string,
  groups: readonly string[],
): Promise<DiscoveredResource | undefined> {
  for (const group of groups) {
    const first = await firstKeyBelow(from, `${group}/`);
    if (first === undefined) continue;

    // Some aggregated API servers have the group twice in their keys.
    const below = first.startsWith(`${group}/`) ? `${group}/${group}` : group;
    for (const plural of [name, guessPlural(name)]) {
      const found = await probeResource(from, group, plural, `${below}/${plural}`);
      if (found !== undefined) return found;
    }
  }

  return undefined;
}

/**
 * Whether an aggregated resource could be stored under this name directly below the root. False for
 * prefixes of built-in resources, such as `minions`.
 */
function mayBeAtRoot(name: string): boolean {
  return resourceOfOwner(resourceOfPrefix(name))?.custom === true;
}

async function probeResource(
  from: StorageRead,
  group: string,
  resource: string,
  prefix: string,
): Promise<DiscoveredResource | undefined> {
  const key = await firstKeyBelow(from, `${prefix}/`);
  return key === undefined ? undefined : { group, resource, prefix, namespaced: key.includes('/') };
}

/**
 * Finds a resource by its plural or singular among the root's prefixes. This suits an aggregated
 * API server with an etcd of its own, which stores few resources, and no API services.
 */
async function findByPrefixes(
  from: StorageRead,
  name: string,
): Promise<DiscoveredResource | undefined> {
  const { etcd, root, signal } = from;
  const found = await discoverPrefixes(etcd, rootBytes(root), signal, undefined, MAX_PREFIXES);
  const resources = found.prefixes.flatMap((prefix) => toDiscoveredResource(prefix) ?? []);
  const findByPlural = (plural: string) => resources.find(({ resource }) => resource === plural);
  const resource = findByPlural(name) ?? findByPlural(guessPlural(name));
  const mayFollow = found.cut !== undefined && mayBeAtRoot(name);
  return resource ?? (mayFollow ? probeResource(from, '', name, name) : undefined);
}

/** Upstream: `UnsafeGuessKindToResource` in `apimachinery/pkg/api/meta/restmapper.go`. */
function guessPlural(singular: string): string {
  if (singular.endsWith('s')) return `${singular}es`;
  return singular.endsWith('y') ? `${singular.slice(0, -1)}ies` : `${singular}s`;
}

function aggregatedGroups(services: readonly string[], definitions: readonly string[]): string[] {
  const defined = new Set(definitions.map((name) => name.slice(name.indexOf('.') + 1)));
  const groups = new Set(services.map((service) => service.slice(service.indexOf('.') + 1)));
  return [...groups].filter(
    (group) => group.includes('.') && !DOTTED_GROUPS.has(group) && !defined.has(group),
  );
}

/** Those of these custom resources, `PLURAL.GROUP`, that have no CRD although they need one. */
export async function findWithoutCrd(from: StorageRead, names: string[]): Promise<string[]> {
  // etcd loads each definition whose key it lists, so a single resource asks for its own first.
  const [first] = names;
  if (first === undefined || (names.length === 1 && (await hasCrd(from, first)))) return [];

  const defined = await definitionNames(from);
  const lacking = names.filter((name) => !defined.includes(name));
  if (lacking.length === 0) return [];

  // An aggregated API server needs no CRD. If it has an etcd of its own, that has no APIServices.
  const services = await readNamesBelow(from, API_SERVICES);
  if (services.length === 0) return [];

  const aggregated = aggregatedGroups(services, defined);
  return lacking.filter((name) => !aggregated.includes(name.slice(name.indexOf('.') + 1)));
}

/** An empty storage root, and other known roots that have keys. */
export interface EmptyRoot {
  /** The root, without a trailing slash. */
  readonly root: string;
  readonly others: readonly string[];
}

/**
 * Checks whether the storage root is empty, and if so, which other known roots hold keys. Undefined
 * if the root holds keys, which takes one keys-only read of one key.
 */
export async function findEmptyRoot(from: StorageRead): Promise<EmptyRoot | undefined> {
  if ((await firstKeyBelow(from, '')) !== undefined) return undefined;

  const others: string[] = [];
  const root = normalizeRoot(from.root);
  for (const other of KNOWN_ROOTS) {
    if (other === root) continue;

    const key = await firstKeyBelow({ ...from, root: other }, '');
    if (key !== undefined) others.push(other.slice(0, -1));
  }

  return { root: root.replace(/(?<=.)\/$/, ''), others };
}
