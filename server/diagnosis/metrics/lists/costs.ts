/** Each resource's part of the time and bytes that lists cost etcd. */
import { sum } from '#common/collections/sum';
import type { EtcdLists } from '#engine/scrape/requests/listCounts';

export interface RankedCost {
  /** 1 for the most expensive resource; undefined where the cost is not known. */
  readonly rank: number | undefined;
  /** Part of the cost of all resources, from 0 to 1. */
  readonly share: number | undefined;
}

export interface RankedCosts {
  readonly time: RankedCost;
  readonly bytes: RankedCost;
  /** The resource causes much of the load, whether or not its lists waste anything. */
  readonly isExpensive: boolean;
}

/** Part of the load from which a resource stands out. */
export const MUCH = 0.25;
/** A load below these is too small to report. */
export const FEW_SECONDS = 1;
export const FEW_BYTES = 100e6;

export function costsAmong(rows: readonly EtcdLists[]): (row: EtcdLists) => RankedCosts {
  const timeOf = comparison(rows.map(({ requestSeconds }) => requestSeconds));
  const bytesOf = comparison(rows.map(({ fetchedBytes }) => fetchedBytes));
  return ({ requestSeconds, fetchedBytes }) => {
    const time = timeOf(requestSeconds);
    const bytes = bytesOf(fetchedBytes);
    const isSlow = (time.share ?? 0) >= MUCH && (requestSeconds ?? 0) >= FEW_SECONDS;
    const isLarge = (bytes.share ?? 0) >= MUCH && (fetchedBytes ?? 0) >= FEW_BYTES;
    return { time, bytes, isExpensive: isSlow || isLarge };
  };
}

function comparison(
  values: readonly (number | undefined)[],
): (value: number | undefined) => RankedCost {
  const sorted = values.filter((value) => value !== undefined).sort((a, b) => b - a);
  const total = sum(sorted);

  // Reversed, so that equal values share the best rank.
  const ranks = new Map(sorted.map((value, i) => [value, i + 1] as const).reverse());
  return (value) => {
    if (value === undefined) return { rank: undefined, share: undefined };
    return { rank: ranks.get(value), share: total === 0 ? undefined : value / total };
  };
}
