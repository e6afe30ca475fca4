/** Below the grid: the selected row's links, and its own words for what is wrong. */
import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { bytesText, thousands } from '#common/text/numbers';
import { timeWithSeconds } from '#common/text/time';
import { linkTitles, type LinkName } from '#protocol/messages/links';
import type { ListRow, SeenChange } from '#protocol/model';
import { queryText } from '#protocol/wording/queryText';
import { columnText, isPlainValue } from '#protocol/rows/columns';
import type { ShownSummary } from '../../rows/rowSummaries';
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

export type GridProps = ViewProps & { readonly grid: Grid };

export function SelectedRow(props: GridProps): VNode | null {
  const { grid } = props;
  const { activeRow } = grid.keys;
  const row = readableRow(props);
  const summary = useSummary(props, row);
  const problems = summary.problems ?? [];
  const changes = activeRow?.changes ?? [];
  const hasLines = changes.length + problems.length > 0;

  // These lines take their room from the grid, whose last row may be the selected one.
  useLayoutEffect(() => {
    if (hasLines) grid.element.querySelector('.row.active')?.scrollIntoView({ block: 'nearest' });
  }, [problems.length, changes.length > 0]);
  if (grid.model.rowCount === 0 || grid.model.rows.every(isPlainValue)) return null;

  const messageColumn = grid.columns.columns.find(({ id }) => id === '=MESSAGE');
  const message = messageColumn && activeRow ? columnText(messageColumn, activeRow, 0) : undefined;
  return (
    <div
      class={`selected-row${messageColumn ? ' with-message' : ''}`}
      role="group"
      aria-label="Selected row"
      style={{ '--rows': grid.model.length + 1 }}
    >
      <div class="row-links">
        {!activeRow && (
          <span class="heard">{`Select a row to see its ${messageColumn ? 'message' : 'links and problems'}.`}</span>
        )}
        {row && <RowButtons {...props} row={row} summary={summary} />}
      </div>
      <div
        class="row-words"
        aria-live="polite"
        tabIndex={hasLines || message !== undefined ? 0 : undefined}
      >
        <RowWords summary={summary} message={message} changes={changes} />
      </div>
    </div>
  );
}

/** The selected row, if it is an object that the open connection can read. */
function readableRow({ state: { run, status }, grid }: GridProps): ListRow | undefined {
  const { activeRow } = grid.keys;
  const canRead = run !== null && status.state === 'connected' && !isElsewhere(run, status);
  return canRead && activeRow && !isPlainValue(activeRow) ? activeRow : undefined;
}

/** Reads the row's links and problems. The summary is empty until they arrive. */
function useSummary(
  { state, controller: { rows } }: ViewProps,
  row: ListRow | undefined,
): ShownSummary {
  const { summaries } = rows;
  const [, renderAgain] = useState({});
  summaries.onChange = () => renderAgain({});

  // Read nothing while a list runs, so that it has the network connection to itself.
  const wanted = state.tab === 'rows' && !isRunning(state.run) ? row : undefined;
  useLayoutEffect(() => {
    if (wanted) rows.summarize(wanted);
    return () => summaries.cancel();
  }, [wanted]);
  return row && row.key === summaries.shown.key ? summaries.shown : {};
}

type ButtonsProps = GridProps & { readonly row: ListRow; readonly summary: ShownSummary };

/** A button for each of the row's links, or one that reads them. */
function RowButtons({ controller: { trail, rows }, grid, row, summary }: ButtonsProps): VNode {
  const { links = {}, isLarge, failure } = summary;
  const buttons = (Object.keys(linkTitles) as LinkName[]).flatMap((name) => {
    const link = links[name];
    if (!link || 'whyNot' in link) return [];

    const title =
      'query' in link ? queryText(trail.linked(link.query)) : 'Lists Jobs, and then their Pods';
    return linkButton(linkTitles[name], title, () => {
      grid.element.focus({ preventScroll: true });
      if ('query' in link) trail.followLink(name, links);
      else void rows.followLink(name, row);
    });
  });
  const read = (): void => {
    grid.element.focus({ preventScroll: true });
    rows.summarize(row, true);
  };

  return (
    <>
      {buttons}
      {isLarge && linkButton('Show links and problems', `Reads ${bytesText(row.size)}`, read)}
      {failure !== undefined && linkButton('Read again', 'Read the object again', read)}
    </>
  );
}

interface WordsProps {
  readonly summary: ShownSummary;
  /** The row's cell in the column MESSAGE, as for an Event. */
  readonly message: string | undefined;
  readonly changes: readonly SeenChange[];
}

/** What the object says is wrong with it, and what a watch saw change. */
function RowWords({ summary, message, changes }: WordsProps): VNode {
  const { problems = [], failure, isCompacted } = summary;
  return (
    <>
      {failure !== undefined && <p class="quiet">{failure}</p>}
      {message !== undefined && <p class="row-message">{message}</p>}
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
      {isCompacted && (
        <p class="quiet">
          The row's revision is compacted: its links and problems are of the latest state.
        </p>
      )}
    </>
  );
}
