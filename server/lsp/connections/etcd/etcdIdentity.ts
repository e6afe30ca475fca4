/**
 * Tells one etcd from another at the same address. The cluster ID is not enough: etcd derives it from
 * the peer URLs, so all etcds with default flags share one, and kine has none.
 */
import { copyBytes, equalBytes } from '#common/cluster/bytes';
import type { KeyValue, RangeReply, ReplyHeader } from '#engine/etcd/interfaces';

/** The Namespace `kube-system` as etcd stores it. It cannot be deleted, and its UID is unique. */
export interface SystemNamespace {
  /** Undefined if the namespace did not exist at `revision`. */
  readonly stored: Pick<KeyValue, 'createRevision' | 'modRevision' | 'value'> | undefined;
  readonly revision: bigint;
}

/** If etcd denies its status, the version is unknown, and so are the IDs until a read succeeds. */
export interface EtcdIdentity extends Partial<ReplyHeader> {
  readonly revision: bigint;
  readonly version: string | undefined;
  /** Undefined if the namespace could not be read. */
  readonly namespace: SystemNamespace | undefined;
}

export function systemNamespace({ kvs: [kv], revision }: RangeReply): SystemNamespace {
  if (kv === undefined) return { stored: undefined, revision };

  const { createRevision, modRevision } = kv;
  return { stored: { createRevision, modRevision, value: copyBytes(kv.value) }, revision };
}

const differ = <T>(a?: T, b?: T): boolean => a !== undefined && b !== undefined && a !== b;

/** Returns evidence that another etcd now answers at the endpoint, or undefined. */
export function findChange(before: EtcdIdentity, now: EtcdIdentity): string | undefined {
  if (differ(before.version, now.version)) return `version ${now.version}, was ${before.version}`;

  const otherCluster = findOtherCluster(before, now);
  if (otherCluster !== undefined) return otherCluster;

  // Behind a load balancer, another member may lag.
  const wentBack = before.memberId === now.memberId && now.revision < before.revision;
  return wentBack ? `revision ${now.revision}, was ${before.revision}` : undefined;
}

export const OTHER_CLUSTER_ID = 'another cluster ID';

/** Returns evidence that two members belong to different clusters, or undefined. */
export function findOtherCluster(before: EtcdIdentity, now: EtcdIdentity): string | undefined {
  if (differ(before.clusterId, now.clusterId)) return OTHER_CLUSTER_ID;
  if (before.namespace === undefined || now.namespace === undefined) return undefined;
  return canFollow(before.namespace, now.namespace) ? undefined : 'another kube-system Namespace';
}

/** Whether both states can come from one etcd's history, in this order. */
function canFollow(before: SystemNamespace, { stored: now }: SystemNamespace): boolean {
  const { stored: old } = before;

  // A namespace that was missing must have been created after that read.
  if (old === undefined) return now === undefined || now.createRevision > before.revision;
  if (now?.createRevision !== old.createRevision) return false;

  return now.modRevision === old.modRevision
    ? equalBytes(now.value, old.value)
    : now.modRevision > old.modRevision;
}
