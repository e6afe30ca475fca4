/** A request that reads over the open connection, and ends with it. */
import { FailureError } from '../protocol/errors';
import { failureOf, isUnreachable } from './failures';
import type { OpenConnection } from './openConnection';

/**
 * Aborts `read` if the request is cancelled or the connection closes. Shows in the status if etcd
 * cannot be reached.
 */
export async function onConnection<T>(
  connection: OpenConnection,
  signal: AbortSignal,
  read: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  try {
    return await read(AbortSignal.any([signal, connection.closed]));
  } catch (error) {
    if (isUnreachable(error)) connection.setUnreachable(failureOf(error).sentence);
    const isClosed = connection.closed.aborted && !signal.aborted;
    if (!isClosed || failureOf(error).code !== 'cancelled') throw error;
    const sentence = 'The connection was closed.';
    throw new FailureError({ code: 'notConnected', sentence }, error);
  }
}

/** For reads that always contact etcd: success also marks etcd as reachable again. */
export async function readOnConnection<T>(
  connection: OpenConnection,
  signal: AbortSignal,
  read: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const answer = await onConnection(connection, signal, read);
  connection.setUnreachable(undefined);
  return answer;
}
