/** Remembers the deletions that a history showed. Once etcd compacts one, its row may be the object's last copy. */
import { sameSource } from '#protocol/connections/sources';
import type { WithHandle } from '#protocol/messages/handle';
import type { HistorySubject } from '#protocol/messages/historyParams';
import type { Change, History } from '#protocol/reports/history';

type Subject = WithHandle<HistorySubject>;

interface Kept {
  readonly subject: Subject;
  readonly deletions: Map<string, Change>;
}

const MAX_SUBJECTS = 10;

const idOf = ({ keyHex, revision }: Change): string => `${keyHex} ${revision}`;

export class KeptDeletions {
  /** The subjects that had deletions, the one read last first. */
  private kept: readonly Kept[] = [];

  /** Takes a new read. Returns its changes, and apart from them the compacted deletions of earlier reads. */
  update(subject: Subject, history: History): { current: Change[]; compacted: Change[] } {
    const earlier = this.kept.find((each) => isSameSubject(each.subject, subject));
    const deletions = earlier?.deletions ?? new Map<string, Change>();

    // After a compaction at the deletion itself, etcd may still have the deletion, but not the object.
    const compacted = [...deletions.values()]
      .filter(({ revision }) => BigInt(revision) <= BigInt(history.oldestRevision))
      .sort((a, b) => Number(b.revision) - Number(a.revision));
    const compactedIds = new Set(compacted.map(idOf));
    const current = history.changes.filter((change) => !compactedIds.has(idOf(change)));

    for (const change of current) {
      const hasObject = change.type === 'deleted' && change.before !== undefined;
      if (hasObject) deletions.set(idOf(change), change);
    }

    if (deletions.size > 0) {
      const others = this.kept.filter((each) => each !== earlier);
      this.kept = [{ subject, deletions }, ...others].slice(0, MAX_SUBJECTS);
    }

    return { current, compacted };
  }
}

function isSameSubject(a: Subject, b: Subject): boolean {
  const [one, other] = [a.handle.source, b.handle.source];
  if (!one || !other || !sameSource(one, other)) return false;
  return a.resource === b.resource && a.namespace === b.namespace && a.key === b.key;
}
