import { describe, expect, it } from 'vitest';
import { parseStoredKeys } from '#explain/answer/estimate/parseStoredKeys';

const texts = { keys: '', matchRate: '', objectSize: '', clustered: false };

describe('parseStoredKeys', () => {
  it('accepts separators, percentages and units', () => {
    expect(
      parseStoredKeys({ ...texts, keys: ' 50,000 ', matchRate: '1 %', objectSize: '2KiB' }),
    ).toEqual({
      keys: 50_000,
      bytesPerKey: { likely: 2048, low: 2048, high: 2048 },
      matches: {
        kind: 'share',
        share: { likely: 0.01, low: 0.01, high: 0.01 },
        clustered: false,
      },
      source: { kind: 'given' },
    });
    expect(parseStoredKeys({ ...texts, keys: '5' })).toMatchObject({
      matches: { kind: 'unknown' },
    });
    expect(parseStoredKeys({ ...texts, keys: '5', matchRate: '.5' })).toMatchObject({
      matches: { share: { likely: 0.5 } },
    });
    expect(parseStoredKeys(texts)).toBeUndefined();
  });

  it.each([
    [{ matchRate: '1%' }, 'Enter the number of keys.'],
    [{ keys: 'many' }, '"many" is not a number of keys: use digits only.'],
    [{ keys: '9999999999999999' }, '"9999999999999999" is not a number of keys: use digits only.'],
    [{ keys: '5', matchRate: '1' }, '"1" is not a match rate, such as 1% or 0.01.'],
    [{ keys: '5', matchRate: '101%' }, '"101%" is not a match rate, such as 1% or 0.01.'],
    [{ keys: '5', objectSize: '2 apples' }, '"2 apples" is not a size, such as 2KiB.'],
    [{ keys: '\u202e5' }, '"\\u202e5" is not a number of keys: use digits only.'],
  ])('rejects %j with one sentence', (given, sentence) => {
    expect(parseStoredKeys({ ...texts, ...given })).toBe(sentence);
  });
});
