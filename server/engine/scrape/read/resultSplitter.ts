/** Parses the JSON of a query result one series at a time, so memory does not grow with the text. */
import { mebibytes } from '#common/text/numbers';
import { ScrapeError } from '../errors';

/** Characters of one series, or of all that surrounds them: about a million samples. */
export const MAX_SERIES_LENGTH = 32 * 1024 * 1024;
const TAIL_LENGTH = 100;

const [QUOTE, COMMA, BACKSLASH] = [0x22, 0x2c, 0x5c];
const [OPEN_LIST, CLOSE_LIST, OPEN_OBJECT, CLOSE_OBJECT] = [0x5b, 0x5d, 0x7b, 0x7d];

/** The series are in `data.result`, or the document is their list. Throws `SyntaxError` and `ScrapeError`. */
export class ResultSplitter {
  /** The text before the list, once the list has begun. */
  private before = '';
  /** The series that is being read, or the text before or after the list. */
  private part = '';
  private depth = 0;
  /** The depth inside the list; undefined outside it. */
  private listDepth: number | undefined;
  private hasSeries = false;
  private isInString = false;
  private isEscaped = false;
  /** The end of the earlier pieces, where the name of the list may begin. */
  private tail = '';

  constructor(private readonly onSeries: (series: unknown) => void) {}

  push(text: string): void {
    let start = 0;
    for (let at = this.nextMark(text, 0); at < text.length; at = this.nextMark(text, at + 1)) {
      const code = text.charCodeAt(at);
      if (this.depth === this.listDepth && (code === COMMA || code === CLOSE_LIST)) {
        const series = this.part + text.slice(start, at);
        const isEmptyList = code === CLOSE_LIST && !this.hasSeries && series.trim() === '';
        if (!isEmptyList) this.onSeries(JSON.parse(series));
        this.hasSeries = true;
        this.part = '';
        start = code === COMMA ? at + 1 : at;
        if (code === CLOSE_LIST) this.listDepth = undefined;
      } else if (code === OPEN_LIST && this.before === '' && this.beginsList(text, at)) {
        this.before = this.part + text.slice(0, at + 1);
        this.part = '';
        start = at + 1;
        this.listDepth = this.depth + 1;
      }

      if (code === OPEN_LIST || code === OPEN_OBJECT) this.depth++;
      else if (code !== COMMA) this.depth--;
    }

    this.tail = (this.tail + text.slice(-TAIL_LENGTH)).slice(-TAIL_LENGTH);
    this.part += text.slice(start);
    if (this.part.length > MAX_SERIES_LENGTH) {
      throw new ScrapeError(
        `it is JSON with a series or another part of more than ${mebibytes(MAX_SERIES_LENGTH)}: query a shorter range`,
      );
    }
  }

  /** Returns the document without its series. */
  end(): unknown {
    return JSON.parse(this.before + this.part);
  }

  private beginsList(text: string, at: number): boolean {
    // The list is the whole document, or `data.result`, which is two levels down.
    if (this.depth !== 2) return this.depth === 0;
    return /"result"\s*:\s*$/.test(this.tail + text.slice(Math.max(0, at - TAIL_LENGTH), at));
  }

  /** Finds the next comma or bracket outside strings, or the end of the text. */
  private nextMark(text: string, from: number): number {
    let at = from;
    for (; at < text.length; at++) {
      const code = text.charCodeAt(at);
      if (this.isEscaped) this.isEscaped = false;
      else if (code === QUOTE) this.isInString = !this.isInString;
      else if (this.isInString) this.isEscaped = code === BACKSLASH;
      else if (code === COMMA || code === OPEN_LIST || code === CLOSE_LIST) break;
      else if (code === OPEN_OBJECT || code === CLOSE_OBJECT) break;
    }

    return at;
  }
}
