/** Says which objects of a list are being deleted and what holds them, and whether their namespace is. */
import { utf8 } from '#common/cluster/bytes';
import { plainText, truncate } from '#common/text/escape';
import { isEveryKind } from '#common/text/keyPrefix';
import { isEtcdError } from '#engine/etcd/errors';
import { DecodeError } from '#engine/kube/decode/errors';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { isBeingDeleted } from '#engine/kube/decode/object';
import type { StoredObject } from '#engine/kube/decode/storedObject';
import { toPrintable, withoutSecretData } from '#engine/kube/print/printable';
import { normalizeRoot } from '#engine/kube/resources/resources';
import type { ListRequest } from '#engine/lists/request';
import { deletionStart, holdingFinalizers } from '#engine/lists/targets/deletion';
import { listAt, textAt } from '#engine/lists/targets/jsonFields';
import type { StoredValue } from '#engine/lists/targets/target';
import type { NamespaceRead, OpenList, Source } from '#engine/sources/source';
import type { ListItem } from '#engine/store/interfaces';
import { deletionsText, terminatingText, type Deletions } from '#protocol/wording/deletionText';

const MAX_FINALIZERS = 100;
const MAX_MESSAGE_LENGTH = 1000;
/** Only a Pod has a deadline. */
const NO_DEADLINE = -Infinity;

/** What the notes need once the list has ended. */
export interface EndedList {
  readonly opened: Pick<OpenList, 'readNamespace'>;
  readonly now: number;
  /** The revision that was listed, which may be an old one. */
  readonly revision: bigint | undefined;
  readonly signal: AbortSignal;
}

export class DeletedObjects {
  /** By deadline, since a snapshot's time is looked up only at the end, and only if a Pod needs it. */
  private readonly deletions = new Map<number, Deletions>();
  private hasRows = false;

  constructor(
    private readonly source: Pick<Source, 'etcd' | 'snapshot'>,
    private readonly request: Pick<ListRequest, 'resource' | 'namespace'>,
  ) {}

  add(items: readonly ListItem<StoredValue>[]): void {
    this.hasRows ||= items.length > 0;
    for (const { key, object: stored } of items) {
      if (stored.object && isBeingDeleted(stored.object)) this.addMarked(stored.object, key);
    }
  }

  private addMarked(object: StoredObject, key: Uint8Array): void {
    const { namespace, name, deletionTimestamp = '' } = object.metadata;
    const markedAt = Date.parse(deletionTimestamp);
    const masked = maskedJson(object, key);
    const needsNamespace = namespace !== '' && this.request.namespace === '';
    const path = withoutSecretData(needsNamespace ? `${namespace}/${name}` : name, object, key);
    const first = { name: path, since: deletionStart(markedAt, masked) };
    const one = { count: 1, first, finalizers: holdingFinalizers(masked) ?? [] };

    const isPod = object.kind === 'Pod' && object.apiVersion === 'v1';
    const deadline = isPod ? markedAt : NO_DEADLINE;
    const others = this.deletions.get(deadline);
    this.deletions.set(deadline, others ? merge(others, one) : one);
  }

  /** The notes, each without its last full stop. None for a list in which nothing is being deleted. */
  async describe(end: EndedList): Promise<string[]> {
    const notes = [await this.describeObjects(end), await this.describeNamespace(end)];
    return notes.filter((note) => note !== undefined);
  }

  /** Only the note on the objects, as for a later page. */
  async describeObjects(end: EndedList): Promise<string | undefined> {
    const time = await this.findTime(end);
    const overdue = [...this.deletions].filter(([deadline]) => deadline <= time);
    if (overdue.length === 0) return undefined;

    return deletionsText(overdue.map(([, deletions]) => deletions).reduce(merge));
  }

  /** The time against which Pods' deadlines count. If a snapshot does not tell it, all have passed. */
  private async findTime({ now, revision, signal }: EndedList): Promise<number> {
    const hasPods = this.deletions.keys().some((deadline) => deadline !== NO_DEADLINE);
    if (!hasPods || this.source.snapshot === undefined) return now;

    const { findWriteTime } = await import('#engine/sources/snapshot/writeTime');
    return (await findWriteTime(this.source, signal, revision)) ?? Infinity;
  }

  private async describeNamespace(end: EndedList): Promise<string | undefined> {
    const { namespace: name } = this.request;
    if (!isEveryKind(this.request) || name === '') return undefined;

    const namespace = await (end.opened.readNamespace?.() ?? this.readStoredNamespace(end));
    if (namespace === 'missing') {
      const text = `the namespace ${plainText(name)} no longer exists, but it still has objects`;
      return this.hasRows ? text : undefined;
    }

    const since = Date.parse(textAt(namespace, 'metadata', 'deletionTimestamp'));
    if (Number.isNaN(since)) return undefined;

    const conditions = listAt(namespace, 'status', 'conditions')
      .filter((each) => textAt(each, 'status') === 'True')
      .map((each) => `${textAt(each, 'type')}: ${textAt(each, 'message').replace(/\.$/, '')}`)
      .map((text) => truncate(text, MAX_MESSAGE_LENGTH));
    return terminatingText(name, since, conditions);
  }

  /** Undefined if etcd refuses or fails the read, which must not fail a list that is complete. */
  private async readStoredNamespace({ revision = 0n, signal }: EndedList): Promise<NamespaceRead> {
    const { etcd, snapshot } = this.source;
    if (etcd === undefined) return undefined;

    const [{ withObject }, { lacksNamespace }] = await Promise.all([
      import('#engine/sources/history/compareStates'),
      import('#engine/sources/kubernetesRoots'),
    ]);
    const { reader, root } = etcd;
    const { namespace } = this.request;
    const key = utf8(`${normalizeRoot(root)}namespaces/${namespace}`);
    try {
      const [kv] = (await reader.range({ key, revision }, { signal })).kvs;
      if (kv) return withObject(kv, etcd, (object) => maskedJson(object, key));

      // Damage may have taken the Namespace, and an etcd for Events has none.
      const isMissing =
        !snapshot?.damage && (await lacksNamespace({ etcd: reader, root, signal }, namespace));
      return isMissing ? 'missing' : undefined;
    } catch (error) {
      if (signal.aborted || !isEtcdError(error)) throw error;
      return undefined;
    }
  }
}

function merge(a: Deletions, b: Deletions): Deletions {
  return {
    count: a.count + b.count,
    first: b.first.since < a.first.since ? b.first : a.first,
    finalizers: [...new Set([...a.finalizers, ...b.finalizers])].slice(0, MAX_FINALIZERS),
  };
}

/** Undefined if the object is damaged. */
function maskedJson(object: StoredObject, key: Uint8Array): JsonObject | undefined {
  try {
    return toPrintable(object, { key, modRevision: 0n, dropsManagedFields: true }).value;
  } catch (error) {
    if (error instanceof DecodeError) return undefined;

    throw error;
  }
}
