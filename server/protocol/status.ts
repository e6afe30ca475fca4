/** The state of the connection, as the language server reports it. */
import type { Failure } from './failure';

export type RangeStreamAnswer =
  | { readonly answer: 'supported' }
  /** `retryAt` is when it is tried again, in milliseconds since 1970; absent when not remembered. */
  | { readonly answer: 'notSupported'; readonly retryAt?: number; readonly byProxy?: boolean }
  | { readonly answer: 'unknown'; readonly reason: string }
  /** The gate `EtcdRangeStream` is off. */
  | { readonly answer: 'gateOff' };

export interface MemberInfo {
  readonly endpoint: string;
  readonly version: string;
  /** Empty when the member answered. */
  readonly problem: string;
}

export type ConnectionStatus =
  | { readonly state: 'disconnected'; readonly failure?: Failure }
  | { readonly state: 'connecting'; readonly name: string }
  | {
      readonly state: 'connected';
      readonly name: string;
      /** Unique to this connection, even across reconnects and restarts of the server. */
      readonly connectionNumber: number;
      readonly endpoints: readonly string[];
      readonly root: string;
      readonly isDemo: boolean;
      readonly probing: boolean;
      readonly members: readonly MemberInfo[];
      readonly rangeStream: RangeStreamAnswer;
      /** The last list did not reach etcd. */
      readonly unreachable?: true;
      /** Milliseconds since 1970 of the last probe; 0 before the first. */
      readonly probedAt: number;
    };
