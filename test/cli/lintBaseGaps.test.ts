/** What `lint --base` says that it did not compare. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { Repository, workload, type Edits } from '#test/lint/gitRepository';

const OLD = workload('app: kiln');
const NEW = workload('app: oven');
const REMOTE = '"https://git.example.invalid/glaze?ref=v1"';

const lintChange = (before: Edits, after: Edits) => Repository.with(before).edit(after).lint();

describe('an object of Flux or Argo CD', () => {
  const object = (apiVersion: string, kind: string, spec: string): string =>
    `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: glaze}\nspec: {${spec}}\n`;
  const release = (spec: string): string =>
    object('helm.toolkit.fluxcd.io/v2', 'HelmRelease', spec);

  it.each([
    ['helm.toolkit.fluxcd.io/v2', 'HelmRelease', ['gitOps a.yaml']],
    ['kustomize.toolkit.fluxcd.io/v1', 'Kustomization', ['gitOps a.yaml']],
    ['source.toolkit.fluxcd.io/v1', 'OCIRepository', ['gitOps a.yaml']],
    ['argoproj.io/v1alpha1', 'Application', ['gitOps a.yaml']],
    ['argoproj.io/v1alpha1', 'AppProject', []],
    ['app.k8s.io/v1beta1', 'Application', []],
  ])('is named if it changed: %s %s', async (apiVersion, kind, gaps) => {
    const files = (spec: string): Edits => ({ 'a.yaml': object(apiVersion, kind, spec) });
    expect(await lintChange(files('a: 1'), files('a: 2'))).toMatchObject({ code: 0, gaps });
  });

  it.each<[string, Edits, string[]]>([
    ['gets a comment', { 'a.yaml': `# Hot.\n${release('a: 1')}` }, []],
    ['moves', { 'a.yaml': null, 'b.yaml': release('a: 1') }, []],
    ['gets a new neighbour', { 'b.yaml': release('a: 2').replace('glaze', 'clay') }, []],
    ['moves and changes', { 'a.yaml': null, 'b.yaml': release('a: 2') }, ['b.yaml']],
    ['gets a patch file', { 'patch.yaml': release('b: 1') }, ['patch.yaml']],
    ["gets another cluster's values", { 'a.yaml': release('a: 3') }, ['a.yaml']],
    [
      'gets an inline patch',
      { 'kustomization.yaml': 'patches: [{target: {kind: HelmRelease}, patch: "[]"}]' },
      ['kustomization.yaml'],
    ],
    [
      'gets an inline patch without a target',
      { 'kustomization.yaml': `patches: [{patch: ${JSON.stringify(release('b: 1'))}}]` },
      ['kustomization.yaml'],
    ],
  ])('that %s', async (_, edits, changedGaps) => {
    const before = {
      'a.yaml': release('a: 1'),
      'east/a.yaml': release('a: 3'),
      'kustomization.yaml': 'namespace: a',
    };
    expect(await lintChange(before, edits)).toMatchObject({ changedGaps });
  });

  it.each([
    ['release.yaml', ['kustomization.yaml']],
    ['service.yaml', []],
  ])('is named only if its own JSON patch changed: %s', async (name, changedGaps) => {
    const before = {
      'kustomization.yaml': `patches:
- {target: {kind: HelmRelease}, path: release.yaml}
- {target: {kind: Service}, path: service.yaml}`,
      'release.yaml': '[]',
      'service.yaml': '[]',
    };
    const after = { [name]: '[{op: remove, path: /spec/heat}]' };
    expect(await lintChange(before, after)).toMatchObject({ changedGaps });
  });
});

describe('a gap', () => {
  const BUILD = {
    'base/kustomization.yaml': 'resources: [a.yaml]',
    'base/a.yaml': OLD,
    'prod/kustomization.yaml': `resources: [../base, ${REMOTE}]
patches: [{path: patch.yaml}]
metadata: {annotations: {home: /shop}}
configMapGenerator: [{name: heat, files: [key=heat.txt]}]`,
    'prod/patch.yaml': OLD,
    'prod/heat.txt': '900',
  };
  const CHART = {
    '.etcd-list.yaml': 'charts: {kiln: {values: [hot.yaml]}}',
    'hot.yaml': 'heat: 900',
    'kiln/Chart.yaml': 'name: kiln\ndependencies: [{name: lib, repository: "file://../lib"}]',
    'kiln/templates/_helpers.tpl': '',
    'lib/values.yaml': '',
  };

  it.each<[Edits, string[]]>([
    [{ 'base/a.yaml': `${OLD}# Hot.` }, ['prod/kustomization.yaml']],
    [{ 'prod/patch.yaml': `${OLD}# Hot.` }, ['prod/kustomization.yaml']],
    [{ 'prod/heat.txt': null }, ['prod/kustomization.yaml']],
    [{ 'kiln/templates/_helpers.tpl': null }, ['kiln']],
    [{ 'kiln/templates': null }, ['kiln']],
    [{ 'kiln/templates/new.tpl': '' }, ['kiln']],
    [{ 'hot.yaml': 'heat: 1200' }, ['kiln']],
    [{ 'lib/values.yaml': 'heat: 1200' }, ['kiln']],
    [{ 'base/README.md': '', 'prod/README.md': '' }, []],
    [{ 'base/a.yaml': OLD.replaceAll('\n', '\r\n') }, []],
    [{ 'kiln/charts/lib-1.0.0.tgz': '', 'kiln/Chart.lock': '' }, []],
  ])('has changed by %j: %j', async (edits, changedGaps) => {
    const result = await lintChange({ ...BUILD, ...CHART }, edits);
    expect(result).toMatchObject({ changedGaps });
    expect(result.gaps).toEqual(['needsHelm kiln', 'build prod/kustomization.yaml']);
  });

  it('changes with any file of its folder, if Kustomize renders a chart there', async () => {
    const before = {
      'prod/kustomization.yaml': 'helmCharts: [{name: kiln}]',
      'prod/charts/kiln/values.yaml': 'heat: 900',
    };
    const { changedGaps } = await lintChange(before, {
      'prod/charts/kiln/values.yaml': 'heat: 1200',
    });
    expect(changedGaps).toEqual(['prod/kustomization.yaml']);
  });

  it('changes if its link leads to another file', async () => {
    const repository = Repository.with({ 'a.txt': OLD, 'b.txt': NEW, 'c.yaml': '' });
    const link = join(repository.root, 'link.yaml');
    symlinkSync('a.txt', link);
    repository.commit().edit({ 'link.yaml': null });
    symlinkSync('b.txt', link);
    expect((await repository.lint()).changedGaps).toEqual(['link.yaml']);
  });

  it('is named in the text if it changed, however many there are, and else counted', async () => {
    const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g'].map((it) => `${it}/kustomization.yaml`);
    const files = (some: string[], remote: string): Edits =>
      Object.fromEntries(some.map((name) => [name, `resources: [${remote}]`]));
    const repository = Repository.with(files(names, REMOTE));
    repository.edit(files(names.slice(1), REMOTE.replace('v1', 'v2')));

    const { stderr } = await repository.lint();
    expect(stderr.match(/\w\/kustomization\.yaml/g)).toEqual(names.slice(1));
    expect(stderr).toContain('Skipped 1 unchanged path ');
    expect((await repository.lint({ flags: ['--verbose'] })).stderr).toContain(names[0]);
  });

  it('changes with the target of its link, and with the commit of its submodule', async () => {
    const repository = Repository.with({ 'a.txt': OLD, 'b.yaml': '' });
    Repository.with({}).git(['clone', '--quiet', '.', join(repository.root, 'sub')]);
    symlinkSync('a.txt', join(repository.root, 'link.yaml'));
    expect((await repository.commit().lint()).changedGaps).toEqual([]);

    repository.git(['-C', 'sub', 'commit', '--quiet', '--allow-empty', '-mChange']);
    const { changedGaps } = await repository.commit({ 'a.txt': NEW }).lint({ base: 'HEAD^' });
    expect(changedGaps).toEqual(['link.yaml', 'sub']);
  });
});

describe.each([
  ['an LFS pointer', 'version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 11\n'],
  ['binary', gzipSync(OLD)],
  ['encrypted by git-crypt', Buffer.concat([Buffer.from('\0GITCRYPT\0'), Buffer.alloc(200, 0x9c)])],
])('an old file that is %s', (_, stored) => {
  const SECRET = 'apiVersion: v1\nkind: Secret\nmetadata: {name: key}\n';
  const FILES = {
    'app/kustomization.yaml':
      'resources: [a.yaml, key.yaml]\ncomponents: [../part]\npatches: [{path: patch.yaml}, {path: key-patch.yaml}]',
    'app/a.yaml': OLD,
    'app/key.yaml': SECRET,
    'app/key-patch.yaml': SECRET,
    'app/patch.yaml': workload('app: kiln, tier: hot'),
    'part/kustomization.yaml': 'kind: Component\ncommonLabels: {team: clay}',
  };

  it.each(['app/a.yaml', 'app/patch.yaml', 'app/kustomization.yaml', 'part/kustomization.yaml'])(
    'is not compared: %s',
    async (name) => {
      const { refused, gaps } = await lintChange({ ...FILES, [name]: stored }, FILES);
      expect(refused).toEqual([]);
      expect(gaps).toContain(`filtered ${name}`);
    },
  );

  const REPLICAS = '- {op: add, path: /spec/replicas, value: 2}';

  it.each([
    [
      'a merge patch',
      'apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: kiln}\nspec: {replicas: 2}',
    ],
    ['a JSON patch', REPLICAS],
  ])('is named, but hides no change, if it is %s without a selector', async (__, patch) => {
    const before = {
      'app/kustomization.yaml':
        'resources: [a.yaml]\npatches: [{path: patch.yaml, target: {name: kiln}}]',
      'app/a.yaml': OLD,
      'app/patch.yaml': stored,
    };
    expect(await lintChange(before, { 'app/a.yaml': NEW, 'app/patch.yaml': patch })).toMatchObject({
      refused: ['error app/a.yaml:6'],
      gaps: ['filtered app/patch.yaml'],
    });
  });

  it('gives no error if it is a component with labels and an inline patch', async () => {
    const name = 'part/kustomization.yaml';
    const component = `${FILES[name]}\npatches: [{target: {name: kiln}, patch: "${REPLICAS}"}]`;
    const result = await lintChange({ ...FILES, [name]: stored }, { [name]: component });
    expect(result.refused).toEqual([]);
    expect(result.gaps).toContain('build app/kustomization.yaml');
  });

  it('gives no error if it was a patch that has moved into its base', async () => {
    const after = {
      'app/kustomization.yaml': FILES['app/kustomization.yaml'].replace('{path: patch.yaml}, ', ''),
      'app/a.yaml': FILES['app/patch.yaml'],
      'app/patch.yaml': null,
    };
    const result = await lintChange({ ...FILES, 'app/patch.yaml': stored }, after);
    expect(result).toMatchObject({ refused: [], gaps: ['build app/kustomization.yaml'] });
  });

  it.each<[string, Edits]>([
    ['a Secret', { 'app/key.yaml': stored }],
    ["a Secret's patch", { 'app/key-patch.yaml': stored }],
    ['in another folder', { 'other/a.yaml': stored }],
  ])('hides no change if it is %s', async (__, old) => {
    const { refused } = await lintChange(
      { ...FILES, ...old },
      { ...FILES, 'app/a.yaml': workload('app: kiln, a: b') },
    );
    expect(refused).toEqual(['error app/a.yaml:6']);
  });
});
