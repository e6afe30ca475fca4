/** Finds the first field of a printed object that has a text. */
import { isObject } from '../decode/jsonText';
import type { JsonObject, JsonValue } from '../decode/jsonValue';
import { isChoice, UNDECODED } from '../kinds/draft';
import { metadataShape } from '../kinds/readObject';
import { type Field, type Shape, shapeOf } from '../kinds/shapes';
import { jsonNames } from '../print/order';

/** What the names of an object's members are. `shape` describes a struct, or a map's values. */
interface Layout {
  readonly names: 'root' | 'fields' | 'keys' | 'numbers';
  readonly shape?: Shape | undefined;
}

interface Member {
  /** The name is data, and not part of the kind's schema. */
  readonly isKey: boolean;
  readonly layout: Layout;
}

const NO_SCHEMA: Layout = { names: 'keys' };
const NUMBERED: Layout = { names: 'numbers' };

/** These repeat other fields, or name their writers. */
const SECONDARY = ['kubectl.kubernetes.io/last-applied-configuration', 'managedFields'];

type Test = (value: string | number | bigint) => boolean;

/**
 * The path of the first string, number or map key that passes `test`, in the order of kubectl's
 * JSON, but with the `SECONDARY` members last. Without a `shape`, all names below the top are keys,
 * except those of the metadata.
 */
export function firstField(
  object: JsonObject,
  shape: Shape | undefined,
  test: Test,
): string | undefined {
  const find = (skipped: readonly string[]): string | undefined =>
    pathIn(object, { names: 'root', shape }, test, skipped)?.replace(/^\./, '');
  const first = find([]);
  return SECONDARY.some((name) => first?.includes(name)) ? (find(SECONDARY) ?? first) : first;
}

function pathIn(
  value: JsonValue,
  layout: Layout,
  test: Test,
  skipped: readonly string[],
): string | undefined {
  if (typeof value !== 'object' && typeof value !== 'boolean') return test(value) ? '' : undefined;

  if (Array.isArray(value)) {
    for (const [index, element] of (value as readonly JsonValue[]).entries()) {
      const rest = pathIn(element, layout, test, skipped);
      if (rest !== undefined) return `[${index}]${rest}`;
    }
  } else if (isObject(value)) {
    for (const name of jsonNames(value, 'kubectl')) {
      const member = searchedMember(layout, name);
      if (member === undefined || skipped.includes(name)) continue;

      const rest =
        member.isKey && test(name) ? '' : pathIn(value[name] ?? null, member.layout, test, skipped);
      if (rest !== undefined) return pathStep(name) + rest;
    }
  }

  return undefined;
}

const pathStep = (name: string): string =>
  /^[\w-]+$/.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;

/** The names and indexes in a path of `firstField`. */
export const pathSteps = (path: string): string[] =>
  (path.match(/"(?:[^"\\]|\\.)*"|[\w-]+/g) ?? []).map((step) =>
    step.startsWith('"') ? (JSON.parse(step) as string) : step,
  );

const structLayout = (shape: Shape | undefined): Layout =>
  shape === undefined ? NO_SCHEMA : { names: 'fields', shape };

/** Says how to search a member: whether its name counts as a key, and its layout. Undefined if it is not searched. */
function searchedMember({ names, shape }: Layout, name: string): Member | undefined {
  if (names === 'keys') return { isKey: true, layout: structLayout(shape) };
  if (names === 'numbers' || name === UNDECODED) return { isKey: false, layout: NUMBERED };

  if (names === 'root') {
    if (name === 'metadata') return { isKey: false, layout: structLayout(metadataShape()) };
    if (name === 'apiVersion' || name === 'kind') return { isKey: false, layout: NO_SCHEMA };
  }

  const field = shape && fieldNamed(shape, name);
  if (field === undefined) return { isKey: true, layout: NO_SCHEMA };

  const { type, container } = field;

  // Field sets only repeat the names of fields, and the version is etcd's, not the object's.
  if (type === 'fieldsv1' || (name === 'resourceVersion' && shape?.name === 'ObjectMeta')) {
    return undefined;
  }

  const inner = typeof type === 'string' ? undefined : shapeOf(type);
  const layout: Layout =
    container === 'map' ? { names: 'keys', shape: inner } : structLayout(inner);
  return { isKey: false, layout };
}

/** Finds a field by its JSON name, also in the inlined messages, whose members are printed in their place. */
function fieldNamed(shape: Shape, name: string): Field | undefined {
  for (const field of shape.fields) {
    if (field.name === name) return field;

    const isInline = field.name === '' || isChoice(shape);
    if (!isInline || typeof field.type === 'string') continue;

    const inner = fieldNamed(shapeOf(field.type), name);
    if (inner !== undefined) return inner;
  }

  return undefined;
}
