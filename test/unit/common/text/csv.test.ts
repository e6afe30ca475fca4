import { expect, it } from 'vitest';
import { csvText } from '#common/text/csv';

it('writes numbers as they are, nothing for unknown values, and no formulas', () => {
  expect(
    csvText(
      ['=a', 'b,c'],
      [
        [-2, '-2'],
        [null, undefined],
      ],
    ),
  ).toBe(`'=a,"b,c"\r\n-2,-2\r\n,\r\n`);
});

it.each([
  ['-3', '-3'],
  ['-1.5e-7', '-1.5e-7'],
  ['-3+1', "'-3+1"],
  ['-A1', "'-A1"],
  ['+3', "'+3"],
])('writes the text %s as %s', (text, cell) => {
  expect(csvText(['a'], [[text]])).toBe(`a\r\n${cell}\r\n`);
});

it('escapes control characters unless asked to keep them', () => {
  const rows = [['\r=1', '\u001b[2J']];
  expect(csvText(['a', 'b'], rows)).toBe('a,b\r\n\\r=1,\\x1b[2J\r\n');
  expect(csvText(['a', 'b'], rows, { keepControls: true })).toBe(`a,b\r\n"'\r'=1",\u001b[2J\r\n`);
});

it.each([
  ['a;=1+1', "a;'=1+1"],
  ['a;+1;@b; -2', "a;'+1;'@b;' -2"],
  ['a;"=1', `"a;'""=1"`],
  ['a\t=1', "a\t'=1"],
  ['a;b=1', 'a;b=1'],
])('keeps %j text in a spreadsheet that splits at semicolons or tabs', (text, cell) => {
  expect(csvText(['a'], [[text]], { keepControls: true })).toBe(`a\r\n${cell}\r\n`);
});
