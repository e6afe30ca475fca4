import { expect, it } from 'vitest';
import { expectedRead } from '#cli/mcp/runList';

/** One large object in the sample makes the bytes uncertain. */
const fromEtcd = {
  keys: { likely: 40, low: 2, high: 40 },
  bytes: { likely: 23_000_000, low: 0, high: 73_000_000, doubt: 'wide' },
} as const;
const fromEither = {
  keys: { likely: 0, low: 0, high: 40, doubt: 'wide' },
  bytes: { likely: 0, low: 0, high: 73_000_000, doubt: 'wide' },
} as const;

it('takes the likely size of a list that etcd serves', () => {
  expect(expectedRead({ etcd: fromEtcd }, 'bytes')).toBe(23_000_000);
});

it('takes the same size if the watch cache may serve the list instead', () => {
  const otherwise = { cost: { etcd: fromEtcd } };
  expect(expectedRead({ etcd: fromEither, otherwise }, 'bytes')).toBe(23_000_000);
});

it("takes the upper limit if etcd's case has no figure of its own", () => {
  expect(expectedRead({ etcd: fromEither }, 'bytes')).toBe(73_000_000);
});
