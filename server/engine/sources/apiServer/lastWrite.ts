import type { JsonValue } from '#engine/kube/decode/jsonValue';
import { textAt, valueAt } from '#engine/lists/targets/jsonFields';

/**
 * The latest time at which an object is known to have been written, in RFC 3339. Empty if it shows
 * none. Kubernetes writes these times in UTC, so their texts sort as the times do.
 */
export function lastWriteOf(object: JsonValue): string {
  const managed = valueAt(object, 'metadata', 'managedFields');
  const entries: readonly JsonValue[] = Array.isArray(managed) ? managed : [];
  const created = textAt(object, 'metadata', 'creationTimestamp');
  return entries.map((entry) => textAt(entry, 'time')).reduce(laterTime, created);
}

export const laterTime = (a: string, b: string): string => (b > a ? b : a);
