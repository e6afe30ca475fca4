/** Advice that must hold for every value of a chart. */
import { expect, it } from 'vitest';
import { deployment, HELPERS, LABELS, METADATA, type Files } from './charts';
import { describeHelm, lintHelm, ovenWith } from './support';

const labelled = (more: string): string => deployment({ labels: `${LABELS}\n        ${more}` });
const CALL = '{{- include "oven.tier" . | nindent 8 }}';
const helper = (text: string): Files => ({
  'templates/_helpers.tpl': `${HELPERS}{{- define "oven.tier" -}}\n${text}\n{{- end }}`,
});

describeHelm('the advice for a chart', (helm) => {
  const messageFor = async (files: Files): Promise<string | undefined> =>
    (await lintHelm(helm, [ovenWith(files)])).message;

  const BUILD = labelled('build: {{ .Values.app.number }}');

  it.each(['1.0', '1.10', '010', '0x1F', '1e3', '1_000', '12345678', 'yes', '7'])(
    'quotes %s as the values have it',
    async (written) => {
      const message = await messageFor({
        'values.yaml': `# number: 7.0\nreplicas: 1\napp:\n  number: ${written} # ours\n`,
        'templates/deployment.yaml': BUILD,
      });
      expect(message).toContain(`quote "${written}".`);
    },
  );

  it.each<[string, string, Files]>([
    ['a helper', CALL, { ...helper('build: {{ .Values.a }}'), 'values.yaml': 'a: 2.0' }],
    ['a map', '{{- toYaml .Values.a | nindent 8 }}', { 'values.yaml': 'a: {x.io/build: 2.0}' }],
    [
      'Chart.yaml',
      'build: {{ .Chart.AppVersion }}',
      { 'Chart.yaml': `${METADATA}appVersion: 2.0` },
    ],
  ])('follows a number through %s', async (_, line, files) => {
    const message = await messageFor({ ...files, 'templates/deployment.yaml': labelled(line) });
    expect(message).toContain(
      'as 2, so quote it first where it is set. Must be a string: quote "2.0".',
    );
  });

  it('finds nothing once the number is quoted in both places', async () => {
    const message = await messageFor({
      'values.yaml': 'app: {number: "1.0"}',
      'templates/deployment.yaml': BUILD.replace('number }}', 'number | quote }}'),
    });
    expect(message).toBeUndefined();
  });
});
