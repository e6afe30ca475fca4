/** Failures of the transport, as callers branch on them. */
import { NO_LEADER } from '#common/text/quorum';
import type { MethodName } from './rpc/methods';

export type EtcdErrorCode =
  /** The asked-for revision is compacted away. */
  | 'compacted'
  /** The asked-for revision is not reached yet. */
  | 'futureRevision'
  /** gRPC Unimplemented from a gRPC server: the RPC is not there. */
  | 'unimplemented'
  /** Something answered that does not speak gRPC (an HTTP error, a wrong protocol). */
  | 'notEtcd'
  | 'unavailable'
  | 'deadline'
  | 'cancelled'
  /** TLS handshake or certificate trouble. */
  | 'tls'
  /** Wrong user or password. */
  | 'authentication'
  /** The user may not read this range. */
  | 'permissionDenied'
  /** The server requires a user and none was given. */
  | 'userEmpty'
  /** The token was refused again after one renewal. */
  | 'invalidAuthToken'
  /** The reply is larger than the byte budget. */
  | 'replyTooLarge'
  /** The reply is not a valid message. */
  | 'malformedReply'
  /** Any other status; `grpcCode` and `message` say which. */
  | 'other';

export type TlsFault =
  | 'untrustedServer'
  | 'wrongServerName'
  | 'weakServerKey'
  | 'clientCertificate'
  /** The two sides share no algorithm or, with TLS 1.2, the client certificate is missing. */
  | 'handshakeRefused'
  | 'unsupportedServer'
  /** The port answered the handshake with something else, or speaks HTTP/2 without TLS. */
  | 'plainPort'
  /** A balancer or a tunnel with nothing behind it closes like this. So does a plain etcd, which `Session` then finds out. */
  | 'closedInHandshake';

/** Why a connection failed, as far as the texts of gRPC and the TLS library show it. */
export type ConnectionFault =
  | TlsFault
  /** The connection was refused, or the host is unknown. */
  | 'noListener'
  /** A TLS port closes like this on plain text, and so does a tunnel with nothing behind it. */
  | 'closedOnPlainText'
  /** The connection was accepted and closed, and TLS is not the reason. */
  | 'closedAtOnce';

export interface ReplySize {
  /** Undefined if the read ended at the limit. */
  readonly bytes?: number;
  readonly limitBytes: number;
}

export interface EtcdErrorDetail {
  readonly code: EtcdErrorCode;
  /** etcd's or gRPC's own text, such as `etcdserver: mvcc: required revision has been compacted`. */
  readonly message: string;
  readonly endpoint: string;
  /** Numeric gRPC status, when the failure came from gRPC. */
  readonly grpcCode?: number | undefined;
  /** The RPC that failed: `authenticate` when a call could not be made without a token. */
  readonly method?: MethodName | undefined;
  readonly denied?: DeniedRead | undefined;
  readonly fault?: ConnectionFault | undefined;
  readonly replySize?: ReplySize | undefined;
  /** `endpoint` names a snapshot file, and `message` is our own text. */
  readonly isSnapshot?: boolean;
  readonly cause?: unknown;
}

/** What a user was not permitted to read. */
export interface DeniedRead {
  /** Undefined without a login. etcd may then use the client certificate's name. */
  readonly user: string | undefined;
  readonly key: Uint8Array;
  /** Absent for a single key. */
  readonly rangeEnd: Uint8Array | undefined;
  /** What the user's roles allow it to read. Undefined if etcd did not tell. */
  readonly grants?: readonly Grant[] | undefined;
  /** The name in the client certificate, if etcd has no such user. */
  readonly unknownUser?: string | undefined;
}

/** Keys that a role may read. It is a hint: only a read shows what etcd allows now. */
export type Grant =
  | { readonly kind: 'key' | 'prefix'; readonly key: Uint8Array }
  | { readonly kind: 'range'; readonly key: Uint8Array; readonly rangeEnd: Uint8Array };

export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  readonly code: EtcdErrorCode;
  readonly endpoint: string;
  readonly grpcCode: number | undefined;
  readonly method: MethodName | undefined;
  /** Set only for `permissionDenied`. */
  readonly denied: DeniedRead | undefined;
  readonly fault: ConnectionFault | undefined;
  /** Set only for `replyTooLarge`. */
  readonly replySize: ReplySize | undefined;
  readonly isSnapshot: boolean;
  readonly #detail: EtcdErrorDetail;

  constructor(detail: EtcdErrorDetail) {
    super(detail.message, { cause: detail.cause });
    this.#detail = detail;
    this.code = detail.code;
    this.endpoint = detail.endpoint;
    this.grpcCode = detail.grpcCode;
    this.method = detail.method;
    this.denied = detail.denied;
    this.fault = detail.fault;
    this.replySize = detail.replySize;
    this.isSnapshot = detail.isSnapshot ?? false;
  }

  with(changes: Partial<EtcdErrorDetail>): EtcdError {
    return new EtcdError({ ...this.#detail, ...changes });
  }
}

/**
 * Whether a learner refused the call: it serves only serializable reads. Goes by the text, since the
 * status differs before etcd 3.6.
 */
export function isLearnerRefusal(error: unknown): boolean {
  return isEtcdError(error) && error.message === 'etcdserver: rpc not supported for learner';
}

/** Whether the member has no leader: during an election, without a quorum, or when it is cut off. */
export const isNoLeader = (error: unknown): boolean =>
  isEtcdError(error) && error.message === NO_LEADER;

export function isEtcdError(error: unknown, code?: EtcdErrorCode): error is EtcdError {
  return error instanceof EtcdError && (code === undefined || error.code === code);
}

/** Whether the error, or one that caused it, is etcd's refusal of a range. */
export const isDenied = (error: unknown): boolean =>
  isEtcdError(error, 'permissionDenied') || (error instanceof Error && isDenied(error.cause));

export function noneIfDenied(error: unknown): never[] {
  if (isEtcdError(error, 'permissionDenied')) return [];

  throw error;
}

/**
 * Ignores "permission denied" for an optional call, such as Status, which etcd 3.6.0 to 3.6.11 allows
 * only root. According to their source, so do 3.4.42 to 3.4.45 and 3.5.28 to 3.5.31.
 */
export function undefinedIfDenied(error: unknown): undefined {
  if (!isEtcdError(error, 'permissionDenied')) throw error;
}

export const errorText = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/** Whether etcd wants a login: we sent no user, and no client certificate names one that it has. */
export const needsUser = (error: unknown): boolean =>
  isEtcdError(error) && (error.code === 'userEmpty' || error.denied?.unknownUser !== undefined);
