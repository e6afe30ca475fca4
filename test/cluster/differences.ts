/** Where two values differ. */
import { isObject } from '#engine/kube/decode/jsonText';
import type { JsonValue } from '#engine/kube/decode/jsonValue';

/** One line for each path, such as `spec.replicas: 2, not 3`. Upstream's value comes last. */
export function differences(ours: JsonValue, theirs: JsonValue, path = ''): string[] {
  if (Array.isArray(ours) && Array.isArray(theirs)) {
    const length = Math.max(ours.length, theirs.length);
    return Array.from({ length }, (_, i) =>
      member(ours[i] as JsonValue, theirs[i] as JsonValue, `${path}[${i}]`),
    ).flat();
  }
  if (isObject(ours) && isObject(theirs)) {
    const names = new Set([...Object.keys(ours), ...Object.keys(theirs)]);
    return [...names].flatMap((name) =>
      member(ours[name], theirs[name], path === '' ? name : `${path}.${name}`),
    );
  }
  return ours === theirs ? [] : [`${path}: ${short(ours)}, not ${short(theirs)}`];
}

function member(ours: JsonValue | undefined, theirs: JsonValue | undefined, path: string) {
  if (ours === undefined) return [`${path}: missing, not ${short(theirs)}`];
  if (theirs === undefined) return [`${path}: ${short(ours)}, not missing`];
  return differences(ours, theirs, path);
}

function short(value: JsonValue | undefined): string {
  const json = JSON.stringify(value, (_, inner: unknown) =>
    typeof inner === 'bigint' ? String(inner) : inner,
  );
  return json.length > 80 ? `${json.slice(0, 80)}…` : json;
}
