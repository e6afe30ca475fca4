/** The one rule for who wrote a current object. It runs for every value. */
import { sum } from '#common/collections/sum';
import { truncate } from '#common/text/escape';
import { isObject } from '#engine/kube/decode/jsonText';
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import type { WireReader } from '#engine/kube/decode/wire';
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';

/** The API server refuses a longer name of a manager. */
const MAX_NAME_LENGTH = 128;
const NO_CONTENT = ['f:metadata', 'f:status'];

/** An entry of `managedFields`. */
export interface ManagerEntry {
  readonly name: string;
  readonly hasSubresource: boolean;
  /** Counts its fields outside metadata and status, at any depth. Called only if several managers compete. */
  readonly countFields: () => number;
}

/**
 * Finds the manager without a subresource that has the most fields outside metadata and status, or
 * else the first. So a kubelet, an autoscaler or a program that adds an annotation is not the writer.
 */
export function findObjectWriter(entries: readonly ManagerEntry[]): string | undefined {
  const managers = entries.filter(({ name, hasSubresource }) => name !== '' && !hasSubresource);

  // The first usually made the object, and has by far the most fields to count.
  const isContested = managers.slice(1).some(({ countFields }) => countFields() > 0);
  const name = isContested ? findMostFields(managers) : managers[0]?.name;
  return name && truncate(name, MAX_NAME_LENGTH);
}

/** Applies `findObjectWriter` to an object in JSON. */
export function findJsonWriter(object: JsonValue): string | undefined {
  const entries = listAt(object, 'metadata', 'managedFields').map((entry) => ({
    name: textAt(entry, 'manager'),
    hasSubresource: textAt(entry, 'subresource') !== '',
    countFields: () => countContentFields(valueAt(entry, 'fieldsV1')),
  }));
  return findObjectWriter(entries);
}

function findMostFields(managers: readonly ManagerEntry[]): string | undefined {
  // A manager has an entry for each operation and API version that it used.
  const counts = new Map<string, number>();
  for (const { name, countFields } of managers) {
    counts.set(name, (counts.get(name) ?? 0) + countFields());
  }

  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0];
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPEN = 0x7b;
const CLOSE = 0x7d;

/** Like `countContentFields`, for the JSON at a reader's position. Parsing it would slow a scan of Pods by a third. */
export function countStoredFields(reader: WireReader): number {
  const { bytes, end } = reader;
  let [count, depth, isContent] = [0, 0, false];
  for (let at = reader.at; at < end; at++) {
    if (bytes[at] === OPEN) depth++;
    else if (bytes[at] === CLOSE) depth--;
    if (bytes[at] !== QUOTE) continue;

    // Each text in a field set is the name of a field.
    const start = ++at;
    while (at < end && bytes[at] !== QUOTE) at += bytes[at] === BACKSLASH ? 2 : 1;
    if (depth === 1) isContent = !NO_CONTENT.some((name) => reader.isAsciiAt(start, at, name));
    if (isContent) count++;
  }

  return count;
}

/** Counts the fields of a field set, at any depth, without those of the metadata and the status. */
function countContentFields(fields: JsonValue | undefined): number {
  if (!isObject(fields)) return 0;

  const content = Object.fromEntries(
    Object.entries(fields).filter(([name]) => !NO_CONTENT.includes(name)),
  );

  // A damaged field set may be too deep for recursion, so go through it level by level.
  let count = 0;
  for (let level = [content]; level.length > 0;) {
    count += sum(level.map((set) => Object.keys(set).length));
    level = level.flatMap((set) => Object.values(set).filter(isObject));
  }

  return count;
}
