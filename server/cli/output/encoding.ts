/** Names the encoding of a stored value that is not a Kubernetes object. */
import { cellText } from '#common/text/escape';
import { detectEncoding } from '#engine/kube/decode/encoding';

/** Names an encrypted or CBOR value; empty for anything else. Safe to print. */
export function foreignEncoding(value: Uint8Array): string {
  const encoding = detectEncoding(value);
  if (encoding.kind === 'cbor') return 'CBOR';
  if (encoding.kind !== 'encrypted') return '';
  return `encrypted by ${cellText(encoding.provider)}, key ${cellText(JSON.stringify(encoding.keyName))}`;
}
