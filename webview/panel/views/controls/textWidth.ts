/** Widths of texts in pixels, in the font of an element. */
export class TextWidth {
  private readonly context = document.createElement('canvas').getContext('2d');

  constructor(private readonly element: HTMLElement) {}

  /** The width of the widest text, in pixels. */
  of(texts: readonly string[], isBold = false): number {
    const { context } = this;
    if (!context) return 0;

    const { fontSize, fontFamily } = getComputedStyle(this.element);
    context.font = `${isBold ? '600' : '400'} ${fontSize} ${fontFamily}`;

    // Adds up characters, since measuring each of 100,000 names would be slow.
    const known: Record<string, number> = {};
    const widthOf = (letter: string): number =>
      (known[letter] ??= context.measureText(letter).width);
    const widths = texts.map((text) => Array.from(text, widthOf).reduce((a, b) => a + b, 0));
    return Math.ceil(widths.reduce((widest, each) => Math.max(widest, each), 0));
  }
}
