import type { JsonObject } from '#engine/kube/decode/jsonValue';
import type { FoundObject, ObjectName } from '../found';

/** Why an object is left out. */
export type Reason =
  /** Kubernetes makes it again, or needs it no longer. */
  | 'madeAgain'
  /** A Job or a Pod that has ended. */
  | 'finished'
  /** A Pod that no built-in workload owns. Naming it prints it. */
  | 'podNotNamed'
  /** A custom resource. Naming its resource prints it. */
  | 'customNotNamed'
  /**
   * The ServiceAccount `default` has settings of its own, but Kubernetes makes a plain one before
   * `kubectl create` can. Naming it prints it, for `kubectl apply`.
   */
  | 'defaultAccount'
  /** It would be masked. */
  | 'secret'
  | NonNullable<FoundObject['unreadable']>;

/** What a manifest lost or gained, besides its status and the server's metadata, which all lose. */
export type Change =
  | 'ownersRemoved'
  | 'lastAppliedRemoved'
  /** A volume's reclaim policy was not `Retain`. */
  | 'retained'
  /** A volume or a claim lost the marks of its old binding. Both still name each other. */
  | 'unbound'
  /** A Job or a CronJob that was not suspended before. */
  | 'suspended'
  /** A Job lost its generated selector and labels. */
  | 'selectorRemoved'
  /** A Job lost the label by which Kueue would resume it. */
  | 'queueRemoved'
  | 'clusterIpRemoved'
  /** A Secret lost its token, or a ServiceAccount or a Pod its references to generated ones. */
  | 'tokenRemoved'
  /** A Pod lost its node, its computed priority and overhead, and its debug containers. */
  | 'unscheduled';

export interface PlanEntry extends ObjectName {
  readonly changes: readonly Change[];
  /** Only if it is left out. */
  readonly why?: Reason;
}

export interface RecoveryPlan {
  /** In the order of creation. */
  readonly manifests: readonly JsonObject[];
  /** One for each found object: first those of `manifests`, in the same order. */
  readonly entries: readonly PlanEntry[];
  /** What the cluster must already have. A definition is named as `RESOURCE.GROUP`. */
  readonly needs: {
    readonly definitions: readonly string[];
    readonly storageClasses: readonly string[];
  };
  /** The printed objects that start Pods at once. */
  readonly workloads: readonly ObjectName[];
  /** The printed claims of generic ephemeral volumes. */
  readonly podClaims: readonly ObjectName[];
  /** The finished Jobs of Helm releases, which are left out. */
  readonly helmJobs: readonly ObjectName[];
  readonly isWholeNamespace: boolean;
  /** The printed volumes, each with its former reclaim policy. `Delete` and `Recycle` erase a disk. */
  readonly volumes: readonly { readonly name: string; readonly policy: string }[];
  /** The objects that belong in the output, but are masked or unreadable. */
  readonly missing: readonly PlanEntry[];
}
