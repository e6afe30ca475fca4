/**
 * Protects etcd and this process from one huge reply. Without a stream, a list without a limit
 * arrives in a single reply, so this counts the keys and samples their size first.
 */
import { prefixEnd, prefixStart } from '#common/cluster/bytes';
import type { RangeReply } from '#engine/etcd/interfaces';
import type { ReadContext, ReadRange } from './chunks';
import { StoreError } from '../errors';
import type { RangeMeasure } from '../interfaces';
import { smallerLimit } from './pageChecks';
import { listReadError } from './readErrors';
import { readAndRecord, type RangeContext } from './recordedRange';

/** A range with at most this many keys is read without a size estimate. */
const MAX_SAMPLE_KEYS = 100n;

/** Estimates the size of a reply with `count` keys from the mean size in a sample. */
function estimatedBytes(sample: Pick<RangeReply, 'bytes' | 'kvs'>, count: bigint): number {
  return Math.round((sample.bytes / Math.max(1, sample.kvs.length)) * Number(count));
}

interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly revision?: bigint;
}

const asSample = (context: RangeContext): RangeContext => ({ ...context, sample: true });

/** Reads the first 100 keys of a range, or fewer if they exceed the byte budget. */
export async function readSample(
  context: RangeContext,
  range: KeyRange,
  limit = MAX_SAMPLE_KEYS,
): Promise<RangeReply> {
  try {
    return await readAndRecord(asSample(context), 'list', { ...range, limit });
  } catch (error) {
    const smaller = smallerLimit(error, limit);
    if (smaller === undefined) throw error;
    return readSample(context, range, smaller);
  }
}

/** Counts a range's keys, and estimates its bytes from a sample. A small range gets no sample, and 0 bytes. */
async function measure(context: ReadContext, range: ReadRange): Promise<RangeMeasure> {
  const { keyPrefix } = context;
  const { revision, continueKey } = range;
  const read = {
    key: continueKey ?? prefixStart(keyPrefix),
    rangeEnd: range.end ?? prefixEnd(keyPrefix),
    revision,
  };
  try {
    const countOnly = { ...read, countOnly: true };
    const { count } = await readAndRecord(asSample(context), 'listWithCount', countOnly);
    if (count <= MAX_SAMPLE_KEYS) return { count, bytes: 0 };
    return { count, bytes: estimatedBytes(await readSample(context, read), count) };
  } catch (error) {
    throw await listReadError(context, error, range, continueKey !== undefined);
  }
}

const isWholeRangeAtLatest = ({ continueKey, revision }: ReadRange): boolean =>
  continueKey === undefined && revision === 0n;

/**
 * Rejects with `StoreError` `overBudget` if the read's estimated size exceeds the connection's byte
 * budget. `measured` is the known size of the list's whole range at the latest revision.
 */
export async function guardUnlimitedRead(
  context: ReadContext,
  range: ReadRange,
  measured?: RangeMeasure,
): Promise<void> {
  const budget = context.etcd.byteBudget;
  if (budget < 0) return;

  const known = isWholeRangeAtLatest(range) ? measured : undefined;
  const { count, bytes } = known ?? (await measure(context, range));
  if (bytes <= budget) return;

  const message =
    `reading ${String(count)} keys at once would be about ${bytes} bytes, ` +
    `more than the byte budget of ${budget}`;
  const oversize = { of: 'read', count: Number(count), bytes, limitBytes: budget } as const;
  throw new StoreError({ code: 'overBudget', message, oversize });
}
