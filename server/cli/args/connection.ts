/** The connection flags, their etcdctl variables and their defaults. */
import { parseBool } from '#common/go/goText';
import { splitList } from '#common/input/splitList';
import { cellText } from '#common/text/escape';
import { DEFAULT_ROOT } from '#engine/kube/resources/resources';
import type { OptionName } from '#protocol/settings';
import type { Environment } from '../context';
import { usageError } from '../exit';
import { parseDuration, parseSize } from './quantities';
import {
  givenFlags,
  grouped,
  parsed,
  readFlags,
  text,
  toggle,
  type Given,
  type TextFlag,
} from './flags';
import { refuseRewrittenPath } from './gitBash';

export const DEFAULT_ENDPOINT = '127.0.0.1:2379';
export const DEFAULT_BYTE_BUDGET = '512MiB';
export const DEFAULT_COMMAND_TIMEOUT = '60s';

/** Defines a flag that refuses an empty value, which is a mistake such as an unset shell variable. */
function filled(syntax: string, help: string, advice = 'give a file'): TextFlag {
  return parsed(syntax, help, (name, raw) => {
    if (raw === '') throw usageError(`${name} is empty: ${advice}, or leave the flag out`);
    return raw;
  });
}

const ENDPOINTS: TextFlag = {
  ...filled(
    '--endpoints <list>',
    `etcd endpoints, separated by commas (default: "${DEFAULT_ENDPOINT}")`,
    `write host:port, such as ${DEFAULT_ENDPOINT}`,
  ),
  // Repeated flags add up, as in etcdctl.
  collect: (list, before) => [before, list].filter(Boolean).join(','),
};

export const CONNECTION_FLAGS = grouped(
  'Connection (the ETCDCTL_… variables of etcdctl work too):',
  {
    endpoints: ENDPOINTS,
    fromManifest: filled(
      '--from-manifest <file>',
      'Take the connection from etcd.yaml, kube-apiserver.yaml or a certificate folder',
    ),
    snapshot: filled(
      '--snapshot <file>',
      "Read a snapshot (also gzip or zip) or etcd's data directory, with no etcd running",
    ),
    cacert: filled('--cacert <file>', 'CA certificate file (PEM)'),
    cert: filled('--cert <file>', 'Client certificate file (PEM)'),
    key: filled('--key <file>', 'Key file of the client certificate (PEM)'),
    insecureSkipTlsVerify: toggle(
      '--insecure-skip-tls-verify',
      "Don't verify the server certificate",
    ),
    insecureTransport: {
      ...toggle(
        '--insecure-transport',
        'Use plain text for endpoints without a scheme; =false requires TLS',
      ),
      isNegatable: true,
    },
    user: filled(
      '--user <name>',
      'etcd user; the password is read from ETCDCTL_PASSWORD, a file or a prompt',
      'give the name of an etcd user',
    ),
    password: text('--password <text>', undefined),
    passwordFile: filled('--password-file <file>', 'File with the password of --user'),
    dialTimeout: filled(
      '--dial-timeout <duration>',
      'Timeout to connect (default: "2s")',
      'give a time like 5s',
    ),
    commandTimeout: filled(
      '--command-timeout <duration>',
      `Timeout of each whole request, 0 for none (default: ${DEFAULT_COMMAND_TIMEOUT} of silence)`,
      'give a time like 5s',
    ),
    root: filled(
      '--root <path>',
      `Storage root of the API server, its --etcd-prefix (default: "${DEFAULT_ROOT}")`,
      `give a path such as ${DEFAULT_ROOT}`,
    ),
    encryptionConfig: filled(
      '--encryption-config <file>',
      "The API server's EncryptionConfiguration, to read encrypted objects",
    ),
    serializable: toggle('--serializable', 'Use serializable reads: faster, but may be stale'),
    byteBudget: text(
      '--byte-budget <size>',
      `Maximum size of an etcd response (default: "${DEFAULT_BYTE_BUDGET}")`,
    ),
  },
);

export type ConnectionFlags = Given<typeof CONNECTION_FLAGS>;

const { snapshot, ...withoutSnapshot } = CONNECTION_FLAGS;

/** For commands that need a running etcd. */
export const LIVE_CONNECTION_FLAGS = withoutSnapshot;

const variables = [
  'ENDPOINTS',
  'CACERT',
  'CERT',
  'KEY',
  'INSECURE_SKIP_TLS_VERIFY',
  'INSECURE_TRANSPORT',
  'USER',
  'PASSWORD',
  'DIAL_TIMEOUT',
  'COMMAND_TIMEOUT',
] as const;
type Variable = (typeof variables)[number];

/**
 * etcdctl's variable for a flag: `ETCDCTL_CACERT` for `--cacert`.
 *
 * @internal For the reference and the tests.
 */
export function variableOf(flag: string): string | undefined {
  const found = variables.find((name) => flagOf(name) === flag);
  return found === undefined ? undefined : `ETCDCTL_${found}`;
}

/** Whether the user named an etcd, or a snapshot to read instead. */
export function namesEtcd(
  { endpoints, fromManifest, snapshot }: ConnectionFlags,
  env: Environment,
): boolean {
  const isGiven = [endpoints, fromManifest, snapshot].some((text) => text !== undefined);
  return isGiven || (env['ETCDCTL_ENDPOINTS'] ?? '') !== '';
}

/** Decides how to reach etcd or a snapshot: from the flags, then etcdctl's variables, then defaults. */
export function connectionPlan(given: ConnectionFlags, env: Environment): ConnectionPlan {
  const hasPassword = given.passwordFile !== undefined || !!env['ETCDCTL_PASSWORD'];
  refuseSecrets(given, hasPassword);
  const { root = DEFAULT_ROOT, serializable } = readFlags(CONNECTION_FLAGS, given);
  refuseRewrittenPath(root);
  refuseBesideSnapshot(given);
  const setting = (flag: string | undefined, name: Variable): string | undefined =>
    flag ?? nonEmpty(env[`ETCDCTL_${name}`]);
  const named = (flag: string | boolean | undefined, name: Variable): string =>
    flag === undefined && nonEmpty(env[`ETCDCTL_${name}`]) !== undefined
      ? `ETCDCTL_${name}`
      : flagOf(name);
  const duration = (flag: string | undefined, name: Variable, otherwise: string): number =>
    parseDuration(named(flag, name), setting(flag, name) ?? otherwise);
  const endpoints = splitEndpoints(
    named(given.endpoints, 'ENDPOINTS'),
    setting(given.endpoints, 'ENDPOINTS') ?? DEFAULT_ENDPOINT,
  );

  // Like etcdctl, ignore TLS variables if all endpoints are http://. TLS flags are an error then.
  const isPlain = endpoints.every((endpoint) => /^http:/i.test(endpoint));
  const tlsText = isPlain ? (flag: string | undefined) => flag : setting;
  const names = {
    endpoints: named(given.endpoints, 'ENDPOINTS'),
    cacert: named(given.cacert, 'CACERT'),
    cert: named(given.cert, 'CERT'),
    key: named(given.key, 'KEY'),
    skipVerify: named(given.insecureSkipTlsVerify, 'INSECURE_SKIP_TLS_VERIFY'),
    insecureTransport: named(given.insecureTransport, 'INSECURE_TRANSPORT'),
  };
  const truth = (flag: boolean | undefined, name: Variable): boolean | undefined =>
    flag ?? envBool(env, `ETCDCTL_${name}`);
  const tlsTruth = isPlain ? (flag: boolean | undefined) => flag : truth;

  // With ETCDCTL_USER, only ETCDCTL_PASSWORD makes a colon part of the name.
  const isWhole = given.user === undefined ? !!env['ETCDCTL_PASSWORD'] : hasPassword;
  const [user, passwordInUser] = splitUser(setting(given.user, 'USER'), isWhole);
  const { fromManifest, ...others } = given;
  const plan: ConnectionPlan = {
    names,
    endpoints,
    cacert: tlsText(given.cacert, 'CACERT'),
    cert: tlsText(given.cert, 'CERT'),
    key: tlsText(given.key, 'KEY'),
    passphrase: nonEmpty(env['ETCD_LIST_KEY_PASSPHRASE']),
    serverName: nonEmpty(env['ETCD_LIST_SERVER_NAME']),
    skipVerify: tlsTruth(given.insecureSkipTlsVerify, 'INSECURE_SKIP_TLS_VERIFY') ?? false,
    insecureTransport: tlsTruth(given.insecureTransport, 'INSECURE_TRANSPORT'),
    user,
    password: nonEmpty(env['ETCDCTL_PASSWORD']) ?? passwordInUser,
    passwordFile: given.passwordFile,
    dialTimeoutMs: duration(given.dialTimeout, 'DIAL_TIMEOUT', '2s'),
    commandTimeoutMs: duration(given.commandTimeout, 'COMMAND_TIMEOUT', DEFAULT_COMMAND_TIMEOUT),
    isTimeoutGiven: setting(given.commandTimeout, 'COMMAND_TIMEOUT') !== undefined,
    snapshot: given.snapshot,
    root,
    encryptionConfig: given.encryptionConfig,
    serializable,
    byteBudget: parseSize('--byte-budget', given.byteBudget ?? DEFAULT_BYTE_BUDGET),
    ...(fromManifest !== undefined && { manifest: { file: fromManifest, given: others } }),
  };
  refuseHalves(plan);
  return plan;
}

export const FROM_WHERE =
  'set ETCDCTL_PASSWORD, use --password-file FILE, or leave it out to be asked';

export const PASSWORD_REFUSED = `--password is refused: arguments show in process lists and shell history; ${FROM_WHERE}`;

/** The flag for one of etcdctl's variables: `--command-timeout` for `COMMAND_TIMEOUT`. */
const flagOf = (variable: Variable): string => `--${variable.toLowerCase().replaceAll('_', '-')}`;

/** Refuses flags for an address or credentials together with `--snapshot`, since a file has neither. */
function refuseBesideSnapshot(given: ConnectionFlags): void {
  if (given.snapshot === undefined) return;

  const other = givenFlags(CONNECTION_FLAGS, given).find(({ name }) =>
    /^--(?:endpoints|from-manifest|cacert|cert|key|user|password-file)$/.test(name),
  );
  if (other) throw usageError(`--snapshot reads a file, so ${other.name} cannot be used with it`);
}

function refuseSecrets(given: ConnectionFlags, hasPassword: boolean): void {
  if (given.password !== undefined) throw usageError(PASSWORD_REFUSED);

  if (given.user?.includes(':') === true && !hasPassword) {
    throw usageError(
      `--user takes only the name, because process lists and shell history show arguments: ${FROM_WHERE}`,
    );
  }
}

function refuseHalves(plan: ConnectionPlan): void {
  if ((plan.cert === undefined) !== (plan.key === undefined)) {
    const { cert, key } = plan.names;
    const [has, lacks] = plan.cert === undefined ? [key, '--cert'] : [cert, '--key'];
    throw usageError(`${has} needs ${lacks} too`);
  }

  if (plan.passwordFile !== undefined && plan.user === undefined) {
    throw usageError('--password-file needs --user');
  }
}

/**
 * Splits `name:password`, which etcdctl's variable may hold but the argument must not. When the
 * password comes separately (`isWhole`), a colon is part of the name.
 */
function splitUser(
  user: string | undefined,
  isWhole: boolean,
): [string | undefined, string | undefined] {
  const colon = user?.indexOf(':') ?? -1;
  if (user === undefined || colon < 0 || isWhole) return [user, undefined];
  return [user.slice(0, colon), user.slice(colon + 1)];
}

function splitEndpoints(name: string, text: string): string[] {
  const endpoints = splitList(text);
  if (endpoints.length === 0) {
    throw usageError(`${name} "${cellText(text)}" has no endpoint, such as ${DEFAULT_ENDPOINT}`);
  }

  return endpoints;
}

function envBool(env: Environment, name: string): boolean | undefined {
  const text = nonEmpty(env[name]);
  if (text === undefined) return undefined;

  const truth = parseBool(text);
  if (truth === undefined) throw usageError(`${name} is "${cellText(text)}": write true or false`);
  return truth;
}

function nonEmpty(text: string | undefined): string | undefined {
  return text === '' ? undefined : text;
}

/** Options that a flag or an etcdctl variable can set. */
export type ConnectionOption =
  'endpoints' | 'cacert' | 'cert' | 'key' | 'skipVerify' | 'insecureTransport';

/** The options of a connection in VS Code's settings. A plan has each, under the same name except for `ca`. */
export type PlanOption = Exclude<OptionName, 'ca'> | 'cacert';

export interface ConnectionPlan extends Readonly<Record<PlanOption, unknown>> {
  /** A context whose API server is read in place of an etcd. */
  readonly context?: ContextPlan;
  /** A manifest that completes the flags before anything is read from etcd. */
  readonly manifest?: { readonly file: string; readonly given: ConnectionFlags } | undefined;
  /** The manifest once it was read. Absent for a folder. */
  readonly importedManifest?: { readonly file: string; readonly text: string } | undefined;
  /** The certificate with which the manifest's API server connects to etcd. */
  readonly apiServerPair?: { readonly cert: string; readonly key: string } | undefined;
  /** The flag or variable that set each value, for errors. */
  readonly names: Readonly<Record<ConnectionOption, string>>;
  /** As given, split at commas; the transport parses them. */
  readonly endpoints: readonly string[];
  readonly cacert: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  /** From the environment; never from an argument. */
  readonly passphrase?: string | undefined;
  /** The name to expect in the server's certificate. */
  readonly serverName: string | undefined;
  readonly skipVerify: boolean;
  /** False demands TLS also for an endpoint without a scheme; undefined leaves it to the endpoint. */
  readonly insecureTransport: boolean | undefined;
  readonly user: string | undefined;
  /** Password from the environment; never from an argument. */
  readonly password: string | undefined;
  readonly passwordFile: string | undefined;
  readonly dialTimeoutMs: number;
  /** Timeout of one read; 0 for no limit. */
  readonly commandTimeoutMs: number;
  /** A given timeout limits the whole read. The default counts only silence. */
  readonly isTimeoutGiven: boolean;
  /** A snapshot or data file that is read in place of an etcd. */
  readonly snapshot: string | undefined;
  /** Read what is left of a damaged snapshot. Undefined if the command has no flag for it. */
  readonly skipsDamage?: boolean | undefined;
  /** The command reports endpoints of different clusters itself. All others refuse them. */
  readonly explainsSplit?: boolean;
  readonly root: string;
  readonly encryptionConfig: string | undefined;
  readonly serializable: boolean;
  readonly byteBudget: number;
}

export interface ContextPlan {
  /** `.` for the current context. */
  readonly name: string;
  readonly kubeconfig: string | undefined;
  /** Timeout of one request; 0 for no limit. */
  readonly commandTimeoutMs: number;
  readonly isTimeoutGiven: boolean;
  readonly byteBudget: number;
  /** Given flags that apply only to etcd. */
  readonly unusedFlags: readonly string[];
}
