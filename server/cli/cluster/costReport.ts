/** Prints the cost of a list through an API server. */
import type { ServerCost, UnknownCost } from '../../cluster/serverCost';
import { thousands } from '../quantities';
import { plural } from '../receiptText';

export function costLines({ etcd, cache, otherLists }: ServerCost): string[] {
  const count = (value: number | undefined): string =>
    value === undefined ? '?' : thousands(value);
  const lines: string[] = [];
  if (etcd !== undefined) {
    lines.push(
      `${count(etcd.fetched)} fetched : ${count(etcd.evaluated)} evaluated : ${count(etcd.returned)} returned   from etcd, in ${plural(etcd.requests ?? 0, 'request')}`,
    );
  }
  if (cache !== undefined) {
    lines.push(
      `${count(cache.fetched)} evaluated : ${count(cache.returned)} returned   from the watch cache`,
    );
  }
  if (lines.length === 0) lines.push('nothing was counted for this resource');
  if (otherLists > 0) {
    lines.push(`includes ${plural(otherLists, 'other list')} that ran at the same time`);
  }
  return lines;
}

/** Null where a cost is unknown. */
export function costJson(cost: ServerCost | UnknownCost): object {
  if ('unknown' in cost) return { etcd: null, watchCache: null };
  const { etcd, cache } = cost;
  return {
    etcd: counts({
      ...{ lists: etcd?.lists, fetched: etcd?.fetched, evaluated: etcd?.evaluated },
      ...{ returned: etcd?.returned, requests: etcd?.requests },
    }),
    watchCache: counts({
      ...{ lists: cache?.lists, evaluated: cache?.fetched, returned: cache?.returned },
    }),
  };
}

/** What was not counted did not happen. */
const counts = (given: Readonly<Record<string, number | undefined>>): Record<string, number> =>
  Object.fromEntries(Object.entries(given).map(([name, count = 0]) => [name, count]));
