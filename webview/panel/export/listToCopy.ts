/** Fits the list on the screen to a form of Copy, and names what that form cannot say. */
import type { ListQuery, QueryCommands } from '#protocol/model';
import {
  canFollowTokens,
  formDifference,
  readsAllPages,
  skipsFilters,
} from '#protocol/queries/copyForms';
import type { Extent } from '#protocol/queries/panelList';
import { exactRevision } from '#protocol/wording/queryText';
import type { PanelState } from '../state/panelState';
import type { Run } from '../run/run';
import { listOfRun, shownList } from '../run/shownList';

type Form = keyof QueryCommands;

export interface ListToCopy {
  readonly query: ListQuery;
  readonly follow: boolean;
  /** How the command differs from the screen, such as `all pages`. Empty if it does not. */
  readonly difference: string;
}

export function listToCopy(run: Run, state: PanelState, form: Form): ListToCopy {
  const extent = shownExtent(run, state);
  const follow = extent === 'all';
  const followsTokens = follow && canFollowTokens(form, run.query);
  const keepsLimit =
    followsTokens || readsAllPages(form, run.query) || skipsFilters(form, run.query);
  const query = keepsLimit ? run.query : inOneRequest(run.query, extent);

  // A single page may be the whole list.
  const isWhole = run.phase === 'done' && run.total?.continue === '';
  const toEnd = follow || (isWhole && readsAllPages(form, query));
  const differences = [
    formDifference(form, query, toEnd),
    query === run.query ? '' : 'in one request',
    ...screenDifferences(run, state),
  ];
  return { query, follow, difference: differences.filter(Boolean).join(', ') };
}

function shownExtent(run: Run, { watch }: PanelState): Extent {
  // A watch adds rows beyond the limit, and our watch cache may ignore it.
  const ignoredLimit = run.query.serveFrom !== undefined && run.rowCount > Number(run.query.limit);
  const isWhole = watch.rows !== undefined || (ignoredLimit && run.total?.continue === '');
  return isWhole ? 'all' : listOfRun(run).extent;
}

/** The query whose only page has the objects of this extent. */
function inOneRequest(query: ListQuery, extent: Extent): ListQuery {
  const limit = Number(query.limit);
  if (extent === 1 || !(limit > 0)) return query;
  if (extent !== 'all') return { ...query, limit: String(limit * extent) };

  // Without a limit, a resourceVersion means "not older than" unless the query says otherwise.
  return {
    ...query,
    limit: '',
    ...(exactRevision({ query }) && { resourceVersionMatch: 'Exact' }),
  };
}

/** What the screen has that no command can say. */
function screenDifferences(run: Run, state: PanelState): string[] {
  const { query, view, hasNewerRows } = shownList(run, state);
  const revision = exactRevision({ query });
  const differences: string[] = [];
  if (run.phase !== 'done') differences.push('including the part that was not read');
  if (revision !== '' && hasNewerRows) differences.push(`at revision ${revision}`);
  if (view.filter !== '') differences.push('without Filter');
  if (view.sort) differences.push('unsorted');
  return differences;
}
