/** The question before one large read: when it comes, and what it says. */
import { expect, it } from 'vitest';
import type { ListQuery, Measure } from '#protocol/model';
import { readsAll, weightOf, type ListWeight } from '#protocol/queries/unlimited';
import { query } from '../client/support';

const LARGE: Measure = { keys: '147', bytes: 47e6, budget: -1, streams: false };

it.each<[Partial<ListQuery>, Partial<Measure>, string]>([
  [{ limit: '' }, { isSizeUnknown: true }, 'their size is unknown'],
  [{ limit: '' }, { mostBytes: 90e6 }, "up to 90 MB, which is etcd's size in use"],
  [{ resource: '/registry/', namespace: 'a' }, {}, 'all 147 objects of namespace a without a'],
  [{ resource: '/registry/', namespace: '' }, {}, 'in one reply'],
  [{ namespace: 'a' }, {}, 'all 147 pods of namespace a in one reply'],
  [{ limit: '5', resourceVersion: '0' }, {}, 'ignores the limit'],
])('says why %j with %j is large', (asked, measured, why) => {
  expect(readsAll({ ...query, ...asked }, { ...LARGE, ...measured })).toContain(why);
});

it.each<[Partial<Measure>, ListWeight]>([
  [{ keys: '85', bytes: 60e6 }, 'heavy'],
  [{ keys: '500', isFiltered: true }, 'light'],
  [{ keys: '501', isFiltered: true }, 'heavy'],
  [{ keys: '501', isFiltered: true, bytes: 20e6 }, 'light'],
  [{ keys: '500', isSizeUnknown: true }, 'light'],
  [{ keys: '501', isSizeUnknown: true }, 'heavy'],
  [{ loadsNoServer: true }, 'light'],
  [{ loadsNoServer: true, budget: 40e6 }, 'tooHeavy'],
  [{ bytes: 20e6 }, 'light'],
  [{ budget: 40e6 }, 'tooHeavy'],
  [{ keys: '501', bytes: 1000, mostBytes: 90e6, budget: 40e6 }, 'heavy'],
  [{ keys: '500', bytes: 1000, mostBytes: 90e6 }, 'light'],
  [{ keys: '500', mostBytes: 90e6 }, 'heavy'],
])('weighs a read of %j as %s', (measured, weight) => {
  expect(weightOf({ ...LARGE, ...measured })).toBe(weight);
});
