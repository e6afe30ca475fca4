/** Finds where a namespace's keys are below the storage root, so that a list of it need not read all. */
import {
  concatBytes,
  copyBytes,
  equalBytes,
  latin1,
  nextKey,
  prefixEnd,
  utf8,
} from '#common/cluster/bytes';
import { sideBySide } from '#common/time/sideBySide';
import { resourceOfPrefix, rootBytes } from '#engine/kube/resources/resources';
import { UNSEEN_VALUE_BYTES, type KeyRange } from '#engine/store/reads/readPages';
import type { KeySpan, Spans } from '#engine/store/reads/spanChunks';
import { walkKeys, type Child } from '#engine/store/reads/walkKeys';
import type { PreparedList } from '../prepare';
import { MAX_PREFIXES, slashAfterPrefix } from './discover';

type Reading = Pick<KeyRange, 'etcd' | 'signal'>;

/** Where the keys of a prefix have their namespace. */
type Layout = 'namespaced' | 'cluster' | 'unknown';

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
  const candidates: KeySpan[] = [];
  let whole: KeySpan | undefined;
  for (const child of children) {
    const layout = layoutOf(child, root);
    if (layout === 'unknown') {
      // Neighbours are read together, since each stray key is a prefix of its own.
      if (whole) candidates.pop();
      whole = { start: whole?.start ?? child.prefix, end: endOf(child) };
      candidates.push(whole);
      continue;
    }

    whole = undefined;
    const start = concatBytes(child.prefix, utf8(`${namespace}/`));
    if (layout === 'namespaced') candidates.push({ start, end: prefixEnd(start) });
  }

  const [lastChild, end] = [children.at(-1), prefixEnd(root)];
  if (lastChild && keysLeft > 0) candidates.push({ start: endOf(lastChild), end });

  // The list reads one range after another, so this round trip spares it one for each empty range.
  const trimmed = await sideBySide(candidates, (span) => fromFirstKey(from, span));
  const spans = trimmed.filter((span) => span !== undefined);
  const last = spans.at(-1);
  const following = last && (await fromFirstKey(from, { start: last.end, end }));
  return { spans, isFollowed: following !== undefined };
}

const endOf = ({ prefix, isKey }: Child): Uint8Array =>
  isKey ? nextKey(prefix) : prefixEnd(prefix);

function layoutOf({ prefix, firstKey, isKey }: Child, root: Uint8Array): Layout {
  const owner = resourceOfPrefix(latin1(prefix.subarray(root.length)));
  const segments = latin1(firstKey.subarray(prefix.length)).split('/').length;
  if (isKey || owner.type !== 'resource' || segments > 2) return 'unknown';

  // A custom resource may have changed its scope, and left keys of both forms.
  const { namespaced = true } = owner.resource;
  if (namespaced) return 'namespaced';
  return segments === 1 ? 'cluster' : 'unknown';
}

/** Undefined for a span without keys. */
async function fromFirstKey(
  { etcd, signal }: Reading,
  { start, end }: KeySpan,
): Promise<KeySpan | undefined> {
  const range = { key: start, rangeEnd: end, limit: 1n, keysOnly: true };
  const [first] = (await etcd.range(range, { signal, expectedBytes: UNSEEN_VALUE_BYTES })).kvs;
  return first && { start: copyBytes(first.key), end };
}
