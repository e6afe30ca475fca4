/** The true counts and sizes, which the model gets as its input. */
import { waitFor } from '#test/waitFor';
import { RESOURCES, requestPath, type Client, type Resource } from '../../generate/drill/clients';
import type { Census } from '../../generate/drill/measurements';
import type { ControlPlane } from './controlPlane';
import { labelOf, scrapeApiServer, type Counters } from './counters';

export interface Stored {
  readonly keys: readonly string[];
  readonly bytes: number;
}

export type StoredResources = ReadonlyMap<Resource, Stored>;

async function readStored({ etcd }: ControlPlane, resource: Resource): Promise<Stored> {
  const values = await etcd.getAll().prefix(`/registry/${resource}/`).buffers();
  const bytes = Object.values(values).reduce((sum, value) => sum + value.length, 0);
  return { keys: Object.keys(values), bytes };
}

/** Whether the figures that the server estimates seats from are up to date. */
function serverKnows(counters: Counters, resource: Resource, { keys, bytes }: Stored): boolean {
  // From 1.34, and only for resources with a watch cache: the count times the average size, rounded down.
  const size = counters.sum('apiserver_resource_size_estimate_bytes', labelOf(resource));
  return (
    counters.storedObjects(resource) === keys.length &&
    (size <= 0 || size === keys.length * Math.floor(bytes / keys.length))
  );
}

export const countWrites = (counters: Counters): number =>
  RESOURCES.reduce((sum, resource) => sum + counters.writes(resource), 0);

/**
 * Waits until the server's object counts match etcd. Returns the stored objects, and a scrape taken
 * before reading them.
 */
export function waitUntilCounted(
  plane: ControlPlane,
): Promise<{ stored: StoredResources; counters: Counters }> {
  const look = async () => {
    const counters = await scrapeApiServer(plane);
    const stored = new Map<Resource, Stored>();
    for (const resource of RESOURCES) {
      const found = await readStored(plane, resource);
      if (!serverKnows(counters, resource, found)) return undefined;
      stored.set(resource, found);
    }
    return { stored, counters };
  };
  return waitFor(look, { timeoutMs: 300_000, intervalMs: 1500, what: 'current object counts' });
}

async function countMatches({ api }: ControlPlane, client: Client): Promise<number | undefined> {
  const selectors = Object.entries(client.query ?? {}).filter(([key]) => key.endsWith('Selector'));
  if (selectors.length === 0) return undefined;
  const path = requestPath({ ...client, habit: 'walk', query: Object.fromEntries(selectors) });
  return (JSON.parse((await api.get(path)).text) as { items: unknown[] }).items.length;
}

export async function takeCensus(
  plane: ControlPlane,
  stored: StoredResources,
  client: Client,
): Promise<Census> {
  const { resource, namespace } = client;
  const { keys, bytes } = stored.get(resource)!;
  const prefix = `/registry/${resource}/${namespace === undefined ? '' : `${namespace}/`}`;
  const inScope = keys.filter((key) => key.startsWith(prefix)).length;
  const matches = (await countMatches(plane, client)) ?? inScope;
  const keyBytes = keys.join('').length;
  return { objects: keys.length, keyBytes, valueBytes: bytes, inScope, matches };
}
