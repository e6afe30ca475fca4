/** The paths under which an API server serves a resource. */
import { text } from 'node:stream/consumers';
import { isObject, member, parseJsonValue, type JsonValue } from '../kube/decode/jsonText';
import { cellText } from '../kube/print/cellText';
import { customResource, findResource, type Resource } from '../kube/resources/resources';
import type { ListRequest } from '../lists/request';
import { ClusterError, ResourceNameError } from './errors';
import type { GetPath } from './kubectl';

export interface ServedResource {
  readonly resource: Resource;
  /** Such as `/apis/apps/v1`. */
  readonly base: string;
  readonly namespaced: boolean;
}

/** Finds a version that serves the resource, the preferred one first. Throws `ClusterError`. */
export async function servedResource(word: string, get: GetPath): Promise<ServedResource> {
  const [plural = '', ...group] = word.split('.');
  const resource = findResource(word)?.resource ?? customResource(group.join('.'), plural);
  if (resource === undefined) {
    throw new ResourceNameError(
      `"${cellText(word)}" is not a built-in resource: write a custom resource as PLURAL.GROUP, such as widgets.example.com`,
    );
  }
  const { group: name, namespaced = true } = resource;
  if (name === '') return { resource, base: '/api/v1', namespaced };
  const found = await getJson(get, `/apis/${name}`);
  const preferred = textAt(found, 'preferredVersion', 'groupVersion');
  const others = listAt(found, 'versions').map((version) => textAt(version, 'groupVersion'));
  for (const version of new Set([preferred, ...others])) {
    const resources = listAt(await getJson(get, `/apis/${version}`), 'resources');
    const own = resources.find((each) => textAt(each, 'name') === resource.resource);
    if (own === undefined) continue;
    const scope = isObject(own) && member(own, 'namespaced') === true;
    return { resource, base: `/apis/${version}`, namespaced: scope };
  }
  throw new ClusterError(`the API server does not have ${cellText(word)}`);
}

export async function getJson(get: GetPath, path: string): Promise<JsonValue> {
  const reply = await text(get(path));
  try {
    return parseJsonValue(reply);
  } catch (error) {
    throw new ClusterError(`the reply to ${cellText(path)} is not JSON`, { cause: error });
  }
}

export function listAt(value: JsonValue, name: string): readonly JsonValue[] {
  const found = isObject(value) ? member(value, name) : undefined;
  return Array.isArray(found) ? (found as readonly JsonValue[]) : [];
}

/** The text at the end of these members; empty where there is none. */
export function textAt(value: JsonValue, ...names: readonly string[]): string {
  let at: JsonValue | undefined = value;
  for (const name of names) at = isObject(at) ? member(at, name) : undefined;
  return typeof at === 'string' ? at : '';
}

/** One page of a list, or one object. */
export function requestPath(
  { resource: { resource }, base, namespaced }: ServedResource,
  request: ListRequest,
  token: string,
): string {
  const { namespace, name, limit } = request;
  const scope =
    namespaced && namespace !== '' ? `/namespaces/${encodeURIComponent(namespace)}` : '';
  const path = `${base}${scope}/${resource}`;
  if (name !== undefined) return `${path}/${encodeURIComponent(name)}`;
  const isFirst = token === '';
  const query = new URLSearchParams(
    Object.entries({
      labelSelector: request.labelSelector,
      fieldSelector: request.fieldSelector,
      limit: limit > 0n ? limit.toString() : '',
      // A token has its own version.
      resourceVersion: isFirst ? request.resourceVersion : '',
      resourceVersionMatch: isFirst ? request.resourceVersionMatch : '',
      continue: token,
    }).filter(([, value]) => value !== ''),
  );
  return query.size === 0 ? path : `${path}?${query.toString()}`;
}
