/** Finds out what takes the space in an etcd: its resources, and the data files of its members. */
import { prefixEnd, startsWithBytes, utf8, utf8Lossy } from '#common/cluster/bytes';
import { qualifiedName } from '#common/cluster/groupResource';
import { isEtcdError } from '#engine/etcd/errors';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { resourceOfOwner, resourceOfPrefix, rootBytes } from '#engine/kube/resources/resources';
import {
  discoverPrefixes,
  rangeOfPrefix,
  type FoundPrefixes,
  type StoredPrefix,
} from '#engine/lists/targets/discover';
import {
  spaceInUse,
  totalOf,
  type DatabaseUsage,
  type MeasuredUsage,
  type ResourceUsage,
  type Usage,
} from '#protocol/reports/etcdUsage';
import { readAhead } from './readAhead';
import { chooseBudget, SPARING } from './readBudget';
import {
  isTooLarge,
  readMeasuredPages,
  readSizes,
  type MeasuredRange,
  type RangeVisitor,
  type ReadBudget,
} from './readSizes';
import { isTransient } from '#engine/store/watch/watchErrors';
import { CountingReader, PinnedReader } from './readers';

export interface UsageOptions {
  readonly etcd: EtcdReader;
  readonly root: string;
  readonly signal: AbortSignal;
  readonly isExact: boolean;
  /** A bound for all that the report of one resource reads. */
  readonly maxBytes?: number | undefined;
  /** Called with the resource that is measured, the keys read of it, and the bytes read in all. */
  readonly onProgress: (resource: string, keys: number, readBytes: number) => void;
  /** Called before each resource is read. The result sees its keys and values. */
  readonly visit?: () => RangeVisitor;
  /** Returns the start of the resource's keys that are measured, or undefined to skip it. */
  readonly narrow?: (resource: VisitedResource) => string | undefined;
  /** Only keys with this prefix are read. */
  readonly within?: Uint8Array | undefined;
}

export type VisitedResource = Pick<ResourceUsage, 'resource' | 'prefix' | 'namespaced'>;

const NO_VISITOR: RangeVisitor = { onKey: () => undefined, onValue: () => undefined };

/** Measures each resource's size. Reads every key below the root once, at one revision. Throws `EtcdError`. */
export async function measureUsage(options: UsageOptions): Promise<MeasuredUsage> {
  const { signal, isExact } = options;
  const { databases, silent, isStatusDenied } = await databasesOf(options.etcd, signal);
  const counting = new CountingReader(options.etcd);
  const etcd = new PinnedReader(counting);
  const { prefixes, cut } = await findPrefixes({ ...options, etcd });
  const parts = prefixes.flatMap((stored) => selectPart({ ...options, etcd }, stored) ?? []);
  const nextBudget = (): ReadBudget | undefined =>
    isExact ? undefined : chooseBudget(databases, counting.cost.bytes, options.maxBytes);
  const first = nextBudget();
  const pages = readAhead(
    parts.map(({ range }) => readMeasuredPages(range, first)),
    // A resource's budget is chosen in its turn, and may then be the smallest.
    (page, readBytes) => first !== undefined && isTooLarge(page, readBytes, SPARING),
  );
  const measured: ResourceUsage[] = [];
  for (const [i, { range, ...visited }] of parts.entries()) {
    const visitor = options.visit?.() ?? NO_VISITOR;
    const onProgress = (keys: number): void =>
      options.onProgress(visited.resource, keys, counting.cost.bytes);
    onProgress(0);
    const sizes = await readSizes({ ...range, visitor, onProgress }, nextBudget(), pages[i]);
    measured.push({ ...visited, ...sizes });
  }

  const resources = fitIntoSpace(measured, databases).sort((a, b) => b.bytes - a.bytes);
  const total = totalOf(resources);

  // To count all keys, kine would send all of its values in one reply.
  const keys = options.etcd.isKine === true ? 0 : await allKeys(etcd, signal);
  return {
    isExact: total.marginBytes === 0,
    cut,
    isMixed: etcd.isMixed,
    total,
    resources,
    otherKeys: Math.max(0, (keys ?? 0) - total.keys - (cut?.keys ?? 0)),
    isUncounted: keys === undefined,
    databases,
    silent,
    ...(isStatusDenied && { isStatusDenied }),
    cost: counting.cost,
  };
}

type PinnedOptions = Omit<UsageOptions, 'etcd'> & Pick<MeasuredRange, 'etcd'>;

async function findPrefixes({ etcd, root, signal, within }: PinnedOptions): Promise<FoundPrefixes> {
  if (within && !startsWithBytes(within, rootBytes(root))) return { prefixes: [], cut: undefined };
  return discoverPrefixes(etcd, rootBytes(root), signal, undefined, undefined, within);
}

interface SelectedPart extends VisitedResource {
  readonly range: Omit<MeasuredRange, 'visitor' | 'onProgress'>;
}

function selectPart(
  { etcd, root, signal, narrow }: PinnedOptions,
  stored: StoredPrefix,
): SelectedPart | undefined {
  const { key: start, rangeEnd: end } = rangeOfPrefix(rootBytes(root), stored);
  const prefix = utf8Lossy(start);
  const known = resourceOfOwner(resourceOfPrefix(utf8Lossy(stored.prefix)));
  const resource = known === undefined || stored.isKey ? prefix : qualifiedName(known);
  const namespaced = !stored.isKey && (known?.namespaced ?? stored.namespaced);
  const part = narrow ? narrow({ resource, prefix, namespaced }) : prefix;
  if (part === undefined) return undefined;

  const keys = part === prefix ? { start, end, namespaced } : keysBelow(utf8(part));
  return { resource, prefix, namespaced, range: { ...keys, etcd, signal } };
}

const keysBelow = (start: Uint8Array) => ({ start, end: prefixEnd(start), namespaced: false });

/** Counts every key of the etcd; 0 where the user may not read them all, and undefined if the read fails. */
async function allKeys(etcd: PinnedReader, signal: AbortSignal): Promise<number | undefined> {
  const first = Uint8Array.of(0);
  try {
    const range = { key: first, rangeEnd: first, countOnly: true };
    return Number((await etcd.range(range, { signal })).count);
  } catch (error) {
    if (signal.aborted || !isEtcdError(error)) throw error;
    return isTransient(error) ? undefined : 0;
  }
}

async function databasesOf(
  etcd: EtcdReader,
  signal: AbortSignal,
): Promise<Pick<MeasuredUsage, 'databases' | 'silent' | 'isStatusDenied'>> {
  const databases: DatabaseUsage[] = [];
  const silent: string[] = [];
  let isStatusDenied = false;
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
      isStatusDenied ||= error.code === 'permissionDenied';
    }
  }

  return { databases, silent, isStatusDenied };
}

/** Scales down estimates, and margins, that are larger than the space in use. Exact sizes stay. */
export function fitIntoSpace(
  resources: readonly ResourceUsage[],
  databases: readonly DatabaseUsage[],
): ResourceUsage[] {
  const inUse = spaceInUse(databases);
  const excess = sumBytes(resources) - inUse;
  const sampled = resources.reduce((sum, resource) => sum + sampledBytes(resource), 0);

  // Such an excess means that the space in use is unknown, or out of date.
  if (excess >= sampled) return [...resources];

  const shrink = <T extends Usage>(usage: T, cut: number): T => {
    const bytes = usage.bytes - cut;
    const marginBytes = Math.min(usage.marginBytes + cut, Math.max(bytes, inUse - bytes));
    return { ...usage, bytes, marginBytes };
  };

  const cutOf = (bytes: number): number => (excess > 0 ? Math.ceil((bytes * excess) / sampled) : 0);
  return resources.map((resource) => ({
    ...shrink(resource, cutOf(sampledBytes(resource))),
    namespaces: resource.namespaces
      .map((one) => (one.marginBytes === 0 ? one : shrink(one, cutOf(one.bytes))))
      .toSorted((a, b) => b.bytes - a.bytes),
  }));
}

function sampledBytes({ bytes, marginBytes, namespaces }: ResourceUsage): number {
  if (marginBytes === 0) return 0;
  return bytes - sumBytes(namespaces.filter((one) => one.marginBytes === 0));
}

const sumBytes = (usages: readonly Usage[]): number =>
  usages.reduce((sum, { bytes }) => sum + bytes, 0);
