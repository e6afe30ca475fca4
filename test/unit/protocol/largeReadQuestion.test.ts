/** The question before a large read: what it says, and when it needs no sample. */
import { expect, it, vi } from 'vitest';
import type { ListQuery, Measure } from '#protocol/model';
import type { CheckResult } from '#protocol/queries/check';
import { checkThenList } from '#protocol/queries/checkThenList';
import { readsAll } from '#protocol/queries/unlimited';
import { query } from '../client/support';

const LARGE: Measure = { keys: '47', bytes: 47e6, budget: -1, streams: false };

it.each<[Partial<ListQuery>, Partial<Measure>, string]>([
  [{ limit: '' }, { isSizeUnknown: true }, 'their size is unknown'],
  [{ contains: 'x' }, { isServed: true }, 'An API server cannot search'],
  [{ contains: 'x' }, {}, 'etcd cannot search'],
  [{ limit: '5', resourceVersion: '0' }, {}, 'ignores the limit'],
])('says why %j with %j is large', (asked, measured, why) => {
  expect(readsAll({ ...query, ...asked }, { ...LARGE, ...measured })).toContain(why);
});

it.each<[string, Measure, string]>([
  ['few objects', { ...LARGE, keys: '13', bytes: 1000 }, 'listed'],
  ['large objects', LARGE, 'declined'],
])('takes no sample if the pages so far show that %s remain', async (_, rest, end) => {
  const measure = vi.fn(() => Promise.resolve(LARGE));
  const check: Partial<CheckResult> = { problems: [], unlimited: false };
  const ended = await checkThenList(
    { query: { ...query, limit: '100' }, extent: 'all', rest },
    {
      check: () => Promise.resolve(check as CheckResult),
      measure,
      hasAgreed: () => Promise.resolve(false),
      confirm: () => Promise.resolve(false),
      isWanted: () => true,
      list: () => Promise.resolve(),
    },
  );
  expect(ended.end).toBe(end);
  expect(measure).not.toHaveBeenCalled();
});
