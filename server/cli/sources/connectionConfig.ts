/** The connection to etcd that the flags describe. */
import type { NoneLeft } from '#common/collections/noneLeft';
import { decodeText, toPlainUtf8 } from '#common/files/decodedText';
import { silentLog, type Log } from '#common/process/log';
import { MAX_FILE_BYTES } from '#common/files/smallFile';
import { cellText } from '#common/text/escape';
import { ConnectionConfigError } from '#engine/etcd/configError';
import type { ConnectionConfig } from '#engine/etcd/connect';
import { parseEndpoints } from '#engine/etcd/endpoints';
import { MAX_TIMER_MS } from '#engine/etcd/limits';
import type { TlsSetting } from '#protocol/settings';
import { warn, type Context } from '../context';
import { usageError } from '../exit';
import { whyUnreadable } from '#engine/notices/unreadableFile';
import type { ConnectionPlan, PlanOption } from '../args/connection';

type Tls = NonNullable<ConnectionConfig['tls']>;

type TlsOption = Exclude<keyof TlsSetting, 'ca'> | 'cacert';
type TlsOptions = Pick<ConnectionPlan, TlsOption>;
type OtherOptions = Pick<ConnectionPlan, Exclude<PlanOption, TlsOption>>;

/** Builds the etcd client's configuration: reads the files, and asks for the secrets. Throws `CliError`. */
export async function connectionConfig(
  plan: ConnectionPlan,
  context: Context,
): Promise<ConnectionConfig & { readonly connectTimeoutMs: number }> {
  // `authConfig` reads `user`. The caller uses `root` and `encryptionConfig`.
  const { endpoints, serializable, user, root, encryptionConfig, ...others }: OtherOptions = plan;
  others satisfies NoneLeft;

  warnAboutVariables(context);
  const tls = await tlsConfig(plan, context);
  const auth = await authConfig(plan, context);
  const log: Log = { ...silentLog, warn: (text) => warn(context, cellText(text)) };
  return {
    endpoints,
    ...(tls === undefined ? {} : { tls }),
    ...(auth === undefined ? {} : { auth }),
    serializable,
    connectTimeoutMs: checkTimeout('--dial-timeout', plan.dialTimeoutMs),
    deadlineMs:
      plan.commandTimeoutMs === 0
        ? MAX_TIMER_MS
        : checkTimeout('--command-timeout', plan.commandTimeoutMs),
    isDeadlineTotal: plan.isTimeoutGiven,
    byteBudget: plan.byteBudget,
    clock: context.clock,
    log,
  };
}

/** etcdctl variables that choose the server or the identity, and have no effect here. */
const UNSUPPORTED_VARIABLES = ['ETCDCTL_DISCOVERY_SRV', 'ETCDCTL_AUTH_JWT_TOKEN'];

function warnAboutVariables(context: Context): void {
  const set = UNSUPPORTED_VARIABLES.filter((name) => (context.env[name] ?? '') !== '');
  if (set.length === 0) return;

  const has = set.length === 1 ? 'has' : 'have';
  warn(context, `${set.join(' and ')} ${has} no effect here: use --endpoints and --user`);
}

function checkTimeout(flag: string, ms: number): number {
  if (ms >= 1) return Math.min(ms, MAX_TIMER_MS);

  throw usageError(`${flag} is too short: use a time such as 5s`);
}

/** Whether the connection goes without TLS. Throws `CliError` when the endpoints cannot be used. */
export const usesPlainText = (plan: ConnectionPlan): boolean =>
  !(checkEndpoints(plan).secure ?? tlsFlags(plan).length > 0);

/** Loads the TLS settings if an endpoint, a file or a flag asks for TLS, as etcdctl decides. */
async function tlsConfig(plan: ConnectionPlan, context: Context): Promise<Tls | undefined> {
  const { secure } = checkEndpoints(plan);
  const flags = tlsFlags(plan);
  if (secure === false && flags.length > 0) {
    throw usageError(
      `the endpoints say http:// and ${flags.join(', ')} ask${flags.length === 1 ? 's' : ''} for TLS: use https://, or leave the flag out`,
    );
  }

  if (secure !== true && flags.length === 0) return undefined;
  return readTlsFiles(plan, context);
}

/** The given flags and variables that turn TLS on. */
function tlsFlags(plan: ConnectionPlan): string[] {
  const { names, insecureTransport } = plan;

  // `key` comes only with `cert`, and `serverName` alone does not ask for TLS.
  const { cacert, cert, key, serverName, skipVerify, ...others }: TlsOptions = plan;
  others satisfies NoneLeft;

  const flags: readonly (readonly [boolean, string])[] = [
    [cacert !== undefined, names.cacert],
    [cert !== undefined, names.cert],
    [skipVerify, names.skipVerify],
    [insecureTransport === false, `${names.insecureTransport}=false`],
  ];
  return flags.flatMap(([isSet, name]) => (isSet ? [name] : []));
}

/** npm's PowerShell shim passes `a:2379,b:2379` on as `a:2379 b:2379`. */
const LOST_COMMA = /:\d{1,5}\/? [\w[]/;

function checkEndpoints({ endpoints, names }: ConnectionPlan) {
  try {
    return parseEndpoints(endpoints);
  } catch (error) {
    if (!(error instanceof ConnectionConfigError)) throw error;

    const why = endpoints.some((text) => LOST_COMMA.test(text))
      ? 'A comma is missing between two endpoints. PowerShell drops commas unless you put the list in quotes.'
      : error.message;
    throw usageError(`${names.endpoints} is invalid: ${why}`, { cause: error });
  }
}

async function readTlsFiles(plan: ConnectionPlan, context: Context) {
  const { passphrase, names } = plan;
  const { cacert, cert, key, serverName, skipVerify, ...others }: TlsOptions = plan;
  others satisfies NoneLeft;

  const tls: { -readonly [K in keyof Tls]: Tls[K] } = { skipVerify };
  if (serverName !== undefined) tls.serverName = serverName;
  if (passphrase !== undefined) tls.passphrase = passphrase;
  const readPem = async (flag: string, path: string): Promise<Uint8Array> =>
    toPlainUtf8(await readFlagFile(flag, path, context));
  if (cacert !== undefined) tls.rootCertificate = await readPem(names.cacert, cacert);
  if (cert !== undefined) tls.clientCertificate = await readPem(names.cert, cert);
  if (key !== undefined) {
    tls.clientKey = await readPem(names.key, key);
    if (Buffer.from(tls.clientKey).includes('ENCRYPTED')) {
      tls.passphrase ??= await context.askSecret({
        prompt: `Passphrase for ${cellText(key)}: `,
        elsewhere: {
          what: `the passphrase of ${cellText(key)}`,
          how: 'set ETCD_LIST_KEY_PASSPHRASE',
        },
      });
    }
  }

  return tls;
}

async function authConfig(plan: ConnectionPlan, context: Context) {
  if (plan.user === undefined) return undefined;
  return { username: plan.user, password: await readPassword(plan, plan.user, context) };
}

/** Decodes a password file, which an editor or a shell may have ended with a blank line. */
function decodePassword(bytes: Uint8Array, file: string): string {
  const text = decodeText(bytes);
  if (/[\0\ufffd]/.test(text)) {
    throw usageError(`--password-file ${cellText(file)} is not UTF-8: save it as UTF-8`);
  }

  // Cut at the first line break of the trailing white space. Spaces before it are the password's.
  let end = text.length;
  for (let at = end - 1; at >= 0 && ' \t\r\n'.includes(text.charAt(at)); at--) {
    if (text[at] === '\r' || text[at] === '\n') end = at;
  }

  return text.slice(0, end);
}

/** Prefers `--password-file`, then a given password, and prompts if there is neither. */
async function readPassword(plan: ConnectionPlan, user: string, context: Context): Promise<string> {
  if (plan.passwordFile !== undefined) {
    const bytes = await readFlagFile('--password-file', plan.passwordFile, context);
    const password = decodePassword(bytes, plan.passwordFile);
    if (password !== '') return password;

    throw usageError(
      `--password-file ${cellText(plan.passwordFile)} is empty: write the password into it`,
    );
  }

  if (plan.password !== undefined) return plan.password;

  return context.askSecret({
    prompt: `Password for etcd user ${cellText(user)}: `,
    elsewhere: {
      what: 'a password',
      how: 'set ETCDCTL_PASSWORD or give --password-file FILE',
    },
  });
}

/** Reads the file that a flag gives. Throws `CliError` that names the flag. */
export async function readFlagFile(
  flag: string,
  path: string,
  context: Context,
): Promise<Uint8Array> {
  try {
    return await context.readFile(path);
  } catch (error) {
    if (context.signal.aborted) throw error;

    const why = whyUnreadable(error, MAX_FILE_BYTES);
    throw usageError(`${flag} ${cellText(path)} cannot be read: ${why}`, { cause: error });
  }
}
