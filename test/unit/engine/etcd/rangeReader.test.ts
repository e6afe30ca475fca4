import { describe, expect, it } from 'vitest';
import { Random } from '#engine/sources/demo/seed/seedRandom';
import { codecOf } from '#engine/etcd/rpc/codec';
import { keyValue, rangeResponse } from '#engine/etcd/rpc/codecs';
import { KeyValueSchema } from '#engine/etcd/rpc/generated/kv_pb';
import { RangeResponseSchema } from '#engine/etcd/rpc/generated/rpc_pb';
import type { RangeResponse } from '#engine/etcd/rpc/messages';
import { readKeyValue, readRangeResponse } from '#engine/etcd/rpc/rangeReader';
import { plainKeyValue } from '#test/etcd/plainKeyValue';
import { bySize } from '#test/testSize';

/** The generated decoder, without the fast path. */
const generated = codecOf(RangeResponseSchema);

const kv = (key: string, modRevision: bigint) => ({
  key: Uint8Array.from(Buffer.from(key)),
  value: Uint8Array.from(Buffer.from(`value of ${key} `.repeat(20))),
  createRevision: 3n,
  modRevision,
  version: 2n,
  lease: 0n,
});

const reply: RangeResponse = {
  header: {
    clusterId: 2n ** 64n - 1n,
    memberId: 2n ** 53n + 1n,
    revision: 2n ** 63n - 1n,
    raftTerm: 4n,
  },
  kvs: [kv('a', 2n ** 53n + 1n), kv('b', 2n ** 52n), kv('c', 300n), kv('d', -1n)],
  more: true,
  count: 100_000n,
};

/** The reply with its key-values as plain objects, and without type names. */
const plain = (reply: RangeResponse | undefined): object | undefined =>
  reply && {
    ...reply,
    $typeName: undefined,
    header: reply.header && { ...reply.header, $typeName: undefined },
    kvs: reply.kvs.map(plainKeyValue),
  };

function outcome(decode: () => RangeResponse): object | string | undefined {
  try {
    return plain(decode());
  } catch (error) {
    return (error as Error).message;
  }
}

describe('the fast RangeResponse reader', () => {
  it('reads what etcd writes, including 64-bit integers', () => {
    const bytes = generated.encode(reply);
    expect(plain(readRangeResponse(bytes))).toEqual(reply);
    expect(readRangeResponse(new Uint8Array(0))).toEqual(
      plain(generated.decode(new Uint8Array(0))),
    );
  });

  it('returns plain Uint8Array views, even from a Buffer', () => {
    const [first] = readRangeResponse(Buffer.from(generated.encode(reply)))?.kvs ?? [];
    expect(first?.key.constructor).toBe(Uint8Array);
    expect(first?.value.constructor).toBe(Uint8Array);
    expect(first?.value).toBe(first?.value);
  });

  it('returns the position of each value in the message', () => {
    for (const { value, within, valueStart, valueEnd } of readRangeResponse(
      Buffer.from(generated.encode(reply)),
    )?.kvs ?? []) {
      expect(Uint8Array.from(within ?? []).slice(valueStart, valueEnd)).toEqual(value);
    }
  });

  it('leaves unknown fields to the generated decoder', () => {
    const unknown = Uint8Array.of(0x28, 1, ...generated.encode(reply));
    expect(readRangeResponse(unknown)).toBeUndefined();
    expect(plain(rangeResponse.decode(unknown))).toEqual(reply);
  });

  it('never differs from the generated decoder, whatever byte is changed', () => {
    const random = new Random(11);
    const whole = generated.encode(reply);
    let quick = 0;
    for (let i = 0; i < bySize(100, 1000); i++) {
      const bytes = Uint8Array.from(whole).subarray(0, whole.length - random.below(3));
      bytes[random.below(bytes.length)] = random.below(256);
      if (readRangeResponse(bytes) !== undefined) quick++;
      expect(outcome(() => rangeResponse.decode(bytes))).toEqual(
        outcome(() => generated.decode(bytes)),
      );
    }
    expect(quick).toBeGreaterThan(bySize(10, 100));
  });
});

describe('the fast KeyValue reader', () => {
  const slow = codecOf(KeyValueSchema);

  it.each(reply.kvs)('reads revision $modRevision as etcd stores it', (stored) => {
    expect(readKeyValue(Buffer.from(slow.encode(stored)))).toEqual(stored);
  });

  it('never differs from the generated decoder, whatever byte is changed', () => {
    const whole = slow.encode({ ...kv('a', 300n), value: Uint8Array.of(1, 2), lease: 7n });
    const decode = (codec: typeof slow, bytes: Uint8Array): object | string => {
      try {
        return plainKeyValue(codec.decode(bytes));
      } catch (error) {
        return (error as Error).message;
      }
    };
    const changed = [...whole.keys()].flatMap((at) => [
      whole.subarray(0, at),
      ...Array.from({ length: 256 }, (_, byte) => whole.with(at, byte)),
    ]);
    expect(changed.map((bytes) => decode(keyValue, bytes))).toEqual(
      changed.map((bytes) => decode(slow, bytes)),
    );
  });
});
