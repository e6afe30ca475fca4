/** Finds where a namespace's keys are below the storage root, so that a list of it need not read all. */
import { concatBytes, equalBytes, latin1, nextKey, prefixEnd, utf8 } from '#common/cluster/bytes';
import { sideBySide } from '#common/time/sideBySide';
import { resourceOfPrefix, rootBytes } from '#engine/kube/resources/resources';
import { UNSEEN_VALUE_BYTES, type KeyRange } from '#engine/store/reads/readPages';
import type { KeySpan, Spans } from '#engine/store/reads/spanChunks';
import { walkKeys, type Child } from '#engine/store/reads/walkKeys';
import type { PreparedList } from '../prepare';
import { MAX_PREFIXES, slashAfterPrefix } from './discover';

type Reading = Pick<KeyRange, 'etcd' | 'signal'>;

/** Whether the list is of one namespace in the whole storage root. */
export const isOfWholeNamespace = ({ request, keyPrefix }: PreparedList, root: string): boolean =>
  request.namespace !== '' && equalBytes(keyPrefix, rootBytes(root));

/**
 * Returns each resource's range for the namespace, unless it is empty. A prefix of unknown layout
 * stays whole, and so does all that follows the first `limit` prefixes. Reads no values.
 */
export async function findNamespaceRanges(
  from: Reading,
  root: Uint8Array,
  namespace: string,
  limit = MAX_PREFIXES,
): Promise<Spans> {
  const findSlash = (key: Uint8Array): number => slashAfterPrefix(root, key);
  const { children, keysLeft } = await walkKeys(from, root, { findSlash, limit });
  const candidates = children
    .flatMap((child) => folderOf(child, root, namespace) ?? [])
    .map(spanOf);
  const [lastChild, end] = [children.at(-1), prefixEnd(root)];
  if (lastChild && keysLeft > 0) candidates.push({ start: endOf(lastChild), end });

  // The list reads one range after another, so this round trip spares it one for each empty range.
  const isUsed = await sideBySide(candidates, (span) => hasKeys(from, span));
  const spans = candidates.filter((_, i) => isUsed[i]);
  const last = spans.at(-1);
  const isFollowed = last !== undefined && (await hasKeys(from, { start: last.end, end }));
  return { spans, isFollowed };
}

const endOf = ({ prefix, isKey }: Child): Uint8Array =>
  isKey ? nextKey(prefix) : prefixEnd(prefix);

/** The range of all keys below a folder. For any other range, kine reads far more, or skips the first key. */
const spanOf = (folder: Uint8Array): KeySpan => ({ start: folder, end: prefixEnd(folder) });

/** The part of a prefix that can have the namespace's keys. Undefined if its keys name no namespace. */
function folderOf(child: Child, root: Uint8Array, namespace: string): Uint8Array | undefined {
  const { prefix, firstKey, isKey } = child;
  if (isKey) return undefined;

  const owner = resourceOfPrefix(latin1(prefix.subarray(root.length)));
  const segments = latin1(firstKey.subarray(prefix.length)).split('/').length;
  if (owner.type !== 'resource' || segments > 2) return prefix;

  // A custom resource may have changed its scope, and left keys of both forms.
  const { namespaced = true } = owner.resource;
  if (namespaced) return concatBytes(prefix, utf8(`${namespace}/`));
  return segments === 1 ? undefined : prefix;
}

async function hasKeys({ etcd, signal }: Reading, { start, end }: KeySpan): Promise<boolean> {
  const range = { key: start, rangeEnd: end, limit: 1n, keysOnly: true };
  const { kvs } = await etcd.range(range, { signal, expectedBytes: UNSEEN_VALUE_BYTES });
  return kvs.length > 0;
}
