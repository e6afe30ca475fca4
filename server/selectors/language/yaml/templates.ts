/**
 * Templates in YAML: Helm, Go, Jinja and others write `{{ … }}`, `{% … %}`, `<% … %>` or `${ … }` into
 * it, CircleCI `<< … >>`, ytt `(@ … @)` and comments that begin with `#@`. They are put out of the parser's sight, so that what is around them is
 * read as it will be written.
 */
import { CST, Lexer } from 'yaml';
import type { Span } from '#engine/kube/selectors/index';
import { controlOf, type Control } from './branches';
import { firstIndex } from '#common/collections/firstIndex';
import { lineStart } from '#common/sourceText/lines';
import { applyEdits } from '#common/sourceText/mappedText';

export interface MaskedText {
  /** The text at the same length, with templates replaced by blanks or letters. */
  readonly text: string;
  /** In order. */
  readonly templates: readonly MaskedTemplate[];
}

export interface MaskedTemplate extends Span {
  readonly control?: Control | undefined;
  /** The least indentation of the lines that it may write. Undefined if it writes only part of a value. */
  readonly indent?: number | undefined;
}

/** The parameters of CircleCI have a dot in their name, as hardly the end of a here document has. */
const PARAMETER = String.raw`<<[ \t]{0,9}[#^/]?[ \t]{0,9}(?:include\(|[A-Za-z_][\w-]{0,99}\.)[^<>\n]{0,200}>>`;
/** `(@.` and `(@==` are JSONPath; `(@)` and `(@,` are JMESPath. */
const YTT = String.raw`\(@(?![.[),]| ?[=!]=)`;
/** `${KUBECTL} get` is left to the shell, unless it begins an item in brackets. */
const VARIABLE = String.raw`\$\{(?!(?<![[,] ?..)KUBECTL(?::?-\w+)?\}"? [a-z-])`;
const OPENING = new RegExp(String.raw`\$?\{\{|${VARIABLE}|\{%|<%|${YTT}|${PARAMETER}`, 'g');
const CLOSINGS: ReadonlyMap<string, string> = new Map([
  ['{{', '}}'],
  ['{', '}'],
  ['{%', '%}'],
  ['<%', '%>'],
  ['(@', '@)'],
]);

/** A longer template counts as ending with its line. */
const MAX_TEMPLATE_LENGTH = 20_000;

/** Turns each lone carriage return into a line feed: it ends a line in YAML, but not for the parser. */
export function normalizeLineBreaks(text: string): string {
  return /\r(?!\n)/.test(text) ? text.replace(/\r(?!\n)/g, '\n') : text;
}

/** Finds templates that span several lines. A `---` inside one does not start a document. */
export function multilineTemplates(text: string): Span[] {
  if (!/\{[{%]|<%/.test(text) || !/^(?:---|\.\.\.)/m.test(text)) return [];

  return findTemplates(text).filter(({ start, end }) => {
    const written = text.slice(start, end);
    if (!written.includes('\n')) return false;

    // A second opening inside suggests that the first one was never closed.
    return COMMENT.test(written) || !/\{[{%]|<%/.test(written.slice(2));
  });
}

const COMMENT = /^\{\{-?\s*\/\*[^]*\*\/\s*-?\}\}$/;

/**
 * Replaces templates with filler of the same length, so that the text parses as YAML. A template becomes
 * blanks if it writes whole lines, a key if it begins an item's map, or else letters.
 */
export function maskTemplates(text: string): MaskedText {
  const written = normalizeLineBreaks(text);
  const templates = groupByLine(written, findTemplates(written)).flatMap((group) => {
    const isAlone = isAloneOnLine(written, group);
    return group.map((template, i) => ({
      ...describeTemplate(written, template, isAlone || template.isComment === true),
      isKey: i === 0 && !template.isComment && writesFirstKeys(written, template),
    }));
  });
  return mask(written, templates, (inside, { isBlank, isKey }) => {
    if (isKey) return ':'.padStart(inside.length, 'x');
    return isBlank ? inside.replace(/[^\r\n]/g, ' ') : 'x'.repeat(inside.length);
  });
}

/** The indentation of the next line, if that has a key. Skips comments and lines of templates. */
const NEXT_KEY = /^[ \t]*(?:#.*)?\r?\n(?:[ \t]*(?:(?:#|\{[{%]).*)?\r?\n)*( *)[\w./-]+:/;
const MAX_KEY_DISTANCE = 1_000;

/** Whether a list item begins with the template, and goes on with keys. */
function writesFirstKeys(text: string, { start, end }: Span): boolean {
  const before = text.slice(lineStart(text, start), start);
  if (!/^ *(?:- +)+$/.test(before)) return false;
  return NEXT_KEY.exec(text.slice(end, end + MAX_KEY_DISTANCE))?.[1]?.length === before.length;
}

function describeTemplate(
  text: string,
  { start, end }: Span,
  isAlone: boolean,
): MaskedTemplate & { readonly isBlank: boolean } {
  const inside = text.slice(start, end);
  const control = controlOf(inside);
  if (control !== undefined) {
    // As in `ports:{{ range .Values.ports }}`.
    return { start, end, control, isBlank: isAlone || text.charAt(start - 1) === ':' };
  }

  const [, newLine, width] = /\b(n?)indent[ \t]+(\d+)/.exec(inside) ?? [];
  const isBlank = isAlone || newLine === 'n';
  const writesLines = (isBlank || width !== undefined) && !WRITES_NOTHING.test(inside);
  return { start, end, isBlank, indent: writesLines ? Number(width ?? 0) : undefined };
}

/** Go's comments and assignments. */
const WRITES_NOTHING = /^\{\{-?\s*(?:\/\*|\$\w*\s*:?=)/;

/**
 * Masks the templates inside scalars. Reads the text as YAML first, so that each template ends with its
 * scalar and leaves the lines as they are. Undefined if there is none, or if one is outside the scalars.
 */
export function maskWithinScalars(text: string): MaskedText | undefined {
  if (text.search(OPENING) < 0 || text.includes('#@')) return undefined;

  const written = normalizeLineBreaks(text);
  const templates: MaskedTemplate[] = [];
  let at = 0;
  let isUnquoted = false;
  for (const lexeme of new Lexer().lex(written)) {
    // The lexer reads a template outside a scalar as the start of a map.
    if (lexeme === '{' && /[{%]/.test(written.charAt(at + 1))) return undefined;

    // Leave out the closing quote, so that an unclosed template does not mask it.
    const inside = !isUnquoted && /^["']/.test(lexeme) ? lexeme.slice(0, -1) : lexeme;
    for (const { start, end } of inside.search(OPENING) < 0 ? [] : findTemplates(inside)) {
      templates.push({ start: at + start, end: at + end, control: controlOf(inside.slice(start)) });
    }

    isUnquoted = lexeme === CST.SCALAR;
    if (!LEXER_MARKS.has(lexeme)) at += lexeme.length;
  }

  return mask(written, templates, (inside) =>
    inside.replace(/\S.*/g, (line) => 'x'.repeat(line.length)),
  );
}

/** The lexer adds these to the text. */
export const LEXER_MARKS: ReadonlySet<string> = new Set([CST.DOCUMENT, CST.FLOW_END, CST.SCALAR]);

function mask<T extends MaskedTemplate>(
  text: string,
  templates: readonly T[],
  replace: (inside: string, template: T) => string,
): MaskedText {
  const edits = templates.map((span) => ({
    span,
    text: replace(text.slice(span.start, span.end), span),
  }));
  return { text: applyEdits(text, edits), templates };
}

interface Template extends Span {
  /** A comment of ytt that produces no output. */
  readonly isComment?: boolean | undefined;
}

function findTemplates(text: string): Template[] {
  const found: Template[] = [];
  const closings = new ClosingFinder(text);
  const opening = new RegExp(OPENING);
  for (let match = opening.exec(text); match !== null; match = opening.exec(text)) {
    const start = match.index;
    const inside = start + match[0].length;
    const isWhole = match[0].endsWith('>>');
    const end = isWhole ? inside : closings.endOf(match[0].replace('$', ''), inside);
    found.push({ start, end });
    opening.lastIndex = end;
  }

  const lines = findYttCode(text);
  return lines.length === 0 ? found : mergeOverlapping([...found, ...lines]);
}

/** Sorts the templates, and merges those that overlap. */
function mergeOverlapping(templates: readonly Template[]): Template[] {
  const out: Template[] = [];
  for (const each of [...templates].sort((a, b) => a.start - b.start)) {
    const last = out.at(-1);
    if (last === undefined || each.start >= last.end) out.push(each);
    else if (each.end > last.end) {
      out.push({ start: last.end, end: each.end, isComment: each.isComment });
    }
  }

  return out;
}

/** Remembers where the next closing is, so that many openings without one stay cheap. */
class ClosingFinder {
  private readonly next = new Map<string, number>();

  constructor(private readonly text: string) {}

  endOf(opening: string, inside: number): number {
    const closing = CLOSINGS.get(opening) ?? '}}';
    const first = this.first(closing, inside);
    if (first < 0 || first - inside > MAX_TEMPLATE_LENGTH) return this.lineEnd(inside);

    const end = opening === '{{' ? this.closingOutsideStrings(inside, first) : first;
    const isTriple = opening === '{{' && this.text.charAt(inside) === '{';
    return end + closing.length + (isTriple && this.text.startsWith('}}}', end) ? 1 : 0);
  }

  private first(closing: string, from: number): number {
    const known = this.next.get(closing);
    if (known !== undefined && (known < 0 || known >= from)) return known;

    const found = this.text.indexOf(closing, from);
    this.next.set(closing, found);
    return found;
  }

  /** Finds the first `}}` outside the template's strings and comments. Falls back to `first`. */
  private closingOutsideStrings(inside: number, first: number): number {
    const { text } = this;
    const limit = Math.min(text.length, first + 2_000);
    let at = inside;
    while (at < limit) {
      if (text.startsWith('}}', at)) return at;

      const skipped = this.skip(at, limit);
      if (skipped < 0) return first;

      at = skipped;
    }

    return first;
  }

  /** Skips a string, comment or character. Returns -1 if it does not end before `limit`. */
  private skip(at: number, limit: number): number {
    const { text } = this;
    const character = text.charAt(at);
    if (character === '"' || character === "'") return this.quoteEnd(at, character, limit);
    if (character === '`') return this.offsetAfter('`', at + 1, limit);

    if (character === '/' && text.charAt(at + 1) === '*') {
      return this.offsetAfter('*/', at + 2, limit);
    }

    return at + 1;
  }

  private offsetAfter(closing: string, from: number, limit: number): number {
    const end = this.text.slice(from, limit).indexOf(closing);
    return end < 0 ? -1 : from + end + closing.length;
  }

  private quoteEnd(at: number, quote: string, limit: number): number {
    const { text } = this;
    for (let i = at + 1; i < limit; i++) {
      const character = text.charAt(i);
      if (character === quote) return i + 1;
      if (character === '\n') return -1;

      if (character === '\\') i++;
    }

    return -1;
  }

  private lineEnd(from: number): number {
    const end = this.first('\n', from);
    if (end < 0) return this.text.length;
    return this.text.charAt(end - 1) === '\r' ? end - 1 : end;
  }
}

/** Templates that share a line with the one before them are one group. */
function groupByLine(text: string, templates: readonly Template[]): Template[][] {
  const groups: Template[][] = [];
  let last: Template | undefined;
  for (const template of templates) {
    const isNewLine = last === undefined || text.slice(last.end, template.start).includes('\n');
    if (isNewLine) groups.push([template]);
    else groups.at(-1)?.push(template);
    last = template;
  }

  return groups;
}

/** Whether the templates share their lines only with spaces and a comment. */
function isAloneOnLine(text: string, group: readonly Span[]): boolean {
  let at = text.lastIndexOf('\n', (group[0]?.start ?? 0) - 1) + 1;
  for (const { start, end } of group) {
    if (!/^[ \t\ufeff]*$/.test(text.slice(at, start))) return false;

    at = end;
  }

  const end = text.indexOf('\n', at);
  return /^[ \t\r]*(?:#|$)/.test(text.slice(at, end < 0 ? text.length : end));
}

/** Whether a span and one of the others, which are in order, have a place in common. */
export function overlapsAny(span: Span, others: readonly Span[]): boolean {
  if (others.length === 0) return false;

  const next = others[firstIndex(others, ({ end }) => end > span.start)];
  return next !== undefined && next.start < Math.max(span.end, span.start + 1);
}

/**
 * Among them `<path:…>` of vault plugins, `?{` of Kapitan, `%{` of Terraform, `ENC[` of SOPS, `ref+…://`
 * of vals and `op://` of 1Password.
 */
const PLACEHOLDER =
  /\(@(?![.[]|==)|(?:^|\s)#@|<<[ \t]*[\w.#^/-]+[ \t]*>>|\$[{([A-Za-z_]|\{\{|\}\}|\{%|<%|\(\(|\[\[|%\(|#\{|@[\w.-]+@|__\w+__|<[A-Za-z][\w .-]*>|<path:[^<>]*>|%[\w.-]+%|[?%]\{|\bENC\[|\b(?:ref\+[\w-]+|op):\/\/|^\(.*\)$/s;

/** Whether a tool replaces a part of the text before Kubernetes sees it. */
export function hasPlaceholder(text: string): boolean {
  return PLACEHOLDER.test(text.slice(0, 10_000));
}

// Comments that ytt takes for code: `labels: #@ labels()`, `#@overlay/match missing_ok=True`.

/** How far to search back from a comment for the start of its line. */
const MAX_LOOK_BACK = 1_000;

/** The offset of the next LF or CRLF, or else the end of the text. */
function endOfLine(text: string, from: number): number {
  const lineFeed = text.indexOf('\n', from);
  if (lineFeed < 0) return text.length;
  return text.charAt(lineFeed - 1) === '\r' ? lineFeed - 1 : lineFeed;
}

/** Finds ytt's `#@` code, in order. Code that replaces a value starts at that value. */
function findYttCode(text: string): Template[] {
  const found: Template[] = [];
  for (let at = text.indexOf('#@'); at >= 0;) {
    const end = endOfLine(text, at);
    const line = yttCodeAt(text, at, end);
    if (line !== undefined) found.push(line);
    at = text.indexOf('#@', line === undefined ? at + 2 : end);
  }

  return found;
}

/** The span of the ytt code at a `#@`. Undefined if the offset is not at a comment. */
function yttCodeAt(text: string, at: number, end: number): Template | undefined {
  if (at > 0 && !' \t\n\ufeff'.includes(text.charAt(at - 1))) return undefined;

  const before = text.slice(Math.max(0, at - MAX_LOOK_BACK), at).replace(/^[^]*\n/, '');
  const value = valueStart(before.replace(/^[ \t]*(?:-[ \t]+)*/, ''));
  if (isInQuotes(value)) return undefined;

  // After other text, `#@ ` computes the value. Any other `#@` is an annotation or a statement.
  const isCode = /[ \t]/.test(text.charAt(at + 2)) && before.trim() !== '';
  if (!isCode) return { start: at, end, isComment: true };
  return { start: at - value.length, end };
}

function valueStart(line: string): string {
  const pair = /:[ \t]+([^ \t][^]*)?$/.exec(line);
  return pair === null ? line : (pair[1] ?? '');
}

function isInQuotes(text: string): boolean {
  return [/"/g, /'/g].some((quote) => (text.match(quote)?.length ?? 0) % 2 === 1);
}
