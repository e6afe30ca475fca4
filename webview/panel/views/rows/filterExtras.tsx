/** Beside the filter: a note if rows are missing, and the button that shows plain values. */
import type { VNode } from 'preact';
import { isPlainValue } from '#protocol/rows/columns';
import type { Run } from '../../run/run';
import { Button } from '../controls/toolkit';
import type { Grid } from './grid';

export function FilterExtras({ run, grid }: { readonly run: Run; readonly grid: Grid }): VNode {
  const { columns, model } = grid;
  const note = grid.watchedRows ? '' : coverageNote(run, grid);
  return (
    <>
      {note !== '' && <span class="coverage">{note}</span>}
      {(columns.showsValues || model.rows.some(isPlainValue)) && (
        <Button title="Values may contain passwords" onClick={() => grid.toggleValues()}>
          {columns.showsValues ? 'Hide values' : 'Show values'}
        </Button>
      )}
    </>
  );
}

function coverageNote({ phase, total, query, past }: Run, { filter, sort }: Grid): string {
  const isComplete = phase === 'done' && !total?.continue && query.continueToken === '';
  const verbs = [filter && 'filtered', sort && 'sorted'].filter(Boolean).join(' and ');
  return isComplete || past || verbs === '' ? '' : `Only the fetched pages are ${verbs}`;
}
