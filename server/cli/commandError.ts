/** How a command failed, for the receipt's totals. */
import { ClusterError } from '../sources/apiServer/client/errors';
import { isStoreError } from '../store/errors';
import { ListFailedError } from '../store/interfaces';
import { recordedError } from '../store/receipt';
import { NotFoundError, TokenLoopError } from '../lists/errors';
import type { CommandError } from '../lists/totals';
import { CliError, StoppedError } from './exit';
import { describeError } from './describeError';

/** The engine's own code and text. */
export function commandError(error: unknown): CommandError {
  if (error instanceof ListFailedError) return commandError(error.cause);
  if (error instanceof CliError) return { code: error.code, message: error.message };
  if (error instanceof ClusterError) return { code: 'failed', message: error.message };
  if (error instanceof NotFoundError)
    return { code: 'notFound', message: describeError(error).text };
  if (error instanceof TokenLoopError) {
    return { code: 'tokenLeadsBack', message: describeError(error).text };
  }
  if (error instanceof StoppedError) return { code: 'cancelled', message: error.message };
  const recorded = recordedError(error);
  const token = isStoreError(error) ? error.continueToken : undefined;
  return token === undefined ? recorded : { ...recorded, continue: token };
}
