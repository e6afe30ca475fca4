import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import {
  editsInDocument,
  applyEdits,
  MappedTextBuilder,
  verbatimText,
} from '#common/sourceText/mappedText';
import { encodeText } from '#common/sourceText/encodeText';

describe('a mapped text', () => {
  it('maps its characters to their source positions', () => {
    const builder = new MappedTextBuilder();
    builder.appendVerbatim('app', 10);
    builder.append('=', 13, 16);
    builder.appendVerbatim('x', 16);
    const mapped = builder.build(17, 'percent');
    expect(mapped.text).toBe('app=x');
    expect(mapped.toDocument({ start: 0, end: 3 })).toEqual({ start: 10, end: 13 });
    expect(mapped.toDocument({ start: 3, end: 4 })).toEqual({ start: 13, end: 16 });
    expect(mapped.toDocument({ start: 3, end: 3 })).toEqual({ start: 13, end: 13 });
    expect(mapped.toDocument({ start: 5, end: 5 })).toEqual({ start: 17, end: 17 });
  });

  it('writes edits in the encoding of the source', () => {
    const builder = new MappedTextBuilder();
    builder.appendVerbatim('a', 0);
    builder.append(',', 1, 4);
    builder.appendVerbatim('b', 4);
    const mapped = builder.build(5, 'percent');
    const edits = editsInDocument(mapped, [{ span: { start: 1, end: 2 }, text: '=' }]);
    expect(applyEdits('a%2Cb', edits!)).toBe('a%3Db');
  });

  it('writes empty quotes only when a whole shell word is deleted', () => {
    const word = verbatimText('a=*', 0, 'shell');
    const all = editsInDocument(word, [{ span: { start: 0, end: 3 }, text: '' }]);
    expect(applyEdits('a=*', all!)).toBe("''");
    const part = editsInDocument(word, [{ span: { start: 1, end: 3 }, text: '' }]);
    expect(applyEdits('a=*', part!)).toBe('a');
  });

  it('refuses an edit that contains a line break', () => {
    expect(
      editsInDocument(verbatimText('a', 0), [{ span: { start: 0, end: 1 }, text: 'b\nc' }]),
    ).toBeUndefined();
  });
});

describe('encodeText', () => {
  const text = fc
    .string({ unit: 'grapheme', maxLength: 20 })
    .filter((each) => !/[\p{C}\u0085\u2028\u2029]/u.test(each));

  it('round-trips through YAML 1.1 and 1.2', async () => {
    const special = fc.constantFrom(
      'yes',
      'no',
      'on',
      'y',
      '~',
      'null',
      '0755',
      '1_000',
      '1e3',
      '',
      '- a',
      'a: b',
      '#a',
      "it's",
      '!a',
    );
    await fc.assert(
      fc.property(fc.oneof(text, special), (value) => {
        for (const version of ['1.1', '1.2'] as const) {
          expect(parseDocument(`k: ${encodeText(value, 'yaml')!}\n`, { version }).toJS()).toEqual({
            k: value,
          });
          expect(
            parseDocument(`k: '${encodeText(value, 'yamlSingle')!}'\n`, { version }).toJS(),
          ).toEqual({ k: value });
          expect(
            parseDocument(`k: "${encodeText(value, 'yamlDouble')!}"\n`, { version }).toJS(),
          ).toEqual({ k: value });
        }
      }),
    );
  });

  it('round-trips through percent-encoding', async () => {
    await fc.assert(
      fc.property(text, (value) => {
        expect(decodeURIComponent(encodeText(value, 'percent')!)).toBe(value);
      }),
    );
  });

  it.each(['app', 'app.kubernetes.io/name', '10.0.0.1', 'fd00::1', '=', '!=', '>', ''])(
    'keeps %j unchanged as a word',
    (value) => {
      expect(encodeText(value, 'word')).toBe(value);
    },
  );

  it.each(['a b', 'a: b', 'a:', 'a,b', '#a', "it's", '[a', '$a', 'a\\', 'a=b'])(
    'refuses %j as a word',
    (value) => {
      expect(encodeText(value, 'word')).toBeUndefined();
    },
  );

  it('refuses a very long word without hanging', () => {
    expect(encodeText(`${'a:'.repeat(1_000_000)},`, 'word')).toBeUndefined();
  });
});
