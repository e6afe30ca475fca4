/** Finds what a pasted line asks for, and words it. */
import { qualifiedName } from '#common/cluster/groupResource';
import { pluralKind } from '#engine/kube/resources/pluralKind';
import { findBuiltIn } from '#diagnosis/audit/log/forms/keyRef';
import {
  objectRefOfPath,
  requestOfUri,
  type NamedRequest,
} from '#diagnosis/audit/log/forms/pathRef';
import type { ObjectRef } from '#diagnosis/audit/log/loggedRequest';

/** The names in a path are shown, so it ends at the first character that no name has. */
const API_URI = /(?:\/api\/v1|\/apis\/[\w.-]+\/v\d\w*)\/[\w.:/-]*\w(?:\?[^\s"']*)?/;
const METHOD =
  /\b(?:verb|method)"?[:=] ?"?(\w+)|\b(get|put|post|patch|delete)(?:[ :]| at: )"?(?:http|\/api)/i;
/** Words and options that only a read has. */
const READ_SIGN = /\b(?:get|list|watch)\b|[?&](?:limit|continue|labelSelector|fieldSelector)=/i;
const KNOWN_VERB = /^(?:get|list|watch|create|update|patch|delete)/;

/** The first path of a Kubernetes resource in the text, with its query. */
export function findApiUri(text = ''): string | undefined {
  const uri = API_URI.exec(text)?.[0];
  const ref = objectRefOfPath(uri ?? '');

  // Other programs have paths below /api/v1 too.
  return ref && (ref.group !== '' || findBuiltIn(ref)) ? uri : undefined;
}

/** Finds the Kubernetes API request that a log line of any program names. */
export function findRequest(text: string): NamedRequest | undefined {
  const uri = findApiUri(text);
  if (uri === undefined) return undefined;

  const [, field, word] = METHOD.exec(text) ?? [];
  return requestOfUri(field ?? word ?? 'get', uri);
}

/** Whether a line shows its request's verb. Otherwise `findRequest` assumes a read. */
export const showsVerb = (text: string): boolean => METHOD.test(text) || READ_SIGN.test(text);

/** Names a request's resource in the plural: `Pods`, or `widgets.example.com`. */
export function kindsOf(target: ObjectRef): string {
  const found = findBuiltIn(target);
  return found ? pluralKind(found.kind, found.resource) : qualifiedName(target);
}

/** Names a request's objects: `Pods in the namespace web`, or `the Lease kube-system/scheduler`. */
export function targetText(target: ObjectRef): string {
  const { namespace, name, subresource } = target;
  const found = findBuiltIn(target);
  if (name !== '') {
    const path = [found?.namespaced === false ? '' : namespace, name].filter(Boolean);
    return `${subresource && `the ${subresource} of `}${found ? `the ${found.kind}` : qualifiedName(target)} ${path.join('/')}`;
  }

  if (namespace !== '') return `${kindsOf(target)} in the namespace ${namespace}`;
  return kindsOf(target) + (found?.namespaced ? ' in all namespaces' : '');
}

/** Names a request: `a list of Pods in the namespace web`. `key` is what to name without an `objectRef`. */
export function requestText({ verb, objectRef, key }: NamedRequest & { key?: string }): string {
  const noun = KNOWN_VERB.exec(verb)?.[0] ?? 'request';
  const what = objectRef ? targetText(objectRef) : key;
  const preposition = noun === 'request' ? 'for' : 'of';
  return `${noun === 'update' ? 'an' : 'a'} ${noun}${what ? ` ${preposition} ${what}` : ''}`;
}
