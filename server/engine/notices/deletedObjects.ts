/** Says which objects of a list are being deleted and what holds them, and whether their namespace is. */
import { utf8 } from '#common/cluster/bytes';
import { cellText, plainText, truncate } from '#common/text/escape';
import { isEveryKind } from '#common/text/keyPrefix';
import { thousands } from '#common/text/numbers';
import { utcMoment } from '#common/text/utcTime';
import type { Clock } from '#common/time/clock';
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
import { heldByText } from '#protocol/wording/deletionText';

const MAX_FINALIZERS = 100;
const MAX_MESSAGE_LENGTH = 1000;

interface Deletions {
  readonly count: number;
  /** The object whose deletion began first, and when, in ms since 1970. */
  readonly first: { readonly name: string; readonly since: number };
  readonly finalizers: readonly string[];
}

export class DeletedObjects {
  /** By deadline, since a snapshot's time is looked up only at the end. */
  private readonly deletions = new Map<number, Deletions>();
  private hasRows = false;

  constructor(
    private readonly source: Pick<Source, 'etcd' | 'snapshot'>,
    private readonly request: Pick<ListRequest, 'resource' | 'namespace' | 'continueToken'>,
    private readonly opened: Pick<OpenList, 'readNamespace'>,
    private readonly run: { readonly clock: Clock; readonly signal: AbortSignal },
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

    // Only a Pod has a deadline.
    const deadline = object.kind === 'Pod' && object.apiVersion === 'v1' ? markedAt : -Infinity;
    const others = this.deletions.get(deadline);
    this.deletions.set(deadline, others ? merge(others, one) : one);
  }

  /** The notes on a list of this revision, each without its last full stop. */
  async describe({ resourceVersion }: { readonly resourceVersion: bigint }): Promise<string[]> {
    const objects = await this.describeObjects(resourceVersion);
    const namespace = await this.describeNamespace(resourceVersion);
    return [objects, namespace].filter((note) => note !== undefined);
  }

  private async describeObjects(revision: bigint): Promise<string | undefined> {
    if (this.deletions.size === 0) return undefined;

    // If a snapshot does not tell its time, all deadlines have passed.
    const { findWriteTime } = await import('#engine/sources/snapshot/writeTime');
    const { source, run } = this;
    const time = source.snapshot
      ? await findWriteTime(source, run.signal, revision)
      : run.clock.now();
    const overdue = [...this.deletions].filter(([deadline]) => deadline <= (time ?? Infinity));
    if (overdue.length === 0) return undefined;

    const { count, first, finalizers } = overdue.map(([, each]) => each).reduce(merge);
    const [name, since] = [plainText(first.name), utcMoment(first.since)];
    const held = heldByText(finalizers);
    if (count === 1) return `1 object (${name}) is being deleted, since ${since}${held}`;

    // The finalizers are those of all objects, so they must not follow the name of one.
    return `${thousands(count)} objects are being deleted${held}; the first (${name}) since ${since}`;
  }

  /** Only for the first page of a list of every kind in one namespace. */
  private async describeNamespace(revision: bigint): Promise<string | undefined> {
    const { namespace: name, continueToken } = this.request;
    if (!isEveryKind(this.request) || name === '' || continueToken !== '') return undefined;

    const subject = `the namespace ${plainText(name)}`;
    const namespace = await (this.opened.readNamespace?.() ?? this.readStoredNamespace(revision));
    if (namespace === 'missing') {
      return this.hasRows ? `${subject} no longer exists, but it still has objects` : undefined;
    }

    const since = Date.parse(textAt(namespace, 'metadata', 'deletionTimestamp'));
    if (Number.isNaN(since)) return undefined;

    const conditions = listAt(namespace, 'status', 'conditions')
      .filter((each) => textAt(each, 'status') === 'True')
      .map((each) => `${textAt(each, 'type')}: ${textAt(each, 'message').replace(/\.$/, '')}`)
      .map((text) => cellText(truncate(text, MAX_MESSAGE_LENGTH)));
    return [`${subject} is Terminating, since ${utcMoment(since)}`, ...conditions].join('. ');
  }

  /** Undefined if etcd refuses or fails the read, which must not fail a list that is complete. */
  private async readStoredNamespace(revision: bigint): Promise<NamespaceRead> {
    const { etcd, snapshot } = this.source;
    if (etcd === undefined) return undefined;

    const [{ withObject }, { lacksNamespace }] = await Promise.all([
      import('#engine/sources/history/compareStates'),
      import('#engine/sources/kubernetesRoots'),
    ]);
    const { reader, root } = etcd;
    const { signal } = this.run;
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
