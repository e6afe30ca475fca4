/** Adds the user, the key range and the user's grants to a permission error. etcd names none. */
import { compareBytes, equalBytes, nextKey, prefixEnd } from '#common/cluster/bytes';
import { isEtcdError, type Grant } from './errors';
import type { OwnGrants } from './grants';
import type { CallOptions, RangeRequest } from './interfaces';
import { isNul } from './kineRange';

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
    const told = options?.endpoint === undefined ? await own.read(options?.signal) : {};

    // etcd's proxy with --namespace adds a prefix to our keys, but not to those of a grant.
    const isMisleading = told.grants?.some((grant) => allows(grant, key, rangeEnd));
    const grants = isMisleading ? undefined : told.grants;

    // A user who has logged in, and is unknown now, was deleted.
    const unknownUser = user === undefined ? told.unknownUser : undefined;
    throw error.with({ denied: { user, key, rangeEnd, grants, unknownUser } });
  };
}

function allows(grant: Grant, key: Uint8Array, rangeEnd: Uint8Array | undefined): boolean {
  if (grant.kind === 'key') return !rangeEnd?.length && equalBytes(grant.key, key);
  if (compareBytes(key, grant.key) < 0) return false;

  const grantEnd = grant.kind === 'range' ? grant.rangeEnd : prefixEnd(grant.key);
  const readEnd = rangeEnd?.length ? rangeEnd : nextKey(key);
  return isNul(grantEnd) || (!isNul(readEnd) && compareBytes(readEnd, grantEnd) <= 0);
}
