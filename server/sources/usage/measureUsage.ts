/** Finds out what takes the space in an etcd: its resources, and the data files of its members. */
import { concatBytes, utf8, utf8Lossy } from '../../common/bytes';
import { qualifiedName } from '../../common/groupResource';
import { isEtcdError } from '../../etcd/errors';
import type { EtcdReader } from '../../etcd/interfaces';
import { resourceOfOwner, resourceOfPrefix, rootBytes } from '../../kube/resources/resources';
import { discoverPrefixes, rangeOfPrefix, type StoredPrefix } from '../../lists/targets/discover';
import { totalOf, type DatabaseUsage, type ResourceUsage, type UsageReport } from './model';
import { readSizes } from './readSizes';
import { CountingReader } from './countingReader';
import { estimateSize } from './estimateSize';

export interface UsageOptions {
  readonly etcd: EtcdReader;
  readonly root: string;
  readonly signal: AbortSignal;
  /** Read all values instead of samples. */
  readonly isExact: boolean;
  /** Called with the resource that is measured, and the keys that were read of it. */
  readonly onProgress: (resource: string, keys: number) => void;
}

/** Throws `EtcdError`. */
export async function measureUsage(options: UsageOptions): Promise<UsageReport> {
  const { root, signal, isExact } = options;
  const etcd = new CountingReader(options.etcd);
  const { prefixes } = await discoverPrefixes(etcd, rootBytes(root), signal);
  const resources: ResourceUsage[] = [];
  for (const prefix of prefixes) resources.push(await usageOf({ ...options, etcd }, prefix));
  resources.sort((a, b) => b.bytes - a.bytes);
  const total = totalOf(resources);
  return {
    isExact: isExact || resources.every(({ marginBytes }) => marginBytes === 0),
    total,
    resources,
    otherKeys: Math.max(0, (await allKeys(etcd, signal)) - total.keys),
    ...(await databasesOf(options.etcd, signal)),
    cost: etcd.cost,
  };
}

type Measuring = Omit<UsageOptions, 'etcd'> & { readonly etcd: CountingReader };

async function usageOf(options: Measuring, stored: StoredPrefix): Promise<ResourceUsage> {
  const { etcd, root, signal, isExact, onProgress } = options;
  const { key: start, rangeEnd } = rangeOfPrefix(rootBytes(root), stored);
  const prefix = utf8Lossy(start);
  const known = resourceOfOwner(resourceOfPrefix(utf8Lossy(stored.prefix)));
  const resource = known === undefined || stored.isKey ? prefix : qualifiedName(known);
  const end = rangeEnd ?? concatBytes(start, utf8('\0'));
  const namespaced = !stored.isKey && (known?.namespaced ?? stored.namespaced);
  const range = { etcd, start, end, namespaced, signal };
  onProgress(resource, 0);
  let keys = 0;
  const size = isExact
    ? await readSizes(range, (read) => {
        onProgress(resource, (keys += read));
      })
    : await estimateSize(range);
  const { keys: count, bytes, marginBytes, largestBytes, namespaces } = size;
  const measured = { keys: count, bytes, marginBytes, largestBytes, namespaces };
  return { resource, prefix, namespaced, ...measured };
}

/** Counts every key of the etcd; 0 where the user may not read them all. */
async function allKeys(etcd: CountingReader, signal: AbortSignal): Promise<number> {
  const first = Uint8Array.of(0);
  try {
    const range = { key: first, rangeEnd: first, countOnly: true };
    return Number((await etcd.range(range, { signal })).count);
  } catch (error) {
    if (signal.aborted || !isEtcdError(error)) throw error;
    return 0;
  }
}

async function databasesOf(
  etcd: EtcdReader,
  signal: AbortSignal,
): Promise<Pick<UsageReport, 'databases' | 'silent'>> {
  const databases: DatabaseUsage[] = [];
  const silent: string[] = [];
  for (const endpoint of etcd.endpoints) {
    try {
      const status = await etcd.status(endpoint, { signal });
      databases.push({
        endpoint,
        sizeBytes: Number(status.dbSizeBytes),
        inUseBytes: Number(status.dbSizeInUseBytes),
        quotaBytes: status.quotaBytes === 0n ? undefined : Number(status.quotaBytes),
        oldBytes: status.oldBytes,
      });
    } catch (error) {
      if (signal.aborted || !isEtcdError(error)) throw error;
      silent.push(endpoint);
    }
  }
  return { databases, silent };
}
