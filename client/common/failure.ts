/** What was thrown, as a failure with one sentence. */
import { plainText } from '#common/text/escape';
import { FailureError, failureIn, serverEnded, type Failure } from '#protocol/messages/errors';

/** Codes of JSON-RPC and LSP that say that a request ended without its handler having failed. */
const requestCancelled = -32800;
const serverCancelled = -32802;
/** The connection was closed or disposed, in the words of JSON-RPC and of Node. */
const connectionCodes: ReadonlySet<unknown> = new Set([
  -32097,
  -32096,
  1,
  2,
  'ERR_IPC_CHANNEL_CLOSED',
  'EPIPE',
]);

/** Thrown when the user dismisses a prompt. */
export function cancelledFailure(sentence: string): FailureError {
  return new FailureError({ code: 'cancelled', sentence });
}

export function refused(sentence: string): FailureError {
  return new FailureError({ code: 'badRequest', sentence });
}

export function failureOfRequest(error: unknown): Failure {
  const held = failureIn(error);
  if (held) return held;

  const code = typeof error === 'object' && error !== null && 'code' in error ? error.code : 0;
  if (code === requestCancelled || code === serverCancelled) {
    return { code: 'cancelled', sentence: 'The request was cancelled.' };
  }

  if (connectionCodes.has(code)) return serverEnded;

  const text = (error instanceof Error ? error.message : String(error)).replace(/\.$/, '');
  return {
    code: 'internal',
    sentence: `Unexpected error: ${plainText(text)}. See the log.`,
  };
}
