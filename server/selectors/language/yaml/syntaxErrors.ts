/** Explains why a YAML document cannot be parsed: what to do first, then what the parser found. */
import { isCollection, isMap, isScalar, visit, type Document, type YAMLError } from 'yaml';
import { lowerFirst } from '#common/text/sentences';
import { typographic, TYPOGRAPHIC } from '#common/input/typography';
import type { Span } from '#engine/kube/selectors/index';
import type { CodeAction } from '../diagnostics';
import { lineStart } from '#common/sourceText/lines';
import { ADD_SPACE, addSpaceFix } from './missingSpace';

export interface SyntaxFault {
  readonly message: string;
  readonly span: Span;
  readonly fixes?: readonly CodeAction[];
}

/** Turns a parser's error into advice and a place. `text` is what was parsed, and may hold other documents too. */
export function explainSyntaxError(
  text: string,
  document: Document.Parsed,
  error: YAMLError,
): SyntaxFault {
  const knownFault =
    findConflictMarker(text, document, error) ??
    findTypographic(text, error) ??
    explainLine(text, error) ??
    explainUnclosed(text, document, error);
  if (knownFault !== undefined) return knownFault;

  const instruction = INSTRUCTIONS.get(error.code) ?? 'Correct the syntax here';
  return {
    message: `${instruction}: ${lowerFirst(withoutSource(error.message))}.`,
    span: wordAt(text, error.pos[0]),
  };
}

/** Finds errors that kubectl's parser reports and the `yaml` package accepts. */
export function findGoOnlyFault(text: string, document: Document.Parsed): SyntaxFault | undefined {
  return findTabLine(text, document) ?? findScalarMerge(text, document);
}

/** Finds an empty line or a comment that starts with a tab, outside quotes, brackets and braces. */
function findTabLine(text: string, document: Document.Parsed): SyntaxFault | undefined {
  const start = text.search(/^\t[ \t]*(?:#|$)/m);
  if (start < 0 || !isMap(document.contents) || document.contents.flow === true) return undefined;

  const message = 'Remove this tab: kubectl refuses it even on an empty line or before a comment.';
  let fault: SyntaxFault | undefined = { message, span: { start, end: start + 1 } };
  visit(document, {
    Value: (_key, node) => {
      const [from = 0, to = 0] = node.range ?? [];
      const isFlow = isScalar(node) ? node.type?.startsWith('QUOTE') : node.flow;
      if (isFlow === true && from < start && start < to) fault = undefined;
    },
  });
  return fault;
}

function findScalarMerge(text: string, document: Document.Parsed): SyntaxFault | undefined {
  if (!/<<: +[A-Za-z]/.test(text)) return undefined;

  const message =
    'Write * before the name of the anchor. map merge requires map or sequence of maps as the value';
  let fault: SyntaxFault | undefined;
  visit(document, {
    Pair: (_key, { key, value }) => {
      if (!isScalar(key) || key.value !== '<<' || key.type !== 'PLAIN' || !isScalar(value)) return;

      fault ??= { message, span: wordAt(text, value.range?.[0] ?? 0) };
    },
  });
  return fault;
}

const INSTRUCTIONS: ReadonlyMap<YAMLError['code'], string> = new Map<YAMLError['code'], string>([
  ['BAD_INDENT', 'Correct the indentation'],
  ['BAD_SCALAR_START', 'Quote this value'],
  ['BAD_DQ_ESCAPE', 'Write the backslash twice, or use single quotes'],
  ['BLOCK_AS_IMPLICIT_KEY', 'Correct the indentation, or quote a value that contains ": "'],
  ['MULTILINE_IMPLICIT_KEY', 'Add a colon and a space after the key, or correct the indentation'],
]);

const CONFLICT_MARKER = /^(?:<{7}|={7}|>{7}|\|{7})(?=[ \r\n]|$)[^\r\n]*/m;

function findConflictMarker(
  text: string,
  { range }: Document.Parsed,
  { pos }: YAMLError,
): SyntaxFault | undefined {
  const from = lineStart(text, range[0]);
  const marker = CONFLICT_MARKER.exec(text.slice(from, lineEnd(text, Math.max(range[2], pos[1]))));
  if (marker === null) return undefined;

  const message = 'Resolve the merge conflict and remove its markers.';
  const start = from + marker.index;
  return { message, span: { start, end: start + marker[0].length } };
}

/** Finds a typographic character on the error's line or next to it, since the parser often notices a fault late. */
function findTypographic(text: string, { pos }: YAMLError): SyntaxFault | undefined {
  const start = lineStart(text, Math.max(0, lineStart(text, pos[0]) - 1));
  const end = lineEnd(text, Math.min(text.length, lineEnd(text, pos[0]) + 1));
  const lines = text
    .slice(start, end)
    .replace(/(^|\s)#.*/g, (comment) => ' '.repeat(comment.length));
  const index = lines.search(TYPOGRAPHIC);
  const found = index < 0 ? undefined : typographic(lines.charAt(index));
  if (found === undefined) return undefined;

  const edits = [...lines.matchAll(new RegExp(TYPOGRAPHIC, 'g'))].map(({ 0: each, index: at }) => ({
    span: { start: start + at, end: start + at + 1 },
    text: typographic(each)?.plain ?? '',
  }));
  const title = 'Replace with plain characters';
  return {
    message: `Replace ${found.name}: YAML needs plain characters here.`,
    span: { start: start + index, end: start + index + 1 },
    fixes: [{ title, edits, isPreferred: true }],
  };
}

function explainLine(text: string, error: YAMLError): SyntaxFault | undefined {
  const { code, message, pos } = error;
  const [position] = pos;
  if (text.startsWith('```', position)) {
    return { message: 'Remove this Markdown fence.', span: { start: position, end: position + 3 } };
  }

  const lacksColon = message.startsWith('Implicit map keys need');
  if (lacksColon || code === 'MULTILINE_IMPLICIT_KEY') {
    const span = wordAt(text, position);
    const fixes = addSpaceFix(text, span);
    if (fixes.length > 0) return { message: ADD_SPACE, span, fixes };
  }

  if (lacksColon) {
    return { message: 'Add a colon after this key.', span: wordAt(text, position) };
  }

  const start = lineStart(text, position);
  const indent = /^[ \t]*/.exec(text.slice(start, lineEnd(text, start)))?.[0] ?? '';
  if (code !== 'TAB_AS_INDENT' && !indent.includes('\t')) return undefined;

  const tab = text.indexOf('\t', start);
  return {
    message: 'Indent with spaces: YAML does not allow tabs here.',
    span: { start: tab, end: tab + 1 },
  };
}

function explainUnclosed(
  text: string,
  document: Document.Parsed,
  error: YAMLError,
): SyntaxFault | undefined {
  const start = unclosedStart(document, error);
  if (start === undefined) return undefined;

  const opening = text.charAt(start);
  const closing = opening.replace('{', '}').replace('[', ']');
  const message = `Add the ${closing} that closes this ${opening}.`;
  return { message, span: { start, end: start + 1 } };
}

/** The offset of the quote, bracket or brace that is not closed. */
function unclosedStart(document: Document.Parsed, error: YAMLError): number | undefined {
  const isQuoted = error.message.startsWith('Missing closing ');
  if (!isQuoted && !/^Flow .* end with a /.test(error.message)) return undefined;

  let start: number | undefined;
  visit(document, {
    Node: (_key, node) => {
      const isMeant = isQuoted ? isScalar(node) : isCollection(node) && node.flow === true;
      if (!isMeant || node.range?.[1] !== error.pos[0]) return undefined;

      start = node.range[0];
      return visit.BREAK;
    },
  });
  return start;
}

/** The word that starts at a position, or else the last character up to there that is not whitespace. */
function wordAt(text: string, position: number): Span {
  const word = /^[^\s,[\]{}]+/.exec(text.slice(position, position + MAX_WORD_LENGTH))?.[0];
  if (word !== undefined) return { start: position, end: position + word.length };

  const end = /\S/.test(text.charAt(position))
    ? position + 1
    : text.slice(0, position).trimEnd().length;
  return { start: Math.max(0, end - 1), end };
}

const MAX_WORD_LENGTH = 100;

function lineEnd(text: string, position: number): number {
  const end = text.indexOf('\n', position);
  return end < 0 ? text.length : end;
}

/** Removes the quoted source text from a parser's message, since it may be a password. */
function withoutSource(message: string): string {
  // A colon after a space is part of the sentence, as in "Missing , or : between".
  return message.replace(/(?<! ): .*|(?<=^Invalid escape sequence) .*/s, '');
}

/**
 * Joins the lines of a quoted text, list or map that the parser wants to be indented, and of all such
 * values after it. Kubernetes' parser does not mind. The text keeps its length. Returns undefined if
 * the error is not about such a value.
 */
export function joinUnindentedLines(
  text: string,
  document: Document.Parsed,
  error: YAMLError,
): string | undefined {
  const first = unclosedStart(document, error);
  const firstEnd = first === undefined ? undefined : flowEnd(text, first);
  if (first === undefined || firstEnd === undefined) return undefined;

  const parts = [text.slice(0, first), joinLines(text.slice(first, firstEnd))];
  const values = new RegExp(FLOW_VALUE);
  let joinedUntil = firstEnd;
  values.lastIndex = firstEnd;
  for (let match = values.exec(text); match !== null; match = values.exec(text)) {
    const start = match.index + match[0].length;
    const end = flowEnd(text, start);
    if (end === undefined) break;

    values.lastIndex = end;
    const flow = text.slice(start, end);
    if (!isUnindented(flow, match[1]?.length ?? 0)) continue;

    parts.push(text.slice(joinedUntil, start), joinLines(flow));
    joinedUntil = end;
  }

  const changed = parts.join('') + text.slice(joinedUntil);
  return changed === text ? undefined : changed;
}

/** Matches a line up to its quoted string, list or map. */
const FLOW_VALUE = /^([ \t]*)(?:-[ \t]+)*(?:[^\s#-][^\n]*?:[ \t]+)?(?=["'[{])/gm;

/** Whether a line after the first is indented no more than its key. */
function isUnindented(flow: string, indent: number): boolean {
  const [, ...lines] = flow.split('\n');
  return lines.some((line) => line.trim() !== '' && line.search(/[^ ]/) <= indent);
}

function joinLines(flow: string): string {
  const joined = flow.replace(FLOW_TOKEN, (token) =>
    token.startsWith('#') ? ' '.repeat(token.length) : token,
  );
  return joined.replace(/[\r\n\t]/g, ' ');
}

/** An unclosed string is a token too, or the search would start again at each quote in it. */
const FLOW_TOKEN = /"(?:[^"\\]|\\[^])*(?<closingQuote>"?)|'(?:[^']|'')*'|(?<=\s)#.*|[[\]{}]/g;

/** Where the quoted text, list or map that begins at `start` ends; undefined if it does not. */
function flowEnd(text: string, start: number): number | undefined {
  const tokens = new RegExp(FLOW_TOKEN);
  tokens.lastIndex = start;
  let depth = 0;
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    if (match.groups?.['closingQuote'] === '') return undefined;

    if (/^[[{]$/.test(match[0])) depth++;
    else if (/^[\]}]$/.test(match[0])) depth--;
    if (depth === 0) return match.index + match[0].length;
  }

  return undefined;
}
