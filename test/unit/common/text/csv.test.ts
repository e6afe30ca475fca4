import { expect, it } from 'vitest';
import { csvText } from '../../../../server/common/text/csv';

it('writes numbers as they are, nothing for unknown values, and no formulas', () => {
  expect(
    csvText(
      ['=a', 'b,c'],
      [
        [-2, '-2'],
        [null, undefined],
      ],
    ),
  ).toBe(`'=a,"b,c"\r\n-2,'-2\r\n,\r\n`);
});

it('escapes control characters unless asked to keep them', () => {
  const rows = [['\r=1', '\u001b[2J']];
  expect(csvText(['a', 'b'], rows)).toBe('a,b\r\n\\r=1,\\x1b[2J\r\n');
  expect(csvText(['a', 'b'], rows, { keepControls: true })).toBe(`a,b\r\n"'\r=1",\u001b[2J\r\n`);
});
