/** Formats a query file. Changes only white space and line continuations. */
import type { Edit } from '#common/sourceText/span';
import { isSeparator, byteOrderMarkLength, type Block } from '../blocks/blocks';
import { BEFORE_ADDRESS, startsGetRequest, parseUrlText } from '../forms/getRequest';
import { lineAt, skipBlanks, trimEnd } from '#common/sourceText/lines';
import { MAX_REQUEST_LENGTH } from '../options';
import { promptLength } from '../blocks/requestStart';
import { splitShell } from '#common/shell/splitCommand';

/** The edits that format a query file, in order. They touch only blanks, breaks and backslashes between words. */
export function formatQueries(text: string, blocks: readonly Block[]): Edit[] {
  return new Formatter(text, new Map(blocks.map(({ request, span }) => [request, span.end]))).run();
}

const CONTINUATION = '    ';

class Formatter {
  private readonly edits: Edit[] = [];
  private readonly lineBreak: string;
  /** The offset at which the last written text ends. */
  private written: number;
  private isAfterSeparator = false;

  constructor(
    private readonly text: string,
    /** Where each block ends, by the start of its request. */
    private readonly blockEnds: ReadonlyMap<number | undefined, number>,
  ) {
    this.written = byteOrderMarkLength(text);
    this.lineBreak = /\r\n?|\n/.exec(text.slice(0, 100_000))?.[0] ?? '\n';
  }

  run(): Edit[] {
    const { text } = this;
    for (let at = this.written; at < text.length;) {
      const line = lineAt(text, at, text.length);
      const start = skipBlanks(text, at, line.end);
      if (start >= line.end) {
        at = line.next;
        continue;
      }

      const isFirst = this.written === byteOrderMarkLength(text);
      const separates = isSeparator(text, start);
      this.putGap(start, isFirst, separates || this.isAfterSeparator);
      this.isAfterSeparator = separates;
      at = this.putLine(start, trimEnd(text, start, line.end), separates);
      this.written = at;
      at = lineAt(text, at, text.length).next;
    }

    this.putEnd();
    return this.edits;
  }

  private put(start: number, end: number, text: string): void {
    if (this.text.slice(start, end) !== text) this.edits.push({ span: { start, end }, text });
  }

  /** Formats the gap between two lines: at most one blank line, and one around separators. */
  private putGap(start: number, isFirst: boolean, isApart: boolean): void {
    const gap = this.text.slice(this.written, start);
    const breaks = gap.match(/\r\n?|\n/g)?.length ?? 0;
    const wanted = isApart || breaks > 1 ? 2 : 1;

    // Brought to the begin of the file, this character would be a byte order mark.
    const first = this.text.charAt(start) === '\ufeff' ? 1 : 0;
    this.put(this.written, start, this.lineBreak.repeat(isFirst ? first : wanted));
  }

  private putEnd(): void {
    const { text } = this;
    const isEmpty = this.written === byteOrderMarkLength(text);
    this.put(this.written, text.length, isEmpty ? '' : this.lineBreak);
  }

  /** Returns where the line, or the request that begins on it, ends. */
  private putLine(start: number, end: number, separates: boolean): number {
    if (separates) {
      this.putSpace(start, end, /^(#{3,})([ \t]*)/);
      return end;
    }

    if (this.text.charAt(start) === '#') {
      this.putSpace(start, end, /^(#+)([ \t]*)(?=@name(?:[ \t]|$))/);
      this.putSpace(start, end, /^(#+[ \t]*@name)([ \t]+)/);
      return end;
    }

    const blockEnd = this.blockEnds.get(start);
    if (blockEnd === undefined) return end;
    return this.putRequest(start, end, Math.min(blockEnd, start + MAX_REQUEST_LENGTH));
  }

  /** Puts one space in place of the pattern's second group, unless that ends the line. */
  private putSpace(start: number, end: number, pattern: RegExp): void {
    const [, before, blanks] =
      pattern.exec(this.text.slice(start, Math.min(end, start + 500))) ?? [];
    if (before === undefined || blanks === undefined) return;

    const target = start + before.length;
    if (target + blanks.length < end) this.put(target, target + blanks.length, ' ');
  }

  private putRequest(start: number, end: number, limit: number): number {
    const line = this.text.slice(start, Math.min(end, start + 200));
    const [word = ''] = line.split(/[ \t\\]/, 1);
    const isCommand = word === 'kubectl' || word === 'list' || promptLength(line) > 0;
    if (isCommand) return this.putCommand(start, end, limit);
    return startsGetRequest(line) ? this.putGet(start, end, limit) : end;
  }

  private putCommand(start: number, end: number, limit: number): number {
    const shell = splitShell(this.text, start, limit);
    const isUnclosed = shell.problems.some(({ kind }) => kind === 'unclosed');
    if (isUnclosed || limit - start >= MAX_REQUEST_LENGTH) return end;

    let last = start;
    for (const { span } of shell.words) {
      if (last > start) this.putBetween(last, span.start);
      this.putLineBreaks(span.start, span.end);
      last = span.end;
    }

    const { comment } = shell;
    if (comment === undefined) return this.dropJoints(last, shell.end);
    if (this.isBroken(last, comment.start)) return this.dropJoints(last, comment.start);

    this.put(last, comment.start, ' ');
    return trimEnd(this.text, comment.start, comment.end);
  }

  private putBetween(start: number, end: number): void {
    const isJoint = this.isBroken(start, end);
    this.put(start, end, isJoint ? ` \\${this.lineBreak}${CONTINUATION}` : ' ');
  }

  /** Uses one kind of line break in the whole file. */
  private putLineBreaks(start: number, end: number): void {
    const raw = this.text.slice(start, end);
    for (const { 0: match, index } of raw.matchAll(/\r\n?|\n/g)) {
      this.put(start + index, start + index + match.length, this.lineBreak);
    }
  }

  private isBroken(start: number, end: number): boolean {
    return /[\r\n]/.test(this.text.slice(start, end));
  }

  /** Removes backslashes after the last word, but keeps the last line break. */
  private dropJoints(start: number, limit: number): number {
    const rest = this.text.slice(start, limit);
    if (!rest.includes('\\')) return start;

    const breaks = [...rest.matchAll(/\r\n?|\n/g)];
    const stop = start + (breaks.at(-1)?.index ?? rest.length);
    this.put(start, stop, '');
    return stop;
  }

  private putGet(start: number, end: number, limit: number): number {
    const word = BEFORE_ADDRESS.exec(this.text.slice(start, Math.min(end, start + 200)))?.[0];
    const wordEnd = start + (word?.length ?? 0);
    const address = skipBlanks(this.text, wordEnd, end);
    const url = parseUrlText(this.text, address, limit);
    if (word !== undefined && address < end) this.put(wordEnd, address, ' ');
    const first = lineAt(this.text, start, limit);
    if (first.end < url.end) this.put(end, first.next, this.lineBreak);
    for (let at = first.next; at < url.end;) {
      const line = lineAt(this.text, at, limit);
      const target = skipBlanks(this.text, at, line.end);
      this.put(at, target, target > at ? CONTINUATION : '');
      if (line.end < url.end) {
        this.put(trimEnd(this.text, target, line.end), line.next, this.lineBreak);
      }

      at = line.next;
    }

    // Blanks at the end of the last line go with the gap that follows.
    return Math.max(end, trimEnd(this.text, start, url.end));
  }
}
