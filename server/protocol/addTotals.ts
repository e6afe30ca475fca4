import { addSamples } from './listCost';
import type { TotalEntry } from './model';

/** Requests needed for that many objects with fixed-size pages; null without a limit. */
function naiveRequests(limit: string, examined: number): number | null {
  const size = Number(limit);
  return size > 0 ? Math.max(1, Math.ceil(examined / size)) : null;
}

/** Sums two lists' totals as the receipt of a followed list does. */
export function addTotals(before: TotalEntry | null, last: TotalEntry, limit: string): TotalEntry {
  if (!before) return last;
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
