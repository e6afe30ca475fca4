/**
 * The cluster and user of a context. Like kubectl, we ignore an unknown field of a context or cluster.
 * One of a user or its plugin may change who we are, so it leaves the context to kubectl.
 */
import { dirname, isAbsolute, resolve, sep } from 'node:path';
import * as v from 'valibot';
import { readSmallFile } from '#common/files/smallFile';
import { cellText } from '#common/text/escape';
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import { textAt } from '#engine/lists/targets/jsonFields';
import { environmentProxy } from './environmentProxy';
import { NeedsKubectlError } from './errors';
import type { Entry, Kubeconfig } from './kubeconfig';
import { AvoidableKubectlError } from './kubectlFallback';
import type { ProgramEnvironment } from '#common/process/searchPath';

const text = v.nullish(v.string(), '');
const flag = v.nullish(v.boolean(), false);
const texts = v.nullish(v.array(v.string()), []);
const extensions = v.nullish(v.array(v.object({ name: text, extension: v.unknown() })), []);

const ContextFields = v.object({ cluster: text, user: text, namespace: text, extensions });

const ClusterFields = v.object({
  server: v.pipe(v.string(), v.regex(/^https?:\/\/[^@?#]+$/), v.url()),
  'certificate-authority': text,
  'certificate-authority-data': text,
  'insecure-skip-tls-verify': flag,
  'tls-server-name': text,
  'proxy-url': text,
  'disable-compression': flag,
  extensions,
});

/** Also fits a cluster that only kubectl can read. */
const IdentityFields = v.object({
  ...v.omit(ClusterFields, ['disable-compression', 'extensions']).entries,
  server: text,
});

const PluginFields = v.strictObject({
  apiVersion: v.picklist([
    'client.authentication.k8s.io/v1',
    'client.authentication.k8s.io/v1beta1',
  ]),
  command: v.string(),
  args: texts,
  env: v.nullish(v.array(v.object({ name: v.string(), value: text })), []),
  installHint: text,
  provideClusterInfo: flag,
  interactiveMode: v.nullish(v.picklist(['Never', 'IfAvailable', 'Always']), 'IfAvailable'),
});

/** Without `auth-provider`, whose renewed tokens must be written back to the kubeconfig. */
const UserFields = v.strictObject({
  'client-certificate': text,
  'client-certificate-data': text,
  'client-key': text,
  'client-key-data': text,
  token: text,
  tokenFile: text,
  username: text,
  password: text,
  as: text,
  'as-uid': text,
  'as-groups': texts,
  'as-user-extra': v.nullish(v.record(v.string(), texts), {}),
  exec: v.nullish(PluginFields),
  extensions,
});

const Impersonation = v.object(
  v.pick(UserFields, ['as', 'as-uid', 'as-groups', 'as-user-extra']).entries,
);

const CREDENTIAL_FILES = ['tokenFile', 'client-certificate', 'client-key'];

export type ClusterSettings = v.InferOutput<typeof ClusterFields>;
export type PluginSettings = v.InferOutput<typeof PluginFields>;
export type UserSettings = v.InferOutput<typeof UserFields>;

/** All paths are absolute. */
export interface ContextSettings {
  readonly name: string;
  readonly cluster: ClusterSettings;
  /** From the cluster or the environment; empty for none. May hold a password. */
  readonly proxyUrl: string;
  /** Has `exec` only if the plugin must run. */
  readonly user: UserSettings;
  readonly isOfPod: boolean;
}

/** Reads a context's cluster, user and proxy from the kubeconfig, but trusts `authority`. Throws `NeedsKubectlError`. */
export function contextSettings(
  config: Kubeconfig,
  name: string,
  env: ProgramEnvironment,
  authority = '',
): ContextSettings {
  const context = parseEntry(ContextFields, config.contexts.get(name), `context ${name}`).fields;
  const { fields, folder } = parseEntry(
    ClusterFields,
    config.clusters.get(context.cluster),
    `cluster ${context.cluster}`,
  );

  // The pinned authority replaces the one that the kubeconfig names now.
  const ca = authority ? '' : inFolder(folder, fields['certificate-authority']);
  const cluster = { ...fields, 'certificate-authority': ca };
  if (authority) cluster['certificate-authority-data'] = btoa(authority);
  const proxyUrl = findProxy(cluster, env);
  const user = userSettings(config, context.user);

  // Like kubectl, send no credentials in plain text.
  const isPlain = cluster.server.startsWith('http:');
  const sent = isPlain ? v.parse(UserFields, v.parse(Impersonation, user)) : user;
  return { name, cluster, proxyUrl, user: sent, isOfPod: config.isOfPod === true };
}

/** Empty if the context sets none. Undefined if the kubeconfig lacks the context. */
export function contextNamespace(config: Kubeconfig, name: string): string | undefined {
  const result = v.safeParse(v.object({ namespace: text }), config.contexts.get(name)?.fields);
  return result.success ? result.output.namespace : undefined;
}

export interface ContextIdentity {
  /** The address, proxy and TLS settings. */
  readonly cluster: object;
  /** In PEM. Empty if there is none, and undefined if its file is missing or empty. */
  readonly authority: string | undefined;
  readonly user: { readonly name: string; readonly path: string };
  /** The files that define the context, its cluster and its user. */
  readonly paths: readonly string[];
  /** The user's settings and the content of their files. Undefined if any is missing. */
  readonly credentials: string | undefined;
}

/** Reads whose credentials a context sends, and who gets them. Undefined if it has no cluster. */
export async function contextIdentity(
  { contexts, clusters, users }: Kubeconfig,
  name: string,
  signal: AbortSignal,
): Promise<ContextIdentity | undefined> {
  const context = contexts.get(name);
  const names = v.safeParse(v.object({ cluster: text, user: text }), context?.fields);
  if (context === undefined || !names.success) return undefined;

  const entry = clusters.get(names.output.cluster);
  const parsed = v.safeParse(IdentityFields, entry?.fields);
  if (entry === undefined || !parsed.success) return undefined;

  const {
    'certificate-authority': ca,
    'certificate-authority-data': data,
    ...cluster
  } = parsed.output;
  const read = async (from: string, file: string): Promise<string | undefined> => {
    const bytes = await readSmallFile(inFolder(dirname(from), file), { signal }).catch(() => '');
    signal.throwIfAborted();
    return Buffer.from(bytes).toString('latin1') || undefined;
  };

  const { fields, path = context.path } = users.get(names.output.user) ?? {};
  const files = CREDENTIAL_FILES.map((key) => textAt(fields as JsonValue, key)).filter(Boolean);

  // kubectl sorts the fields and adds their defaults whenever it writes the file, so we do so too.
  const user = v.is(UserFields, fields)
    ? { ...v.parse(UserFields, fields), extensions: [] }
    : fields;
  const plugin = pluginPath(dirname(path), textAt(fields as JsonValue, 'exec', 'command'));
  const contents = await Promise.all(files.map((file) => read(path, file)));
  const stored = [user, plugin, ...contents];
  return {
    cluster: { ...cluster, server: cluster.server.replace(/\/$/, '') },
    // Read the content: a cluster that is made again writes its new CA to the same path.
    authority: ca ? await read(entry.path, ca) : Buffer.from(data, 'base64').toString('latin1'),
    user: { name: names.output.user, path },
    paths: [context.path, entry.path, path],
    credentials: stored.includes(undefined) ? undefined : JSON.stringify(stored),
  };
}

/** Reads a user's settings, with absolute paths. Drops the plugin if the user has other credentials. */
function userSettings({ users }: Kubeconfig, name: string): UserSettings {
  if (name === '') return v.parse(UserFields, {});

  const { fields: user, folder } = parseEntry(UserFields, users.get(name), `user ${name}`);
  const { exec, token, tokenFile, username } = user;
  const details = [user['as-uid'], ...user['as-groups'], ...Object.keys(user['as-user-extra'])];

  // kubectl refuses this, and a proxy might ignore it and act as the real user.
  if (user.as === '' && details.some(Boolean)) {
    throw new NeedsKubectlError(`user ${cellText(name)} impersonates, but has no field "as"`);
  }

  const certificate = user['client-certificate'] + user['client-certificate-data'];
  const hasOtherCredentials = [token, tokenFile, username, certificate].some((set) => set !== '');
  const needsPlugin = exec && !hasOtherCredentials;
  return {
    ...user,
    'client-certificate': inFolder(folder, user['client-certificate']),
    'client-key': inFolder(folder, user['client-key']),
    tokenFile: inFolder(folder, tokenFile),
    exec: needsPlugin ? { ...exec, command: pluginPath(folder, exec.command) } : undefined,
  };
}

const inFolder = (folder: string, path: string): string =>
  path === '' || isAbsolute(path) ? path : resolve(folder, path);

/** Resolves a credential plugin's command against the kubeconfig's folder. A bare name is looked up in PATH. */
const pluginPath = (folder: string, command: string): string =>
  command.includes(sep) ? inFolder(folder, command) : command;

/**
 * Parses a context, cluster or user. Throws `NeedsKubectlError` if we cannot read it, with a
 * remedy if we know one.
 */
function parseEntry<Schema extends v.GenericSchema>(
  schema: Schema,
  entry: Entry | undefined,
  what: string,
): { fields: v.InferOutput<Schema>; folder: string } {
  if (entry === undefined) throw new NeedsKubectlError(`the kubeconfig has no ${cellText(what)}`);

  // A merge key is no unknown field: it may bring in an authority or a proxy.
  if (v.is(v.object({ '<<': v.nonNullish(v.unknown()) }), entry.fields)) {
    const message = cellText(`only kubectl can read the merge key << of ${what}`);
    throw new AvoidableKubectlError(message, 'write out the fields that it merges');
  }

  const result = v.safeParse(schema, entry.fields);
  if (result.success) return { fields: result.output, folder: dirname(entry.path) };

  const [issue] = result.issues;
  const field = v.getDotPath(issue) ?? 'settings';
  const message = cellText(`only kubectl can read the ${field} of ${what}`);
  if (field === 'auth-provider') {
    throw new AvoidableKubectlError(message, 'replace it with a credential plugin (exec)');
  }

  const isUnknownField = issue.expected === 'never';
  if (!isUnknownField) throw new NeedsKubectlError(message);

  throw new AvoidableKubectlError(message, 'remove that field, if kubectl ignores it');
}

/**
 * The URL of the cluster's proxy, or empty. Throws `NeedsKubectlError` for one that we cannot use: our
 * agent would tunnel plain HTTP, which most proxies refuse.
 */
function findProxy(cluster: ClusterSettings, env: ProgramEnvironment): string {
  const server = new URL(cluster.server);
  const proxy = cluster['proxy-url'] || environmentProxy(server, env);
  const known = server.protocol === 'https:' ? /^(?:https?|socks5h?):\/\// : /^socks5h?:\/\//;
  if (proxy === '' || (known.test(proxy) && URL.canParse(proxy))) return proxy;

  throw new AvoidableKubectlError(
    'only kubectl can use the proxy of this context',
    'use a socks5:// proxy, or an http:// proxy with an https:// server',
  );
}
