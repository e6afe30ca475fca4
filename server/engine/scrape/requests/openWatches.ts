/** Reads open watches from a gauge: the request counters have a watch only once it ends. */
import { qualifiedName } from '#common/cluster/groupResource';
import { OPEN_REQUESTS, resourceOfLabels } from '../names/families';
import { isOneStart } from '../increases';
import { samplesNamed, type ServerScrape } from '../model';

/** Counts the open watches by `PLURAL.GROUP`. */
export function openWatches(servers: readonly ServerScrape[]): Map<string, number> {
  const open = new Map<string, number>();
  for (const { labels, value } of samplesNamed(servers, OPEN_REQUESTS)) {
    if (labels.get('verb') !== 'WATCH') continue;

    const resource = qualifiedName(resourceOfLabels(labels));
    open.set(resource, (open.get(resource) ?? 0) + value);
  }

  return open;
}

/** Looks up the open watches of a resource. They are unknown if the servers' gauge has no watch at all. */
export function openWatchesOf(
  servers: readonly ServerScrape[],
): (resource: string) => number | undefined {
  const open = openWatches(servers);
  return (resource) => (open.size > 0 ? (open.get(resource) ?? 0) : undefined);
}

/** How many more watches are open than in the same processes' older scrapes, by `PLURAL.GROUP`. */
export function addedWatches(
  servers: readonly ServerScrape[],
  older: readonly ServerScrape[],
): Map<string, number> {
  const added = new Map<string, number>();
  const add = (server: ServerScrape, sign: number): void => {
    for (const [resource, count] of openWatches([server])) {
      added.set(resource, (added.get(resource) ?? 0) + sign * count);
    }
  };

  const comparable = older.filter((server) => samplesNamed([server], OPEN_REQUESTS).length > 0);
  for (const server of servers) {
    const same = comparable.filter((other) => isOneStart(other, server) === true);
    const before = same.length === 1 ? same[0] : same.find(({ name }) => name === server.name);
    if (before === undefined) continue;

    add(server, 1);
    add(before, -1);
  }

  return new Map([...added].filter(([, count]) => count > 0 && Number.isFinite(count)));
}
