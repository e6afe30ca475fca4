/** Parses the texts of a request, or returns the API server's refusal. */
import { namespaceAsSelector } from '#engine/lists/request';
import { isKeyPrefix } from '#common/text/keyPrefix';
import { qualifiedName } from '#common/cluster/groupResource';
import { utf8 } from '#common/cluster/bytes';
import { fieldTransformFor } from '#engine/kube/fields/fieldLabels';
import { findResource } from '#engine/kube/resources/resources';
import type { FieldTransform } from '#engine/kube/selectors/index';
import { RequestError } from '#engine/lists/errors';
import { optionProblems, parseFilters, parseShard } from '#engine/lists/request';
import type { ListTarget } from '#engine/lists/targets/target';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import type { Predicate } from '#engine/store/interfaces';
import { narrowList, type NarrowedList } from '#engine/store/options/narrow';
import { requestProblems, type RequestProblem } from '#engine/store/options/requestOptions';
import type { ExplainRequest, ListStart } from './explainRequest';
import type { Refusal } from './model';

/** The resource, as far as it is known without reading etcd. */
export interface ListedResource {
  /** Such as `pods` or `deployments.apps`. */
  readonly name: string;
  readonly group: string;
  readonly resource: string;
  /** Storage path, such as `/pods`. */
  readonly path: string;
  readonly version: string;
  readonly isCustom: boolean;
  /** Not every cluster has this built-in resource, so the name may be that of a custom one. */
  readonly mayBeCustom: boolean;
  /** Undefined for a custom resource whose definition was not read. */
  readonly namespaced: boolean | undefined;
}

export interface ServedRequest {
  readonly asked: ExplainRequest;
  readonly resource: ListedResource;
  readonly predicate: Predicate;
  readonly narrowed: NarrowedList;
}

export interface RefusedRequest {
  readonly kind: 'refused';
  readonly at: 'decode' | 'options' | 'fields' | 'shard';
  readonly refusal: Refusal;
}

type ParseResult = { readonly kind: 'request'; readonly request: ServedRequest } | RefusedRequest;

/** The part of a request that names the resource. */
export type ServedResource = Pick<ExplainRequest, 'resource' | 'namespaced' | 'path'>;

export function requestedResourceOf(asked: ServedResource): ListedResource {
  const { resource: word, namespaced: known, path } = asked;
  const found = findResource(word);
  if (found === undefined) {
    return { ...unknownResource(word), namespaced: known, ...(path && { path }) };
  }

  const { group, resource, prefix, custom, optional, namespaced } = found.resource;
  return {
    name: qualifiedName({ group, resource }),
    group,
    resource,
    path: path ?? `/${prefix}`,
    version: found.version,
    isCustom: custom,
    mayBeCustom: optional && !word.includes('.'),
    namespaced: namespaced ?? known,
  };
}

/** Describes an unknown resource as a custom one. The word may be a short name, which only its definition resolves. */
function unknownResource(word: string): ListedResource {
  return {
    name: word,
    group: '',
    resource: word,
    path: `/${word}`,
    version: '',
    isCustom: true,
    mayBeCustom: false,
    namespaced: undefined,
  };
}

export function parseRequest(asked: ExplainRequest): ParseResult {
  const { resource: word, named } = asked;
  if (!isKeyPrefix(word)) {
    return parseList(named ? asGet(asked) : asked, requestedResourceOf(asked));
  }

  // A key prefix includes the storage root, and its selectable fields are unknown.
  const path = word.replace(/\/+$/, '');
  return parseList(namespaceAsSelector(asked), {
    ...unknownResource(word),
    path,
    namespaced: false,
  });
}

/** The refusal of a watch that states `sendInitialEvents` while the gate `WatchList` is off. */
export function refuseWatchList(asked: ExplainRequest, isOn: boolean): RefusedRequest | undefined {
  const { watch, sendInitialEvents, resourceVersion } = asked;
  if (!watch || sendInitialEvents === undefined || isOn) return undefined;

  const problems = requestProblems({
    watch,
    sendInitialEvents,
    resourceVersion,
    resourceVersionMatch: 'NotOlderThan',
    continueToken: '',
    watchListEnabled: false,
  });
  return { kind: 'refused', at: 'options', refusal: invalid(problems) };
}

/** Drops the options that a get ignores: it uses only the name and resourceVersion. */
function asGet(asked: ExplainRequest): ExplainRequest {
  const none = { labelSelector: '', resourceVersionMatch: '', limit: 0n };
  return { ...asked, ...none, from: { kind: 'beginning' } };
}

/** Parses or refuses a list in upstream's order: selectors, options, field labels. Then storage parses the shard. */
function parseList(asked: ExplainRequest, resource: ListedResource): ParseResult {
  const continueToken = tokenOf(asked.from);
  let at: RefusedRequest['at'] = 'decode';
  try {
    parseFilters(asked);
    const problems = optionProblems({ ...asked, continueToken });
    if (problems.length > 0) return { kind: 'refused', at: 'options', refusal: invalid(problems) };

    at = 'fields';
    const selectors = parseFilters(asked, fieldTransformOf(resource));
    at = 'shard';
    const predicate = { ...selectors, shard: parseShard(asked), limit: asked.limit, continueToken };
    const request = { asked, resource, predicate, narrowed: narrowed(asked, resource, predicate) };
    return { kind: 'request', request };
  } catch (error) {
    if (!(error instanceof RequestError)) throw error;
    return { kind: 'refused', at, refusal: { status: 400, message: error.message } };
  }
}

/** The refusal of invalid list options, with status 422. Upstream: `NewInvalid` around the list of errors. */
function invalid(problems: readonly RequestProblem[]): Refusal {
  const texts = [...new Set(problems.map(({ message }) => message))];
  const all = texts.length === 1 ? texts.join('') : `[${texts.join(', ')}]`;
  return { status: 422, message: `ListOptions.meta.k8s.io "" is invalid: ${all}` };
}

/** The check of a field selector's fields. Undefined for a custom resource: only its definition lists them. */
const fieldTransformOf = (resource: ListedResource): FieldTransform | undefined =>
  resource.isCustom ? undefined : fieldTransformFor(resource, resource.version);

/** The continue token that a list sends. Uses a placeholder for the token of a list that did not run yet. */
function tokenOf(from: ListStart): string {
  if (from.kind === 'tokenOf') return encodeContinue(utf8('/x\0'), utf8('/'), UNKNOWN_REVISION);
  return from.kind === 'token' ? from.token : '';
}

/** Placeholder for the revision of a list that did not run yet. */
const UNKNOWN_REVISION = 1n;

/**
 * Finds the key or the prefix that a request reads. An unknown resource counts as cluster-scoped
 * when an object is named without a namespace.
 */
function narrowed(
  asked: ExplainRequest,
  resource: ListedResource,
  predicate: Predicate,
): NarrowedList {
  const { namespace, named } = asked;
  const namespaced = resource.namespaced ?? !(named && namespace === '');
  return narrowList({ resourcePath: resource.path, namespaced, namespace, predicate });
}

export function withTarget(
  asked: ExplainRequest,
  { kind, name, namespaced, path, servedBy, definitionError }: ListTarget,
): ExplainRequest {
  const { isCustom, mayBeCustom } = requestedResourceOf(asked);

  // A prefix or a certain built-in resource gains nothing from the lookup.
  if (kind === 'values' || !(isCustom || mayBeCustom)) return asked;

  const namespace = asked.isNamespaceAssumed && !namespaced ? '' : asked.namespace;
  return { ...asked, resource: name, namespace, namespaced, path, servedBy, definitionError };
}
