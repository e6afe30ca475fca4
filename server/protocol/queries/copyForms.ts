/** What each form of Copy can say of a query. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { appliedFilters, findOtherFilter } from '#common/text/listFilters';
import type { ListQuery, QueryCommands } from '../model';

type Form = keyof QueryCommands;

/** `kubectl get` has no flags for a version, token or shard. */
export const needsRaw = (query: ListQuery): boolean =>
  query.resourceVersion !== '' ||
  query.continueToken !== '' ||
  findOtherFilter(query) !== undefined;

/** Whether the form is a `kubectl get` that follows every continue token. */
export const readsAllPages = (form: Form, query: ListQuery): boolean =>
  form === 'kubectl' && !needsRaw(query);

export const canFollowTokens = (form: Form, query: ListQuery): boolean =>
  form === 'etcdList' || form === 'queryFile' || readsAllPages(form, query);

/** Whether the form gives etcd's keys, of which the list drops some. */
export function skipsFilters(form: Form, query: ListQuery): boolean {
  // Below a prefix, a namespace is a filter too.
  const filtersNamespace = isKeyPrefix(query.resource) && query.namespace !== '';
  return form === 'etcdctl' && (filtersNamespace || appliedFilters(query).length > 0);
}

/**
 * Says how the objects of a query's command differ from those of its list. Empty if they do not.
 * `toEnd`: the list has the objects of all pages.
 */
export function formDifference(form: Form, query: ListQuery, toEnd: boolean): string {
  if (skipsFilters(form, query)) return 'first request to etcd, before filtering';

  const hasPages = Number(query.limit) > 0;
  if (hasPages && toEnd && !canFollowTokens(form, query)) return 'first page only';
  if (hasPages && !toEnd && readsAllPages(form, query)) return 'all pages';

  // An argument cannot end in NUL, as a token's key does.
  return form === 'etcdctl' && query.continueToken !== '' ? 'with the previous key' : '';
}
