/** Below the grid: the selected row's links, and its own words for what is wrong. */
import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { bytesText, thousands } from '#common/text/numbers';
import { timeWithSeconds } from '#common/text/time';
import { linkTitles, type LinkName } from '#protocol/messages/links';
import type { SeenChange } from '#protocol/model';
import { queryText } from '#protocol/wording/queryText';
import { columnText, isPlainValue } from '#protocol/rows/columns';
import { isElsewhere, isRunning } from '../../run/run';
import type { Grid } from './grid';
import type { ViewProps } from '../view';

const linkButton = (text: string, title: string, act: () => void): VNode => (
  <button key={text} type="button" class="menu-button" title={title} onClick={act}>
    {text}
  </button>
);

/** Such as `Changed 14:03:22 (last of 12)`. It says `Seen` if the object states no time. */
function changeTitle({ at, isStated, count }: SeenChange): string {
  const time = `${isStated ? 'Changed' : 'Seen'} ${timeWithSeconds(at)}`;
  return count === 1 ? time : `${time} (last of ${thousands(count)})`;
}

export function SelectedRow(props: ViewProps & { readonly grid: Grid }): VNode | null {
  const { state, controller, grid } = props;
  const { trail } = controller;
  const { summaries } = controller.rows;
  const { run, status, tab } = state;
  const { activeRow } = grid.keys;
  const canRead = run !== null && status.state === 'connected' && !isElsewhere(run, status);
  const row = canRead && activeRow && !isPlainValue(activeRow) ? activeRow : undefined;
  const [, renderAgain] = useState({});
  summaries.onChange = () => renderAgain({});

  // Read nothing while a list runs, so that it has the network connection to itself.
  const wanted = tab === 'rows' && !isRunning(run) ? row : undefined;
  useLayoutEffect(() => {
    if (wanted) controller.rows.summarize(wanted);
    return () => summaries.cancel();
  }, [wanted]);
  const shown = row && row.key === summaries.shown.key ? summaries.shown : {};
  const { links = {}, problems = [] } = shown;
  const changes = activeRow?.changes ?? [];
  const lines = changes.length + problems.length;

  // These lines take their room from the grid, whose last row may be the selected one.
  useLayoutEffect(() => {
    if (lines > 0) grid.element.querySelector('.row.active')?.scrollIntoView({ block: 'nearest' });
  }, [problems.length, changes.length > 0]);
  if (grid.model.rowCount === 0 || grid.model.rows.every(isPlainValue)) return null;

  const message = grid.columns.columns.find(({ id }) => id === '=MESSAGE');
  const buttons = (Object.keys(linkTitles) as LinkName[]).flatMap((name) => {
    const link = links[name];
    if (!row || !link || 'whyNot' in link) return [];

    const title =
      'query' in link ? queryText(trail.linked(link.query)) : 'Lists Jobs, and then their Pods';
    return linkButton(linkTitles[name], title, () => {
      grid.element.focus({ preventScroll: true });
      if ('query' in link) trail.followLink(name, links);
      else void controller.rows.followLink(name, row);
    });
  });
  const read = (): void => {
    grid.element.focus({ preventScroll: true });
    if (row) controller.rows.summarize(row, true);
  };

  return (
    <div
      class={`selected-row${message ? ' with-message' : ''}`}
      role="group"
      aria-label="Selected row"
      style={{ '--rows': grid.model.length + 1 }}
    >
      <div class="row-links">
        {!activeRow && (
          <span class="heard">{`Select a row to see its ${message ? 'message' : 'links and problems'}.`}</span>
        )}
        {buttons}
        {row &&
          shown.isLarge &&
          linkButton('Show links and problems', `Reads ${bytesText(row.size)}`, read)}
        {shown.failure !== undefined && linkButton('Read again', 'Read the object again', read)}
      </div>
      <div
        class="row-words"
        aria-live="polite"
        tabIndex={lines > 0 || (message && activeRow) ? 0 : undefined}
      >
        {shown.failure !== undefined && <p class="quiet">{shown.failure}</p>}
        {message && activeRow && <p class="row-message">{columnText(message, activeRow, 0)}</p>}
        {problems.map(({ subject, text }) => (
          <p>
            <b>{subject}</b> {text !== '' && <q>{text}</q>}
          </p>
        ))}
        {/* A screen reader would never catch up with an update loop. */}
        {changes.map((change) => (
          <p class="row-change" aria-live="off">
            <b>{changeTitle(change)}</b> {change.text}
          </p>
        ))}
        {shown.isCompacted && (
          <p class="quiet">
            The row's revision is compacted: its links and problems are of the latest state.
          </p>
        )}
      </div>
    </div>
  );
}
