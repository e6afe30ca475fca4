/** Puts the example selector into an empty query on the demo cluster, and takes it out for a real one. */
import type { KeptQuery } from '../server/protocol/keptQuery';
import type { ListQuery } from '../server/protocol/model';
import { sameQuery } from '../server/protocol/sameQuery';
import type { ConnectionStatus } from '../server/protocol/status';
import { emptyQuery } from './query';

/** Few Pods of the demo match it, so the pages double. */
export const EXAMPLE_SELECTOR = 'app=nginx';

const isDemo = (status: ConnectionStatus): boolean => status.state === 'connected' && status.isDemo;

const withLabels = (query: ListQuery, labelSelector: string): ListQuery => ({
  ...query,
  labelSelector,
});

export function queryOnConnection(
  { query, example }: KeptQuery,
  status: ConnectionStatus,
): KeptQuery {
  if (status.state !== 'connected') return { query, example };
  if (!status.isDemo)
    return { query: example === 'shown' ? withLabels(query, '') : query, example: 'due' };
  if (example !== 'due') return { query, example };
  return sameQuery(query, emptyQuery)
    ? { query: withLabels(query, EXAMPLE_SELECTOR), example: 'shown' }
    : { query, example: 'dismissed' };
}

/** `restored` is the page's own state after a reload. It wins, because only it has the continue token. */
export function queryAtStart(
  restored: ListQuery,
  kept: KeptQuery | undefined,
  status: ConnectionStatus,
): KeptQuery {
  const query = kept && sameQuery(restored, emptyQuery) ? kept.query : restored;
  const isShown = kept?.example === 'shown' && query.labelSelector === EXAMPLE_SELECTOR;
  const isDismissed = kept?.example === 'dismissed' && isDemo(status);
  const otherwise = isDismissed ? 'dismissed' : 'due';
  return queryOnConnection({ query, example: isShown ? 'shown' : otherwise }, status);
}

/** A selector that the user types is theirs, even if it equals the example. The example fits only Pods. */
export function queryAfterEdit(
  { query, example }: KeptQuery,
  patch: Partial<ListQuery>,
): KeptQuery {
  const next = { ...query, ...patch };
  if (example !== 'shown') return { query: next, example };
  const isTyped = 'labelSelector' in patch && !('resource' in patch);
  const isSameList = next.resource === query.resource && next.labelSelector === EXAMPLE_SELECTOR;
  if (isSameList && !isTyped) return { query: next, example };
  return { query: withLabels(next, patch.labelSelector ?? ''), example: 'dismissed' };
}
