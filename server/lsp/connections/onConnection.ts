/** A request that reads over the open connection, and ends with it. */
import { FailureError } from '#protocol/messages/errors';
import { TargetError } from '#engine/lists/targets/errors';
import { failureOf } from '../editor/failures';
import type { OpenConnection } from './openConnection';

/** Runs `read` on the connection, and aborts it if the request is cancelled or the connection closes. */
export async function onConnection<T>(
  connection: OpenConnection,
  signal: AbortSignal,
  read: (signal: AbortSignal, connection: OpenConnection) => Promise<T>,
): Promise<T> {
  try {
    return await read(AbortSignal.any([signal, connection.closed]), connection);
  } catch (error) {
    if (error instanceof TargetError) {
      throw new FailureError(failureOf(error, connection.remedies), error);
    }

    const isClosed = connection.closed.aborted && !signal.aborted;

    // An abort by the closed connection must not look as if the user had cancelled.
    if (!isClosed || failureOf(error).code !== 'cancelled') throw error;

    const sentence = connection.closedBy?.sentence ?? 'The connection was closed.';
    throw new FailureError({ code: 'notConnected', sentence }, error);
  }
}
