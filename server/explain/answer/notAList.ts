/** Input that looks like a list of stored objects and is none. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { maskMessage } from '#common/secrets/maskSecrets';
import { findOwnFilter, type Filters } from '#common/text/listFilters';
import { isNotStored } from '#engine/kube/resources/notStored';
import type { ServingWay } from '#protocol/costs/estimate';
import { excerpt } from '#explain/ways/excerpt';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import type { Explanation } from '#explain/ways/model';

/** Last labels of the domains that API groups use. */
const DOMAIN = /\.(?:[a-z]{2}|com|org|net|dev|app|cloud|tech|local|internal|example)$/;

/** Many API groups have `data` in their name, and only two built-in resources have it as a field. */
const FIELD = /(?:\.(?:spec|status|metadata)|(?<=^(?:secrets?|configmaps?|cm))\.data)(?:\.|$)/;

/** What `kubeadm join` takes. No custom resource has such a name, since its API group needs a dot. */
const BOOTSTRAP_TOKEN = /^[a-z0-9]{6}\.[a-z0-9]{16}$/;

/** Says why a word is not a resource's name. Undefined if the word can name a resource or a prefix. */
export function whyNoResource(word: string): string | undefined {
  if (isKeyPrefix(word) || isNotStored(word)) return undefined;

  const name = word.trim().toLowerCase();
  if (BOOTSTRAP_TOKEN.test(name)) {
    return 'This looks like a bootstrap token, not a resource. It is a credential, so it is not shown.';
  }

  if (!/^[a-z0-9][a-z0-9.-]*$/.test(name)) {
    return `"${excerpt(maskMessage(word))}" is not a resource: a name has only letters, digits, - and dots`;
  }

  const at = name.search(FIELD);

  // A name that ends like a domain has an API group, which may contain a word such as `spec`.
  if (at < 0 || DOMAIN.test(name)) return undefined;
  return `"${excerpt(word)}" is a field, not a resource: explain ${excerpt(name.slice(0, at))} for its lists, or use kubectl explain for the field`;
}

type ListedName = Pick<ExplainRequest, 'resource' | 'servedBy' | 'definitionError'>;

/** Says that the API server computes a resource, or asks another server. Undefined for a resource that etcd can store. */
export function whyNotStored(list: ListedName): string | undefined {
  const { resource, servedBy, definitionError } = list;
  if (definitionError !== undefined) {
    return `Another server probably answers ${excerpt(resource)}, since discovery shows no storage version for it. It could also be a custom resource, but reading its CRD failed: ${definitionError}`;
  }

  if (isKeyPrefix(resource) || !(servedBy === 'otherServer' || isNotStored(resource))) {
    return undefined;
  }

  return `The API server does not read ${excerpt(resource)} from etcd: it computes them, or asks another server.`;
}

/** Says why a list has no request to explain. Undefined for a list that an API server reads from its storage. */
export function whyNotServed(list: ListedName & Partial<Filters>): string | undefined {
  const ownFilter = findOwnFilter(list);
  return ownFilter
    ? `An API server cannot filter by ${ownFilter.noun}, so there is no request to explain. Run the list to see its cost.`
    : whyNotStored(list);
}

/** An answer without steps, cost or alternatives. */
export function notAList(
  request: string,
  way: Extract<ServingWay, 'otherServer' | 'etcdCount'>,
  text: string,
): Explanation {
  return { request, notes: [], trail: { steps: [], end: { way, text } }, alternatives: [] };
}
