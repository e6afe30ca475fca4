/** Estimates assume plain JSON. A scrape has what was really sent, perhaps as protobuf or with gzip. */
import { groupBy } from '#common/collections/groupBy';
import { qualifiedName } from '#common/cluster/groupResource';
import { sum } from '#common/collections/sum';
import { countersOf, CounterTally } from '#engine/scrape/listCounts';
import type { ServerScrape } from '#engine/scrape/model';
import type { CountedRow } from '#diagnosis/questions/model';
import { countOf, meanMs } from '#diagnosis/questions/rows';
import type { TallyRow } from '../count/row';
import type { LoggedTraffic } from './loggedTraffic';

/**
 * The share of a row's estimate that can have been sent, if the scrape counted less for all clients
 * together. It does not show whose answers were smaller, so each row is only capped at that total.
 */
export function sentShares(
  traffic: readonly LoggedTraffic[],
  servers: readonly ServerScrape[],
): Map<TallyRow, number> {
  const since = 1000 * Math.max(...servers.map(({ startedAt }) => startedAt ?? 0));
  const until = Math.min(...servers.map(scrapedAt));
  const isCounted = (row: CountedRow): boolean =>
    row.outcome === 'served' && row.first >= since && row.last + (meanMs([row]) || 0) <= until;
  const counters = groupBy(
    countersOf(servers),
    (counter) => `${counter.operation.toLowerCase()} ${qualifiedName(counter)}`,
  );
  const reads = groupBy(
    traffic.filter(({ price }) => price.sentBytes),
    ({ priced, resource }) => `${priced.row.shape.verb} ${resource}`,
  );
  const shares = new Map<TallyRow, number>();
  for (const [key, same] of reads) {
    const tally = new CounterTally(counters.get(key) ?? []);
    const bytes = tally.sum('apiBytes') ?? tally.sum('otherBytes') ?? Infinity;
    const requests = tally.sum('apiRequests') ?? tally.sum('otherRequests') ?? 0;
    const parts = same.map(({ rows, price, priced }) => {
      const count = countOf(rows.filter(isCounted));
      return { row: priced.row, count, bytes: (count * (price.sentBytes ?? 0)) / priced.processed };
    });

    // A scrape with fewer requests than the log is that of another server.
    if (requests < sum(parts.map(({ count }) => count))) continue;

    for (const part of parts) if (part.bytes > bytes) shares.set(part.row, bytes / part.bytes);
  }

  return shares;
}

/** The earliest time the scrape can have been taken. Flow control counts the server's uptime. */
function scrapedAt({ at = 0, lastGcAt = 0, startedAt = 0, counters }: ServerScrape): number {
  const clock = [...counters.values()].find(({ role }) => role === 'nanoseconds');
  return Math.max(at, 1000 * lastGcAt, 1000 * startedAt + (clock?.value ?? 0) / 1e6);
}
