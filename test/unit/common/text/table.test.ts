import { expect, it } from 'vitest';
import { alignRow, alignTable } from '#common/text/table';

it('aligns columns by their width on a terminal, and leaves no spaces at the end', () => {
  const rows = [
    ['NAME', 'SIZE', 'NOTE'],
    ['日本語', '1', ''],
    ['e\u0301', '12,700', 'x'],
  ];
  expect(alignTable(rows, { isRight: (i) => i === 1 })).toEqual([
    'NAME       SIZE   NOTE',
    '日本語        1',
    'e\u0301        12,700   x',
  ]);
});

it('lets a wide cell push the rest of its line', () => {
  expect(alignRow(['abcdef', 'x', 'y'], [3, 2, 5], { gap: 2 })).toBe('abcdef  x   y');
});

it('aligns more rows than the argument limit of a call', () => {
  const rows = Array.from({ length: 150_000 }, (_, i) => [String(i), 'x']);
  expect(alignTable(rows)[0]).toBe('0        x');
});
