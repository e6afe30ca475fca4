const LINE_FEED = 0x0a;
const SPACE = 0x20;
const EIGHT_SPACES = Buffer.alloc(8, SPACE).readDoubleLE();
export const QUOTE = 0x22;
export const BACKSLASH = 0x5c;
const TILDE = 0x7e;
const ONES = 0x01010101;
const FOUR_SPACES = ONES * SPACE;
const QUOTES = ONES * QUOTE;
const BACKSLASHES = ONES * BACKSLASH;
const HIGH_BITS = ONES << 7;

/** Whether a byte or character stands for itself in a JSON string, and is ASCII. */
export const isPlain = (code: number): boolean =>
  code >= SPACE && code <= TILDE && code !== QUOTE && code !== BACKSLASH;

/** `isPlain` for four bytes. Each term sets the high bit of a byte that is not plain. */
export const arePlain = (four: number): boolean =>
  ((four |
    (four - FOUR_SPACES) |
    (four + ONES) |
    ((four ^ QUOTES) - ONES) |
    ((four ^ BACKSLASHES) - ONES)) &
    HIGH_BITS) ===
  0;

export const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, length);

/** ASCII, ready to be copied eight bytes at a time. No such word is a NaN. */
export interface Words {
  readonly words: Float64Array;
  /** In bytes. */
  readonly length: number;
}

/** Collects a text as UTF-8, which is several times faster than joining its many short parts. */
export class TextBuffer {
  /** In bytes. Lower it to take text back. */
  length = 0;
  private bytes = Buffer.allocUnsafe(16_384);
  private view = viewOf(this.bytes);

  /** `text` must have no lone surrogate. */
  add(text: string): void {
    const bytes = this.reserve(text.length * 3);
    const start = this.length;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (code > TILDE) {
        this.length += bytes.write(text, start);
        return;
      }

      bytes[start + i] = code;
    }

    this.length += text.length;
  }

  addByte(byte: number): void {
    this.reserve(1)[this.length++] = byte;
  }

  addBytes(source: DataView, start: number, end: number): void {
    const bytes = this.reserve(end - start);
    const { view } = this;
    let to = this.length;
    let from = start;
    for (; from + 4 <= end; from += 4, to += 4) {
      view.setInt32(to, source.getInt32(from, true), true);
    }

    while (from < end) bytes[to++] = source.getUint8(from++);
    this.length = to;
  }

  /** What was added since `length` was `start`. It must be ASCII without DEL. */
  wordsFrom(start: number): Words {
    const length = this.length - start;
    this.reserve(8).fill(SPACE, this.length, this.length + 8);
    const word = (_: unknown, i: number): number => this.view.getFloat64(start + 8 * i, true);
    return { words: Float64Array.from({ length: Math.ceil(length / 8) }, word), length };
  }

  addWords({ words, length }: Words): void {
    const start = this.length;
    this.reserve(length + 8);
    const { view } = this;
    for (let i = 0; i < words.length; i++) view.setFloat64(start + 8 * i, words[i] ?? 0, true);
    this.length = start + length;
  }

  /** Adds a text in double quotes. Adds nothing and returns false unless all of it `isPlain`. */
  addQuoted(text: string): boolean {
    const bytes = this.reserve(text.length + 2);
    let to = this.length;
    bytes[to++] = QUOTE;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      if (!isPlain(code)) return false;

      bytes[to++] = code;
    }

    bytes[to++] = QUOTE;
    this.length = to;
    return true;
  }

  /** Like `addQuoted`, for bytes. */
  addQuotedBytes(source: DataView, start: number, end: number): boolean {
    const bytes = this.reserve(end - start + 2);
    const { view } = this;
    let to = this.length;
    let from = start;
    bytes[to++] = QUOTE;
    for (; from + 4 <= end; from += 4, to += 4) {
      const four = source.getInt32(from, true);
      if (!arePlain(four)) return false;

      view.setInt32(to, four, true);
    }

    while (from < end) {
      const byte = source.getUint8(from++);
      if (!isPlain(byte)) return false;

      bytes[to++] = byte;
    }

    bytes[to++] = QUOTE;
    this.length = to;
    return true;
  }

  newLine(indent: number): void {
    const start = this.length;
    this.reserve(indent + 8)[start] = LINE_FEED;
    const { view } = this;
    for (let i = 1; i <= indent; i += 8) view.setFloat64(start + i, EIGHT_SPACES, true);
    this.length = start + indent + 1;
  }

  lastByte(): number | undefined {
    return this.bytes[this.length - 1];
  }

  toString(): string {
    return this.bytes.toString('utf8', 0, this.length);
  }

  /** Empties the buffer. The result is valid until more is added. */
  take(): Buffer {
    const bytes = this.bytes.subarray(0, this.length);
    this.length = 0;
    return bytes;
  }

  private reserve(count: number): Buffer {
    if (this.length + count > this.bytes.length) this.grow(count);
    return this.bytes;
  }

  private grow(count: number): void {
    const larger = Buffer.allocUnsafe(this.length * 2 + count);
    this.bytes.copy(larger, 0, 0, this.length);
    this.bytes = larger;
    this.view = viewOf(larger);
  }
}
