/** Remembers the deletions that a history showed. Once etcd compacts one, its row may be the object's last copy. */
import { sameSource } from '#protocol/connections/sources';
import type { WithHandle } from '#protocol/messages/handle';
import type { HistorySubject } from '#protocol/messages/historyParams';
import type { Change, History } from '#protocol/reports/history';

type Subject = WithHandle<HistorySubject>;

const idOf = ({ keyHex, revision }: Change): string => `${keyHex} ${revision}`;

export class KeptDeletions {
  private subject: Subject | undefined;
  private readonly deletions = new Map<string, Change>();

  /** Takes a new read. Returns its changes, and apart from them the compacted deletions of earlier reads. */
  update(subject: Subject, history: History): { current: Change[]; compacted: Change[] } {
    if (!this.subject || !isSameSubject(this.subject, subject)) this.deletions.clear();
    this.subject = subject;

    // After a compaction at the deletion itself, etcd may still have the deletion, but not the object.
    const compacted = [...this.deletions.values()]
      .filter(({ revision }) => BigInt(revision) <= BigInt(history.oldestRevision))
      .sort((a, b) => Number(b.revision) - Number(a.revision));
    const compactedIds = new Set(compacted.map(idOf));
    const current = history.changes.filter((change) => !compactedIds.has(idOf(change)));

    for (const change of current) {
      const hasObject = change.type === 'deleted' && change.before !== undefined;
      if (hasObject) this.deletions.set(idOf(change), change);
    }

    return { current, compacted };
  }
}

function isSameSubject(a: Subject, b: Subject): boolean {
  const [one, other] = [a.handle.source, b.handle.source];
  if (!one || !other || !sameSource(one, other)) return false;
  return a.resource === b.resource && a.namespace === b.namespace && a.key === b.key;
}
