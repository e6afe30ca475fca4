/** No mean of a whole resource stands for a namespace, one object, or a selector's matches. */
import { expect, it } from 'vitest';
import { requestOf } from '#diagnosis/audit/count/requestShape';
import { findBasis } from '#explain/answer/measure/basis';
import { measuredKeys } from '#explain/answer/estimate/estimateSample';
import { estimateCost } from '#explain/cost/estimateCost';
import type { StoredKeys } from '#explain/cost/estimateModel';
import { gatherFacts } from '#explain/facts/gatherFacts';

const stored = new Map([
  ['secrets', { keys: 120, bytes: 4_000_000 }],
  ['namespaces', { keys: 4, bytes: 2000 }],
]);
const facts = gatherFacts([{ origin: { kind: 'context' }, version: '1.30', stored }]);

function costOf(path: string, sample?: StoredKeys) {
  const asked = requestOf('list', `/api/v1/${path}`);
  return estimateCost(asked, facts, findBasis(asked, facts, sample).known);
}

const counted = (keys: number): StoredKeys => ({
  keys,
  matches: { kind: 'all' },
  source: { kind: 'index', objects: keys, places: 1 },
});

it('has no count for a namespace that nobody has counted', () => {
  const { etcd, sent } = costOf('namespaces/porch/secrets');
  expect([etcd.keys, sent.objects]).toEqual([undefined, undefined]);
});

it.each([
  ['namespaces/porch/secrets', counted(80)],
  ['namespaces/porch', undefined],
])('has no size for %s', (path, sample) => {
  const { etcd, sent } = costOf(path, sample);
  expect([etcd.bytes, sent.json]).toEqual([undefined, undefined]);
});

it('has the mean size for a namespace that has all objects', () => {
  expect(costOf('namespaces/porch/secrets', counted(120)).etcd.bytes?.likely).toBeCloseTo(4e6, -1);
});

it('says in the singular that the only object was read', () => {
  const cost = { requests: 1, keys: 1, bytes: 500 };
  const source = { kind: 'measured', objects: 1, places: 1, unreadable: 0, cost } as const;
  const { text } = findBasis(undefined, facts, { ...counted(1), source });
  expect(text).toBe('a count of 1 object, which was read');
});

it('sizes the matches in etcd apart from the other objects', () => {
  const place = { objects: 120, matched: 2, bytes: 4_000_000, addedBytes: 0, matchedBytes: 20_000 };
  const cost = { requests: 1, keys: 120, bytes: 4_000_000 };
  const sample = measuredKeys({
    keys: 120,
    places: [place],
    at: [1, 2],
    unreadable: 0,
    isFair: true,
    cost,
  });
  const { etcd, sent } = costOf('secrets?labelSelector=a', sample);
  expect(etcd.bytes?.likely).toBeCloseTo(4e6, -1);
  expect(sent.json?.likely).toBeCloseTo(27_000, -3);
});
