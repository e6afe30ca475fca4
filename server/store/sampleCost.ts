/** Sums our own reads before a list without a limit. An API server does not make them. */
import type { RequestRecord, SampleCost } from './interfaces';

/** Undefined if no request is a sample. */
export function sampleCost(records: readonly RequestRecord[]): SampleCost | undefined {
  return records
    .filter(({ sample }) => sample)
    .map(({ keys, bytes, durationMs }): SampleCost => ({ requests: 1, keys, bytes, durationMs }))
    .reduce<SampleCost | undefined>(addSamples, undefined);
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
