/** Estimates what a list reads up to its end. The first objects say nothing of the others, so it looks at several places. */
import { concatBytes, prefixEnd, prefixStart, utf8 } from '#common/cluster/bytes';
import { sum } from '#common/collections/sum';
import { sideBySide } from '#common/time/sideBySide';
import { isEtcdError, undefinedIfDenied } from '#engine/etcd/errors';
import type { EtcdReader, KeyValue } from '#engine/etcd/interfaces';
import { nextOptions, withLimit, type ListPage, type PageStore } from '#engine/lists/pages';
import type { PreparedList } from '#engine/lists/prepare';
import { findNamespaceRanges } from '#engine/lists/targets/namespaceRanges';
import type { StoredValue } from '#engine/lists/targets/target';
import { findSplitKeys, type Ranker } from '#engine/samples/samplePlaces';
import type { SampleShape } from '#engine/samples/sampleRange';
import { isStoreError } from '#engine/store/errors';
import { decodeIfValid, encodeContinue } from '#engine/store/tokens/continueToken';
import { MAX_LIGHT_BYTES, MAX_LIGHT_OBJECTS } from '#protocol/queries/unlimited';
import { ClusterError } from './apiServer/client/errors';
import { sampleSize } from './usage/sampleSize';

export interface ListSize {
  readonly keys: number;
  readonly bytes: number;
}

const SPREAD: Partial<SampleShape> = { objects: 32, places: 9, probes: 12 };
const FIRST_KEYS: Partial<SampleShape> = { objects: 8, places: 1, probes: 0 };
const FEW_PLACES: Partial<SampleShape> = { objects: 4, places: 3, probes: 6 };
/** The sample before a read without a limit starts no request beyond this. */
const MAX_SAMPLE_BYTES = 2e6;

interface StoredRange {
  readonly etcd: EtcdReader;
  readonly keyPrefix: Uint8Array;
  /** Where the list begins; empty for its first key. */
  readonly continueToken: string;
  readonly signal: AbortSignal;
  readonly onValue?: (kv: KeyValue) => void;
}

const startOf = ({ keyPrefix, continueToken }: StoredRange): Uint8Array =>
  decodeIfValid(continueToken, keyPrefix)?.key ?? prefixStart(keyPrefix);

/** Samples a range in etcd. Throws `EtcdError`. */
export async function storedListSize(list: StoredRange, sample = SPREAD): Promise<ListSize> {
  const range = { ...list, start: startOf(list), end: prefixEnd(list.keyPrefix) };
  return sampleSize({ ...range, sample }).catch((error: unknown) => {
    if (!isEtcdError(error, 'replyTooLarge')) throw error;

    // A small byte budget still has room for single objects.
    return sampleSize({ ...range, sample: { ...sample, objects: 1 } });
  });
}

/** Like `storedListSize`, but reads only the first keys if the whole database is a light read. */
export async function roughListSize(list: StoredRange): Promise<ListSize> {
  return sizeWithin(await readSizeInUse(list), list);
}

/**
 * Measures a read without a limit, at little cost. A range of up to `MAX_LIGHT_OBJECTS` keys gets no
 * sample, and 0 bytes. `inUse` is the size of all of etcd, or Infinity if unknown.
 */
export async function unlimitedListSize(
  list: StoredRange,
): Promise<ListSize & { readonly inUse: number }> {
  const { etcd, keyPrefix, signal } = list;
  const counting = { key: startOf(list), rangeEnd: prefixEnd(keyPrefix), countOnly: true };
  const [{ count }, inUse] = await Promise.all([
    etcd.range(counting, { signal }),
    readSizeInUse(list),
  ]);
  if (count <= MAX_LIGHT_OBJECTS) return { keys: Number(count), bytes: 0, inUse };

  return {
    ...(await sizeWithin(inUse, list, { firstPage: 1, maxBytes: MAX_SAMPLE_BYTES })),
    inUse,
  };
}

/** Measures one namespace below the storage root, whose list reads only that namespace's ranges. */
export async function namespaceListSize(list: StoredRange, namespace: string): Promise<ListSize> {
  const { spans } = await findNamespaceRanges(list, list.keyPrefix, namespace);
  const sample = { ...FEW_PLACES, firstPage: 1, maxBytes: MAX_SAMPLE_BYTES };
  const sizes = await sideBySide(spans, (span) => sampleSize({ ...list, ...span, sample }));
  return { keys: sum(sizes.map(({ keys }) => keys)), bytes: sum(sizes.map(({ bytes }) => bytes)) };
}

async function readSizeInUse({ etcd, signal }: StoredRange): Promise<number> {
  const status = await etcd.status(etcd.currentEndpoint, { signal }).catch(undefinedIfDenied);

  // kine reports no size in use.
  return Number(status?.dbSizeInUseBytes ?? 0) || Infinity;
}

async function sizeWithin(
  inUse: number,
  list: StoredRange,
  bounds?: Partial<SampleShape>,
): Promise<ListSize> {
  const isLight = inUse <= Math.min(MAX_LIGHT_BYTES, list.etcd.byteBudget);
  const { keys, bytes } = await storedListSize(list, {
    ...(isLight ? FIRST_KEYS : SPREAD),
    ...bounds,
  });
  return { keys, bytes: isLight ? Math.min(bytes, inUse) : bytes };
}

/** Of a server that does not count, we read this many objects. A list that ends there needs no count. */
const UNCOUNTED_OBJECTS = 10;
const SERVED_PLACES = { places: 4, reads: 8 };
/** In a continue token, it asks for the latest revision. */
const LATEST_REVISION = -1n;

interface SizeAt {
  /** The number of objects before this one. */
  readonly rank: number;
  readonly bytes: number;
}

export interface ServedSize extends ListSize {
  /** False if the server does not say how many objects follow. `keys` is then those that were read. */
  readonly isCounted: boolean;
}

/**
 * Samples a list without selectors through an API server: its first object, and single ones from
 * other places if it has more than `maxUnsampled`. Throws what the first request fails with.
 */
export async function servedListSize(
  store: PageStore<StoredValue>,
  { options, keyPrefix }: PreparedList,
  continueToken: string,
  maxUnsampled: number,
): Promise<ServedSize> {
  const readFrom = (key: Uint8Array | undefined, limit: number) => {
    const token = key ? encodeContinue(key, keyPrefix, LATEST_REVISION) : '';
    return store.getList(withLimit(nextOptions(options, token), limit));
  };

  const start = decodeIfValid(continueToken, keyPrefix)?.key;
  let page = await readFrom(start, 1);
  if (!hasCount(page)) page = await readFrom(start, UNCOUNTED_OBJECTS);

  const keys = page.items.length + Number(page.remainingItemCount ?? 0);
  const sizes = page.items.map(({ size }, rank): SizeAt => ({ rank, bytes: size }));
  const findNext: Ranker = async (key) => {
    if (sum(sizes.map(({ bytes }) => bytes)) >= MAX_SAMPLE_BYTES) return undefined;

    const { items, remainingItemCount } = await readFrom(asCleanPath(key), 1);
    const [item] = items;
    if (item === undefined) return undefined;

    const rank = Math.max(0, keys - 1 - Number(remainingItemCount ?? 0));
    sizes.push({ rank, bytes: item.size });
    return { key: item.key, rank };
  };

  const first = page.items[0]?.key;
  const mayBeLarge = keys > maxUnsampled && keys > sizes.length;
  if (first && mayBeLarge) {
    const range = { first, end: prefixEnd(keyPrefix), total: keys };
    await findSplitKeys({ ...range, ...SERVED_PLACES }, findNext).catch(ignoreRefusedToken);
  }

  return { keys, bytes: Math.round(totalBytes(sizes, keys)), isCounted: hasCount(page) };
}

const hasCount = ({ continueToken, remainingItemCount }: ListPage<StoredValue>): boolean =>
  continueToken === '' || remainingItemCount !== null;

/** A server refuses a token whose key ends in a slash or a dot, so this gives the next key that does not. */
function asCleanPath(key: Uint8Array): Uint8Array {
  const isUnclean = utf8('/.').includes(key.at(-1) ?? 0);
  return isUnclean ? concatBytes(key.subarray(0, -1), utf8('0')) : key;
}

/** A server that is not backed by etcd takes only its own tokens. The first objects must then do. */
function ignoreRefusedToken(error: unknown): void {
  const isRefused = isStoreError(error, 'badRequest') || error instanceof ClusterError;
  if (!isRefused) throw error;
}

/** Each object that was read stands for those up to the next one. */
function totalBytes(sizes: readonly SizeAt[], keys: number): number {
  const sorted = sizes.toSorted((a, b) => a.rank - b.rank);
  return sum(sorted.map(({ rank, bytes }, i) => ((sorted[i + 1]?.rank ?? keys) - rank) * bytes));
}
