/** The request to explain or to price. */
import type { Query, QueryRequest, RequestRemarks } from '#selectors/language/query/model';
import { RequestError } from '#engine/lists/errors';
import { READ_MODES, type ListRequest } from '#engine/lists/request';
import type { ListTarget } from '#engine/lists/targets/target';
import { findResource } from '#engine/kube/resources/resources';
import { escapeFieldValue } from '#engine/kube/selectors/index';

/** One request as a client sends it. */
export interface ExplainRequest
  extends RequestRemarks, Omit<ListRequest, 'name' | 'continueToken' | 'skipUnreadable'> {
  /** Known for custom resources whose definition was read. */
  readonly namespaced?: boolean;
  /** Storage path of a resource that was looked up, such as `/pods`. */
  readonly path?: string;
  readonly servedBy?: ListTarget['servedBy'];
  readonly definitionError?: ListTarget['definitionError'];
  readonly from: ListStart;
  /** A get of one object, whose name is in the field selector. */
  readonly named: boolean;
  readonly watch: boolean;
  /** kubectl builds the request from its flags, so advice names them. */
  readonly isKubectl?: boolean;
  /** kubectl asks for a table, whose rows come with only the objects' metadata. */
  readonly asksTable?: boolean;
  /** A script's loop sends the same request in each pass. */
  readonly isSameInLoop?: boolean;
  /** Only for a watch; undefined if the request does not say. */
  readonly sendInitialEvents?: boolean | undefined;
}

export type ListStart =
  | { readonly kind: 'beginning' }
  | { readonly kind: 'token'; readonly token: string }
  /** The token of an earlier list that did not run yet. */
  | { readonly kind: 'tokenOf'; readonly list: string };

/** Converts a list request into the form that `explain` prices. Throws `RequestError` for a name without its namespace. */
export function explainRequestOf(request: ListRequest): ExplainRequest {
  const { name, continueToken, ...same } = request;
  const { resource, namespace } = same;
  if (name !== undefined && namespace === '' && isNamespaced(resource)) {
    throw new RequestError({ kind: 'noNamespace', resource, name });
  }

  return {
    ...same,
    fieldSelector:
      name === undefined ? same.fieldSelector : `metadata.name=${escapeFieldValue(name)}`,
    from: continueToken === '' ? { kind: 'beginning' } : { kind: 'token', token: continueToken },
    named: name !== undefined,
    watch: false,
  };
}

const isNamespaced = (resource: string): boolean =>
  findResource(resource)?.resource.namespaced === true;

/** Converts a query of a query file into the form that `explain` prices. */
export function explainRequestOfQuery(request: QueryRequest): ExplainRequest {
  const { continue: source, limit, paging, readMode, ...same } = request;
  return {
    ...same,
    limit: BigInt(limit),
    from: startOf(source),
    toEnd: paging === 'toEnd',
    stream: READ_MODES[readMode],
  };
}

/** Whether kubectl builds a query's request from its flags. With `--raw`, it sends any URL. `text` is the query's file. */
export const isBuiltByKubectl = ({ form, anchor, span }: Query, text: string): boolean =>
  form === 'kubectl' && !/\s--raw\b/.test(text.slice(anchor.start, span.end));

function startOf(source: QueryRequest['continue']): ListStart {
  if (source.kind === 'token') return { kind: 'token', token: source.token };
  return source.kind === 'query' ? { kind: 'tokenOf', list: source.name } : { kind: 'beginning' };
}

/** The request for the next page. Like client-go's pager, it sends neither version nor match with the token. */
export function nextPage(asked: ExplainRequest): ExplainRequest {
  return {
    ...asked,
    resourceVersion: '',
    resourceVersionMatch: '',
    from: { kind: 'tokenOf', list: 'the first request' },
  };
}
