/** A label in a patch or a kustomization is compared with the selectors of its builds. */
import { basename, dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import { MAX_BUILT_OBJECTS } from '#selectors/language/kustomize/builds';
import { codes, lint, withOverlay, type Files } from '#test/lint/overlayTrees';

const OVEN = `apiVersion: apps/v1
kind: Deployment
metadata: {name: oven, labels: {heat: gas}}
spec:
  selector: {matchLabels: {app: bakery}}
  template: {metadata: {labels: {app: bakery, room: back}}, spec: {containers: [{name: a, image: a}]}}
`;
const service = (selector = 'app: bakery, room: back'): string => `apiVersion: v1
kind: Service
metadata: {name: oven, labels: {app: bakery}}
spec:
  selector: {${selector}}
`;
const MONITOR = `apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {name: oven}
spec: {selector: {matchLabels: {app: bakery}}}
`;
const BUDGET = MONITOR.replace(
  /apiVersion.*\n.*/,
  'apiVersion: policy/v1\nkind: PodDisruptionBudget',
).replace('app: bakery', 'room: back');
const BASE = [OVEN, service(), MONITOR].join('---\n');

const podPatch = (labels: string): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: oven}
spec:
  template:
    metadata:
      labels:
        ${labels}
`;
const jsonPatch = (kind: string, operation: string, target = ''): string =>
  `- target: {kind: ${kind}, ${target}}\n  patch: |\n    - {${operation}}\n`;
const ROOM = '/spec/template/metadata/labels/room';
const MOVE_PODS = `op: replace, path: ${ROOM}, value: front`;

const withPatch = (labels: string, base = BASE, more: Files = {}): Files =>
  withOverlay(base, 'patches: [{path: pods.yaml}]', {
    'prod/pods.yaml': podPatch(labels),
    ...more,
  });

/** Each finding as `folder/file:line code`. */
async function marks(files: Files): Promise<string[]> {
  const { findings } = await lint(files);
  return findings.map(
    ({ file, start, code }) => `${basename(dirname(file))}/${basename(file)}:${start.line} ${code}`,
  );
}

describe('a label in a patch', () => {
  it('is marked for the workload and the Service that it breaks', async () => {
    expect(await marks(withPatch('app: bakery-prod'))).toEqual([
      'prod/pods.yaml:8 template-labels',
      'prod/pods.yaml:8 selects-no-pod',
    ]);
  });

  it('gets one warning, which leads to each selector that it breaks', async () => {
    const { findings } = await lint(withPatch('room: front', `${BASE}---\n${BUDGET}`));
    expect(findings).toMatchObject([
      {
        start: { line: 8, column: 15 },
        related: [
          { message: 'Selector of Service oven', start: { line: 12, column: 3 } },
          { message: 'Selector of PodDisruptionBudget oven', start: { line: 22 } },
        ],
      },
    ]);
    expect(findings[0]?.message.replaceAll('\\', '/')).toMatch(
      /selector of Service oven \(\.\.\/base\/all.yaml:\d+\) .* Deployment oven \(\.\.\/base\/all.yaml:6\) has room=front instead of room=back/,
    );
  });

  it('names the other objects whose selectors it breaks', async () => {
    const messageFor = async (...budgets: string[]) => {
      const more = budgets.map((name) => BUDGET.replace('oven', name));
      const { findings } = await lint(withPatch('room: front', [BASE, ...more].join('---\n')));
      return findings[0]?.message.replaceAll('\\', '/');
    };
    expect(await messageFor()).toMatch(/instead of room=back\.$/);
    expect(await messageFor('a')).toMatch(
      / The label also affects PodDisruptionBudget a \(\.\.\/base\/all.yaml:22\)\.$/,
    );
    expect(await messageFor('a', 'b', 'c', 'd', 'e')).toMatch(/ d \(.*\) and 1 more\.$/);
  });

  it.each(['room: null', '{$patch: replace, app: bakery}'])(
    'is marked if it is removed: %s',
    async (labels) => {
      expect(await marks(withPatch(labels))).toEqual(['prod/pods.yaml:8 selects-no-pod']);
    },
  );

  it.each([
    'room: back',
    'floor: first',
    'room: ${ROOM}',
    '{$patch: replace, app: bakery, room: back}',
  ])('is not marked if it breaks nothing that we know of: %s', async (labels) => {
    expect(await marks(withPatch(labels))).toEqual([]);
  });

  it.each([
    ['Deployment', MOVE_PODS],
    ['Deployment', `op: remove, path: ${ROOM}`],
    ['Service', 'op: add, path: /spec/selector/room, value: front'],
    ['Service', 'op: replace, path: /spec/selector, value: {app: bakery, room: front}'],
  ])('is marked inside the kustomization: %s, %s', async (kind, operation) => {
    const files = withOverlay(BASE, `patches:\n${jsonPatch(kind, operation)}`);
    expect(await marks(files)).toEqual(['prod/kustomization.yaml:5 selects-no-pod']);
  });

  it.each([
    [
      'changes the selector too',
      jsonPatch('Service', 'op: replace, path: /spec/selector/room, value: front'),
    ],
    [
      'makes the Service an alias',
      jsonPatch('Service', 'op: add, path: /spec/type, value: ExternalName'),
    ],
    ['has a transformer', 'transformers: [labels.yaml]'],
    ['has a remote component', 'components: [https://example.com/part]'],
    ['has a chart', 'helmCharts: [{name: oven}]'],
    [
      'replaces the label',
      `replacements: [{targets: [{select: {kind: Service}, fieldPaths: [spec.selector.room]}]}]`,
    ],
  ])('is not marked if the build %s', async (_, more) => {
    const overlay = `patches:\n${jsonPatch('Deployment', MOVE_PODS)}${more}`;
    expect(await marks(withOverlay(BASE, overlay))).toEqual([]);
  });

  it.each([
    ['labelSelector: heat=gas', 1],
    ['labelSelector: heat=wood', 0],
    ['annotationSelector: a=b', 0],
    ['name: other', 0],
  ])('follows the target %s', async (target, count) => {
    const overlay = `patches:\n${jsonPatch('Deployment', MOVE_PODS, target)}`;
    expect(await marks(withOverlay(BASE, overlay))).toHaveLength(count);
  });

  it('is marked only if an overlay above it leaves the selector broken', async () => {
    const top = 'resources: [../prod]\nlabels: [{pairs: {room: side}, includeSelectors: true}]';
    const repaired = withPatch('room: front', BASE, { 'eu/kustomization.yaml': top });
    expect(await marks(repaired)).toEqual([]);
    const others = {
      'us/kustomization.yaml': 'resources: [../prod]',
      'uk/kustomization.yaml': 'resources: [../prod]',
    };
    const { findings } = await lint({ ...repaired, ...others });
    expect(findings.map(({ message }) => message)).toEqual([
      expect.stringMatching(/the build of \.\..uk/),
    ]);
  });

  it('is marked in a component, for the overlay that uses it', async () => {
    const files = withOverlay(BASE, 'components: [../part]', {
      'part/kustomization.yaml': 'kind: Component\npatches: [{path: pods.yaml}]',
      'part/pods.yaml': podPatch('room: front'),
    });
    expect(await marks(files)).toEqual(['part/pods.yaml:8 selects-no-pod']);
  });

  it('is compared with the selector that a kustomization writes', async () => {
    const base = OVEN.replace(/ {2}selector.*\n/, '').replace('room: back', 'shop: one');
    const files = withPatch('shop: two', base, {
      'base/kustomization.yaml':
        'resources: [all.yaml]\nlabels: [{pairs: {shop: one}, includeSelectors: true}]',
    });
    expect(await marks(files)).toEqual(['prod/pods.yaml:8 template-labels']);
  });

  it('can be ignored with a comment', async () => {
    expect(
      await marks(withPatch('# etcd-list-ignore selects-no-pod\n        room: front')),
    ).toEqual([]);
  });

  it('is left to the advised build if that is too large', async () => {
    const pod = 'apiVersion: v1\nkind: Pod\nmetadata: {name: a, labels: {a: b}}\n---\n';
    const { findings, hidden, coverage } = await lint(
      withPatch('room: front', pod.repeat(MAX_BUILT_OBJECTS) + BASE),
    );
    expect(findings.map(({ code }) => code)).toEqual(['not-checked']);
    expect(hidden.commands).toHaveLength(1);
    expect(coverage).toMatchObject({ matched: 0, notChecked: 3 });
  });
});

describe('a label in a kustomization', () => {
  it.each([
    ['{app: prod}', ['selects-no-service']],
    ['{room: front}, includeTemplates: true', ['selects-no-pod']],
    ['{room: front}, includeSelectors: true', []],
    ['{app: prod}, includeSelectors: true', ['selects-no-service']],
    ['{env: prod}, includeSelectors: true', []],
  ])('replaces a value: %s', async (pairs, expected) => {
    const found = await marks(withOverlay(BASE, `labels: [{pairs: ${pairs}}]`));
    expect(found).toEqual(expected.map((code) => `prod/kustomization.yaml:2 ${code}`));
  });

  it('is marked if it reaches a Service, but not its Pods', async () => {
    const files = {
      'kustomization.yaml': 'resources: [oven.yaml, net]',
      'oven.yaml': OVEN,
      'net/kustomization.yaml':
        'resources: [service.yaml]\nlabels: [{pairs: {env: prod}, includeSelectors: true}]',
      'net/service.yaml': service(),
    };
    expect(await marks(files)).toEqual(['net/kustomization.yaml:2 selects-no-pod']);
  });

  it('is marked if it reaches a Service, but not the Pods of a custom workload', async () => {
    const rollout = OVEN.replace(/apps.*\n.*/, 'argoproj.io/v1alpha1\nkind: Rollout');
    const overlay = 'labels: [{pairs: {env: prod}, includeSelectors: true}]';
    const files = withOverlay(`${rollout}---\n${service()}`, overlay);
    expect(await marks(files)).toEqual(['prod/kustomization.yaml:2 selects-no-pod']);
  });

  it('ends at kustomizations that include each other', async () => {
    const files = withOverlay(BASE, 'labels: [{pairs: {env: prod}}]', {
      'base/kustomization.yaml': 'resources: [all.yaml, ../loop]',
      'loop/kustomization.yaml': 'resources: [../base, ../base]',
    });
    expect(await marks(files)).toEqual(['prod/kustomization.yaml:1 not-checked']);
  });
});

describe('a label that a base adds, and an overlay changes in one map', () => {
  const base = {
    'base/kustomization.yaml':
      'resources: [all.yaml]\nlabels: [{pairs: {env: dev}, includeSelectors: true}]',
  };
  const MOVE = 'op: replace, path: /spec/template/metadata/labels/env, value: prod';

  it.each([
    ['a merge patch', withPatch('env: prod', OVEN, base)],
    ['labels', withOverlay(OVEN, 'labels: [{pairs: {env: prod}, includeTemplates: true}]', base)],
  ])('is no error with %s, since Kustomize changes the selector too', async (_, files) => {
    const { findings, hidden } = await lint(files);
    expect([findings, hidden.commands]).toEqual([[], [expect.stringContaining('prod')]]);
  });

  it.each([
    ['with a JSON patch', withOverlay(OVEN, `patches:\n${jsonPatch('Deployment', MOVE)}`, base)],
    ['if the template had it', withPatch('env: prod', OVEN.replace('room:', 'env:'), base)],
  ])('is an error %s', async (_, files) => {
    expect(await codes(files)).toEqual(['template-labels']);
  });
});

it('drops the anti-affinity warning of a workload that every build deletes', async () => {
  const term = '{topologyKey: zone, labelSelector: {matchLabels: {app: bakrey}}}';
  const affinity = `{podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [${term}]}}`;
  const base = OVEN.replace('containers:', `affinity: ${affinity}, containers:`);
  const patch = '{$patch: delete, apiVersion: apps/v1, kind: Deployment, metadata: {name: oven}}';
  expect(await codes(withOverlay(base, ''))).toEqual(['selects-no-pod']);
  expect(await codes(withOverlay(base, `patches: [{patch: '${patch}'}]`))).toEqual([]);
});

describe('a Service with a typo in a base', () => {
  const TYPO = `${OVEN}---\n${service('app: bakery, room: bcak')}`;
  const DELETE = `patches: [{patch: '{$patch: delete, apiVersion: v1, kind: Service, metadata: {name: oven}}'}]`;

  it('gets no remark on an empty selector if every build deletes it', async () => {
    const found = async (overlay: string) =>
      (await lint(withOverlay(service(''), overlay))).findings;
    expect(await found('')).toMatchObject([{ code: 'empty-selector' }]);
    expect(await found(DELETE)).toEqual([]);
  });

  it('leaves the remark on the empty selector of an object that stays', async () => {
    const role = `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: baker}
aggregationRule: {clusterRoleSelectors: [{}]}
`;
    const item = (name: string, selector: string): string =>
      `- {apiVersion: v1, kind: Service, metadata: {name: ${name}}, spec: {selector: {${selector}}}}\n`;
    const list = (...items: string[]): string =>
      `apiVersion: v1\nkind: List\nitems:\n${items.join('')}`;
    const found = (base: string) => codes(withOverlay(base, DELETE));
    expect(await found(`${service()}---\n${role}`)).toEqual(['empty-selector']);
    expect(await found(list(item('mill', ''), item('oven', 'a: b')))).toEqual(['empty-selector']);
    expect(await found(list(item('oven', ''), item('mill', 'a: b')))).toEqual([]);
  });

  it.each([
    ['deletes it', DELETE],
    ['deletes its workload', DELETE.replace('v1, kind: Service', 'apps/v1, kind: Deployment')],
    [
      'corrects it',
      `patches:\n${jsonPatch('Service', 'op: replace, path: /spec/selector/room, value: back')}`,
    ],
  ])('gets a warning unless every build %s', async (_, overlay) => {
    expect(await codes(withOverlay(TYPO, overlay))).toEqual([]);
    const other = { 'test/kustomization.yaml': 'resources: [../base]' };
    expect(await codes(withOverlay(TYPO, overlay, other))).toEqual(['selects-no-pod']);
  });
});

describe('a typo in a selector that Kustomize does not label', () => {
  const base = BASE.replace(MONITOR, MONITOR.replace('bakery', 'bakerry'));
  const labels = 'labels: [{pairs: {app: bakery}, includeSelectors: true}]';

  it.each([
    ['is reported although the overlay sets that key', labels, true],
    [
      'is not reported if a configuration may label it',
      `${labels}\nconfigurations: [c.yaml]`,
      false,
    ],
  ])('%s', async (_, overlay, isReported) => {
    const found = await codes(withOverlay(base, overlay));
    expect(found.join().includes('selects-no-service')).toBe(isReported);
  });
});

it('reports separate peers unless a remote base may have their Pods', async () => {
  const policy = `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: oven}
spec:
  podSelector: {}
  ingress: [from: [namespaceSelector: {matchLabels: {team: a}}, podSelector: {matchLabels: {role: proxy}}]]
`;
  const files = withOverlay(`${OVEN}---\n${policy}`, '');
  expect(await codes(files)).toEqual(['separate-peers']);
  const remote = 'resources: [../base, https://example.com/proxy.yaml]';
  expect(await codes({ ...files, 'prod/kustomization.yaml': remote })).toEqual([]);
});

describe('a peer that names a Namespace which the overlay renames', () => {
  const base = (name: string): string => `${OVEN}---
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: oven}
spec:
  podSelector: {matchLabels: {app: bakery}}
  ingress: [from: [namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ${name}}}]]
`;

  it('gets no warning for the new name', async () => {
    expect(await codes(withOverlay(base('shops'), ''))).toEqual(['selects-no-namespace']);
    expect(await codes(withOverlay(base('shops'), 'namespace: shops'))).toEqual([]);
  });

  it('is not counted as matched for the old name', async () => {
    const matched = async (overlay: string) =>
      (await lint(withOverlay(base('shop'), overlay))).coverage.matched;
    expect(await matched('namespace: shop')).toBe(3);
    expect(await matched('namespace: shops')).toBe(2);
  });

  it('marks a patch that writes the new name into the label', async () => {
    const patch = `{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {kubernetes.io/metadata.name: shops}}}`;
    const overlay = 'namespace: shops\npatches: [path: name.yaml]';
    expect(await codes(withOverlay(base('shop'), overlay, { 'prod/name.yaml': patch }))).toEqual([
      'selects-no-namespace',
    ]);
  });
});

it('accepts a value such as yes, which Kustomize quotes', async () => {
  expect(await codes(withOverlay(service('open: yes'), ''))).toEqual([]);
  expect(await codes(withOverlay(service('open: true'), ''))).toEqual(['not-a-string']);
});

describe('a selector that selects too much in a build', () => {
  const job = (app: string): string => `apiVersion: batch/v1
kind: Job
metadata: {name: sweep}
spec: {template: {metadata: {labels: {app: ${app}}}, spec: {containers: [{name: a}]}}}
`;
  const SCALER = `apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: oven}
spec: {scaleTargetRef: {kind: Deployment, name: oven}}
`;
  const WIDE_BUDGET = BUDGET.replace('room: back}}', 'app: bakery}}, minAvailable: 1');
  const base = (app: string): string =>
    [OVEN, `${service('app: bakery')}  ports: [port: 80]\n`, WIDE_BUDGET, SCALER, job(app)].join(
      '---\n',
    );
  const ALL = ['autoscaler-counts-others', 'selects-extra-pods', 'budget-selects-job'];
  const set = (kind: string, path: string, value: string): string =>
    `patches: [{target: {kind: ${kind}}, patch: '[{op: add, path: ${path}, value: ${value}}]'}]`;

  it.each<[string, string[]]>([
    ['namePrefix: a-\nnamespace: shop', []],
    [set('Job', '/spec/template/spec/containers/0/image', 'b'), []],
    [
      set('Job', '/spec/template/spec/containers/0/ports', '[containerPort: 80]'),
      ['selects-extra-pods'],
    ],
    [set('Job', '/spec/template/spec/containers/-', '{name: b}'), ['selects-extra-pods']],
    [set('PodDisruptionBudget', '/spec/minAvailable', '0'), ['budget-selects-job']],
    [
      set('HorizontalPodAutoscaler', '/spec/metrics', '[type: External]'),
      ['autoscaler-counts-others'],
    ],
    [set('Job', '/spec/template/metadata/labels/app', 'sweep'), ALL],
    [set('Job', '/metadata/namespace', 'night'), ALL],
  ])('with %j loses only %j', async (overlay, silenced) => {
    expect(await codes(withOverlay(base('bakery'), overlay))).toEqual(
      ALL.filter((code) => !silenced.includes(code)),
    );
  });

  it('marks the label that makes two workloads alike', async () => {
    const { findings } = await lint(withOverlay(base('sweep'), 'commonLabels: {app: shop}'));
    expect(findings.map(({ code, file }) => `${basename(file)} ${code}`).sort()).toEqual(
      ALL.map((code) => `kustomization.yaml ${code}`).sort(),
    );
  });

  it('does not call a selector empty that Kustomize fills', async () => {
    const empty = BUDGET.replace('room: back', '');
    expect(await codes(withOverlay(empty, ''))).toEqual(['empty-selector']);
    expect(await codes(withOverlay(empty, 'commonLabels: {app: shop}'))).toEqual([]);
  });
});

it('marks the label of each overlay that builds one base, and names the build above them', async () => {
  const workload = (name: string, labels: string): string =>
    OVEN.replace('name: oven', `name: ${name}`).replaceAll(/app: bakery(?:, room: back)?/g, labels);
  const overlay = (app: string): string =>
    `namePrefix: ${app}-\nresources: [../../tray]\nlabels: [{includeSelectors: true, pairs: {app: ${app}}}]\n`;
  const { findings } = await lint({
    'tray/kustomization.yaml': 'resources: [tray.yaml]',
    'tray/tray.yaml': workload('tray', 'part: tray'),
    'shop/kustomization.yaml': 'resources: [all.yaml, rye, oat]',
    'shop/all.yaml': [workload('rye', 'app: rye'), workload('oat', 'app: oat')].join('---\n'),
    'shop/rye/kustomization.yaml': overlay('rye'),
    'shop/oat/kustomization.yaml': overlay('oat'),
  });

  const marks = findings.filter(({ code }) => code === 'overlapping-workloads');
  expect(marks.map(({ file }) => basename(dirname(file)))).toEqual(['oat', 'rye']);
  expect(marks[0]?.message).toMatch(/Deployment oat .* the build of \.\..kustomization\.yaml\./);
  expect(marks[1]?.message).toContain('the selector of Deployment rye ');
});
