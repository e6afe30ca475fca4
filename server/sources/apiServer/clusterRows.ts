/** Ranks resources by the sizes and counts in an API server's metrics. */
import type { StoredObjects } from '../../metrics/storedObjects';

export interface ClusterRow extends StoredObjects {
  readonly resource: string;
}

/** Largest first. Resources of unknown size come last, the one with most objects first. */
export function clusterRows(stored: ReadonlyMap<string, StoredObjects>): ClusterRow[] {
  return [...stored]
    .map(([resource, objects]) => ({ resource, ...objects }))
    .toSorted((a, b) => (b.bytes ?? -1) - (a.bytes ?? -1) || b.keys - a.keys);
}
