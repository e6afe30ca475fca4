/** What the Token tab says about the objects and pages after a token. */
import { expect, it } from 'vitest';
import type { Failure } from '#protocol/messages/errors';
import type { ListQuery, TotalEntry } from '#protocol/model';
import { afterPageTexts } from '../../../../webview/panel/run/afterPage';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { freshRun, type Run, type RunCause } from '../../../../webview/panel/run/run';
import { answered, goingOn } from '#test/lists/answeredRun';
import * as data from '../../support/data';

function firstPage(over: Partial<TotalEntry>, query: Partial<ListQuery> = {}): Run {
  const total = data.total({ returned: 500, continue: 'A', remainingItemCount: 12_500, ...over });
  const run = freshRun('1', { ...emptyQuery, limit: '500', ...query }, false);
  return { ...answered(run, [], data.done({ total })), rowCount: 500 };
}

it('gives a harmless pace last', () => {
  expect(afterPageTexts(firstPage({ durationMs: 1000 }), 0)).toEqual([
    '12,500 more objects follow. The list has 26 pages.',
    expect.stringContaining('about 12 s a page'),
    expect.stringContaining(
      '26 pages take about 26 s. That leaves the client 4 min 34 s for its own work.',
    ),
  ]);
});

it.each([
  [15_000, '26 pages take about 6 min 30 s: the list may end with 410 Gone.'],
  [30_000, '26 pages take about 13 min: expect 410 Gone.'],
])('warns beside the count if the first page took %i ms', (durationMs, end) => {
  expect(afterPageTexts(firstPage({ durationMs }), 0)).toEqual([
    `12,500 more objects follow. The list has 26 pages. At this run's ${durationMs / 1000} s a page, ${end}`,
    expect.stringContaining('about 12 s a page'),
  ]);
});

it("does not assume an API server's compaction for a prefix", () => {
  expect(afterPageTexts(firstPage({}, { resource: 'config/' }), 0)).toEqual([
    '12,500 more objects follow. The list has 26 pages.',
  ]);
});

it('leaves our own samples out of the pace', () => {
  const samples = { requests: 1, keys: 10, bytes: 20_000, durationMs: 300 };
  const run = firstPage({ samples, durationMs: 312 });
  expect(afterPageTexts(run, 0).at(-1)).toMatch(/^At this run's 12 ms a page/);
});

it('does not count the pages before the token of the query', () => {
  const [count, expiry] = afterPageTexts(firstPage({}, { continueToken: 'Z' }), 0);
  expect(count).toBe(
    "12,500 more objects follow. The list has 26 pages from the query's token on.",
  );
  expect(expiry).toContain('5 to 10 min after it was current');
});

it('does not say that the token of a snapshot expires', () => {
  const run: Run = { ...firstPage({}), source: { kind: 'snapshot', id: 'a.db' } };
  expect(afterPageTexts(run, 0)).toHaveLength(1);
});

it('has no figures for an expired token from the pages of a later revision', () => {
  const failed = data.done({ total: data.total({ returned: 0 }), failure: data.expired });
  const gone = answered(goingOn(firstPage({}), 'nextPage'), [], failed);
  const total = data.total({ returned: 500, continue: 'B', remainingItemCount: 7 });
  const run = answered(goingOn(gone, 'laterSnapshot'), [], data.done({ total }));
  expect(afterPageTexts(run, 0)).toEqual([]);
  expect(afterPageTexts(run, 1)).toEqual(['7 more objects follow. The list has 3 pages.']);
});

it('does not subtract the rows that a failed page delivered', () => {
  const start = firstPage({ returned: 20, remainingItemCount: null }, { limit: '20' });
  const read = (run: Run, cause: RunCause, over: Partial<TotalEntry>, failure?: Failure): Run => {
    const total = data.total({ remainingItemCount: null, ...over });
    const done = answered(
      goingOn(run, cause),
      [],
      data.done({ total, ...(failure && { failure }) }),
    );
    return { ...done, rowCount: run.rowCount + total.returned };
  };
  const gone = read(
    { ...start, rowCount: 20 },
    'nextPage',
    { returned: 5, continue: '' },
    data.expired,
  );
  const later = read(gone, 'laterSnapshot', { returned: 20, continue: 'B', remainingItemCount: 3 });
  const whole = read(later, 'nextPage', { returned: 3, continue: '' });
  for (const run of [later, whole]) {
    expect(afterPageTexts(run, 1)).toEqual(['3 more objects follow. The list has 3 pages.']);
  }
});

it.each([
  ['', true],
  ['Exact', true],
  ['NotOlderThan', false],
] as const)('dates a revision with match "%s" back: %s', (resourceVersionMatch, isEarlier) => {
  const run = firstPage({}, { resourceVersion: '7', resourceVersionMatch });
  expect(afterPageTexts(run, 0)[1]?.includes('after it was current')).toBe(isEarlier);
});
