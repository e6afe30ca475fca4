/** The one decoder for text from files, pipes and standard input: UTF-8, or UTF-16 with a byte order mark. */
import { isAscii } from 'node:buffer';
import { StringDecoder } from 'node:string_decoder';
import { TextDecoder } from 'node:util';
import { latin1 } from '../cluster/bytes';

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** The encoding that the byte order mark names, or UTF-8 without one. */
export function encodingOf([first, second]: Uint8Array): Encoding {
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
}

/** Decodes a file's bytes, without the byte order mark. Invalid byte sequences become U+FFFD. */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

/** The bytes 1f 8b 08 after `decodeText`. */
const GZIP_START = '\x1f\ufffd\x08';
const SAMPLE_LENGTH = 1024;
/** Compressed data has twice this share of control characters. */
const MAX_CONTROL_SHARE = 0.05;

export const UNMARKED_UTF16 = 'is UTF-16 without a byte order mark. Save it as UTF-8';

/** Whether every second character at the start of a decoded text is NUL. Only error messages may ask. */
export const isUnmarkedUtf16 = (decoded: string): boolean =>
  /^(?:[^\0]\0){4}|^(?:\0[^\0]){4}/.test(decoded);

/** Says why the result of `decodeText` is not text, such as `is a binary file, not text`. Undefined for text. */
export function whyNotText(decoded: string): string | undefined {
  if (decoded.startsWith(GZIP_START)) return 'is a gzip file. Unpack it with gunzip first';
  if (isUnmarkedUtf16(decoded)) return UNMARKED_UTF16;

  const sample = decoded.slice(0, SAMPLE_LENGTH);
  const controls = sample.match(/(?!\s)\p{Cc}/gu)?.length ?? 0;

  // One stray character is better reported with its position.
  const isBinary = controls > Math.max(1, sample.length * MAX_CONTROL_SHARE);
  return isBinary ? 'is a binary file, not text' : undefined;
}

/** The text as UTF-8 with LF line ends, which is how OpenSSL reads PEM. */
export function toPlainUtf8(bytes: Uint8Array): Uint8Array {
  return new TextEncoder().encode(decodeText(bytes).replace(/\r\n?/g, '\n'));
}

/** Turns a lone CR, as old programs write it, into LF. A CR LF split across pieces may add an empty line. */
function withLineFeeds(text: string): string {
  return text.includes('\r') ? text.replace(/\r(?!\n)/g, '\n') : text;
}

/** Returns a function that decodes the next piece, or flushes when called without one. */
function pieceDecoder(encoding: Encoding): (bytes?: Uint8Array) => string {
  if (encoding !== 'utf-8') {
    const decoder = new TextDecoder(encoding);
    return (bytes) => decoder.decode(bytes, { stream: bytes !== undefined });
  }

  // Several times faster than `TextDecoder` on a stream, but it keeps the byte order mark.
  const decoder = new StringDecoder();
  let isAtStart = true;
  let isBetweenCharacters = true;
  return (bytes) => {
    if (bytes === undefined) return decoder.end();

    const text = isBetweenCharacters && isAscii(bytes) ? latin1(bytes) : decoder.write(bytes);
    isBetweenCharacters = (bytes.at(-1) ?? 0x80) < 0x80;
    const hasMark = isAtStart && text.startsWith('\ufeff');
    isAtStart &&= text === '';
    return hasMark ? text.slice(1) : text;
  };
}

/** Like `decodeText`, for text that arrives in pieces. */
export async function* decodedText(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<string> {
  let head: Uint8Array = new Uint8Array();
  let decode: ((bytes?: Uint8Array) => string) | undefined;
  for await (const piece of pieces) {
    const bytes: Uint8Array = head.length === 0 ? piece : Buffer.concat([head, piece]);
    head = new Uint8Array();

    // The byte order mark of UTF-16 has two bytes.
    if (decode === undefined && bytes.length < 2) {
      head = Uint8Array.from(bytes);
      continue;
    }

    decode ??= pieceDecoder(encodingOf(bytes));
    yield withLineFeeds(decode(bytes));
  }

  yield decode === undefined ? decodeText(head) : decode();
}
