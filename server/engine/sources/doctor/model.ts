/** What a diagnosis of a connection finds out, in the order in which it is checked. */
import type { AuthConfig } from '#engine/etcd/authenticator';
import type { EtcdReader } from '#engine/etcd/interfaces';
import type { TlsConfig } from '#engine/etcd/secureContext';
import type {
  ConnectionField,
  DiagnosedEndpoint,
  DiagnosisCheck,
} from '#protocol/connections/connections';

export const CHECK_NAMES = [
  'Name',
  'TCP',
  'TLS',
  'HTTP/2',
  'gRPC',
  'User',
  'Permission',
  'Version',
  'RangeStream',
  'Alarms',
  'API server',
] as const;
export type CheckName = (typeof CHECK_NAMES)[number];

export interface Check extends DiagnosisCheck {
  readonly name: CheckName;
}

/** What differs between the connections of one diagnosis. */
export interface OwnConfig {
  readonly endpoints: readonly string[];
  readonly tls?: TlsConfig;
  readonly auth?: AuthConfig;
  readonly serializable?: true;
}

/** The client certificate and key that an API server's manifest names, or why we cannot read them. */
export type ApiServerCertificate =
  | {
      readonly certificateFile: string;
      readonly keyFile: string;
      readonly clientCertificate: Uint8Array;
      readonly clientKey: Uint8Array;
    }
  | { readonly whyUnread: string };

export interface DiagnosedConnection {
  /** As people write them. */
  readonly endpoints: readonly string[];
  readonly tls?: TlsConfig | undefined;
  /** Where the client certificate of `tls` came from. */
  readonly certificateFile?: string | undefined;
  /** Set if the API server has another certificate than `tls`. */
  readonly apiServer?: ApiServerCertificate | undefined;
  readonly auth?: AuthConfig | undefined;
  readonly root: string;
  /** Milliseconds for each step. */
  readonly timeoutMs: number;
  readonly open: (config: OwnConfig) => EtcdReader;
  readonly words: ConnectionWords;
}

/** A front end's names for the settings that the user can change. */
export interface ConnectionWords {
  /** Such as `--cacert`. */
  readonly ca: string;
  readonly clientCertificate: string;
  readonly serverName: string;
  readonly tls: string;
  readonly user: string;
  readonly password: string;
  readonly root: (root: string) => string;
  /** The whole `usage` command for this connection. */
  readonly usage?: string;
}

/** What one check found. Only a failure has a fix. */
export type DoctorFinding = Pick<DiagnosedEndpoint, 'speaksTls'> & Outcome;

type Outcome =
  | { readonly text: string; readonly skipped?: true; readonly fix?: never; readonly field?: never }
  | {
      readonly text: string;
      readonly fix: string;
      /** The endpoints when absent. */
      readonly field?: ConnectionField;
      readonly skipped?: never;
    };
