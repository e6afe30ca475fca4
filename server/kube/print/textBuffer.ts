const LINE_FEED = 0x0a;
const SPACE = 0x20;
const EIGHT_SPACES = Buffer.alloc(8, SPACE).readDoubleLE();
export const QUOTE = 0x22;
export const BACKSLASH = 0x5c;
const TILDE = 0x7e;

/** Whether a byte or character stands for itself in a JSON string, and is ASCII. */
export const isPlain = (code: number): boolean =>
  code >= SPACE && code <= TILDE && code !== QUOTE && code !== BACKSLASH;

export const viewOf = ({ buffer, byteOffset, length }: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, length);

/** Printable ASCII, ready to be copied eight bytes at a time. No such word is a NaN. */
export interface Words {
  readonly words: readonly number[];
  /** In bytes. */
  readonly length: number;
}

export function toWords(text: string): Words {
  const bytes = Buffer.from(text.padEnd(text.length + 7));
  const length = bytes.length >> 3;
  return {
    words: Array.from({ length }, (_, i) => bytes.readDoubleLE(8 * i)),
    length: text.length,
  };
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
    for (; from + 4 <= end; from += 4, to += 4)
      view.setInt32(to, source.getInt32(from, true), true);
    while (from < end) bytes[to++] = source.getUint8(from++);
    this.length = to;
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

  /** The same for bytes. */
  addQuotedBytes(source: Uint8Array, start: number, end: number): boolean {
    const bytes = this.reserve(end - start + 2);
    let to = this.length;
    bytes[to++] = QUOTE;
    for (let from = start; from < end; from++) {
      const byte = source[from] ?? 0;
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
