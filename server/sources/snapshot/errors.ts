/** The file is not a bbolt database, or it is damaged. The message says which. */
export class BoltError extends Error {
  override readonly name = 'BoltError';
}

/** A snapshot cannot be opened. The cause is a `BoltError`, or an error of the file system. */
export class SnapshotFileError extends Error {
  override readonly name = 'SnapshotFileError';
  constructor(
    readonly path: string,
    cause: Error,
  ) {
    super(cause.message, { cause });
  }
}
