/** One attempt of a call on one endpoint: its context and its cancellation. */
import type { EventEmitter } from 'node:events';
import { connectivityState, status, type Client, type Metadata } from '@grpc/grpc-js';
import { after } from '#common/time/clock';
import { Silence } from '#common/time/silence';
import { isConnecting, type Lane } from './client';
import { EtcdError, type EtcdErrorCode } from './errors';
import { followReply, type ReplyListeners } from './followReply';
import { findWire, followTraffic } from './traffic';
import type { Where } from './translate';

export interface Attempt extends ReplyListeners {
  /** All lanes to this endpoint. In a tunnel they share one queue. */
  readonly allLanes: readonly Lane[];
  readonly token: string | undefined;
  /** The member cannot answer without a leader. */
  readonly needsLeader?: boolean | undefined;
  /** A member without a leader may hold the call, since no other one has a leader either. */
  readonly awaitsLeader?: boolean | undefined;
  readonly onSent?: (() => void) | undefined;
  readonly signal: AbortSignal | undefined;
  /** Aborts when the whole connection is closed. */
  readonly closed: AbortSignal;
  /** The call's timeout. */
  readonly limitMs: number;
  /** Milliseconds left of a total timeout when this attempt starts. */
  readonly timeoutMs: number;
  /** Milliseconds to wait for a connection. */
  readonly connectTimeoutMs: number;
  /** The endpoint has answered an earlier call. */
  readonly hasAnswered: boolean;
}

export function whereOf({ lane, method, hasAnswered }: Attempt): Where {
  return { endpoint: lane.endpoint, method, usesTls: lane.usesTls, hasAnswered };
}

export function attemptError(
  attempt: Attempt,
  code: EtcdErrorCode,
  message: string,
  rest: { grpcCode?: number; cause?: unknown } = {},
): EtcdError {
  return new EtcdError({
    code,
    message,
    endpoint: attempt.lane.endpoint,
    method: attempt.method,
    ...rest,
  });
}

export function cancelledError(attempt: Attempt): EtcdError {
  const text = attempt.closed.aborted ? 'the connection is closed' : 'the call was cancelled';
  return attemptError(attempt, 'cancelled', text, {
    grpcCode: status.CANCELLED,
    cause: attempt.signal?.reason,
  });
}

export function deadlineError(attempt: Attempt, call?: EventEmitter): EtcdError {
  // An HTTP status shows that the reply began, so "no answer" would be wrong.
  const hasBegun = call !== undefined && findWire(call)?.httpStatusCode !== undefined;
  const unfinished = attempt.silence ? 'less than 4 kB arrived in' : 'the answer took longer than';
  const what = hasBegun ? unfinished : 'no answer within';
  return attemptError(attempt, 'deadline', `${what} ${Math.round(attempt.limitMs)} ms`, {
    grpcCode: status.DEADLINE_EXCEEDED,
  });
}

/** Calls `onLate` once the call is silent too long or, without such a limit, after `totalMs`. The result cancels it. */
export function limitWait(
  attempt: Attempt,
  onLate: () => void,
  totalMs = attempt.timeoutMs,
): () => void {
  const { silence, queuedBehind } = attempt;
  return silence?.count(onLate, followTraffic(queuedBehind)) ?? after(totalMs, onLate);
}

/** Adds the auth token to a call's metadata, and makes the call fail at once if it cannot connect. */
export function callMetadata(attempt: Attempt, own: Metadata): Metadata {
  own.setOptions({ waitForReady: false });
  if (attempt.token !== undefined) own.set('token', attempt.token);
  return own;
}

/**
 * Ends the call when the signal aborts or no connection comes about in time: grpc-js itself waits
 * for a connection as long as the call lasts. Call the result when the call is over.
 */
export function supervise(
  attempt: Attempt,
  client: Client,
  call: EventEmitter,
  stop: (error: EtcdError) => void,
): () => void {
  const onAbort = (): void => stop(cancelledError(attempt));
  const onConnectTimeout = (): void => {
    if (!isConnecting(client)) return;

    stop(connectTimeout(attempt));
    attempt.lane.drop(client);
  };

  const signals = [attempt.signal, attempt.closed];
  for (const signal of signals) signal?.addEventListener('abort', onAbort, { once: true });
  const connecting = new Silence(attempt.connectTimeoutMs);
  const stopCounting = connecting.count(onConnectTimeout, followTraffic(attempt.allLanes));
  const stopFollowing = followReply(attempt, call);
  if (attempt.onSent) reportSending(client, attempt.onSent);
  return () => {
    stopCounting();
    stopFollowing();
    for (const signal of signals) signal?.removeEventListener('abort', onAbort);
  };
}

/** Calls `onSent` once the channel has a connection, since grpc-js holds a call back until then. */
function reportSending(client: Client, onSent: () => void): void {
  const { IDLE, CONNECTING, READY } = connectivityState;
  const channel = client.getChannel();
  const follow = (): void => {
    const state = channel.getConnectivityState(false);
    if (state === READY) onSent();
    else if (state === IDLE || state === CONNECTING) {
      channel.watchConnectivityState(state, Infinity, follow);
    }
  };

  follow();
}

/** Whether the attempt ends as soon as we know that its member has no leader. */
export const failsWithoutLeader = ({ needsLeader, awaitsLeader }: Attempt): boolean =>
  needsLeader === true && awaitsLeader !== true;

export function isStopped(attempt: Attempt): boolean {
  return attempt.closed.aborted || attempt.signal?.aborted === true;
}

function connectTimeout(attempt: Attempt): EtcdError {
  return attemptError(
    attempt,
    'unavailable',
    `no connection within ${attempt.connectTimeoutMs} ms`,
    { grpcCode: status.UNAVAILABLE },
  );
}

export const asBuffer = (bytes: Uint8Array): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);

/** A deserializer for grpc-js that decodes nothing, so that a bad message is our error and not a broken call. */
export const sameBuffer = (bytes: Buffer): Buffer => bytes;
