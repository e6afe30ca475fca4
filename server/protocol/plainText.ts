/** Maximum length of untrusted text quoted in a message, in UTF-16 units. */
const longest = 100;

/** Controls, format characters (bidi overrides, zero width), lone surrogates, line separators. */
const unsafe = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/u;

/** Whether a text would break a line, or hide or reorder nearby text. */
export function hasControls(text: string): boolean {
  return unsafe.test(text);
}

/** Makes untrusted text safe for a message: one short line without hidden characters. */
export function plainText(text: string): string {
  const cut = text.length > longest ? `${text.slice(0, longest)}…` : text;
  return cut.replaceAll(new RegExp(unsafe, 'gu'), '\u{fffd}');
}
