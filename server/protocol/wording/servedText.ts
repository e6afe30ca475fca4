/** The cost of a list through an API server, in sentences. */
import { bytesText, counted } from '#common/text/numbers';
import { duration } from '#common/text/time';
import type { ServedTotal, ServerCounts } from '../costs/served';

/** `1 request · 230.0 kB · 45 ms`. */
export function measuredText(cost: Pick<ServedTotal, 'requests' | 'bytes' | 'durationMs'>): string {
  return `${counted(cost.requests, 'request')} · ${bytesText(cost.bytes)} · ${duration(cost.durationMs)}`;
}

function cacheText({ evaluated }: NonNullable<ServerCounts['watchCache']>): string {
  return evaluated === undefined
    ? 'answered from its watch cache'
    : `scanned ${counted(evaluated, 'object')} in its watch cache`;
}

function etcdReadText({ fetched, requests }: NonNullable<ServerCounts['etcd']>): string {
  const keys = fetched === undefined ? '' : ` ${counted(fetched, 'key')}`;
  return `read${keys} from etcd${requests ? ` in ${counted(requests, 'request')}` : ''}`;
}

export const otherListsText = (count: number): string =>
  counted(count, 'list of another client', 'lists of other clients');

/** A sentence with the server's counters; empty if they are unknown or did not grow. */
export function serverCountsText({ counts }: Pick<ServedTotal, 'counts'>): string {
  if (!counts) return '';

  const { watchCache, etcd, otherLists } = counts;
  const work = [
    ...(watchCache ? [cacheText(watchCache)] : []),
    ...(etcd ? [etcdReadText(etcd)] : []),
  ];
  if (work.length === 0) return '';

  const others = otherLists > 0 ? `, including ${otherListsText(otherLists)}` : '';
  return `The API server ${work.join(' and ')}${others}.`;
}

/** A sentence that says why the counters are unknown; empty if there is no reason. */
export function uncountedText({ whyUncounted }: Pick<ServedTotal, 'whyUncounted'>): string {
  if (whyUncounted === undefined) return '';
  return `The API server's own counters are unknown: ${whyUncounted.replace(/\.$/, '')}.`;
}
