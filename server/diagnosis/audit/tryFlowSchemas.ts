import { after } from '#common/time/clock';
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import type { ReadOptions } from './trySample';

/** The report is complete without the priority levels, so it does not wait long for them. */
const MAX_WAIT_MS = 5000;

/** Lists the FlowSchemas of an API server. If that fails, it warns, and the priority levels stay unknown. */
export async function tryFlowSchemas(
  source: { flowSchemas?(signal: AbortSignal): Promise<readonly JsonValue[]> },
  { signal, anonymize, describe, warn }: ReadOptions,
): Promise<readonly JsonValue[] | undefined> {
  const late = new AbortController();
  const cancelTimer = after(MAX_WAIT_MS, () => late.abort());
  try {
    return await source.flowSchemas?.(AbortSignal.any([signal, late.signal]));
  } catch (error) {
    signal.throwIfAborted();
    const reason = late.signal.aborted ? `no answer in ${MAX_WAIT_MS / 1000} s` : describe(error);
    const why = anonymize ? '' : `: ${reason}`;
    warn(`the FlowSchemas could not be read, so priority levels are unknown${why}`);
    return undefined;
  } finally {
    cancelTimer();
  }
}
