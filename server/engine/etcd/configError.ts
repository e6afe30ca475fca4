export type TlsPart = 'ca' | 'cert' | 'key' | 'passphrase';

/** An invalid connection configuration. The message is one sentence for the user. */
export class ConnectionConfigError extends Error {
  override readonly name = 'ConnectionConfigError';

  constructor(
    message: string,
    cause?: unknown,
    /** The TLS setting at fault, if known. */
    readonly part?: TlsPart,
  ) {
    super(message, { cause });
  }
}
