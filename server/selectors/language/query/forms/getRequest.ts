/** Parses `GET URL`: exactly one request to an API server, as in audit logs. */
import type { Span } from '#engine/kube/selectors/index';
import { diagnostic, type Diagnostic, type CodeAction, spanFix } from '../../diagnostics';
import { lineAt, skipBlanks, isBlank, trimEnd, type Line } from '#common/sourceText/lines';
import { MappedTextBuilder, type MappedText } from '#common/sourceText/mappedText';
import type { SemanticToken } from '../model';
import type { ParsedRequestAndEnd } from '../parsedRequest';
import { spacedReferenceEnd, removeSpacesDiagnostic } from '../references';
import { parseUrlRequest } from './urlRequest';

/** The words that may come before a URL: `GET`, or `requestURI` from an audit event. */
export const BEFORE_ADDRESS = /^(?:GET(?=[ \t]|$)|"?requestURI"?[ \t]*[:=])/;

/** Whether a block's first line is an address, with or without `GET`. */
export function startsGetRequest(line: string): boolean {
  const rest = line.replace(BEFORE_ADDRESS, '');
  return rest.length < line.length || /^["']?(?:\/|https?:\/\/)/.test(line);
}

/** Reads the request that starts at this offset. */
export function parseGetRequest(text: string, start: number, limit: number): ParsedRequestAndEnd {
  const line = lineAt(text, start, limit);
  const before = BEFORE_ADDRESS.exec(text.slice(start, Math.min(line.end, start + 200)))?.[0] ?? '';
  const target = skipBlanks(text, start + before.length, line.end);
  const { url, span, end, comment, diagnostics } = parseUrlText(text, target, limit);
  const anchor = before === '' ? span : { start, end: start + before.length };
  const inner = parseUrlRequest(url, { form: 'get', anchor, span: { start, end: span.end } });
  const semanticTokens: SemanticToken[] = [...inner.semanticTokens];
  if (before !== '') semanticTokens.push({ span: anchor, type: 'keyword' });
  if (comment !== undefined) semanticTokens.push({ span: comment, type: 'comment' });
  const wordAt: typeof inner.wordAt = (offset) => {
    const word = offset < span.start || offset > end ? undefined : inner.wordAt(offset);
    if (word?.choices === undefined || before !== 'GET' || span.start > anchor.end) return word;

    // The cursor touches `GET`, so a path needs its space.
    return { ...word, choices: word.choices.map((it) => ({ ...it, text: ` ${it.text}` })) };
  };

  return {
    request: {
      ...inner,
      diagnostics: [...diagnostics, ...inner.diagnostics],
      semanticTokens,
      wordAt,
    },
    end,
  };
}

// The URL, which may continue on the next lines.

export interface UrlText {
  readonly url: MappedText;
  readonly span: Span;
  /** Behind the lines of the request. */
  readonly end: number;
  readonly comment: Span | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Reads an address, with quotes around it or without, and with the escapes that JSON has for `&`, `<`
 * and `>`. It goes on in lines that are indented and begin with `?` or `&`; header lines may follow, and
 * comments stand between all these.
 */
export function parseUrlText(text: string, start: number, limit: number): UrlText {
  const first = lineAt(text, start, limit);
  const builder = new MappedTextBuilder();
  const address = addressIn(text, start, first);
  appendAddress(builder, text, address.span);
  const diagnostics = [...address.diagnostics];
  let last = address.span.end;
  let end = first.end;
  let hasHeaders = false;
  for (let at = first.next; at < limit;) {
    const line = lineAt(text, at, limit);
    at = line.next;
    if (isComment(text, line)) continue;

    const next = continuationIn(text, line);
    if (next === undefined) {
      const header = headerLineEnd(text, line);
      if (header === undefined) break;

      if (!hasHeaders) {
        diagnostics.push(diagnostic('no-effect', HEADERS, { start: line.start, end: header }));
      }

      hasHeaders = true;
    } else {
      appendAddress(builder, text, next.span);
      diagnostics.push(...next.diagnostics);
      last = next.span.end;
    }

    end = line.end;
  }

  const span = { start: address.span.start, end: last };
  return { url: builder.build(last, 'plain'), span, end, comment: address.comment, diagnostics };
}

const HEADERS = 'Headers are ignored.';

interface Address {
  readonly span: Span;
  readonly comment: Span | undefined;
  readonly diagnostics: readonly Diagnostic[];
}

function addressIn(text: string, start: number, line: Line): Address {
  const quote = text.charAt(start);
  const isQuoted = quote === '"' || quote === "'";
  const target = isQuoted ? start + 1 : start;
  const split: Diagnostic[] = [];
  let end = target;
  while (
    end < line.end &&
    !isBlank(text.charAt(end)) &&
    !(isQuoted && text.charAt(end) === quote)
  ) {
    const behind = spacedReferenceEnd(text, end, line.end);
    if (behind !== undefined) split.push(removeSpacesDiagnostic(text, { start: end, end: behind }));
    end = behind ?? end + 1;
  }

  const isClosed = isQuoted && text.charAt(end) === quote && end < line.end;
  const behind = isClosed ? end + 1 : end;
  const rest = skipBlanks(text, behind, line.end);
  const { comment, diagnostics } = restOf(text, { behind, isClosed }, rest, line);
  return { span: { start: target, end }, comment, diagnostics: [...split, ...diagnostics] };
}

/** Checks the rest of the line after an address. It may be the HTTP version, a JSON comma or a comment. */
function restOf(
  text: string,
  { behind, isClosed }: { readonly behind: number; readonly isClosed: boolean },
  at: number,
  line: Line,
): Omit<Address, 'span'> {
  const restEnd = trimEnd(text, at, line.end);
  if (at >= restEnd) return { comment: undefined, diagnostics: [] };

  if (text.charAt(at) === '#' && (at > behind || isClosed)) {
    return { comment: { start: at, end: restEnd }, diagnostics: [] };
  }

  const rest = text.slice(at, restEnd);
  if (rest === ',' || /^HTTP\/\d(?:\.\d)?$/.test(rest)) {
    return { comment: undefined, diagnostics: [] };
  }

  const removal = spanFix('Remove', { start: behind, end: restEnd }, '');
  const fixes = isClosed ? [removal] : blankFixes(text, behind, restEnd);
  const found = diagnostic(
    'query',
    isClosed ? BEHIND_QUOTE : BLANK,
    { start: at, end: restEnd },
    fixes,
  );
  return { comment: undefined, diagnostics: [found] };
}

const BLANK = 'Spaces end the URL: use %20.';
/** Such text is usually the other members of an audit event. */
const BEHIND_QUOTE = 'Unexpected text after the closing quote: remove it.';

function blankFixes(text: string, start: number, end: number): CodeAction[] {
  const raw = text.slice(start, end);
  if (/["'#]/.test(raw) || raw.length > 10_000) return [];

  const edits = [...raw.matchAll(/[ \t]/g)].map(({ index }) => ({
    span: { start: start + index, end: start + index + 1 },
    text: '%20',
  }));
  return [{ title: 'Replace spaces with %20', edits, isPreferred: true }];
}

function continuationIn(text: string, line: Line): Address | undefined {
  const start = skipBlanks(text, line.start, line.end);
  const character = text.charAt(start);
  if (start === line.start || start >= line.end || (character !== '?' && character !== '&')) {
    return undefined;
  }

  return addressIn(text, start, line);
}

function isComment(text: string, line: Line): boolean {
  return text.charAt(skipBlanks(text, line.start, line.end)) === '#';
}

/** The end of a line such as `Accept: application/json`. */
function headerLineEnd(text: string, line: Line): number | undefined {
  const start = text.slice(line.start, Math.min(line.end, line.start + 200));
  return /^[A-Za-z][A-Za-z0-9-]*:(?:[ \t]|$)/.test(start)
    ? trimEnd(text, line.start, line.end)
    : undefined;
}

/** Appends the URL, and decodes JSON's escapes of ASCII characters, such as `\u0026` for `&`. */
export function appendAddress(builder: MappedTextBuilder, text: string, span: Span): void {
  const raw = text.slice(span.start, span.end);
  let at = 0;
  for (const { 0: match, 1: hex = '', index } of raw.matchAll(/\\u00([0-7][0-9A-Fa-f])/g)) {
    builder.appendVerbatim(raw.slice(at, index), span.start + at);
    const start = span.start + index;
    builder.append(String.fromCharCode(parseInt(hex, 16)), start, start + match.length);
    at = index + match.length;
  }

  builder.appendVerbatim(raw.slice(at), span.start + at);
}
