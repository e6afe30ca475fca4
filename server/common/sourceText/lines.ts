/** Lines as editors count them: LF, CR LF or CR ends one. */
import { firstIndex } from '../collections/firstIndex';
import type { Span } from './span';

export interface Line {
  readonly start: number;
  /** The offset before the line break. */
  readonly end: number;
  /** The start of the next line, or the length of the text. */
  readonly next: number;
}

/** The line that starts at this offset, cut at `limit`. */
export function lineAt(text: string, start: number, limit: number): Line {
  const ending = /\r\n?|\n/g;
  ending.lastIndex = start;
  const match = ending.exec(text);
  if (match === null || match.index >= limit) return { start, end: limit, next: limit };
  return { start, end: match.index, next: Math.min(limit, match.index + match[0].length) };
}

export function* linesBetween(
  text: string,
  start: number,
  limit: number,
): Generator<Line, void, undefined> {
  for (let at = start; at < limit;) {
    const line = lineAt(text, at, limit);
    yield line;
    at = line.next;
  }
}

/** The first offset from `at` on that holds neither blank nor tabulator. */
export function skipBlanks(text: string, at: number, limit: number): number {
  let end = at;
  while (end < limit && isBlank(text.charAt(end))) end++;
  return end;
}

/** The end of a range without its trailing spaces. */
export function trimEnd(text: string, start: number, end: number): number {
  let last = end;
  while (last > start && isBlank(text.charAt(last - 1))) last--;
  return last;
}

export function trimSpanEnd(text: string, { start, end }: Span): Span {
  let last = end;
  while (last > start && (isBlank(text.charAt(last - 1)) || isLineBreak(text.charAt(last - 1)))) {
    last--;
  }

  return { start, end: last };
}

/** The start of the line that holds this offset. Here and in the next two functions, only LF ends a line. */
export function lineStart(text: string, offset: number): number {
  return offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1;
}

export function nextLineStart(text: string, offset: number): number {
  const end = text.indexOf('\n', offset);
  return end < 0 ? text.length : end + 1;
}

export function columnOf(text: string, offset: number): number {
  return offset - lineStart(text, offset);
}

export function isBlank(character: string): boolean {
  return character === ' ' || character === '\t';
}

export function isLineBreak(character: string): boolean {
  return character === '\n' || character === '\r';
}

/** Line and column count from 1; the column counts UTF-16 units. */
export interface LinePosition {
  readonly line: number;
  readonly column: number;
}

export class LineIndex {
  private readonly starts: readonly number[];

  /** A line ends with a line feed, a carriage return, or both. */
  constructor(private readonly text: string) {
    const starts = [0];
    for (const { 0: end, index } of text.matchAll(/\r\n?|\n/g)) starts.push(index + end.length);
    this.starts = starts;
  }

  positionAt(offset: number): LinePosition {
    const { starts } = this;
    const line = firstIndex(starts, (start) => start > offset) || 1;
    return { line, column: offset - (starts[line - 1] ?? 0) + 1 };
  }

  offsetAt({ line, column }: LinePosition): number {
    return (this.starts[line - 1] ?? this.text.length) + column - 1;
  }

  /** The characters of a line, without its end. */
  lineAround(offset: number): { readonly text: string; readonly start: number } {
    const { line } = this.positionAt(offset);
    const start = this.starts[line - 1] ?? 0;
    const next = this.starts[line] ?? this.text.length;
    let end = next;
    while (end > start && isLineBreak(this.text.charAt(end - 1))) end--;
    return { text: this.text.slice(start, end), start };
  }
}
