import * as fc from 'fast-check';
import { createScanner } from 'jsonc-parser';
import { expect, it } from 'vitest';
import { JsonTokens, type JsonToken } from '#diagnosis/audit/log/jsonTokens';
import { runs } from '#test/testSize';

function tokensOf(text: string): JsonToken[] {
  const tokens = new JsonTokens(text, 0);
  const all: JsonToken[] = [];
  for (let token = tokens.next(); token.start < text.length; token = tokens.next()) all.push(token);
  return all;
}

function scannedTokensOf(text: string): JsonToken[] {
  const scanner = createScanner(text, true);
  const all: JsonToken[] = [];
  for (scanner.scan(); scanner.getTokenOffset() < text.length; scanner.scan()) {
    const [start, end] = [scanner.getTokenOffset(), scanner.getPosition()];
    const first = text.charAt(start);
    const isBroken = first === '"' && Boolean(scanner.getTokenError());
    all.push({ start, end, first, value: scanner.getTokenValue(), isBroken });
  }
  return all;
}

it('gives the tokens of the scanner for any text', async () => {
  const parts = [...'"""\\\\{}[],: \t\r\0/-.07aé'.split(''), '\\n', '\\u0026', '\\ud8', 'null'];
  const damaged = fc.string({ unit: fc.constantFrom(...parts), maxLength: 30, size: 'max' });
  const indented = fc.jsonValue().map((value) => JSON.stringify(value, undefined, 2));
  await fc.assert(
    fc.property(fc.oneof(damaged, indented), (text) => {
      expect(tokensOf(text)).toEqual(scannedTokensOf(text));
    }),
    runs(500, 20_000),
  );
});

it.each([10_000, 10_001, 2_000_000])('reads a string with %i escapes', (count) => {
  const value = '"'.repeat(count);
  const tokens = tokensOf(JSON.stringify(value));
  expect(tokens.map((token) => [token.value === value, token.isBroken])).toEqual([[true, false]]);
});
