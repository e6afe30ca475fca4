/** Turns a context's settings into the agent and the headers of its requests. */
import { readFile } from 'node:fs/promises';
import type { Agent } from 'node:http';
import type { RequestOptions } from 'node:https';
import { isDeepStrictEqual } from 'node:util';
import { KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { newClusters, newUsers } from '@kubernetes/client-node/dist/config_types.js';
import { latin1, utf8 } from '#common/bytes';
import { cellText } from '#common/text/escape';
import { signatureOptions } from '#engine/etcd/secureContext';
import type { ContextSettings } from './contextSettings';
import { ClusterError, NeedsKubectlError } from './errors';
import { runLoginPlugin, type LoginOptions } from './loginPlugin';

export interface Login {
  readonly options: RequestOptions;
  readonly agent: Agent;
  /** Milliseconds since 1970. */
  readonly expiresAt: number;
}

/** How long a token file is cached, as in client-go. */
const TOKEN_FILE_LIFETIME_MS = 60_000;

export async function logIn(settings: ContextSettings, options: LoginOptions): Promise<Login> {
  try {
    return await createLogin(settings, options);
  } catch (error) {
    options.signal.throwIfAborted();
    if (error instanceof ClusterError) throw error;
    const { path } = error as NodeJS.ErrnoException;
    const what = path ?? `the credentials of context ${settings.name}`;
    throw new NeedsKubectlError(`cannot read ${cellText(what)}`, { kind: 'login', cause: error });
  }
}

async function createLogin(
  { name, cluster, proxyUrl, user: { exec, ...user } }: ContextSettings,
  loginOptions: LoginOptions,
): Promise<Login> {
  let expiresAt = Infinity;
  if (exec) {
    const credential = await runLoginPlugin(exec, cluster, loginOptions);
    user.token = credential.token;
    user['client-certificate-data'] = base64(credential.clientCertificateData);
    user['client-key-data'] = base64(credential.clientKeyData);
    expiresAt = Date.parse(credential.expirationTimestamp) || Infinity;
  }
  if (user.tokenFile !== '') {
    user.token = (await readFile(user.tokenFile, 'utf8')).trim();
    expiresAt = loginOptions.clock.now() + TOKEN_FILE_LIFETIME_MS;
  }
  const forLibrary = {
    ...cluster,
    // The library accepts http:// only with this flag.
    ...(cluster.server.startsWith('http:') && { 'insecure-skip-tls-verify': true }),
    // As with kubectl, the proxy resolves the server's name.
    'proxy-url': proxyUrl.replace(/^socks5:/, 'socks5h:'),
  };
  // Node.js sends one byte for each character of a header, and the server reads UTF-8.
  const as = latin1(utf8(user.as)) || undefined;
  const config = new KubeConfig();
  config.loadFromOptions({
    clusters: newClusters([{ name, cluster: forLibrary }]),
    users: newUsers([{ name, user: { ...user, as } }]),
    contexts: [{ name, cluster: name, user: name }],
    currentContext: name,
  });
  const options: RequestOptions = signatureOptions();
  await config.applyToHTTPSOptions(options);
  // The library has no option for it.
  const agent = Object.assign(options.agent as Agent, { keepAlive: true });
  const getName = agent.getName.bind(agent);
  agent.getName = (each?: NumberedOptions) => `${getName(each)}:${each?.connection ?? 0}`;
  return { options, agent, expiresAt };
}

export const sameCredentials = ({ options: a }: Login, { options: b }: Login): boolean =>
  isDeepStrictEqual([a.headers, a.auth, a.cert], [b.headers, b.auth, b.cert]);

type NumberedOptions = RequestOptions & { readonly connection?: number };

/** Adds a connection's number to the request options. The agent keeps the sockets of each number apart. */
export const numberedOptions = ({ options }: Login, connection: number): NumberedOptions => ({
  ...options,
  connection,
});

const base64 = (text: string): string => Buffer.from(text).toString('base64');
