/**
 * The cache follows etcd's compactions, so that both refuse the same revisions. API servers write
 * the revision of their last compaction into a key, which is read every 15 seconds. Upstream:
 * `pkg/storage/cacher/compactor.go`, `pkg/storage/etcd3/compact.go`.
 */
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { delay } from '#common/time/clock';
import { isEtcdError } from '#engine/etcd/errors';
import type { StoreConfig } from '../list/list';

const POLL_MS = 15_000;
const COMPACT_REVISION_KEY = utf8('compact_rev_key');

/**
 * Polls the key in which the API server records compactions, and reports each newer revision. Ends
 * when the signal aborts, or if this user may not read the key. Never rejects.
 */
export async function followCompaction(
  etcd: StoreConfig<unknown>['etcd'],
  onCompacted: (revision: bigint) => void,
  signal: AbortSignal,
): Promise<void> {
  let known = 0n;
  while (await delay(POLL_MS, signal)) {
    const revision = await readCompactRevision(etcd, signal);
    if (revision === 'denied') return;
    if (revision === 'failed' || revision <= known) continue;

    known = revision;
    onCompacted(revision);
  }
}

/** Reads the revision of the last compaction; 0 if no API server has recorded one. */
export async function readCompactRevision(
  etcd: StoreConfig<unknown>['etcd'],
  signal: AbortSignal,
): Promise<bigint | 'denied' | 'failed'> {
  try {
    const { kvs } = await etcd.range({ key: COMPACT_REVISION_KEY, limit: 1n }, { signal });
    const text = kvs[0] === undefined ? '0' : utf8Lossy(kvs[0].value);
    return /^\d{1,19}$/.test(text) ? BigInt(text) : 'failed';
  } catch (error) {
    return isEtcdError(error, 'permissionDenied') ? 'denied' : 'failed';
  }
}
