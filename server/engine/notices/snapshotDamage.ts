/** How whole a snapshot is. Each text is the inside of a sentence. */
import { counted } from '#common/text/numbers';
import type {
  LostRevisions,
  SnapshotDamage,
  SnapshotHealth,
} from '#protocol/connections/snapshotHealth';
import { plainMessage } from './failureText';

const MAX_RANGES = 5;

/** The note on a data file. It does not help to restore one in which we found damage. */
export function describeDataFile({ damage }: SnapshotHealth): string {
  const refusal = damage
    ? 'By default, etcd refuses to restore it'
    : '"etcdutl snapshot restore" refuses it without --skip-hash-check';
  return `this data file has no checksum, so some damage can go unseen. It lacks the writes that are only in the wal folder. ${refusal}; a backup from "etcdctl snapshot save" is safer`;
}

/** The warning for a snapshot that we read although it is damaged: it may be the only backup. */
export function describeDamage(path: string, { why, lost }: SnapshotDamage): string {
  const sentences = [`the snapshot ${plainMessage(path)} is damaged: ${why}`];
  if (lost.length > 0) sentences.push(`Lost revisions: ${rangesText(lost)}`);
  sentences.push(
    'Objects may be missing or old, and deleted ones may be back',
    'Use another copy if you have one',
  );
  return sentences.join('. ');
}

function rangesText(lost: readonly LostRevisions[]): string {
  const ranges = lost.map(({ from, to }) => {
    if (to === undefined) return `${from} and later`;
    return from === to ? from : `${from} to ${to}`;
  });
  if (ranges.length <= MAX_RANGES) return ranges.join(', ');

  // The newest losses matter most.
  const older = counted(ranges.length - MAX_RANGES, 'older range');
  return `${ranges.slice(-MAX_RANGES).join(', ')}, and ${older}`;
}
