import type { JsonValue } from '#engine/kube/decode/jsonValue';
import type { ReadOptions } from './trySample';

/** Lists the FlowSchemas of an API server. If that fails, it warns, and the priority levels stay unknown. */
export async function tryFlowSchemas(
  source: { flowSchemas?(signal: AbortSignal): Promise<readonly JsonValue[]> },
  { signal, anonymize, describe, warn }: ReadOptions,
): Promise<readonly JsonValue[] | undefined> {
  try {
    return await source.flowSchemas?.(signal);
  } catch (error) {
    signal.throwIfAborted();
    const why = anonymize ? '' : `: ${describe(error)}`;
    warn(`the FlowSchemas could not be read, so priority levels are unknown${why}`);
    return undefined;
  }
}
