import { isObject } from '../decode/jsonText';
import type { JsonValue } from '../decode/jsonValue';

/** Shorter texts are nearly always plain ASCII, and too many to encode one by one. */
const LONG_TEXT_LENGTH = 128;

/**
 * The size of a value's compact JSON, several times faster than writing it. It is a little low if
 * member names or short texts need escapes, or are not ASCII.
 */
export function estimateJsonBytes(value: JsonValue | undefined): number {
  if (typeof value === 'string') {
    const isLong = value.length >= LONG_TEXT_LENGTH;
    return isLong ? Buffer.byteLength(JSON.stringify(value)) : value.length + '""'.length;
  }

  if (typeof value !== 'object' || value === null) return String(value).length;

  // A comma or the closing bracket follows each part.
  let bytes = '{'.length;
  if (isObject(value)) {
    for (const name in value) bytes += name.length + '"":,'.length + estimateJsonBytes(value[name]);
  } else {
    for (const item of value) bytes += estimateJsonBytes(item) + ','.length;
  }

  return Math.max(bytes, '{}'.length);
}
