import { addReceipts } from '#common/text/addReceipts';
import type { ListTotal } from '../model';
import { isServed, type ServedTotal, type ServerCounts } from './served';

/** Sums two lists' totals as the receipt of a followed list does. */
export function addTotals(before: ListTotal | null, last: ListTotal, limit: string): ListTotal {
  if (isServed(last)) return isServed(before) ? addServed(before, last) : last;
  return before && !isServed(before) ? addReceipts(before, last, Number(limit)) : last;
}

function addServed(before: ServedTotal, { counts, ...last }: ServedTotal): ServedTotal {
  // A list that broke off between two requests still has the token of its last page.
  const hasFailed = before.error !== undefined && before.continue === '';
  const failedRequests = (before.failedRequests ?? 0) + Number(hasFailed);
  const sum = {
    ...last,
    ...(failedRequests > 0 && { failedRequests }),
    resourceVersion: last.resourceVersion ?? before.resourceVersion,
    requests: before.requests + last.requests,
    returned: before.returned + last.returned,
    ...(last.sent !== undefined && { sent: (before.sent ?? 0) + last.sent }),
    bytes: before.bytes + last.bytes,
    durationMs: before.durationMs + last.durationMs,
  };
  if (!counts) return sum;
  if (before.counts) return { ...sum, counts: addCounts(before.counts, counts) };

  // The counts of some pages would pass for those of all.
  return { ...sum, whyUncounted: before.whyUncounted ?? 'they were not read for every page' };
}

function addCounts(a: ServerCounts, b: ServerCounts): ServerCounts {
  const etcd = addFigures(a.etcd, b.etcd);
  const watchCache = addFigures(a.watchCache, b.watchCache);
  return {
    ...(etcd && { etcd }),
    ...(watchCache && { watchCache }),
    otherLists: a.otherLists + b.otherLists,
  };
}

type Figures = Readonly<Partial<Record<string, number>>>;

/** Adds two sets of figures by name. A figure that only one side reports is unknown. */
function addFigures<F extends Figures>(a: F | undefined, b: F | undefined): F | undefined {
  if (!a || !b) return a ?? b;

  const sums = Object.entries(a).flatMap(([name, value]) => {
    const other = b[name];
    return value === undefined || other === undefined ? [] : [[name, value + other]];
  });
  return Object.fromEntries(sums) as F;
}
