import { expect, it } from 'vitest';
import { lineOfOffset, parseYamlData } from '#engine/kube/decode/yamlData';

const dataOf = (text: string): unknown[] => parseYamlData(text).map(({ data }) => data);

function errorOf(text: string): unknown {
  try {
    return dataOf(text);
  } catch (error) {
    return error;
  }
}

it.each([
  ['a: &x [1]\nb: *x\nc: &x 2\nd: *x', [{ a: [1], b: [1], c: 2, d: 2 }]],
  ['a: &x [&x 1]\nb: *x', [{ a: [1], b: 1 }]],
  ['a: &x k\n*x : 1', [{ a: 'k', k: 1 }]],
  ['a: 1\r---\ra: 2', [{ a: 1 }, { a: 2 }]],
  ['a: {{ b }}', [{ a: { '{ b }': null } }]],
  ['!!omap [a: 1]', [[{ a: 1 }]]],
  ['%YAML 1.1\n---\na: &x {b: 1}\nc: {<<: *x}', [{ a: { b: 1 }, c: { b: 1 } }]],
  ['', [null]],
])('reads %j', (text, data) => {
  expect(dataOf(text)).toEqual(data);
});

it.each([
  ['a: 1\nb: 2\n"a": 3', 10],
  ['x: [{a: 1, a: 2}]', 11],
])('refuses the duplicate key in %j', (text, offset) => {
  expect(errorOf(text)).toMatchObject({ message: 'Map keys must be unique', offset });
});

const levels = (count: number, wrap: (alias: string) => string): string =>
  `a0: &a0 []\n${Array.from({ length: count }, (_, i) => `a${i + 1}: &a${i + 1} ${wrap(`*a${i}`)}\n`).join('')}`;

it.each([
  ['has no anchor', 'a: *x', 'aliases'],
  ['names an anchor of another document', 'a: &x 1\n---\nb: *x', 'aliases'],
  ['is inside its own anchor', '&x {items: [*x]}', 'aliases'],
  ['doubles at each level', levels(40, (alias) => `[${alias}, ${alias}]`), 'aliases'],
  ['nests too deeply', levels(50, (alias) => `[[[[[[[[[[${alias}]]]]]]]]]]`), 'depth'],
])('refuses an alias that %s', (_, text, kind) => {
  expect(errorOf(text)).toMatchObject({ kind });
});

it('counts lines with any line break', () => {
  expect(lineOfOffset('a\nb\r\nc\rd', 7)).toBe(4);
});
