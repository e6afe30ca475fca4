import { expect, it } from 'vitest';
import { parseShardSelector } from '#engine/kube/selectors/index';
import {
  canDelegateWhenNotReady,
  firstSource,
  notReadyError,
} from '#engine/store/cache/firstSource';
import { range } from '#test/lists/shards';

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

it('lets etcd serve a page of a shard while the cache is not ready', () => {
  const shard = parseShardSelector(range('0', '8'));
  const predicate = { label: undefined, field: undefined, shard, limit: 1n, continueToken: '' };
  expect(canDelegateWhenNotReady({ predicate })).toBe(true);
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
