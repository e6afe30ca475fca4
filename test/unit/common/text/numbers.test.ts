import { describe, expect, it } from 'vitest';
import { bytesText, counted, mebibytes, roughBytes, thousands } from '#common/text/numbers';

describe('numbers', () => {
  it.each([
    [0, '0'],
    [999, '999'],
    [12_700, '12,700'],
    ['9223372036854775807', '9,223,372,036,854,775,807'],
    ['-1', '-1'],
    [1000, '1,000'],
    [1_234_567.5, '1,234,568'],
    [-1234n, '-1,234'],
  ])('%s as %j', (value, text) => {
    expect(thousands(value)).toBe(text);
  });

  it.each([
    [0, '0 B'],
    [999, '999 B'],
    [12.4, '12 B'],
    [999.6, '1.0 kB'],
    [1000, '1.0 kB'],
    [999_949, '999.9 kB'],
    [999_999, '1.0 MB'],
    [24_800_000, '24.8 MB'],
    [999_960_000, '1.0 GB'],
    [3_000_000_000_000, '3.0 TB'],
  ])('%d bytes', (count, text) => {
    expect(bytesText(count)).toBe(text);
  });
});

it('writes memory in the unit of its limit', () => {
  expect([0, 400_000, 9.96 * 1024 ** 2, 256 * 1024 ** 2, 2048 * 1024 ** 2].map(mebibytes)).toEqual([
    ...['0 MiB', '0.4 MiB', '10 MiB', '256 MiB', '2,048 MiB'],
  ]);
});

it('uses the singular only for one', () => {
  expect([0, 1, 1n, 4210n].map((count) => counted(count, 'key'))).toEqual([
    '0 keys',
    '1 key',
    '1 key',
    '4,210 keys',
  ]);
  expect(counted(2, 'policy', 'policies')).toBe('2 policies');
});

it('rounds an estimated size to two digits', () => {
  expect([512, 52_400_000, 1_234_000_000, 999_000].map(roughBytes)).toEqual([
    '510 B',
    '52 MB',
    '1.2 GB',
    '1.0 MB',
  ]);
});
