import { describe, expect, it } from 'vitest';
import {
  labelSelectorOfObject,
  namespaceNameErrors,
  parseInt64,
  parseLabelSelectorObject,
  SelectorError,
} from '#engine/kube/selectors/index';
import { labelSelectorMap, validateLabels } from '../../../../vectors/upstreamFunctions';

describe('parseLabelSelectorObject', () => {
  it('points at the requirement that cannot be converted', () => {
    const error = (text: string) => {
      try {
        parseLabelSelectorObject(text);
      } catch (thrown) {
        if (thrown instanceof SelectorError) return thrown;
      }
      throw new Error('no SelectorError');
    };
    expect(error('a=b, c>12')).toMatchObject({
      message: `"gt" isn't supported in label selectors`,
      span: { start: 5, end: 9 },
    });
    expect(error('a=(')).toMatchObject({
      message: `couldn't parse the selector string "a=(": unable to parse requirement: found '(', expected: identifier`,
      span: { start: 2, end: 3 },
    });
  });

  it('accepts labels named like Object.prototype members', () => {
    const { matchLabels } = parseLabelSelectorObject('constructor=a,toString=b');
    expect([...matchLabels]).toEqual([
      ['constructor', 'a'],
      ['toString', 'b'],
    ]);
    const selector = labelSelectorOfObject({ matchLabels, matchExpressions: [] });
    expect(selector.matches(new Map())).toBe(false);
    expect(selector.matches(matchLabels)).toBe(true);
  });
});

describe('labelSelectorMap', () => {
  it('does not change the object', () => {
    const matchLabels = new Map([['a', 'b']]);
    const expression = { key: 'a', operator: 'In', values: ['c'] };
    const { map } = labelSelectorMap({ matchLabels, matchExpressions: [expression] });
    expect(map?.get('a')).toBe('c');
    expect(matchLabels.get('a')).toBe('b');
  });
});

describe('validateLabels', () => {
  it('names type, field and value of each error', () => {
    expect(validateLabels(new Map([['a', 'x'.repeat(64)]]), 'metadata.labels')).toEqual([
      {
        type: 'FieldValueInvalid',
        field: 'metadata.labels',
        message: `metadata.labels: Invalid value: "${'x'.repeat(64)}": must be no more than 63 bytes`,
      },
    ]);
  });
});

describe('namespaceNameErrors', () => {
  it('refuses a trailing dash and dots', () => {
    expect(namespaceNameErrors('web')).toEqual([]);
    expect(namespaceNameErrors('web-')).toHaveLength(1);
    expect(namespaceNameErrors('a.b')).toEqual(['must not contain dots']);
  });
});

describe('parseInt64', () => {
  it.each([
    ['0', 0n],
    ['-0', 0n],
    ['+7', 7n],
    ['007', 7n],
    ['9223372036854775807', 2n ** 63n - 1n],
    ['-9223372036854775808', -(2n ** 63n)],
    [`${'0'.repeat(1_000_000)}5`, 5n],
  ])('reads %.40s', (text, value) => {
    expect(parseInt64(text)).toBe(value);
  });

  it.each(['', '+', '-', '+-1', '1_000', '1e3', '0x10', '1.0', ' 1', '１', '9223372036854775808'])(
    'refuses %j',
    (text) => {
      expect(parseInt64(text)).toBeUndefined();
    },
  );
});
