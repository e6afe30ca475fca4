import { plainText } from '#common/text/escape';
import { resourceText } from '#common/text/keyPrefix';
import { readsEarlierState } from '#common/text/laterPages';
import { FILTERS } from '#common/text/listFilters';
import { counted } from '#common/text/numbers';
import type { ListQuery } from '../model';
import type { Extent, ListToRun, PanelList, RowView } from '../queries/panelList';

type ReadQuery = Pick<PanelList, 'query'> & Partial<Pick<PanelList, 'hasNewerRows'>>;

/** The revision that the query asks for, if all rows of the list are of that one. Otherwise empty. */
export function exactRevision({ query, hasNewerRows }: ReadQuery): string {
  // A request for one object has no limit.
  const isExact = readsEarlierState(query.named ? { ...query, limit: '' } : query, false);
  return isExact && !hasNewerRows ? query.resourceVersion : '';
}

/** Says which revision a list has: `at 2271`, `not older than 2271`. Empty for the latest. */
export function revisionText(list: ReadQuery): string {
  const { resourceVersion } = list.query;
  if (resourceVersion === '') return '';
  if (resourceVersion === '0') return 'at any revision';
  return `${exactRevision(list) ? 'at' : 'not older than'} ${resourceVersion}`;
}

/** Says how far a list is read. Empty for its first page. */
export function extentText(extent: Extent): string {
  if (extent === 'all') return 'all pages';
  return extent > 1 ? counted(extent, 'page') : '';
}

/** Says how a list's rows are filtered. Empty if they are not. */
export const filterText = (view: RowView | undefined): string =>
  view?.filter ? `filter ${JSON.stringify(view.filter)}` : '';

/** The label of a list: `pods limit 20 (3 pages, filter "web")`. `traits` are further words for the brackets. */
export function listText(list: ListToRun & ReadQuery, ...traits: string[]): string {
  const { query, extent, view, hasNewerRows } = list;
  const details = [extentText(extent), filterText(view), ...traits].filter(Boolean).join(', ');
  return queryText(query, hasNewerRows) + (details && ` (${details})`);
}

/** A query on one line: `pods in web -l app=nginx limit 500`. */
export function queryText(query: ListQuery, hasNewerRows = false): string {
  const parts = [
    resourceText(query),
    query.namespace === '' ? '' : `in ${query.namespace}`,
    ...filterTexts(query),
    query.limit === '' || query.limit === '0' ? '' : `limit ${query.limit}`,
    revisionText({ query, hasNewerRows }),
    query.continueToken === '' ? '' : 'from a token',
    query.serveFrom === undefined ? '' : 'from the watch cache',
  ];
  return parts.filter((part) => part !== '').join(' ');
}

/** What a query selects, with kubectl's flags: `pods -n web -l app=nginx`. */
export function selectionText(query: ListQuery): string {
  const { namespace } = query;
  const parts = [resourceText(query), namespace && `-n ${namespace}`, ...filterTexts(query)];
  return plainText(parts.filter((part) => part !== '').join(' '));
}

const filterTexts = (query: ListQuery): string[] =>
  FILTERS.map(({ name, flag, shortFlag = flag }) =>
    query[name] ? `${shortFlag} ${query[name]}` : '',
  );
