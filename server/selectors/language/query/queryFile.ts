/** A query file (`*.etcdlist`): blocks with one request each. */
import { cellText } from '#common/text/escape';
import { thousands } from '#common/text/numbers';
import type { Span } from '#engine/kube/selectors/index';
import { type Edit, contains } from '#common/sourceText/span';
import type { CompletionContext } from '../model';
import { isLineBreak, skipBlanks, trimSpanEnd } from '#common/sourceText/lines';
import { readBlocks, type Block } from './blocks/blocks';
import { type ParsedQuery, CheckedQueryFile } from './checks/checkQueries';
import { START_CHOICES } from './choices';
import { completionContext } from './editor/completion';
import { formatQueries } from './editor/format';
import type { SemanticToken, Query, QueryDocument, QuerySymbol } from './model';
import { MAX_FILE_LENGTH, MAX_BLOCKS, type QueryFileOptions } from './options';
import { parseBlocks, type ParsedBlock } from './blocks/parseBlocks';
import { requestHeading } from './blocks/requestHeading';
import { commentTokens, sortTokens } from './editor/semanticTokens';

export class QueryFile extends CheckedQueryFile implements QueryDocument {
  private readonly blocks: readonly ParsedBlock[] = [];

  constructor(text: string, options: QueryFileOptions = {}) {
    super(text, options);
    if (text.length > MAX_FILE_LENGTH) {
      const message = `This file is too large to check: more than ${MAX_FILE_LENGTH / 1024 / 1024} MiB.`;
      this.addLimit(message, { start: 0, end: 1 });
      return;
    }

    const written = readBlocks(text, MAX_BLOCKS);
    const parsed = parseBlocks(text, written.blocks, options);
    this.blocks = parsed.blocks;
    this.otherLines = parsed.otherLines;
    const start = parsed.skippedFrom ?? written.skippedFrom;
    if (start === undefined) return;

    const units = parsed.skippedFrom === undefined ? 'blocks' : 'commands';
    const message = `Only the first ${thousands(MAX_BLOCKS)} ${units} are checked.`;
    this.addLimit(message, { start, end: Math.min(text.length, start + 3) });
  }

  completionContextAt(offset: number): CompletionContext | undefined {
    const block = this.blocks.findLast(({ span }) => contains(span, offset));
    if (this.text.length > MAX_FILE_LENGTH) return undefined;

    const start = block?.request;
    if (start === undefined || offset < start) return this.startContext(offset);

    const place = this.checked.wordAt(offset);
    if (place !== undefined) return completionContext(place.place, offset, place);

    const context = this.startContext(offset);

    // A later line may begin another request.
    const isBegun =
      context?.typed && START_CHOICES.some(({ text }) => text.startsWith(context.typed));
    return isBegun || offset <= this.wordEnd(start) ? context : undefined;
  }

  symbols(): readonly QuerySymbol[] {
    const queries = this.queries();
    let at = 0;
    return this.blocks.map((block): QuerySymbol => {
      const query = block.request === undefined ? undefined : queries[at++];
      return symbolOf(this.text, block, query);
    });
  }

  folds(): readonly Span[] {
    return this.blocks.flatMap(({ span }) => {
      const fold = trimSpanEnd(this.text, span);
      return fold.end > fold.start ? [fold] : [];
    });
  }

  semanticTokens(): readonly SemanticToken[] {
    if (this.text.length > MAX_FILE_LENGTH) return [];

    const { semanticTokens } = this.checked;
    return sortTokens(this.text, [...semanticTokens, ...commentTokens(this.text)]);
  }

  format(): readonly Edit[] {
    return this.isComplete() ? formatQueries(this.text, this.blocks) : [];
  }

  protected parseQueries(): ParsedQuery[] {
    return this.blocks.flatMap(({ query }) => query ?? []);
  }

  private wordEnd(start: number): number {
    let end = start;
    while (end < this.text.length && !/\s/.test(this.text.charAt(end))) end++;
    return end;
  }

  /** Where a request may begin: alone on its line, or on the first word that is there. */
  private startContext(offset: number): CompletionContext | undefined {
    let start = offset;
    while (start > 0 && !isLineBreak(this.text.charAt(start - 1))) start--;
    const word = skipBlanks(this.text, start, this.text.length);
    const end = this.wordEnd(word);
    if (offset < word) return choiceContext(this.text, offset, offset, offset);
    if (offset > end || this.text.charAt(word) === '#') return undefined;
    return choiceContext(this.text, word, offset, end);
  }
}

function choiceContext(
  text: string,
  start: number,
  offset: number,
  end: number,
): CompletionContext {
  return {
    kind: 'choice',
    span: { start, end },
    typed: text.slice(start, offset),
    target: { resource: undefined, namespace: undefined },
    key: '',
    alreadyUsed: [],
    choices: START_CHOICES,
    encoding: 'plain',
  };
}

function symbolOf(text: string, { span, title, separator }: Block, query: Query | undefined) {
  const anchor = query?.anchor ?? separator ?? { start: span.start, end: span.start };
  const line = query === undefined ? '' : requestHeading(text, query);
  const name = query?.name ?? (title === '' ? line : title);
  const shown = name === '' ? '###' : cellText(name);
  return { name: shown, detail: name === line ? '' : cellText(line), span, selectionSpan: anchor };
}
