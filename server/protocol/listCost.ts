/** Separates what a list cost from our own reads: size samples, and streams that etcd refused. */
import { bytesText, counted, thousands } from '../common/text/numbers';
import { duration } from '../common/text/time';
import type { ListTotal, RequestEntry, SampleCost, TotalEntry } from './model';
import { isServed } from './served';

export type OwnReads = Pick<TotalEntry, 'samples' | 'refusedStreams'>;

export const isOwnRead = ({ sample, refused }: RequestEntry): boolean =>
  sample === true || refused === true;

export const ownReadsIn = (total: ListTotal): OwnReads => (isServed(total) ? {} : total);

/** The list's requests and time. The fields of the totals include our own reads. */
export function listCost(total: ListTotal): Pick<ListTotal, 'requests' | 'durationMs'> {
  const { requests, durationMs } = total;
  const { samples, refusedStreams = 0 } = ownReadsIn(total);
  return {
    requests: requests - refusedStreams - (samples?.requests ?? 0),
    durationMs: Math.max(0, durationMs - (samples?.durationMs ?? 0)),
  };
}

export function addSamples(a?: SampleCost, b?: SampleCost): SampleCost | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return {
    requests: a.requests + b.requests,
    keys: a.keys + b.keys,
    bytes: a.bytes + b.bytes,
    durationMs: a.durationMs + b.durationMs,
  };
}

/** `Not counted: 1 request to check for RangeStream.`; empty if there were no such reads. */
export function notCountedText({ samples, refusedStreams = 0 }: OwnReads): string {
  const parts = samples === undefined ? [] : [samplesText(samples)];
  if (refusedStreams > 0) {
    const count = samples ? thousands(refusedStreams) : counted(refusedStreams, 'request');
    parts.push(`${count} to check for RangeStream`);
  }
  return parts.length === 0 ? '' : `Not counted: ${parts.join(' and ')}.`;
}

function samplesText(samples: SampleCost): string {
  const cost = [
    counted(samples.keys, 'key'),
    bytesText(samples.bytes),
    duration(samples.durationMs),
  ];
  return `${counted(samples.requests, 'request')} to estimate the size first (${cost.join(', ')})`;
}
