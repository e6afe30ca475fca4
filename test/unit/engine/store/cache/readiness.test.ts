import { expect, it } from 'vitest';
import { Readiness } from '#engine/store/cache/readiness';

it('counts Retry-After from the first failure, also when a refill fails again', () => {
  let now = 0;
  const readiness = new Readiness({ monotonic: () => now });
  readiness.ready();
  now = 100_000;
  readiness.pending(new Error('the watch ended'));
  expect(readiness.refusal()).toMatchObject({ retryAfterSeconds: 1 });
  now += 40_000;
  readiness.pending(new Error('the list failed'));
  expect(readiness.refusal()).toMatchObject({ retryAfterSeconds: 11 });
});

it('stays stopped when a fill ends later', () => {
  const readiness = new Readiness({ monotonic: () => 0 });
  readiness.stopped(undefined);
  readiness.ready();
  expect(readiness.refusal()?.message).toBe('apiserver cacher is stopped');
});
