/** The list that a continue token is used in, and whether the token fits its scope. */
import { DEFAULT_ROOT } from '#engine/kube/resources/resources';
import { keyPrefixOf } from '#engine/lists/prepare';
import { StoreError } from '#engine/store/errors';
import { customTarget, prefixTarget, type ListTarget } from '#engine/lists/targets/target';
import { startFitsScope } from '#engine/lists/targets/tokenOnEtcd';
import { knownTarget } from '../connections/known/knownTargets';
import type { OpenConnection } from '../connections/openConnection';

export interface TokenList {
  readonly name: string;
  /** The key prefix, with its trailing slash. */
  readonly prefix: Uint8Array;
  /** `unknown` for an etcd prefix, and for a custom resource whose definition was not read. */
  readonly scope: 'namespace' | 'allNamespaces' | 'cluster' | 'unknown';
  /** Empty unless the scope is a namespace. */
  readonly namespace: string;
}

/**
 * Resolves the list, with its key prefix, that a token would continue. Undefined where the resource is
 * not known, or the namespace cannot be one. Sends nothing.
 */
export function tokenList(
  resource: string,
  namespace: string,
  connection: OpenConnection | undefined,
): TokenList | undefined {
  if (resource === '') return undefined;

  const known = knownTarget(resource, connection);
  if (known.kind === 'unknown') return undefined;

  const inScope = (target: ListTarget): TokenList | undefined =>
    listOfTarget(target, target.namespaced ? namespace : '');
  if (known.kind === 'target') return inScope(known.target);

  // Discovery shows a custom resource's scope, even to a user who may not read its definition.
  const root = connection?.root ?? DEFAULT_ROOT;
  const served = connection?.source.servedResources?.get(known.name);
  if (served !== undefined) return inScope(customTarget(served, '', root));

  return listOfTarget({ ...prefixTarget(root + known.path), name: known.name }, namespace);
}

function listOfTarget(target: ListTarget, namespace: string): TokenList | undefined {
  const { name, path, kind, namespaced } = target;
  try {
    if (namespace !== '') {
      const prefix = keyPrefixOf(target, `${path}/${namespace}`);
      return { name, prefix, scope: 'namespace', namespace };
    }

    const whole = namespaced ? 'allNamespaces' : 'cluster';
    const scope = kind === 'values' ? 'unknown' : whole;
    return { name, prefix: keyPrefixOf(target), scope, namespace };
  } catch (error) {
    if (error instanceof StoreError) return undefined;

    throw error;
  }
}

export const fitsScope = (start: string, { scope }: TokenList): boolean =>
  scope === 'unknown' || startFitsScope(start, scope === 'allNamespaces');

export function listText({ name, scope, namespace }: TokenList): string {
  if (scope === 'namespace') return `${name} in namespace ${namespace}`;
  return scope === 'allNamespaces' ? `${name} in all namespaces` : name;
}

/** Warns that a token seems to belong to another list. `origin` completes "a list of". */
export function otherListWarning(origin: string, list: TokenList): string {
  return `The token seems to be from a list of ${origin}, but this list is of ${listText(list)}. The API server does not notice, and starts the page at the wrong key.`;
}
