/**
 * YAML text, the same as `libraryYaml` prints. Mappings, sequences and simple scalars are laid out
 * here, which is many times faster; any other entry goes to the library.
 */
import { isObject, type JsonObject, type JsonValue } from '../decode/jsonText';
import { UNSAFE } from './json';
import { compareYamlKeys, type MemberOrder } from './order';
import { TextBuffer } from './textBuffer';
import { isOtherType, libraryYaml, quotedYaml } from './yamlLibrary';

/** One line of printable ASCII that starts with no indicator or document marker. */
const PLAIN = /^(?!\.\.\.|---)(?:[\w$(+./;<=\\^~]|[-:][!-~])[ -~]*$/;
/** What ends a plain scalar early. */
const BREAKS_PLAIN = /: | #|[ :]$/;
/** A longer key, with its quotes, needs a `?` before it. */
const MAX_KEY_LENGTH = 1022;

export function yamlText(value: JsonValue, order: MemberOrder = 'given'): string {
  return new YamlPrinter(order).print(value) ?? quotedYaml(value, order);
}

type Collection = JsonObject | readonly JsonValue[];

/** Whether the value takes lines of its own, as all but `{}` and `[]` do. */
function isCollection(value: JsonValue): value is Collection {
  if (!isObject(value)) return Array.isArray(value) && value.length > 0;
  for (const name in value) if ((value[name] as JsonValue | undefined) !== undefined) return true;
  return false;
}

/** The text of a scalar or an empty collection, if it needs no escape and no choice of style. */
function simpleText(value: JsonValue): string | undefined {
  if (typeof value === 'string') {
    if (isOtherType(value)) return `"${value}"`;
    return PLAIN.test(value) && !BREAKS_PLAIN.test(value) ? value : undefined;
  }
  if (typeof value === 'object' && value !== null) return isObject(value) ? '{}' : '[]';
  const isFloat =
    typeof value === 'number' && (!Number.isSafeInteger(value) || Object.is(value, -0));
  return isFloat ? undefined : String(value);
}

class YamlPrinter {
  private readonly out = new TextBuffer();
  private isSafe = true;

  constructor(private readonly order: MemberOrder) {}

  /** Undefined if a text needs an escape, for which the whole document is quoted. */
  print(value: JsonValue): string | undefined {
    if (isCollection(value)) this.collection(value, 0);
    else this.byLibrary(value, 0);
    this.out.newLine(0);
    return this.isSafe ? this.out.toString() : undefined;
  }

  /** The first entry goes on the current line, which has reached the column `indent`. */
  private collection(collection: Collection, indent: number): void {
    let count = 0;
    if (isObject(collection)) {
      const names = Object.keys(collection);
      for (const name of this.order === 'given' ? names : names.sort(compareYamlKeys)) {
        const value = collection[name];
        if (value === undefined) continue;
        if (count++ > 0) this.out.newLine(indent);
        if (!this.pair(name, value, indent)) this.byLibrary({ [name]: value }, indent);
      }
    } else {
      for (const item of collection) {
        if (count++ > 0) this.out.newLine(indent);
        if (!this.item(item, indent)) this.byLibrary([item], indent);
      }
    }
  }

  private pair(name: string, value: JsonValue, indent: number): boolean {
    const key = name.length > MAX_KEY_LENGTH ? undefined : simpleText(name);
    if (key === undefined) return false;
    if (!isCollection(value)) return this.scalar(key, ': ', value);
    const inner = isObject(value) ? indent + 2 : indent;
    this.out.add(key);
    this.out.add(':');
    this.out.newLine(inner);
    this.collection(value, inner);
    return true;
  }

  private item(item: JsonValue, indent: number): boolean {
    if (!isCollection(item)) return this.scalar('', '- ', item);
    this.out.add('- ');
    this.collection(item, indent + 2);
    return true;
  }

  private scalar(key: string, mark: string, value: JsonValue): boolean {
    const text = simpleText(value);
    if (text === undefined) return false;
    this.out.add(key);
    this.out.add(mark);
    this.out.add(text);
    return true;
  }

  /** Prints a collection of one entry. Below the top, where other rules hold, it goes as an item. */
  private byLibrary(entry: JsonValue, indent: number): void {
    const text = libraryYaml(indent === 0 ? entry : [entry], this.order);
    if (text.search(UNSAFE) >= 0) this.isSafe = false;
    const margin = ' '.repeat(Math.max(indent - 2, 0));
    this.out.add(text.slice(indent === 0 ? 0 : 2, -1).replace(/\n(?=[^\n])/g, `\n${margin}`));
  }
}
