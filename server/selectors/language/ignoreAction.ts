/** The quick fix that writes an ignore comment. It is offered only where a comment changes nothing else. */
import { CST, Lexer } from 'yaml';
import { skipBlanks } from '#common/sourceText/lines';
import type { Span } from '#common/sourceText/span';
import { spanFix, type CodeAction, type Diagnostic } from './diagnostics';
import { documentKind, type DocumentInput } from './documentKind';
import { parseScript } from './shell/script';
import { LEXER_MARKS, maskTemplates, maskWithinScalars } from './yaml/templates';

interface Place {
  /** The offset of the line above which the comment goes. */
  readonly start: number;
  readonly indent: string;
}

/** Makes a line of comment from its words. Undefined where such a line would be content. */
type Commenter = (words: string, place: Place) => string | undefined;

/** Reads the document once, and returns a function that gives a diagnostic's fix, if it has one. */
export function ignoreActions(
  document: DocumentInput,
  isChartTemplate: boolean,
): (found: Diagnostic) => CodeAction[] {
  const { text } = document;
  const lineEnd = /\r\n?|\n/.exec(text)?.[0] ?? '\n';
  const commentOf = isChartTemplate ? inTemplate(text) : commenterOf(document);
  return ({ code, span, anchor = span }) => {
    const start = commandStart(text, anchor.start);
    const indent = text.slice(start, skipBlanks(text, start, text.length));
    const comment = commentOf(`etcd-list-ignore ${code}`, { start, indent });
    if (comment === undefined) return [];

    return [
      spanFix(`Ignore the check "${code}" here`, { start, end: start }, comment + lineEnd, false),
    ];
  };
}

function commenterOf(document: DocumentInput): Commenter {
  switch (documentKind(document)) {
    case 'shellscript':
    case 'queries':
      return inScript(document.text);
    case 'makefile':
      return inMakefile(document.text);
    default:
      return inYaml(document.text);
  }
}

/** Helm prints a `#` line, also into a label's value or a checksum. This comment removes its own line. */
function inTemplate(text: string): Commenter {
  const { templates } = maskTemplates(text);
  return (words, { start, indent }) => {
    if (isInside(templates, start)) return undefined;

    // The comment now follows the blanks that the line's own template removed.
    const opening = text.startsWith('{{-', start + indent.length) ? '{{- ' : '{{';
    return `${indent}${opening}/* ${words} */ -}}`;
  };
}

function inScript(text: string): Commenter {
  const { codeLines } = parseScript(text);
  return (words, { start, indent }) => (codeLines.has(start) ? `${indent}# ${words}` : undefined);
}

/** The comment is not indented, since make would print it as a command of the recipe. */
function inMakefile(text: string): Commenter {
  const marks = [...text.matchAll(/^ *(?:(?:override|export) +)*(define|endef)(?!\S)/gm)];
  return (words, { start }) => {
    const isInDefine = marks.findLast(({ index }) => index < start)?.[1] === 'define';
    return isInDefine ? undefined : `# ${words}`;
  };
}

function inYaml(text: string): Commenter {
  const masked = maskWithinScalars(text) ?? maskTemplates(text);
  const contents = [...scalarsOf(masked.text), ...masked.templates];
  return (words, { start, indent }) => {
    // A template that removes the line break would join the comment with its neighbor.
    const isJoined =
      /-[}%]\}$/.test(text.slice(0, start).trimEnd().slice(-3)) ||
      /^\{[{%]-/.test(text.slice(start + indent.length));
    return isJoined || isInside(contents, start) ? undefined : `${indent}# ${words}`;
  };
}

/** A block scalar starts at its `|` or `>`. */
function* scalarsOf(text: string): Generator<Span> {
  let at = 0;
  let header: number | undefined;
  let isUnquoted = false;
  for (const lexeme of new Lexer().lex(text)) {
    const type = isUnquoted ? 'unquoted' : CST.tokenType(lexeme);
    if (type === 'block-scalar-header') header = at;
    if (type === 'unquoted' || type?.endsWith('quoted-scalar')) {
      yield { start: header ?? at, end: at + lexeme.length };
      header = undefined;
    }

    isUnquoted = lexeme === CST.SCALAR;
    if (!LEXER_MARKS.has(lexeme)) at += lexeme.length;
  }
}

const isInside = (spans: readonly Span[], offset: number): boolean =>
  spans.some(({ start, end }) => start < offset && offset < end);

/** The start of the offset's line, or of the first line that backslashes join to it. */
function commandStart(text: string, offset: number): number {
  let start = lineStart(text, offset);
  for (;;) {
    const before = /\\(\r\n?|\n)$/.exec(text.slice(Math.max(0, start - 3), start));
    if (before === null) return start;

    start = lineStart(text, start - before[0].length);
  }
}

function lineStart(text: string, offset: number): number {
  let start = offset;
  while (start > 0 && !/[\r\n]/.test(text.charAt(start - 1))) start--;
  return start;
}
