import { expect } from 'vitest';

/**
 * The required JSON shape: a type name, alternatives such as `a|b`, or the shapes of the members.
 */
export type Shape = string | readonly [Shape] | { readonly [member: string]: Shape };

export const words = (text: string): string[] => text.trim().split(/\s+/);

export const each = (type: string, names: string): Record<string, string> =>
  Object.fromEntries(words(names).map((name) => [name, type]));

/** Fails if the JSON lacks a promised member or has the wrong type. Extra members are fine. */
export function expectShape(value: unknown, shape: Shape): void {
  expect(differences(value, shape, '')).toEqual([]);
}

function differences(value: unknown, shape: Shape, path: string): string[] {
  const type = typeOf(value);
  const wrongType = (wanted: string): string[] => [`${path} is ${type}, was ${wanted}`];
  if (typeof shape === 'string') return shape.split('|').includes(type) ? [] : wrongType(shape);
  if (isList(shape)) {
    if (!Array.isArray(value) || value.length === 0) return wrongType('an array with members');
    return value.flatMap((member, i) => differences(member, shape[0], `${path}[${i}]`));
  }
  if (type !== 'object') return wrongType('object');
  return Object.entries(shape).flatMap(([name, member]) =>
    differences((value as Record<string, unknown>)[name], member, `${path}.${name}`),
  );
}

const isList = (shape: Shape): shape is readonly [Shape] => Array.isArray(shape);

function typeOf(value: unknown): string {
  if (value === undefined) return 'missing';
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}
