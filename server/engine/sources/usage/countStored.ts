/** Counts what is stored of some resources, and looks at a few objects of each for their size. */
import { prefixEnd, utf8 } from '#common/cluster/bytes';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { readIfPossible, type EncryptedStorage } from '#engine/kube/encryption/encryption';
import { customResource, findResource } from '#engine/kube/resources/resources';
import type { StoredObjects } from '#engine/scrape/storage/storedCounts';
import type { SampleShape } from '#engine/samples/sampleRange';
import { sampleSize } from './sampleSize';

const PER_RESOURCE: Partial<SampleShape> = { objects: 60, places: 9, probes: 12 };
const PER_NAMESPACE: Partial<SampleShape> = { objects: 8, places: 4, probes: 6 };

/**
 * Counts each resource's objects, and estimates their bytes from a few of them. `names` are like
 * `deployments.apps`, or `pods/web` for a namespace.
 */
export async function countStored(
  etcd: Pick<EtcdReader, 'range' | 'byteBudget' | 'safePages'>,
  storage: EncryptedStorage,
  names: Iterable<string>,
  signal: AbortSignal,
): Promise<Map<string, StoredObjects>> {
  const stored = new Map<string, StoredObjects>();
  for (const name of names) {
    const [resource = '', ...namespace] = name.split('/');
    const prefix = prefixOf(resource);
    if (prefix === undefined) continue;

    const key = utf8([storage.root, prefix, ...namespace, ''].join('/'));
    const range = { etcd, start: key, end: prefixEnd(key), signal };
    let [sampled, added] = [0, 0];
    const { keys, bytes } = await sampleSize({
      ...range,
      sample: namespace.length > 0 ? PER_NAMESPACE : PER_RESOURCE,
      onValue: (kv) => {
        sampled++;
        added += Math.max(0, readIfPossible(storage, kv.value, kv.key).length - kv.value.length);
      },
    });
    const inflated = added > 0 && { inflatedBytes: bytes + Math.round((added / sampled) * keys) };
    stored.set(name, { keys, bytes, ...inflated });
  }

  return stored;
}

function prefixOf(name: string): string | undefined {
  const [plural = '', ...group] = name.split('.');
  const resource = findResource(name)?.resource ?? customResource(group.join('.'), plural);
  return resource?.prefix;
}
