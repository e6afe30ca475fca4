/** Our own reads during a list: size samples, and streams that etcd refused. An API server makes neither. */
import { bytesText, counted, thousands } from './numbers';
import { duration } from './time';

/** The sum of the requests that have `sample`. */
export interface SampleCost {
  readonly requests: number;
  readonly keys: number;
  readonly bytes: number;
  readonly durationMs: number;
}

export interface OwnReads {
  readonly samples?: SampleCost | undefined;
  readonly refusedStreams?: number | undefined;
  /** The objects that filled our watch cache. */
  readonly cacheFill?: number | undefined;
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

type Read = Omit<SampleCost, 'requests'> & { readonly sample?: boolean | undefined };

/** Adds up the requests that we sent as samples. Undefined if no request is a sample. */
export function sampleCost(requests: readonly Read[]): SampleCost | undefined {
  return requests
    .filter(({ sample }) => sample)
    .map(({ keys, bytes, durationMs }): SampleCost => ({ requests: 1, keys, bytes, durationMs }))
    .reduce<SampleCost | undefined>(addSamples, undefined);
}

/** `1 request to check for RangeStream`; empty if there were no such reads. */
export function describeOwnReads({ samples, refusedStreams = 0, cacheFill }: OwnReads): string {
  const parts = samples === undefined ? [] : [samplesText(samples)];
  if (refusedStreams > 0) {
    const count = samples ? thousands(refusedStreams) : counted(refusedStreams, 'request');
    parts.push(`${count} to check for RangeStream`);
  }

  if (cacheFill !== undefined) {
    parts.push(`${counted(cacheFill, 'key')} from etcd to fill the watch cache`);
  }

  return parts.join(' and ');
}

function samplesText({ requests, keys, bytes, durationMs }: SampleCost): string {
  const cost = [counted(keys, 'key'), bytesText(bytes), duration(durationMs)].join(', ');
  return `${counted(requests, 'request')} to plan the read (${cost})`;
}
