/** How many objects an API server stores of each resource, and how large they are. */
import { qualifiedName } from '#common/cluster/groupResource';
import type { Sample } from '../read/sampleParser';

export interface StoredObjects {
  readonly keys: number;
  /** Undefined where it is not known, as for events and before Kubernetes 1.34. */
  readonly bytes: number | undefined;
  /** The objects' size after decompression; only if a sample had compressed values. */
  readonly inflatedBytes?: number;
}

const OBJECTS = 'apiserver_resource_objects';
const BYTES = 'apiserver_resource_size_estimate_bytes';

/** The second is the name before Kubernetes 1.34; its `resource` has the group too. */
export const STORED_METRICS: readonly string[] = [OBJECTS, 'apiserver_storage_objects', BYTES];

/** Drops the timestamp of object counts and sizes. Since 1.38 it is that of the last count, not of the scrape. */
export const withoutCountTime = (sample: Sample): Sample =>
  sample.name === OBJECTS || sample.name === BYTES ? { ...sample, at: undefined } : sample;

export class StoredCounts {
  private readonly keys = new Map<string, number>();
  private readonly bytes = new Map<string, number>();

  /** Adds a sample. If a resource has several figures, the largest wins. */
  add({ name, labels, value }: Sample): void {
    // -1 stands for a size that the server could not find out.
    if (!(value >= 0 && value < Infinity)) return;

    const resource = labels.get('resource') ?? '';
    const full = qualifiedName({ group: labels.get('group') ?? '', resource });
    const figures = name === BYTES ? this.bytes : this.keys;
    figures.set(full, Math.max(value, figures.get(full) ?? 0));
  }

  /** The stored objects by `PLURAL.GROUP`. */
  result(): Map<string, StoredObjects> {
    return new Map(
      [...this.keys].map(([name, keys]) => [name, { keys, bytes: this.bytes.get(name) }]),
    );
  }
}
