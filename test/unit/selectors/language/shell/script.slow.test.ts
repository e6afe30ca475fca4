import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseScript } from '#selectors/language/shell/script';
import type * as counted from '#selectors/language/shell/script';
import { bySize } from '#test/testSize';
import { stepCounter } from '../../../support/countSteps';

const steps = stepCounter<typeof counted>('server/selectors/language/shell/script.ts');

const words = (text: string): string[][] =>
  parseScript(text).commands.map((command) => command.map((word) => word.text.text));

describe('parseScript', () => {
  it.each([
    ['a b  c', [['a', 'b', 'c']]],
    ['a; b && c | d\ne & f', [['a'], ['b'], ['c'], ['d'], ['e'], ['f']]],
    [`a 'b c' "d e" f\\ g`, [['a', 'b c', 'd e', 'f g']]],
    [`a b'c'"d"e`, [['a', 'bcde']]],
    ['a "b\\"c\\n\\$d"', [['a', 'b"c\\n$d']]],
    ['a \\\n  b \\\r\n  c', [['a', 'b', 'c']]],
    ['a # b\nc', [['a'], ['c']]],
    ['a#b', [['a#b']]],
    [
      'x=$(a b "$(c d)" e) f',
      [
        ['c', 'd'],
        ['a', 'b', '', 'e'],
        ['x=', 'f'],
      ],
    ],
    ['"`a b` c"', [['a', 'b'], [' c']]],
    ['a > b 2>&1 < c d', [['a', 'd']]],
    ['a 2 >b c2>d 3&>e >|f g', [['a', '2', 'c2', '3', 'g']]],
    ['a <(b) > >(c) d', [['b'], ['c'], ['a', '', 'd']]],
    ['a=${A:-"${B}/x"} b ${C:-\\}} d', [['a=', 'b', '', 'd']]],
    ['a <<EOF\nb c\nEOF\nd', [['a'], ['d']]],
    ["a <<-'END' x\n b\n  END\nc\n\tEND\nd", [['a', 'x'], ['d']]],
    ['a <<< b c', [['a', 'c']]],
    ['(a b)', [['a', 'b']]],
    ['{ a; }', [['a']]],
    ['a {b,c}', [['a', '{b,c}']]],
    ["a ''", [['a', '']]],
    ["a $'b\\tc\\x41\nd' e", [['a', 'b\tcA\nd', 'e']]],
    ['a b=$ "$" c', [['a', 'b=$', '$', 'c']]],
    ['a "b\nc" d', [['a', 'b\nc', 'd']]],
    ['if a; then b; fi', [['if', 'a'], ['then', 'b'], ['fi']]],
    ["a 'open", [['a', 'open']]],
    ['a $(open', [['open'], ['a', '']]],
    ['', []],
  ])('%j', (text, wanted) => {
    expect(words(text)).toEqual(wanted);
  });

  it('marks words with shell expansions as uncertain', () => {
    const [ansi] = parseScript("a $'b' c=$").commands;
    expect(ansi?.map(({ isCertain }) => isCertain)).toEqual([true, true, true]);
    const sure = parseScript('x').commands[0]!;
    expect(sure[0]?.isCertain).toBe(true);
    const outer = parseScript('a $b ${c} "d$e" \'$h\' *.i {j,k} l\\$m $((1 + 2))').commands.at(-1)!;
    expect(outer.map(({ isCertain }) => isCertain)).toEqual([
      true,
      false,
      false,
      false,
      true,
      false,
      false,
      true,
      false,
    ]);
    const substituted = parseScript('a f$(g) `n` z').commands.at(-1)!;
    expect(substituted.map(({ isCertain }) => isCertain)).toEqual([true, false, false, true]);
  });

  it('maps each character to its position, and knows the quoting of each word', () => {
    const text = `x 'a b' "c\\"d" e\\ f g'h'`;
    const [, single, double, plain, mixed] = parseScript(text).commands[0]!;
    const cut = (word: typeof single, start: number, end: number): string => {
      const span = word!.text.toDocument({ start, end });
      return text.slice(span.start, span.end);
    };
    expect([single?.text.encoding, cut(single, 0, 3)]).toEqual(['shellSingle', 'a b']);
    expect([double?.text.encoding, cut(double, 1, 2)]).toEqual(['shellDouble', '\\"']);
    expect([plain?.text.encoding, cut(plain, 0, 3)]).toEqual(['shell', 'e\\ f']);
    expect([mixed?.text.encoding, cut(mixed, 0, 2)]).toEqual([undefined, "g'h"]);
  });

  it('returns the span of each word', () => {
    const text = 'x a\\\n b"c $(d "e" f) `g`"h\'i\' $j > k "l';
    const [inner, other, outer] = parseScript(text).commands;
    const cut = (command: typeof inner): string[] =>
      command!.map(({ span: { start, end } }) => text.slice(start, end));
    expect(cut(inner)).toEqual(['d', '"e"', 'f']);
    expect(cut(other)).toEqual(['g']);
    expect(cut(outer)).toEqual(['x', 'a', 'b"c $(d "e" f) `g`"h\'i\'', '$j', '"l']);
  });

  it('terminates with valid spans on any input', async () => {
    const part = fc.constantFrom(
      '$(',
      ')',
      '`',
      '"',
      "'",
      '\\',
      '\n',
      'a',
      ' ',
      '<<E',
      '{',
      '}',
      '#',
      '>',
      '$',
      '((',
      '&',
    );
    await fc.assert(
      fc.property(fc.array(part, { maxLength: 40 }), (parts) => {
        const text = parts.join('');
        for (const command of parseScript(text).commands) {
          for (const word of command) {
            const { start, end } = word.text.toDocument({ start: 0, end: word.text.text.length });
            expect(start).toBeGreaterThanOrEqual(0);
            expect(end).toBeLessThanOrEqual(text.length);
          }
        }
      }),
    );
  });

  it.each([
    '$(',
    '"$(',
    '`',
    "'",
    '"',
    'a <<E\n',
    'sh <<E\n',
    'a <<E\n$(',
    'a <<E ',
    '(',
    'a[',
    '${',
    '$((',
    'a;',
    '\\',
  ])('takes linear time: %j', (part) => {
    const stepsFor = (times: number): number =>
      steps((module) => module.parseScript(part.repeat(times)));
    const times = bySize(2_000, 50_000);
    expect(stepsFor(2 * times)).toBeLessThan(2.5 * stepsFor(times));
  });
});
