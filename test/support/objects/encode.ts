/** Stored protobuf values for tests. */
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { writeEnvelope, writeObjectMeta, type MetaInput } from '#engine/kube/encode';

export function encodeEnvelope(apiVersion: string, kind: string, raw: Uint8Array): Uint8Array {
  const writer = new BinaryWriter();
  writeEnvelope(writer, apiVersion, kind, () => writer.raw(raw));
  return writer.finish();
}

export function encodeObjectMeta(meta: MetaInput): Uint8Array {
  const writer = new BinaryWriter();
  writeObjectMeta(writer, meta);
  return writer.finish();
}
