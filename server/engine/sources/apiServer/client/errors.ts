import { tlsFaultOf } from '#engine/etcd/tlsErrors';

/**
 * - `unreachable`: no connection, a TLS error, or a connection that broke
 * - `login`: a credential plugin failed, credentials cannot be read, or the server answered 401
 * - `config`: the kubeconfig lacks the context or cannot be used
 */
export type ClusterErrorKind =
  'unreachable' | 'timeout' | 'overBudget' | 'login' | 'config' | 'other';

export interface ClusterErrorOptions extends ErrorOptions {
  readonly kind?: ClusterErrorKind;
  readonly duringLogin?: boolean;
}

/** An API server could not be read. The message starts in lower case and is safe to print. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';
  readonly kind: ClusterErrorKind;
  /** The time ran out in a login, before the server was asked. */
  readonly duringLogin: boolean;

  constructor(message: string, options: ClusterErrorOptions = {}) {
    super(message, options);
    this.kind = options.kind ?? 'other';
    this.duringLogin = options.duringLogin ?? false;
  }
}

export interface StatusFields {
  readonly status: number;
  /** The Status's reason, such as `Expired`; may be empty. */
  readonly reason: string;
  /** The Status's message, made safe to print; may be empty. */
  readonly upstream: string;
  /** The replacement token of a 410; empty if there is none. */
  readonly continueToken: string;
  /** The file with the credentials, if the user chose one. */
  readonly kubeconfig?: string | undefined;
}

export class StatusError extends ClusterError implements StatusFields {
  readonly status: number;
  readonly reason: string;
  readonly upstream: string;
  readonly continueToken: string;
  kubeconfig: string | undefined;

  constructor(message: string, fields: StatusFields) {
    super(message, { kind: fields.status === 401 ? 'login' : 'other' });
    this.status = fields.status;
    this.reason = fields.reason;
    this.upstream = fields.upstream;
    this.continueToken = fields.continueToken;
    this.kubeconfig = fields.kubeconfig;
  }
}

/** The server works, but does not show this path to this user. */
export const isRefusal = (error: unknown): boolean =>
  error instanceof StatusError && (error.status === 403 || error.status === 404);

export const isForbidden = (error: unknown): error is StatusError =>
  error instanceof StatusError && error.status === 403;

export const isOverBudget = (error: unknown): boolean =>
  error instanceof ClusterError && error.kind === 'overBudget';

/** The server does not know who we are. One that allows anonymous users says so with a 403. */
export const needsLogin = ({ status, upstream }: StatusFields): boolean =>
  status === 401 || (status === 403 && upstream.includes('"system:anonymous"'));

/**
 * Kubernetes knows the user, and refuses. A gateway's 403 has no Status, and may end with the next
 * network. That of a user who is not logged in ends with the next login.
 */
export const lacksPermission = (error: unknown): error is StatusError =>
  isForbidden(error) && error.reason === 'Forbidden' && !needsLogin(error);

/** The server refused our client certificate in the TLS handshake, so it lives. */
export const refusesCertificate = (error: unknown): boolean =>
  error instanceof Error && tlsFaultOf(error.cause) === 'clientCertificate';

/** A 403 for a namespaced resource in all namespaces. */
export class AllNamespacesError extends StatusError {
  constructor(
    error: StatusError,
    readonly contextNamespace: string | undefined,
  ) {
    super(error.message, error);
  }
}

export class KubeconfigFileError extends ClusterError {
  override readonly kind = 'config';
}

/** The kubeconfig no longer shows that the context has the cluster and user that we connected with. */
export class KubeconfigChangedError extends ClusterError {
  override readonly kind = 'config';
}

/** One of the context's files is missing, empty or unreadable, as it is while a program writes it. */
export class KubeconfigGoneError extends KubeconfigChangedError {}

export class LoginCancelledError extends ClusterError {
  constructor() {
    super('the login was cancelled', { kind: 'login' });
  }
}

/** Nothing was sent: the request may start no credential plugin, and kubectl might. */
export class MayLogInError extends ClusterError {}

/** `/metrics` and the lists of everyday resources were refused, so no other resource was tried. */
export class LockedOutError extends StatusError {
  constructor(error: StatusError) {
    super(error.message, error);
  }
}

/** A list of every kind has stopped, since the role allows none of the everyday kinds. */
export class UntriedKindsError extends StatusError {
  constructor(readonly refusal: StatusError) {
    super(refusal.message, refusal);
  }
}

/** Nothing was sent: it would fetch whole Secrets without an Accept header, which kubectl cannot set. */
export class NeedsAcceptError extends ClusterError {}

/** kubectl's connection broke or its handshake timed out, so the next kubectl may connect. */
export class LostConnectionError extends ClusterError {}

/** kubectl or a credential plugin is missing, or did not start. */
export class ProgramStartError extends ClusterError {}

/** The context cannot be read directly, but kubectl may be able to read it. */
export class NeedsKubectlError extends ClusterError {
  constructor(message: string, options?: ClusterErrorOptions) {
    super(message, { kind: 'config', ...options });
  }
}

export class MissingContextError extends NeedsKubectlError {
  constructor(
    message: string,
    readonly contexts: readonly string[] = [],
    readonly wanted?: string,
  ) {
    super(message);
  }
}

/** The one error to show after our own HTTP client, and then kubectl, failed. */
export function bothFailed(direct: NeedsKubectlError, error: unknown): unknown {
  const cannotStart = error instanceof ProgramStartError;
  const lacksContext = /current-context is not set|cannot locate context/.test(String(error));

  // If kubectl does not know the context either, our error is better: it can list the contexts.
  if (direct instanceof MissingContextError && (cannotStart || lacksContext)) return direct;

  // kubectl ran, so its error says what is wrong. Otherwise the user needs both reasons.
  if (!cannotStart) return error;

  const { message, kind } = direct;
  return new ClusterError(`${message}, and ${error.message}`, { kind, cause: error });
}
