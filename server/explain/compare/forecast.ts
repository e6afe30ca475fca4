/** Estimates what each way would read, from the same sample and model as `explain`. */
import { exactly } from '#common/text/estimatedFigure';
import { MAX_PAGE_KEYS } from '#protocol/costs/doublingPages';
import type { EtcdEstimate } from '#protocol/costs/estimate';
import { AdaptivePages } from '#engine/store/reads/adaptivePages';
import type { StoredKeys } from '#explain/cost/estimateModel';
import { doubling, naive, type Pager } from '#explain/cost/estimatePages';
import { times } from '#explain/cost/figures';
import { pagesReading, streamReading, toEndReading } from '#explain/cost/readings';
import type { WayName } from './model';

export interface WayEstimate {
  readonly cost: EtcdEstimate;
  /** The simulation stopped early, so the figures are minimums. */
  readonly isPartial: boolean;
}

export interface Forecast {
  readonly way: WayName;
  /** Undefined if this etcd cannot be read this way. */
  readonly estimate: WayEstimate | undefined;
}

export interface ForecastRequest {
  readonly ways: readonly WayName[];
  /** The client's limit; above zero. */
  readonly limit: number;
  readonly filtered: boolean;
  readonly toTheEnd: boolean;
  /** This etcd has no RangeStream. */
  readonly lacksStream?: boolean;
}

/** Adaptive page sizes. Each LIST request starts again from the size of its first page. */
function adaptive(limit: number): Pager {
  if (limit >= MAX_PAGE_KEYS) return naive;

  let pages = new AdaptivePages(limit);
  return {
    next: (page, seen) => {
      // The two counts are equal only after the first page of a LIST request.
      if (page.keys === seen.keys) pages = new AdaptivePages(limit);
      return pages.next(seen);
    },
    isSettled: () => false,
  };
}

function streamed(stored: StoredKeys, { limit, toTheEnd }: ForecastRequest): WayEstimate {
  if (toTheEnd) return streamReading(stored, 0);

  // The stream is closed when the list is full, so it reads the keys that any way examines.
  const keys = pagesReading(stored, limit, doubling).cost.examined ?? exactly(0);
  const bytes = times(keys, stored.bytesPerKey);
  return { cost: { requests: exactly(1), keys, ...(bytes && { bytes }) }, isPartial: false };
}

export function forecastOf(sample: StoredKeys, request: ForecastRequest): Forecast[] {
  const { ways, limit, filtered, toTheEnd, lacksStream } = request;
  const stored: StoredKeys = filtered ? sample : { ...sample, matches: { kind: 'all' } };
  const paged = toTheEnd ? toEndReading : pagesReading;
  const pagers = { pages: doubling, naive, adaptive: adaptive(limit) };
  return ways.map((way) => {
    if (way !== 'stream') return { way, estimate: paged(stored, limit, pagers[way]) };
    return { way, estimate: lacksStream ? undefined : streamed(stored, request) };
  });
}
