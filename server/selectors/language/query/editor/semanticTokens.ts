import type {
  Span,
  DetailedFieldSelector,
  DetailedLabelSelector,
} from '#engine/kube/selectors/index';
import { MAX_REQUIREMENTS } from '../../selectors/checkSelector';
import { isLineBreak, linesBetween, skipBlanks, trimEnd } from '#common/sourceText/lines';
import type { MappedText } from '#common/sourceText/mappedText';
import { isSeparator, byteOrderMarkLength } from '../blocks/blocks';
import type { SemanticToken, SemanticTokenType } from '../model';
import { MAX_COMMENT_LINES } from '../options';

/** Sorts the tokens, drops overlapping ones, and splits those that span lines. */
export function sortTokens(text: string, tokens: readonly SemanticToken[]): SemanticToken[] {
  const sorted = [...tokens].sort((a, b) => a.span.start - b.span.start || a.span.end - b.span.end);
  const ordered: SemanticToken[] = [];
  let at = 0;
  for (const { span, type } of sorted) {
    if (span.start < at || span.end <= span.start) continue;

    for (const part of splitByLine(text, span)) ordered.push({ span: part, type });
    at = span.end;
  }

  return ordered;
}

function* splitByLine(text: string, { start, end }: Span): Generator<Span> {
  let target = start;
  for (let i = start; i < end; i++) {
    if (!isLineBreak(text.charAt(i))) continue;

    if (i > target) yield { start: target, end: i };
    target = i + 1;
  }

  if (end > target) yield { start: target, end };
}

/** Comment lines and separators; the name in `# @name x` is a variable. */
export function commentTokens(text: string): SemanticToken[] {
  const tokens: SemanticToken[] = [];
  for (const line of linesBetween(text, byteOrderMarkLength(text), text.length)) {
    const start = skipBlanks(text, line.start, line.end);
    if (start >= line.end || text.charAt(start) !== '#') continue;

    const end = trimEnd(text, start, line.end);
    tokens.push(...commentLineTokens(text, { start, end }));
    if (tokens.length >= MAX_COMMENT_LINES) break;
  }

  return tokens;
}

function commentLineTokens(text: string, span: Span): SemanticToken[] {
  if (isSeparator(text, span.start)) return [{ span, type: 'comment' }];

  const shown = text.slice(span.start, Math.min(span.end, span.start + 500));
  const match = /^#+[ \t]*(?=@name(?:[ \t]|$))/.exec(shown);
  if (match === null) return [{ span, type: 'comment' }];

  const keyword = span.start + match[0].length;
  const name = skipBlanks(text, keyword + '@name'.length, span.end);
  return [
    { span: { start: span.start, end: keyword }, type: 'comment' },
    { span: { start: keyword, end: keyword + '@name'.length }, type: 'keyword' },
    { span: { start: name, end: span.end }, type: 'variable' },
  ];
}

// Tokens of selectors.

export function labelSelectorTokens(
  text: MappedText,
  { requirements }: DetailedLabelSelector,
): SemanticToken[] {
  return requirements
    .slice(0, MAX_REQUIREMENTS)
    .flatMap(({ key, operator, values }) => [
      ...partToken(text, key?.span, 'property'),
      ...partToken(text, operator?.span, 'operator'),
      ...values.flatMap(({ span }) => partToken(text, span, 'string')),
    ]);
}

export function fieldSelectorTokens(
  text: MappedText,
  { requirements }: DetailedFieldSelector,
): SemanticToken[] {
  return requirements
    .slice(0, MAX_REQUIREMENTS)
    .flatMap(({ field, operator, value }) => [
      ...partToken(text, field.span, 'property'),
      ...partToken(text, operator?.span, 'operator'),
      ...partToken(text, value?.span, 'string'),
    ]);
}

function partToken(
  text: MappedText,
  span: Span | undefined,
  type: SemanticTokenType,
): SemanticToken[] {
  return span !== undefined && span.end > span.start ? [{ span: text.toDocument(span), type }] : [];
}
