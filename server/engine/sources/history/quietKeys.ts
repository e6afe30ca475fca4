/** Tells without a replay whether keys have changed so rarely that etcd sends their past in one batch. */
import type { KeyValue } from '#engine/etcd/interfaces';
import { latin1 } from '#common/cluster/bytes';
import type { RawKey } from './keyPlaces';
import type { PastReader, RevisionWindow } from './pastReader';
import { BATCH_REVISIONS } from './replaySteps';

/** We compare the keys at this distance, and miss the writes to those that are deleted in between. */
const SAMPLE_DISTANCE = BATCH_REVISIONS / 2;
/** The rest of a batch is left for the writes that we miss. */
const MAX_QUIET_WRITES = BATCH_REVISIONS / 2;
const MAX_KEYS = 10_000;

export async function areQuiet(
  past: PastReader,
  [start, end]: [RawKey, RawKey],
  { oldest, latest }: RevisionWindow,
): Promise<boolean> {
  let later = await past.keys(start, end, latest, MAX_KEYS);
  let writes = 0;
  for (let revision = latest; revision > oldest;) {
    revision = Math.max(oldest, revision - SAMPLE_DISTANCE);
    const earlier = await past.keys(start, end, revision, MAX_KEYS);
    writes += writesBetween(earlier, later);

    const hasAllKeys = Math.max(earlier.length, later.length) < MAX_KEYS;
    if (!hasAllKeys || writes >= MAX_QUIET_WRITES) return false;

    later = earlier;
  }

  return true;
}

/** A key's `version` counts its writes since it was created. */
function writesBetween(earlier: readonly KeyValue[], later: readonly KeyValue[]): number {
  const idOf = ({ createRevision, key }: KeyValue): string => `${createRevision} ${latin1(key)}`;
  const deleted = new Map(earlier.map((kv) => [idOf(kv), kv.version]));
  let puts = 0;
  for (const kv of later) {
    puts += Number(kv.version - (deleted.get(idOf(kv)) ?? 0n));
    deleted.delete(idOf(kv));
  }

  return puts + deleted.size;
}
