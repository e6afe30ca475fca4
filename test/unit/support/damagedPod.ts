import { encodeEnvelope, encodeObjectMeta } from '#test/objects/encode';

/** `spec.containers[0].livenessProbe.tcpSocket.port`, of a type that does not exist. */
const IMPOSSIBLE_PORT = Buffer.from('120c120a52080a061a040a020805', 'hex');

/** The Pod shop/torn. It is valid protobuf, so its damage shows only when it is printed. */
export function damagedPod(): Uint8Array {
  const meta = encodeObjectMeta({ name: 'torn', namespace: 'shop' });
  return encodeEnvelope('v1', 'Pod', Uint8Array.of(0x0a, meta.length, ...meta, ...IMPOSSIBLE_PORT));
}
