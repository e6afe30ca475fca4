import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { UNSAFE } from '#engine/kube/print/json';
import { yamlText } from '#engine/kube/print/yaml';
import { libraryYaml, quotedYaml } from '#engine/kube/print/yamlLibrary';
import { runs } from '#test/testSize';
import { objects } from './fixtures';
import type { JsonValue } from '#engine/kube/decode/jsonValue';

function expectAsLibrary(value: JsonValue): void {
  for (const order of ['given', 'kubectl'] as const) {
    const text = libraryYaml(value, order);
    expect(yamlText(value, order)).toBe(text.search(UNSAFE) < 0 ? text : quotedYaml(value, order));
  }
}

const ascii = Array.from({ length: 95 }, (_, i) => String.fromCharCode(32 + i));
const parts = [
  ...['a', 'Z', '0', '1', '10', '0x', '0o', 'e', '_', '.', '-', '+', ':', ' ', '#', '\n', '\n\n'],
  ...['\t', '"', "'", '---', '...', '%', '<<', '~', 'no', 'True', 'null', '.inf', '2026-01-02'],
  ...['T03:04:05Z', 'é', '\x01', '\ud800', 'a long text that may be folded in quotes'],
];
const text = fc.oneof(
  { weight: 50, arbitrary: fc.string({ unit: fc.constantFrom(...parts), maxLength: 4 }) },
  { weight: 20, arbitrary: fc.string({ maxLength: 3 }) },
  { weight: 1, arbitrary: fc.constant('a\u202e') },
);
const { value } = fc.letrec<{ value: JsonValue }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4, depthSize: 'medium' },
    text,
    fc.oneof(fc.integer(), fc.double(), fc.bigInt(), fc.boolean(), fc.constant(null)),
    fc.array(tie('value'), { maxLength: 3 }),
    fc.dictionary(text, tie('value'), { maxKeys: 4 }),
  ),
}));

it('prints any value as the YAML library does', async () => {
  await fc.assert(fc.property(value, expectAsLibrary), runs(300, 3000));
});

it('prints each character at the start, in the middle and at the end as the library does', () => {
  const texts = ascii.flatMap((one) => [
    one,
    `${one}a`,
    `${one} a`,
    `a${one}`,
    `a ${one}a`,
    `-${one}`,
  ]);
  const entries = Object.fromEntries(texts.map((one) => [one, one]));
  expectAsLibrary({ ...entries, inner: [entries, texts] });
});

it('prints long keys, a time with a tab, __proto__ and whole objects as the library does', () => {
  for (let length = 1021; length < 1027; length++) {
    expectAsLibrary([{ a: { ['k'.repeat(length)]: [1], ['1'.repeat(length)]: { b: 2 } } }]);
  }
  expectAsLibrary({ '2001-01-01\t1:01:01': ['2001-01-01 1:01:01\tZ'] });
  expectAsLibrary(JSON.parse('{"a":{"__proto__":"x\\ny"}}') as JsonValue);
  expectAsLibrary(objects.map(({ json }) => json as JsonValue));
});
