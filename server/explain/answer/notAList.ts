/** Input that looks like a list of stored objects and is none. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { maskMessage } from '#common/maskSecrets';
import { isNotStored } from '#selectors/language/query/resolveResource';
import type { ListRequest } from '#engine/lists/request';
import type { ServingWay } from '#protocol/estimate';
import { excerpt } from '#explain/ways/excerpt';
import type { Explanation } from '#explain/ways/model';

/** Last labels of the domains that API groups use. */
const DOMAIN = /\.(?:[a-z]{2}|com|org|net|dev|app|cloud|tech|local|internal|example)$/;

/** Many API groups have `data` in their name, and only two built-in resources have it as a field. */
const FIELD = /(?:\.(?:spec|status|metadata)|(?<=^(?:secrets?|configmaps?|cm))\.data)(?:\.|$)/;

/** Undefined if the word can name a resource or a prefix. */
export function whyNoResource(word: string): string | undefined {
  if (isKeyPrefix(word) || isNotStored(word)) return undefined;
  const name = word.trim().toLowerCase();
  if (!/^[a-z0-9][a-z0-9.-]*$/.test(name)) {
    return `"${excerpt(maskMessage(word))}" is not a resource: a name has only letters, digits, - and dots`;
  }
  const at = name.search(FIELD);
  if (at < 0 || DOMAIN.test(name)) return undefined;
  return `"${excerpt(word)}" is a field, not a resource: explain ${excerpt(name.slice(0, at))} for its lists, or use kubectl explain for the field`;
}

/** Undefined for a resource that etcd can store. */
export function whyNotStored(resource: string): string | undefined {
  if (isKeyPrefix(resource) || !isNotStored(resource)) return undefined;
  return `Another server answers for ${excerpt(resource)}, or the API server computes them: neither etcd nor the watch cache is read.`;
}

/** Undefined for a list that an API server reads from its storage. */
export function whyNotServed(list: Pick<ListRequest, 'resource' | 'contains'>): string | undefined {
  return list.contains
    ? 'An API server cannot search inside objects, so there is no request to explain. Run the search to see its cost.'
    : whyNotStored(list.resource);
}

/** An answer without steps, cost or alternatives. */
export function notAList(
  request: string,
  way: Extract<ServingWay, 'otherServer' | 'etcdCount'>,
  text: string,
): Explanation {
  return { request, notes: [], trail: { steps: [], end: { way, text } }, alternatives: [] };
}
