/** Separates what a list cost from our own reads: size samples, and streams that etcd refused. */
import { describeOwnReads, type OwnReads } from '#common/text/ownReads';
import type { HistoryEntry, ListTotal, RequestEntry } from '../model';
import { isServed } from './served';

export const isOwnRead = ({ sample, refused }: RequestEntry): boolean =>
  sample === true || refused === true;

export const ownReadsIn = (total: ListTotal): OwnReads => (isServed(total) ? {} : total);

/** The bytes of a run's replies, without samples. Undefined for an older entry of the history. */
export function listBytes({
  bytes,
  total,
}: Pick<HistoryEntry, 'bytes' | 'total'>): number | undefined {
  return bytes === undefined ? undefined : bytes - (ownReadsIn(total).samples?.bytes ?? 0);
}

/** A list's requests and time without our own reads, which the fields of the totals include. */
export function listCost(total: ListTotal): Pick<ListTotal, 'requests' | 'durationMs'> {
  const { requests, durationMs } = total;
  const { samples, refusedStreams = 0 } = ownReadsIn(total);
  return {
    requests: requests - refusedStreams - (samples?.requests ?? 0),
    durationMs: Math.max(0, durationMs - (samples?.durationMs ?? 0)),
  };
}

/** `Not in these totals: 1 request to check for RangeStream.`; empty if there were no such reads. */
export const notInTotalsText = (reads: string): string => reads && `Not in these totals: ${reads}.`;

export const notCountedText = (total: OwnReads): string => notInTotalsText(describeOwnReads(total));
