import * as fc from 'fast-check';
import { isScalar, stringify } from 'yaml';
import { describe, expect, it } from 'vitest';
import { tryParseYaml } from '#selectors/language/yaml/parseYaml';
import type { YamlTree, YamlValue } from '#selectors/language/yaml/yamlTree';
import { runs } from '#test/testSize';

function valueIn(document: string): { tree: YamlTree; value: YamlValue } {
  const tree = tryParseYaml(document)![0]!;
  return { tree, value: tree.field(tree.root(), 'v')! };
}

/** Each character of the value, with the source text that it came from. */
function pieces(document: string): [string, string][] {
  const { tree, value } = valueIn(document);
  const mapped = tree.mappedText(value.node)!;
  return mapped.text.split('').map((character, i) => {
    const { start, end } = mapped.toDocument({ start: i, end: i + 1 });
    return [character, document.slice(start, end)];
  });
}

describe('the text of a scalar', () => {
  it.each([
    [
      'v: abc\n',
      [
        ['a', 'a'],
        ['b', 'b'],
        ['c', 'c'],
      ],
    ],
    [
      'v: a\n   b\n\n  c\n',
      [
        ['a', 'a'],
        [' ', '\n   '],
        ['b', 'b'],
        ['\n', '\n\n  '],
        ['c', 'c'],
      ],
    ],
    [
      'v: >-\n\n  a\n',
      [
        ['\n', '\n'],
        ['a', 'a'],
      ],
    ],
    [
      "v: 'a''b'\n",
      [
        ['a', 'a'],
        ["'", "''"],
        ['b', 'b'],
      ],
    ],
    [
      "v: 'a \n  b '\n",
      [
        ['a', 'a'],
        [' ', ' \n  '],
        ['b', 'b'],
        [' ', ' '],
      ],
    ],
    [
      'v: "a\\tb\\u00e4\\x41"\n',
      [
        ['a', 'a'],
        ['\t', '\\t'],
        ['b', 'b'],
        ['ä', '\\u00e4'],
        ['A', '\\x41'],
      ],
    ],
    [
      'v: "a\\\n  b"\n',
      [
        ['a', 'a'],
        ['b', 'b'],
      ],
    ],
    [
      'v: |\n  ab\n  c\n',
      [
        ['a', 'a'],
        ['b', 'b'],
        ['\n', '\n'],
        ['c', 'c'],
        ['\n', '\n'],
      ],
    ],
    [
      'v: |-\r\n  a\r\n  b\r\n',
      [
        ['a', 'a'],
        ['\n', '\r\n'],
        ['b', 'b'],
      ],
    ],
    [
      'v: >-\n  a\n  b\n\n  c\n',
      [
        ['a', 'a'],
        [' ', '\n'],
        ['b', 'b'],
        ['\n', '\n'],
        ['c', 'c'],
      ],
    ],
    [
      'v: >\n  a\n   b\n  c\n',
      [
        ['a', 'a'],
        ['\n', '\n'],
        [' ', ' '],
        ['b', 'b'],
        ['\n', '\n'],
        ['c', 'c'],
        ['\n', '\n'],
      ],
    ],
  ])('maps each character of %j to its source', (document, wanted) => {
    expect(pieces(document)).toEqual(wanted);
  });

  it('maps every character to the whole scalar when an escape is invalid', () => {
    const document = 'v: "a\\xZZb"\n';
    expect(new Set(pieces(document).map(([, from]) => from))).toEqual(new Set(['"a\\xZZb"']));
  });

  it('maps characters in order for every scalar style and line ending', async () => {
    const text = fc.string({
      unit: fc.constantFrom(
        'a',
        'b=c',
        ' ',
        '\n',
        "'",
        '"',
        '\\',
        '\t',
        'é',
        '😀',
        ',',
        '!',
        '#',
        ': ',
      ),
      maxLength: 30,
    });
    const style = fc.constantFrom(
      'PLAIN',
      'QUOTE_SINGLE',
      'QUOTE_DOUBLE',
      'BLOCK_LITERAL',
      'BLOCK_FOLDED',
    );
    await fc.assert(
      fc.property(
        text,
        style,
        fc.boolean(),
        fc.constantFrom(20, 80),
        (value, type, crlf, width) => {
          fc.pre(value.trim() !== '');
          const written = stringify({ v: value }, { defaultStringType: type, lineWidth: width });
          const document = crlf ? written.replaceAll('\n', '\r\n') : written;
          const { tree, value: found } = valueIn(document);
          expect(isScalar(found.node)).toBe(true);
          const mapped = tree.mappedText(found.node)!;
          expect(mapped.encoding, 'placed, not coarse').toBeDefined();
          let last = 0;
          for (let i = 0; i < mapped.text.length; i++) {
            const { start, end } = mapped.toDocument({ start: i, end: i + 1 });
            expect(start).toBeGreaterThanOrEqual(last);
            expect(end).toBeLessThanOrEqual(document.length);
            if (/[a-z=!,]/.test(mapped.text[i]!)) {
              expect(document.slice(start, end)).toBe(mapped.text[i]);
            }
            last = start;
          }
        },
      ),
      runs(100, 2_000),
    );
  });
});
