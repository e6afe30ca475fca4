/** Says which objects of a list are being deleted and which finalizers they have, and whether their namespace is. */
import { utf8 } from '#common/cluster/bytes';
import { cellText, plainText } from '#common/text/escape';
import { isEveryKind, isKeyPrefix } from '#common/text/keyPrefix';
import { thousands } from '#common/text/numbers';
import { utcMoment } from '#common/text/utcTime';
import type { Clock } from '#common/time/clock';
import { isDenied, isEtcdError } from '#engine/etcd/errors';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { DecodeError } from '#engine/kube/decode/errors';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { isBeingDeleted } from '#engine/kube/decode/object';
import type { StoredObject } from '#engine/kube/decode/storedObject';
import { toPrintable, withoutSecretData } from '#engine/kube/print/printable';
import { normalizeRoot } from '#engine/kube/resources/resources';
import type { ListRequest } from '#engine/lists/request';
import { deletionStart } from '#engine/lists/targets/deletion';
import { textAt } from '#engine/lists/targets/jsonFields';
import type { StoredValue } from '#engine/lists/targets/target';
import {
  DeletionTally,
  readDeletion,
  tallyDeletions,
  type Deletion,
} from '#engine/sources/deletionTally';
import {
  NAMESPACE_READ_MS,
  type NamespaceRead,
  type OpenList,
  type Source,
} from '#engine/sources/source';
import type { ListItem } from '#engine/store/interfaces';
import { deletionSentences, holdSentences } from '#protocol/wording/deletionText';

interface MarkedObject extends Deletion {
  readonly name: string;
  /** When its deletion began, in ms since 1970. */
  readonly since: number;
  /** Only a Pod has a grace period. This is its end. */
  readonly deadline?: number | undefined;
}

export class DeletedObjects {
  private readonly tally = new DeletionTally();
  /** The counted object whose deletion began first. */
  private first: MarkedObject | undefined;
  /** A snapshot's Pods wait here, since its time is looked up only at the end. */
  private readonly unjudged: MarkedObject[] = [];
  private hasRows = false;

  constructor(
    private readonly source: Pick<Source, 'etcd' | 'snapshot'>,
    private readonly request: Pick<ListRequest, 'resource' | 'namespace' | 'continueToken'>,
    private readonly opened: Pick<OpenList, 'namespace'>,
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
    const path = needsNamespace ? `${namespace}/${name}` : name;

    // Objects of several kinds often share a name.
    const title = isKeyPrefix(this.request.resource) ? `${object.kind} ${path}` : path;
    const isPod = object.kind === 'Pod' && object.apiVersion === 'v1';
    const marked: MarkedObject = {
      // Damage may hide the finalizers of a Pod, so we must not say that it has none.
      ...(readDeletion(masked) ?? { finalizers: [] }),
      isOverdue: isPod && masked !== undefined,
      name: withoutSecretData(title, object, key),
      since: deletionStart(markedAt, masked),
      deadline: isPod ? markedAt : undefined,
    };

    if (isPod && this.source.snapshot) this.unjudged.push(marked);
    else this.count(marked, this.run.clock.now());
  }

  /** Counts an object, unless it is a Pod that is still within its grace period at `time`. */
  private count(marked: MarkedObject, time: number): void {
    if (marked.deadline !== undefined && marked.deadline > time) return;

    this.tally.add(marked);
    if (this.first === undefined || marked.since < this.first.since) this.first = marked;
  }

  /** The notes on a list of this revision, each without its last full stop. */
  async describe({ resourceVersion }: { readonly resourceVersion: bigint }): Promise<string[]> {
    const objects = await this.describeObjects(resourceVersion);
    const namespace = await this.describeNamespace(resourceVersion);
    return [objects, namespace].filter((note) => note !== undefined);
  }

  /** Sends no request, so it also serves a list that was stopped, and whose revision may be unknown. */
  async describeObjects(revision: bigint | undefined): Promise<string | undefined> {
    if (this.unjudged.length > 0) {
      const { findWriteTime } = await import('#engine/sources/snapshot/writeTime');

      // If a snapshot does not tell its time, all deadlines have passed.
      const { signal: neverAborted } = new AbortController();
      const time = (await findWriteTime(this.source, neverAborted, revision)) ?? Infinity;
      for (const pod of this.unjudged.splice(0)) this.count(pod, time);
    }

    if (this.first === undefined) return undefined;

    const { deletions } = this.tally;
    const [name, since] = [plainText(this.first.name), utcMoment(this.first.since)];
    const opening =
      deletions.objects === 1
        ? `1 object (${name}) is being deleted, since ${since}`
        : `${thousands(deletions.objects)} objects are being deleted, the first (${name}) since ${since}`;
    return [opening, ...deletionSentences(deletions)].join('. ');
  }

  /** Only for the first page of a list of every kind in one namespace. */
  async describeNamespace(revision: bigint): Promise<string | undefined> {
    const { namespace: name, continueToken } = this.request;
    if (!isEveryKind(this.request) || name === '' || continueToken !== '') return undefined;

    const subject = `the namespace ${plainText(name)}`;
    const namespace = this.opened.namespace?.() ?? (await this.readStoredNamespace(revision));
    if (namespace instanceof Error) {
      return `could not check whether ${subject} is Terminating: ${cellText(namespace.message).replace(/\.$/, '')}`;
    }

    if (namespace === 'missing') {
      return this.hasRows ? `${subject} no longer exists, but it still has objects` : undefined;
    }

    const deletion = readDeletion(namespace);
    const since = Date.parse(textAt(namespace, 'metadata', 'deletionTimestamp'));
    if (deletion === undefined || Number.isNaN(since)) return undefined;

    const sentences = holdSentences(tallyDeletions([deletion]));
    return [`${subject} is Terminating, since ${utcMoment(since)}`, ...sentences].join('. ');
  }

  /** Returns etcd's error, which must not fail a list that is complete. */
  private async readStoredNamespace(revision: bigint): Promise<NamespaceRead> {
    const { etcd, snapshot } = this.source;
    if (etcd === undefined) return undefined;

    const [{ withObject }, { lacksNamespace }] = await Promise.all([
      import('#engine/sources/history/compareStates'),
      import('#engine/sources/kubernetesRoots'),
    ]);
    const { root } = etcd;
    const reader: Pick<EtcdReader, 'range'> = {
      range: (range, options) =>
        etcd.reader.range(range, { ...options, deadlineMs: NAMESPACE_READ_MS }),
    };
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
      return isDenied(error) ? undefined : error;
    }
  }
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
