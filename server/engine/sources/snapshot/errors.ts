/** The file is not a bbolt database, or it is damaged. The message says which. */
export class BoltError extends Error {
  override readonly name = 'BoltError';
}

/** A page is whole, but has other keys than its branch says. etcd reuses pages while a file is copied. */
export class MisplacedPageError extends BoltError {}

/** We know what the file is, or what failed. The message also says what to do. */
export class UnusableSnapshotError extends Error {
  override readonly name = 'UnusableSnapshotError';
}

/** The cause of a failed read if the open file was overwritten. */
export class SnapshotChangedError extends Error {
  override readonly name = 'SnapshotChangedError';
  constructor(readonly path: string) {
    super('the file was overwritten');
  }
}

/** A snapshot cannot be opened. The cause is an error above, of an archive, or of the file system. */
export class SnapshotFileError extends Error {
  override readonly name = 'SnapshotFileError';
  constructor(
    readonly path: string,
    cause: Error,
    /** With `skipsDamage`, a part of the file can be read. */
    readonly canSkip = false,
  ) {
    super(cause.message, { cause });
  }
}
