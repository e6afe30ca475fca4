/** Compares revisions of an object, and finds the writer in `managedFields`. It never returns a field's value. */
import { parseJson } from '#common/input/parseJson';
import { isObject, member } from '#engine/kube/decode/jsonText';
import { withoutManagedFields } from '#engine/kube/print/managedFields';
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';
import type { JsonObject, JsonValue } from '#engine/kube/decode/jsonValue';

/** Member names. An item of a list is `[]`. */
export type Path = readonly string[];
type Value = JsonValue | undefined;

export const MAX_DEPTH = 8;
export const ITEM = '[]';
/** The API server changes these by itself. */
const BOOKKEEPING = ['resourceVersion', 'generation', 'managedFields'];

export function changedPaths(older: Value, newer: Value, path: Path = []): Path[] {
  if (path[0] === 'metadata' && BOOKKEEPING.includes(path[1] ?? '')) return [];
  return differences(older, newer, path).map((each) => each.slice(0, MAX_DEPTH));
}

function differences(older: Value, newer: Value, path: Path): Path[] {
  if (isObject(older) && isObject(newer)) {
    return [...new Set([...Object.keys(older), ...Object.keys(newer)])].flatMap((name) =>
      changedPaths(member(older, name), member(newer, name), [...path, name]),
    );
  }

  if (Array.isArray(older) && Array.isArray(newer) && older.length === newer.length) {
    const items = listAt(newer);
    return listAt(older).flatMap((item, i) => changedPaths(item, items[i], [...path, ITEM]));
  }

  return older === newer ? [] : [path];
}

/** Cuts a name at its first control character. With a damaged length, that is where the next field starts. */
const safeName = (name: string): string => name.replace(/\p{Cc}.*/su, '…');

export const pathText = (path: Path): string =>
  path.map(safeName).join('.').replaceAll(`.${ITEM}`, ITEM);

interface Manager {
  readonly name: string;
  /** Differs between two entries, and between two writes that are a second apart. */
  readonly stamp: string;
  readonly time: string;
  readonly fields: Value;
}

const STAMP_FIELDS = ['manager', 'operation', 'subresource', 'time'];

function managersOf(object: JsonObject): Manager[] {
  return listAt(object, 'metadata', 'managedFields').flatMap((entry) => {
    const name = textAt(entry, 'manager');
    const stamp = STAMP_FIELDS.map((field) => textAt(entry, field)).join(' ');
    const [time, fields] = [textAt(entry, 'time'), valueAt(entry, 'fieldsV1')];
    return name === '' ? [] : [{ name: safeName(name), stamp, time, fields }];
  });
}

/**
 * Whether a manager's field set includes the path. An empty set owns the whole value. The items of a
 * list have keys that the path lacks.
 */
function owns(fields: Value, [step, ...rest]: Path): boolean {
  if (!isObject(fields)) return false;
  if (step === undefined || Object.keys(fields).length === 0) return true;
  if (step !== ITEM) return owns(member(fields, `f:${step}`), rest);
  return Object.entries(fields).some(([name, item]) => name !== '.' && owns(item, rest));
}

function onlyName(managers: readonly Manager[]): string | undefined {
  const [name, other] = new Set(managers.map((manager) => manager.name));
  return other === undefined ? name : undefined;
}

/** Reads a change's writer and time from `managedFields`, if exactly one entry has a new time or more fields. */
export function findStatedWrite(
  older: JsonObject,
  newer: JsonObject,
): { writer?: string; time?: string } {
  const before = managersOf(older);

  // An entry also changes when another writer takes or removes its fields.
  const [entry, other] = managersOf(newer).filter(({ stamp, fields }) =>
    before.every((old) => old.stamp !== stamp || hasMoreFields(old.fields, fields)),
  );
  if (entry === undefined || other !== undefined) return {};

  const { name: writer, stamp, time } = entry;
  const isNew = before.every((old) => old.stamp !== stamp);

  // An apply that changes no value gains fields, but keeps the time of its last change.
  if (time === '' || (!isNew && changedPaths(older, newer).length === 0)) return { writer };

  // An entry that is older than the previous write was copied, for example from a backup.
  return Date.parse(time) < (findWriteTime(older) ?? 0) ? {} : { writer, time };
}

function hasMoreFields(older: Value, newer: Value): boolean {
  if (!isObject(newer) || !isObject(older)) return isObject(newer);
  return Object.entries(newer).some(([name, each]) => hasMoreFields(member(older, name), each));
}

/** Who most likely made the change. Undefined unless one manager fits. */
export function findWriter(
  older: JsonObject,
  newer: JsonObject,
  changed: readonly Path[],
): string | undefined {
  const before = new Set(managersOf(older).map(({ stamp }) => stamp));
  const managers = managersOf(newer);
  const moved = managers.filter(({ stamp }) => !before.has(stamp));
  const owners = managers.filter(({ fields }) => changed.some((path) => owns(fields, path)));
  const both = owners.filter((owner) => moved.includes(owner));

  // A new timestamp is better evidence than owning a changed field, and both together are best.
  return onlyName(both) ?? onlyName(moved) ?? onlyName(owners);
}

/**
 * The only manager that owns all that changed. Undefined if the change removed something: its
 * writer leaves no trace, and the owner of what remains must not be blamed.
 */
export function findOwner(older: JsonObject, newer: JsonObject): string | undefined {
  const isSame = changedPaths(older, newer).length === 0;
  if (isSame || hasRemoval(withoutManagedFields(older), newer)) return undefined;
  return onlyName(managersOf(newer).filter(({ fields }) => ownsChanges(fields, older, newer, [])));
}

/**
 * Whether a field set includes every difference between two values. Unlike `owns`, it tells a list's
 * items apart: an eviction adds a condition that nobody owns, beside those of the kubelet.
 */
function ownsChanges(fields: Value, older: Value, newer: Value, path: Path): boolean {
  if (changedPaths(older, newer, path).length === 0) return true;
  if (!isObject(fields)) return false;
  if (Object.keys(fields).length === 0) return true;

  if (isObject(newer)) {
    return Object.entries(newer).every(([name, each]) =>
      ownsChanges(member(fields, `f:${name}`), valueAt(older, name), each, [...path, name]),
    );
  }

  const before = listAt(older);
  const ownsItem = (item: JsonValue, at: number): boolean =>
    ownsChanges(itemFields(fields, before[at], item), before[at], item, [...path, ITEM]);
  return Array.isArray(newer) && listAt(newer).every(ownsItem);
}

/** The field set of a list's item. Undefined if the item has moved, since nobody owns the order. */
function itemFields(fields: JsonObject, older: Value, newer: Value): Value {
  const name = Object.keys(fields).find((each) => isKeyOf(each, newer));
  if (name === undefined || (older !== undefined && !isKeyOf(name, older))) return undefined;
  return fields[name];
}

/** Whether a name in a field set, such as `k:{"type":"Ready"}`, stands for this item. */
function isKeyOf(name: string, item: Value): boolean {
  const key = name.startsWith('k:') ? (parseJson(name.slice('k:'.length)) as Value) : undefined;
  return isObject(key) && Object.entries(key).every(([field, is]) => valueAt(item, field) === is);
}

function hasRemoval(older: Value, newer: Value): boolean {
  if (isObject(older) && isObject(newer)) {
    return Object.entries(older).some(([name, each]) => hasRemoval(each, member(newer, name)));
  }

  const items = listAt(newer);
  return newer === undefined || listAt(older).some((each, i) => hasRemoval(each, items[i]));
}

/** The latest time in the object's `managedFields`, in milliseconds since 1970. */
export function findWriteTime(object: JsonObject): number | undefined {
  return listAt(object, 'metadata', 'managedFields')
    .map((entry) => Date.parse(textAt(entry, 'time')))
    .filter((time) => !Number.isNaN(time))
    .sort((a, b) => b - a)[0];
}

/** The one manager that owns the object's largest field, or else its only manager. Otherwise undefined. */
export function findAuthor(object: JsonObject): string | undefined {
  const managers = managersOf(object);
  const { path } = largestPath(object, []);
  return onlyName(managers.filter(({ fields }) => owns(fields, path))) ?? onlyName(managers);
}

function largestPath(value: Value, path: Path): { path: Path; size: number } {
  if (path.at(-1) === 'managedFields') return { path, size: 0 };

  const parts = isObject(value)
    ? Object.entries(value).map(([name, each]) => largestPath(each, [...path, name]))
    : listAt(value).map((item) => largestPath(item, [...path, ITEM]));
  let largest = { path, size: 0 };
  let size = typeof value === 'string' ? value.length : 1;
  for (const part of parts) {
    size += part.size;
    if (part.size > largest.size) largest = part;
  }

  return { path: largest.path, size };
}
