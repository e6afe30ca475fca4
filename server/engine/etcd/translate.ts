/**
 * Converts a gRPC status to an `EtcdError`, by code and then by etcd's text. grpc-js also gives its
 * own failures (connection, TLS, HTTP, size) gRPC codes; their text identifies them.
 */
import { status } from '@grpc/grpc-js';
import type { ReadMethod } from './allowList';
import { EtcdError, type ConnectionFault, type EtcdErrorCode, type ReplySize } from './errors';
import { tlsFault, tlsReason } from './tlsErrors';

/** Typed as a plain number: a status from the network need not be in the enum. */
const UNAVAILABLE: number = status.UNAVAILABLE;

const httpStatus = /^Received HTTP status code \d+/;

export interface EtcdCallFailure {
  readonly code: number;
  readonly details: string;
  /** The reply's content type, when a reply began. */
  readonly contentType?: string | undefined;
  readonly cause?: unknown;
}

export interface Where {
  readonly endpoint: string;
  readonly method: ReadMethod;
  readonly usesTls?: boolean;
  /** The endpoint has answered before, so `http://` or `https://` is right for it. */
  readonly hasAnswered?: boolean;
}

export function translateFailure(failure: EtcdCallFailure, where: Where): EtcdError {
  const code = codeOf(failure);
  const fault = faultOf(code, failure.details, where);
  return new EtcdError({
    code: fault === 'closedAtOnce' ? 'unavailable' : code,
    message: messageOf(failure),
    endpoint: where.endpoint,
    method: where.method,
    grpcCode: failure.code,
    fault,
    replySize: code === 'replyTooLarge' ? replySizeOf(failure) : undefined,
    cause: failure.cause,
  });
}

/** All that grpc-js says when the peer closes a connection before HTTP/2 begins. */
const CLOSED_EARLY = 'Failed to connect';

const RESET_EARLY = /^No connection established\. .*\b(?:ECONNRESET|EPIPE)\b/;

function faultOf(code: EtcdErrorCode, details: string, where: Where): ConnectionFault | undefined {
  const text = tidyDetails(details);
  const { usesTls = false, hasAnswered = false } = where;
  if (code === 'tls') {
    const fault = tlsFault(text);

    // TLS has worked with an endpoint that answered before, so it is not the reason.
    return fault === 'closedInHandshake' && hasAnswered ? 'closedAtOnce' : fault;
  }

  if (code !== 'unavailable') return undefined;
  if (text === CLOSED_EARLY) return usesTls || hasAnswered ? 'closedAtOnce' : 'closedOnPlainText';
  if (usesTls && RESET_EARLY.test(details)) return 'closedAtOnce';
  return /ECONNREFUSED|resolution failed/.test(text) ? 'noListener' : undefined;
}

function replySizeOf({ details }: EtcdCallFailure): ReplySize | undefined {
  const [, bytes, limit] = /(?:\((\d+) vs\.? |larger than )(\d+)/.exec(details) ?? [];
  if (limit === undefined) return undefined;
  return { ...(bytes !== undefined && { bytes: Number(bytes) }), limitBytes: Number(limit) };
}

/** etcd's texts (`api/v3rpc/rpctypes/error.go`) that callers branch on. */
const etcdTexts: ReadonlyMap<string, EtcdErrorCode> = new Map<string, EtcdErrorCode>([
  ['etcdserver: mvcc: required revision has been compacted', 'compacted'],
  ['etcdserver: mvcc: required revision is a future revision', 'futureRevision'],
  ['etcdserver: permission denied', 'permissionDenied'],
  ['etcdserver: invalid auth token', 'invalidAuthToken'],
  ['etcdserver: revision of auth store is old', 'invalidAuthToken'],
  ['etcdserver: user name is empty', 'userEmpty'],
  ['etcdserver: authentication failed, invalid user ID or password', 'authentication'],
]);

const byGrpcCode: ReadonlyMap<number, (failure: EtcdCallFailure) => EtcdErrorCode> = new Map([
  [status.CANCELLED, textOr('other')],
  [status.UNKNOWN, textOr('other')],
  [status.INVALID_ARGUMENT, textOr('other')],
  [status.OUT_OF_RANGE, textOr('other')],
  [status.FAILED_PRECONDITION, textOr('other')],
  [status.UNAUTHENTICATED, textOr('authentication')],
  [status.PERMISSION_DENIED, () => 'permissionDenied'],
  [status.DEADLINE_EXCEEDED, () => 'deadline'],
  [status.UNIMPLEMENTED, unimplemented],
  [status.UNAVAILABLE, unavailable],
  [status.RESOURCE_EXHAUSTED, exhausted],
]);

function codeOf(failure: EtcdCallFailure): EtcdErrorCode {
  if (!speaksGrpc(failure)) return 'notEtcd';
  return byGrpcCode.get(failure.code)?.(failure) ?? 'other';
}

function textOr(otherwise: EtcdErrorCode): (failure: EtcdCallFailure) => EtcdErrorCode {
  return (failure) => etcdTexts.get(failure.details) ?? otherwise;
}

/**
 * False for an HTTP reply that is no gRPC: grpc-js maps its status to a gRPC code (404 to
 * Unimplemented). 429 and 502 to 504 come from a proxy whose etcd is away, so they stay unavailable.
 */
function speaksGrpc(failure: EtcdCallFailure): boolean {
  if (failure.code === UNAVAILABLE) return true;
  if (httpStatus.test(failure.details)) return false;
  return failure.contentType === undefined || isGrpcContentType(failure.contentType);
}

function isGrpcContentType(contentType: string): boolean {
  return contentType.toLowerCase().startsWith('application/grpc');
}

/** Classifies Unimplemented, which grpc-js also reports when a unary call ends with no message, or with two. */
function unimplemented({ details }: EtcdCallFailure): EtcdErrorCode {
  const broken = details === 'No message received' || details === 'Too many responses received';
  return broken ? 'malformedReply' : 'unimplemented';
}

const tlsTrouble =
  /certificate|altnames|name constraint|signature digest|critical extension|self[- ]signed|SSL routines|wrong version number|\bEPROTO\b|tlsv1|ERR_TLS|ERR_SSL|TLS (connection|handshake)|secure TLS/i;
const protocolTrouble = /Protocol error|ERR_HTTP2|Parse Error|frame size/i;

function unavailable({ details }: EtcdCallFailure): EtcdErrorCode {
  if (details.startsWith('etcdserver:')) return 'unavailable';
  if (tlsTrouble.test(details)) return 'tls';
  return protocolTrouble.test(details) ? 'notEtcd' : 'unavailable';
}

/** Classifies ResourceExhausted by grpc-js's text for an oversized reply. An oversized request has another text. */
function exhausted({ details }: EtcdCallFailure): EtcdErrorCode {
  return /^Received message .*larger than/.test(details) ? 'replyTooLarge' : 'other';
}

/** The message for the user: the innermost cause, without grpc-js's wrapping, codes and times. */
function messageOf({ code, details, contentType }: EtcdCallFailure): string {
  const foreign = contentType !== undefined && !isGrpcContentType(contentType);
  if (foreign && !httpStatus.test(details)) return `the reply is ${contentType}, not gRPC`;

  const text = tidyDetails(details);
  if (text === CLOSED_EARLY) return 'the server closed the connection before HTTP/2 began';
  return text || `gRPC status ${code}`;
}

function tidyDetails(details: string): string {
  const wrapped =
    /^No connection established\. Last error: (.*?)(?:\. Resolution note: .*)?$/s.exec(details);
  const text = (wrapped?.[1] ?? details)
    .replace(/ \(\d{4}-\d\d-\d\dT[\d:.]+Z\)/g, '')
    .replace(/^(?:Error(?: \[\w+\])?: )+/, '')
    .trim();
  return tlsReason(text) ?? text;
}
