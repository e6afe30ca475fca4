/** Sums our own reads before a list without a limit. An API server does not make them. */
import { addSamples, type SampleCost } from '../common/text/ownReads';
import type { RequestRecord } from './interfaces';

/** Undefined if no request is a sample. */
export function sampleCost(records: readonly RequestRecord[]): SampleCost | undefined {
  return records
    .filter(({ sample }) => sample)
    .map(({ keys, bytes, durationMs }): SampleCost => ({ requests: 1, keys, bytes, durationMs }))
    .reduce<SampleCost | undefined>(addSamples, undefined);
}
