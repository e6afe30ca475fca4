/** Random mutations of valid texts, JSON and bytes. */
import { isObject } from '#engine/kube/decode/jsonText';
import { compactJson } from '#engine/kube/print/json';
import type { Random } from '../random';
import type { JsonValue } from '#engine/kube/decode/jsonValue';

const marks = [
  ...['', ',', '=', '==', '!=', '!', '(', ')', '<', '>', ' in ', ' notin ', ' ', '\t', '\n', '\0'],
  ...['\\', '/', '..', '.', '"', '{', '}', '[', ']', ':', '-', '0', '9223372036854775808', '1e999'],
  ...['null', 'true', 'ä', 'ſ', '\ud800', '\u2028', '\ufffd', '\u{1f600}', '__proto__', 'A'],
];

/** One to three changes: a part removed, doubled or moved, or something inserted. */
export function mutateText(random: Random, text: string): string {
  let changed = text;
  for (let left = 1 + random.below(3); left > 0; left--) {
    const at = random.below(changed.length + 1);
    const end = Math.min(changed.length, at + random.below(random.pick([2, 4, 40])));
    const part = changed.slice(at, end);
    const rest = changed.slice(0, at) + changed.slice(end);
    const to = random.below(rest.length + 1);
    const put = random.pick([random.pick(marks), random.pick(marks), part, part + part]);
    const place = random.below(2) === 0 ? at : to;
    changed = rest.slice(0, place) + put + rest.slice(place);
  }
  // Replaces lone surrogates, which UTF-8 cannot encode.
  return Buffer.from(changed).toString();
}

export function mutateBytes(random: Random, bytes: Uint8Array): Uint8Array {
  let changed = bytes;
  for (let left = 1 + random.below(3); left > 0 && changed.length > 0; left--) {
    changed = random.damage(changed);
  }
  return changed;
}

const scalars: readonly JsonValue[] = [
  ...['', 'text', '5', 'YQ==', '2024-01-01T00:00:00Z', '100m', 'true', 'null'],
  ...[null, true, false, 0, 1, -1, 1.5, 2 ** 31, 2 ** 32, 1e300, 9223372036854775807n],
  ...[[], {}, [null], [1], ['a'], { a: 'b' }, { a: null }, { a: { b: 1 } }],
];

/** Replaces one nested value, or changes the case of one member's name. */
export function mutateJson(random: Random, value: JsonValue): JsonValue {
  const inside = isObject(value) ? Object.entries<JsonValue>(value) : [];
  if (Array.isArray(value) && value.length > 0 && random.below(8) > 0) {
    const list = [...(value as readonly JsonValue[])];
    const at = random.below(list.length);
    list[at] = mutateJson(random, list[at]!);
    return list;
  }
  if (inside.length === 0 || random.below(8) === 0) return random.pick(scalars);
  const member = random.pick(inside);
  if (random.below(10) === 0) member[0] = otherCase(random, member[0]);
  else member[1] = mutateJson(random, member[1]);
  return Object.fromEntries(inside);
}

function otherCase(random: Random, name: string): string {
  const at = random.below(name.length);
  const letter = name.charAt(at);
  const other = letter === letter.toUpperCase() ? letter.toLowerCase() : letter.toUpperCase();
  return name.slice(0, at) + other + name.slice(at + 1);
}

export const jsonBytes = (value: JsonValue): Uint8Array => Buffer.from(compactJson(value));
