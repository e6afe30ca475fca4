/** Requests for the resources and namespaces that the user can list. */
import { qualifiedName } from '#common/cluster/groupResource';
import { isEtcdError } from '#engine/etcd/errors';
import { BUILT_IN, type Resource } from '#engine/kube/resources/resources';
import type { ResourceNames } from '#engine/sources/source';
import type { ResourceEntry } from '#protocol/model';
import { MAX_CRDS } from '#engine/lists/targets/definitions';
import type { OpenConnection } from '../connections/openConnection';
import { withPartialResults } from '../requests/partialResults';
import type { Router } from '../requests/router';
import type { Notify } from '../requests/services';

export function registerResources(router: Router, notify: Notify): void {
  router.handle('etcdList/resources', async (_, { signal, connection }) => {
    if (connection === undefined) return BUILT_IN.map((resource) => builtInEntry(resource, false));

    const names = await withPartialResults(
      (soFar: ResourceNames) => notify('etcdList/resourcesSoFar', toEntries(connection, soFar)),
      (onPartial) => readNames(connection, AbortSignal.any([signal, connection.closed]), onPartial),
    );
    return toEntries(connection, names);
  });
  router.handle('etcdList/namespaces', (_, { signal, connection }) =>
    connection.automatic.namespaces(signal),
  );
}

/**
 * Reads which resources the source has. Reads keys only: definitions are large, and one is read when
 * its resource is listed.
 */
async function readNames(
  connection: OpenConnection,
  signal: AbortSignal,
  onPartial: (soFar: ResourceNames) => void,
): Promise<ResourceNames> {
  // The built-in names need no read.
  const builtIn: ResourceNames = { stored: new Set(), others: new Map() };
  onPartial(builtIn);
  const { automatic: source } = connection;
  if (!source.resourceNames) {
    const served = await readDefinitionNames(connection, signal);
    return { ...builtIn, others: new Map(served.map((name) => [name, undefined])) };
  }

  const names = await source.resourceNames(signal, onPartial).catch((error: unknown) => {
    if (!isEtcdError(error, 'permissionDenied')) throw error;
  });
  if (!names) return builtIn;

  await readDefinitionNames(connection, signal);
  const defined = connection.definitionNames;

  // Only the complete names of the definitions can show that a stored resource has none.
  connection.discoveredResources = new Map(
    defined &&
      [...names.others].flatMap(([name, found]) =>
        found && !defined.has(name) ? [[name, found]] : [],
      ),
  );
  return names;
}

const toEntries = (
  connection: OpenConnection,
  { stored, others }: ResourceNames,
): ResourceEntry[] => [
  ...BUILT_IN.map((resource) => builtInEntry(resource, stored.has(qualifiedName(resource)))).filter(
    ({ name }) => !connection.source.unservedBuiltIns?.has(name),
  ),
  ...[...others.keys()].map((name) => customEntry(connection, name)),
];

/** Reads up to 2,000 CustomResourceDefinition names. The connection keeps them only if there are fewer. */
export async function readDefinitionNames(
  connection: OpenConnection,
  signal: AbortSignal,
): Promise<string[]> {
  const failed: string[] = [];
  const names = await connection.automatic.definitionNames(signal, (group) => failed.push(group));
  connection.failedGroups = failed;
  connection.definitionNames = names.length < MAX_CRDS ? new Set(names) : undefined;
  connection.definitionNamesReadAt = connection.clock.monotonic();
  return names;
}

function builtInEntry(resource: Resource, stored: boolean): ResourceEntry {
  const { kind, shortNames, namespaced = true } = resource;
  return { name: qualifiedName(resource), kind, shortNames, namespaced, stored };
}

/** A custom resource's entry in the list of resources. Kind and scope come from its definition or from discovery. */
function customEntry(connection: OpenConnection, name: string): ResourceEntry {
  const known = connection.definitions.get(name) ?? connection.source.servedResources?.get(name);
  const { kind = '', shortNames = [], namespaced } = known ?? {};
  const byKeys = connection.discoveredResources.get(name)?.namespaced;
  return { name, kind, shortNames, namespaced: namespaced ?? byKeys ?? true, stored: true };
}
