import type { JsonObject } from '#engine/kube/decode/jsonValue';
import type { FoundObject, ObjectName } from '../found';
import type { Change, ChosenValue } from './changes';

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
  /** The same for a network policy, which repeats no work. */
  | 'customPolicy'
  /** The claim of a generic ephemeral volume. Naming it prints it. */
  | 'ephemeralClaim'
  /**
   * The ServiceAccount `default` has settings of its own, but Kubernetes makes a plain one before
   * `kubectl create` can. Naming it prints it, for `kubectl apply`.
   */
  | 'defaultAccount'
  /** It would be masked. */
  | 'secret'
  | NonNullable<FoundObject['unreadable']>;

export interface PlanEntry extends ObjectName {
  readonly changes: readonly Change[];
  readonly chosen?: ChosenValue | undefined;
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
  /** The printed Deployments that start none until they are resumed. */
  readonly paused: readonly ObjectName[];
  readonly unfinishedRollouts: readonly ObjectName[];
  /** The namespaces of the printed workloads, Jobs and CronJobs. */
  readonly podNamespaces: readonly string[];
  /** The printed claims. `volume` is empty for one that is not bound. */
  readonly claims: readonly { readonly namespace: string; readonly volume: string }[];
  /** The printed claims of generic ephemeral volumes. */
  readonly podClaims: readonly ObjectName[];
  /** The finished Jobs of Helm releases, which are left out. */
  readonly helmJobs: readonly ObjectName[];
  /** Whether a printed object belongs to a Helm release. */
  readonly hasHelmRelease: boolean;
  readonly isWholeNamespace: boolean;
  /** The printed volumes, each with its former reclaim policy. `Delete` and `Recycle` erase a disk. */
  readonly volumes: readonly {
    readonly name: string;
    readonly policy: string;
    readonly claimNamespace: string;
  }[];
  /** The objects that belong in the output, but are masked or unreadable. */
  readonly missing: readonly PlanEntry[];
}
