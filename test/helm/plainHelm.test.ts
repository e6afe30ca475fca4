/** Plain `helm template` is the judge of `lint --helm`: we report its errors, and no others. */
import { spawnSync } from 'node:child_process';
import { relative } from 'node:path';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { isError } from '#selectors/language/diagnostics';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { bySize } from '#test/testSize';
import { below, budget, deployment, LABELS, METADATA, service, WRONG, type Files } from './charts';
import { randomChart } from './randomCharts';
import { describeHelm, folderWith, lintHelm, ovenWith } from './support';

const SEED = Number(process.env.PROPERTY_SEED ?? 1);
const MAP = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}\n';
const INVALID = service('app: {{ print "a b" }}');

/** The arguments that set what a finding names. */
function namedValues(message: string): string[] {
  const named = /Found with (.*)\.$/.exec(message)?.[1]?.split(', ') ?? [];
  return named.map((each) => `--set=${each.replace(/^a value for (.*)/, '$1=any')}`);
}

const charts = await fc.sample(randomChart, { seed: SEED, numRuns: bySize(40, 80) });

describeHelm('compared with plain Helm', (helm) => {
  const lint = (files: Files) => lintHelm(helm, [ovenWith(files)]);

  /** Such as `templates/a.yaml label-value`. Undefined if Helm does not render the chart. */
  function plainErrors(chart: string, args: readonly string[] = []): string[] | undefined {
    const env = { HOME: chart };
    const run = spawnSync(helm, ['template', chart, ...args], { env, encoding: 'utf8' });
    if (run.status !== 0) return undefined;
    return run.stdout.split(/^# Source: \w+\//m).flatMap((document) => {
      const { diagnostics } = new ManifestFile(`# ${document}`).analyze();
      return diagnostics.filter(isError).map(({ code }) => `${document.split('\n')[0]} ${code}`);
    });
  }

  it.each(charts.map((files, i) => [i, files] as const))(
    'has the same errors for the random chart %i',
    async (_, makeFiles) => {
      const files = await makeFiles();
      const chart = folderWith(files);
      const { allFindings, charts } = await lintHelm(helm, [chart]);
      expect(charts[0]?.failure).toBeNull();
      const errors = allFindings
        .filter(({ severity }) => severity === 'error')
        .map(({ file, code, message }) => {
          const inPackage = /template charts\/sub-1.0.0.tgz(\S+):/.exec(message)?.[1];
          const template = inPackage ? `charts/sub${inPackage}` : relative(chart, file);
          return { id: `${template} ${code}`, message };
        });
      const texts = Object.entries(files).filter(([name]) => /t\d\.yaml|ignore/.test(name));
      const shown = texts.flat().join('\n');
      const expected = plainErrors(chart) ?? [];
      const ids = errors.map(({ id }) => id);
      expect(
        expected.filter((id) => !ids.includes(id)),
        shown,
      ).toEqual([]);
      const refuted = errors.filter(
        ({ id, message }) => plainErrors(chart, namedValues(message))?.includes(id) === false,
      );
      expect(refuted, shown).toEqual([]);
    },
  );

  it.each([
    'a.yaml',
    '/a.yaml',
    'sub/',
    'a.yaml/',
    'templates/sub',
    '/templates/*/[^b].y?ml',
    '\\a.*',
    '*a*a*a*a*a*a*a*a*b',
    'a.yaml\r\n!a.yaml',
    '!*',
    '!*[a-z]',
  ])('ignores the same templates for the .helmignore %j', async (rules) => {
    const names = ['a.yaml', 'b.yaml', 'b.yaml2', '.c.yaml', 'sub/a.yaml', 'sub/b.yaml'];
    const templates = below('templates', Object.fromEntries(names.map((name) => [name, INVALID])));
    const chart = `${ovenWith({ ...templates, '.helmignore': rules })}/oven`;
    const { findings } = await lintHelm(helm, [chart]);
    const found = findings.map(({ file, code }) => `${relative(chart, file)} ${code}`);
    expect(found.sort()).toEqual(plainErrors(chart)?.sort() ?? []);
  });

  it('prints the same for a template that is included in a pipeline', async () => {
    const name = '. | include (print $.Template.BasePath "/b.yaml") | fromYaml';
    const { found } = await lint({
      'templates/a.yaml': `${MAP}  labels:\n    of: {{ ${name} | dig "metadata" "name" "a b" }}\n`,
      'templates/b.yaml': MAP,
    });
    expect(found).toEqual([]);
  });

  it.each([
    ['a template that a value includes', 'tpl .Values.name .'],
    ['the README', '.Files.Get "README.md" | default "a b"'],
  ])('prints the same for %s', async (_, action) => {
    const name = 'include (print $.Template.BasePath "/b.yaml") . | fromYaml';
    const { found } = await lint({
      'README.md': 'oven',
      'values.yaml': `name: '{{ ${name} | dig "metadata" "name" "a b" }}'`,
      'templates/a.yaml': `${MAP}  labels:\n    of: {{ ${action} }}\n`,
      'templates/b.yaml': MAP,
    });
    expect(found).toEqual([]);
  });

  it('keeps the error of a Secret that shares its template with another object', async () => {
    const secret = `${MAP.replace('ConfigMap', 'Secret')}  labels:\n    team: a b\n`;
    const { found } = await lint({ 'templates/a.yaml': `${secret}---\n${MAP}` });
    expect(found).toEqual(['a.yaml:6 label-value']);
  });

  it('keeps the whole pipeline of a call of template', async () => {
    const { found } = await lint({
      'templates/_a.tpl': `{{ define "a" }}\n${INVALID}{{ end }}`,
      'templates/a.yaml': '{{ template "a" merge (dict "b" 1) . }}',
    });
    expect(found).toEqual(['_a.tpl:8 label-value']);
  });

  it('switches on a label of a selector, behind a required that accepts false', async () => {
    const track = (condition: string): string =>
      `${LABELS}\n        {{- if ${condition} }}\n        track: trial\n        {{- end }}`;
    const selector = track('required "Set it." .Values.trial');
    const { found } = await lint({
      'values.yaml': 'trial: false',
      'templates/deployment.yaml': deployment({ selector, labels: track('.Values.trial') }),
    });
    expect(found).toEqual([]);
  });

  it('counts no ignored file towards a limit', async () => {
    const many = Object.fromEntries(Array.from({ length: 5_001 }, (_, i) => [`cache/${i}`, '']));
    const { found } = await lint({ ...many, '.helmignore': 'cache/', 'templates/a.yaml': INVALID });
    expect(found).toEqual(['a.yaml:6 label-value']);
  });

  it.each([
    ['another value', WRONG, 'template-labels'],
    ['the value in the selector', `${LABELS}\n        a: {{ .Values.tier }}-b`, 'not-checked'],
  ])('judges an error beside a fail about %s', async (_, selector, code) => {
    const labels = code === 'not-checked' ? selector : LABELS;
    const { found } = await lint({
      'values.yaml': 'tier: ""',
      'templates/check.yaml': '{{ if empty .Values.tier }}{{ fail "Set a tier." }}{{ end }}',
      'templates/deployment.yaml': deployment({ selector, labels }),
    });
    expect(found.map((each) => each.split(' ')[1])).toEqual([code]);
  });

  it("keeps an error if the chart refuses only another template's switch", async () => {
    const { found, message } = await lint({
      'values.yaml': 'a: false\nb: false',
      'templates/a.yaml': `{{ if .Values.a }}\n${INVALID}{{ end }}`,
      'templates/b.yaml': budget('if .Values.b }}{{ fail "Not yet."', LABELS),
    });
    expect(found).toEqual(['a.yaml:7 label-value']);
    expect(message).toContain('Found with a=true.');
  });

  it('keeps the ignore comment of an error in a part that Helm does not render', async () => {
    const ignored = budget('if false', 'app: a b # etcd-list-ignore label-value');
    const { findings } = await lint({ 'templates/a.yaml': ignored });
    expect(findings.map((each) => each.code)).toEqual(['not-checked']);
  });

  it('counts in its last line the selectors that Helm did not render', async () => {
    const { stderr } = await lint({ 'templates/a.yaml': budget('if false', LABELS) });
    expect(stderr).toMatch(
      / match\. 1 more in a Helm chart was not checked; --verbose says why\n$/,
    );
  });

  it('gives a warning for an error in a part that Helm does not render', async () => {
    const { findings, code } = await lint({ 'templates/a.yaml': budget('if false', 'app: a b') });
    expect(findings.map((each) => each.code)).toEqual(['not-checked', 'probably-invalid']);
    expect([findings[1]?.message, code]).toEqual([
      expect.stringMatching(/^Invalid as written, but Helm did not render/),
      0,
    ]);
  });

  it.each([
    ['{{ "a: b: c" }}', 'since it renders invalid YAML'],
    ['app: {{ .Values.no.such }}', 'with "nil pointer'],
  ])("warns that %s fails with the chart's own switch", async (selector, reason) => {
    const files = {
      'values.yaml': 'a: false',
      'templates/a.yaml': budget('if .Values.a', selector),
    };
    const { findings } = await lint(files);
    const message = findings.find(({ code }) => code === 'template-fails')?.message ?? '';
    expect(message).toContain(reason);
    const chart = `${ovenWith(files)}/oven`;
    expect([plainErrors(chart), plainErrors(chart, namedValues(message))]).toEqual([[], undefined]);
  });

  it.each([
    ['a: [north]', 'if eq (len .Values.a) 0'],
    ['a: {b: c}', 'if eq (len .Values.a) 0'],
    ['a: north', 'if eq (len .Values.a) 0'],
    ['a: ""', 'if gt (len .Values.a) 0'],
    ['a: [north]', '$size := len .Values.a }}{{ if eq $size 0'],
    ['a: [north]', '$size := len .Values.a }}{{ if not .Values.a'],
    ['a: {b: c}', '$size := len .Values.a }}{{ if not .Values.a'],
    ['a: north', '$size := len .Values.a }}{{ if not .Values.a'],
    ['a: {create: []}', 'range .Values.a.create'],
    ['a: {create: {}}', 'range .Values.a.create'],
  ])('blames no template for what we make of %s for "%s"', async (values, condition) => {
    const files = { 'values.yaml': values, 'templates/a.yaml': budget(condition, LABELS) };
    const { findings } = await lint(files);
    expect(findings.filter(({ code }) => code !== 'not-checked')).toEqual([]);
  });

  it('empties a list to render what needs that', async () => {
    const files = { 'values.yaml': 'a: [b]', 'templates/a.yaml': budget('if not .Values.a') };
    expect((await lint(files)).message).toContain('Found with a=[].');
  });

  it('warns of a template that fails with an empty list', async () => {
    const template = budget('if not .Values.a', 'app: {{ .Values.no.such }}');
    const { findings } = await lint({ 'values.yaml': 'a: [b]', 'templates/a.yaml': template });
    expect(findings.map(({ code }) => code)).toContain('template-fails');
  });

  it('names the missing dependencies once, and leaves their Pods to them', async () => {
    const { found, notes } = await lint({
      'Chart.yaml': `${METADATA}dependencies: [{ name: cache, version: &v 1.0.0 }, { name: db, version: *v }]`,
      'templates/service.yaml': service(`${LABELS}\n        part: cache`),
      'templates/db.yaml': service('app: {{ .Values.db.name }}-primary', '-db'),
    });
    expect([found, notes]).toEqual([[], [expect.stringContaining('not downloaded (cache, db)')]]);
  });

  it.each([
    ['size: ""', 'unset-value', 'The label size is empty until you set the value size.'],
    ['# size: large', 'unset-value', 'set the value size.'],
    ['sise: large', 'read-as-other', 'The value is missing'],
  ])('reports an empty label with the values %j as %s', async (values, code, text) => {
    const { found, message } = await lint({
      'values.yaml': values,
      'templates/a.yaml':
        'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  labels:\n    size: {{ .Values.size }}\n',
    });
    expect([found, message]).toEqual([[`a.yaml:5 ${code}`], expect.stringContaining(text)]);
  });
});
