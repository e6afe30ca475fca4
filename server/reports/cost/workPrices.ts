/** What objects and bytes cost a calm API server. `audit` and `metrics` both use these prices. */

/** Typical milliseconds of work. A key is fetched and decoded; an event is copied and encoded. */
export const MS_PER = {
  key: 0.1,
  event: 0.1,
  scanned: 0.0005,
  byte: 25e-6,
  /** It is decoded, compared, stored and sent back. */
  writtenByte: 100e-6,
} as const;

/** Lower limits, for a list whose own time is known. Measured with `test/drill`. */
export const MIN_MS_PER = { key: 0.025, sentObject: 0.005 } as const;
