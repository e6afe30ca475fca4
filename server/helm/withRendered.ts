import { contains } from '../common/sourceText/span';
import { sortByPosition, type Diagnostic } from '../language/diagnostics';
import type { CheckedTemplate, Finding } from './model';

/** The diagnostics of a template's own text, and those of its output that say something new. */
export function withRendered(
  own: readonly Diagnostic[],
  { diagnostics, selectors }: CheckedTemplate,
): Diagnostic[] {
  const isSame = (written: Diagnostic, { code, span, anchor = span }: Finding): boolean => {
    const around = selectors.find((each) => each.anchor.start === anchor.start)?.span ?? span;
    return (
      written.code === code && [around, span].some((each) => contains(each, written.span.start))
    );
  };
  // The chart's own note says what Helm could not show.
  const kept = own
    .filter(({ code }) => code !== 'not-checked')
    .map((each) => worded(each, diagnostics.find((found) => isSame(each, found))?.switches));
  const added = diagnostics
    .filter((found) => !own.some((each) => isSame(each, found)))
    .map(({ switches, ...found }) => worded(found, switches));
  return sortByPosition([...kept, ...added]);
}

function worded(found: Diagnostic, switches: string | undefined): Diagnostic {
  if (!switches) return found;
  return { ...found, message: `${found.message.replace(/\.$/, '')}. Found with ${switches}.` };
}
