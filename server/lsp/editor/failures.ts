/** Turns errors into the code and sentence that the client gets. */
import { LSPErrorCodes, ErrorCodes, ResponseError } from 'vscode-languageserver/node';
import { ClusterError, LoginCancelledError } from '#engine/sources/apiServer/client/errors';
import { EtcdError, type EtcdErrorCode } from '#engine/etcd/errors';
import { describeFailure } from '#engine/notices/describeFailure';
import type { Remedies } from '#engine/notices/remedies';
import { FailureError, type Failure, type FailureCode } from '#protocol/messages/errors';
import { SnapshotChangedError, SnapshotFileError } from '#engine/sources/snapshot/errors';
import { SETTING_REMEDIES } from './remedies';

/** The parameters of a request are not what the protocol says. */
export class InvalidParamsError extends FailureError {
  constructor(sentence: string) {
    super({ code: 'badRequest', sentence });
  }
}

export const badRequest = (sentence: string): FailureError =>
  new FailureError({ code: 'badRequest', sentence });

const SOURCE_FAILURES: ReadonlySet<FailureCode> = new Set([
  'etcd',
  'timeout',
  'overBudget',
  'unreadable',
]);

/** Whether the source or its data caused the failure. Its sentence may be logged. */
export const isEtcdFailure = ({ code }: Failure): boolean => SOURCE_FAILURES.has(code);

const UNREACHABLE_CODES: ReadonlySet<EtcdErrorCode> = new Set([
  'unavailable',
  'deadline',
  'notEtcd',
  'tls',
]);

/** Whether any error in the cause chain shows that etcd or the API server did not answer. */
export function isUnreachable(error: unknown): boolean {
  if (error instanceof EtcdError) return UNREACHABLE_CODES.has(error.code);
  if (error instanceof ClusterError) return ['unreachable', 'timeout'].includes(error.kind);
  return error instanceof Error && error.cause !== undefined && isUnreachable(error.cause);
}

export const cancelled = (sentence = 'Stopped.'): FailureError =>
  new FailureError({ code: 'cancelled', sentence });

/** Stops waiting, and rejects with `cancelled`, when the signal aborts. The work goes on. */
export function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const stop = (): void => reject(cancelled());
    if (signal.aborted) stop();
    signal.addEventListener('abort', stop);
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', stop));
  });
}

/** Whether an aborted signal began the cause chain. Node.js also wraps a timeout in an `AbortError`. */
const isAbort = (error: unknown): boolean =>
  error instanceof Error &&
  (error.cause === undefined ? error.name === 'AbortError' : isAbort(error.cause));

/** The path of the open snapshot, if its being overwritten caused the error. */
function changedSnapshot(error: unknown): string | undefined {
  if (error instanceof SnapshotChangedError) return error.path;
  return error instanceof Error ? changedSnapshot(error.cause) : undefined;
}

export function failureOf(error: unknown, remedies: Remedies = SETTING_REMEDIES): Failure {
  if (error instanceof FailureError) return error.failure;
  if (error instanceof LoginCancelledError) return cancelled('Login cancelled.').failure;

  const { failure } = describeFailure(error, remedies);
  if (failure.code === 'internal' && isAbort(error)) return cancelled().failure;

  const replacedSnapshot = changedSnapshot(error);
  if (replacedSnapshot !== undefined) return { ...failure, replacedSnapshot };

  const canSkipDamage = error instanceof SnapshotFileError && error.canSkip;
  return canSkipDamage ? { ...failure, canSkipDamage } : failure;
}

export const ASK_AGAIN = 'To ask again, press Refresh in the side bar.';

/** Says why a read of `OpenConnection.automatic` failed, and how to repeat one that waits for the user. */
export function automaticFailure(error: unknown): string {
  const { sentence, status } = failureOf(error);
  const { cause } = error as Error;
  const isRefused = (status ?? failureOf(cause).status) === 403;
  const lacksLogin = [error, cause].some((each) => each instanceof LoginCancelledError);
  return isRefused || lacksLogin ? `${sentence} ${ASK_AGAIN}` : sentence;
}

export function responseError(error: unknown): ResponseError<Failure> {
  const failure = failureOf(error);
  return new ResponseError(rpcCode(error, failure), failure.sentence, failure);
}

function rpcCode(error: unknown, { code }: Failure): number {
  if (error instanceof InvalidParamsError) return ErrorCodes.InvalidParams;
  if (code === 'cancelled') return LSPErrorCodes.RequestCancelled;
  return code === 'internal' ? ErrorCodes.InternalError : LSPErrorCodes.RequestFailed;
}
