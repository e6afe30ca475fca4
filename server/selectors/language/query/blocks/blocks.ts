/** Splits a query file into blocks at lines that begin with `###`. */
import type { Span } from '#engine/kube/selectors/index';
import { skipBlanks, trimEnd, linesBetween } from '#common/sourceText/lines';
import type { WrittenName } from '../references';
import { commandHeading } from './requestHeading';
import { startsAddress, startsCommand } from './requestStart';

export interface Block {
  /** From its separator, which the first block may lack, to before the next one. */
  readonly span: Span;
  /** The line of the separator, without what ends it. */
  separator: Span | undefined;
  /** The text after the `#`s; empty for none. */
  title: string;
  /** Where the block's request begins; undefined without one. */
  request: number | undefined;
  /** The line of the request, else of the block's begin; from 0. */
  line: number;
}

export interface Blocks {
  readonly blocks: readonly Readonly<Block>[];
  /** Where the unchecked text begins. */
  readonly skippedFrom: number | undefined;
}

const SEPARATOR = /^#{3,}[ \t]*/;
const NAME = /^#+[ \t]*@name(?:[ \t]+(.*))?$/;
/** Titles and names are cut to this length. No valid one is longer. */
const MAX_COMMENT_LENGTH = 500;

export function readBlocks(text: string, most: number): Blocks {
  const blocks: Block[] = [];
  let open = newBlock(byteOrderMarkLength(text), 0);
  const close = (end: number): void => {
    // The text before the first separator is a block only if it has a request or a name.
    const span = { start: open.span.start, end };
    const isBare = open.separator === undefined && open.request === undefined;
    if (!isBare || readNames(text, span).length > 0) blocks.push({ ...open, span });
  };

  let number = 0;
  for (const line of linesBetween(text, byteOrderMarkLength(text), text.length)) {
    const start = skipBlanks(text, line.start, line.end);
    if (isSeparator(text, start)) {
      close(line.start);
      if (blocks.length >= most) return { blocks, skippedFrom: line.start };

      open = newBlock(line.start, number);
    }

    if (start < line.end) {
      addLine(open, text, { start, end: trimEnd(text, start, line.end) }, number);
    }

    number++;
  }

  close(text.length);
  return { blocks, skippedFrom: undefined };
}

/** The first two names in a block. A second one is an error. */
export function readNames(text: string, span: Span): WrittenName[] {
  const names: WrittenName[] = [];
  for (const line of linesBetween(text, span.start, span.end)) {
    const start = skipBlanks(text, line.start, line.end);
    const end = Math.min(trimEnd(text, start, line.end), start + MAX_COMMENT_LENGTH);
    const [comment, name = ''] = NAME.exec(text.slice(start, end)) ?? [];
    if (comment === undefined || isSeparator(text, start)) continue;

    names.push({ text: name, span: { start: name === '' ? start : end - name.length, end } });
    if (names.length > 1) break;
  }

  return names;
}

function newBlock(start: number, line: number): Block {
  const span = { start, end: start };
  return { span, separator: undefined, title: '', request: undefined, line };
}

/** Records a line as the block's separator or the start of its request. `line` is trimmed. */
function addLine(block: Block, text: string, line: Span, number: number): void {
  const { start } = line;
  const end = Math.min(line.end, start + MAX_COMMENT_LENGTH);
  if (isSeparator(text, start)) {
    block.separator = line;
    const title = text.slice(start, end).replace(SEPARATOR, '').trim();

    // A command that is commented out with `###` may hold a token.
    block.title = startsCommand(title) || startsAddress(title) ? commandHeading(title) : title;
  } else if (text.charAt(start) !== '#' && block.request === undefined) {
    block.request = start;
    block.line = number;
  }
}

/** Whether a line separates blocks; `start` is its first character that is no blank. */
export function isSeparator(text: string, start: number): boolean {
  return text.startsWith('###', start);
}

export function byteOrderMarkLength(text: string): number {
  return text.startsWith('\ufeff') ? 1 : 0;
}
