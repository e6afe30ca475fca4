/** The authorities and certificates that several set-ups share, and a way to issue more. */
import { generateKeyPairSync } from 'node:crypto';
import {
  issueCertificate,
  type CertificateOptions,
  type Identity,
  type KeyPair,
} from '#test/network/x509';

/** Clients send this name to a proxy, unlike `localhost`. It can still mean only this machine. */
export const SERVER_NAME = 'api.company.localhost';

export interface Certificate extends Identity {
  readonly pem: string;
  readonly keyPem: string;
}

interface Options extends CertificateOptions {
  /** By default, new P-256 keys. */
  readonly keys?: KeyPair;
}

export const ecKeys = (namedCurve = 'P-256'): KeyPair => generateKeyPairSync('ec', { namedCurve });
export const rsaKeys = (modulusLength: number): KeyPair =>
  generateKeyPairSync('rsa', { modulusLength });
export const ed25519Keys = (): KeyPair => generateKeyPairSync('ed25519');

/** The forms in which kubeadm writes keys. It has none for other types. */
const KEY_FORMS: Partial<Record<string, 'pkcs1' | 'sec1'>> = { rsa: 'pkcs1', ec: 'sec1' };

/** Without an issuer, the certificate signs itself. */
function issue(commonName: string, issuer: Identity | undefined, options: Options): Certificate {
  const { publicKey, privateKey } = options.keys ?? ecKeys();
  const subject = { commonName, publicKey, privateKey };
  const type = KEY_FORMS[privateKey.asymmetricKeyType ?? ''] ?? 'pkcs8';
  return {
    ...subject,
    pem: issueCertificate(subject, issuer ?? subject, options),
    keyPem: privateKey.export({ format: 'pem', type }),
  };
}

export const authority = (name: string, issuer?: Identity, options?: Options): Certificate =>
  issue(name, issuer, { isCa: true, ...options });

export const serverCertificate = (issuer?: Identity, options?: Options): Certificate =>
  issue(SERVER_NAME, issuer, { isCa: false, names: ['127.0.0.1', '::1', SERVER_NAME], ...options });

export const userCertificate = (name: string, issuer: Identity, options?: Options): Certificate =>
  issue(name, issuer, { names: [], isOnlyForClients: true, ...options });

export const bundle = (certificates: readonly Certificate[]): string =>
  certificates.map(({ pem }) => pem).join('');

export const root = authority('Company Root');
export const intermediate = authority('Company Servers', root);
/** Has signed nothing. */
export const stranger = authority('Another Company');
/** The server accepts the users that this one has signed. */
export const userAuthority = authority('Company Staff');

export const signedByRoot = serverCertificate(root);
export const signedByIntermediate = serverCertificate(intermediate);
