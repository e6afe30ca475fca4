import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Span } from '#engine/kube/selectors/index';
import {
  lexLabelSelector,
  parseLabelSelector,
  parseLabelSelectorDetailed,
  SelectorError,
} from '#engine/kube/selectors/index';
import type * as counted from '#engine/kube/selectors/index';
import { bySize, runs } from '#test/testSize';
import { stepCounter } from '../../../support/countSteps';

const steps = stepCounter<typeof counted>('server/engine/kube/selectors/index.ts');

function errorOf(text: string): SelectorError {
  const { error } = parseLabelSelectorDetailed(text);
  if (error === null) throw new Error(`${text} parses`);
  return error;
}

/** The requirements, with the source text of each span. */
function written(text: string) {
  const cut = ({ start, end }: Span) => text.slice(start, end);
  return parseLabelSelectorDetailed(text).requirements.map((requirement) => ({
    whole: cut(requirement.span),
    key: requirement.key && cut(requirement.key.span),
    operator: requirement.operator && [requirement.operator.name, cut(requirement.operator.span)],
    values: requirement.values.map(({ span }) => cut(span)),
    complete: requirement.requirement !== null,
  }));
}

describe('tokens', () => {
  it('have spans in UTF-16 offsets', () => {
    const text = ' 😀 notin(a ,b)';
    const tokens = lexLabelSelector(text);
    expect(tokens.map(({ kind, span }) => [kind, span.start, span.end])).toEqual([
      ['Identifier', 1, 3],
      ['NotIn', 4, 9],
      ['OpenPar', 9, 10],
      ['Identifier', 10, 11],
      ['Comma', 12, 13],
      ['Identifier', 13, 14],
      ['ClosedPar', 14, 15],
      ['EndOfString', 15, 15],
    ]);
  });

  it('end at a NUL between tokens, but skip one right after a token', () => {
    const spans = lexLabelSelector('a\0=b \0c').map(({ kind, span }) => [kind, span.start]);
    expect(spans).toEqual([
      ['Identifier', 0],
      ['Equals', 2],
      ['Identifier', 3],
      ['EndOfString', 5],
    ]);
  });

  it('cover every character except whitespace and NULs, in order', async () => {
    const piece = fc.constantFrom(
      'a',
      'in',
      ' ',
      '=',
      '!',
      '(',
      ')',
      ',',
      '>',
      '<',
      '\0',
      '😀',
      '\t',
    );
    await fc.assert(
      fc.property(fc.array(piece), (pieces) => {
        const text = pieces.join('');
        let at = 0;
        for (const token of lexLabelSelector(text)) {
          expect(text.slice(at, token.span.start)).toMatch(/^[ \t\r\n\0]*$/);
          expect(text.slice(token.span.start, token.span.end)).toBe(token.text);
          at = token.span.end;
        }
      }),
    );
  });
});

describe('requirements', () => {
  it('keep their source order and spans', () => {
    expect(written('z = 1, !y ,x in ( b,a ),w,v>5')).toEqual([
      { whole: 'z = 1', key: 'z', operator: ['=', '='], values: ['1'], complete: true },
      { whole: '!y', key: 'y', operator: ['!', '!'], values: [], complete: true },
      {
        whole: 'x in ( b,a )',
        key: 'x',
        operator: ['in', 'in'],
        values: ['b', 'a'],
        complete: true,
      },
      { whole: 'w', key: 'w', operator: ['exists', ''], values: [], complete: true },
      { whole: 'v>5', key: 'v', operator: ['gt', '>'], values: ['5'], complete: true },
    ]);
  });

  it('have empty values where one is missing', () => {
    const text = 'x in (,a,,b,)';
    const [requirement] = parseLabelSelectorDetailed(text).requirements;
    expect(requirement?.values.map(({ text: value, span }) => [value, span.start])).toEqual([
      ['', 6],
      ['a', 7],
      ['', 9],
      ['b', 10],
      ['', 12],
    ]);
    expect(requirement?.requirement?.values).toEqual(['', 'a', 'b']);
  });

  it('are sorted in the selector, not in the text', () => {
    const { selector } = parseLabelSelectorDetailed('b in (y,x),a');
    expect(selector?.toString()).toBe('a,b in (x,y)');
  });
});

describe('half-typed text', () => {
  it.each([
    ['a=1,', [{ key: 'a', complete: true }]],
    [
      'a=1,b',
      [
        { key: 'a', complete: true },
        { key: 'b', complete: true },
      ],
    ],
    ['a=1,b in', [{ key: 'a' }, { key: 'b', operator: ['in', 'in'], values: [], complete: false }]],
    [
      'a=1,b in (',
      [{ key: 'a' }, { key: 'b', operator: ['in', 'in'], values: [], complete: false }],
    ],
    ['b in (x', [{ key: 'b', values: ['x'], whole: 'b in (x', complete: false }]],
    ['b in (x,', [{ key: 'b', values: ['x'], complete: false }]],
    ['b notin (x,y', [{ operator: ['notin', 'notin'], values: ['x', 'y'], complete: false }]],
    ['!', [{ key: null, operator: ['!', '!'], complete: false }]],
    ['a b', [{ key: 'a', operator: null, whole: 'a', complete: false }]],
    ['-a=1', [{ key: '-a', operator: null, complete: false }]],
    ['a=-', [{ key: 'a', values: ['-'], complete: false }]],
    ['a=1,=', [{ key: 'a', complete: true }]],
    ['', []],
  ])('%j keeps the requirements before the error', (text, expected) => {
    expect(written(text)).toMatchObject(expected);
    expect(written(text)).toHaveLength(expected.length);
  });
});

describe('errors', () => {
  it.each([
    [',a', 0, 1],
    ['a,', 2, 2],
    ['a=b  c', 5, 6],
    ['a nope', 2, 6],
    ['a in b', 5, 6],
    ['a in (b', 7, 7],
    ['a in (b=', 7, 8],
    ['a in (b,(', 8, 9],
    ['x=1,-key in (a)', 4, 8],
    ['x=1,k in (ok, bad-, worse_)', 14, 18],
    ['x>abc', 2, 5],
    ['x>', 2, 2],
    ['!!a', 1, 2],
    ['a =(', 3, 4],
  ])('point at the offending characters of %j', (text, start, end) => {
    expect(errorOf(text).span).toEqual({ start, end });
  });

  it('have the full upstream message, with Go quoting', () => {
    expect(errorOf('a=\u00a0é').message).toBe(
      'unable to parse requirement: values[0][a]: Invalid value: "\\u00a0é": ' +
        "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', " +
        'and must start and end with an alphanumeric character ' +
        "(e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')",
    );
  });
});

const piece = fc.constantFrom(
  ...[
    'a',
    'b.c/d',
    'in',
    ' in ',
    'notin',
    ' notin (',
    '(',
    ')',
    ',',
    '=',
    '==',
    '!=',
    '!',
    '>',
    '<',
  ],
  ...[
    ' ',
    '\t',
    '\0',
    '-',
    '_',
    '.',
    '/',
    '1',
    '99999999999999999999',
    '😀',
    '\ud800',
    'é',
    '"',
    '\\',
  ],
);

describe('any text', () => {
  const check = (text: string): void => {
    const detailed = parseLabelSelectorDetailed(text);
    expect(detailed.error === null).toBe(detailed.selector !== null);
    if (detailed.error !== null) {
      const { start, end } = detailed.error.span;
      expect(start >= 0 && start <= end && end <= text.length).toBe(true);
      expect(() => parseLabelSelector(text)).toThrow(SelectorError);
    }
  };

  it('parses, or fails with a SelectorError whose span is inside the text', async () => {
    await fc.assert(fc.property(fc.string({ unit: 'binary' }), check), runs(100, 500));
    await fc.assert(
      fc.property(fc.array(piece), (pieces) => {
        check(pieces.join(''));
      }),
      runs(200, 2000),
    );
  });

  it('round-trips through toString', async () => {
    const value = fc.constantFrom('', 'a', 'B', '1.x', 'in', 'notin');
    const key = fc.constantFrom('a', 'b', 'in', 'x.y/z', 'notin');
    const requirement = fc.oneof(
      fc.tuple(key, fc.constantFrom('=', '==', '!='), value).map((parts) => parts.join('')),
      fc.tuple(key, fc.constantFrom('>', '<'), fc.nat()).map((parts) => parts.join('')),
      fc
        .tuple(key, fc.constantFrom('in', 'notin'), fc.array(value))
        .map(([name, operator, values]) => `${name} ${operator} (${values.join(',')})`),
      key,
      key.map((name) => `!${name}`),
    );
    await fc.assert(
      fc.property(fc.array(requirement, { maxLength: 11 }), (requirements) => {
        const once = parseLabelSelector(requirements.join(' , '));
        const twice = parseLabelSelector(once.toString());
        expect(twice.requirements).toEqual(once.requirements);
        expect(twice.toString()).toBe(once.toString());
      }),
      runs(100, 1000),
    );
  });
});

describe('a long text', () => {
  const listOf = (count: number, part: (i: number) => string): string =>
    Array.from({ length: count }, (_, i) => part(i)).join();

  it.each<[string, (size: number) => string]>([
    ['a long key', (size) => 'a'.repeat(size)],
    ['a long bad key', (size) => `${'a'.repeat(size)}-`],
    ['a long value', (size) => `a=${'a.'.repeat(size / 2)}`],
    ['a long DNS prefix', (size) => `${'a.'.repeat(size / 2)}a/b`],
    ['slashes', (size) => '/'.repeat(size)],
    ['digits', (size) => `a>${'9'.repeat(size)}`],
    ['parentheses', (size) => '('.repeat(size / 2)],
    ['exclamation marks', (size) => '!'.repeat(size / 2)],
    ['blanks', (size) => `${' '.repeat(size)}=`],
    ['NULs', (size) => `a${'\0'.repeat(size)}`],
    ['emoji', (size) => '😀'.repeat(size / 4)],
    ['lone surrogates', (size) => '\ud800'.repeat(size / 4)],
    ['commas in a list', (size) => `a in (${','.repeat(size / 4)})`],
    ['bad values', (size) => `a in (${listOf(size / 40, (i) => `-${i}`)})`],
    ['half a list', (size) => `a in (${listOf(size / 20, (i) => `v${i}`)}`],
    ['requirements', (size) => listOf(size / 40, (i) => `k${(i * 7919) % 1000}!=v${i}`)],
  ])('of %s is parsed in linear time', (_, textOf) => {
    const size = bySize(4_000, 100_000);
    const stepsFor = (text: string): number =>
      steps((selectors) => selectors.parseLabelSelectorDetailed(text).selector?.toString());
    expect(stepsFor(textOf(2 * size))).toBeLessThan(2.5 * stepsFor(textOf(size)));
  });

  it('of many values is matched without a scan', () => {
    const stepsFor = (count: number): number => {
      const text = `a in (${listOf(count, (i) => `v${i}`)})`;
      return steps(({ parseLabelSelector: parse }) => {
        const selector = parse(text);
        for (let i = 0; i < count; i++) {
          expect(selector.matches(new Map([['a', `v${i}`]]))).toBe(true);
        }
      });
    };
    const count = bySize(500, 15_000);
    expect(stepsFor(2 * count)).toBeLessThan(2.5 * stepsFor(count));
  });
});
