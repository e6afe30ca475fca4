/** Reads every value of a range, in pages, and adds up the sizes. */
import { nextKey } from '../../common/bytes';
import { isEtcdError } from '../../etcd/errors';
import type { RangeReply } from '../../etcd/interfaces';
import type { SampledSize, SizedRange } from './sampleSize';
import { Tally } from './tally';

/** Bytes of a page, about: etcd keeps a whole reply in memory. */
const PAGE_BYTES = 4 * 1024 * 1024;
const FIRST_PAGE = 50;
const LARGEST_PAGE = 5000;

export interface ReadSizes extends SampledSize {
  /** False if the reading stopped at `mostBytes`. */
  readonly isWhole: boolean;
}

/**
 * Each page is of the latest revision: what is written meanwhile may be missing, and nothing is
 * compacted away.
 */
export async function readSizes(
  range: SizedRange,
  onProgress: (keys: number) => void = () => undefined,
  mostBytes = Infinity,
): Promise<ReadSizes> {
  const { start, end: rangeEnd, namespaced, signal, etcd } = range;
  const tally = new Tally(namespaced ? start.length : undefined);
  let key = start;
  let limit = FIRST_PAGE;
  for (;;) {
    let reply: RangeReply;
    try {
      reply = await etcd.range({ key, rangeEnd, limit: BigInt(limit) }, { signal });
    } catch (error) {
      if (limit === 1 || !isEtcdError(error, 'replyTooLarge')) throw error;
      limit = Math.ceil(limit / 4);
      continue;
    }
    const { kvs, more } = reply;
    for (const kv of kvs) tally.add(kv);
    const last = kvs.at(-1);
    onProgress(kvs.length);
    const isWhole = !more || last === undefined;
    const { usage, namespaces } = tally;
    if (isWhole || usage.bytes > mostBytes) return { ...usage, namespaces, isWhole };
    key = nextKey(last.key);
    const mean = Math.max(1, reply.bytes / kvs.length);
    // The next objects may be much larger, so a page is at most twice as long as the last one.
    limit = Math.min(LARGEST_PAGE, 2 * limit, Math.max(1, Math.floor(PAGE_BYTES / mean)));
  }
}
