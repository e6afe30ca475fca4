/** Reads and removes the members of a manifest, by paths such as `spec.claimRef`. */
import { edit, objectOf, objectsOf } from '../../kube/convert/edit';
import type { Conversion } from '../../kube/convert/edit';
import type { JsonObject, JsonValue } from '../../kube/decode/jsonValue';

/** The random end of a generated name. Upstream: `apimachinery/pkg/util/rand`. */
const RANDOM_END = /^[bcdfghjklmnpqrstvwxz2456789]{5}$/;
/** A generated name keeps this much of its prefix. Upstream: `MaxGeneratedNameLength`. */
const MAX_PREFIX_LENGTH = 58;

export const TOKEN_TYPE = 'kubernetes.io/service-account-token';
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

export function valueAt(object: JsonObject, path: string): JsonValue | undefined {
  let value: JsonValue | undefined = object;
  for (const name of path.split('.')) value = objectOf(value)[name];
  return value;
}

export const objectAt = (object: JsonObject, path: string): JsonObject =>
  objectOf(valueAt(object, path));

export const objectsAt = (object: JsonObject, path: string): JsonObject[] =>
  objectsOf(valueAt(object, path));

export const textOf = (value: JsonValue | undefined): string =>
  typeof value === 'string' ? value : '';

export const without = (object: JsonObject, names: readonly string[]): JsonObject =>
  Object.fromEntries(Object.entries(object).filter(([name]) => !names.includes(name)));

export function remove(path: string, names: readonly string[]): Conversion {
  return (object) => edit(object, path, (parent) => without(parent, names));
}

export function isGeneratedName(name: JsonValue | undefined, prefix: string): boolean {
  const start = prefix.slice(0, MAX_PREFIX_LENGTH);
  return textOf(name).startsWith(start) && RANDOM_END.test(textOf(name).slice(start.length));
}

/** Until 1.24, Kubernetes made such a Secret for each ServiceAccount. */
export function isGeneratedToken(
  name: JsonValue | undefined,
  account: JsonValue | undefined,
): boolean {
  return isGeneratedName(name, `${textOf(account)}-token-`);
}
