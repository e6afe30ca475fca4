/** Decides which space outside of the current objects is large enough to report. */
import type { DatabaseUsage, UsageReport } from './model';

/** API servers keep a few keys of their own outside of the root. */
const FEW_KEYS = 10;

export const hasOtherRoots = ({ otherKeys }: UsageReport): boolean => otherKeys > FEW_KEYS;

/** Bytes that defragmentation frees. Undefined for a tenth of the file or less. */
export function fragmentedBytes({ sizeBytes, inUseBytes }: DatabaseUsage): number | undefined {
  const free = sizeBytes - inUseBytes;
  // kine does not report how much is in use.
  return inUseBytes > 0 && free > 0.1 * sizeBytes ? free : undefined;
}

/** Whether the objects take less than half of the space in use. */
export function isMostlyHistory({ inUseBytes }: DatabaseUsage, report: UsageReport): boolean {
  const { bytes, marginBytes } = report.total;
  return !hasOtherRoots(report) && inUseBytes > 2 * (bytes + marginBytes);
}
