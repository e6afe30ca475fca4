import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';

/** A length-delimited field: a message or a string. */
export function messageField(number: number, bytes: Uint8Array): Uint8Array {
  return new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(bytes).finish();
}

/** A varint field: an integer or a boolean. */
export function varintField(number: number, value: number): Uint8Array {
  return new BinaryWriter().tag(number, WireType.Varint).uint32(value).finish();
}
