/** Comments that silence diagnostics of their line or the next: `# etcd-list-ignore CODE`, or a template's comment. */
import { nearest } from '#common/input/nearest';
import type { Span } from '#engine/kube/selectors/index';
import { diagnostic, type Classified, type Diagnostic, changeFixes } from './diagnostics';
import { DIAGNOSTICS, isDiagnosticCode, ruleOf, type Rule } from './rules';
import { lineAt, linesBetween } from '#common/sourceText/lines';

const MARK = /(?:#|\/\*)[ \t]*etcd-list-ignore/;
/** Also matches quoted texts, to pass over a comment's mark in them. */
const COMMENT =
  /(?<![^\s[{,:])(?:"[^"\\]*(?:\\.[^"\\]*)*"|'[^']*')|((?<!\S)#|\{\{(?:- )?\/\*)[ \t]*etcd-list-ignore\b[ \t]*/g;
const NO_CONTENT = /^\s*(?:#(?!##)|$)/;

const needsOf = (code: string): Rule['needs'] =>
  isDiagnosticCode(code) ? ruleOf(code).needs : undefined;

interface IgnoredCode {
  readonly code: string;
  readonly span: Span;
  /** The offset of the comment's text. */
  readonly comment: number;
  /** The line that ends with the comment, or else the one below the comments. */
  readonly line: Span;
}

/**
 * The diagnostics that no comment silences, and those of comments that silence nothing. `isComplete` is
 * false where some diagnostics are not among them.
 */
export function withoutIgnored(
  text: string,
  diagnostics: readonly Diagnostic[],
  isComplete = true,
): readonly Diagnostic[] {
  // `test` also takes what a broken client may send instead of a string.
  if (!MARK.test(text)) return diagnostics;

  const ignored = [...ignoredCodes(text)];
  const { silenced, used } = matchCodes(ignored, diagnostics);
  const isPartial = !isComplete || diagnostics.some(({ code }) => code === 'not-checked');
  const mayMatch = ({ code, line }: IgnoredCode): boolean => {
    // A rule that needs known labels, other files or a cluster may find something once it has them.
    const needs = needsOf(code);
    if (needs === 'knownLabels') return true;

    // A comment at the end of the text has no line to silence.
    const hasLine = line.start <= text.length;
    if (needs !== undefined && hasLine) return true;

    // Its diagnostic may be among the missing ones.
    return isPartial && isDiagnosticCode(code);
  };

  const hints = ignored
    .filter((each) => !used.has(each) && !mayMatch(each))
    // One hint for each comment.
    .filter(({ comment }, at, unused) => comment !== unused[at - 1]?.comment)
    .map(unusedCode);
  return [...diagnostics.filter((found) => !silenced.has(found)), ...hints];
}

/** Finds the diagnostics that ignore comments silence, and the codes that silence them. */
function matchCodes(
  ignored: readonly IgnoredCode[],
  diagnostics: readonly Diagnostic[],
): { readonly silenced: ReadonlySet<Diagnostic>; readonly used: ReadonlySet<IgnoredCode> } {
  const silenced = new Set<Diagnostic>();
  const used = new Set<IgnoredCode>();
  const sorted = diagnostics
    .flatMap((found) =>
      [found.span, found.anchor ?? []].flat().map(({ start }) => ({ found, start })),
    )
    .sort((a, b) => a.start - b.start);
  for (const code of new Set(diagnostics.flatMap(codesOf))) {
    const comments = ignored.filter(
      (each) =>
        each.code === code || [each.code, code].every((it) => needsOf(it) === 'knownLabels'),
    );

    // Takes linear time after sorting, because the lines of `ignored` start and end in order.
    let next = 0;
    let silencedUntil = -1;
    for (const { found, start } of sorted.filter((each) => codesOf(each.found).includes(code))) {
      for (let each = comments[next]; each && each.line.start <= start; each = comments[++next]) {
        silencedUntil = each.line.end;
        if (start <= silencedUntil) used.add(each);
      }

      if (start <= silencedUntil) silenced.add(found);
    }
  }

  return { silenced, used };
}

function* ignoredCodes(text: string): Generator<IgnoredCode> {
  let waiting: Omit<IgnoredCode, 'line'>[][] = [];
  let command = { start: 0, end: -1 };
  for (const { start, end } of linesBetween(text, 0, text.length)) {
    const written = text.slice(start, end);
    const mark = MARK.test(written)
      ? [...written.matchAll(COMMENT)].find((it) => it[1])
      : undefined;
    const before = written.slice(0, mark?.index);
    const hasContent = !NO_CONTENT.test(before);

    // A line that is commented out takes its comment with it.
    if (mark && (hasContent || before.trim() === '')) {
      const at = mark.index + mark[0].length;
      waiting.push(codesIn(written.slice(at), start + at));
    }

    if (!hasContent) continue;

    if (end > command.end) command = { start, end: commandEnd(text, end) };
    for (const each of waiting.flat()) yield { ...each, line: command };
    waiting = [];
  }

  const line = { start: text.length + 1, end: text.length + 1 };
  for (const each of waiting.flat()) yield { ...each, line };
}

/** Reads the codes that an ignore comment lists. Text after a second `#` is the user's reason. */
function codesIn(written: string, at: number): Omit<IgnoredCode, 'line'>[] {
  const [codes = ''] = written.split(/#|\*\//, 1);
  const found = [...codes.matchAll(/[^\s,]+/g)].map(({ 0: code, index }) => ({
    code,
    comment: at,
    span: { start: at + index, end: at + index + code.length },
  }));
  return found.length > 0 ? found : [{ code: '', comment: at, span: { start: at - 1, end: at } }];
}

/** Extends the end of a line over the lines that trailing backslashes join to it. */
function commandEnd(text: string, end: number): number {
  let last = end;
  while (text.charAt(last - 1) === '\\' && last < text.length) {
    last = lineAt(text, lineAt(text, last, text.length).next, text.length).end;
  }

  return last;
}

function unusedCode({ code, span, line }: IgnoredCode): Diagnostic {
  if (isDiagnosticCode(code)) {
    const place = line.start < span.start ? 'this line' : 'the next line';
    return diagnostic('no-effect', `Remove this: ${place} has no "${code}".`, span);
  }

  const similar = nearest(code, Object.keys(DIAGNOSTICS), 1);
  const fixes = changeFixes(similar, (text) => [{ span, text }]);
  const form = similar.length > 0 ? '' : ' Write "# etcd-list-ignore CODE # reason".';
  const message =
    code === ''
      ? 'Add the code of a diagnostic, such as selects-no-pod.'
      : `"${code.slice(0, 60)}" is not the code of a diagnostic.${form}`;
  return diagnostic('no-effect', message, span, fixes);
}

/** The codes by which a comment or a flag may name the diagnostic. */
export function codesOf({ code, doubtedCode = code }: Classified): Diagnostic['code'][] {
  return [code, doubtedCode, ruleOf(code).partOf ?? code];
}
