import { isKeyPrefix } from '#common/text/keyPrefix';
import { plainMessage } from '#engine/notices/failureText';
import { nearestText } from '#engine/kube/resources/suggest';
import { namespaceNameErrors } from '#engine/kube/selectors/index';
import { knownTarget } from '../connections/known/knownTargets';
import type { OpenConnection } from '../connections/openConnection';

export interface IndexTarget {
  /** Equal for the same resource and namespace. */
  readonly id: string;
  /** As `PLURAL.GROUP`. */
  readonly name: string;
  /** The resource as the user wrote it; the list finds its target by this word. */
  readonly word: string;
  /** Empty for all. */
  readonly namespace: string;
}

export type FoundIndexTarget =
  | { readonly target: IndexTarget; readonly sentence?: never }
  | {
      readonly target?: never;
      /** Why nothing is read there. */
      readonly sentence: () => string;
      /** The name may be a custom resource that is not known yet. */
      readonly isUnsure?: boolean;
    };

/** In UTF-16 units; no name of a resource is longer. */
const MAX_NAME_LENGTH = 1000;

/**
 * Resolves the resource and namespace whose labels to index, without a request. Returns a reason
 * instead if the name is not certain, since the user may still be typing.
 */
export function indexTargetOf(
  resource: string,
  namespace: string | undefined,
  connection: OpenConnection,
): FoundIndexTarget {
  const word = resource.trim();
  if (word === '' || word.length > MAX_NAME_LENGTH || isKeyPrefix(word)) {
    return { sentence: () => 'Name a resource to see its labels.' };
  }

  const known = knownTarget(word, connection);
  if (known.kind === 'unknown') {
    return { sentence: () => unknownText(word, known.nearest()), isUnsure: !known.certain };
  }

  const isNamespaced = known.kind === 'custom' || known.target.namespaced;
  const within = isNamespaced ? (namespace ?? '') : '';
  if (within !== '' && namespaceNameErrors(within).length > 0) {
    return { sentence: () => `"${plainMessage(within)}" is not a valid namespace name.` };
  }

  const name = known.kind === 'custom' ? known.name : known.target.name;
  return { target: { id: JSON.stringify([name, within]), name, word, namespace: within } };
}

function unknownText(word: string, nearest: readonly string[]): string {
  const near = nearest.length === 0 ? '' : `; ${nearestText(nearest.map(plainMessage))}`;
  return `There is no resource "${plainMessage(word)}"${near}.`;
}
