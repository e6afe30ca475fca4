/** The history of an object, a resource or a prefix, for all front ends. */
import { prefixEnd, toHex, utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { mapInTurns } from '#common/time/turns';
import { attributesOf } from '#engine/kube/decode/object';
import { keyText } from '#engine/kube/print/keyText';
import type { PreparedList } from '#engine/lists/prepare';
import type { Change, History } from '#protocol/reports/history';
import { holdsKubernetes } from '../kubernetesRoots';
import type { Source } from '../source';
import { compareStates, withObject, type CompareOptions } from './compareStates';
import { NoHistoryError } from './errors';
import { keyBytes, KeyPlaces, type RawKey } from './keyPlaces';
import type { HistoryOptions, Search, Write } from './search';
import { countingReader, searchLive } from './searchLive';
import { searchSnapshot } from './searchSnapshot';

/** Among this many deletions beyond the limit, we still look for objects that are missing. */
const MAX_SORTED_DELETIONS = 2000;

export interface HistoryQuery extends CompareOptions {
  /** Its label selector must match the state before or after a change. */
  readonly list: PreparedList;
  /** Read this key in place of the list's keys. */
  readonly key?: Uint8Array | undefined;
  /** Read all keys that start with the list's key, even if it does not end in a slash. */
  readonly isPrefix?: boolean;
  readonly onlyDeleted: boolean;
  /** Put the deletions of keys that exist again last, so that the limit drops them first. */
  readonly missingFirst: boolean;
  readonly limit: number;
}

/** Finds the recent changes to keys in etcd's old revisions. Throws `NoHistoryError` for an API server and for kine. */
export async function readHistory(
  { etcd, cannot }: Source,
  query: HistoryQuery,
  options: HistoryOptions,
): Promise<History> {
  if (etcd === undefined) throw new NoHistoryError(cannot.history);

  const { list, limit, onlyDeleted, missingFirst } = query;
  const keys = query.key ? { key: query.key } : keysOf(list, query.isPrefix);
  const places = new KeyPlaces(etcd.root);
  const { label } = list.options.predicate;
  const inNamespace = list.target.kind === 'values' ? list.request.namespace : '';
  let unreadable = 0;
  const lastWrites = new LastWrites();
  const selects = (write: Write): boolean => {
    if (onlyDeleted) lastWrites.add(write);
    if (onlyDeleted && !write.isDeletion) return false;
    if (keys.rangeEnd === undefined) return true;
    if (inNamespace !== '' && places.find(write.key).namespace !== inNamespace) return false;
    if (label === undefined) return true;

    const matches = [write.before(), write.after()]
      .filter((kv) => kv !== undefined)
      .map((kv) => withObject(kv, etcd, (object) => label.matches(attributesOf(object).labels)));
    if (matches.includes(true)) return true;

    if (matches.includes(undefined)) unreadable++;
    return false;
  };

  const cost = { requests: 0, bytes: 0, replayedRevisions: 0 };
  const kept = missingFirst ? MAX_SORTED_DELETIONS : undefined;
  const search = { ...options, keys, onlyDeleted, selects, limit, kept, cost };
  const isLive = etcd.reader.visitRevisions === undefined;
  const findWrites = isLive ? searchLive : searchSnapshot;
  const { writes, oldest, latest, unsearched } = await findWrites(etcd.reader, search);
  const reader = isLive ? countingReader(etcd.reader, search) : etcd.reader;
  const hasKubernetes =
    (list.target.kind === 'objects' && writes.length > 0) ||
    (await holdsKubernetes(reader, etcd.root, options.signal));

  const describe = (write: Write): Change => {
    const [before, after] = [write.before(), write.after()];
    const { namespace, name } = places.find(write.key);
    return {
      revision: String(write.revision),
      key: keyText(keyBytes(write.key)),
      keyHex: toHex(keyBytes(write.key)),
      namespace,
      name,
      ...(before && { before: String(write.revision - 1) }),
      ...(after && { after: String(Math.max(write.revision, oldest)) }),
      ...(lastWrites.exists(write.key) && { existsAgain: true }),
      ...compareStates([before, after], etcd, query),
    };
  };

  const rank = ({ key }: Write): number => (lastWrites.exists(key) ? 1 : 0);
  const ordered = missingFirst ? writes.toSorted((a, b) => rank(a) - rank(b)) : writes;
  const turns = { clock: systemClock, signal: options.signal };
  return {
    changes: await mapInTurns(ordered.slice(0, limit), describe, turns),
    oldestRevision: String(oldest),
    latestRevision: String(latest),
    isLive,
    hasKubernetes,
    hasMore: writes.length > limit,
    ...(unsearched && { unsearched }),
    unreadable,
    cost,
  };
}

/** Tells which deleted keys exist again. A search sees all writes after each that it finds, so this needs no read. */
class LastWrites {
  private readonly byKey = new Map<RawKey, Pick<Write, 'revision' | 'isDeletion'>>();

  add({ key, revision, isDeletion }: Write): void {
    // A live search goes back in steps, so it may see an older write later.
    const isNewer = revision > (this.byKey.get(key)?.revision ?? 0);
    if (isNewer) this.byKey.set(key, { revision, isDeletion });
  }

  exists(key: RawKey): boolean {
    return this.byKey.get(key)?.isDeletion === false;
  }
}

/** The key or range to search. A key that the user typed is a prefix if it ends in a slash, or with `isPrefix`. */
export function keysOf(
  { target, options, keyPrefix }: PreparedList,
  isPrefix = false,
): Search['keys'] {
  if (!options.recursive) return { key: keyPrefix.subarray(0, -1) };

  const key = target.kind === 'values' ? (target.rawPrefix ?? utf8(target.path)) : keyPrefix;
  if (key.length === 0) return { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
  return isPrefix || keyText(key).endsWith('/') ? { key, rangeEnd: prefixEnd(key) } : { key };
}
