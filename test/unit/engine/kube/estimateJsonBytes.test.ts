import { expect, it } from 'vitest';
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import { estimateJsonBytes } from '#engine/kube/print/estimateJsonBytes';
import { compactJson } from '#engine/kube/print/json';

it.each<[string, JsonValue]>([
  ['empty containers', { a: {}, b: [], c: '' }],
  ['nested values', { spec: { ports: [{ port: 80 }, { name: 'http' }], on: true, off: null } }],
  ['an int64', { generation: 2n ** 60n }],
  ['a long text with escapes', { script: 'echo "a"\n'.repeat(100) }],
  ['a long text that is not ASCII', { text: '布'.repeat(200) }],
])('is exact for %s', (_, value) => {
  expect(estimateJsonBytes(value)).toBe(Buffer.byteLength(compactJson(value)));
});

it('leaves out the escapes of a short text', () => {
  expect(estimateJsonBytes('a\nb')).toBe(5);
});
