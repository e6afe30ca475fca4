/** The source has no history that we can read. The message says why. */
export class NoHistoryError extends Error {
  override readonly name = 'NoHistoryError';
}
