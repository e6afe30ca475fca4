import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { asciiYaml } from '#engine/kube/print/yaml';

it('quotes only the keys and texts that need an escape', () => {
  const data = { plain: 'a\nb\n', menu: 'café\n🍰\n', größe: '010', list: ['\u00a0'] };
  expect(asciiYaml({ kind: 'ConfigMap', data }).split('\n')).toEqual([
    'data:',
    '  "gr\\u00f6\\u00dfe": "010"',
    '  list:',
    '  - "\\u00a0"',
    '  menu: "caf\\u00e9\\n\\U0001f370\\n"',
    '  plain: |',
    '    a',
    '    b',
    'kind: ConfigMap',
    '',
  ]);
});

it('marks a key that its escapes make too long for YAML', () => {
  const value = { ['é'.repeat(200)]: 1 };
  expect(asciiYaml(value)).toMatch(/^\? "/);
  expect(parse(asciiYaml(value))).toEqual(value);
});

it('prints only ASCII, which parses to the same values', async () => {
  const units = Array.from('aé日🍰 \n\t\r"\\:#-1\0\x7f\x85\u2028\ufeff\uffff');
  const text = fc.string({ unit: fc.constantFrom(...units) });
  await fc.assert(
    fc.property(fc.dictionary(text, fc.oneof(text, fc.array(text))), (data) => {
      const printed = asciiYaml({ data });
      expect(printed).toMatch(/^[\t\n -~]*$/);
      expect(parse(printed)).toEqual({ data });
    }),
  );
});
