import type { WireKeyValue } from '#engine/etcd/rpc/messages';

/** Copies a key-value into a plain object, however it was decoded. */
export function plainKeyValue(kv: WireKeyValue): WireKeyValue {
  const { createRevision, modRevision, version, lease } = kv;
  const [key, value] = [Uint8Array.from(kv.key), Uint8Array.from(kv.value)];
  return { key, value, createRevision, modRevision, version, lease };
}
