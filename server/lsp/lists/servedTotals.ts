/** Sums the pages of a list through an API server, and adds the server's own counters if they were asked for. */
import { toServerCounts } from '#engine/sources/apiServer/serverCost';
import type { Page } from '#engine/lists/run';
import type { Failure } from '#protocol/messages/failure';
import type { ServedPage, ServedTotal } from '#protocol/costs/served';
import type { ServerCounters } from '#engine/sources/source';

export class ServedTotals {
  private sum: ServedTotal | undefined;
  private kept = 0;

  constructor(private readonly isSearch: boolean) {}

  /** Undefined before the first request has ended. */
  get total(): ServedTotal | undefined {
    const { sum, kept } = this;
    return sum && this.isSearch ? { ...sum, sent: sum.returned, returned: kept } : sum;
  }

  addRows(count: number): void {
    this.kept += count;
  }

  addRequest({ n, rows, bytes, durationMs }: ServedPage): void {
    const { sum } = this;
    this.sum = {
      servedBy: 'apiServer',
      requests: n,
      returned: (sum?.returned ?? 0) + rows,
      bytes: (sum?.bytes ?? 0) + bytes,
      durationMs: (sum?.durationMs ?? 0) + durationMs,
      resourceVersion: sum?.resourceVersion ?? null,
      continue: '',
      remainingItemCount: null,
    };
  }

  /** Call it after `addRequest`, if the request succeeded. */
  addPage({ resourceVersion, continueToken, remainingItemCount, kinds }: Page): void {
    this.sum &&= {
      ...this.sum,
      resourceVersion: resourceVersion > 0n ? resourceVersion.toString() : null,
      continue: continueToken,
      remainingItemCount: remainingItemCount === null ? null : Number(remainingItemCount),
      ...(kinds && { kinds }),
    };
  }

  /** The rows are complete by now, so a stop only loses the counters. */
  async end(
    counters: ServerCounters | undefined,
    failure: Failure | undefined,
  ): Promise<ServedTotal | undefined> {
    const sum = this.total;
    if (sum === undefined) return undefined;
    if (failure) return { ...sum, error: { code: failure.code, message: failure.sentence } };
    if (counters === undefined) return sum;

    const cost = await counters.cost().catch(() => ({ unknown: 'reading them was stopped' }));
    return 'unknown' in cost
      ? { ...sum, whyUncounted: cost.unknown }
      : { ...sum, counts: toServerCounts(cost) };
  }
}
