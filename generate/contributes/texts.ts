/** A text that users see. `package.json` gets its `%key%`, and `package.nls.json` the text. */
export class Text {
  constructor(
    readonly key: string,
    readonly english: string,
  ) {}

  toJSON(): string {
    return `%${this.key}%`;
  }
}

function findTexts(value: unknown): Text[] {
  if (value instanceof Text) return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(findTexts) : [];
}

/** All texts within `manifest`, by their key. */
export function collectTexts(manifest: object): Record<string, string> {
  const texts: Record<string, string> = {};
  for (const { key, english } of findTexts(manifest)) {
    texts[key] ??= english;
    if (texts[key] !== english) throw new Error(`Two different texts have the key ${key}`);
  }
  return texts;
}
