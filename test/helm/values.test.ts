/** Values that a pipeline or a user sets later: placeholders, nameOverride and digests. */
import { spawnSync } from 'node:child_process';
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isError } from '#selectors/language/diagnostics';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { budget, deployment, HELPERS, LABELS, service, WRONG, type Files } from './charts';
import { describeHelm, folderWith, lintHelm, ovenWith } from './support';

const NAMED: Files = {
  'templates/_helpers.tpl': HELPERS.replace(
    'app: oven',
    'app: {{ default .Chart.Name .Values.nameOverride }}',
  ),
};
const fixed = (name: string): string => `app: ${name}\n        release: {{ .Release.Name }}`;

const withVersion = (filter: string): Files => ({
  'values.yaml': 'image:\n  tag: v2',
  'templates/deployment.yaml': deployment({
    labels: `${LABELS}\n        version: {{ .Values.image.tag | ${filter} }}`,
  }),
});

describeHelm('values that are set later', (helm) => {
  const lint = (files: Files) => lintHelm(helm, [ovenWith(files)]);

  /** The errors in the output of plain Helm. */
  function plainErrors(files: Files, set: string): string[] {
    const chart = join(ovenWith(files), 'oven');
    const options = { env: { HOME: chart }, encoding: 'utf8' } as const;
    const { stdout, status } = spawnSync(helm, ['template', chart, `--set=${set}`], options);
    expect(status).toBe(0);
    const { diagnostics } = new ManifestFile(stdout).analyze();
    return diagnostics.filter(isError).map(({ code }) => code);
  }

  it.each(['%TAG%', '@app.tag@', '{{ tag }}', '{{ repo }}:{{ tag }}', '[${TAG}, #{NEXT}#]'])(
    'checks a chart with the placeholder %s, and takes it for unknown text',
    async (placeholder) => {
      const { found } = await lint({
        'values.yaml': `tag: ${placeholder}\nowner: "{{ .Release.Name }}"`,
        'templates/deployment.yaml': deployment({ selector: WRONG }),
        'templates/service.yaml': service('app: {{ .Values.tag | quote }}'),
      });
      expect(found).toEqual(['deployment.yaml:6 template-labels', 'service.yaml:6 not-checked']);
    },
  );

  it('accepts a placeholder in --values, but no other fault', async () => {
    const root = ovenWith({ 'templates/service.yaml': service(WRONG) }, { 'a.txt': 'a: %TAG%' });
    const { found } = await lintHelm(helm, [root, `--values=${join(root, 'a.txt')}`]);
    expect(found).toEqual(['service.yaml:6 selects-no-pod']);
    const { charts } = await lint({ 'values.yaml': 'a: %TAG%\nb: c: d' });
    expect(charts[0]?.failure).toContain('line 2');
  });

  it('warns, and gives no error, if nameOverride parts a workload from its Pods', async () => {
    const files = {
      ...NAMED,
      'templates/deployment.yaml': deployment({ selector: fixed('oven') }),
    };
    const { found, message, code } = await lint(files);
    expect([found, code]).toEqual([['deployment.yaml:6 name-override-miss'], 0]);
    expect(message).toMatch(/Found with nameOverride=other\.$/);
    expect(plainErrors(files, 'nameOverride=other')).toEqual(['template-labels']);
  });

  it('blames no selector if its workload fails to render with nameOverride', async () => {
    const more = '      hostname: {{ if .Values.nameOverride }}{{ .Values.no.such }}{{ end }}\n';
    const { found } = await lint({
      ...NAMED,
      'templates/deployment.yaml': deployment({ more }),
      'templates/service.yaml': service(fixed('oven')),
    });
    expect(found).toEqual([]);
  });

  it('finds a spread constraint and an optional budget that miss with nameOverride', async () => {
    const more = `      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app: {{ .Chart.Name }}
`;
    const { found, findings } = await lint({
      ...NAMED,
      'values.yaml': 'ha: false',
      'templates/budget.yaml': budget('if .Values.ha', fixed('oven')),
      'templates/deployment.yaml': deployment({ more }),
    });
    expect(found).toEqual([
      'budget.yaml:7 name-override-miss',
      'deployment.yaml:22 name-override-miss',
    ]);
    expect(findings.map(({ message }) => message.split('Found with ')[1])).toEqual([
      'nameOverride=other, ha=true.',
      'nameOverride=other.',
    ]);
  });

  it.each([
    ['both sides are fixed', { 'templates/_helpers.tpl': `${HELPERS}{{ .Values.nameOverride }}` }],
    ['values.yaml sets the name', { 'values.yaml': 'nameOverride: oven' }],
    [
      'the chart refuses another name',
      { 'templates/a.yaml': '{{ if .Values.nameOverride }}{{ fail "No." }}{{ end }}' },
    ],
  ])('is quiet about nameOverride if %s', async (_, files) => {
    const fixedService = { 'templates/service.yaml': service(fixed('oven')) };
    expect((await lint({ ...NAMED, ...fixedService, ...files })).found).toEqual([]);
  });

  it('remarks on a label that a digest makes invalid, with advice that works', async () => {
    const set = `image.tag=v2@sha256:${'ab'.repeat(32)}`;
    const { found, message = '' } = await lint(withVersion('trunc 63'));
    expect(found).toEqual(['deployment.yaml:13 digest-in-label']);
    expect(message).toContain('The label version is invalid once image.tag holds a digest');
    expect(plainErrors(withVersion('trunc 63'), set)).toEqual(['label-value']);
    const advised = withVersion(message.split('with: ')[1] ?? '');
    expect([(await lint(advised)).found, plainErrors(advised, set)]).toEqual([[], []]);
  });

  const TAG = '{{ .Values.image.tag | quote }}';
  it.each([
    ['among others in one line', `{ team: shop, "version": ${TAG} }`],
    ['beside another invalid one', `{ team: "a b", version: ${TAG} }`],
    ['above a comment', `\n    version: # note: pinned\n      ${TAG}\n    tag: ${TAG}`],
  ])('names the label with the digest %s', async (_, labels) => {
    const { findings } = await lint({
      'values.yaml': 'image:\n  tag: v2',
      'templates/map.yaml': `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n  labels: ${labels}\n`,
    });
    const remark = findings.find(({ code }) => code === 'digest-in-label');
    expect(remark?.message).toContain('The label version is invalid');
  });

  it('says nothing about a template that only the digest makes fail', async () => {
    const check = '{{ if semverCompare ">1" .Values.image.tag }}{{ end }}';
    const files = { ...withVersion('quote'), 'templates/service.yaml': check + service() };
    expect((await lint(files)).found).toEqual([]);
  });

  it.skipIf(process.platform === 'win32').each([
    [1, NAMED],
    [2, { ...NAMED, ...withVersion('quote'), 'templates/service.yaml': service(fixed('oven')) }],
  ])('runs Helm again only if the values may matter: %i runs', async (runs, files) => {
    const bin = folderWith({ helm: `#!/bin/sh\necho "$1" >> "$0.log"\nexec '${helm}' "$@"\n` });
    chmodSync(join(bin, 'helm'), 0o755);
    await lintHelm(join(bin, 'helm'), [ovenWith(files)]);
    expect(readFileSync(join(bin, 'helm.log'), 'utf8').match(/template/g)).toHaveLength(runs);
  });
});
