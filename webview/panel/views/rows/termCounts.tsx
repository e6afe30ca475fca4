/** Below an empty list: what its label selector would match without each term. */
import type { VNode } from 'preact';
import { findOtherFilter } from '#common/text/listFilters';
import { TERM_HEADERS, termCells, termNotes } from '#common/text/termText';
import { sameSelection } from '../../query/query';
import { isElsewhere } from '../../run/run';
import type { ViewProps } from '../view';

export function TermCounts({ state }: Pick<ViewProps, 'state'>): VNode | null {
  const { run, query, status, unmatched } = state;
  const terms = unmatched.find((problem) => problem.terms)?.terms;
  if (terms === undefined || run?.phase !== 'done' || run.past) return null;

  // The counts are of the form's labels, over all present objects of the open source.
  const { resourceVersion, continueToken } = run.query;
  const isWhole = resourceVersion === '' && continueToken === '' && !findOtherFilter(run.query);
  if (!isWhole || !sameSelection(run.query, query) || isElsewhere(run, status)) return null;

  const notes = termNotes(terms, query.fieldSelector).join(' ');
  return (
    <table class="term-counts" aria-label="Matches without each term of the label selector">
      {notes !== '' && <caption class="quiet">{notes}</caption>}
      <thead>
        <tr>
          {TERM_HEADERS.map((header) => (
            <th scope="col">{header}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {terms.map(termCells).map(([term, ...cells]) => (
          <tr>
            <th scope="row">
              <code>{term}</code>
            </th>
            {cells.map((text) => (
              <td>{text}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
