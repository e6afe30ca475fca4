import { describe, expect, it } from 'vitest';
import { openDocument } from '#selectors/language/openDocument';
import { found, marks, yaml } from '../support';

/** A Deployment with this selector and these Pod template lines. */
function deployment(selector: string, ...template: readonly string[]): string {
  const lines = template.map((line) => `    ${line}\n`).join('');
  return `apiVersion: apps/v1\nkind: Deployment\nspec:\n  selector: ${selector}\n  template:\n${lines}`;
}

const SPEC = ['spec:', '  containers:', '  - name: a'];
const WEB = '{matchLabels: {app: web, tier: db}}';
const wrong = (labels: string): string =>
  `spec.template.metadata.labels: Invalid value: ${labels}: \`selector\` does not match template \`labels\``;

describe('a workload selector and its Pod template labels', () => {
  it.each([
    [WEB, ['metadata:', '  labels: {app: web, tier: db, more: x}', ...SPEC]],
    ['{matchExpressions: [{key: a, operator: DoesNotExist}]}', [...SPEC]],
    [
      '{matchExpressions: [{key: a, operator: In, values: [x, w]}]}',
      ['metadata: {labels: {a: w}}', ...SPEC],
    ],
  ])('accepts labels that match %s', (selector, template) => {
    expect(found(deployment(selector, ...template))).toEqual([]);
  });

  it.each([
    [['metadata:', '  labels:', '    app: web', ...SPEC], 'tier: db', '{"app":"web"}'],
    [['metadata:', '  labels: {tier: db, app: x}', ...SPEC], 'app: web', '{"app":"x","tier":"db"}'],
    [['metadata:', '  name: a', ...SPEC], 'app: web', 'null'],
    [[...SPEC], 'app: web', 'null'],
    [['metadata: {labels: {}}', ...SPEC], 'app: web', '{}'],
  ])('reports labels that do not match: %j', (template, covered, labels) => {
    expect(found(deployment(WEB, ...template))).toEqual([
      ['template-labels', covered, wrong(labels)],
    ]);
  });

  it.each([
    ['{app: x, tier: 1}', [['app: web', '{"app":"x"}']]],
    ['{app: x, tier: yes}', [['app: web', '{"app":"x"}']]],
    ['{app: x, tier: {a: b}}', [['app: web', '{"app":"x"}']]],
    ['{app: x, tier: [db]}', [['app: web', '{"app":"x"}']]],
    ['{app: x, tier: $(TIER)}', [['app: web', '{"app":"x"}']]],
    ['{app: x, tier: 1, tier: db}', [['app: web', '{"app":"x","tier":"db"}']]],
    ['{app: x, other: 1}', [['app: web', '{"app":"x"}']]],
    ['{app: web, tier: null}', [['tier: db', '{"app":"web","tier":""}']]],
    ['{app: web, tier: 1}', []],
    ['{app: web, tier: db, tier: {}}', []],
    ['{app: 1, tier: 2}', []],
    ['{app: x, "{{ k }}": 1}', [['app: web', '{"app":"x"}']]],
    ['{app: x, tier: {{ t }}}', [['app: web', '{"app":"x"}']]],
    ['{app: web, tier: {{ t }}}', []],
    ['{app: web, "{{ k }}": 1}', []],
  ])('still compares the other labels when one is not a string: %s', (labels, wanted) => {
    const text = deployment(WEB, 'metadata:', `  labels: ${labels}`, ...SPEC);
    const told = found(text).filter(([code]) => code === 'template-labels');
    expect(told).toEqual(
      wanted.map(([covered = '', shown = '']) => ['template-labels', covered, wrong(shown)]),
    );
  });

  it('skips labels that merge an unknown anchor', () => {
    const labels = ['metadata:', '  labels:', '    <<: *x', '    app: web', ...SPEC];
    expect(marks(deployment(WEB, ...labels))).toEqual([['syntax', '*x']]);
  });

  it.each([
    ['{app: mailer, tier: db}', 'app=web, but the Pod template has app=mailer'],
    ['{App: web, tier: db}', 'app=web, but the Pod template has App=web'],
    ['{app: web}', 'tier=db, but the Pod template has no label tier'],
  ])('states both sides for %s, and offers no fix', (labels, sides) => {
    const text = deployment(WEB, `metadata: {labels: ${labels}}`, ...SPEC);
    const { diagnostics } = openDocument({ uri: 'a.yaml', languageId: '', text })!.analyze();
    const advice = `The selector asks for ${sides}. Once the workload exists in a cluster, its selector is immutable.`;
    expect(diagnostics).toMatchObject([{ advice, fixes: [] }]);
  });

  it('does not call the selector of a ReplicationController immutable', () => {
    const template = '{metadata: {labels: {app: mailer}}, spec: {containers: [{name: a}]}}';
    const text = `apiVersion: v1\nkind: ReplicationController\nspec: {selector: {app: web}, template: ${template}}`;
    const { diagnostics } = openDocument({ uri: 'a.yaml', languageId: '', text })!.analyze();
    const advice = 'The selector asks for app=web, but the Pod template has app=mailer.';
    expect(diagnostics).toMatchObject([{ advice }]);
  });

  it('still compares the labels when a selector value is a number', () => {
    const template = ['metadata: {labels: {app: x, tier: db}}', ...SPEC];
    expect(marks(deployment('{matchLabels: {app: web, tier: 1}}', ...template))).toEqual([
      ['template-labels', 'app: web'],
      ['not-a-string', '1'],
    ]);
    expect(marks(deployment('{matchLabels: {app: x, tier: 1}}', ...template))).toEqual([
      ['not-a-string', '1'],
    ]);
    expect(marks(deployment('{matchLabels: {app: x, tier: {{ t }}}}', ...template))).toEqual([]);
  });

  it.each([
    ['a patch', deployment(WEB, 'metadata: {labels: {app: web}}')],
    ['a template in the labels', deployment(WEB, 'metadata:', '  labels:', '    {{ x }}', ...SPEC)],
    [
      'a template around the labels',
      deployment(WEB, 'metadata:', '  {{- if x }}', '  labels: {a: b}', '  {{- end }}', ...SPEC),
    ],
    [
      'a template in the selector',
      deployment('{matchLabels: {app: {{ x }}}}', 'metadata: {labels: {app: b}}', ...SPEC),
    ],
    [
      'a variable',
      deployment('{matchLabels: {app: $APP}}', 'metadata: {labels: {app: b}}', ...SPEC),
    ],
    ['an invalid selector', deployment('{matchExpressions: [{key: a, operator: in}]}', ...SPEC)],
  ])('reports no mismatch for %s', (_why, text) => {
    expect(marks(text).map(([code]) => code)).not.toContain('template-labels');
  });

  it('compares them in every workload kind', () => {
    const other = (apiVersion: string, kind: string, selector: string): string =>
      `apiVersion: ${apiVersion}\nkind: ${kind}\nspec: {selector: ${selector}, template: {metadata: {labels: {a: b}}, spec: {containers: [{}]}}}\n`;
    for (const [apiVersion, kind] of [
      ['apps/v1', 'StatefulSet'],
      ['apps/v1', 'DaemonSet'],
      ['apps/v1', 'ReplicaSet'],
      ['argoproj.io/v1alpha1', 'Rollout'],
    ] as const) {
      expect(marks(other(apiVersion, kind, '{matchLabels: {a: c}}'))).toEqual([
        ['template-labels', 'a: c'],
      ]);
    }
    expect(marks(other('v1', 'ReplicationController', '{a: c}'))).toEqual([
      ['template-labels', 'a: c'],
    ]);
  });
});

describe('the selector of a Job', () => {
  const job = (selector: string, manual = ''): string =>
    `apiVersion: batch/v1\nkind: Job\nspec:\n${manual}  selector: ${selector}\n  template: {metadata: {labels: {a: b}}, spec: {containers: [{}]}}\n`;

  it('reports a selector that Kubernetes did not generate', () => {
    expect(found(job('{matchLabels: {a: b}}'))).toEqual([
      [
        'request',
        'selector: {matchLabels: {a: b}}',
        'spec.selector: Invalid value: {"matchLabels":{"a":"b"}}: `selector` not auto-generated',
      ],
    ]);
    expect(found(job('{matchLabels: {batch.kubernetes.io/controller-uid: x}}'))).toEqual([]);
    expect(found(job('{}'))).toEqual([]);
  });

  it('must match the template when manualSelector is true', () => {
    expect(found(job('{matchLabels: {a: b}}', '  manualSelector: true\n'))).toEqual([]);
    expect(marks(job('{matchLabels: {a: c}}', '  manualSelector: true\n'))).toEqual([
      ['template-labels', 'a: c'],
    ]);
    expect(marks(job('{matchLabels: {a: c}}', '  manualSelector: {{ x }}\n'))).toEqual([]);
  });

  it('is rejected in a CronJob, even when empty', () => {
    const text = (selector: string): string =>
      `apiVersion: batch/v1\nkind: CronJob\nspec:\n  jobTemplate:\n    spec:\n      selector: ${selector}\n`;
    const json = '{"matchExpressions":[{"key":"a","operator":"In","values":["b"]}]}';
    expect(found(text('{matchExpressions: [{key: a, operator: In, values: [b]}]}'))[0]?.[2]).toBe(
      `spec.jobTemplate.spec.selector: Invalid value: ${json}: \`selector\` will be auto-generated`,
    );
    expect(marks(text('{}'))).toEqual([['request', 'selector: {}']]);
    expect(found(text('~'))).toEqual([]);
  });
});

describe('a Service', () => {
  const service = (selector: string, rest = ''): string =>
    `apiVersion: v1\nkind: Service\nmetadata: {name: s${rest}}\nspec: {selector: ${selector}}\n`;
  const pod = (labels: string, rest = ''): string =>
    `---\napiVersion: v1\nkind: Pod\nmetadata: {name: p, labels: ${labels}${rest}}\n`;
  const workload = (labels: string): string =>
    `---\n${deployment(`{matchLabels: ${labels}}`, `metadata: {labels: ${labels}}`, ...SPEC)}`;

  it('is reported when it selects no Pod in its file', () => {
    const text = service('{app: web}') + pod('{app: api}') + workload('{app: db}');
    expect(found(text)).toEqual([
      [
        'selects-no-pod',
        'web',
        'This Service selects no Pod: Pod p (line 8) has app=api instead of app=web.',
      ],
    ]);
  });

  it.each([
    [
      'one Pod of the file',
      service('{app: web}') + pod('{app: api}') + workload('{app: web, x: z}'),
    ],
    ['Pods in another file', service('{app: web}')],
    ['Pods in another namespace', service('{app: web}', ', namespace: a') + pod('{app: b}')],
    ['Pods with templated labels', service('{app: web}') + pod('{app: {{ x }}}')],
    [
      'Pods that an operator creates',
      `${service('{app: web}') + pod('{app: b}')}---\napiVersion: example.com/v1\nkind: Widget\n`,
    ],
    [
      'a label that a controller adds',
      service('{statefulset.kubernetes.io/pod-name: a-0}') + pod('{a: b}'),
    ],
    ['nothing on purpose', service('{}') + pod('{app: b}')],
  ])('is not reported when it may select %s', (_what, text) => {
    expect(marks(text).map(([code]) => code)).not.toContain('selects-no-pod');
  });

  it('is compared with the Pods in the same List', () => {
    const text = yaml`
      apiVersion: v1
      kind: List
      items:
      - {apiVersion: v1, kind: Service, spec: {selector: {app: web}}}
      - {apiVersion: v1, kind: Pod, metadata: {labels: {app: api}}}
      `;
    expect(marks(text)).toEqual([['selects-no-pod', 'web']]);
    expect(marks(text.replace('api}', 'web}'))).toEqual([]);
  });
});
