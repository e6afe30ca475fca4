/** The lists that the panel offers to a new user, who then needs to type no query. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { isTooOldForPages } from '#protocol/kubernetes';
import { etcdPagesOf } from '#protocol/costs/etcdCost';
import type { ListQuery } from '#protocol/model';
import { doublingQuery } from './doublingQuery';
import type { PanelState } from '../state/panelState';
import { emptyQuery, setOptions } from './query';
import { isElsewhere, type Run } from '../run/run';
import { selectorsOf } from '../run/runPages';
import { intendedByEntry, isOpen } from './sourceChoices';

type Connected = Extract<PanelState['status'], { state: 'connected' }>;

const FALLBACK_NAMESPACE = 'default';

/** The query of List Pods. `namespace` is the query bar's, and is ignored if it is the fallback of Warning Events. */
export function podsQuery(namespace: string, { contextNamespace = '' }: Connected): ListQuery {
  const isChosen = namespace !== '' && namespace !== FALLBACK_NAMESPACE;
  return { ...emptyQuery, namespace: isChosen ? namespace : contextNamespace };
}

/**
 * The query of List Warning Events. It may read every Event in its range, so it covers all namespaces
 * only on the demo.
 */
export function warningEventsQuery(namespace: string, status: Connected): ListQuery {
  const fallback = status.contextNamespace ?? (status.isDemo ? '' : FALLBACK_NAMESPACE);
  const events = { resource: 'events', fieldSelector: 'type=Warning' };
  return { ...emptyQuery, ...events, namespace: namespace || fallback };
}

/** Suggests a label and limit that make the shown list's pages double, unless the user has used a label selector here. */
export function doublingOffer(state: PanelState): ListQuery | undefined {
  const { run, status, history, connections, watch } = state;
  if (run?.phase !== 'done' || status.state !== 'connected' || isElsewhere(run, status)) {
    return undefined;
  }

  // The rows of a watch are no longer those of the run.
  if (watch.rows || !isPlainList(run) || !getsBars(run, status)) return undefined;

  const knowsSelectors = history.some(
    (entry) =>
      entry.query.labelSelector.trim() !== '' &&
      isOpen(intendedByEntry(entry, connections).source, status),
  );
  if (knowsSelectors) return undefined;

  const choice = doublingQuery(run.rowChunks.flat(), run.total?.continue === '');
  return choice && { ...run.query, ...choice };
}

/** Whether the rows are the first keys of one resource, with none left out. */
const isPlainList = ({ query }: Run): boolean =>
  selectorsOf({ query }).length + setOptions(query).length === 0 && !isKeyPrefix(query.resource);

function getsBars({ served, etcdCost }: Run, { kubernetesVersion = '' }: Connected): boolean {
  return (
    !served || (etcdPagesOf(etcdCost?.lists).length > 0 && !isTooOldForPages(kubernetesVersion))
  );
}
