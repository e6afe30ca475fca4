import { expect, it } from 'vitest';
import { firstSource, notReadyError } from '#engine/store/cache/firstSource';

const left = { toEtcd: false, consistentRead: false };

it('sends a list to etcd only if etcd may serve it and the cache is not ready', () => {
  expect(firstSource(left, true, () => true)).toBe('cache');
  expect(firstSource(left, true, () => false)).toBe('etcd');
  expect(firstSource(left, false, () => false)).toBe('cache');
});

it('skips the readiness check for a list that goes to etcd anyway', () => {
  const asked = firstSource({ ...left, toEtcd: true }, false, () => expect.unreachable());
  expect(asked).toBe('etcd');
});

it('returns 429 with a retry delay while the cache is not ready', () => {
  const { status, reason, message, retryAfterSeconds } = notReadyError(30);
  expect({ status, reason, message, retryAfterSeconds }).toEqual({
    status: 429,
    reason: 'TooManyRequests',
    message: 'storage is (re)initializing',
    retryAfterSeconds: 6,
  });
});
