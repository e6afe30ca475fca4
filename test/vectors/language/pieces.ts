/** Encoded texts that track the position of each original character. */
import type { Span } from '#engine/kube/selectors/index';

/** For each UTF-16 unit of the original, where its encoded form starts and ends. */
export interface Encoded {
  readonly text: string;
  readonly starts: readonly number[];
  readonly ends: readonly number[];
}

/** Why a text cannot be written in a form. */
export class Unwritten {
  constructor(readonly why: string) {}
}

export type Encoding = (text: string) => Encoded | Unwritten;

/**
 * One encoded character. `from` and `to` mark the part that represents it, if not all of it does.
 */
type Piece = string | { readonly text: string; readonly from: number; readonly to: number };

/**
 * Encodes character by character. An unchanged character keeps a separate span for each UTF-16
 * unit.
 */
export function encodeEach(
  text: string,
  write: (character: string, at: number) => Piece | Unwritten,
): Encoded | Unwritten {
  const parts: string[] = [];
  const starts: number[] = [];
  const ends: number[] = [];
  let length = 0;
  let at = 0;
  for (const character of text) {
    const piece = write(character, at);
    if (piece instanceof Unwritten) return piece;
    const whole = typeof piece === 'string' ? { text: piece, from: 0, to: piece.length } : piece;
    for (let unit = 0; unit < character.length; unit++) {
      const isRaw = piece === character;
      starts.push(length + (isRaw ? unit : whole.from));
      ends.push(length + (isRaw ? unit + 1 : whole.to));
    }
    parts.push(whole.text);
    length += whole.text.length;
    at += character.length;
  }
  return { text: parts.join(''), starts, ends };
}

export function around(before: string, encoded: Encoded, after: string): Encoded {
  const shift = (offset: number): number => offset + before.length;
  return {
    text: before + encoded.text + after,
    starts: encoded.starts.map(shift),
    ends: encoded.ends.map(shift),
  };
}

/** Applies a second encoding to an encoded text. */
export function nested(outer: Encoding, inner: Encoded): Encoded | Unwritten {
  const written = outer(inner.text);
  if (written instanceof Unwritten) return written;
  return {
    text: written.text,
    starts: inner.starts.map((start) => written.starts[start]!),
    ends: inner.ends.map((end) => written.ends[end - 1]!),
  };
}

export function withCrLf({ text, starts, ends }: Encoded): Encoded {
  const shifts: number[] = [0];
  for (const unit of text.split('')) shifts.push(shifts.at(-1)! + (unit === '\n' ? 1 : 0));
  const shift = (offset: number): number => offset + shifts[offset]!;
  return { text: text.replaceAll('\n', '\r\n'), starts: starts.map(shift), ends: ends.map(shift) };
}

/** Maps a span of the original to the encoded text. */
export function placeOf({ starts, ends }: Encoded, { start, end }: Span): Span {
  return { start: starts[start]!, end: ends[end - 1]! };
}

/** Maps a span back to the original. Undefined if it cuts a character or includes other text. */
export function charactersAt({ starts, ends }: Encoded, span: Span): Span | undefined {
  const start = starts.indexOf(span.start);
  const end = ends.lastIndexOf(span.end) + 1;
  return start < 0 || end === 0 || end <= start ? undefined : { start, end };
}

/** The span from the first encoded character to the last. */
export function scalarOf({ starts, ends }: Encoded): Span | undefined {
  const [start] = starts;
  const end = ends.at(-1);
  return start === undefined || end === undefined ? undefined : { start, end };
}
