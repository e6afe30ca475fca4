/**
 * Finds the end of a key's name in `NAME:CIPHERTEXT`. Upstream allows colons in the name, except for
 * KMS v2, and never parses it: it tries each configured name. The ciphertext may start with a colon too.
 */
import { latin1 } from '../../common/bytes';

const AES_BLOCK = 16;
/** Longer names are cut at an earlier colon. */
const MAX_NAME_BYTES = 256;
/** k3s and RKE2 end a name with the time of the rotation. */
const ENDS_WITH_TIME = /^[^:]*T\d\d:\d\d:\d\d(?:Z|[+-]\d\d:\d\d)(?=:)/;

/** The length of the name that starts `rest`, and that is at least `shortest` bytes long. */
export function keyNameLength(rest: Uint8Array, shortest: number, scheme: string): number {
  if (scheme === 'kms:v2') return shortest;
  const ends = [shortest];
  for (let at = shortest + 1; at < MAX_NAME_BYTES && isPrintable(rest[at]); at++) {
    if (rest[at] === 0x3a) ends.push(at);
  }
  if (ends.length === 1) return shortest;
  const exact = ends.findLast((end) => isCiphertext(rest.subarray(end + 1), scheme));
  return (
    exact ?? ENDS_WITH_TIME.exec(latin1(rest.subarray(0, MAX_NAME_BYTES)))?.[0].length ?? shortest
  );
}

const isPrintable = (byte = 0): boolean => byte >= 0x20 && byte < 0x7f;

/** Always false for `aesgcm` and `secretbox`, whose ciphertext may be any bytes. */
function isCiphertext(bytes: Uint8Array, scheme: string): boolean {
  if (scheme === 'aescbc:v1') return bytes.length % AES_BLOCK === 0;
  // KMS v1 starts with the length of its encrypted key, which is small, in two bytes.
  return scheme === 'kms:v1' && (bytes[0] ?? 0xff) < 0x20;
}

/** Whether a word and a colon follow the name. By chance, that holds for 1 in 750 values. */
export function nameMayContinue(value: Uint8Array, provider: string, keyName: string): boolean {
  if (provider !== 'aesgcm' && provider !== 'secretbox') return false;
  const start = Buffer.byteLength(`k8s:enc:${provider}:v1:${keyName}:`);
  return /^[\w.+-]+:/.test(latin1(value.subarray(start, start + MAX_NAME_BYTES)));
}
