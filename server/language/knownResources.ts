/** Combines the custom resources that files define with those of the connection. */
import type { KnownCustomResource } from './query/options';

export const HAS_DEFINITION = /\bkind["']?[ \t]*:[ \t]*["']?CustomResourceDefinition\b/;

/** Only documents with a field selector need definitions. */
export const HAS_FIELD_SELECTOR = /field[-_]?selector/i;

const nameOf = ({ plural, group }: KnownCustomResource): string => `${plural}.${group}`;

/** Files may hold several releases of a definition. A field is selectable if any of them lists it. */
export function mergeDefinitions(all: readonly KnownCustomResource[]): KnownCustomResource[] {
  const byName = new Map<string, KnownCustomResource>();
  for (const resource of all) {
    const first = byName.get(nameOf(resource)) ?? resource;
    byName.set(nameOf(resource), {
      ...first,
      otherNames: union(first.otherNames, resource.otherNames),
      selectablePaths: union(first.selectablePaths, resource.selectablePaths),
    });
  }
  return [...byName.values()];
}

function union(a: readonly string[] = [], b: readonly string[] = []): string[] {
  return [...new Set([...a, ...b])];
}

/** A definition that was read from etcd overrides the workspace's. */
export function withWorkspaceResources(
  stored: readonly KnownCustomResource[],
  workspace: readonly KnownCustomResource[],
): readonly KnownCustomResource[] {
  if (workspace.length === 0) return stored;
  const byName = new Map(stored.map((resource) => [nameOf(resource), resource]));
  for (const resource of workspace) {
    const name = nameOf(resource);
    if (byName.get(name)?.selectablePaths === undefined) byName.set(name, resource);
  }
  return [...byName.values()];
}
