/** The list that a run shows. */
import { PLAIN_VIEW, toPanelList, type PanelList, type RowView } from '#protocol/queries/panelList';
import type { ListQuery } from '#protocol/model';
import { sameQuery } from '#protocol/queries/sameQuery';
import type { WatchState } from '../watch/watchState';
import type { Run } from './run';

/** The part of the panel's state that says which list it shows. */
interface Screen {
  readonly run: Run | null;
  readonly query: ListQuery;
  readonly view: RowView;
  readonly watch: WatchState;
}

/** Stands for a text that a reload does not keep. */
export const NOT_KEPT = 'not kept';

/** Whether a restored run began at a token. Its query cannot be used then. */
export const lacksToken = ({ past, query }: Run): boolean =>
  past && query.continueToken === NOT_KEPT;

export function listOfRun(run: Run, view: RowView = PLAIN_VIEW): PanelList {
  return toPanelList({ ...run, view });
}

/** The list on the screen, with the rows that a watch brought. */
export function shownList(run: Run, { view, watch }: Screen): PanelList {
  const list = listOfRun(run, view);
  return watch.rows ? { ...list, hasNewerRows: true } : list;
}

/** The run on the screen, if the query bar still has its query. */
export function runInBar({ run, query }: Screen): Run | undefined {
  if (!run) return undefined;

  const continueToken = lacksToken(run) ? query.continueToken : run.query.continueToken;
  return sameQuery({ ...run.query, continueToken }, query) ? run : undefined;
}
