/** What `lint --base` reports for plain files and Kustomize. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { GIT_ENV, Repository, workload, type Edits } from '#test/lint/gitRepository';
import { runCommand } from '#test/processes/inProcess';
import { baseLint } from '../compat/contract';
import { expectShape } from '../compat/shape';

const OLD = workload('app: kiln');
const NEW = workload('app: oven');
const QUIET = { refused: [], gaps: [] };

const lintChange = (before: Edits, after: Edits, paths = ['.']) =>
  Repository.with(before).edit(after).lint({ paths });

/** The claim template's labels are on line 14. */
const statefulSet = (labels: string): string =>
  `${workload('app: kiln', { kind: 'StatefulSet' })}  volumeClaimTemplates:
    - metadata:
        labels: {${labels}}
        name: data
`;

describe('plain files', () => {
  it('names the old selector and the revision, and fails', async () => {
    const repository = Repository.with({ 'a.yaml': OLD }).edit({ 'a.yaml': NEW });
    const commit = repository.git(['rev-parse', 'HEAD']);
    const title = `main (${commit.slice(0, 8)})`;

    const result = await repository.lint({ base: 'main' });

    expect(result).toMatchObject({
      code: 1,
      refused: ['error a.yaml:6'],
      message: `The server will refuse this selector: it cannot change, and Deployment kiln in ${title} has app=kiln.`,
    });
    expect(result.base).toEqual({ revision: 'main', commit, compared: 1, notCompared: [] });
    expect(result.stderr).toContain(`Compared 1 workload with ${title}.\n`);
  });

  it.each<[string, Edits, Edits, string]>([
    ['a removed label', { 'a.yaml': workload('app: kiln, x: z') }, { 'a.yaml': OLD }, 'a.yaml:5'],
    [
      'a claim template',
      { 'a.yaml': statefulSet('v: a') },
      { 'a.yaml': statefulSet('v: b') },
      'a.yaml:14',
    ],
    ['a renamed file', { 'a.yaml': OLD }, { 'a.yaml': null, 'b.yaml': NEW }, 'b.yaml:6'],
    ['a moved file', { 'a/a.yaml': OLD }, { a: null, 'é b/a.yaml': NEW }, 'é b/a.yaml:6'],
    [
      'a second document',
      { 'a.yaml': OLD },
      { 'a.yaml': `${workload('a: b', { name: 'b' })}---\n${NEW}` },
      'a.yaml:18',
    ],
    ['one of two variants', { 'a.yaml': OLD, 'b.yaml': NEW }, { 'a.yaml': NEW }, 'a.yaml:6'],
  ])('reports a change in %s', async (_, before, after, place) => {
    expect(await lintChange(before, after)).toMatchObject({
      refused: [`error ${place}`],
      gaps: [],
    });
  });

  it('compares a single named file', async () => {
    const { refused } = await lintChange({ 'a.yaml': OLD }, { 'a.yaml': NEW }, ['a.yaml']);
    expect(refused).toEqual(['error a.yaml:6']);
  });

  const forced = ', annotations: {argocd.argoproj.io/sync-options: Force=true}';
  it.each([
    ['another order', workload('app: kiln, x: z'), workload('x: "z", app: kiln')],
    ['a label of the Pods', OLD, workload('app: kiln', { labels: 'app: kiln, x: z' })],
    ['another name', OLD, workload('app: oven', { name: 'oven' })],
    ['another namespace', OLD, workload('app: oven', { metadata: ', namespace: b' })],
    ['another kind', OLD, workload('app: oven', { kind: 'DaemonSet' })],
    ['a deleted workload', OLD, '# Nothing\n'],
    ['a workload that Argo CD recreates', OLD, workload('app: oven', { metadata: forced })],
    [
      "a workload with Flux's force as a label",
      OLD,
      workload('app: oven', { metadata: ', labels: {kustomize.toolkit.fluxcd.io/force: enabled}' }),
    ],
    [
      'a repaired selector that the server never took',
      workload('app: klin', { labels: 'app: kiln' }),
      OLD,
    ],
    ['an API version that allows the change', OLD, NEW.replace('apps/v1', 'extensions/v1beta1')],
    ['a custom resource', OLD.replace('apps/', 'a.example/'), NEW.replace('apps/', 'a.example/')],
  ])('is quiet for %s', async (_, before, after) => {
    expect(await lintChange({ 'a.yaml': before }, { 'a.yaml': after })).toMatchObject(QUIET);
  });

  it('is quiet for a new workload with the name of one that stays', async () => {
    const after = { 'b/a.yaml': NEW };
    expect(await lintChange({ 'a/a.yaml': OLD }, after)).toMatchObject(QUIET);
  });

  it.each<[string, Edits, Edits]>([
    ['two have left', { 'a/a.yaml': OLD, 'b/a.yaml': NEW }, { a: null, b: null, 'c/a.yaml': NEW }],
    ['two have arrived', { 'a/a.yaml': OLD }, { a: null, 'b/a.yaml': OLD, 'c/a.yaml': NEW }],
    [
      'a template hides a name in the old folder',
      { 'a/a.yaml': OLD },
      { 'a/a.yaml': workload('app: kiln', { name: '"${NAME}"' }), 'c/a.yaml': NEW },
    ],
  ])('reports no moved workload if %s', async (_, before, after) => {
    const { refused, gaps } = await lintChange(before, after);
    expect(refused).toEqual([]);
    expect(gaps).toContain('ambiguous c/a.yaml');
  });

  it.each([
    ['selector', workload('app: "${APP}"')],
    ['name', workload('app: oven', { name: '"${NAME}"' })],
    ['namespace', workload('app: oven', { metadata: ', namespace: "${TEAM}"' })],
    ['condition', `{{- if .on }}\n${NEW}{{- end }}\n`],
  ])('says that a workload with a templated %s was not compared', async (_, text) => {
    expect(await lintChange({ 'a.yaml': OLD }, { 'a.yaml': text })).toMatchObject({
      refused: [],
      gaps: ['unknown a.yaml'],
    });
  });

  it.each([
    ['app', ['information app/a.yaml:6']],
    ['', ['information app/a.yaml:6']],
    ['other', ['error app/a.yaml:6']],
  ])('knows what Flux recreates, if it forces the folder %s', async (path, refused) => {
    const flux = `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: a}\nspec: {path: ./${path}, force: true}\n`;
    const before = { 'app/a.yaml': OLD, 'flux.yaml': flux };
    expect(await lintChange(before, { 'app/a.yaml': NEW })).toMatchObject({ refused });
  });

  const OWN = 'GitRepository flux-system';
  it.each([
    ['a nearer one without force', [`${OWN} ./ true`, `${OWN} ./app false`], 'error'],
    ['a nearer one with force', [`${OWN} ./ false`, `${OWN} ./app true`], 'information'],
    ['two for one folder', [`${OWN} ./app true`, `${OWN} ./app false`], 'error'],
    ['an OCIRepository', ['OCIRepository vendor ./app true'], 'error'],
    ['another GitRepository', [`${OWN} ./ false`, 'GitRepository vendor ./app true'], 'error'],
    ['its only GitRepository', ['GitRepository fleet ./app true'], 'information'],
    ['its own OCIRepository', ['OCIRepository flux-system ./app true'], 'information'],
  ])("lets Flux's nearest Kustomization decide about force: %s", async (_, all, level) => {
    const documents = all.map((words, i) => {
      const [kind = '', name = '', path = '', force = ''] = words.split(' ');
      return `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: k${i}}\nspec: {sourceRef: {kind: ${kind}, name: ${name}}, path: ${path}, force: ${force}}\n`;
    });
    const before = { 'app/a.yaml': OLD, 'flux.yaml': documents.join('---\n') };
    const { refused } = await lintChange(before, { 'app/a.yaml': NEW });
    expect(refused).toEqual([`${level} app/a.yaml:6`]);
  });

  it("names a GitRepository's new tag as not compared", async () => {
    const source = (tag: string): Edits => ({
      'source.yaml': `apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: a}\nspec: {ref: {tag: ${tag}}}\n`,
    });
    const { gaps } = await lintChange(source('v1'), source('v2'));
    expect(gaps).toEqual(['gitOps source.yaml']);
  });

  it('names the file that forces, and passes even if the rule is set to error', async () => {
    const flux = (spec: string): string =>
      `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: a}\nspec: {${spec}force: true}\n`;
    const before = {
      '.etcd-list.yaml': 'severity: {immutable-selector: error}\nfailOn: warning\n',
      'a-sample.yaml': flux(''),
      'sync.yaml': flux('path: ./app, '),
      'app/a.yaml': OLD,
    };
    const { code, message } = await lintChange(before, { 'app/a.yaml': NEW });
    expect(message).toContain('Flux may then recreate the workload, since sync.yaml has force');
    expect(code).toBe(0);
  });

  it.each([
    ['the flag', 'app', '{}', ['--fail-on=remark'], 0],
    ['the project file', 'app', 'failOn: hint', [], 0],
    ['no force', 'other', 'severity: {immutable-selector: remark}', ['--fail-on=remark'], 1],
  ])('fails on remarks only if Flux does not force: %s', async (_, path, project, flags, code) => {
    const flux = `apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: a}\nspec: {path: ./${path}, force: true}\n`;
    const before = { '.etcd-list.yaml': project, 'app/a.yaml': OLD, 'flux.yaml': flux };
    const result = await Repository.with(before).edit({ 'app/a.yaml': NEW }).lint({ flags });
    expect(result).toMatchObject({ code, refused: ['information app/a.yaml:6'] });
  });

  it('is quiet for a label that moves to an Application of Argo CD', async () => {
    const argo = `apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: a}\nspec: {source: {path: app, kustomize: {commonLabels: {team: clay}}}}\n`;
    const before = { 'app/a.yaml': workload('app: kiln, team: clay') };
    expect(await lintChange(before, { 'app/a.yaml': OLD, 'argo.yaml': argo })).toMatchObject(QUIET);
  });

  it("reports a change if only Argo CD gives the old Pods a selector's label", async () => {
    const argo = `apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: a}\nspec: {source: {path: app, kustomize: {commonLabels: {team: clay}}}}\n`;
    const old = workload('app: kiln, team: clay', { labels: 'app: kiln' });
    const before = { 'app/a.yaml': old, 'argo.yaml': argo };
    const { refused } = await lintChange(before, { 'app/a.yaml': NEW });
    expect(refused).toEqual(['error app/a.yaml:6']);
  });

  it('leaves the other findings as they are', async () => {
    const service =
      'apiVersion: v1\nkind: Service\nmetadata: {name: kiln}\nspec: {selector: {app: ovn}}\n';
    const repository = Repository.with({ 'a.yaml': OLD, 'b.yaml': service }).edit({
      'a.yaml': NEW,
    });
    const plain = await runCommand(['lint', '-ojson', repository.root]);
    const { otherFindings } = await repository.lint();
    expect(otherFindings).toHaveLength(1);
    expect(JSON.parse(plain.stdout)).toMatchObject({ findings: otherFindings });
  });
});

describe('Kustomize', () => {
  const overlay = (more = ''): string => `resources: [../base]\n${more}\n`;
  const tree = {
    'base/a.yaml': OLD,
    'base/kustomization.yaml': 'resources: [a.yaml]\n',
    'live/kustomization.yaml': overlay('commonLabels: {stage: live}'),
    'trial/kustomization.yaml': overlay('namePrefix: trial-'),
  };
  const live = (more: string): Edits => ({ 'live/kustomization.yaml': overlay(more) });

  it.each<[string, Edits, string]>([
    ['a changed label', live('commonLabels: {stage: real}'), 'live/kustomization.yaml:2'],
    ['a removed label', live(''), 'live/kustomization.yaml:1'],
    [
      'a patch',
      { ...live('commonLabels: {stage: live}\npatches: [{path: p.yaml}]'), 'live/p.yaml': NEW },
      'live/p.yaml:6',
    ],
  ])('marks the overlay for %s', async (_, after, place) => {
    expect(await lintChange(tree, after)).toMatchObject({ refused: [`error ${place}`], gaps: [] });
  });

  it('reports a change of the base once, and names its builds', async () => {
    const { refused, message } = await lintChange(tree, { 'base/a.yaml': NEW });
    expect(refused).toEqual(['error base/a.yaml:6']);
    expect(message).toMatch(/^In the build of live: .* also affects the build of trial\.$/);
  });

  it('follows a base outside the checked folder, also after it has moved', async () => {
    const after = {
      base: null,
      'core/a.yaml': NEW,
      'core/kustomization.yaml': tree['base/kustomization.yaml'],
      'live/kustomization.yaml': tree['live/kustomization.yaml'].replace('base', 'core'),
    };
    expect((await lintChange(tree, after, ['live'])).refused).toEqual(['error core/a.yaml:6']);
  });

  it.each(['.', 'base', 'base/a.yaml'])('only warns in %s if no overlay changes', async (path) => {
    const fixed = overlay('commonLabels: {app: fixed}');
    const before = { ...tree, 'live/kustomization.yaml': fixed, 'trial/kustomization.yaml': fixed };
    const result = await lintChange(before, { 'base/a.yaml': NEW }, [path]);
    expect(result).toMatchObject({ code: 0, refused: ['warning base/a.yaml:6'] });
    expect(result.message).toContain('is applied by itself');
  });

  it('compares a first kustomization with the plain files before it', async () => {
    const after = { 'kustomization.yaml': 'resources: [a.yaml]\ncommonLabels: {team: clay}\n' };
    const { refused } = await lintChange({ 'a.yaml': OLD }, after);
    expect(refused).toEqual(['error kustomization.yaml:2']);
  });

  it.each(['includeTemplates', 'includeSelectors'])(
    'reports the labels that %s adds to a StatefulSet',
    async (option) => {
      const before = {
        'a.yaml': statefulSet('v: a'),
        'kustomization.yaml': 'resources: [a.yaml]\n',
      };
      const text = `resources: [a.yaml]\nlabels: [{pairs: {team: clay}, ${option}: true}]\n`;
      const { refused } = await lintChange(before, { 'kustomization.yaml': text });
      expect(refused).toEqual(['error kustomization.yaml:2']);
    },
  );

  it.each<[string, Edits]>([
    [
      'a label outside the selector',
      live('commonLabels: {stage: live}\nlabels: [{pairs: {a: b}}]'),
    ],
    ['a new prefix', live('namePrefix: new-')],
    ['another spelling', live('labels: [{pairs: {stage: live}, includeSelectors: true}]')],
    ['a new overlay', { 'new/kustomization.yaml': overlay('commonLabels: {stage: new}') }],
  ])('is quiet for %s', async (_, after) => {
    expect(await lintChange(tree, after)).toMatchObject(QUIET);
  });

  it.each(['a.yaml', 'sub/a.yaml'])('is quiet if the build no longer lists %s', async (file) => {
    const before = {
      [file]: OLD,
      'kustomization.yaml': `resources: [${file}]\ncommonLabels: {a: b}\n`,
    };
    expect(await lintChange(before, { 'kustomization.yaml': 'resources: []\n' })).toMatchObject(
      QUIET,
    );
  });

  it.each([
    'replacements: [{source: {kind: ConfigMap}, targets: [{select: {kind: Deployment}, fieldPaths: [spec.selector.matchLabels.app]}]}]',
    'components: [../missing]',
    'helmCharts: [{name: kiln}]',
  ])('says that it cannot follow %s', async (more) => {
    const result = await lintChange(tree, live(`commonLabels: {stage: live}\n${more}`));
    expect(result).toMatchObject({ refused: [], gaps: ['build live/kustomization.yaml'] });
  });

  it('says that a kustomization alone is not compared', async () => {
    const { gaps } = await lintChange(tree, {}, ['base/kustomization.yaml']);
    expect(gaps).toEqual(['build base/kustomization.yaml']);
  });
});

describe('waivers', () => {
  const waived = (selector: string, reason = ''): string =>
    workload(selector, { comment: ` # etcd-list-ignore immutable-selector${reason}` });

  it('counts a new comment, and one with a new reason', async () => {
    expect(await lintChange({ 'a.yaml': OLD }, { 'a.yaml': waived('app: oven') })).toMatchObject(
      QUIET,
    );
    const after = { 'a.yaml': waived('app: oven', ' # again') };
    expect(await lintChange({ 'a.yaml': waived('app: kiln') }, after)).toMatchObject(QUIET);
  });

  it.each(['a/a.yaml', 'b/b.yaml'])('does not count an old comment, now in %s', async (file) => {
    const after = { a: null, [file]: waived('app: oven') };
    const { refused, message } = await lintChange({ 'a/a.yaml': waived('app: kiln') }, after);
    expect(refused).toEqual([`error ${file}:6`]);
    expect(message).toContain('the same ignore comment');
  });

  it("follows --ignore and today's project file", async () => {
    const repository = Repository.with({ 'a.yaml': OLD, '.etcd-list.yaml': 'wrong: 1\n' });
    repository.edit({
      'a.yaml': NEW,
      '.etcd-list.yaml': 'severity: {immutable-selector: warning}\n',
    });
    expect(await repository.lint()).toMatchObject({ code: 0, refused: ['warning a.yaml:6'] });
    expect(await repository.lint({ flags: ['--ignore=immutable-selector'] })).toMatchObject(QUIET);
    repository.edit({ '.etcd-list.yaml': 'exclude: [a.yaml]\n' });
    expect(await repository.lint()).toMatchObject({ ...QUIET, base: { compared: 0 } });
  });
});

it('names a chart, a link and a submodule as not compared, in one line and in SARIF', async () => {
  const repository = Repository.with({ 'a.txt': OLD, 'chart/Chart.yaml': 'name: kiln\n' });
  Repository.with({ 'a.yaml': OLD }).git(['clone', '--quiet', '.', join(repository.root, 'sub')]);
  symlinkSync('a.txt', join(repository.root, 'link.yaml'));
  symlinkSync('a.txt', join(repository.root, 'README.md'));
  symlinkSync('loop', join(repository.root, 'loop'));

  const { gaps, stdout, stderr } = await repository.commit().lint({ flags: ['--verbose'] });
  const args = ['lint', '--base=HEAD', '-osarif', repository.root];
  const sarif = await runCommand(args, { env: GIT_ENV });

  expect(gaps).toEqual(['needsHelm chart', 'link link.yaml', 'submodule sub']);
  expectShape(JSON.parse(stdout), baseLint);
  const line =
    /Compared 0 workloads .* Not compared: .*chart \(a chart needs --helm\); .*sub \(a submodule\)\./;
  expect(stderr).toMatch(line);
  expect(sarif.stdout).toMatch(line);
});
