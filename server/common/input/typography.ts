/** Characters that web pages, chats and word processors put in the place of plain ones. */

export interface Typographic {
  /** The character's name, with its article. */
  readonly name: string;
  readonly plain: string;
}

const KINDS: readonly (readonly [RegExp, string, string])[] = [
  [/[\u00a0\u202f]/, 'a no-break space', ' '],
  [/[\u200b-\u200d\u2060\ufeff]/, 'an invisible character', ''],
  [/[\u1680\u2000-\u200a\u205f\u3000]/, 'a wide or narrow space', ' '],
  [/[\u201c-\u201f\u00ab\u00bb]/, 'a curly quote', '"'],
  [/[\u2018-\u201b]/, 'a curly quote', "'"],
  [/[\u2010-\u2015\u2212]/, 'a dash', '-'],
  [/\uff1a/, 'a wide colon', ': '],
];

/** The name and plain form of a typographic character, such as a curly quote. Undefined for any other character. */
export function typographic(character: string): Typographic | undefined {
  const found = KINDS.find(([pattern]) => pattern.test(character));
  return found && { name: found[1], plain: found[2] };
}

export const startsWithCurlyQuote = (text: string): boolean => /^[\u2018-\u201f]/.test(text);

export const TYPOGRAPHIC = new RegExp(KINDS.map(([{ source }]) => source).join('|'));

const EACH_TYPOGRAPHIC = new RegExp(TYPOGRAPHIC, 'g');

export const withPlainCharacters = (text: string): string =>
  text.replace(EACH_TYPOGRAPHIC, (character) => typographic(character)?.plain ?? character);

/** Makes typographic spaces plain. Keeps quotes and dashes, whose plain forms could change how the text is parsed. */
export const withPlainSpaces = (text: string): string =>
  text.replace(EACH_TYPOGRAPHIC, (character) => {
    const plain = typographic(character)?.plain ?? character;
    return plain.trim() === '' ? plain : character;
  });

const BOLD = /(?<![\w*/])\*\*(?![\s*/])((?:[^*\r\n]|\*(?!\*)){1,4000})\*\*(?![*/])/g;

/** Drops Markdown's bold. Masks such as `****` and globs stay. */
export const withoutBold = (text: string): string => text.replace(BOLD, '$1');
