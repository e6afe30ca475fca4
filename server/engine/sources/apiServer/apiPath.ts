/** The paths under which an API server serves a resource, and its replies as JSON. */
import { text } from 'node:stream/consumers';
import { cellText } from '#common/text/escape';
import { byFilter, SERVER_FILTERS } from '#common/text/listFilters';
import { parseJsonValue } from '#engine/kube/decode/jsonText';
import { escapeFieldValue } from '#engine/kube/selectors/index';
import type { ListRequest } from '#engine/lists/request';
import type { ListTarget } from '#engine/lists/targets/target';
import { ClusterError } from './client/errors';
import type { GetPath } from './client/kubectl';
import type { JsonValue } from '#engine/kube/decode/jsonValue';

export async function getJson(get: GetPath, path: string): Promise<JsonValue> {
  return parseReply(await text(get(path)), path);
}

export function parseReply(reply: string, path: string): JsonValue {
  try {
    return parseJsonValue(reply);
  } catch (error) {
    throw new ClusterError(`the reply to ${cellText(path)} is not JSON`, { cause: error });
  }
}

const WEB_PAGE = /^\s*<(?:!doctype|html)/i;

/**
 * Wraps `get` to throw for a web page or cut-off metrics. With status 200, a proxy may send its login
 * page or part of the metrics, and both would pass for metrics.
 */
export function refusingFalseReplies(get: GetPath): GetPath {
  return async function* (path, options) {
    let isFirst = true;
    let isLineOpen = false;
    for await (const piece of get(path, options)) {
      if (isFirst && WEB_PAGE.test(piece)) {
        const asked = cellText(path.replace(/\?.*/s, ''));
        throw new ClusterError(`the reply to ${asked} is a web page, such as a proxy's login page`);
      }

      isFirst = false;
      if (piece !== '') isLineOpen = !piece.endsWith('\n');
      yield piece;
    }

    if (path === '/metrics' && isLineOpen) {
      throw new ClusterError('the reply to /metrics ends in the middle of a line: it was cut off');
    }
  };
}

/** The URL path of a group's version, such as `/apis/apps/v1`. */
export const versionPath = (group: string, version: string): string =>
  `${group === '' ? '/api' : `/apis/${encodeURIComponent(group)}`}/${encodeURIComponent(version)}`;

/** Whether to send the request as a get. A get ignores `resourceVersionMatch`, so with that we list the one object. */
export const isGet = ({ name, resourceVersionMatch }: ListRequest): boolean =>
  name !== undefined && resourceVersionMatch === '';

/** The URL path and query for one page of a list, or for one object. */
export function requestPath(target: ListTarget, request: ListRequest): string {
  const { groupResource, version, namespaced } = target;
  const { namespace, name, limit } = request;
  const scope = namespaced && namespace !== '' ? ['namespaces', namespace] : [];
  const parts = [...scope, groupResource.resource, ...(isGet(request) ? [name ?? ''] : [])];
  const path = [versionPath(groupResource.group, version), ...parts.map(encodeURIComponent)];
  const byName = name !== undefined && !isGet(request);
  const query = new URLSearchParams(
    Object.entries({
      ...byFilter(SERVER_FILTERS, (filter) => request[filter.name] ?? ''),
      fieldSelector: byName ? `metadata.name=${escapeFieldValue(name)}` : request.fieldSelector,
      limit: limit > 0n ? limit.toString() : '',
      resourceVersion: request.resourceVersion,
      resourceVersionMatch: request.resourceVersionMatch,
      continue: request.continueToken,
    }).filter(([, value]) => value !== ''),
  );
  return path.join('/') + (query.size === 0 ? '' : `?${query.toString()}`);
}
