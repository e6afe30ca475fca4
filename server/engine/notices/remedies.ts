import type { TlsFault } from '#engine/etcd/errors';

/**
 * What to do about an error, in the flags or settings of one front end. Each text ends a sentence:
 * it starts in lower case and has no period, unless its comment says otherwise.
 */
export interface Remedies {
  readonly chooseResource: string;
  readonly findResource: string;
  readonly addNamespace: string;
  readonly inNamespace: (namespace: string) => string;
  /** Goes on with a list of every kind after the everyday kinds were refused. */
  readonly tryEveryKind: string;
  readonly findDeleted: string;
  readonly resourceVersion: string;
  readonly inspectToken: string;
  /** After a 410. */
  readonly startAgain: string;
  readonly readPages: string;
  readonly skipUnreadable: string;
  /** The start of a sentence that ends in "to read it". */
  readonly addEncryptionConfig: string;
  readonly root: {
    /** Such as `--root /kubernetes.io`. */
    readonly use: (root: string) => string;
    /** A sentence, for when no other root has keys. */
    readonly otherwise: string;
  };
  readonly raiseTimeout: string;
  /** How to read from a member that has no leader. */
  readonly readSerializably: string;
  readonly raiseByteBudget: string;
  readonly raiseCacheLimit: string;
  /** Formats a limit, in the unit that it is set in. */
  readonly limitText: (bytes: number) => string;
  readonly setUser: string;
  readonly setKubeconfig: string;
  readonly connectAgain: string;
  readonly tls: Readonly<
    Record<Exclude<TlsFault, 'closedInHandshake' | 'unsupportedServer' | 'weakServerKey'>, string>
  >;
  /** For an endpoint where nothing listens. */
  readonly checkEndpoint?: (endpoint: string) => string;
  /** For a bug in this program. */
  readonly seeLog?: string;
}
