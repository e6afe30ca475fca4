/** Adds the user and key range to a permission error. etcd's message names neither. */
import { isEtcdError } from './errors';
import type { RangeRequest } from './interfaces';

/** Adds the denied read to a `permissionDenied` error. Returns other errors unchanged. */
export function withDeniedRead(
  error: unknown,
  { key, rangeEnd }: Pick<RangeRequest, 'key' | 'rangeEnd'>,
  user: string | undefined,
): unknown {
  if (!isEtcdError(error, 'permissionDenied')) return error;
  return error.with({ denied: { user, key, rangeEnd } });
}
