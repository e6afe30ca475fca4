/** Certificates and keys as Node.js takes them. Does not load gRPC. */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { PeerCertificate, SecureContext } from 'node:tls';
import { isUnmarkedUtf16, UNMARKED_UTF16 } from '#common/files/decodedText';
import type { NoneLeft } from '#common/collections/noneLeft';
import { ConnectionConfigError } from './configError';
import { errorText } from './errors';
import { tlsReason } from './tlsErrors';
import { trustingContext } from './trust';

/** Certificates and keys are PEM. */
export interface TlsConfig {
  /** Authorities to trust; absent trusts the roots of Node.js and of the system. */
  readonly rootCertificate?: Uint8Array;
  /** Client certificate and key; both or neither. */
  readonly clientCertificate?: Uint8Array;
  readonly clientKey?: Uint8Array;
  /** Decrypts the client key. */
  readonly passphrase?: string;
  /** Name the server's certificate must carry, in place of the endpoint's host. */
  readonly serverName?: string;
  /** True accepts any server certificate: no protection against an impostor. */
  readonly skipVerify?: boolean;
}

/** Loads the TLS certificates and key. Throws a `ConnectionConfigError` that names the faulty part, never a secret. */
export function secureContext(tls: TlsConfig): SecureContext {
  // `serverName` is no part of a context: `connect` and the diagnosis give it to each socket.
  const { serverName, ...options } = tls;
  const { rootCertificate, clientCertificate, clientKey, passphrase, skipVerify, ...others } =
    options;
  others satisfies NoneLeft;

  if ((clientCertificate === undefined) !== (clientKey === undefined)) {
    throw new ConnectionConfigError(
      'A client certificate and its key belong together: give both or neither.',
    );
  }

  const ca = rootCertificate && pem(rootCertificate, 'ca');
  const cert = clientCertificate && pem(clientCertificate, 'cert');
  const key = clientKey && decryptedKey(clientKey, passphrase);
  try {
    const context = trustingContext(
      { authority: ca, skipsVerification: skipVerify },
      { cert, key },
    );

    // OpenSSL accepts a key of another type than the certificate's, and then sends no certificate.
    if (!cert || !key || new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))) {
      return context;
    }
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ERR_OSSL_X509_KEY_VALUES_MISMATCH') throw unusable(error);
  }

  throw new ConnectionConfigError(
    'The client key does not belong to the client certificate.',
    undefined,
    'key',
  );
}

/** The client certificate's common name, which is etcd's user without a login. Of several, Go takes the last. */
export function commonName(tls: TlsConfig | undefined): string | undefined {
  if (tls?.clientCertificate === undefined) return undefined;

  // Node.js leaves out an empty subject.
  const certificate = new X509Certificate(tls.clientCertificate);
  const { subject } = certificate.toLegacyObject() as Partial<PeerCertificate>;
  return [subject?.CN].flat().at(-1);
}

function unusable(error: unknown): ConnectionConfigError {
  const reason = tlsReason(error) ?? errorText(error);
  if (reason === 'ee key too small') {
    const message = 'The client key is too weak: an RSA key needs 2,048 bits.';
    return new ConnectionConfigError(message, error, 'key');
  }

  return new ConnectionConfigError(`The certificates cannot be used: ${reason}.`, error);
}

const certificates = { ca: 'root certificate', cert: 'client certificate' } as const;

function pem(bytes: Uint8Array, part: keyof typeof certificates): Buffer {
  const text = Buffer.from(bytes);

  // Node ignores a root certificate it cannot read, and would then say that the server is untrusted.
  if (!text.includes('-----BEGIN CERTIFICATE-----')) {
    const why = isUnmarkedUtf16(text.toString()) ? UNMARKED_UTF16 : 'is not a PEM certificate';
    throw new ConnectionConfigError(`The ${certificates[part]} ${why}.`, undefined, part);
  }

  return text;
}

function decryptedKey(key: Uint8Array, passphrase: string | undefined): string {
  try {
    const decrypted = createPrivateKey({
      key: Buffer.from(key),
      format: 'pem',
      ...(passphrase !== undefined && { passphrase }),
    });
    return decrypted.export({ type: 'pkcs8', format: 'pem' }).toString();
  } catch (error) {
    throw keyProblem(error, key, passphrase);
  }
}

/** Builds the error for a client key that cannot be loaded. */
function keyProblem(
  error: unknown,
  key: Uint8Array,
  passphrase: string | undefined,
): ConnectionConfigError {
  // The error for a missing or wrong passphrase has many texts, so we go by the file.
  const encrypted = Buffer.from(key).includes('ENCRYPTED');
  if (encrypted && passphrase === undefined) {
    return new ConnectionConfigError(
      'The client key is encrypted and needs its passphrase.',
      error,
      'passphrase',
    );
  }

  if (encrypted) {
    return new ConnectionConfigError(
      'The passphrase does not open the client key.',
      error,
      'passphrase',
    );
  }

  if (isUnmarkedUtf16(Buffer.from(key).toString())) {
    return new ConnectionConfigError(`The client key ${UNMARKED_UTF16}.`, error, 'key');
  }

  return new ConnectionConfigError(
    `The client key cannot be read: it is damaged, or not a supported PEM key (${tlsReason(error) ?? errorText(error)}).`,
    error,
    'key',
  );
}
