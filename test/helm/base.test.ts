/** `lint --helm --base`, with a real Helm and a real Git. */
import { symlinkSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { GIT_ENV, Repository, type Edits } from '#test/lint/gitRepository';
import { below, deployment, HELPERS, LABELS, METADATA, OVEN, service, WRONG } from './charts';
import { describeHelm, lintHelm, packed } from './support';

const QUIET = { refused: [], gaps: [] };
const RENAMED = HELPERS.replace('app: oven', 'part: oven');
const FROM_VALUES = HELPERS.replace('app: oven', 'app: {{ .Values.part }}');

const withLabel = (label: string): string => {
  const labels = `${LABELS}\n        ${label}`;
  return deployment({ selector: labels, labels });
};

const needs = (version: string, repository = 'https://charts.example.invalid'): string =>
  `${METADATA}dependencies: [{name: glaze, version: ${version}, repository: "${repository}"}]\n`;

const library = (version: string, helpers = FROM_VALUES): Record<string, string> => ({
  'glaze/Chart.yaml': `apiVersion: v2\nname: glaze\nversion: ${version}\ntype: library\n`,
  'glaze/templates/_helpers.tpl': helpers,
});

describeHelm('lint --base', (helm) => {
  const env = { PATH: dirname(helm) + delimiter + GIT_ENV.PATH };
  const ovenRepository = (files: Edits = {}, beside: Edits = {}): Repository =>
    Repository.with({ ...below('oven', { ...OVEN, ...files }), ...beside });
  const lint = (repository: Repository, flags: string[] = [], paths = ['.']) =>
    repository.lint({ flags: ['--helm', ...flags], paths, env });
  const lintChange = (before: Edits, after: Edits) =>
    lint(ovenRepository(before).edit(below('oven', after)));

  it("marks the helper's line once for all workloads", async () => {
    const second = { 'templates/second.yaml': deployment({ suffix: '-b' }) };
    const { refused, message } = await lintChange(second, { 'templates/_helpers.tpl': RENAMED });
    expect(refused).toEqual(['error oven/templates/_helpers.tpl:3']);
    expect(message).toContain('has app=oven,release={{ .Release.Name }}.');
    expect(message).toContain('also affects Deployment {{ .Release.Name }}-oven-b.');
  });

  it("marks the template's own label, and leaves the other findings as they are", async () => {
    const repository = ovenRepository({ 'templates/service.yaml': service(WRONG) });
    repository.edit({ 'oven/templates/deployment.yaml': withLabel('tier: hott') });
    const { refused, otherFindings } = await lint(repository);
    expect(refused).toEqual(['error oven/templates/deployment.yaml:9']);
    expect(otherFindings).toHaveLength(1);
    expect(otherFindings).toEqual((await lintHelm(helm, [repository.root])).allFindings);
  });

  it.each(['values.yaml', 'templates/_helpers.tpl'])(
    'reports no change if the old %s is an LFS pointer',
    async (name) => {
      const today = { 'values.yaml': 'part: oven\n', 'templates/_helpers.tpl': FROM_VALUES };
      const pointer = 'version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 11\n';
      const { refused, gaps } = await lintChange({ ...today, [name]: pointer }, today);
      expect(refused).toEqual([]);
      expect(gaps).toContain(`filtered oven/${name}`);
    },
  );

  it('names a template that writes an Application, if its chart has changed', async () => {
    const object = (kind: string): string =>
      `apiVersion: argoproj.io/v1alpha1\nkind: ${kind}\nmetadata: {name: glaze}\n`;
    const repository = ovenRepository({
      'templates/app.yaml': object('Application'),
      'templates/project.yaml': object('AppProject'),
    });
    expect((await lint(repository)).changedGaps).toEqual([]);

    repository.edit({ 'oven/Chart.yaml': METADATA.replace('1.2.0', '1.3.0') });
    expect((await lint(repository)).changedGaps).toEqual(['oven/templates/app.yaml']);
  });

  it('reports a new version that reaches the selector, and no other', async () => {
    const raised = { 'Chart.yaml': METADATA.replace('1.2.0', '1.3.0') };
    const versioned = { 'templates/deployment.yaml': withLabel('chart: v{{ .Chart.Version }}') };
    expect((await lintChange(versioned, raised)).refused).toHaveLength(1);
    expect(await lintChange({}, raised)).toMatchObject({ ...QUIET, base: { compared: 1 } });
  });

  it('renders the old chart with the old text of a values file', async () => {
    const repository = ovenRepository(
      { 'templates/_helpers.tpl': FROM_VALUES },
      { 'live.yaml': 'part: left\n' },
    );
    repository.edit({ 'live.yaml': 'part: right\n' });
    const { message } = await lint(repository, [`--values=${repository.root}/live.yaml`], ['oven']);
    expect(message).toContain('has app=left,');
  });

  it("renders both sides with today's project file", async () => {
    const repository = ovenRepository({
      'templates/_helpers.tpl': FROM_VALUES,
      'values.yaml': 'part: a\n',
    });
    repository.edit({
      'live.yaml': 'part: b\n',
      '.etcd-list.yaml': 'charts: {oven: {values: [live.yaml], release: shop}}\n',
    });
    expect(await lint(repository)).toMatchObject({ ...QUIET, base: { compared: 1 } });
  });

  it('follows a chart that has moved, but not one of another name', async () => {
    const moved = { ...OVEN, 'templates/_helpers.tpl': RENAMED };
    const repository = ovenRepository().edit({ oven: null, ...below('new', moved) });
    expect((await lint(repository)).refused).toEqual(['error new/templates/_helpers.tpl:3']);
    repository.edit({ 'new/Chart.yaml': METADATA.replace('oven', 'stove') });
    expect(await lint(repository)).toMatchObject(QUIET);
  });

  it('counts a new comment in a helper', async () => {
    const waived = RENAMED.replace(
      'part:',
      '{{- /* etcd-list-ignore immutable-selector */}}\npart:',
    );
    expect(await lintChange({}, { 'templates/_helpers.tpl': waived })).toMatchObject(QUIET);
  });

  it('borrows an ignored dependency, unless its version has changed', async () => {
    const files = {
      'Chart.yaml': needs('1.0.0'),
      'values.yaml': 'part: a\n',
      'templates/_helpers.tpl': '',
      'charts/glaze-1.0.0.tgz': await packed(library('1.0.0')),
    };
    const repository = ovenRepository(files, { '.gitignore': '*.tgz\n' });
    repository.edit({ 'oven/values.yaml': 'part: b\n' });
    expect(await lint(repository)).toMatchObject({ code: 1, gaps: [] });

    repository.edit({
      'oven/charts': null,
      'oven/Chart.yaml': needs('2.0.0'),
      'oven/charts/glaze-2.0.0.tgz': await packed(library('2.0.0')),
    });
    expect(await lint(repository)).toMatchObject({ refused: [], gaps: ['dependency oven'] });
  });

  it('takes a local dependency from the revision, and not from its package', async () => {
    const files = { 'Chart.yaml': needs('1.0.0', 'file://../glaze'), 'templates/_helpers.tpl': '' };
    const repository = ovenRepository(files, library('1.0.0', HELPERS));
    repository.edit({ 'oven/charts/glaze-1.0.0.tgz': await packed(library('1.0.0', RENAMED)) });
    const { refused } = await lint(repository, [], ['oven']);
    expect(refused).toEqual(['error oven/templates/deployment.yaml:7']);
  });

  it('names no gap for a library, which Helm does not render', async () => {
    expect(await lint(Repository.with(library('1.0.0')))).toMatchObject(QUIET);
  });

  it('marks Chart.yaml for a workload of a packed dependency', async () => {
    const glaze = (helpers: string): Promise<Buffer> =>
      packed(
        below('glaze', {
          'Chart.yaml': METADATA.replace('oven', 'glaze'),
          'templates/_helpers.tpl': helpers.replaceAll('oven', 'glaze'),
          'templates/deployment.yaml': deployment().replaceAll('oven', 'glaze'),
        }),
      );
    const before = { 'Chart.yaml': needs('1.2.0'), 'charts/glaze-1.2.0.tgz': await glaze(HELPERS) };
    const { refused } = await lintChange(before, {
      'charts/glaze-1.2.0.tgz': await glaze(RENAMED),
    });
    expect(refused).toEqual(['error oven/Chart.yaml:4']);
  });

  const TEMPLATE = 'templates/deployment.yaml';
  it.each<[string, Edits, Edits]>([
    [
      `turnedOff oven/${TEMPLATE}`,
      {},
      { [TEMPLATE]: `{{- if .Values.on }}\n${deployment()}{{- end }}` },
    ],
    [
      `render oven/${TEMPLATE}`,
      { [TEMPLATE]: `${deployment()}{{ end }}` },
      { [TEMPLATE]: withLabel('a: b') },
    ],
    [`unknown oven/${TEMPLATE}`, {}, { [TEMPLATE]: withLabel('a: {{ required "a" .Values.a }}') }],
    [
      'render oven',
      {},
      { [TEMPLATE]: withLabel('a: b{{ if lookup "apps/v1" "Deployment" "a" "b" }}{{ end }}') },
    ],
  ])('says what it has not compared: %s', async (gap, before, after) => {
    expect(await lintChange(before, after)).toMatchObject({ refused: [], gaps: [gap] });
  });

  it('names no gap for a template that is given by itself', async () => {
    const result = await lint(ovenRepository(), [], [`oven/${TEMPLATE}`]);
    expect(result).toMatchObject({ ...QUIET, base: { compared: 1 } });
  });

  const WITH_DEFAULT = {
    'templates/_helpers.tpl': FROM_VALUES.replace('.part', '.part | default "x"'),
    'values.yaml': 'part: a\n',
  };

  it('does not compare a chart whose values are now a link out of the checked folder', async () => {
    const repository = ovenRepository(WITH_DEFAULT);
    repository.edit({ 'oven/values.yaml': null, 'shared.yaml': 'part: a\n' });
    symlinkSync('../shared.yaml', join(repository.root, 'oven/values.yaml'));
    expect(await lint(repository, [], ['oven'])).toMatchObject({
      refused: [],
      gaps: ['link oven'],
    });
  });

  it.each(['values.yaml', '_helpers.tpl'])('does not compare if Git ignores %s', async (name) => {
    const repository = ovenRepository(WITH_DEFAULT, { '.gitignore': `${name}\n` });
    expect(await lint(repository)).toMatchObject({ refused: [], gaps: ['ignored oven'] });
  });

  it('compares new values that are not committed, beside other ignored files', async () => {
    const { 'values.yaml': values, ...helpers } = WITH_DEFAULT;
    const repository = ovenRepository(helpers, { '.gitignore': '*local.yaml\n' });
    repository.commit({ 'oven/values.yaml': null }).edit({
      'oven/values.yaml': values,
      'oven/_local.yaml': 'part: b\n',
      'oven/templates/local.yaml': service(LABELS, '-local'),
    });
    expect(await lint(repository)).toMatchObject({ code: 1, gaps: [] });
  });

  it('does not compare a chart whose values were a link, but one with a linked README', async () => {
    const repository = ovenRepository(
      { 'templates/_helpers.tpl': FROM_VALUES, 'values.yaml': 'part: a\n' },
      { 'shared.txt': 'part: a\n' },
    );
    symlinkSync('../shared.txt', join(repository.root, 'oven/README.md'));
    expect(await lint(repository.commit())).toMatchObject({ ...QUIET, base: { compared: 1 } });

    repository.edit({ 'oven/values.yaml': null });
    symlinkSync('../shared.txt', join(repository.root, 'oven/values.yaml'));
    const { refused, gaps } = await lint(repository.commit());
    expect(refused).toEqual([]);
    expect(gaps).toContain('link oven');
  });
});
