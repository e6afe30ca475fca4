/** Which cheaper ways the panel can run, and which one it offers beside a run's cost. */
import { cellText } from '#common/text/escape';
import { isKeyPrefix } from '#common/text/keyPrefix';
import { readsEarlierState } from '#common/text/laterPages';
import { thousands } from '#common/text/numbers';
import { ADVISED_LIMIT, mayNameNamespace, needsLargerPages } from '#protocol/costs/cheaperList';
import { servedByOf } from '#protocol/costs/costPlan';
import { joinEtcdPages } from '#protocol/costs/etcdCost';
import type { ListQuery } from '#protocol/model';
import type { Extent, ListToRun } from '#protocol/queries/panelList';
import type { QueryClient } from '#protocol/queries/queryToExplain';
import { sameQuery } from '#protocol/queries/sameQuery';
import { hasSkipped } from '#protocol/costs/served';
import type { PanelState } from '../state/panelState';
import { figuresOf } from '../run/pinnedRun';
import { isElsewhere, type Run } from '../run/run';
import { sum } from '../run/runPages';
import { listOfRun } from '../run/shownList';

/** A list that reads fewer objects is too cheap for the offer of a namespace. */
const MIN_OBJECTS_READ = 500;

/** Reads as far as the run that it is compared with. */
export interface CheaperRun extends ListToRun {
  readonly label: string;
}

/**
 * Turns one of Explain's suggestions for a cheaper list into a query that the panel can run. Undefined
 * for one that needs another format or a value that the panel does not have. `client` sends the query.
 */
export function cheaperRun(
  name: string,
  state: PanelState,
  client?: QueryClient,
): CheaperRun | undefined {
  const { status, explain, run } = state;
  if (status.state !== 'connected' || explain.query === null) return undefined;

  const query = { ...explain.query, continueToken: '' };
  const hasRun = run !== null && sameQuery(run.query, query) && !isElsewhere(run, status);
  const hasReadAll = hasRun && isComplete(run);
  const inPages = { label: 'Run', query: withAdvisedLimit(query) };

  // A first page with another limit has other rows.
  if (name === 'largerPages') return hasReadAll ? { ...inPages, extent: 'all' } : undefined;

  // kubectl and --follow read the whole list, so a first page would show a gain that they never get.
  let extent: Extent = hasRun ? listOfRun(run).extent : 1;
  if (client) extent = 'all';
  if (name === 'pages') return { ...inPages, extent: hasReadAll ? 'all' : extent };

  // Without an API server, the run would read etcd all the same.
  if (name === 'resourceVersion0' && status.source.kind === 'context') {
    const anyVersion: ListQuery = { ...query, resourceVersion: '0', resourceVersionMatch: '' };
    return { label: 'Run', query: anyVersion, extent };
  }

  const namespace = name === 'oneNamespace' && hasRun ? onlyNamespace(run) : '';
  if (namespace === '') return undefined;
  return { label: `Run in ${cellText(namespace)}`, query: { ...query, namespace }, extent };
}

/** The one change that is likely to make this run much cheaper. Its label gives the reason. */
export function chooseOffer(run: Run): CheaperRun | undefined {
  // Only a complete list has the same rows after a change.
  if (!isComplete(run) || (run.served && run.isWorkingOut)) return undefined;

  const { query, rowCount } = run;
  const pages = run.tokens.length + 1;
  const extent = pages > 1 ? 'all' : 1;
  const { keys, scanned, bytes } = figuresOf(run);
  const read = scanned ?? keys ?? joinEtcdPages(run.etcdCost?.lists)?.evaluated ?? 0;
  const isWasteful = read >= MIN_OBJECTS_READ && read > 2 * rowCount;
  const namespace = isWasteful ? onlyNamespace(run) : '';
  if (namespace !== '') {
    const matches = rowCount === 1 ? 'The only match is' : `All ${thousands(rowCount)} matches are`;
    const label = `${matches} now in ${cellText(namespace)}.`;
    return { label, query: { ...query, namespace }, extent };
  }

  const sent = run.served ? bytes : sum(run.rowChunks.flat().map(({ size }) => size));
  const paging = { pages, limit: Number(query.limit), bytesPerObject: sent / rowCount };
  if (!needsLargerPages(paging)) return undefined;

  const label = `Pages of ${ADVISED_LIMIT} take fewer requests, but each reply is larger.`;
  return { label, query: withAdvisedLimit(query), extent };
}

/** The same list in pages of the advised size. */
function withAdvisedLimit(query: ListQuery): ListQuery {
  const paged = { ...query, limit: String(ADVISED_LIMIT) };

  // With a limit, a resourceVersion means `Exact` unless the query says otherwise.
  const wouldPinRevision = readsEarlierState(paged, false) && !readsEarlierState(query, false);
  return wouldPinRevision ? { ...paged, resourceVersionMatch: 'NotOlderThan' } : paged;
}

const isComplete = ({ phase, total }: Run): boolean => phase === 'done' && total?.continue === '';

/** The namespace that has all matches of a list in all namespaces; empty if we may name none. */
function onlyNamespace(run: Run): string {
  const { query, total, rowChunks } = run;

  // A namespace is appended to a prefix, and `/registry/shop/` has no keys.
  if (isKeyPrefix(query.resource)) return '';

  const mayLackRows = run.lost > 0 || run.skipped > 0 || Boolean(run.damage) || hasSkipped(total);
  if (query.namespace !== '' || !isComplete(run) || mayLackRows) return '';

  const isCached = servedByOf(figuresOf(run).lane) !== 'etcd';
  if (!mayNameNamespace({ ...query, isCached, isContinued: query.continueToken !== '' })) return '';

  const rows = rowChunks.flat();
  const namespace = rows[0]?.namespace ?? '';
  return rows.every((row) => row.namespace === namespace) ? namespace : '';
}
