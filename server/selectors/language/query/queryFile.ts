/** A query file (`*.etcdlist`): blocks with one request each. */
import { maskMessage, maskSecrets } from '#common/maskSecrets';
import { cellText, truncate } from '#common/text/escape';
import { thousands } from '#common/text/numbers';
import { typographic, TYPOGRAPHIC } from '#common/typography';
import { nearest } from '#common/nearest';
import type { Span } from '#engine/kube/selectors/index';
import { diagnostic, type Diagnostic, changeFixes, spanFix } from '../diagnostics';
import { type Edit, contains } from '#common/sourceText/span';
import type { CompletionContext } from '../model';
import {
  isLineBreak,
  linesBetween,
  skipBlanks,
  trimEnd,
  trimSpanEnd,
  lineAt,
} from '#common/sourceText/lines';
import { cutBlock, readBlocks, readNames, type Block } from './blocks';
import { type ParsedQuery, CheckedQueryFile } from './checkQueries';
import { START_CHOICES } from './choices';
import { completionContext } from './completion';
import { formatQueries } from './format';
import { startsGetRequest, parseGetRequest } from './getRequest';
import { parseCopiedRequest } from './copiedRequest';
import { parseKubectlGet } from './kubectlRequest';
import { parseListCommand } from './listRequest';
import type { SemanticToken, Query, QueryDocument, QuerySymbol } from './model';
import { MAX_FILE_LENGTH, MAX_REQUEST_LENGTH, MAX_BLOCKS, type QueryFileOptions } from './options';
import { asDelete, type ParsedRequestAndEnd } from './parsedRequest';
import { requestHeading } from './requestHeading';
import { BEFORE_KUBECTL, startsAddress, startsCommand } from './requestStart';
import { commentTokens, sortTokens } from './semanticTokens';

interface ParsedBlock extends Block {
  readonly query?: ParsedQuery;
}

export class QueryFile extends CheckedQueryFile implements QueryDocument {
  /** The blocks as the separators divide them. */
  private readonly written: readonly Block[] = [];
  private parsed: readonly ParsedBlock[] | undefined;

  constructor(text: string, options?: QueryFileOptions) {
    super(text, options);
    if (text.length > MAX_FILE_LENGTH) {
      const message = `This file is too large to check: more than ${MAX_FILE_LENGTH / 1024 / 1024} MiB.`;
      this.addLimit(message, { start: 0, end: 1 });
      return;
    }
    const { blocks, skippedFrom } = readBlocks(text, MAX_BLOCKS);
    this.written = blocks;
    if (skippedFrom === undefined) return;
    const message = `Only the first ${thousands(MAX_BLOCKS)} blocks are checked.`;
    this.addLimit(message, { start: skippedFrom, end: skippedFrom + 3 });
  }

  private get blocks(): readonly ParsedBlock[] {
    return (this.parsed ??= parseBlocks(this.text, this.written));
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

/** A block's text that is no request. */
type Unparsed = Pick<ParsedQuery, 'anchor' | 'request' | 'diagnostics'>;

function unparsed(anchor: Span, error: Diagnostic): Unparsed {
  return { anchor, request: undefined, diagnostics: [error] };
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

/** Parses the requests. Each gets a block of its own, which includes the comments above it. */
function parseBlocks(text: string, written: readonly Block[]): ParsedBlock[] {
  const blocks: ParsedBlock[] = [];
  let cutsLeft = MAX_BLOCKS - written.length;
  for (const whole of written) {
    if (whole.request === undefined) blocks.push(whole);
    let rest: Block | undefined = whole;
    while (rest?.request !== undefined) {
      const { next, ...read } = readRequest(text, rest.request, rest.span.end, {
        mayCut: cutsLeft > 0,
        isFirst: rest === whole,
      });
      const [block, after]: [Block, Block?] =
        next === undefined ? [rest] : cutBlock(text, rest, next);
      const { span, line, title } = block;
      const names = readNames(text, span);
      blocks.push({ ...block, query: { ...read, span, line, names, title } });
      if (after) cutsLeft--;
      rest = after;
    }
  }
  return blocks;
}

interface ReadRequest extends Unparsed {
  /** Where the next request's block begins, if no separator comes first. */
  readonly next?: number | undefined;
}

/** A command with a shell's prompt, or with the alias `k`. Each gets its own error and quick fix. */
const NEAR_COMMAND = /^(?:[$%>][ \t]|k[ \t]+get\b)/;

function readRequest(
  text: string,
  start: number,
  end: number,
  { mayCut, isFirst }: { readonly mayCut: boolean; readonly isFirst: boolean },
): ReadRequest {
  const limit = Math.min(end, start + MAX_REQUEST_LENGTH);
  const lineEnd = lineAt(text, start, limit).end;
  const isNearCommand = NEAR_COMMAND.test(text.slice(start, lineEnd));
  // At the start of a block, such a line may begin a pasted log.
  const read = isNearCommand && !isFirst ? undefined : parseRequest(text, start, lineEnd, limit);
  if (read === undefined) {
    const next = mayCut && isNearCommand ? findNextRequest(text, lineEnd, end) : undefined;
    return { ...unknownStart(text, start, lineEnd), next };
  }
  if (limit < end && read.end >= limit) return tooLong(start);
  const { request } = read;
  const next = mayCut ? findNextRequest(text, read.end, end) : undefined;
  const diagnostics = textAfterRequest(text, read.end, next ?? end);
  // A pasted `curl` command or log reaches to the end of its block.
  const unread = request.form === 'get' ? lineEnd : read.end;
  if (mayCut) diagnostics.push(...skippedCommand(text, unread, next ?? end));
  return { anchor: request.anchor, request, diagnostics, next };
}

/** Reports the first query that counts as part of a pasted text, and so does not run. */
function skippedCommand(text: string, from: number, end: number): Diagnostic[] {
  for (const line of linesBetween(text, from, end)) {
    const start = skipBlanks(text, line.start, line.end);
    const begin = text.slice(start, Math.min(line.end, start + 200));
    const mayBeGet = BEFORE_KUBECTL.test(begin) && /\sget\b|\\$/.test(begin);
    if (!mayBeGet && !/^(?:list |GET \/)/.test(begin)) continue;
    const message = 'This command is not run: put ### between it and the pasted text above.';
    return [diagnostic('no-effect', message, { start, end: trimEnd(text, start, line.end) })];
  }
  return [];
}

function tooLong(start: number): Unparsed {
  const message = `This request is too long to check: more than ${MAX_REQUEST_LENGTH / 1024} KiB.`;
  const anchor = { start, end: start + 1 };
  return unparsed(anchor, diagnostic('not-checked', message, anchor));
}

function parseRequest(
  text: string,
  start: number,
  lineEnd: number,
  end: number,
): ParsedRequestAndEnd | undefined {
  const line = text.slice(start, Math.min(lineEnd, start + 200));
  const [word = ''] = line.split(/[ \t\\]/, 1);
  if (word === 'list') return parseListCommand(text, start, end);
  if (/^DELETE[ \t]+(?:\/|https?:)/.test(line)) {
    const read = parseGetRequest(text, start + word.length, end);
    const { anchor, diagnostics } = unknownStart(text, start, lineEnd);
    const request = { ...read.request, anchor };
    return { ...read, request: asDelete(request, diagnostics) };
  }
  const before = BEFORE_KUBECTL.exec(line)?.[0];
  if (before !== undefined) return parseKubectlGet(text, start + before.length, end);
  // Python's urllib3 logs the server's address, then the request in quotes.
  return startsGetRequest(line) && !/^https?:\S+ "[A-Z]+ /.test(line)
    ? parseGetRequest(text, start, end)
    : parseCopiedRequest(text, start, end);
}

/** Messages cut an unknown first word to this length. */
const MAX_SHOWN_LENGTH = 60;

/** Other verbs of HTTP and other commands, and what to write for them. */
const MEANT_STARTS: ReadonlyMap<string, string> = new Map([
  ['k', 'kubectl'],
  ['LIST', 'list'],
  ['List', 'list'],
  ['get', 'kubectl get'],
  ['Get', 'GET'],
]);

function unknownStart(text: string, start: number, lineEnd: number): Unparsed {
  const [word = ''] = text.slice(start, Math.min(lineEnd, start + 200)).split(/[ \t]/, 1);
  const anchor = { start, end: start + word.length };
  if (/^[$%>]$/.test(word)) return unparsed(anchor, shellPrompt(text, anchor, lineEnd));
  const odd = oddCharacter(text, anchor, lineEnd);
  if (odd !== undefined) return unparsed(anchor, odd);
  const others = /^(?:POST|PUT|PATCH|DELETE|HEAD|OPTIONS|WATCH)$/.test(word)
    ? ['GET']
    : [MEANT_STARTS.get(word) ?? nearest(word, ['kubectl', 'GET', 'list'], 1)[0] ?? []].flat();
  const fixes = changeFixes(others, (put) => [{ span: anchor, text: put }]);
  const shown = truncate(maskMessage(maskSecrets(word)), MAX_SHOWN_LENGTH);
  const message = `"${cellText(shown)}" is not a request: start with kubectl get, GET or list.`;
  return unparsed(anchor, diagnostic('query', message, anchor, fixes));
}

/** Colours of a terminal, and characters that web pages put in the place of plain ones. */
const ODD_CHARACTER = new RegExp(String.raw`\x1b\[[\d;]*m|${TYPOGRAPHIC.source}`, 'g');

function oddCharacter(text: string, { start, end }: Span, lineEnd: number): Diagnostic | undefined {
  const found = [...text.slice(start, lineEnd).matchAll(ODD_CHARACTER)];
  const [first] = found;
  if (first === undefined || start + first.index > end) return undefined;
  const edits = found.map(({ 0: odd, index }) => ({
    span: { start: start + index, end: start + index + odd.length },
    text: typographic(odd)?.plain ?? '',
  }));
  const name = typographic(first[0])?.name ?? 'a colour code';
  const message = `Replace ${name}: a request needs plain characters.`;
  const title = 'Replace with plain characters';
  return diagnostic('query', message, edits[0]?.span ?? { start, end }, [
    { title, edits, isPreferred: true },
  ]);
}

/** Reports a shell's prompt that was copied along with the command. */
function shellPrompt(text: string, prompt: Span, lineEnd: number): Diagnostic {
  const span = { start: prompt.start, end: skipBlanks(text, prompt.end, lineEnd) };
  const fix = spanFix('Remove prompt', span, '');
  return diagnostic('query', 'Shell prompt: remove it.', prompt, [fix]);
}

/** A log line, as kubectl prints with `-v=6` and above. */
const LOG_LINE = /^[IWEF]\d{4} \d{2}:\d{2}:/;

/** The start of the next line that begins a request, or of the comments above it. */
function findNextRequest(text: string, from: number, end: number): number | undefined {
  let comments: number | undefined;
  for (const line of linesBetween(text, from, end)) {
    const start = skipBlanks(text, line.start, line.end);
    if (line.start === from || start >= line.end) continue;
    const begin = text.slice(start, Math.min(line.end, start + 200));
    if (LOG_LINE.test(begin)) return undefined;
    if (startsCommand(begin) || startsAddress(begin) || NEAR_COMMAND.test(begin))
      return comments ?? line.start;
    comments = begin.startsWith('#') ? (comments ?? line.start) : undefined;
  }
  return undefined;
}

/** Reports text that is neither part of a request nor a command. The fix adds `###` at `at`. */
function missingSeparator(span: Span, at: number | undefined): Diagnostic {
  const title = 'Add ### to start a new query';
  const fixes = at === undefined ? [] : [spanFix(title, { start: at, end: at }, '###\n\n')];
  const message =
    'This text is not part of the request: start a new query with kubectl get, GET or list.';
  return diagnostic('query', message, span, fixes);
}

/** Reports the first line after a block's request that is neither blank nor a comment. */
function textAfterRequest(text: string, target: number, end: number): Diagnostic[] {
  for (const line of linesBetween(text, target, end)) {
    const start = skipBlanks(text, line.start, line.end);
    if (start >= line.end || text.charAt(start) === '#') continue;
    const span = { start, end: trimEnd(text, start, line.end) };
    if (LOG_LINE.test(text.slice(start, start + 30))) {
      return [diagnostic('no-effect', 'The output of the command has no effect.', span)];
    }
    return [missingSeparator(span, line.start === target ? undefined : line.start)];
  }
  return [];
}

function symbolOf(text: string, { span, title, separator }: Block, query: Query | undefined) {
  const anchor = query?.anchor ?? separator ?? { start: span.start, end: span.start };
  const line = query === undefined ? '' : requestHeading(text, query);
  const name = query?.name ?? (title === '' ? line : title);
  const shown = name === '' ? '###' : cellText(name);
  return { name: shown, detail: name === line ? '' : cellText(line), span, selectionSpan: anchor };
}
