/** Writes X.509 certificates (RFC 5280). Node.js only reads them, and Windows has no `openssl`. */
import {
  createHash,
  randomBytes,
  sign,
  X509Certificate,
  type KeyPairKeyObjectResult,
} from 'node:crypto';

const DAY_MS = 86_400_000;

/** A common name and its P-256 keys. */
export interface Identity extends KeyPairKeyObjectResult {
  readonly commonName: string;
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
const ECDSA_WITH_SHA256 = sequence(oid('2a8648ce3d040302'));
const COMMON_NAME = oid('550403');
const SUBJECT_KEY_ID = oid('551d0e');
const KEY_USAGE = oid('551d0f');
const SUBJECT_ALT_NAME = oid('551d11');
const BASIC_CONSTRAINTS = oid('551d13');
const AUTHORITY_KEY_ID = oid('551d23');
const EXTENDED_KEY_USAGE = oid('551d25');
const SERVER_AUTH = oid('2b06010505070301');
const CLIENT_AUTH = oid('2b06010505070302');
const SIGNS_CERTIFICATES = bitString(2, Buffer.of(0x04));
const SIGNS_HANDSHAKES = bitString(7, Buffer.of(0x80));
const LOOPBACK_IP = der(0x87, Buffer.of(127, 0, 0, 1));
const LOCALHOST = der(0x82, Buffer.from('localhost'));

const extension = (id: Buffer, value: Buffer): Buffer => sequence(id, der(0x04, value));
const critical = (id: Buffer, value: Buffer): Buffer => sequence(id, TRUE, der(0x04, value));

const CA_EXTENSIONS = [
  critical(BASIC_CONSTRAINTS, sequence(TRUE)),
  critical(KEY_USAGE, SIGNS_CERTIFICATES),
];
const LEAF_EXTENSIONS = [
  critical(BASIC_CONSTRAINTS, sequence()),
  critical(KEY_USAGE, SIGNS_HANDSHAKES),
  extension(EXTENDED_KEY_USAGE, sequence(SERVER_AUTH, CLIENT_AUTH)),
  extension(SUBJECT_ALT_NAME, sequence(LOOPBACK_IP, LOCALHOST)),
];

const nameOf = ({ commonName }: Identity): Buffer =>
  sequence(der(0x31, sequence(COMMON_NAME, der(0x0c, Buffer.from(commonName)))));

const publicKeyOf = ({ publicKey }: Identity): Buffer =>
  publicKey.export({ type: 'spki', format: 'der' });
const keyIdOf = (identity: Identity): Buffer =>
  createHash('sha1').update(publicKeyOf(identity)).digest();

/**
 * The PEM text of a certificate that is valid for two days. A subject that is its own issuer becomes
 * a CA; any other is a server and a client for 127.0.0.1 and localhost.
 */
export function issueCertificate(subject: Identity, issuer: Identity): string {
  const now = Date.now();
  const extensions = sequence(
    ...(subject === issuer ? CA_EXTENSIONS : LEAF_EXTENSIONS),
    extension(SUBJECT_KEY_ID, der(0x04, keyIdOf(subject))),
    extension(AUTHORITY_KEY_ID, sequence(der(0x80, keyIdOf(issuer)))),
  );
  const signed = sequence(
    VERSION_3,
    // The first byte keeps the serial number positive.
    integer(1, ...randomBytes(8)),
    ECDSA_WITH_SHA256,
    nameOf(issuer),
    sequence(utcTime(now), utcTime(now + 2 * DAY_MS)),
    nameOf(subject),
    publicKeyOf(subject),
    der(0xa3, extensions),
  );
  const signature = bitString(0, sign('sha256', signed, issuer.privateKey));
  return new X509Certificate(sequence(signed, ECDSA_WITH_SHA256, signature)).toString();
}
