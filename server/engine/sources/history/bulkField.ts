/** Finds the field that makes an object large. */
import { sum } from '#common/collections/sum';
import { isObject } from '#engine/kube/decode/jsonText';
import type { JsonObject, JsonValue } from '#engine/kube/decode/jsonValue';
import { compactJson } from '#engine/kube/print/json';
import { listAt } from '#engine/lists/targets/jsonFields';
import { ITEM, MAX_DEPTH, pathText } from './changes';

/**
 * The deepest path that holds half of the object's JSON, or empty if there is none. The items of a
 * list count together. The path ends where `masked` hides the names below it.
 */
export function findBulkField(whole: JsonObject, masked: JsonObject): string {
  const half = sizeOf([whole]) / 2;
  const path: string[] = [];
  let values: JsonValue[] = [whole];
  let shown: JsonValue[] = [masked];

  // The names inside managedFields would read like the object's own fields.
  while (path.length < MAX_DEPTH && path.at(-1) !== 'managedFields') {
    const [name, inner] = [...childrenOf(values)].find(([, each]) => sizeOf(each) >= half) ?? [];
    const shownInner = name === undefined ? undefined : childrenOf(shown).get(name);
    if (name === undefined || inner === undefined || shownInner === undefined) break;

    path.push(name);
    [values, shown] = [inner, shownInner];
  }

  return pathText(path);
}

const sizeOf = (values: readonly JsonValue[]): number =>
  sum(values.map((value) => compactJson(value).length));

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
