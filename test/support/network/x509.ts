/** Writes X.509 certificates (RFC 5280). Node.js only reads them, and Windows has no `openssl`. */
import { createHash, randomBytes, sign, X509Certificate, type KeyObject } from 'node:crypto';
import { isIPv4 } from 'node:net';

const DAY_MS = 86_400_000;

export interface KeyPair {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

/** A common name and its keys. An issuer's keys must be on an elliptic curve, such as P-256. */
export interface Identity extends KeyPair {
  readonly commonName: string;
}

/** How a certificate differs from the usual one. Some of these make it faulty. */
export interface CertificateOptions {
  /** By default, only a subject that is its own issuer is a CA. */
  readonly isCa?: boolean;
  /** DNS names, IPv4 addresses and `::1`. By default, a CA has none. */
  readonly names?: readonly string[];
  /** A CA may sign only for names in this domain. */
  readonly permittedDomain?: string;
  readonly isExpired?: boolean;
  readonly startsTomorrow?: boolean;
  readonly isOnlyForClients?: boolean;
  readonly hasKeyIds?: boolean;
  readonly hash?: keyof typeof ECDSA_WITH;
}

/** One DER value of less than 64 KiB. */
function der(tag: number, ...parts: Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const longForm = length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...(length < 0x80 ? [length] : longForm)]), content]);
}

const sequence = (...parts: Uint8Array[]): Buffer => der(0x30, ...parts);
const oid = (hex: string): Buffer => der(0x06, Buffer.from(hex, 'hex'));
const integer = (...bytes: number[]): Buffer => der(0x02, Buffer.from(bytes));
const bitString = (unusedBits: number, bits: Uint8Array): Buffer =>
  der(0x03, Buffer.of(unusedBits), bits);
/** RFC 5280 asks for this form, with two digits for the year, until 2049. */
const utcTime = (ms: number): Buffer =>
  der(0x17, Buffer.from(new Date(ms).toISOString().replace(/^\d\d|[-:T]|\.\d+/g, '')));

const TRUE = der(0x01, Buffer.of(0xff));
const VERSION_3 = der(0xa0, integer(2));
const ECDSA_WITH = {
  sha1: sequence(oid('2a8648ce3d0401')),
  sha256: sequence(oid('2a8648ce3d040302')),
};
const COMMON_NAME = oid('550403');
const SUBJECT_KEY_ID = oid('551d0e');
const KEY_USAGE = oid('551d0f');
const SUBJECT_ALT_NAME = oid('551d11');
const BASIC_CONSTRAINTS = oid('551d13');
const NAME_CONSTRAINTS = oid('551d1e');
const AUTHORITY_KEY_ID = oid('551d23');
const EXTENDED_KEY_USAGE = oid('551d25');
const SERVER_AUTH = oid('2b06010505070301');
const CLIENT_AUTH = oid('2b06010505070302');
const SIGNS_CERTIFICATES = bitString(2, Buffer.of(0x04));
const SIGNS_HANDSHAKES = bitString(7, Buffer.of(0x80));
const LOOPBACK_NAMES = ['127.0.0.1', 'localhost'];

const extension = (id: Buffer, value: Buffer): Buffer => sequence(id, der(0x04, value));
const critical = (id: Buffer, value: Buffer): Buffer => sequence(id, TRUE, der(0x04, value));

function generalName(name: string): Buffer {
  if (name === '::1') return der(0x87, Buffer.alloc(15), Buffer.of(1));
  if (isIPv4(name)) return der(0x87, Buffer.from(name.split('.').map(Number)));
  return der(0x82, Buffer.from(name));
}

const nameOf = ({ commonName }: Identity): Buffer =>
  sequence(der(0x31, sequence(COMMON_NAME, der(0x0c, Buffer.from(commonName)))));

const publicKeyOf = ({ publicKey }: Identity): Buffer =>
  publicKey.export({ type: 'spki', format: 'der' });
const keyIdOf = (identity: Identity): Buffer =>
  createHash('sha1').update(publicKeyOf(identity)).digest();

function listExtensions(
  subject: Identity,
  issuer: Identity,
  options: CertificateOptions,
): Buffer[] {
  const { isCa = subject === issuer, permittedDomain, hasKeyIds = true } = options;
  const { names = isCa ? [] : LOOPBACK_NAMES } = options;
  const extensions = [
    critical(BASIC_CONSTRAINTS, isCa ? sequence(TRUE) : sequence()),
    critical(KEY_USAGE, isCa ? SIGNS_CERTIFICATES : SIGNS_HANDSHAKES),
  ];
  if (!isCa) {
    const purposes = options.isOnlyForClients ? [CLIENT_AUTH] : [SERVER_AUTH, CLIENT_AUTH];
    extensions.push(extension(EXTENDED_KEY_USAGE, sequence(...purposes)));
  }
  if (names.length > 0) {
    extensions.push(extension(SUBJECT_ALT_NAME, sequence(...names.map(generalName))));
  }
  if (permittedDomain !== undefined) {
    const permitted = der(0xa0, sequence(generalName(permittedDomain)));
    extensions.push(critical(NAME_CONSTRAINTS, sequence(permitted)));
  }
  if (hasKeyIds) {
    extensions.push(
      extension(SUBJECT_KEY_ID, der(0x04, keyIdOf(subject))),
      extension(AUTHORITY_KEY_ID, sequence(der(0x80, keyIdOf(issuer)))),
    );
  }
  return extensions;
}

/**
 * The PEM text of a certificate that is valid for two days. Without options, a subject that is its own
 * issuer becomes a CA; any other is a server and a client for 127.0.0.1 and localhost.
 */
export function issueCertificate(
  subject: Identity,
  issuer: Identity,
  options: CertificateOptions = {},
): string {
  const { hash = 'sha256' } = options;
  let start = Date.now();
  if (options.isExpired) start -= 3 * DAY_MS;
  if (options.startsTomorrow) start += DAY_MS;
  const signed = sequence(
    VERSION_3,
    // The first byte keeps the serial number positive.
    integer(1, ...randomBytes(8)),
    ECDSA_WITH[hash],
    nameOf(issuer),
    sequence(utcTime(start), utcTime(start + 2 * DAY_MS)),
    nameOf(subject),
    publicKeyOf(subject),
    der(0xa3, sequence(...listExtensions(subject, issuer, options))),
  );
  const signature = bitString(0, sign(hash, signed, issuer.privateKey));
  return new X509Certificate(sequence(signed, ECDSA_WITH[hash], signature)).toString();
}
