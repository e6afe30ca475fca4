/** What counts of stored objects say about the range of one request. */
import { exactly, type Figure } from '#common/text/estimatedFigure';
import type { StoredObjects } from '#engine/scrape/storage/storedCounts';
import type { KnownObjects } from './model';

/** Stored objects by `PLURAL.GROUP`, and by `PLURAL.GROUP/NAMESPACE` for a counted namespace. */
export type ObjectCounts = ReadonlyMap<string, StoredObjects>;

/**
 * Picks the counts and mean sizes for one list's estimate. An empty `namespace` means all namespaces.
 * Namespaces differ too much for a mean, so one that was not counted has neither a count nor a size.
 */
export function knownFromCounts(
  counts: ObjectCounts,
  resource: string,
  namespace: string,
): KnownObjects {
  const all = counts.get(resource);
  const range = namespace === '' ? all : counts.get(`${resource}/${namespace}`);
  return {
    keys: range?.keys,
    bytesPerKey: meanSize(range),
    inflatedBytesPerKey: meanSize(range, 'inflatedBytes'),
    resourceKeys: all?.keys,
    resourceBytesPerKey: meanSize(all),
    nodes: counts.get('nodes')?.keys,
  };
}

function meanSize(
  objects: StoredObjects | undefined,
  size: 'bytes' | 'inflatedBytes' = 'bytes',
): Figure | undefined {
  if (objects?.[size] === undefined || objects.keys === 0) return undefined;
  return exactly(objects[size] / objects.keys);
}
