/** Checks protobuf messages for damage without decoding them. Runs on every object of a list. */
import { utf8 } from '../../common/bytes';
import { skipVarint, contentStart, lengthAt, tagAt } from '../decode/wirePositions';

/** The kind of value that follows a tag. */
export const Step = {
  /** Left to `checkMessage`, which knows every case. */
  other: 0,
  varint: 1,
  bytes: 2,
  message: 3,
  /** A message whose fields 1 and 2 are texts, as an entry of labels or a variable of a container. */
  pair: 4,
  time: 5,
  quantity: 6,
} as const;

export interface MessageSteps {
  /** By tag: the field's number times eight, plus its wire type. */
  readonly steps: Uint8Array;
  /** The steps for the nested message with this tag. */
  inside(tag: number): MessageSteps;
}

const byteAt = (data: Uint8Array, at: number): number => data[at] ?? 0;

/**
 * Skips the fields that upstream's decoder surely accepts. Returns `end` if that is all of them, the
 * start of a field whose step is `other`, or a position past `end` if a field may be damaged. Throws
 * `RangeError` when the message is nested too deeply.
 */
export function skipValid(
  data: Uint8Array,
  start: number,
  end: number,
  table: MessageSteps,
  steps: Uint8Array,
): number {
  let at = start;
  while (at < end) {
    const field = at;
    // Most tags and lengths have one byte.
    let tag = byteAt(data, at++);
    if (tag >= 0x80) tag = tagAt(data, at++ - 1);
    const step = byteAt(steps, tag);
    let length = byteAt(data, at++);
    if (step === Step.varint) {
      if (length >= 0x80) at = skipVarint(data, at - 1);
      continue;
    }
    if (length >= 0x80) {
      length = lengthAt(data, at - 1);
      at = contentStart(data, at - 1);
    }
    const next = at + length;
    if (step !== Step.bytes) {
      if (step === Step.other) return field;
      if (next > end) return next;
      if (!isUsual(data, at, next, step)) {
        const inside = table.inside(tag);
        if (skipValid(data, at, next, inside, inside.steps) !== next) return end + 1;
      }
    }
    at = next;
  }
  return at;
}

/** Fast path: half of all messages have one of these forms. */
function isUsual(data: Uint8Array, start: number, end: number, step: number): boolean {
  if (start === end) return true;
  if (step === Step.pair) return isPair(data, start, end);
  if (step === Step.time) return isTime(data, start, end);
  return step === Step.quantity && isQuantity(data, start, end);
}

/** Five bytes of seconds (1978 to 2106) and one byte for zero nanoseconds. */
function isTime(data: Uint8Array, start: number, end: number): boolean {
  if (end - start !== 8 || data[start] !== 0x08 || data[start + 6] !== 0x10) return false;
  const longer = byteAt(data, start + 1) & byteAt(data, start + 2) & byteAt(data, start + 3);
  const last = byteAt(data, start + 5) | byteAt(data, start + 7);
  return (longer & byteAt(data, start + 4)) >= 0x80 && last < 0x80;
}

/** Two texts shorter than 128 bytes. */
function isPair(data: Uint8Array, start: number, end: number): boolean {
  const firstLength = byteAt(data, start + 1);
  const second = start + 2 + firstLength;
  const secondLength = byteAt(data, second + 1);
  const isBoth = data[start] === 0x0a && data[second] === 0x12 && second + 2 + secondLength === end;
  return isBoth && (firstLength | secondLength) < 0x80;
}

const LONGEST_QUANTITY = 20;

/** Builds a lookup table, indexed by byte, for these letters. */
function isOneOf(letters: string): Uint8Array {
  const found = new Uint8Array(256);
  for (const byte of utf8(letters)) found[byte] = 1;
  return found;
}

const DIGITS = isOneOf('0123456789');
const DECIMAL_UNITS = isOneOf('numkMGTPE');
const BINARY_UNITS = isOneOf('KMGTPE');
const I = 0x69;

/** A whole number, mostly with a unit, as nearly all quantities are. */
function isQuantity(data: Uint8Array, start: number, end: number): boolean {
  const text = start + 2;
  if (data[start] !== 0x0a || data[start + 1] !== end - text) return false;
  const isBinary = data[end - 1] === I;
  const unit = isBinary ? end - 2 : end - 1;
  const hasUnit = (isBinary ? BINARY_UNITS : DECIMAL_UNITS)[byteAt(data, unit)] === 1;
  if (isBinary && !hasUnit) return false;
  const digitsEnd = hasUnit ? unit : end;
  for (let at = text; at < digitsEnd; at++) if (DIGITS[byteAt(data, at)] !== 1) return false;
  return digitsEnd > text && digitsEnd - text <= LONGEST_QUANTITY;
}
