/** Reads the errors of OpenSSL, which Node.js uses, and of BoringSSL, which desktop VS Code uses. */
import { errorText, type TlsFault } from './errors';

/** The reason in `…error:code:library:function:reason…`, in lower case. Undefined for other errors. */
export function tlsReason(error: unknown): string | undefined {
  const reason = /\berror:[\da-f]{8}:[^:]*:[^:]*:([^:\n]+)/i.exec(errorText(error))?.[1];
  return reason?.toLowerCase().replaceAll('_', ' ');
}

const TLS_FAULTS: readonly (readonly [RegExp, TlsFault])[] = [
  [/altnames/i, 'wrongServerName'],
  // BoringSSL also fails here for IP name constraints, and a self-signed certificate without `keyCertSign`.
  [/self[- ]signed|unable to (?:get|verify)|issuer certificate/i, 'untrustedServer'],
  // OpenSSL takes any CA with the issuer's name if the certificate has no key identifier.
  [/certificate signature failure/i, 'untrustedServer'],
  [/certificate key too weak/i, 'weakServerKey'],
  [/certificate required|alert .*(?:certificate|unknown ca|access denied)/i, 'clientCertificate'],
  [/handshake failure/i, 'handshakeRefused'],
  // BoringSSL refuses a P-521 key with TLS 1.2, and a key usage without `digitalSignature`.
  [/bad ecc cert|key usage bit incorrect/i, 'unsupportedServer'],
  [/wrong version number|packet length too long|record layer|http request|EPROTO/i, 'plainPort'],
  [/before secure TLS/i, 'closedInHandshake'],
];

/** Classifies a result of `tlsReason`, or a message of Node.js. */
export const tlsFault = (reason: string): TlsFault | undefined =>
  TLS_FAULTS.find(([pattern]) => pattern.test(reason))?.[1];

/** Classifies an error of Node.js, in the words of either library. */
export const tlsFaultOf = (error: unknown): TlsFault | undefined =>
  tlsFault(tlsReason(error) ?? errorText(error));

export const CHECK_SERVER_KEY =
  "check the server's ciphers, and that its certificate has an RSA, P-256 or P-384 key with the usage digitalSignature";

export const REPLACE_WEAK_KEY =
  'a key of the server or its CA is too weak. Replace it: an RSA key needs 2,048 bits';
