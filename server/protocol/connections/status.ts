/** The state of the connection, as the language server reports it. */
import type { Failure } from '../messages/failure';
import type { MemberCoverage } from './members';
import type { Cannot, SourceId } from './sources';

export type RangeStreamAnswer =
  /** After a recent refusal, lists still use pages until `retryAt`, in milliseconds since 1970. */
  | { readonly answer: 'supported'; readonly retryAt?: number }
  | { readonly answer: 'notSupported'; readonly byProxy?: boolean }
  | { readonly answer: 'unknown'; readonly reason: string }
  /** The gate `EtcdRangeStream` is off. */
  | { readonly answer: 'gateOff' };

export interface MemberInfo {
  readonly endpoint: string;
  readonly version: string;
  /** Empty when the member answered. */
  readonly problem: string;
  /** What a member that answers last reported about itself, such as an alarm. Absent if nothing. */
  readonly errors?: readonly string[];
}

/** What showed that etcd does not answer: its connection closed, a request failed, or a probe. */
export type OutageCause = 'closed' | 'request' | 'probe';

export interface Outage {
  /** Milliseconds since 1970. */
  readonly since: number;
  readonly cause: OutageCause;
  /** A sentence about the latest failure. */
  readonly reason: string;
}

/** The event that last showed whether etcd has RangeStream. */
export type ProbeCause = 'connect' | 'refresh' | 'reconnect' | 'list';

/** Another etcd took over an address of the connection. */
export interface Replacement {
  /** Milliseconds since 1970. */
  readonly at: number;
  /** Names the address and what differs. */
  readonly sentence: string;
}

export type ConnectionStatus =
  | { readonly state: 'disconnected'; readonly failure?: Failure }
  | { readonly state: 'connecting'; readonly name: string }
  | {
      readonly state: 'connected';
      readonly name: string;
      /**
       * Unique, even across restarts of the server. Changes when the user connects again, and when
       * another etcd takes over the address.
       */
      readonly connectionNumber: number;
      /** etcd's endpoints, the API server's URL, or the snapshot's path. */
      readonly endpoints: readonly string[];
      readonly root: string;
      readonly isDemo: boolean;
      readonly source: SourceId;
      readonly cannot: Cannot;
      /** An API server's version, such as `v1.34.3`. Absent if unknown. */
      readonly kubernetesVersion?: string;
      /** Equal for two connections to a context if the kubeconfig described the same cluster. */
      readonly fingerprint?: string | undefined;
      /** The namespace that a kubeconfig context sets. */
      readonly contextNamespace?: string;
      /** The namespace that kubectl takes in place of `default`: the context's, or else the Pod's. */
      readonly defaultNamespace?: string;
      readonly probing: boolean;
      /** Empty for a snapshot and an API server. */
      readonly members: readonly MemberInfo[];
      /** Set if the cluster has members that we do not read. */
      readonly coverage?: MemberCoverage;
      readonly rangeStream: RangeStreamAnswer;
      /** If `rangeStream` is not etcd's own answer: a sentence that says how we know. */
      readonly rangeStreamEvidence?: string;
      /** Set while no endpoint answers. */
      readonly unreachable?: Outage;
      /** The checks of an API server's `/readyz` that have failed since a Refresh, such as `etcd`. */
      readonly notReady?: readonly string[];
      /** Grows whenever the names that were read from this connection become outdated. */
      readonly refreshes?: number;
      /** The age at which those names are outdated in any case. */
      readonly maxNameAgeMs?: number | undefined;
      readonly replaced?: Replacement;
      /** For a snapshot whose data may be wrong: sentences that say why. */
      readonly damage?: string;
      /** For a data file: a sentence about what it lacks. */
      readonly noChecksum?: string;
      /** For a snapshot: a clause with the time of its newest write, or that it is unknown. */
      readonly writeTime?: string;
      /** Milliseconds since 1970 of the last probe; 0 before the first. */
      readonly probedAt: number;
      readonly probeCause?: ProbeCause;
    };
