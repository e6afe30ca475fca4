/** The cost of a list through an API server, in sentences. */
import { bytesText, counted, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import type { ServedTotal } from '../costs/served';

/** `1 request · 230.0 kB · 45 ms`. */
export function measuredText(cost: Pick<ServedTotal, 'requests' | 'bytes' | 'durationMs'>): string {
  return `${counted(cost.requests, 'request')} · ${bytesText(cost.bytes)} · ${duration(cost.durationMs)}`;
}

export const otherListsText = (count: number): string =>
  counted(count, 'list of another client', 'lists of other clients');

/** A sentence that says why the counters are unknown; empty if there is no reason. */
export function uncountedText({ whyUncounted }: Pick<ServedTotal, 'whyUncounted'>): string {
  if (whyUncounted === undefined) return '';
  return `The API server's own counters are unknown: ${whyUncounted.replace(/\.$/, '')}.`;
}

/** A sentence on what a search through an API server has read; empty for another list. */
export function keptText({ sent, returned }: Pick<ServedTotal, 'sent' | 'returned'>): string {
  if (sent === undefined) return '';
  return `An API server cannot search: it sent ${counted(sent, 'whole object')}, and we kept ${thousands(returned)}.`;
}
