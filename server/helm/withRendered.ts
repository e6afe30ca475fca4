import { contains } from '../common/sourceText/span';
import { sortByPosition, type Diagnostic } from '../language/diagnostics';
import type { CheckedTemplate } from './model';

/** The diagnostics of a template's own text, and those of its output that say something new. */
export function withRendered(
  own: readonly Diagnostic[],
  { diagnostics, selectors, summary }: CheckedTemplate,
): Diagnostic[] {
  const isKnown = ({ code, span, anchor = span }: Diagnostic): boolean => {
    const around = selectors.find((each) => each.anchor.start === anchor.start)?.span ?? span;
    return own.some((each) => each.code === code && contains(around, each.span.start));
  };
  // What could not be read in the template has been read in its output.
  const kept = own.filter(({ code }) => code !== 'not-checked' || summary === undefined);
  return sortByPosition([...kept, ...diagnostics.filter((each) => !isKnown(each))]);
}
