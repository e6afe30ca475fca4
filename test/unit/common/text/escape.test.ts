import { expect, it } from 'vitest';
import { cellText, hasControls, plainText } from '#common/text/escape';

it.each([
  ['a\u202egpj.exe', 'a\\u202egpj.exe'],
  ['a\u200bb\u2066c', 'a\\u200bb\\u2066c'],
  ['a\u2028b\u0085', 'a\\u2028b\\x85'],
  ['tab\tline\n', 'tab\\tline\\n'],
  ['\ud800', '\\ud800'],
  ['\u{e0001}', '\\u{e0001}'],
  ['größe 😀 שלום', 'größe 😀 שלום'],
])('escapes characters that hide or reorder text in %j', (text, shown) => {
  expect(cellText(text)).toBe(shown);
  expect(hasControls(text)).toBe(text !== shown);
});

it('cuts quoted text, but not inside a surrogate pair', () => {
  expect(plainText(`\n${'a'.repeat(99)}`)).toBe(`\\n${'a'.repeat(99)}`);
  expect(plainText(`${'a'.repeat(99)}😀`)).toBe(`${'a'.repeat(99)}…`);
});
