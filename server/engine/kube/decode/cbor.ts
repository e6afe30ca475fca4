/**
 * CBOR as API servers store custom resources with the gate `CBORServingAndStorage`.
 *
 * Upstream: the decoding mode of `apimachinery/pkg/runtime/serializer/cbor/internal/modes`.
 */
import { decode, Token, Tokenizer, Type } from 'cborg';
import { goUtf8 } from '#common/go/goText';
import { DecodeError } from './errors';
import { isObject } from './jsonText';
import type { JsonObject, JsonValue } from './jsonValue';

/** Tags that tell how JSON encodes the bytes inside. */
const LATER_ENCODINGS: ReadonlyMap<unknown, BufferEncoding> = new Map([
  [21, 'base64url'],
  [22, 'base64'],
  [23, 'hex'],
]);
/** The CBOR tags of integers of any length. */
const BIG_NUMBERS: ReadonlySet<unknown> = new Set([2, 3]);

/** Reads a value as the JSON it stands for. Integers beyond 2^53 are bigint. Throws `DecodeError`. */
export function parseCborValue(value: Uint8Array): JsonValue {
  try {
    const tokenizer = new JsonTokens(value, OPTIONS);
    return decode(value, { ...OPTIONS, tokenizer }) as JsonValue;
  } catch (error) {
    if (error instanceof DecodeError) throw error;

    if (error instanceof RangeError) {
      throw new DecodeError('malformed CBOR: it is nested too deeply');
    }

    throw new DecodeError(`malformed CBOR: ${faultOf(error)}`);
  }
}

export function parseCborObject(value: Uint8Array): JsonObject {
  const parsed = parseCborValue(value);
  if (!isObject(parsed)) throw new DecodeError('the value is CBOR, but not an object');
  return parsed;
}

const OPTIONS = {
  allowBigInt: true,
  allowUndefined: false,
  allowNaN: false,
  allowInfinity: false,
  rejectDuplicateMapKeys: true,
  rejectInvalidUtf8: true,
};

/** Reads byte strings as text, since Kubernetes writes text that way. Ignores all other tags. */
class JsonTokens extends Tokenizer {
  override next(): Token {
    let token = super.next();
    let encoding: BufferEncoding | undefined;
    for (; Type.equals(token.type, Type.tag); token = super.next()) {
      if (BIG_NUMBERS.has(token.value)) {
        throw new DecodeError('malformed CBOR: a number is too long');
      }

      encoding = LATER_ENCODINGS.get(token.value) ?? encoding;
    }

    const value: unknown = token.value;
    if (value instanceof Uint8Array) return new Token(Type.string, textOf(value, encoding));

    if (typeof value === 'bigint' && BigInt.asIntN(64, value) !== value) {
      throw new DecodeError('malformed CBOR: a number is out of range');
    }

    return token;
  }
}

function textOf(bytes: Uint8Array, encoding: BufferEncoding | undefined): string {
  const text = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString(encoding);
  return text.includes('\ufffd') ? goUtf8(bytes) : text;
}

/** The library's message without quoted data, which may be a secret. */
function faultOf(error: unknown): string {
  const message = error instanceof Error ? error.message : '';
  return message.replace(/^CBOR decode error: /, '').replace(/ ".*"$/s, '');
}
