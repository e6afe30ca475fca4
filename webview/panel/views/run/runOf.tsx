import type { VNode } from 'preact';
import { PLAIN_VIEW } from '#protocol/queries/panelList';
import { listText, queryText } from '#protocol/wording/queryText';
import { isElsewhere } from '../../run/run';
import { shownList } from '../../run/shownList';
import { hidesRun } from '../../state/state';
import { Back } from '../query/back';
import type { ViewProps } from '../view';

/** Back, and the run's query. While the query bar shows the same query, only a screen reader gets it. */
export function RunOf(view: ViewProps): VNode | null {
  const { query, status, run } = view.state;
  if (!run || hidesRun(view.state)) return null;

  // The filter has its own field.
  const list = { ...shownList(run, view.state), view: PLAIN_VIEW };
  const asked = `${listText(list)} · ${run.connection}`;

  // The query bar cannot say how many pages Run will read again.
  const repeatsPages = run.past && list.extent !== 1;
  const isInBar =
    queryText(query) === queryText(run.query) && !repeatsPages && !isElsewhere(run, status);
  return (
    <>
      <Back {...view} />
      <p class={isInBar ? 'run-of heard' : 'run-of quiet'} title={asked}>
        {asked}
      </p>
    </>
  );
}
