import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decodePercent,
  parseQueryString,
  segmentsOf,
} from '#selectors/language/query/forms/urlParts';
import { parseUrlText } from '#selectors/language/query/forms/getRequest';
import { verbatimText } from '#common/sourceText/mappedText';
import { encodeText } from '#common/sourceText/encodeText';
import { wellFormed } from '../support';

function decoded(text: string, plus: ' ' | '+' = ' ') {
  return decodePercent(verbatimText(text, 0), { start: 0, end: text.length }, plus);
}

describe('percent-encoding', () => {
  // The expected values come from Go's url.QueryUnescape.
  it.each([
    ['app%3Dnginx', 'app=nginx'],
    ['a+b%20c%2B', 'a b c+'],
    ['%c3%bc%E2%82%AC\u00fc', '\u00fc\u20ac\u00fc'],
    ['%ff%c3x%c3', '\ufffd\ufffdx\ufffd'],
    ['%F0%9F%98%80', '\u{1f600}'],
    ['%00', '\0'],
    ['', ''],
  ])('decodes %j', (text, expected) => {
    expect(decoded(text)).toMatchObject({ text: { text: expected } });
  });

  it('leaves a plus sign of a path alone', () => {
    expect(decoded('a+b', '+')).toMatchObject({ text: { text: 'a+b' } });
  });

  it.each([
    ['a%zz', 'invalid URL escape "%zz"', 1, 4],
    ['a%4', 'invalid URL escape "%4"', 1, 3],
    ['%', 'invalid URL escape "%"', 0, 1],
    ['%%41', 'invalid URL escape "%%4"', 0, 3],
    ['%41%4G', 'invalid URL escape "%4G"', 3, 6],
  ])('rejects %j', (text, problem, start, end) => {
    expect(decoded(text)).toEqual({ problem, span: { start, end } });
  });

  it('keeps the position of each character', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (raw) => {
        const text = wellFormed(raw);
        const written = encodeURIComponent(text);
        const result = decoded(written);
        if (!('text' in result)) throw new Error(result.problem);
        expect(result.text.text).toBe(text);
        let at = 0;
        for (const character of text) {
          const end = at + character.length;
          const span = result.text.toDocument({ start: at, end });
          expect(decodeURIComponent(written.slice(span.start, span.end))).toBe(character);
          at = end;
        }
      }),
    );
  });
});

describe('text encoded for a URL', () => {
  it('is safe in a shell and decodes to the original', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        const put = encodeText(text, 'percent');
        if (/[\r\n]/.test(text)) expect(put).toBeUndefined();
        else {
          expect(put).toMatch(/^[\w.~%-]*$/);
          expect(decoded(put!)).toMatchObject({ text: { text: wellFormed(text) } });
        }
      }),
    );
    expect(encodeText('\ud800(a)', 'percent')).toBe('%EF%BF%BD%28a%29');
  });
});

describe('parameters', () => {
  const read = (text: string) =>
    parseQueryString(verbatimText(text, 0), { start: 0, end: text.length }).map(
      ({ name, value, problem }) => [name, value.text, problem?.text],
    );

  // The expected values come from Go's url.ParseQuery.
  it.each<[string, (string | undefined)[][]]>([
    [
      'a=1&b=2',
      [
        ['a', '1', undefined],
        ['b', '2', undefined],
      ],
    ],
    [
      'a=1&&=x&b',
      [
        ['a', '1', undefined],
        ['', 'x', undefined],
        ['b', '', undefined],
      ],
    ],
    ['a=b=c', [['a', 'b=c', undefined]]],
    ['%61=%62', [['a', 'b', undefined]]],
    ['a;b=1', [['a;b', '1', 'invalid semicolon separator in query']]],
    [
      'a=%&b=1',
      [
        ['a', '%', 'invalid URL escape "%"'],
        ['b', '1', undefined],
      ],
    ],
    ['%g=1', [['%g', '1', 'invalid URL escape "%g"']]],
    ['', []],
  ])('parses %j', (text, expected) => {
    expect(read(text)).toEqual(expected);
  });
});

describe('a URL', () => {
  const read = (text: string) => parseUrlText(text, 0, text.length);

  it.each([
    ['/api/v1/pods?limit=5', '/api/v1/pods?limit=5'],
    ['"/api/v1/pods?limit=5",', '/api/v1/pods?limit=5'],
    ["'/api/v1/pods'", '/api/v1/pods'],
    ['/api/v1/pods HTTP/1.1', '/api/v1/pods'],
    ['/api/v1/pods  # all', '/api/v1/pods'],
    ['/api/v1/pods?a=1\\u0026b=\\u003c\\u003E', '/api/v1/pods?a=1&b=<>'],
    ['/api/v1/pods\n  ?a=1\n\t&b=2', '/api/v1/pods?a=1&b=2'],
    ['/api/v1/pods\r\n  ?a=1\r\n  &b=2\r\n', '/api/v1/pods?a=1&b=2'],
    ['/api/v1/pods\n?a=1', '/api/v1/pods'],
    ['/api/v1/pods\n\n  ?a=1', '/api/v1/pods'],
  ])('is read: %j', (text, expected) => {
    const { url, diagnostics } = read(text);
    expect([url.text, diagnostics]).toEqual([expected, []]);
  });

  it('ends at a space, which is reported', () => {
    const text = '/api/v1/pods?labelSelector=a in (b) ';
    const { url, diagnostics } = read(text);
    expect(url.text).toBe('/api/v1/pods?labelSelector=a');
    expect(diagnostics.map(({ message }) => message)).toEqual(['Spaces end the URL: use %20.']);
  });

  it('reports only once that headers have no effect', () => {
    const text = '/api/v1/pods\nAccept: application/json\nAuthorization: Bearer x\n\nX: y';
    const { diagnostics, end } = read(text);
    expect(diagnostics).toMatchObject([{ code: 'no-effect', span: { start: 13, end: 37 } }]);
    expect(text.slice(end)).toBe('\n\nX: y');
  });

  it('is split into segments, keeping empty inner ones', () => {
    const segments = (text: string) => segmentsOf(verbatimText(text, 0)).map((part) => part.text);
    expect(segments('//api/v1//pods/')).toEqual(['api', 'v1', '', 'pods']);
    expect(segments('///')).toEqual([]);
  });
});
