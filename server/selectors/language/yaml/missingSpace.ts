/** Repairs `app:web`, which YAML reads as one string. */
import { columnOf } from '#common/sourceText/lines';
import type { Edit, Span } from '#common/sourceText/span';
import { optionalFix, type CodeAction } from '../diagnostics';
import { parsePlainScalar } from './scalarValue';

export const ADD_SPACE = 'Add a space after the colon.';

/** A key and its colon, and a value that follows at once. A slash would begin the rest of a URL. */
const KEY_AND_VALUE = /^([ \t]*[\w./-]+:)([^\s/:]\S*(?:[ \t]+[^\s#]\S*)*)/gm;

/** The key of a map of labels or annotations, perhaps with an anchor. */
const LABELS_KEY = /(?:labels|annotations|selector|pairs):\s*(?:[#&]|$)/i;

/**
 * The fix for each line of a span that begins like `app:web`. None if no line does. The value of a
 * label must be a string, so `version:1.0` also gets quotes.
 */
export function addSpaceFix(
  text: string,
  { start, end }: Span,
  isKnownLabel?: boolean,
): CodeAction[] {
  const matches = [...text.slice(start, end).matchAll(KEY_AND_VALUE)];
  if (matches.length === 0) return [];

  const isLabel = isKnownLabel ?? isBelowLabels(text, start);
  const edits = matches.map((match): Edit => {
    const [, key = '', value = ''] = match;
    const at = start + match.index + key.length;
    const needsQuotes = isLabel && parsePlainScalar(value).as !== 'string';
    if (needsQuotes) return { span: { start: at, end: at + value.length }, text: ` "${value}"` };
    return { span: { start: at, end: at }, text: ' ' };
  });
  return optionalFix('Add a space', edits);
}

/** Whether the nearest line above with a smaller indent opens a map of labels. The text need not be valid YAML. */
function isBelowLabels(text: string, start: number): boolean {
  const column = columnOf(text, start);
  const above = text.slice(Math.max(0, start - MAX_MAP_LENGTH), start - column).split('\n');
  const parent = above.findLast((line) => {
    const indent = line.search(/[^\s-]/);
    return indent >= 0 && indent < column && line.charAt(indent) !== '#';
  });
  return LABELS_KEY.test(parent ?? '');
}

/** How far to look back for the key of a map. */
const MAX_MAP_LENGTH = 5000;
