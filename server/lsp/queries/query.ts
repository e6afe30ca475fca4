/** Converts the query bar's inputs to a list request. */
import { plainMessage } from '#engine/notices/failureText';
import { parseInt64, unescapeFieldValue } from '#engine/kube/selectors/index';
import { namespaceForToken } from '#engine/lists/namespaceField';
import { activeFilters, READ_MODES, withName, type ListRequest } from '#engine/lists/request';
import type { ListQuery } from '#protocol/model';
import type { ConnectionHolder } from '../connections/connectionHolder';
import { badRequest } from '../editor/failures';

/** Converts the query bar's texts into the engine's request. Throws `FailureError` if the limit is not a number. */
export function toListRequest(query: ListQuery, toEnd = false): ListRequest {
  const request = {
    ...query,
    resource: query.resource.trim(),
    limit: requireLimit(query.limit),
    toEnd,
    stream: READ_MODES[query.readMode],
  };
  return withName(request, queriedObjectName(query));
}

/** The query at the position of a later page. A token has its own revision. */
export function queryAtToken(query: ListQuery, continueToken: string): ListQuery {
  const namespace = namespaceForToken(query, continueToken) ?? query.namespace;
  return { ...query, namespace, continueToken, resourceVersion: '', resourceVersionMatch: '' };
}

/** The name in a query for one object; undefined once the user has changed its selectors. */
export function queriedObjectName(query: ListQuery): string | undefined {
  const [, text] = /^metadata\.name=([^=,]*)$/.exec(query.fieldSelector) ?? [];
  if (query.named !== true || activeFilters(query).length > 1 || text === undefined) {
    return undefined;
  }

  const name = unescapeFieldValue(text);
  return typeof name === 'string' ? name : undefined;
}

/** Reads a typed limit, where an empty text means 0. Undefined when it is not an int64. */
export function parseLimit(text: string): bigint | undefined {
  const trimmed = text.trim();
  return trimmed === '' ? 0n : parseInt64(trimmed);
}

function requireLimit(text: string): bigint {
  const limit = parseLimit(text);
  if (limit !== undefined) return limit;

  throw badRequest(
    `The limit "${plainMessage(text)}" is not a whole number. Leave it empty for no limit.`,
  );
}

/** Whether the read mode, the gate and etcd let a list use RangeStream. Ignores its limit and selectors (rule S1). */
export function willStream(
  { readMode }: Pick<ListQuery, 'readMode'>,
  holder: Pick<ConnectionHolder, 'current' | 'rangeStreamGate'>,
): boolean {
  if (readMode !== 'auto') return readMode === 'stream';
  return holder.rangeStreamGate && holder.current?.rangeStream().answer !== 'notSupported';
}
