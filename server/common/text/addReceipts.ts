/** Sums the totals of two lists, for the command line and for the panel's Next page. */
import { addSamples, type OwnReads } from './ownReads';

/** The engine's totals, or their JSON form. */
interface ReceiptTotal extends OwnReads {
  readonly requests: number;
  readonly counted?: number;
  readonly mayHaveSkipped?: true;
  readonly fetched: number;
  readonly examined: number;
  readonly evaluated: number;
  readonly returned: number;
  readonly resourceVersion: bigint | string | null;
  readonly streamed: boolean;
  readonly servedBy?: 'watchcache' | 'mixed';
  readonly largestReplyBytes: number;
  readonly durationMs: number;
}

/** How many requests fixed pages of the client's limit would take; null without a limit. */
export function naiveRequests(limit: bigint | number, examined: number): number | null {
  return limit > 0 ? Math.max(1, Math.ceil(examined / Number(limit))) : null;
}

export function addReceipts<T extends ReceiptTotal>(before: T, last: T, limit: bigint | number): T {
  const examined = before.examined + last.examined;
  const servedBy = before.servedBy === last.servedBy ? last.servedBy : 'mixed';
  const refusedStreams = (before.refusedStreams ?? 0) + (last.refusedStreams ?? 0);
  const samples = addSamples(before.samples, last.samples);
  return {
    ...last,
    // A page that failed before reading has no version, so keep the earlier one.
    resourceVersion: last.resourceVersion ?? before.resourceVersion,
    ...(servedBy && { servedBy }),
    requests: before.requests + last.requests,
    ...(refusedStreams > 0 && { refusedStreams }),
    ...(samples && { samples }),
    ...(before.cacheFill !== undefined && { cacheFill: before.cacheFill + (last.cacheFill ?? 0) }),
    ...(last.counted !== undefined && { counted: (before.counted ?? 0) + last.counted }),
    // The count of the last page lacks the skipped keys.
    ...(before.mayHaveSkipped && { mayHaveSkipped: true, remainingItemCount: null }),
    fetched: before.fetched + last.fetched,
    examined,
    evaluated: before.evaluated + last.evaluated,
    returned: before.returned + last.returned,
    naiveRequests: naiveRequests(limit, examined),
    streamed: before.streamed || last.streamed,
    largestReplyBytes: Math.max(before.largestReplyBytes, last.largestReplyBytes),
    durationMs: before.durationMs + last.durationMs,
  };
}
