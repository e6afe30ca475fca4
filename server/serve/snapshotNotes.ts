/** What a user of kubectl must know about a snapshot, since kubectl takes it for a running cluster. */
import { concatBytes, prefixEnd, utf8 } from '#common/cluster/bytes';
import { rootBytes } from '#engine/kube/resources/resources';
import { describeWriteTime } from '#protocol/connections/snapshotHealth';
import { findWriteTime } from '#engine/sources/snapshot/writeTime';
import type { ServeOptions } from './model';

const NO_EVENTS =
  'the snapshot has no Events. They may be in another etcd, or may have expired before it was taken';
const NO_EVENTS_LEFT = 'the damaged snapshot shows no Events, but it may have lost some';

/**
 * Tells the user how old a served snapshot is, and whether it lacks Events. Empty for other sources.
 * Call it after `startServer`, which checks the revision.
 */
export async function snapshotNotes(
  { source, revision }: Pick<ServeOptions, 'source' | 'revision'>,
  now: number,
  signal: AbortSignal,
): Promise<string[]> {
  if (source.snapshot === undefined || source.etcd === undefined) return [];

  const at = await findWriteTime(source, signal, revision);
  const ages = at === undefined ? 'count up to now' : 'include the time since then';
  const notes = [`${describeWriteTime(at, now, source, revision)}. Ages and durations ${ages}`];
  const key = concatBytes(rootBytes(source.root), utf8('events/'));
  const events = { key, rangeEnd: prefixEnd(key), countOnly: true, revision: revision ?? 0n };
  if ((await source.etcd.reader.range(events, { signal })).count === 0n) {
    notes.push(source.snapshot.damage ? NO_EVENTS_LEFT : NO_EVENTS);
  }

  return notes;
}
