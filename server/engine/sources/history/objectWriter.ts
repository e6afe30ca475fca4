/** The one rule for who wrote a current object. It runs for every value. */
import { sum } from '#common/collections/sum';
import { truncate } from '#common/text/escape';
import { isObject } from '#engine/kube/decode/jsonText';
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';

/** The API server refuses a longer name of a manager. */
const MAX_NAME_LENGTH = 128;

/** An entry of `managedFields`. */
export interface ManagerEntry {
  readonly name: string;
  readonly hasSubresource: boolean;
  /** Called only if several managers compete, since it may have to parse. */
  readonly readFields: () => JsonValue | undefined;
}

/**
 * Finds the manager without a subresource that has the most fields outside metadata and status, or
 * else the first. So a kubelet, an autoscaler or a program that adds an annotation is not the writer.
 */
export function findObjectWriter(entries: readonly ManagerEntry[]): string | undefined {
  const managers = entries.filter(({ name, hasSubresource }) => name !== '' && !hasSubresource);
  const name = managers.length > 1 ? findMostFields(managers) : managers[0]?.name;
  return name && truncate(name, MAX_NAME_LENGTH);
}

/** Applies `findObjectWriter` to an object in JSON. */
export function findJsonWriter(object: JsonValue): string | undefined {
  const entries = listAt(object, 'metadata', 'managedFields').map((entry) => ({
    name: textAt(entry, 'manager'),
    hasSubresource: textAt(entry, 'subresource') !== '',
    readFields: () => valueAt(entry, 'fieldsV1'),
  }));
  return findObjectWriter(entries);
}

function findMostFields(managers: readonly ManagerEntry[]): string | undefined {
  // A manager has an entry for each operation and API version that it used.
  const counts = new Map<string, number>();
  for (const { name, readFields } of managers) {
    counts.set(name, (counts.get(name) ?? 0) + countContentFields(readFields()));
  }

  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0];
}

/** Counts the fields of a field set, at any depth, without those of the metadata and the status. */
function countContentFields(fields: JsonValue | undefined): number {
  if (!isObject(fields)) return 0;

  const { 'f:metadata': _metadata, 'f:status': _status, ...content } = fields;

  // A damaged field set may be too deep for recursion, so go through it level by level.
  let count = 0;
  for (let level = [content]; level.length > 0;) {
    count += sum(level.map((set) => Object.keys(set).length));
    level = level.flatMap((set) => Object.values(set).filter(isObject));
  }

  return count;
}
