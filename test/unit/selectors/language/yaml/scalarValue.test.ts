import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isMap, isScalar, type YAMLMap } from 'yaml';
import { describe, expect, it } from 'vitest';
import { tryParseYaml } from '#selectors/language/yaml/parseYaml';
import {
  mapKeyText,
  parsePlainScalar,
  toText,
  type ScalarValue,
} from '#selectors/language/yaml/scalarValue';
import { scalarValue, type YamlTree, type YamlValue } from '#selectors/language/yaml/yamlTree';

interface ScalarCase {
  readonly id: string;
  readonly kind: string;
  readonly input: { readonly scalar?: string; readonly document?: string };
  readonly expect: {
    readonly json: string | null;
    readonly key?: string | null;
    readonly typed?: string | null;
  };
}

/** The JSON that Go makes of a value; undefined if it has none. */
function toJson(read: ScalarValue): string | undefined {
  switch (read.as) {
    case 'string':
      return JSON.stringify(read.text);
    case 'null':
      return 'null';
    case 'bool':
      return String(read.value);
    case 'int':
      return String(read.value);
    case 'float':
      if (!Number.isFinite(read.value)) return undefined;
      return Object.is(read.value, -0) ? '-0' : String(read.value);
    case 'unknown':
      return undefined;
  }
}

const file = readFileSync(join(import.meta.dirname, 'scalarValue.json'), 'utf8');
const { cases } = JSON.parse(file) as { readonly cases: readonly ScalarCase[] };
const scalars = cases.filter(({ input }) => input.scalar !== undefined);
const documents = cases.filter(({ input }) => input.document !== undefined);

function treeOf(text: string): YamlTree {
  const [tree, ...others] = tryParseYaml(text) ?? [];
  expect(others).toEqual([]);
  return tree!;
}

function pairOf(text: string): YAMLMap['items'][number] {
  const { node } = treeOf(text).root();
  expect(isMap(node), 'a map').toBe(true);
  return (node as YAMLMap).items[0]!;
}

/** A scalar read as a map value; undefined if its type is unknown. */
function valueOf(scalar: string) {
  const { value } = pairOf(`v: ${scalar}\n`);
  const read = isScalar(value) ? scalarValue(value) : undefined;
  return read?.as === 'unknown' ? undefined : read;
}

const OPEN = /^!!(?:timestamp|binary)/;

describe('scalars, as Kubernetes reads them', () => {
  it('has enough test vectors', () => {
    expect(scalars.length).toBeGreaterThanOrEqual(80);
  });

  it.each(scalars)('$id: $input.scalar', ({ input, expect: wanted }) => {
    const read = valueOf(input.scalar!);
    // Timestamps and binary values are left unknown, and so may be scalars that the Go library
    // rejects.
    if (read === undefined) expect(wanted.json === null || OPEN.test(input.scalar!)).toBe(true);
    else if (wanted.json !== null) expect(toJson(read)).toBe(wanted.json);
    else expect(toJson(read) ?? '""').toMatch(/^"|^null$/);
  });

  it.each(scalars.filter(({ kind }) => kind !== 'tag'))(
    'as a key, $id: $input.scalar',
    ({ input, expect: wanted }) => {
      const { key } = pairOf(`${input.scalar!}: 1\n`);
      const read = isScalar(key) ? scalarValue(key) : undefined;
      expect((read && mapKeyText(read)) ?? null).toBe(wanted.key);
    },
  );

  // Leaves out the scalars of unknown type, and those that a string field rejects.
  const inStringField = scalars.filter(
    ({ input, expect: wanted }) => wanted.typed !== null && valueOf(input.scalar!) !== undefined,
  );

  it.each(inStringField)('in a string field, $id: $input.scalar', ({ input, expect: wanted }) => {
    const read = valueOf(input.scalar!)!;
    expect(read.as === 'null' ? '' : toText(read)).toBe(wanted.typed);
  });

  // A regular expression that backtracks would run until the test times out.
  it.each([
    ['1', 'unknown'],
    ['0', 'unknown'],
    ['_', 'string'],
    ['.5', 'string'],
    ['1e', 'string'],
    ['-', 'string'],
    ['0x', 'string'],
  ])('reads %j repeated a million times as %s', (part, as) => {
    expect(parsePlainScalar(part.repeat(1_000_000)).as).toBe(as);
  });
});

describe('maps, as Kubernetes reads them', () => {
  it.each(documents.filter(({ expect: wanted }) => wanted.json !== null))(
    '$id: $input.document',
    ({ input, expect: wanted }) => {
      const tree = treeOf(input.document!);
      expect(plain(tree, tree.root())).toEqual(JSON.parse(wanted.json!) as unknown);
    },
  );
});

/** Converts to JSON; handles only what the test vectors contain. */
function plain(tree: YamlTree, value: YamlValue): unknown {
  if (!isMap(value.node)) {
    const read = scalarValue(value.node);
    return read === undefined
      ? tree.items(value).map((item) => plain(tree, item))
      : JSON.parse(toJson(read) ?? 'null');
  }
  return Object.fromEntries(
    tree.entries(value).flatMap((entry) => {
      const read = scalarValue(entry.key);
      const key = read && mapKeyText(read);
      return key === undefined ? [] : [[key, plain(tree, entry)]];
    }),
  );
}
