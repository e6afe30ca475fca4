import { expect, it } from 'vitest';
import { receiptKeyText, rowCountText } from '#common/text/rows';

it('escapes control characters in a key', () => {
  expect(receiptKeyText('/a\u0000b\u007f')).toBe('/a\\x00b\\x7f');
  expect(receiptKeyText({ hex: '2f72ff' })).toBe('0x2f72ff');
});

it.each([
  [0, 0, false, 'No rows'],
  [1, 0, false, '1 row · complete'],
  [100, null, false, '100 rows · more may follow'],
  [100, 19_900, false, '100 of 20,000 rows'],
  [5, 0, true, '5 rows after the continue token'],
  [5, 2, true, '5 of 7 rows after the continue token'],
])(
  'describes %s rows with %s remaining (after a token: %s)',
  (count, remaining, afterToken, text) => {
    expect(rowCountText(count, remaining, afterToken)).toBe(text);
  },
);
