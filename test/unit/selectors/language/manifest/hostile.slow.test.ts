/** Texts written to cause as much work as possible. */
import { describe, expect, it } from 'vitest';
import type * as counted from '#selectors/language/manifest/manifestFile';
import { bySize } from '#test/testSize';
import { stepCounter } from '../../../support/countSteps';

const SIZE = bySize(3000, 10_000);

const upTo = (size: number, part: (i: number) => string): string => {
  const parts: string[] = [];
  for (let length = 0; length < size;) {
    const next = part(parts.length);
    parts.push(next);
    length += next.length;
  }
  return parts.join('');
};
const pod = (labels: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata: {labels: ${labels}}\n`;
const list = (before: string): string => `apiVersion: v1\nkind: List\n${before}items:\n`;
const again =
  (text: string) =>
  (size: number): string =>
    upTo(size, () => text);

type Make = (size: number) => string;

const proportional: readonly (readonly [string, Make])[] = [
  ['empty documents', again('---\n')],
  ...[
    ...['---\na: {labels: b}\n', 'apiVersion: v1, kind: Pod, labels: {a: b}, ', '"labels'],
    ...['labels: ', '&labels ', '*labels ', '!labels ', '- labels\n', '? labels\n'],
    ...['labels: |\n', 'labels: \ud800\n', '- apiVersion: labels/', 'labels: {{ a\n'],
    ...['labelSelector: a=b\n', '---\napiVersion: v1\nkind: Service\nspec: {selector: {a: b}}\n'],
  ].map(
    (part) => [JSON.stringify(part), (size: number) => pod('{a: b}') + again(part)(size)] as const,
  ),
  ['small documents', (size) => upTo(size, (i) => `---\n${pod(`{app: w${i}}`)}`)],
  ['documents that each hold a command', (size) => upTo(size, (i) => `--- kubectl${i}\n`)],
  [
    'documents with CR line endings',
    (size) => upTo(size, (i) => `---\r${pod(`{a: b ${i}}`).replaceAll('\n', '\r')}`),
  ],
  [
    'documents with mixed line ends',
    (size) => upTo(size, (i) => `---${['\n', '\r', '\r\n'][i % 3]!}${pod('{a: b c}')}`),
  ],
  [
    'a long document end marker',
    (size) => `${upTo(size, () => '---\nx\n')}... ${' '.repeat(size)}`,
  ],
  [
    'nested lists',
    (size) =>
      `${pod('{a: b}')}spec:\n${upTo(size, () => ` - ${'['.repeat(300)}${']'.repeat(300)}\n`)}`,
  ],
  [
    'alias bombs',
    (size) =>
      upTo(
        size,
        () =>
          `---\napiVersion: v1\nkind: Pod\na0: &a0 {k: v}\n${Array.from({ length: 9 }, (_, i) => `a${i + 1}: &a${i + 1} {<<: [*a${i}, *a${i}, *a${i}, *a${i}, *a${i}]}\n`).join('')}metadata: {labels: *a9}\n`,
      ),
  ],
  ['anchors', (size) => `${pod('*a5')}x:\n${upTo(size, (i) => `- &a${i} {b${i}: c}\n`)}`],
  [
    'expressions on one line',
    (size) =>
      `{"apiVersion":"apps/v1","kind":"Deployment","spec":{"selector":{"matchExpressions":[${upTo(size, (i) => `{"key":"a${i}"},`)}]}}}`,
  ],
  [
    'the same expression again and again on one line',
    (size) =>
      `{"apiVersion":"apps/v1","kind":"Deployment","spec":{"selector":{"matchExpressions":[${upTo(3 * size, () => '{"key":"a","operator":"Exists"},')}]}}}`,
  ],
  [
    'very many values of one expression',
    (size) =>
      `apiVersion: apps/v1\nkind: Deployment\nspec: {selector: {matchExpressions: [{key: a, operator: In, values: [${upTo(size, () => 'b,')}]}]}}`,
  ],
  [
    'very many keys in a list',
    (size) =>
      `apiVersion: v1\nkind: Pod\nspec: {topologySpreadConstraints: [{matchLabelKeys: [${upTo(size, () => 'b,')}]}]}`,
  ],
  ['comments of ytt', (size) => `${pod('{a: b}')}x: ${upTo(size, () => 'a #@ "')}`],
  ['parameters that are not closed', (size) => `${pod('{a: b}')}x: ${upTo(size, () => '<< a.')}`],
  [
    'selectors that repeat themselves',
    (size) => upTo(size, () => `labelSelector: ${'a,'.repeat(bySize(400, 8_000))}a\n---\n`),
  ],
  [
    'a command with very many arguments',
    (size) =>
      `x:\n  command: [kubectl,${'a,'.repeat(size / 4)}]\n${upTo(size / 2, () => '  args: [a]\n')}`,
  ],
  ['templates that are never closed', (size) => `${pod('{a: b}')}x: ${upTo(size, () => '{{ ')}`],
  [
    'templates with unclosed quotes',
    (size) => `${pod('{a: b}')}x: ${upTo(size, () => '{{ \\" }}')}`,
  ],
  [
    'templates with unclosed comments',
    (size) => `${pod('{a: b}')}x: ${upTo(size, () => '{{ /* }}')}`,
  ],
  ['combining characters', (size) => pod(`{a: "${upTo(size, () => 'e\u0301\u0302')}"}`)],
  ['lone surrogates', (size) => pod(`{a: "${'\ud800'.repeat(size)}"}`)],
  ['NUL', (size) => `${pod('{a: b}')}${upTo(size, () => 'labels: \0\n')}`],
  ['line separators', (size) => `${pod('{a: b}')}${upTo(size, () => 'labels: a\u2028b: c\n')}`],
];

/**
 * Inputs whose work grows faster than their size until a limit stops it, with the maximum steps.
 */
const limited: readonly (readonly [string, number, Make])[] = [
  [
    'a list for very many aliases',
    20_000_000,
    (size) =>
      `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\na: &a\n${upTo(size / 2, () => '- x\n')}spec:\n  ingress:\n${upTo(size / 2, () => '  - from: *a\n')}`,
  ],
  [
    'a text for very many aliases',
    20_000_000,
    (size) =>
      `${list(`a: &a "${'a=b,'.repeat(3_000)}a"\n`)}${upTo(size, () => '- {apiVersion: autoscaling/v1, kind: Scale, status: {selector: *a}}\n')}`,
  ],
  [
    'a long key for very many aliases',
    200_000_000,
    (size) =>
      `${list(`a: &a {"${'k'.repeat(size / 2)}": v}\n`)}${upTo(size / 2, () => '- {apiVersion: v1, kind: Pod, metadata: {labels: *a}}\n')}`,
  ],
  [
    'Services that match no Pods',
    10_000_000,
    (size) =>
      upTo(
        size,
        (i) =>
          `---\n${i % 2 === 0 ? pod(i % 4 === 0 ? "{x: '1'}" : "{y: '1'}") : "apiVersion: v1\nkind: Service\nspec: {selector: {x: '1', y: '1'}}\n"}`,
      ),
  ],
];

const steps = stepCounter<typeof counted>('server/selectors/language/manifest/manifestFile.ts');

const stepsFor = (text: string): number =>
  steps(({ ManifestFile }) => {
    const file = new ManifestFile(text);
    file.analyze();
    file.selectorAt(text.length >> 1);
    file.completionContextAt(text.length >> 1);
  });

describe('the steps to analyze a manifest', () => {
  it.each(proportional)('grow linearly with the text: %s', (_, make) => {
    expect(stepsFor(make(2 * SIZE))).toBeLessThan(2.5 * stepsFor(make(SIZE)));
  });

  it.each(limited)('stay under a limit: %s', (_, most, make) => {
    expect(stepsFor(make(bySize(12_000, 40_000)))).toBeLessThan(most);
  });
});
