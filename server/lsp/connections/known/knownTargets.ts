/** Resolves resource names from what the connection already knows, without asking etcd. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { qualifiedName } from '#common/cluster/groupResource';
import {
  customResource,
  DEFAULT_ROOT,
  findResource,
  type Resource,
} from '#engine/kube/resources/resources';
import type { Crd } from '#engine/lists/targets/crd';
import { mayMatch, matchCrds, definitionName } from '#engine/lists/targets/matchCrds';
import { nearestResources } from '#engine/lists/targets/resolveResource';
import {
  builtInTarget,
  customTarget,
  prefixTarget,
  discoveredTarget,
  type ListTarget,
} from '#engine/lists/targets/target';
import type { OpenConnection } from '../openConnection';

export type KnownTarget =
  | { readonly kind: 'target'; readonly target: ListTarget }
  /** Named like a custom resource, whose definition was not read: scope and fields are unknown. */
  | { readonly kind: 'custom'; readonly path: string; readonly name: string }
  /** `certain`: all stored names are known, and none fits. */
  | {
      readonly kind: 'unknown';
      readonly nearest: () => readonly string[];
      readonly certain: boolean;
    };

/** Resolves a resource name from what is already known, without a request. */
export function knownTarget(word: string, connection: OpenConnection | undefined): KnownTarget {
  const root = connection?.root ?? DEFAULT_ROOT;
  if (isKeyPrefix(word)) return { kind: 'target', target: prefixTarget(word, root) };

  const builtIn = findResource(word);
  if (builtIn !== undefined && !builtIn.resource.custom) {
    const rival =
      mayBeUnserved(word, builtIn.resource, connection) && findCustomRival(word, connection);
    return rival
      ? unreadCustomTarget(rival)
      : { kind: 'target', target: builtInTarget(builtIn, root) };
  }

  const match = knownMatch(word, connection);
  if (match !== undefined) {
    return { kind: 'target', target: customTarget(match.definition, match.version, root) };
  }

  return withoutDefinition(word, builtIn?.resource ?? findByName(word, connection), connection);
}

/** Resolves a resource that was already listed. Undefined if it is unknown, or its definition has not been read. */
export function listedTarget(word: string, connection: OpenConnection): ListTarget | undefined {
  const known = knownTarget(word, connection);
  if (known.kind === 'target') return known.target;

  const definition = known.kind === 'custom' ? connection.definitions.get(known.name) : undefined;
  return definition && customTarget(definition, '', connection.root);
}

const knownMatch = (word: string, connection: OpenConnection | undefined) =>
  connection && matchCrds(word, [...connection.definitions.values()]);

/** The custom resource that a word means in a cluster without the built-in one. */
function findCustomRival(
  word: string,
  connection: OpenConnection | undefined,
): Resource | undefined {
  const match = knownMatch(word, connection);
  if (match === undefined) return findByName(word, connection);
  return findResource(definitionName(match.definition))?.resource;
}

const unreadCustomTarget = (resource: Resource): KnownTarget => ({
  kind: 'custom',
  path: `/${resource.prefix}`,
  name: qualifiedName(resource),
});

/** Whether a name without a group is of an optional built-in resource that the open cluster is not known to serve. */
function mayBeUnserved(
  word: string,
  resource: Resource,
  connection: OpenConnection | undefined,
): boolean {
  const isServed = connection?.servedBuiltIns.has(qualifiedName(resource)) ?? true;
  return resource.optional && !word.includes('.') && !isServed;
}

/** Finds a plural among the names of definitions and stored resources, or any name in discovery. */
function findByName(word: string, connection: OpenConnection | undefined): Resource | undefined {
  const served = matchCrds(word, [...(connection?.source.servedResources?.values() ?? [])]);
  if (served) return findResource(definitionName(served.definition))?.resource;

  const lower = word.toLowerCase();
  const stored = connection?.discoveredResources.keys() ?? [];
  const name = [...(connection?.definitionNames ?? []), ...stored].find(
    (each) => each === lower || each.startsWith(`${lower}.`),
  );
  if (name === undefined) return undefined;
  return findResource(name)?.resource ?? customResource('', name);
}

function withoutDefinition(
  word: string,
  resource: Resource | undefined,
  connection: OpenConnection | undefined,
): KnownTarget {
  const names = connection?.definitionNames;
  if (resource !== undefined) {
    const name = qualifiedName(resource);
    const discovered = connection?.discoveredResources.get(name);
    if (connection !== undefined && discovered !== undefined) {
      return { kind: 'target', target: discoveredTarget(discovered, connection.root) };
    }

    // While the names of the definitions are unknown, assume that this one exists.
    if (names?.has(name) ?? true) return unreadCustomTarget(resource);
  }

  const { definitions } = connection ?? { definitions: new Map<string, Crd>() };
  const known = [...new Set([...(names ?? []), ...definitions.keys()])];

  // The word may be the singular or a short name of a definition that was not read.
  const certain =
    names !== undefined &&
    !connection?.failedGroups.some((group) => mayMatch(word, `.${group}`)) &&
    [...names].every((name) => definitions.has(name) || !mayMatch(word, name));
  return { kind: 'unknown', nearest: () => nearestResources(word, known), certain };
}
