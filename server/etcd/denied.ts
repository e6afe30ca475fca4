/** Adds the user and key range to a permission error. etcd's message names neither. */
import { EtcdError, isEtcdError } from './errors';
import type { RangeRequest } from './interfaces';

/** Adds the denied read to a `permissionDenied` error. Returns other errors unchanged. */
export function withDeniedRead(
  error: unknown,
  { key, rangeEnd }: Pick<RangeRequest, 'key' | 'rangeEnd'>,
  user: string | undefined,
): unknown {
  if (!isEtcdError(error, 'permissionDenied')) return error;
  const { code, message, endpoint, grpcCode, method, cause } = error;
  return new EtcdError({
    code,
    message,
    endpoint,
    ...(grpcCode !== undefined && { grpcCode }),
    ...(method !== undefined && { method }),
    denied: { user, key, rangeEnd },
    cause,
  });
}
