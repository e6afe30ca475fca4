/** Lays out a field set of `managedFields` without parsing it: they are half of a usual object. */
import { CLOSE_OBJECT, COLON, COMMA, type JsonWriter, OPEN_OBJECT } from './json';
import { arePlain, BACKSLASH, isPlain, QUOTE } from './textBuffer';
import type { JsonValue } from '../decode/jsonValue';

const DOT = 0x2e;
/** Real field sets have about ten levels. */
const MAX_DEPTH = 30;

/**
 * Writes the JSON from `start` to `end` if it is as API servers store it: only objects, no blanks,
 * and names such as `.` or `f:spec`. Otherwise writes nothing, and returns false.
 */
export function writeFieldSet(
  json: JsonWriter,
  source: DataView,
  start: number,
  end: number,
): boolean {
  const { depth } = json;
  const { length } = json.out;
  if (writeObject(json, source, start, end) === end) return true;

  json.rewind(length, depth);
  return false;
}

/** Writes one object of a field set, with its names sorted. Returns the position after the object, or -1. */
function writeObject(json: JsonWriter, source: DataView, start: number, end: number): number {
  if (end - start < 2 || source.getUint8(start) !== OPEN_OBJECT || json.depth > MAX_DEPTH) {
    return -1;
  }

  const { depth } = json;
  const { length } = json.out;
  let isSorted = true;
  json.open(OPEN_OBJECT);
  let at = source.getUint8(start + 1) === CLOSE_OBJECT ? start + 1 : start;
  for (let previous = -1; at === start || source.getUint8(at) === COMMA;) {
    const name = at + 1;
    const colon = nameEnd(source, name, end);
    if (colon < 0) return -1;

    isSorted &&= previous < 0 || isBefore(source, previous, name);
    json.next();
    json.out.addBytes(source, name, colon);
    json.colon();
    at = writeObject(json, source, colon + 1, end);
    if (at < 0 || at === end) return -1;

    previous = name;
  }

  if (source.getUint8(at) !== CLOSE_OBJECT) return -1;

  at++;
  json.close(OPEN_OBJECT);
  if (isSorted) return at;

  // Servers put port 80 before 443.
  json.rewind(length, depth);
  const text = Buffer.from(source.buffer, source.byteOffset + start, at - start).toString();
  json.value(JSON.parse(text) as JsonValue, 'kubectl');
  return at;
}

/** The position of the colon after a key such as `"."` or `"f:spec"`. -1 for other keys, and for escapes other than `\"`. */
function nameEnd(source: DataView, start: number, end: number): number {
  if (end - start < 3 || source.getUint8(start) !== QUOTE) return -1;
  if (source.getUint8(start + 1) !== DOT && source.getUint8(start + 2) !== COLON) return -1;

  for (let at = start + 1; at + 1 < end; at++) {
    while (at + 5 < end && arePlain(source.getInt32(at, true))) at += 4;
    const byte = source.getUint8(at);
    if (isPlain(byte)) continue;

    const next = source.getUint8(++at);
    if (byte !== BACKSLASH || next !== QUOTE) return byte === QUOTE && next === COLON ? at : -1;
  }

  return -1;
}

/** Whether the first name sorts before the second. Takes the opening quotes of names that passed `nameEnd`. */
function isBefore(source: DataView, first: number, second: number): boolean {
  for (let i = 1; ; i++) {
    const a = source.getUint8(first + i);
    const b = source.getUint8(second + i);

    // A quote ends a name, and the shorter name comes first. A backslash here is always `\"`.
    if (a === QUOTE || b === QUOTE) return b !== QUOTE;
    if (a !== b) return (a === BACKSLASH ? QUOTE : a) < (b === BACKSLASH ? QUOTE : b);

    if (a === BACKSLASH) i++;
  }
}
