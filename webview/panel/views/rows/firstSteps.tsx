/** The buttons and the link that lead from a new connection to its doubling pages. */
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { cellText } from '#common/text/escape';
import { queryText } from '#protocol/wording/queryText';
import type { Controller } from '../../controller';
import { doublingOffer, podsQuery, warningEventsQuery } from '../../query/firstLists';
import type { PanelState } from '../../state/panelState';
import { emptyQuery, sameSelection } from '../../query/query';
import { isElsewhere, isRunning, type Run } from '../../run/run';
import { selectorsOf } from '../../run/runPages';
import type { Action } from '../run/failure';
import type { ViewProps } from '../view';

interface ListStarter {
  readonly lists: Pick<Controller['lists'], 'run'>;
  readonly trail: Pick<Controller['trail'], 'goTo'>;
}

/** The buttons that list Pods and Warning Events. After one list was empty or refused, offers only the other. */
export function firstListActions(state: PanelState, controller: ListStarter): readonly Action[] {
  const { status, query, run } = state;
  if (status.state !== 'connected') return [];

  const { namespace } = run?.query ?? query;
  const [pods, events] = [podsQuery(namespace, status), warningEventsQuery(namespace, status)];

  // A query for Pods keeps what the user typed, and the demo's example.
  const isTyped = !run && ['', pods.resource].includes(query.resource);
  const listPods: Action = {
    text: 'List Pods',
    act: () =>
      isTyped ? void controller.lists.run({ resource: 'pods' }) : controller.trail.goTo(pods),
  };
  const listEvents: Action = {
    text: 'List Warning Events',
    tooltip: cellText(queryText(events)),
    act: () => controller.trail.goTo(events),
  };
  if (!run) return [listPods, listEvents];
  if (run.past || isRunning(run) || isElsewhere(run, status)) return [];
  if (sameSelection(run.query, events)) return [listPods];

  // If a namespace has no Pods, its Events may say why.
  const isOfNamespace = namespace !== '' && sameSelection(run.query, { ...emptyQuery, namespace });
  return isOfNamespace && !run.failure ? [listEvents] : [];
}

/** Offers all namespaces after an empty list of one. Only on etcd or a snapshot: a context's role may not allow it. */
export function allNamespacesActions(
  state: PanelState,
  controller: ListStarter,
): readonly Action[] {
  const { run, status, trail } = state;
  if (run?.phase !== 'done' || run.past || run.served || isElsewhere(run, status)) return [];
  if (!listsOneNamespace(run)) return [];

  // The selectors of a link, such as Show Pods, mean nothing outside their object's namespace.
  const isLinked = trail.length > 0 && selectorsOf(run).length > 0;
  if (isLinked) return [];

  const act = (): void => controller.trail.goTo({ ...run.query, namespace: '' }, {});
  return [{ text: 'List in all namespaces', act }];
}

/** A continue token and an object's name are valid only with their namespace. */
const listsOneNamespace = ({ query }: Run): boolean =>
  query.namespace !== '' && query.continueToken === '' && !query.named;

export function DoublingLink({ state, controller }: ViewProps): VNode | null {
  const { run, status, history, watch } = state;
  const query = useMemo(() => doublingOffer(state), [run, status, history, watch.rows]);
  if (!query) return null;

  return (
    <button type="button" class="link" onClick={() => controller.trail.goTo(query)}>
      {`See what a selector costs: ${query.labelSelector}, limit ${query.limit}`}
    </button>
  );
}
