/** Repairs `app:web`, which YAML reads as one string. */
import type { Span } from '#common/sourceText/span';
import { optionalFix, type CodeAction } from '../diagnostics';

export const ADD_SPACE = 'Add a space after the colon.';

/** A key and its colon, if a value follows at once. A slash would begin the rest of a URL. */
const KEY_BEFORE_VALUE = /^[ \t]*[\w./-]+:(?=[^\s/:])/gm;

/** The fix for each line of a span that begins like `app:web`. None if no line does. */
export function addSpaceFix(text: string, { start, end }: Span): CodeAction[] {
  const edits = [...text.slice(start, end).matchAll(KEY_BEFORE_VALUE)].map(({ 0: key, index }) => {
    const at = start + index + key.length;
    return { span: { start: at, end: at }, text: ' ' };
  });
  return optionalFix('Add a space', edits.length > 0 ? edits : undefined);
}
