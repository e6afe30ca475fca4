/** Advice that must hold for every value of a chart. */
import { expect, it } from 'vitest';
import { deployment, HELPERS, LABELS, METADATA, type Files } from './charts';
import { describeHelm, lintHelm, ovenWith } from './support';

const labelled = (more: string, suffix = ''): string =>
  deployment({ suffix, labels: `${LABELS}\n        ${more}` });
const when = (condition: string, text: string): string =>
  `{{- if ${condition} }}\n${text}\n{{- end }}\n`;
const TIER = '        tier: web';
const CALL = '{{- include "oven.tier" . | nindent 8 }}';
const WORKER = deployment({ suffix: '-worker' }).replace(/ +ports:.*/, '');
const helper = (text: string): Files => ({
  'templates/_helpers.tpl': `${HELPERS}{{- define "oven.tier" -}}\n${text}\n{{- end }}`,
});

describeHelm('the advice for a chart', (helm) => {
  const messageFor = async (files: Files): Promise<string | undefined> =>
    (await lintHelm(helm, [ovenWith(files)])).message;

  const narrowing = (pods: string, more: Files = {}) =>
    messageFor({
      'values.yaml': 'up: true\ndown: false\ntier: web\nmore: {tier: web}',
      'templates/deployment.yaml': pods,
      'templates/worker.yaml': WORKER,
      ...more,
    });

  it.each<[string, string, Files?]>([
    ['in quotes', labelled('tier: "web"')],
    ['from a helper', labelled(CALL), helper('tier: web')],
    ['of a workload with a switch', when('.Values.up', labelled('tier: web'))],
    ['after one with a switch', labelled(when('.Values.up', '        mode: a') + TIER)],
  ])('proposes a label %s', async (_, pods, more) => {
    expect(await narrowing(pods, more)).toContain('Add tier=web to this selector.');
  });

  it.each<[string, string, Files?]>([
    [
      'comes with the switch of the other Pods',
      labelled(when('.Values.down', TIER)),
      { 'templates/worker.yaml': when('.Values.down', WORKER) },
    ],
    ['has a switch that is on by default', labelled(when('.Values.up', TIER))],
    ['has a switch in a helper', labelled(CALL), helper(when('.Values.up', 'tier: web'))],
    ['has a switch around its helper', labelled(when('.Values.up', CALL)), helper('tier: web')],
    ['takes its value from the values', labelled('tier: {{ .Values.tier }}')],
    ['comes from a map of the values', labelled('{{- toYaml .Values.more | nindent 8 }}')],
    [
      'an optional second server lacks',
      labelled('tier: web'),
      { 'templates/canary.yaml': when('.Values.down', deployment({ suffix: '-canary' })) },
    ],
  ])('proposes no label that %s', async (_, pods, more) => {
    expect(await narrowing(pods, more)).toContain('Add a label to the Pod template');
  });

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
