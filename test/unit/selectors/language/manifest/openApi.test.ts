/** A description of an API is no manifest, even if its schemas have `apiVersion` and `kind`. */
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';

const schemas = { title: 'a "{" b', properties: { apiVersion: {}, kind: {} } };

const codesOf = (text: string, fileName = 'api.yaml', document = 20): string[] =>
  new ManifestFile(text, { fileName, limits: { document } })
    .analyze()
    .diagnostics.map(({ code }) => code);

describe.each<[string, (value: object) => string]>([
  ['YAML', (value) => stringify(value)],
  ['quoted YAML', (value) => `\ufeff${stringify(value, { defaultKeyType: 'QUOTE_SINGLE' })}`],
  ['JSON', (value) => JSON.stringify(value, null, 2)],
  ['JSON on one line', (value) => JSON.stringify(value)],
])('a document of %s that is too large', (_, print) => {
  it('gets no mark with openapi or swagger at its top level', () => {
    expect(codesOf(print({ openapi: '3.1.0', schemas }))).toEqual([]);
    expect(codesOf(print({ schemas, swagger: '2.0' }))).toEqual([]);
  });

  it.each([
    ['the key is nested', { schemas, spec: { openapi: '3.1.0' } }, 'a.yaml'],
    ['the word is a value', { schemas, name: 'swagger' }, 'a.yaml'],
    ['it is an object', { apiVersion: 'a.io/v1', kind: 'Api', openapi: '3.1.0' }, 'a.yaml'],
    ['it is a kustomization', { openapi: { path: 'a.json' }, labels: [] }, 'kustomization.yaml'],
  ])('keeps its mark if %s', (_why, value, name) => {
    expect(codesOf(print(value), name)).toEqual(['not-checked']);
  });
});

const API = stringify({ openapi: '3.1.0', schemas });

it('marks a large manifest that follows an OpenAPI document', () => {
  expect(codesOf(`${API}---\napiVersion: v1\nkind: Service\n`)).toEqual(['not-checked']);
});

it('reports a syntax error in a small OpenAPI document', () => {
  expect(codesOf(`${API}paths: [\n`, 'api.yaml', 1000)).toEqual(['syntax']);
});
