/**
 * The order in which kubectl prints members: sorted, in JSON by bytes, in YAML so that numbers in
 * names count as numbers.
 */
import { compareUtf8 } from '#common/go/goText';
import { isObject } from '../decode/jsonText';
import type { JsonObject, JsonValue } from '../decode/jsonValue';

/** `given` is the order of the object's own members; `kubectl` sorts all but fields by number. */
export type MemberOrder = 'given' | 'kubectl';

/** Fields by number stay in order of their numbers. */
const UNDECODED = 'x-undecoded';

/**
 * The order inside a member: inherited, except that the numbered fields in `x-undecoded` keep theirs.
 * An ordinary map may have a key of that name too.
 */
export function orderWithin(order: MemberOrder, name: string, value: JsonValue): MemberOrder {
  const isNumbered = name === UNDECODED && isObject(value) && Object.keys(value).every(isNumber);
  return isNumbered ? 'given' : order;
}

const isNumber = (name: string): boolean => /^\d+$/.test(name);

/** The names of the members, in the order of JSON. Upstream: maps in `encoding/json`. */
export function jsonNames(object: JsonObject, order: MemberOrder): string[] {
  const names = Object.keys(object);
  if (order === 'given') return names;
  return names.length > FEW_NAMES ? names.sort(compareUtf8) : insertionSort(names);
}

/** Up to here, an insertion sort beats the calls that `Array.prototype.sort` makes. */
const FEW_NAMES = 32;

function insertionSort(names: string[]): string[] {
  for (let i = 1; i < names.length; i++) {
    const name = names[i] ?? '';
    let at = i;
    for (; at > 0 && compareUtf8(names[at - 1] ?? '', name) > 0; at--) {
      names[at] = names[at - 1] ?? '';
    }

    names[at] = name;
  }

  return names;
}

/** Orders keys as kubectl's YAML does, with numbers by value. Upstream: `keyList.Less` of `go.yaml.in/yaml/v2`. */
export function compareYamlKeys(a: string, b: string): number {
  if (a === b) return 0;

  // Most names first differ in a letter.
  let same = 0;
  while (a.charCodeAt(same) === b.charCodeAt(same)) same++;
  const [p, q] = [a.charCodeAt(same), b.charCodeAt(same)];
  if (isAsciiLetter(p) && isAsciiLetter(q)) return p - q;

  const left = Array.from(a);
  const right = Array.from(b);
  let at = 0;
  while (at < left.length && left[at] === right[at]) at++;
  const [x, y] = [left[at], right[at]];
  if (x === undefined || y === undefined) return left.length - right.length;

  const isLetterX = isLetter(x);
  const isLetterY = isLetter(y);
  if (isLetterX && isLetterY) return compareUtf8(x, y);
  if (isLetterX || isLetterY) return isLetterY ? -1 : 1;
  return compareNumbers(left, right, at) || compareUtf8(x, y);
}

/** Compares two strings that first differ at `at`, where neither has a letter. */
function compareNumbers(left: readonly string[], right: readonly string[], at: number): number {
  // A zero after other digits is no leading zero, so upstream starts both numbers at 1.
  const isZeroInside = (left[at] === '0' || right[at] === '0') && followsDigits(left, at);
  const [m, mEnd] = numberAt(left, at, isZeroInside);
  const [n, nEnd] = numberAt(right, at, isZeroInside);

  // Of equal numbers, the one with fewer leading zeros comes first.
  if (m === n) return mEnd - nEnd;
  return m < n ? -1 : 1;
}

/** Whether the digits just before `at` include a nonzero one. */
function followsDigits(characters: readonly string[], at: number): boolean {
  for (let i = at - 1; i >= 0; i--) {
    const character = characters[i] ?? '';
    if (!isDigit(character)) return false;
    if (character !== '0') return true;
  }

  return false;
}

/** The digits from here on as Go's int64, which overflows, and where they end. */
function numberAt(characters: readonly string[], at: number, goesOn: boolean): [bigint, number] {
  let end = at;
  let number = goesOn ? 1n : 0n;
  for (; isDigit(characters[end] ?? ''); end++) {
    const digit = (characters[end]?.codePointAt(0) ?? 0) - 0x30;
    number = BigInt.asIntN(64, number * 10n + BigInt(digit));
  }

  return [number, end];
}

const isAsciiLetter = (code: number): boolean => (code | 0x20) >= 0x61 && (code | 0x20) <= 0x7a;

const isLetter = (character: string): boolean => /^\p{L}/u.test(character);

const isDigit = (character: string): boolean => /^\p{Nd}/u.test(character);
