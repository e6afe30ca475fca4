/** etcd stores no times, and a copy changes a file's date. So the objects say when a backup was taken. */
import { isEtcdError } from '#engine/etcd/errors';
import type { StoredRevision } from '#engine/etcd/interfaces';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { toPrintable } from '#engine/kube/print/printable';
import { textAt } from '#engine/lists/targets/jsonFields';
import { findWriteTime as findManagedTime } from '../history/changes';
import { withObject } from '../history/compareStates';
import type { EtcdAccess, Source } from '../source';

const SEARCHED_REVISIONS = 5000n;
const DECODED_WRITES = 20;

/**
 * The time of a snapshot's newest write, or of the newest up to `revision`, in milliseconds since
 * 1970. Undefined if the last writes have no time, and for other sources.
 */
export async function findWriteTime(
  { etcd }: Pick<Source, 'etcd'>,
  signal: AbortSignal,
  revision?: bigint,
): Promise<number | undefined> {
  if (etcd?.reader.revisionsBetween === undefined) return undefined;
  const { reader } = etcd;
  const last = revision ?? (await reader.status(reader.currentEndpoint, { signal })).revision;
  const first = last > SEARCHED_REVISIONS ? last - SEARCHED_REVISIONS : 0n;
  const writes = [...etcd.reader.revisionsBetween(first, last)].filter((each) => !each.isDeletion);
  // A rewrite, as for a new encryption key, keeps an object's old times. Leases go on meanwhile.
  const leases = writes.filter(({ key }) => key.includes('/leases/'));
  const times = [...writes.slice(-DECODED_WRITES), ...leases.slice(-DECODED_WRITES)]
    .flatMap((write) => readTimes(write, etcd))
    .filter((time) => time > 0);
  return times.length === 0 ? undefined : Math.max(...times);
}

function readTimes(write: StoredRevision, etcd: EtcdAccess): number[] {
  try {
    const kv = write.read();
    const options = { key: kv.key, modRevision: kv.modRevision, asStored: true };
    const object = withObject(kv, etcd, (stored) => toPrintable(stored, options).value);
    if (object === undefined) return [];
    const times = [findManagedTime(object) ?? clientTime(object)];
    const created = Date.parse(textAt(object, 'metadata', 'creationTimestamp'));
    return kv.version === 1n ? [...times, created] : times;
  } catch (error) {
    // A damaged value must not hide the others.
    if (isEtcdError(error, 'other')) return [];
    throw error;
  }
}

/** Clients set these times by their own clocks, so they count only without `managedFields`. */
function clientTime(object: JsonObject): number {
  const kind = textAt(object, 'kind');
  if (kind === 'Lease') return Date.parse(textAt(object, 'spec', 'renewTime'));
  return kind === 'Event' ? Date.parse(textAt(object, 'lastTimestamp')) : NaN;
}
