/** Opens the API server of a kubeconfig context as a source. */
import { ApiServerSource } from '../../sources/apiServer/apiServerSource';
import type { Source } from '../../sources/source';
import { TargetError } from '../../targets/errors';
import type { Context } from '../context';
import { usageError } from '../exit';
import { openContext } from './kubectl';

export async function withContextSource<T>(
  name: string,
  context: Context,
  work: (source: Source) => Promise<T>,
): Promise<T> {
  try {
    const client = { get: openContext(name, context), close: () => undefined };
    return await work(new ApiServerSource(client, context.clock, Infinity));
  } catch (error) {
    if (error instanceof TargetError && error.kind === 'unknownResource') {
      const advice = '"kubectl api-resources" lists those that are served';
      throw usageError(`${error.message}; ${advice}`, { cause: error });
    }
    throw error;
  }
}
