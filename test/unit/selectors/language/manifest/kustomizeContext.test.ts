import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { parseKustomization } from '#selectors/language/kustomize/kustomization';
import { KustomizeContext } from '#selectors/language/kustomize/kustomizeContext';
import { summarizeFile } from '#selectors/language/manifest/summaries/summarizeFile';
import { tempFolder } from '#test/tempFolder';
import { analyseYaml, marks } from './support';

const deployment = (selector: string, labels = '{}'): string => `apiVersion: apps/v1
kind: Deployment
spec:
  selector: ${selector}
  template: {metadata: {labels: ${labels}}, spec: {containers: [{name: a, image: a}]}}
`;

/** The codes for `apps/patches/web.yaml`, checked alone in a repository with these other files. */
async function codes(text: string, files: Record<string, string>, git = '.git'): Promise<string[]> {
  const root = tempFolder({ ...files, [git]: '' });
  const place = { index: new ObjectIndex(), path: join(root, 'apps/patches/web.yaml') };
  const { diagnostics } = await new KustomizeContext().apply(analyseYaml(text), place);
  return diagnostics.map(({ code }) => code);
}

const PATCHES = { 'apps/patches/kustomization.yaml': 'patches: [{path: web.yaml}]' };

describe('a file that a kustomization names', () => {
  it.each([
    ['apps/patches/kustomization.yaml', 'patches: [{path: ./web.yaml}]'],
    ['apps/patches/kustomization.yaml', 'kind: Component\npatches: [{path: web.yaml}]'],
    ['apps/kustomization.yml', 'patchesStrategicMerge: [patches/web.yaml]'],
    ['apps/prod/Kustomization', 'patches: [../patches/web.yaml]'],
    [
      'clusters/eu/prod/kustomization.yaml',
      'patchesJson6902: [{path: ../../../apps/patches/web.yaml}]',
    ],
  ])('is a patch of %s: %j', async (name, text) => {
    expect(await codes(deployment('{}'), { [name]: text })).toEqual([]);
  });

  it.each([
    [{}],
    [{ 'apps/kustomization.yaml': 'patches: [{path: web.yaml}]' }],
    [{ 'apps/kustomization.yaml': 'patches: {' }],
    [{ ...PATCHES, 'apps/kustomization.yaml': 'resources: [patches/web.yaml]' }],
  ])('is a whole object with %j', async (files) => {
    expect(await codes(deployment('{}'), files)).toEqual(['request']);
  });

  it.each([
    [deployment('{matchLabels: {app: web}}', '{tier: db}'), []],
    [deployment('{matchLabels: {app: null}}', '{app: web, old: null}'), []],
    [deployment('{matchLabels: {app: web}}', '{app: db}'), ['template-labels']],
    [deployment('{}', '{team: a/b}'), ['label-value']],
    [deployment('{matchExpressions: [{key: a, operator: In}]}'), ['values']],
  ])('gets only the errors that no base can repair: %j', async (text, wanted) => {
    expect(await codes(text, PATCHES)).toEqual(wanted);
  });

  it.each([
    ['{}', 'commonLabels: {app: web}', []],
    ['{}', 'labels: [{pairs: {app: web}, includeTemplates: true}]', ['request']],
    ['{matchLabels: {app: web}}', 'labels: [{pairs: {app: web}, includeTemplates: true}]', []],
    ['{matchLabels: {app: web}}', 'labels: [{pairs: {app: web}}]', ['template-labels']],
    ['{matchLabels: {app: web}}', 'commonLabels: {tier: db}', ['template-labels']],
  ])('gets labels as a resource: %s with %s', async (selector, labels, wanted) => {
    const files = { 'apps/kustomization.yaml': `resources: [patches/web.yaml]\n${labels}` };
    expect(await codes(deployment(selector), files)).toEqual(wanted);
  });
});

describe('an error that a build may repair', () => {
  const CONFLICT = deployment('{matchLabels: {app: web}}', '{app: db}');
  const listing = (rest: string) => ({
    'apps/kustomization.yaml': `resources: [patches/web.yaml]\n${rest}`,
  });

  it.each([
    'patches: [{path: other.yaml}]',
    'replacements: [{path: r.yaml}]',
    'transformers: [t.yaml]',
    'fieldOfTheFuture: true',
    'components: [https://example.com/part]',
    'labels: [{pairs: {tier: db}, fields: [{path: spec/x}]}]',
  ])('is a warning with %s', async (rest) => {
    for (const text of [CONFLICT, deployment('{matchLabels: {app: _X_}}')]) {
      expect(await codes(text, listing(rest))).toEqual(['probably-invalid']);
    }
  });

  it.each([
    ['[{op: remove, path: /spec/app}]', []],
    ['[{op: replace, path: /spec/selector, value: {app: web}}]', ['request']],
  ])('is in the label beside an empty selector, so %s leaves %j', async (patch, wanted) => {
    const text = 'apiVersion: v1\nkind: Service\nspec:\n  selector:\n  app: web\n';
    const files = listing(`patches: [{target: {kind: Service}, patch: '${patch}'}]`);
    expect(await codes(text, files)).toEqual(wanted);
  });

  it('is not reported if the build replaces the label', async () => {
    for (const text of [CONFLICT, deployment('{matchLabels: {app: _X_}}')]) {
      expect(await codes(text, listing('commonLabels: {app: shop}'))).toEqual([]);
    }
  });

  it.each([
    'namePrefix: a-\nimages: [{name: a}]',
    'patches: [{patch: "{}"}]',
    'commonLabels: {tier: db}',
    'labels: [{pairs: {app: web}}]',
  ])('is reported with %j', async (rest) => {
    expect(await codes(CONFLICT, listing(rest))).toEqual(['template-labels']);
  });

  it('does not include broken YAML', async () => {
    expect(await codes(`${CONFLICT}a: [`, listing('transformers: [t.yaml]'))).toContain('syntax');
  });
});

describe('the search for kustomizations', () => {
  const BESIDE = { 'prod/kustomization.yaml': 'patches: [../apps/patches/web.yaml]' };

  it('stays in the repository', async () => {
    expect(await codes(deployment('{}'), BESIDE)).toEqual([]);
    expect(await codes(deployment('{}'), BESIDE, 'apps/.git')).toEqual(['request']);
  });

  it('reads only the folders above a file that is in no repository', async () => {
    expect(await codes(deployment('{}'), BESIDE, 'other/.git')).toEqual(['request']);
    expect(await codes(deployment('{}'), PATCHES, 'other/.git')).toEqual([]);
  });

  it.each([
    ['an overlay', { 'prod/kustomization.yaml': 'resources: [../apps]\ncommonLabels: {app: web}' }],
    [
      'a component',
      {
        'prod/kustomization.yaml': 'resources: [../apps]\ncomponents: [../c]',
        'c/kustomization.yaml': 'kind: Component\ncommonLabels: {app: web}',
      },
    ],
  ])('finds the labels that %s adds to a base', async (_, files) => {
    const base = { 'apps/kustomization.yaml': 'resources: [patches/web.yaml]' };
    expect(await codes(deployment('{matchLabels: {app: web}}'), { ...base, ...files })).toEqual([]);
  });
});

it('takes a document with a $patch directive for a patch', () => {
  expect(marks(deployment('{$patch: replace, matchLabels: {app: web}}'))).toEqual([]);
});

it('reads the namespace and templated labels of a kustomization, and its inline patches', () => {
  const text = 'namespace: web\npatches: [{patch: "a: b"}]\ncommonLabels:\n  env: ${ENV}\n';
  expect(parseKustomization(text, tmpdir())).toMatchObject({
    isComponent: false,
    namespace: 'web',
    resources: [],
    components: [],
    patches: [],
    edits: [
      {
        target: { kind: '', name: '', namespace: '' },
        path: ['a'],
        mayBeInvalid: false,
        text: 'b',
      },
    ],
    lateEdits: [],
    affixes: ['', ''],
    hasCharts: false,
    hasUnknownSelectors: false,
    labels: [{ key: 'env', value: undefined, isInSelectors: true, isInTemplates: true }],
  });
});

it('joins the index with outer kustomizations once, until either differs', async () => {
  const root = tempFolder({
    'a/.git': '',
    'a/kustomization.yaml': 'namespace: a',
    'b/.git': '',
    'b/kustomization.yaml': 'namespace: b',
  });
  const [context, index, other] = [new KustomizeContext(), new ObjectIndex(), new ObjectIndex()];
  const near = (name: string, of = index) => context.overlaysNear([join(root, name)], of);
  expect(await near('a/web.yaml')).toBe(await near('a/db.yaml'));
  expect([...(await near('b/web.yaml')).byFolder.keys()]).toEqual([join(root, 'b')]);
  for (const [name, each] of Object.entries({ 'b/web.yaml': index, 'b/db.yaml': other })) {
    each.set(join(root, name), { objects: [], editedKeys: ['app'] });
    expect((await near(name, each)).files.has(join(root, name))).toBe(true);
  }
});

it('reads a saved kustomization only when the index lacks it, and only once', async () => {
  const fileName = 'kustomization.yaml';
  const folder = tempFolder({ '.git': '', [fileName]: 'namespace: first' });
  const [context, index, path] = [
    new KustomizeContext(),
    new ObjectIndex(),
    join(folder, fileName),
  ];
  const namespace = async () => (await context.overlaysNear([path], index)).at(path)?.namespace;
  index.set(path, summarizeFile('namespace: unsaved', { fileName, folder }, []));
  expect(await namespace()).toBe('unsaved');
  index.set(path, undefined);
  writeFileSync(path, 'namespace: second');
  expect(await namespace()).toBe('second');
  writeFileSync(path, 'namespace: third');
  const other = await context.overlaysNear([path], new ObjectIndex());
  expect(other.at(path)?.namespace).toBe('second');
});
