/** Turns a connection setting into a reader's configuration. */
import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import type { NoneLeft } from '#common/collections/noneLeft';
import { decodeText, toPlainUtf8, whyNotText } from '#common/files/decodedText';
import { plainMessage } from '#engine/notices/failureText';
import { EncryptionConfigError } from '#engine/kube/encryption/configFile';
import { Encryption } from '#engine/kube/encryption/encryption';
import { FailureError } from '#protocol/messages/errors';
import type { ConnectParams } from '#protocol/model';
import { badRequest } from '../editor/failures';
import type { ConnectionConfig } from '#engine/etcd/connect';
import type { TlsConfig } from '#engine/etcd/secureContext';
import type { TlsSetting } from '#protocol/settings';

type TlsFiles = { -readonly [K in keyof TlsConfig]: TlsConfig[K] };

export type ReadFile = (path: string, how: { signal: AbortSignal }) => Promise<Uint8Array>;

/**
 * Turns a connection's settings into the etcd client's configuration, and reads its TLS files. Throws
 * `FailureError`, or the signal's reason if it aborts.
 */
export async function readerConfig(
  { connection, password, passphrase }: ConnectParams,
  readFile: ReadFile,
  signal: AbortSignal,
): Promise<ConnectionConfig> {
  // The caller uses `name`, `root` and `encryptionConfig`.
  const { name, root, encryptionConfig, ...options } = connection;
  const { endpoints, tls, user, serializable = false, ...others } = options;
  others satisfies NoneLeft;

  if (endpoints.every((endpoint) => endpoint.trim() === '')) {
    throw badRequest('The connection has no endpoint, such as 127.0.0.1:2379.');
  }

  const readPem: Read = async (path) => toPlainUtf8(await readFile(path, { signal }));
  const files = tls === undefined ? undefined : await readTlsFiles(tls, readPem);
  if (files !== undefined && passphrase !== undefined) files.passphrase = passphrase;
  return {
    endpoints,
    serializable,
    ...(files === undefined ? {} : { tls: files }),
    ...(user && { auth: { username: user, password: password ?? '' } }),
  };
}

/** Reads the keys of encryption at rest. Throws `FailureError`, or the signal's reason if it aborts. */
export async function loadEncryptionFile(
  { encryptionConfig = '' }: { readonly encryptionConfig?: string | undefined },
  readFile: ReadFile,
  signal: AbortSignal,
): Promise<Encryption | undefined> {
  if (encryptionConfig === '') return undefined;

  const read: Read = (path) => readFile(path, { signal });
  const text = decodeText(await readSettingFile('encryptionConfig', encryptionConfig, read));
  const file = `The file "${plainMessage(encryptionConfig)}" of encryptionConfig`;
  const why = whyNotText(text);
  if (why !== undefined) throw badRequest(`${file} ${why}.`);

  try {
    return Encryption.parse(text);
  } catch (error) {
    if (!(error instanceof EncryptionConfigError)) throw error;

    throw badRequest(`${file} is refused, ${plainMessage(error.message)}.`);
  }
}

type Read = (path: string) => Promise<Uint8Array>;

async function readTlsFiles(tls: TlsSetting, read: Read): Promise<TlsFiles> {
  const { ca, cert, key, serverName, skipVerify = false, ...others } = tls;
  others satisfies NoneLeft;

  const files: TlsFiles = { skipVerify };
  if (serverName !== undefined) files.serverName = serverName;
  if (ca !== undefined) files.rootCertificate = await readSettingFile('tls.ca', ca, read);
  if (cert !== undefined) files.clientCertificate = await readSettingFile('tls.cert', cert, read);
  if (key !== undefined) files.clientKey = await readSettingFile('tls.key', key, read);
  return files;
}

const UNREADABLE_REASONS: ReadonlyMap<string, string> = new Map([
  ['ENOENT', 'there is no such file'],
  ['ENOTDIR', 'there is no such file'],
  ['EISDIR', 'it is a folder'],
  ['EACCES', 'this user may not read it'],
  ['ENAMETOOLONG', 'its name is too long'],
  ['NOT_A_FILE', 'it is not a regular file'],
  ['TOO_LARGE', 'it is larger than 1 MiB'],
]);

/** Puts the code of a Node.js file error or a `SmallFileError` into words. */
export const whyFileFails = (code: string): string =>
  UNREADABLE_REASONS.get(code) ?? `it is not readable (${code})`;

/** A file that a connection names cannot be used. */
export class ConnectionFileError extends FailureError {
  constructor(
    /** The connection's field, such as `tls.ca`. */
    readonly setting: string,
    sentence: string,
  ) {
    super({ code: 'badRequest', sentence });
  }
}

async function readSettingFile(
  name: string,
  configuredPath: string,
  read: Read,
): Promise<Uint8Array> {
  const path = /^~[/\\]/.test(configuredPath)
    ? join(homedir(), configuredPath.slice(2))
    : configuredPath;
  const displayPath = plainMessage(configuredPath);
  if (!isAbsolute(path)) {
    throw new ConnectionFileError(
      name,
      `The file "${displayPath}" of ${name} must be an absolute path, or start with ~/.`,
    );
  }

  const kind = name.startsWith('tls.') ? 'PEM file' : 'file';
  try {
    return await read(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (typeof code !== 'string') throw error;

    const why = whyFileFails(code);
    throw new ConnectionFileError(
      name,
      `The file "${displayPath}" of ${name} cannot be read: ${why}; choose a readable ${kind}.`,
    );
  }
}
