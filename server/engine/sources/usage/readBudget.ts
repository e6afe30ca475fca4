/** How much `usage` reads unless it is asked for exact sizes. docs/limits.md shows these figures. */
import type { DatabaseUsage } from '#protocol/reports/etcdUsage';
import type { ReadBudget } from './readSizes';

const MB = 1_000_000;
export const USUAL: ReadBudget = { wholeBytes: 64 * MB, sampleObjects: 1000, sampleBytes: 16 * MB };
/** A database with no more than this in use is read whole. In a larger one, we then read less. */
export const MAX_USUAL_BYTES = 256 * MB;
export const SPARING: ReadBudget = { wholeBytes: 4 * MB, sampleObjects: 200, sampleBytes: 2 * MB };

/**
 * How much of the next resource to read, after `readBytes` in all. Undefined means every value.
 * `maxBytes` is a bound for the whole report.
 */
export function chooseBudget(
  databases: readonly DatabaseUsage[],
  readBytes: number,
  maxBytes?: number,
): ReadBudget | undefined {
  // Only a snapshot has `oldBytes`. Reading a file costs no server anything.
  if (databases.some(({ oldBytes }) => oldBytes !== undefined)) return undefined;

  const total = maxBytes ?? MAX_USUAL_BYTES;
  const isSmall = databases.some(({ inUseBytes }) => inUseBytes > 0 && inUseBytes <= total);
  const left = total - readBytes;
  if (isSmall && left >= 0) return undefined;
  if (maxBytes !== undefined) return boundedBudget(left);
  if (left < USUAL.sampleBytes) return SPARING;
  return { ...USUAL, wholeBytes: Math.min(USUAL.wholeBytes, left) };
}

/** A third each is for pages, for the sample, and for the history and its writers. */
function boundedBudget(bytes: number): ReadBudget {
  const third = Math.max(SPARING.wholeBytes, bytes / 3);
  return { ...USUAL, wholeBytes: third, sampleBytes: third / 2, maxSampleBytes: third };
}
