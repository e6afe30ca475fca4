/** Splits text that arrives in pieces into lines. */

/** Longest line in characters; the rest is dropped. */
export const MAX_LINE_LENGTH = 1024 * 1024;

export interface ScrapeLine {
  readonly text: string;
  /** The line number, from 1. */
  readonly number: number;
  /** False for the last line of a text that ends without a line break. */
  readonly ended: boolean;
  /** The line was too long, so `text` has only its beginning. */
  readonly cut: boolean;
}

export class LineSplitter {
  private rest = '';
  private cut = false;
  private count = 0;

  constructor(private readonly onLine: (line: ScrapeLine) => void) {}

  push(text: string): void {
    let start = 0;
    for (let end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
      this.give(text.slice(start, end), true);
      start = end + 1;
    }

    this.keep(text.slice(start));
  }

  /** Passes on the last line, if the text ends without a line break. */
  end(): void {
    if (this.rest !== '' || this.cut) this.give('', false);
  }

  private keep(text: string): void {
    if (this.rest.length + text.length <= MAX_LINE_LENGTH) this.rest += text;
    else this.cut = true;
  }

  private give(last: string, ended: boolean): void {
    if (this.rest !== '') this.keep(last);
    const whole = this.rest === '' ? last : this.rest;
    const text = whole.endsWith('\r') ? whole.slice(0, -1) : whole;
    const cut = this.cut || text.length > MAX_LINE_LENGTH;
    this.rest = '';
    this.cut = false;
    this.count++;
    this.onLine({ text, number: this.count, ended, cut });
  }
}
