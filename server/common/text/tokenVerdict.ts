/** Whether an API server accepts a continue token, or why not. Engine and panel each word these. */
export type TokenVerdict =
  | 'ok'
  | 'credential'
  | 'notAToken'
  | 'unrecognizedVersion'
  | 'zeroRevision'
  | 'emptyStart'
  | 'uncleanStart';
