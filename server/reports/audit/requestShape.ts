/** Requests that differ only in names, tokens and revisions have the same shape. */
import type { ExplainRequest } from '../explain/explainRequest';
import type { ReadVerb } from './loggedRequest';

export interface RequestShape {
  readonly verb: ReadVerb;
  /** `PLURAL.GROUP`. */
  readonly resource: string;
  readonly scope: 'all' | 'namespace' | 'object';
  readonly labelSelector: string;
  /** Names in it are replaced by `*`: each kubelet asks for the Pods of its own node. */
  readonly fieldSelector: string;
  /** 0 for none. */
  readonly limit: string;
  /** Empty, `0`, or `N` for any other version. */
  readonly resourceVersion: string;
  readonly resourceVersionMatch: string;
  /** A page after the first one. */
  readonly isContinued: boolean;
}

export interface ShapedRequest {
  readonly shape: RequestShape;
  /** The namespace that was asked for; empty for all. */
  readonly namespace: string;
  /** This very request, to explain it. */
  readonly request: ExplainRequest;
}

/** `/api/v1/…` or `/apis/GROUP/VERSION/…`, and what follows. */
const PATH =
  /^\/(?:api|apis\/([^/]+))\/[^/]+\/(?:namespaces\/([^/]+)\/)?([^/?]+)(?:\/([^/?]+))?\/?$/;

/** Other servers answer for these groups, and store nothing. */
const AGGREGATED = /(?:^|\.)metrics\.k8s\.io$/;

/** Undefined if the request reads no stored objects, such as `/healthz` or the logs of a Pod. */
export function shapeOf(verb: ReadVerb, uri: string): ShapedRequest | undefined {
  const [path = '', query = ''] = uri.split('?', 2);
  const [, group = '', inNamespace = '', plural, name] = PATH.exec(path) ?? [];
  if (plural === undefined || AGGREGATED.test(group)) return undefined;
  const request = requestOf(verb, new URLSearchParams(query), {
    resource: group === '' ? plural : `${plural}.${group}`,
    namespace: decoded(inNamespace),
    name: name === undefined ? undefined : decoded(name),
  });
  const { resource, namespace, labelSelector, limit, resourceVersion } = request;
  return {
    namespace,
    shape: {
      verb,
      resource,
      scope: scopeOf(request),
      labelSelector,
      fieldSelector: name === undefined ? withoutNames(request.fieldSelector) : '',
      limit: limit.toString(),
      resourceVersion: /^0?$/.test(resourceVersion) ? resourceVersion : 'N',
      resourceVersionMatch: request.resourceVersionMatch,
      isContinued: request.from.kind === 'token',
    },
    request,
  };
}

function scopeOf({ named, namespace }: ExplainRequest): RequestShape['scope'] {
  if (named) return 'object';
  return namespace === '' ? 'all' : 'namespace';
}

interface Place {
  readonly resource: string;
  readonly namespace: string;
  /** Of a single object. */
  readonly name: string | undefined;
}

function requestOf(
  verb: ReadVerb,
  query: URLSearchParams,
  { resource, namespace, name }: Place,
): ExplainRequest {
  const text = (key: string): string => query.get(key) ?? '';
  const token = text('continue');
  return {
    resource,
    namespace,
    labelSelector: text('labelSelector'),
    fieldSelector: name === undefined ? text('fieldSelector') : `metadata.name=${name}`,
    limit: /^\d{1,18}$/.test(text('limit')) ? BigInt(text('limit')) : 0n,
    toEnd: false,
    resourceVersion: text('resourceVersion'),
    resourceVersionMatch: text('resourceVersionMatch'),
    stream: 'auto',
    from: token === '' ? { kind: 'beginning' } : { kind: 'token', token },
    named: name !== undefined,
    watch: verb === 'watch',
    ...(query.has('sendInitialEvents') && {
      sendInitialEvents: !/^(?:0|false)$/i.test(text('sendInitialEvents')),
    }),
  };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

const withoutNames = (selector: string): string =>
  selector.replace(/((?:^|,)[^=!,]*(?:[nN]ame|uid|podIP|hostIP)={1,2})[^,]+/g, '$1*');
