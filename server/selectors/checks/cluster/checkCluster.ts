/** Reads a cluster for a check, or says why nothing can be checked. `lint` and the editor both start here. */
import { cellText } from '#common/text/escape';
import { firstOf } from '#common/text/sentences';
import type { IndexedObject } from '#selectors/language/across/objectIndex';
import type { AppliedFiles } from './appliedFiles';
import { CLUSTER_LIMITS, type ClusterReader } from './clusterReader';
import { ALL_REFUSED, unreadLines } from './clusterText';
import { readCluster, type ClusterView, type Subject } from './clusterView';
import { ALL, type StoredObjects, type Unread } from './storedObjects';

export type ClusterCheck =
  /** `entries` are the objects to report on. */
  | {
      readonly kind: 'checked';
      readonly view: ClusterView;
      readonly entries: readonly IndexedObject[];
    }
  /** Ask the user, and call again. */
  | { readonly kind: 'tooLarge'; readonly toRead: number }
  /** An empty result would look as if all was well. */
  | {
      readonly kind: 'noNamespaces' | 'noSuchNamespace' | 'unreadable';
      readonly lines: readonly string[];
    };

/** `mayReadAll` allows a large read of all namespaces. */
export async function checkCluster(
  reader: ClusterReader,
  files: AppliedFiles,
  subject: Subject,
  mayReadAll: boolean,
): Promise<ClusterCheck> {
  const cluster = cellText(reader.stored.cluster);
  if ('namespace' in subject) {
    const { namespace } = subject;
    const toRead = namespace === ALL && !mayReadAll ? await reader.countAll() : 0;
    if (toRead > CLUSTER_LIMITS.withoutAsking) return { kind: 'tooLarge', toRead };

    const names = await reader.namespaceNames();
    if (names?.size === 0) return { kind: 'noNamespaces', lines: [`${cluster} has no namespaces`] };

    if (namespace !== ALL && names?.has(namespace) === false) {
      return { kind: 'noSuchNamespace', lines: [`${cluster} has no namespace ${namespace}`] };
    }
  }

  const view = await readCluster(reader, files, subject);
  if (isUnreadable(reader.stored)) {
    return { kind: 'unreadable', lines: unreadableLines(reader.stored) };
  }

  // A Namespace is read only for its labels, and does not count as a checked object.
  const entries = view
    .entriesOf(subject)
    .filter(({ object }) => object.selections.length > 0 || object.role !== 'namespaces');
  return { kind: 'checked', view, entries };
}

function isUnreadable({ objects, unread }: StoredObjects): boolean {
  const lacks = (resource: string): boolean => unread.some((it) => it.resource === resource);

  // Many accounts may list Namespaces, and nothing in them.
  const isEmpty = objects.every(({ role }) => role === 'namespaces');
  return isEmpty && lacks('services') && lacks('deployments.apps');
}

function unreadableLines({ cluster, unread, refusedNamespaces }: StoredObjects): string[] {
  const isExplained = ({ namespace }: Unread): boolean =>
    namespace === ALL || refusedNamespaces.includes(namespace);
  if (refusedNamespaces.length > 0 && unread.every(isExplained)) {
    const place = cellText(`namespace ${firstOf(refusedNamespaces)} of ${cluster}`);
    return [`nothing could be read in ${place}, since ${ALL_REFUSED}`];
  }

  const nothing = `nothing could be read from ${cellText(cluster)}`;
  return [nothing, ...unreadLines(unread, refusedNamespaces)];
}
