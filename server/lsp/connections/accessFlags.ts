/** Flags and variables that connect etcdctl and etcd-list to the same etcd. */
import type { NoneLeft } from '#common/collections/noneLeft';
import { programWord, untrustedShellWord } from '#common/shell/shellWord';
import type { EtcdReader } from '#engine/etcd/interfaces';
import type { AccessVariables } from '#protocol/model';
import type { ConnectionSetting } from '#protocol/settings';

/** The connection settings needed to reach etcd. Holds no password. */
export type Access = Omit<ConnectionSetting, 'name' | 'root' | 'serializable'>;

export interface NamedConnection {
  readonly reader: Pick<EtcdReader, 'endpoints' | 'serializable'>;
  readonly access: Access;
}

export interface ContextAccess {
  readonly context: string;
  /** Undefined for the default kubeconfig. */
  readonly kubeconfig?: string | undefined;
}

export interface SnapshotAccess {
  readonly snapshot: string;
  readonly skipsDamage?: boolean;
  readonly encryptionConfig?: string | undefined;
}

export type SourceAccess = NamedConnection | ContextAccess | SnapshotAccess;

/**
 * The flags with which etcdctl or etcd-list reaches this etcd. Never includes a password: with
 * `--user` alone, both commands prompt for it.
 */
export function accessFlags(
  connection: NamedConnection,
  word: (text: string) => string = programWord,
): string[] {
  // `accessNote` explains `serverName`. Only etcd-list has a flag for `encryptionConfig`.
  const { endpoints, tls = {}, user = '', encryptionConfig, ...others } = connection.access;
  const { ca, cert, key, serverName, skipVerify, ...otherTls } = tls;
  others satisfies NoneLeft;
  otherTls satisfies NoneLeft;

  const files = [
    ['--cacert', ca],
    ['--cert', cert],
    ['--key', key],
    ['--user', user],
  ] as const;
  return [
    `--endpoints=${word(endpointUrls(connection))}`,
    ...files.flatMap(([flag, text = '']) => (text === '' ? [] : [`${flag}=${word(text)}`])),
    ...(skipVerify === true ? ['--insecure-skip-tls-verify'] : []),
  ];
}

/** The flags with which etcd-list reads this etcd or snapshot, other than `--root`. */
export function sourceFlags(source: NamedConnection | SnapshotAccess): string[] {
  const word = untrustedShellWord;
  const { encryptionConfig } = 'snapshot' in source ? source : source.access;
  const encryption = encryptionConfig ? [`--encryption-config=${word(encryptionConfig)}`] : [];
  if ('snapshot' in source) {
    const damage = source.skipsDamage ? ['--skip-unreadable'] : [];
    return [...damage, ...encryption, `--snapshot=${word(source.snapshot)}`];
  }

  const serializable = source.reader.serializable ? ['--serializable'] : [];
  return [...encryption, ...serializable, ...accessFlags(source, word)];
}

function endpointUrls({ reader, access }: NamedConnection): string {
  const secure =
    access.tls !== undefined ||
    access.endpoints.some((each) => /^(?:https|unixs):/i.test(each.trim()));

  // Without a scheme a variable such as ETCDCTL_CACERT would have both commands use TLS.
  const [scheme, socket] = secure ? ['https', 'unixs'] : ['http', 'unix'];
  return reader.endpoints
    .map((each) =>
      each.startsWith('unix://') ? each.replace('unix', socket) : `${scheme}://${each}`,
    )
    .join(',');
}

/**
 * The connection as etcdctl variables. Null unsets one. Leaves out a user with a colon: the rest
 * would be read as a password.
 */
export function accessVariables(connection: NamedConnection): AccessVariables {
  // `encryptionConfig` has no variable.
  const { endpoints, tls = {}, user = '', encryptionConfig, ...others } = connection.access;
  const { ca, cert, key, serverName, skipVerify, ...otherTls } = tls;
  others satisfies NoneLeft;
  otherTls satisfies NoneLeft;

  const text = (value = ''): string | null => (value === '' ? null : value);
  return {
    ETCDCTL_ENDPOINTS: endpointUrls(connection),
    ETCDCTL_CACERT: text(ca),
    ETCDCTL_CERT: text(cert),
    ETCDCTL_KEY: text(key),
    ETCDCTL_USER: user.includes(':') ? null : text(user),
    ETCDCTL_INSECURE_SKIP_TLS_VERIFY: skipVerify === true ? 'true' : null,
    ETCDCTL_INSECURE_TRANSPORT: null,
    // Only `etcd-list` reads this variable, so `etcdctl` cannot use the name.
    ETCD_LIST_SERVER_NAME: text(serverName),
    // The commands ask for the password, and would send this etcd one that was meant for another.
    ETCDCTL_PASSWORD: null,
    ETCDCTL_AUTH_JWT_TOKEN: null,
    // etcdctl prefers it to the endpoints.
    ETCDCTL_DISCOVERY_SRV: null,
  };
}

/** A shell comment that `tls.serverName` has no flag, on its own line for zsh. Empty if that setting is not in use. */
export function accessNote({ access: { tls } }: NamedConnection): string {
  const { serverName = '', skipVerify = false } = tls ?? {};
  if (serverName === '' || skipVerify) return '';
  return '\n# There is no flag for tls.serverName.';
}
