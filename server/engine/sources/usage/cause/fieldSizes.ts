/** Finds the field that takes most of the bytes of a group's typical objects. */
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { isSecret } from '#engine/kube/print/secrets';
import { listAt, textAt } from '#engine/lists/targets/jsonFields';
import type { LargestField } from '#protocol/reports/etcdUsage';
import { findBulkField, measureFields, type FieldShare } from '../../history/bulkField';
import { ITEM } from '../../history/changes';

export interface FieldSizes {
  readonly fields: readonly FieldShare[];
  readonly managers: number;
}

/** Measures the fields of an object that a report may name. */
export function measureObject(json: JsonObject, kind = textAt(json, 'kind')): FieldSizes {
  const mayName = ({ path }: FieldShare): boolean => {
    // The names of a Secret's entries and annotations may be secret too.
    if (isSecret({ kind })) return path.length === (path[0] === 'metadata' ? 2 : 1);

    // Every small object is mostly metadata.
    return path.join('.') !== 'metadata' && !path.includes(ITEM);
  };

  const managers = listAt(json, 'metadata', 'managedFields').map((each) => textAt(each, 'manager'));
  return { fields: measureFields(json).filter(mayName), managers: new Set(managers).size };
}

/** `typical` are at even steps through the bytes, so each counts the same. An unreadable one has no large field. */
export function findLargestField(
  typical: readonly (FieldSizes | undefined)[],
): LargestField | undefined {
  const found = findBulkField(typical.map((each) => each?.fields ?? []));
  if (found === undefined) return undefined;

  const field = { steps: found.path, share: found.share };
  if (found.path.join('.') !== 'metadata.managedFields') return field;
  return { ...field, managers: Math.max(...typical.map((each) => each?.managers ?? 0)) };
}
