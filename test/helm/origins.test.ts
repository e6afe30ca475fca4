/** `lint --helm` marks the line of a helper or of the values that wrote a wrong label. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { deployment, HELPERS, LABELS, service, type Files } from './charts';
import { describeHelm, lintHelm, ovenWith } from './support';

const [TPL, SERVICE] = ['templates/_helpers.tpl', 'templates/service.yaml'];
const withLine = (line: string): string => HELPERS.replace('app: oven', `app: oven\n${line}`);
const BAD_KEY = { [TPL]: withLine('heat level: high') };
const PLAIN = 'app: oven\n        release: {{ .Release.Name }}';
const TYPO = {
  [TPL]: HELPERS.replace('app: oven', 'app: ovne'),
  [SERVICE]: service(PLAIN),
  'templates/second.yaml': service(PLAIN, '-headless'),
};
const SPREAD = `      {{- with .Values.spread }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
`;
const spreadBy = (selector: string): Files => ({
  'templates/deployment.yaml': deployment({ more: SPREAD }),
  'values.yaml': `# Such as ovne.
spread:
  - maxSkew: 1
    topologyKey: zone
    whenUnsatisfiable: DoNotSchedule
    labelSelector: ${selector}
`,
});
const byValue = (values: string): Files => ({
  [TPL]: withLine('heat: {{ .Values.heat }}'),
  'values.yaml': values,
});

describeHelm('the origin of a label', (helm) => {
  const lint = async (files: Files, paths = [''], flags: string[] = [], beside: Files = {}) => {
    const chart = join(ovenWith(files, beside), 'oven');
    const result = await lintHelm(helm, [...paths.map((path) => join(chart, path)), ...flags]);
    return { ...result, found: result.found.map((each) => each.replace(/^.*oven[\\/]/, '')) };
  };

  it('reports an invalid key once, and links to each place', async () => {
    const { found, findings, message } = await lint(BAD_KEY);
    expect(found).toEqual(['_helpers.tpl:4 label-key']);
    expect(message).toMatch(/^In deployment.yaml:6 and 2 more places: "heat level" is not a valid/);
    expect(findings[0]?.related?.map(({ start }) => start.line)).toEqual([6, 11, 6]);
  });

  it.each<[string, Files, string]>([
    [
      'a typo in a well-known key',
      {
        [TPL]: withLine('app.kubernetes.io/nmae: oven'),
        [SERVICE]: service('app.kubernetes.io/name: oven'),
      },
      '_helpers.tpl:4 selects-no-pod',
    ],
    ['a typo in the Pods of two Services', TYPO, '_helpers.tpl:3 selects-no-pod'],
    [
      "a typo in a workload's own Pods",
      {
        ...TYPO,
        'templates/deployment.yaml': deployment({ selector: PLAIN }),
        [SERVICE]: '',
        'templates/second.yaml': '',
      },
      '_helpers.tpl:3 template-labels',
    ],
    [
      'a typo in a term',
      spreadBy('{ matchLabels: { app: ovne } }'),
      'values.yaml:6 selects-no-pod',
    ],
    [
      'an operator, which the text of the values shows too',
      spreadBy('{ matchExpressions: [{ key: app, operator: Within, values: [oven] }] }'),
      'values.yaml:6 operator',
    ],
    ['an invalid value', byValue('heat: very hot'), 'values.yaml:1 label-value'],
    ['a number that needs quotes', byValue('heat: 2.50'), '_helpers.tpl:4 not-a-string'],
    [
      'a value that the helper computes',
      { [TPL]: withLine('pair: {{ .Chart.Name }}+{{ .Release.Name }}') },
      '_helpers.tpl:4 label-value',
    ],
  ])('marks %s', async (_, files, expected) => {
    expect((await lint(files)).found).toEqual([expected]);
  });

  it.each<[string, Files, string]>([
    ['has the typo itself', { [SERVICE]: service(PLAIN.replace('oven', 'ovne')) }, '7'],
    [
      'asks for another word',
      { [TPL]: HELPERS.replace('app: oven', 'app: stove'), [SERVICE]: service(PLAIN) },
      '7',
    ],
    [
      'includes a helper with a label too many',
      {
        [TPL]: `${HELPERS}{{- define "oven.all" -}}\ntier: hot\n{{- end }}`,
        [SERVICE]: service(`${LABELS}\n        {{- include "oven.all" . | nindent 8 }}`),
      },
      '6',
    ],
  ])('marks the Service that %s', async (_, files, line) => {
    expect((await lint(files)).found).toEqual([`service.yaml:${line} selects-no-pod`]);
  });

  it('names the label that a term in the values should have', async () => {
    const { message } = await lint(spreadBy('{ matchLabels: { app: ovne } }'));
    expect(message).toContain('the Pod has app=oven instead of app=ovne.');
  });

  const IN_TEMPLATES = ['deployment.yaml:6', 'deployment.yaml:11', 'service.yaml:6'];

  it('marks the templates if two lines may be the origin', async () => {
    const twice = `${BAD_KEY[TPL]}{{- define "oven.other" -}}\nheat level: low\n{{- end }}`;
    expect((await lint({ [TPL]: twice })).found).toEqual(
      IN_TEMPLATES.map((at) => `${at} label-key`),
    );
  });

  it('does not mark values.yaml for the same word from a flag', async () => {
    const { found } = await lint(
      byValue('heat: hot\nnote: very hot'),
      [''],
      ['--set', 'heat=very hot'],
    );
    expect(found).not.toContainEqual(expect.stringContaining('values.yaml'));
    expect(found).toContainEqual(expect.stringContaining('label-value'));
  });

  it('keeps the error in the only template that is named', async () => {
    expect((await lint(BAD_KEY, [SERVICE])).found).toEqual(['service.yaml:6 label-key']);
  });

  it('keeps the errors in the templates if the helper is excluded', async () => {
    const beside = { '.etcd-list.yaml': `exclude: [oven/${TPL}]` };
    const { found } = await lint(BAD_KEY, ['..'], [], beside);
    expect(found).toEqual(IN_TEMPLATES.map((at) => `${at} label-key`));
  });

  it('follows a comment above the selector', async () => {
    const ignored = service(PLAIN).replace(
      '  selector:',
      '  # etcd-list-ignore selects-no-pod\n$&',
    );
    const one = await lint({ ...TYPO, [SERVICE]: ignored });
    expect(one.message).toMatch(/^In second.yaml:7: This Service selects no Pod/);
    expect(
      (await lint({ ...TYPO, [SERVICE]: ignored, 'templates/second.yaml': '' })).found,
    ).toEqual([]);
  });

  it('follows a comment in a helper or in the values', async () => {
    const comment = (code: string): string => `# etcd-list-ignore ${code}\n`;
    const inHelper = { [TPL]: withLine(`${comment('label-key')}heat level: high`) };
    expect((await lint(inHelper)).found).toEqual([]);
    const inValues = byValue(`${comment('label-value')}heat: very hot`);
    expect((await lint(inValues)).found).toEqual([]);
    expect((await lint(inValues, ['values.yaml'])).found).toEqual([]);
  });
});
