/** Adds the user, the key range and the user's grants to a permission error. etcd names none. */
import { isEtcdError } from './errors';
import type { OwnGrants } from './grants';
import type { CallOptions, RangeRequest } from './interfaces';

/** Rejects with `error`, which has the denied read if its code is `permissionDenied`. */
export type ThrowDenied = (
  error: unknown,
  request: Pick<RangeRequest, 'key' | 'rangeEnd'>,
  options: CallOptions | undefined,
) => Promise<never>;

export function createThrowDenied(
  user: string | undefined,
  own: Pick<OwnGrants, 'read'>,
): ThrowDenied {
  return async (error, { key, rangeEnd }, options) => {
    if (!isEtcdError(error, 'permissionDenied')) throw error;
    // The periodic checks of a connection name their endpoint, and nobody reads their refusals.
    const grants = options?.endpoint === undefined ? await own.read(options?.signal) : undefined;
    throw error.with({ denied: { user, key, rangeEnd, grants } });
  };
}
