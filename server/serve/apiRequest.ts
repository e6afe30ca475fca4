/** Reads a request's path, query and `Accept` header as the API server does. */
import { goQuote } from '#common/go/goText';
import { byFilter, SERVER_FILTERS } from '#common/text/listFilters';
import { goParseInt, isTrueParameter } from '#engine/kube/goNumbers';
import { pathSegmentNameErrors } from '#engine/kube/selectors/index';
import { parseFilters, plainRequest, type ListRequest } from '#engine/lists/request';
import { requestProblems } from '#engine/store/options/requestOptions';
import { invalidOptions, StatusError } from './status';

export interface ResourcePath {
  readonly group: string;
  readonly version: string;
  readonly namespace: string;
  readonly resource: string;
  readonly name: string | undefined;
  readonly subresource: string | undefined;
}

const GROUP_VERSION = /^\/(?:api|apis\/([^/]+))\/([^/]+)\/(.+)$/s;
const NAMESPACE_SUBRESOURCES = ['status', 'finalize'];

/** Splits a decoded API path into group, version, namespace, resource and name. Undefined if it names no resource. */
export function parseResourcePath(path: string): ResourcePath | undefined {
  const [, group = '', version = '', rest = ''] = GROUP_VERSION.exec(path) ?? [];
  const parts = rest.split('/');
  if (parts.includes('')) return undefined;

  for (const part of parts) {
    const [reason] = pathSegmentNameErrors(part);
    if (reason) throw new StatusError(400, `Name parameter invalid: ${goQuote(part)}: ${reason}`);
  }

  const [first, second = '', third] = parts;
  const inNamespace = first === 'namespaces' && third && !NAMESPACE_SUBRESOURCES.includes(third);
  const [resource = '', name, subresource] = inNamespace ? parts.slice(2) : parts;
  return { group, version, namespace: inNamespace ? second : '', resource, name, subresource };
}

export interface WatchQuery {
  readonly sendsInitialEvents: boolean;
  readonly sendsBookmarks: boolean;
  readonly timeoutSeconds: number;
}

export function parseQuery(
  { resource, namespace, name }: ResourcePath,
  query: URLSearchParams,
): { request: ListRequest; watch?: WatchQuery } {
  const text = (key: string): string => query.get(key) ?? '';
  const flag = (key: string) => (query.has(key) ? isTrueParameter(text(key)) : undefined);
  const integer = (key: string): bigint => {
    const parsed = goParseInt(query.get(key) ?? '0');
    if ('problem' in parsed) throw new StatusError(400, parsed.problem);
    return parsed.value;
  };

  const plain = plainRequest(resource, namespace, 0n);
  const resourceVersion = text('resourceVersion');
  if (name !== undefined) return { request: { ...plain, name, resourceVersion } };

  const request = {
    ...plain,
    ...byFilter(SERVER_FILTERS, (filter) => text(filter.name)),
    limit: integer('limit'),
    continueToken: text('continue'),
    resourceVersion,
    resourceVersionMatch: text('resourceVersionMatch'),
  };
  const timeoutSeconds = Number(integer('timeoutSeconds'));

  // An invalid selector is reported before invalid options.
  parseFilters(request);
  const [watch = false, sendInitialEvents] = [flag('watch'), flag('sendInitialEvents')];
  const problems = requestProblems({
    ...request,
    watch,
    sendInitialEvents,
    watchListEnabled: true,
  });
  if (problems.length > 0) throw invalidOptions(problems);
  if (!watch) return { request };

  // As on an API server, a watch without a specific version begins with the existing objects.
  const sendsInitialEvents = sendInitialEvents ?? ['', '0'].includes(resourceVersion);
  const sendsBookmarks = flag('allowWatchBookmarks') ?? false;
  return {
    request: initialList(request),
    watch: { sendsInitialEvents, sendsBookmarks, timeoutSeconds },
  };
}

const INITIAL_PAGE_SIZE = 500n;

/** The list for a watch's initial events. */
function initialList(request: ListRequest): ListRequest {
  const resourceVersionMatch = request.resourceVersion === '' ? '' : 'NotOlderThan';
  const pages = { limit: INITIAL_PAGE_SIZE, continueToken: '', toEnd: true };
  return { ...request, ...pages, resourceVersionMatch };
}

export interface ReplyForm {
  readonly isTable: boolean;
  /** How much of each object is sent. */
  readonly content: 'Object' | 'Metadata' | 'None';
  /** The `apiVersion` of tables and metadata. */
  readonly metaVersion: string;
}

const JSON_TYPES = ['application/json', 'application/*', '*/*', ''];

/** Chooses whole objects, metadata or a Table for the reply: the first that the client accepts as JSON. */
export function chooseForm(accept: string, query: URLSearchParams): ReplyForm {
  for (const clause of accept.split(',')) {
    const [type = '', ...parameters] = clause.split(';').map((part) => part.trim());
    if (!JSON_TYPES.includes(type)) continue;

    const { as, g, v } = Object.fromEntries(new URLSearchParams(parameters.join('&')));
    if (as === undefined) return { isTable: false, content: 'Object', metaVersion: '' };
    if (g !== 'meta.k8s.io' || (v !== 'v1' && v !== 'v1beta1')) continue;

    const metaVersion = `${g}/${v}`;
    if (as === 'Table') return { isTable: true, content: rowContent(query), metaVersion };

    if (/^PartialObjectMetadata(List)?$/.test(as)) {
      return { isTable: false, content: 'Metadata', metaVersion };
    }
  }

  throw new StatusError(406, 'only the following media types are accepted: application/json');
}

function rowContent(query: URLSearchParams): ReplyForm['content'] {
  const content = query.get('includeObject') || 'Metadata';
  if (content === 'Object' || content === 'Metadata' || content === 'None') return content;

  const problem = `Invalid value: ${goQuote(content)}: must be 'Metadata', 'Object', 'None', or empty`;
  throw new StatusError(400, `Unable to convert to Table as requested: includeObject: ${problem}`);
}
