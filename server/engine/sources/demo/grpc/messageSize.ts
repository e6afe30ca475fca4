/** The encoded size of a range reply, without encoding it: values are large and would be copied. */
import { sum } from '#common/collections/sum';
import type { WireKeyValue, RangeResponse, ResponseHeader } from '#engine/etcd/rpc/messages';

/** Smaller numbers are exact as doubles, which are much faster. */
const exact = 2n ** 53n;

/** Bytes of a varint; negative numbers take ten. */
export function varintSize(value: bigint): number {
  if (value < 0n) return 10;
  if (value < exact) return smallVarintSize(Number(value));
  return Math.ceil(value.toString(2).length / 7);
}

function smallVarintSize(value: number): number {
  let size = 1;
  for (let limit = 0x80; value >= limit; limit *= 0x80) size++;
  return size;
}

/** Bytes of an integer field. Every field here has a number below 16, hence a tag of one byte. */
export function integerFieldSize(value: bigint): number {
  return value === 0n ? 0 : 1 + varintSize(value);
}

/** Bytes of a field with `length` bytes of content, including its tag and length. */
export function lengthDelimitedSize(length: number): number {
  return 1 + smallVarintSize(length) + length;
}

function bytesFieldSize(bytes: Uint8Array): number {
  return bytes.length === 0 ? 0 : lengthDelimitedSize(bytes.length);
}

/** Bytes of the message, without its own tag and length. */
export function keyValueSize(kv: WireKeyValue): number {
  return (
    bytesFieldSize(kv.key) +
    integerFieldSize(kv.createRevision) +
    integerFieldSize(kv.modRevision) +
    integerFieldSize(kv.version) +
    bytesFieldSize(kv.value) +
    integerFieldSize(kv.lease)
  );
}

function headerSize({ clusterId, memberId, revision, raftTerm }: ResponseHeader): number {
  return sum([clusterId, memberId, revision, raftTerm].map(integerFieldSize));
}

/** Bytes of the whole message, header included. */
export function rangeResponseSize(response: RangeResponse): number {
  let size = integerFieldSize(response.count) + (response.more ? 2 : 0);
  for (const kv of response.kvs) size += lengthDelimitedSize(keyValueSize(kv));
  if (response.header !== undefined) size += lengthDelimitedSize(headerSize(response.header));
  return size;
}
