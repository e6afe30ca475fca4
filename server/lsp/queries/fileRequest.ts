import { readFilters } from '#common/text/listFilters';
import type { QueryRequest } from '#selectors/language/query/model';
import { hasLimit } from '#selectors/language/query/paging';
import type { ListQuery } from '#protocol/model';
import type { FileRequest } from '#protocol/queries/queryFiles';

/** A request's `resourceVersionMatch`. Undefined for one that an API server refuses and the panel cannot show. */
export const knownMatch = (request: QueryRequest): ListQuery['resourceVersionMatch'] | undefined =>
  (['', 'Exact', 'NotOlderThan'] as const).find((known) => known === request.resourceVersionMatch);

/** Converts a parsed request into one that can run. Its remarks stay behind, since queries are compared member by member. */
export function fileRequestOf(request: QueryRequest): FileRequest {
  const { continue: from, paging, limit, named, mayBeMissing } = request;
  const { cluster, usesContextNamespace } = request;
  const query: ListQuery = {
    resource: request.resource,
    namespace: request.namespace,
    ...readFilters((name) => request[name]),
    limit: hasLimit(limit) ? limit : '',
    resourceVersion: request.resourceVersion,
    resourceVersionMatch: knownMatch(request) ?? '',
    continueToken: from.kind === 'token' ? from.token : '',
    readMode: request.readMode,
    skipUnreadable: request.skipUnreadable,
    ...(named && !mayBeMissing ? { named } : {}),
  };
  const continueOf = from.kind === 'query' ? from.index : null;
  const namespace = usesContextNamespace && { usesContextNamespace };
  return { query, continueOf, follow: paging === 'toEnd', ...cluster, ...namespace };
}
