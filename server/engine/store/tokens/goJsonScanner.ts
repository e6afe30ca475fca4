/**
 * Validates JSON with the error texts of `encoding/json` in Go 1.27, because clients
 * see those texts for a bad continue token (rule T2). Uses a stack instead of recursion.
 */
import { isUtf8 } from 'node:buffer';
import { isGoPrintable } from '#common/go/goPrintable';
import { goQuote, goUtf8 } from '#common/go/goText';

/** Syntax error with Go's text. */
export class JsonSyntaxError extends Error {
  override readonly name = 'JsonSyntaxError';
}

type State = (byte: number) => State;

type Context = 'key' | 'member' | 'element';

const MAX_DEPTH = 10_000;
const code = (character: string): number => character.charCodeAt(0);
const isSpace = (byte: number): boolean =>
  byte === 0x20 || byte === 0x09 || byte === 0x0a || byte === 0x0d;
const isDigit = (byte: number): boolean => byte >= 0x30 && byte <= 0x39;
const isHex = (byte: number): boolean =>
  isDigit(byte) || (byte >= 0x61 && byte <= 0x66) || (byte >= 0x41 && byte <= 0x46);

/** The first character as Go quotes it. A byte that is not UTF-8 counts as one. */
function quoteRune(bytes: Uint8Array): string {
  const size = [1, 2, 3, 4].find((length) => isUtf8(bytes.subarray(0, length))) ?? 1;
  const quoted = goQuote(bytes.subarray(0, size)).slice(1, -1);
  return `'${quoted === '\\"' ? '"' : quoted.replace("'", "\\'")}'`;
}

/**
 * Quotes an invalid escape sequence as Go's error text does. Upstream: `InvalidTextError` of
 * `encoding/json/internal/jsonwire`.
 */
function quoteEscape(bytes: Uint8Array): string {
  const text = goUtf8(bytes);
  const isPlain = (character: string): boolean => isGoPrintable(character.codePointAt(0) ?? 0);
  return !/[` \ufffd]/.test(text) && Array.from(text).every(isPlain)
    ? `\`${text}\``
    : goQuote(bytes);
}

class Scanner {
  private readonly stack: Context[] = [];
  private ended = false;
  private at = 0;

  constructor(private readonly bytes: Uint8Array) {}

  check(): void {
    let state = this.beginValue;
    for (; this.at < this.bytes.length; this.at++) state = state(this.bytes[this.at] ?? 0);

    // The text may end after a whole value. A number is whole without a closing character.
    const afterValue = [
      this.endValue,
      this.integer,
      this.afterInteger,
      this.fraction,
      this.exponentDigits,
    ];
    if (!this.ended && (this.stack.length > 0 || !afterValue.includes(state))) {
      throw new JsonSyntaxError('unexpected end of JSON input');
    }
  }

  private fail(context: string): never {
    const character = quoteRune(this.bytes.subarray(this.at));
    throw new JsonSyntaxError(`invalid character ${character} ${context}`);
  }

  private failEscape(start: number, length: number): never {
    const sequence = quoteEscape(this.bytes.subarray(start, start + length));
    throw new JsonSyntaxError(`invalid escape sequence ${sequence} in string`);
  }

  private readonly beginValue: State = (byte) => {
    if (isSpace(byte)) return this.beginValue;

    switch (String.fromCharCode(byte)) {
      case '{':
        return this.push('key', this.beginKeyOrEnd);
      case '[':
        return this.push('element', this.beginElementOrEnd);
      case '"':
        return this.inString;
      case '-':
        return this.negative;
      case '0':
        return this.afterInteger;
      case 't':
        return this.literal('true', 1);
      case 'f':
        return this.literal('false', 1);
      case 'n':
        return this.literal('null', 1);
      default:
        return isDigit(byte) ? this.integer : this.fail('looking for beginning of value');
    }
  };

  private push(context: Context, next: State): State {
    this.stack.push(context);
    if (this.stack.length > MAX_DEPTH) throw new JsonSyntaxError('exceeded max depth');
    return next;
  }

  private pop(): State {
    this.stack.pop();
    if (this.stack.length > 0) return this.endValue;

    this.ended = true;
    return this.endTop;
  }

  private readonly beginElementOrEnd: State = (byte) => {
    if (isSpace(byte)) return this.beginElementOrEnd;
    return byte === code(']') ? this.pop() : this.beginValue(byte);
  };

  private readonly beginKeyOrEnd: State = (byte) => {
    if (isSpace(byte)) return this.beginKeyOrEnd;
    return byte === code('}') ? this.pop() : this.beginKey(byte);
  };

  private readonly beginKey: State = (byte) => {
    if (isSpace(byte)) return this.beginKey;

    return byte === code('"')
      ? this.inString
      : this.fail('looking for beginning of object key string');
  };

  private readonly endValue: State = (byte) => {
    const context = this.stack.at(-1);
    if (context === undefined) {
      this.ended = true;
      return this.endTop(byte);
    }

    if (isSpace(byte)) return this.endValue;
    if (context === 'key') return this.afterKey(byte);
    return context === 'member' ? this.afterMember(byte) : this.afterElement(byte);
  };

  private afterKey(byte: number): State {
    if (byte !== code(':')) return this.fail('after object key');

    this.stack[this.stack.length - 1] = 'member';
    return this.beginValue;
  }

  private afterMember(byte: number): State {
    if (byte === code('}')) return this.pop();
    if (byte !== code(',')) return this.fail('after object key:value pair');

    this.stack[this.stack.length - 1] = 'key';
    return this.beginKey;
  }

  private afterElement(byte: number): State {
    if (byte === code(']')) return this.pop();
    return byte === code(',') ? this.beginValue : this.fail('after array element');
  }

  private readonly endTop: State = (byte) =>
    isSpace(byte) ? this.endTop : this.fail('after top-level value');

  private readonly inString: State = (byte) => {
    if (byte === code('"')) return this.endValue;
    if (byte === code('\\')) return this.escape;
    return byte < 0x20 ? this.fail('in string') : this.inString;
  };

  private readonly escape: State = (byte) => {
    if (byte === code('u')) return this.hexDigits(4);

    return '"\\/bfnrt'.includes(String.fromCharCode(byte))
      ? this.inString
      : this.failEscape(this.at - 1, 2);
  };

  private hexDigits(left: number): State {
    return (byte) => {
      // The error quotes all 6 bytes of `\uXXXX`, from its backslash.
      if (!isHex(byte)) return this.failEscape(this.at + left - 6, 6);
      return left === 1 ? this.inString : this.hexDigits(left - 1);
    };
  }

  private readonly negative: State = (byte) => {
    if (byte === code('0')) return this.afterInteger;
    return isDigit(byte) ? this.integer : this.fail('in numeric literal');
  };

  private readonly integer: State = (byte) =>
    isDigit(byte) ? this.integer : this.afterInteger(byte);

  private readonly afterInteger: State = (byte) =>
    byte === code('.') ? this.point : this.exponentOrEnd(byte);

  private readonly point: State = (byte) =>
    isDigit(byte) ? this.fraction : this.fail('in numeric literal');

  private readonly fraction: State = (byte) =>
    isDigit(byte) ? this.fraction : this.exponentOrEnd(byte);

  private exponentOrEnd(byte: number): State {
    return byte === code('e') || byte === code('E') ? this.exponent : this.endValue(byte);
  }

  private readonly exponent: State = (byte) =>
    byte === code('+') || byte === code('-') ? this.exponentSigned : this.exponentSigned(byte);

  private readonly exponentSigned: State = (byte) =>
    isDigit(byte) ? this.exponentDigits : this.fail('in numeric literal');

  private readonly exponentDigits: State = (byte) =>
    isDigit(byte) ? this.exponentDigits : this.endValue(byte);

  private literal(word: string, at: number): State {
    return (byte) => {
      const wanted = word.charAt(at);
      if (byte !== code(wanted)) {
        return this.fail(`in literal ${word} (expecting '${wanted}')`);
      }

      return at + 1 === word.length ? this.endValue : this.literal(word, at + 1);
    };
  }
}

/** Throws `JsonSyntaxError` unless the bytes are exactly one JSON value. */
export function checkGoJson(bytes: Uint8Array): void {
  new Scanner(bytes).check();
}
