import { expect, it } from 'vitest';
import { isSlip, misspelledLabel } from '#selectors/language/selectors/typos';

it.each([
  ['web-app', 'WebApp'],
  ['db-1', 'db1'],
  ['1.2.3', '1-2-3'],
  ['nginx', 'ngnix'],
])('reports %s as a typo of %s', (a, b) => {
  expect(isSlip(a, b)).toBe(true);
});

it.each([
  ['db-1', 'db-2'],
  ['1.1.10', '1.11.0'],
  ['1.2.3', '1.23'],
  ['v1.2.1', 'v1.21'],
  ['shard-1-12', 'shard-11-2'],
])('does not report %s as a typo of %s, which has other numbers', (a, b) => {
  expect(isSlip(a, b)).toBe(false);
});

it('names a misspelled key before another key of the same meaning', () => {
  const labels = new Map([
    ['app', 'web'],
    ['app.kubernetes.io/nmae', 'web'],
  ]);
  const [key, span] = ['app.kubernetes.io/name', { start: 0, end: 0 }];
  expect(
    misspelledLabel({ kind: 'label', key, operator: '=', values: ['web'], span }, { labels }),
  ).toEqual(['app.kubernetes.io/nmae', 'web']);
});
