/** An API server could not be read. The message starts in lower case and is safe to print. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';
}

/** The user's word cannot be the name of a resource. */
export class ResourceNameError extends ClusterError {}

export interface StatusFields {
  /** The HTTP status code. */
  readonly status: number;
  /** The Status's reason, such as `Expired`; may be empty. */
  readonly reason: string;
  /** The Status's message, made safe to print; may be empty. */
  readonly upstream: string;
  /** The replacement token of a 410; empty if there is none. */
  readonly continueToken: string;
}

/** The API server answered with an HTTP error. */
export class StatusError extends ClusterError implements StatusFields {
  readonly status: number;
  readonly reason: string;
  readonly upstream: string;
  readonly continueToken: string;

  constructor(message: string, fields: StatusFields) {
    super(message);
    this.status = fields.status;
    this.reason = fields.reason;
    this.upstream = fields.upstream;
    this.continueToken = fields.continueToken;
  }
}

/** The file of `--kubeconfig` cannot be read. */
export class KubeconfigFileError extends ClusterError {}

/** kubectl or a login plugin is missing, or did not start. */
export class ProgramStartError extends ClusterError {}

/** The context cannot be read directly, but kubectl may be able to read it. */
export class NeedsKubectlError extends ClusterError {}
