import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/bytes';
import { DecodeError } from '#engine/kube/decode/errors';
import { parseJsonObject } from '#engine/kube/decode/jsonText';

const parse = (json: string) => parseJsonObject(utf8(json));

describe('numbers that overflow a double', () => {
  it.each(['1e400', '-1E+400', '1.5e309', `1${'0'.repeat(309)}`, `${'9'.repeat(300)}e20`])(
    'refuses %s at any position',
    (number) => {
      for (const json of [
        `{"a":${number}}`,
        `{"a":[1,{"b":${number}}]}`,
        `{"big":9007199254740993,"a":${number}}`,
        `{"a":${number},"a":1}`,
      ]) {
        expect(() => parse(json)).toThrow(DecodeError);
        expect(() => parse(json)).toThrow(/a number is out of range/);
      }
    },
  );

  it('ignores them inside strings', () => {
    expect(parse('{"a":"1e400 \\" 1e400","1e400":2}')).toEqual({ a: '1e400 " 1e400', '1e400': 2 });
  });

  it('accepts numbers that only look too large or too small', () => {
    expect(parse('{"a":1.7e308,"b":1e-400,"c":0e400}')).toEqual({ a: 1.7e308, b: 0, c: 0 });
  });
});
