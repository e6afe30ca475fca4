/** Finds typographic spaces, dashes and placeholders in commands pasted from documents and chats. */
import { typographic } from '#common/input/typography';
import { diagnostic, type Diagnostic, spanFix } from '../diagnostics';
import type { ShellWord } from '#common/shell/words';
import type { Span } from '#common/sourceText/span';

/** Blanks that no shell splits words at. */
const ODD_BLANK = /[\u00a0\u1680\u2000-\u200b\u202f\u205f\u3000\ufeff]/;
/** Hyphens and dashes that begin no flag. */
const ODD_HYPHEN = /^[\u2010-\u2015\u2212](?=[A-Za-z])/;

/** A runbook's `<namespace>` or `<pod name>`, unlike the redirections `<in >out`. */
const PLACEHOLDER = /^<[A-Za-z](?:[\w -]{0,60}\w)?>/;
const MAX_PLACEHOLDER_LENGTH = 64;

/** Reports the first of these shell operators that begins a placeholder. */
export function findPlaceholder(
  text: string,
  operators: readonly { readonly span: Span }[],
): Diagnostic | undefined {
  for (const {
    span: { start },
  } of operators) {
    const [name] = PLACEHOLDER.exec(text.slice(start, start + MAX_PLACEHOLDER_LENGTH)) ?? [];
    if (name === undefined) continue;

    const message = `Fill in ${name}: replace this placeholder with the real name or value.`;
    return diagnostic('query', message, { start, end: start + name.length });
  }

  return undefined;
}

/** Reports the first typographic space and the first typographic dash of a command, outside quotes. */
export function pastedTextDiagnostics(text: string, words: readonly ShellWord[]): Diagnostic[] {
  const byKind = [words.map((word) => oddBlank(text, word)), words.map(oddHyphen)];
  return byKind.flatMap((found) => found.find((each) => each !== undefined) ?? []);
}

function oddBlank(text: string, { span, quoted }: ShellWord): Diagnostic | undefined {
  const raw = text.slice(span.start, span.end);
  const index = raw.search(ODD_BLANK);
  if (index < 0) return undefined;

  const start = span.start + index;
  if (quoted.some((each) => each.span.start <= start && start < each.span.end)) return undefined;

  const name = typographic(raw.charAt(index))?.name ?? 'this character';
  const message = `Replace ${name} with a plain space: a shell reads it as part of the word.`;
  const at = { start, end: start + 1 };
  return diagnostic('query', message, at, [spanFix('Replace with a plain space', at, ' ')]);
}

/** Reports a flag that starts with a typographic dash. A long dash stands for two hyphens. */
function oddHyphen({ text, span }: ShellWord): Diagnostic | undefined {
  if (!ODD_HYPHEN.test(text.text)) return undefined;

  const isLong = text.text.startsWith('\u2014') || /^.[a-z]{2}/.test(text.text);
  const message = 'Replace the dash: flags start with "-".';
  const at = { start: span.start, end: span.start + 1 };
  const fix = spanFix('Replace with plain hyphens', at, isLong ? '--' : '-');
  return diagnostic('query', message, at, [fix]);
}
