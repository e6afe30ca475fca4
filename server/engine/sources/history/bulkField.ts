/** Finds the field that makes objects large. */
import { sum } from '#common/collections/sum';
import { isObject } from '#engine/kube/decode/jsonText';
import type { JsonObject, JsonValue } from '#engine/kube/decode/jsonValue';
import { estimateJsonBytes } from '#engine/kube/print/estimateJsonBytes';
import { listAt } from '#engine/lists/targets/jsonFields';
import { ITEM, MAX_DEPTH, type Path } from './changes';

/** A smaller field is left out, so that a map of many entries takes no memory. */
const MIN_SHARE = 0.1;

export interface FieldShare {
  readonly path: Path;
  /** Of the object's JSON, from 0 to 1. */
  readonly share: number;
}

/**
 * Measures an object's large fields. The items of a list count together. A path ends where `masked`
 * hides the names below it.
 */
export function measureFields(whole: JsonObject, masked = whole): FieldShare[] {
  const wholeBytes = estimateJsonBytes(whole);
  const below = (parent: Path, values: JsonValue[], shown: JsonValue[]): FieldShare[] => {
    // The names inside managedFields would read like the object's own fields.
    if (parent.length === MAX_DEPTH || parent.at(-1) === 'managedFields') return [];

    const shownChildren = childrenOf(shown);
    return [...childrenOf(values)].flatMap(([name, inner]) => {
      const share = sum(inner.map((each) => estimateJsonBytes(each))) / wholeBytes;
      const shownInner = shownChildren.get(name);
      if (share < MIN_SHARE || shownInner === undefined) return [];

      const path = [...parent, name];
      return [{ path, share }, ...below(path, inner, shownInner)];
    });
  };

  return below([], [whole], [masked]);
}

/** The deepest field that holds half of these objects on average. Each is given by its large fields. */
export function findBulkField(objects: readonly (readonly FieldShare[])[]): FieldShare | undefined {
  return [...Map.groupBy(objects.flat(), ({ path }) => JSON.stringify(path)).values()]
    .map((same) => ({
      path: same[0]?.path ?? [],
      share: sum(same.map(({ share }) => share)) / objects.length,
    }))
    .filter(({ share }) => share >= 1 / 2)
    .sort((a, b) => b.path.length - a.path.length)[0];
}

/** The values one level further down, by their step in a path. */
function childrenOf(values: readonly JsonValue[]): Map<string, JsonValue[]> {
  const children = new Map<string, JsonValue[]>();
  const add = (name: string, child: JsonValue): void => {
    const siblings = children.get(name) ?? [];
    siblings.push(child);
    children.set(name, siblings);
  };

  for (const value of values) {
    if (isObject(value)) for (const [name, child] of Object.entries(value)) add(name, child);
    else for (const item of listAt(value)) add(ITEM, item);
  }

  return children;
}
