/** `lint --helm` renders a chart, and marks the lines of its templates. */
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { sarifFaults } from '#test/lint/sarif';
import { runCommand } from '#test/processes/inProcess';
import { lintedCharts } from '../compat/contract';
import { expectShape } from '../compat/shape';
import {
  below,
  budget,
  deployment,
  HELPERS,
  LABELS,
  METADATA,
  OVEN,
  service,
  WRONG,
  type Files,
} from './charts';
import { describeHelm, folderWith, lintHelm, ovenWith, packed } from './support';

const MISSES = { 'templates/service.yaml': service(WRONG) };
const MISSED = ['service.yaml:6 selects-no-pod'];
const needs = (name: string, repository = 'oci://charts.invalid'): Files => ({
  'Chart.yaml': `${METADATA}dependencies:\n  - { name: ${name}, version: 1.0.0, repository: '${repository}' }\n`,
});
const LIBRARY = {
  'Chart.yaml': 'apiVersion: v2\nname: shared\nversion: 1.0.0\ntype: library\n',
  'templates/_helpers.tpl': HELPERS,
};
const withLine = (line: string): Files => ({
  ...MISSES,
  'templates/deployment.yaml': deployment({ more: `      hostname: ${line}\n` }),
});

/** The chart `kitchen`, with `oven` unpacked in it. */
const kitchenWith = (files: Files, values: string, use = ''): string =>
  folderWith({
    'Chart.yaml': `${METADATA.replace('oven', 'kitchen')}dependencies: [{ name: oven, version: 1.2.0, ${use} }]`,
    'values.yaml': values,
    ...below('charts/sub', { ...OVEN, ...files }),
  });
const BY_VALUE = {
  'values.yaml': 'app: oven',
  'templates/service.yaml': service('app: {{ .Values.app }}\n        release: {{ .Release.Name }}'),
};
const CALLED = {
  'templates/_objects.tpl': `{{ define "svc" }}\n${service(WRONG)}{{ end }}{{ define "dep" }}\n${deployment()}{{ end }}`,
  'templates/service.yaml': '',
};

describeHelm('lint --helm', (helm) => {
  const lint = (files: Files, ...args: string[]) => lintHelm(helm, [ovenWith(files), ...args]);

  it.each<[string, (text: string) => string | Buffer]>([
    ['CR LF', (text) => text.replaceAll('\n', '\r\n')],
    ['CR', (text) => text.replaceAll('\n', '\r')],
    ['a byte order mark', (text) => `\ufeff${text}`],
    ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ])('finds the same in a chart that is saved with %s', async (_, saved) => {
    const chart = {
      ...OVEN,
      ...needs('shared'),
      ...BY_VALUE,
      'values.yaml': 'name: oven\napp: stove\n',
      'templates/_helpers.tpl': '',
    };
    const files = Object.entries({ ...below('oven', chart), ...below('shared', LIBRARY) });
    const root = folderWith(Object.fromEntries(files.map(([name, text]) => [name, saved(text)])));
    const { found, message } = await lintHelm(helm, [root]);
    expect(found).toEqual(MISSED);
    expect(message).toContain('has app=oven instead of app=stove');
  });

  it('finds nothing in a correct chart, and hides no selector', async () => {
    const { found, stderr, code } = await lint({});
    expect([found, code]).toEqual([[], 0]);
    expect(stderr.replace(/^--ignore .*\n/, '')).toBe(
      '1 chart, 4 files, 2 selectors: 0 errors, 0 warnings. 2 of 2 selectors match\n',
    );
  });

  it('marks the selector, and names the template of the other object in another subfolder', async () => {
    const { found, message, findings } = await lint({
      'templates/service.yaml': '',
      'templates/net/service.yaml': service(WRONG).replaceAll('\n', '\r\n'),
    });
    expect(found).toEqual(['net/service.yaml:6 selects-no-pod']);
    expect(message).toContain(
      'Deployment {{ .Release.Name }}-oven (../deployment.yaml:11) has no label tier=hot',
    );
    expect(findings[0]?.related?.[0]?.start).toEqual({ line: 11, column: 7 });
  });

  it('words a label for every release', async () => {
    const { message } = await lint({
      'templates/service.yaml': service('app: {{ .Release.Name }}-oven'),
    });
    expect(message).toContain('has app=oven instead of app={{ .Release.Name }}-oven');
  });

  it('writes the release in one form, and keeps keys and files that are named alike', async () => {
    const { message, findings } = await lint({
      'templates/deployment.yaml': '',
      'templates/release-name.yaml': deployment(),
      'templates/service.yaml': service(`${LABELS}\n        release-name: hot-{{ .Release.Name }}`),
    });
    expect(message).toContain(
      'Deployment {{ .Release.Name }}-oven (release-name.yaml:11) has no label release-name=hot-{{ .Release.Name }}.',
    );
    expect(findings[0]?.related?.[0]?.message).toBe(
      'Labels of Deployment {{ .Release.Name }}-oven',
    );
  });

  it('keeps the key of an expression that is named like the release', async () => {
    const expression = '{ key: release-name, operator: In, values: [hot, warm] }';
    const { message } = await lint({
      'templates/budget.yaml': `apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: { name: oven }\nspec:\n  selector:\n    matchExpressions: [${expression}]\n    matchLabels:\n      ${LABELS}\n`,
    });
    expect(message).toContain('release-name in (hot,warm)');
  });

  it.each([
    ['a helper with too small an nindent', LABELS.replace('8', '2'), 6],
    ['the template', '\n  app: oven\n  release: {{ .Release.Name }}', 8],
  ])('reports once that %s puts the labels beside the selector', async (_, labels, line) => {
    const { found, message } = await lint({ 'templates/service.yaml': service(labels) });
    expect(found).toEqual([`service.yaml:${line} request`]);
    expect(message).toContain('Indent the labels below spec.selector.');
  });

  it('exits with 1 if the API server would refuse what a helper writes', async () => {
    const { found, code } = await lint({
      'templates/deployment.yaml': deployment({ selector: WRONG }),
    });
    expect([found, code]).toEqual([['deployment.yaml:6 template-labels'], 1]);
  });

  it.each([
    ['is in the template', 'app: ovne', 8, ['Did you mean oven?']],
    ['comes from an action', 'app: {{ "ovne" }}', 6, []],
  ])(
    'offers a fix only for a word that is in the file: one that %s',
    async (_, label, line, fixes) => {
      const selector = `release: {{ .Release.Name }}\n        ${label}`;
      const { findings } = await lint({ 'templates/service.yaml': service(selector) });
      expect(findings).toMatchObject([{ code: 'selects-no-pod', start: { line }, fixes }]);
    },
  );

  it('reports once what the template shows by itself too', async () => {
    const labels = 'release: {{ .Release.Name }}\n        chart: {{ .Chart.Version }}';
    const { found } = await lint({
      'templates/deployment.yaml': deployment({ selector: labels, labels }),
      'templates/service.yaml': '',
    });
    expect(found).toEqual(['deployment.yaml:9 version-in-selector']);
  });

  it('obeys an ignore comment, and does not call it unused without --helm', async () => {
    const versioned = `${LABELS}\n        {{ "chart" }}: oven-{{ .Chart.Version }}`;
    const text = deployment({ selector: versioned, labels: versioned });
    const comment = '  # etcd-list-ignore version-in-selector\n  selector:';
    const root = ovenWith({ 'templates/deployment.yaml': text.replace('  selector:', comment) });
    expect((await lint({ 'templates/deployment.yaml': text })).found).toHaveLength(1);
    expect((await lintHelm(helm, [root])).found).toEqual([]);
    expect((await runCommand(['lint', root])).stdout).toBe('');
  });

  it('marks the call of a helper that writes the whole object, in a template of any name', async () => {
    const { found } = await lint({
      'values.yaml': 'service: {}',
      'templates/_service.tpl': `{{ define "oven.service" }}\n${service(WRONG)}{{ end }}`,
      'templates/service.yaml': '',
      'templates/service.tpl':
        '{{ if .Values.service.enabled }}\n{{ include "oven.service" . }}\n{{ end }}',
    });
    expect(found).toEqual(['service.tpl:2 selects-no-pod']);
  });

  it.each([
    [
      'if and .Values.a.enabled .Values.b',
      'a: { enabled: false }\n---\nb: false',
      'a.enabled=true, b=true',
    ],
    ['with .Values.pdb.create', 'pdb: {}', 'pdb.create=true'],
    [
      'if .Values.podDisruptionBudget',
      'podDisruptionBudget: {}',
      'podDisruptionBudget.maxUnavailable=1',
    ],
    ['if gt (int .Values.replicas) 1', 'replicas: 1', 'replicas=2'],
    ['if lt 2 (.Values.size | int)', 'size: 1', 'size=3'],
    ['if eq .Values.mode "cluster"', 'mode: single', 'mode=cluster'],
    ['if not .Values.single', 'single: true', 'single=false'],
    ['if not (empty .Values.zones)', 'zones: []', 'a value for zones'],
    ['if index .Values "my-budget" "on"', 'my-budget: { "on": false }', 'my-budget.on=true'],
    ['$b := .Values.b }}{{ if ($b).strict', 'b: { strict: false }', 'b.strict=true'],
    ['if include "oven.enabled" .', 'ha: false', 'ha=true'],
    ['if and (.Capabilities.APIVersions.Has "a.example/v1/B") .Values.ha', 'ha: false', 'ha=true'],
  ])(
    'switches on an object behind {{ %s }}, and names the switch',
    async (condition, values, named) => {
      const { found, message } = await lint({
        'values.yaml': values,
        'templates/_ha.tpl': '{{ define "oven.enabled" }}{{ if .Values.ha }}true{{ end }}{{ end }}',
        'templates/budget.yaml': budget(condition)
          .replace('include "oven.name" .', 'include "oven.name" $')
          .replace('labels" .', 'labels" $'),
      });
      expect(found).toEqual(['budget.yaml:7 selects-no-pod']);
      expect(message).toContain(`Found with ${named}.`);
    },
  );

  it('switches on a selector below the kind', async () => {
    const more = `      {{- if .Values.spread }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: {{ "ovne" }} }
      {{- end }}\n`;
    const { found } = await lint({
      'values.yaml': 'spread: false',
      'templates/deployment.yaml': deployment({ more }),
    });
    expect(found).toEqual(['deployment.yaml:23 selects-no-pod']);
  });

  it('counts a template that stays off as not checked, until --set or --values turns it on', async () => {
    const root = ovenWith(
      { 'templates/budget.yaml': budget('if hasPrefix "eu" (toString .Values.zone)') },
      { 'eu.txt': 'zone: eu-1' },
    );
    const { found, stderr } = await lintHelm(helm, [root]);
    expect(found).toEqual(['budget.yaml:7 not-checked']);
    expect(stderr).toContain('add --values or --set');
    for (const flag of ['--set=zone=eu-2', `--values=${join(root, 'eu.txt')}`]) {
      expect((await lintHelm(helm, [root, flag])).found).toEqual(['budget.yaml:7 selects-no-pod']);
    }
  });

  it.each([
    ['a required value', '{{ required (printf "set %s" "it") .Values.host }}'],
    ['a call of fail', 'a{{ fail "do not fail" }}'],
    ['a helper of a missing subchart', '{{ include "cache.host" . }}'],
    ['its host and port', '{{ include "cache.host" . }}:{{ .Values.cache.port }}'],
    ['values of a missing subchart', 'a{{ .Values.cache.auth.host }}'],
    ['an action that fails', '{{ b64enc .Values.cache.password }}'],
  ])('checks a template in spite of %s', async (_, line) => {
    expect((await lint({ ...needs('cache'), ...withLine(line) })).found).toEqual(MISSED);
  });

  it('takes a library chart from beside the chart, from file:// or from its package', async () => {
    const without = { ...MISSES, 'templates/_helpers.tpl': '' };
    for (const root of [
      ovenWith({ ...without, ...needs('shared') }, below('shared', LIBRARY)),
      ovenWith({ ...without, ...needs('shared', 'file://../a/b') }, below('a/b', LIBRARY)),
      ovenWith({
        ...without,
        ...needs('shared'),
        'charts/shared-1.0.0.tgz': await packed(below('shared', LIBRARY)),
      }),
    ]) {
      expect((await lintHelm(helm, [root])).found).toEqual(MISSED);
    }
  });

  it('names the missing helper that hides a selector, and guesses nothing', async () => {
    const { found, findings } = await lint({
      ...MISSES,
      ...needs('shared'),
      'templates/_helpers.tpl': '',
    });
    expect(found).toEqual(['deployment.yaml:6 not-checked', 'service.yaml:6 not-checked']);
    expect(findings[1]?.message).toBe('Only partly checked: the helper oven.labels is missing.');
  });

  it.each([
    ['cannot be parsed', '{{ nonsense }}', 'function "nonsense" not defined'],
    ['fails in a condition', '{{ if lt "a" 1 }}a{{ end }}', 'incompatible types for comparison'],
  ])(
    'leaves out a workload that %s, and does not say that its Service selects nothing',
    async (_, line, reason) => {
      const { found, findings } = await lint({
        ...MISSES,
        'templates/hot.yaml': deployment({
          suffix: '-hot',
          labels: WRONG,
          more: `      hostname: ${line}\n`,
        }),
        'templates/deployment.yaml': deployment({ selector: WRONG }),
      });
      expect(found).toEqual(['deployment.yaml:6 template-labels', 'hot.yaml:6 not-checked']);
      expect(findings[1]?.message).toContain(reason);
    },
  );

  it('checks the other templates if one renders invalid YAML', async () => {
    const { found } = await lint({
      'templates/deployment.yaml': deployment({ selector: WRONG }),
      'templates/service.yaml': service('{{ "a: b: c" }}'),
    });
    expect(found).toEqual(['deployment.yaml:6 template-labels', 'service.yaml:6 not-checked']);
  });

  it('names a chart that does not render, in all formats, and checks the next', async () => {
    const root = ovenWith(
      { 'templates/_helpers.tpl': '{{ if }}' },
      below('stove', { ...OVEN, ...MISSES }),
    );
    const { found, charts, stderr, code } = await lintHelm(helm, [root]);
    expect([found, code]).toEqual([MISSED, 0]);
    expectShape({ charts: charts.slice(0, 1) }, lintedCharts);
    expect(charts).toEqual([
      {
        chart: join(root, 'oven'),
        failure: expect.stringMatching(
          /^parse error at .*_helpers.tpl:1.*missing value for if$/,
        ) as string,
      },
      { chart: join(root, 'stove'), failure: null },
    ]);
    expect(stderr).toMatch(/oven was not checked: parse error[^]*1 chart not checked/);
    const { stdout } = await runCommand(['lint', '--helm', '-osarif', root], {
      env: { PATH: dirname(helm) },
    });
    expect(stdout).toContain('was not checked: parse error');
    expect(stdout).not.toContain('add --helm');
    expect(sarifFaults(JSON.parse(stdout))).toEqual([]);
  });

  it('warns of podLabels in the selector of a workload or Service, but not on the Pods', async () => {
    const labels = `${LABELS}\n        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}`;
    const files = {
      'values.yaml': 'podLabels: {}',
      'templates/deployment.yaml': deployment({ labels }),
    };
    expect((await lint(files)).found).toEqual([]);
    const { found, message } = await lint({
      ...files,
      'templates/deployment.yaml': deployment({ labels, selector: labels }),
      'templates/service.yaml': service(labels),
    });
    expect(found).toEqual([
      'deployment.yaml:6 pod-labels-in-selector',
      'service.yaml:6 pod-labels-in-selector',
    ]);
    expect(message).toContain('must be recreated');
  });

  it('takes nothing else from the render that looks for podLabels', async () => {
    const { found } = await lint({
      'values.yaml': 'podLabels: {}',
      'templates/_pod.tpl': `{{ define "pod" }}{{ with .Values.podLabels }}{{ toYaml . }}{{ else }}{{ include "oven.labels" . }}{{ end }}{{ end }}`,
      'templates/deployment.yaml': deployment({ labels: '{{- include "pod" . | nindent 8 }}' }),
    });
    expect(found).toEqual([]);
  });

  it('finds no error in a subchart whose selector its parent fills', async () => {
    const labels = '{{- toYaml .Values.labels | nindent 8 }}';
    const files = {
      'values.yaml': 'labels: {}',
      'templates/deployment.yaml': deployment({ selector: labels, labels }),
      'templates/service.yaml': '',
    };
    const root = kitchenWith(files, 'oven: { labels: { app: release-name } }');
    for (const path of [root, join(root, 'charts/sub/templates/deployment.yaml')]) {
      expect((await lintHelm(helm, [path])).found).toEqual([]);
    }
  });

  it.each([
    ['oven: { app: stove }', '', [], MISSED],
    ['', '', ['--set=oven.app=ovne'], MISSED],
    ['', '', ['--set=app=ovne'], []],
    ['hot: { app: stove, enabled: false }', 'alias: hot, condition: hot.enabled', [], MISSED],
  ])(
    'renders a subchart with the values %j of its parent, %j and %j',
    async (values, use, args, found) => {
      expect((await lintHelm(helm, [kitchenWith(BY_VALUE, values, use), ...args])).found).toEqual(
        found,
      );
    },
  );

  it('switches on the objects of a subchart, and leaves out one that fails under an alias', async () => {
    const files = {
      'values.yaml': 'ha: false',
      'templates/budget.yaml': budget('if .Values.ha'),
      'templates/service.yaml': service('{{ if lt "a" 1 }}a{{ end }}'),
    };
    const { found, message } = await lintHelm(helm, [kitchenWith(files, '', 'alias: hot')]);
    expect(found).toEqual(['budget.yaml:7 selects-no-pod', 'service.yaml:6 not-checked']);
    expect(message).toContain('Found with hot.ha=true.');
  });

  it.each([
    ['{{ fail "set a tier" }}', 'not-checked'],
    ['{{ $_ := include "validate" . }}', 'not-checked'],
    ['{{ if false }}{{ fail "never" }}{{ end }}', 'template-labels'],
  ])('reports an error only with values that the chart accepts: %s', async (action, code) => {
    const { found } = await lint({
      'values.yaml': 'hot: false',
      'templates/_validate.tpl': '{{ define "validate" }}{{ fail "set a tier" }}{{ end }}',
      'templates/hot.yaml': `{{ if .Values.hot }}${action}\n${deployment({ suffix: '-hot', selector: WRONG })}{{ end }}`,
    });
    expect(found).toEqual([`hot.yaml:7 ${code}`]);
  });

  it('keeps the indentation of an action that fails, and says that labels are unknown', async () => {
    const labels = 'app: oven\n        {{- b64enc .Values.none | nindent 8 }}';
    const { found, message } = await lint({ 'templates/deployment.yaml': deployment({ labels }) });
    expect(found).toEqual(['deployment.yaml:6 not-checked']);
    expect(message).toContain('Only partly checked: Helm fails with');
  });

  it.each([
    ['kind: ConfigMap\napiVersion: v1\n---\n{{ include "svc" . }}', [4]],
    ['{{ include "svc" . }}\n---\n{{ include "dep" . }}', [1]],
    ['{{ template "svc" . }}\n---\n{{ include "svc" . }}', [1, 3]],
  ])('marks the call that writes the Service in %j', async (text, lines) => {
    const { found } = await lint({ ...CALLED, 'templates/all.yaml': text });
    expect(found).toEqual(lines.map((line) => `all.yaml:${line} selects-no-pod`));
  });

  it('notes the second object of a template if it stays off', async () => {
    const { found, message } = await lint({
      'templates/service.yaml': `${service()}---\n${budget('if false')}`,
    });
    expect(found).toEqual(['service.yaml:16 not-checked']);
    expect(message).toContain('this part stays off');
  });

  it('says nothing of the Service of a test, but notes one in a List with a Secret', async () => {
    const { found, message } = await lint({
      'templates/test.yaml': service(WRONG).replace(
        'spec:',
        '  annotations: { helm.sh/hook: test }\nspec:',
      ),
      'templates/list.yaml':
        'kind: List\nitems:\n  - { kind: Secret, data: {} }\n  - { kind: Service, spec: { selector: {} } }',
    });
    expect(found).toEqual(['list.yaml:1 not-checked']);
    expect(message).toContain('holds a Secret');
  });

  it.each([
    ['{{ if false }}{{ include "outer" . }}{{ end }}', 1],
    [service(`${LABELS}\n{{- if false }}\n        tier: hot\n{{- end }}`), 9],
    [
      deployment({
        more: '{{- if false }}\n      topologySpreadConstraints:\n        - labelSelector: { matchLabels: { app: oven } }\n{{- end }}',
      }),
      20,
    ],
  ])('notes the call, label or selector that stays off in %j', async (text, line) => {
    const outer = '{{ define "outer" }}{{ include "svc" . }}{{ end }}';
    const files = { ...CALLED, 'templates/_outer.tpl': outer, 'templates/off.yaml': text };
    const { found, hidden, stderr } = await lint(files);
    expect(stderr).toContain('1 more in a Helm chart was not checked; --verbose says why');
    expect([found, hidden.selectors]).toEqual([[`off.yaml:${line} not-checked`], 1]);
  });

  it.each([
    [`${LABELS}{{ include "tier" . }}`, 'a=true, b=true'],
    [`${LABELS}{{ if .Values.b }}\n        tier: hot{{ end }}`, 'a=true, b=true'],
    ['app: oven\n        "a b": c', 'a=true, b=true'],
  ])('names each switch that may be needed for the fault of %j', async (selector, named) => {
    const { message } = await lint({
      'values.yaml': 'a: false\nb: false',
      'templates/_tier.tpl':
        '{{ define "tier" }}{{ if .Values.b }}\n        tier: hot{{ end }}{{ end }}',
      'templates/budget.yaml': budget('if .Values.a', selector),
      'templates/other.yaml': `{{ if .Values.b }}\n${service(LABELS, '-b')}{{ end }}`,
    });
    expect(message).toContain(`Found with ${named}.`);
  });

  it('exits with 2 for values that Helm cannot read, and for a packed chart', async () => {
    const root = ovenWith(
      {},
      { 'mine.txt': 'a: [', 'oven.tgz': await packed(below('shared', LIBRARY)) },
    );
    for (const [argument, text] of [
      ['--set=a', 'write it as KEY=VALUE'],
      [`--values=${join(root, 'mine.txt')}`, `Helm cannot read ${join(root, 'mine.txt')}: `],
      [join(root, 'oven.tgz'), 'is packed: unpack it'],
    ] as const) {
      const env = { PATH: dirname(helm) };
      const { code, stderr } = await runCommand(['lint', '--helm', root, argument], { env });
      expect([code, stderr]).toEqual([2, expect.stringContaining(text)]);
    }
  });

  it('counts the switches that it does not name', async () => {
    const switches = ['a', 'b', 'c', 'd', 'e', 'f', 'g'].map((name) => `.Values.${name}Enabled`);
    const { message } = await lint({ 'templates/b.yaml': budget(`if and ${switches.join(' ')}`) });
    expect(message).toContain('fEnabled=true and 1 more.');
  });

  it('makes up a map for a range that names its key, so that the key is a text', async () => {
    const text = service('zone: {{ printf "in-%s" $name }}').replace('name" .', 'name" $');
    const zones = `{{ range $name, $zone := .Values.zones }}\n${text}{{ end }}`;
    expect((await lint({ 'templates/zones.yaml': zones })).found).toEqual([]);
  });

  it('checks the templates of a Chart.yaml that is named alone', async () => {
    const { found } = await lintHelm(helm, [join(ovenWith(MISSES), 'oven/Chart.yaml')]);
    expect(found).toEqual(MISSED);
  });

  it('says that a missing value stops Helm, and checks the template all the same', async () => {
    const { found, message } = await lint(withLine('a{{ .Values.no.such }}'));
    expect(found).toEqual(['deployment.yaml:6 not-checked', ...MISSED]);
    expect(message).toContain('Helm stops on this template with "nil pointer');
  });

  it('names the values and the line of output that is not YAML', async () => {
    const { message } = await lint({
      'templates/budget.yaml': budget('if .Values.enabled', '{{ "a: b: c" }}'),
    });
    expect(message).toContain('with enabled=true, what is rendered near line 8 cannot be read');
  });

  it("obeys an ignore comment in a template's own form", async () => {
    const comment = '  {{- /* etcd-list-ignore selects-no-pod */}}\n  selector:';
    const text = service(WRONG).replace('  selector:', comment);
    expect((await lint({ 'templates/service.yaml': text })).found).toEqual([]);
  });

  it('keeps the hint for an overlay below a chart', async () => {
    const { stderr } = await lint({
      'deploy/kustomization.yaml': 'resources: [service.yaml]\ntransformers: [labels.yaml]',
      'deploy/service.yaml': service('app: a').replace(/\{\{.*\}\}/, 'a'),
    });
    expect(stderr).toContain('kubectl kustomize');
  });

  it('notes a selector without the release, unless the names lack it too', async () => {
    const helpers = HELPERS.replace('release: {{ .Release.Name }}\n', '');
    const { found, message } = await lint({ 'templates/_helpers.tpl': helpers });
    expect(found).toEqual([
      'deployment.yaml:6 selector-lacks-release',
      'service.yaml:6 selector-lacks-release',
    ]);
    expect(message).toContain('must be recreated');
    const once = helpers.replace('{{ .Release.Name }}-', '');
    expect((await lint({ 'templates/_helpers.tpl': once })).found).toEqual([]);
  });
});
