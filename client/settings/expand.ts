/** Expands variables and relative paths in connection settings. */
import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';
import type { NoneLeft } from '#common/collections/noneLeft';
import { plainText } from '#common/text/escape';
import type { ConnectionSetting } from '#protocol/settings';
import { refused } from '../common/failure';

export interface Surroundings {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Folder that relative paths start from; absent without a local workspace. */
  readonly folder?: string;
}

/**
 * Replaces `${env:NAME}` with environment variables, and makes the paths of files absolute. Throws
 * `FailureError` when a variable is not set, when one brings a user or password into an endpoint, and when a
 * relative path has nothing to start from.
 */
export function expandConnection(
  connection: ConnectionSetting,
  around: Surroundings,
): ConnectionSetting {
  // `name`, `serializable` and `skipVerify` stay as they are.
  const { name, endpoints, tls, user, root, encryptionConfig, serializable, ...others } =
    connection;
  const { ca, cert, key, serverName, skipVerify, ...otherTls } = tls ?? {};
  others satisfies NoneLeft;
  otherTls satisfies NoneLeft;

  const text = (value: string): string => expandEnv(value, around.env);
  const path = (value: string): string => absolute(text(value), around.folder);
  return {
    ...connection,
    endpoints: requireNoCredentials(endpoints.map(text)),
    ...(root !== undefined && { root: text(root) }),
    ...(user !== undefined && { user: text(user) }),
    ...(encryptionConfig !== undefined && { encryptionConfig: path(encryptionConfig) }),
    ...(tls && {
      tls: {
        ...tls,
        ...(ca !== undefined && { ca: path(ca) }),
        ...(cert !== undefined && { cert: path(cert) }),
        ...(key !== undefined && { key: path(key) }),
        ...(serverName !== undefined && { serverName: text(serverName) }),
      },
    }),
  };
}

/** Returns the endpoints, or throws if an expanded variable has added a user or password to one. */
function requireNoCredentials(endpoints: readonly string[]): readonly string[] {
  if (!endpoints.some((endpoint) => endpoint.includes('@'))) return endpoints;

  throw refused(
    'An endpoint in etcdList.connections gets a user or password from an environment variable. Remove them from the variable and set "user"; VS Code asks for the password.',
  );
}

function expandEnv(value: string, env: Surroundings['env']): string {
  return value.replace(/\$\{env:([^}]*)\}/g, (_, name: string) => {
    const found = env[name];
    if (found !== undefined) return found;

    throw refused(
      `The environment variable ${plainText(name)} in etcdList.connections is not set. Set it and restart VS Code, or write the value in the settings.`,
    );
  });
}

function absolute(path: string, folder: string | undefined): string {
  if (/^~[/\\]/.test(path)) return join(homedir(), path.slice(2));
  if (isAbsolute(path)) return path;
  if (folder !== undefined) return resolve(folder, path);

  throw refused(
    `The path "${plainText(path)}" in etcdList.connections is relative and no folder is open: use an absolute path.`,
  );
}
