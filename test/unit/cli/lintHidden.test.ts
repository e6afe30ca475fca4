/** What `lint` says about the selectors that templates and overlays hide. */
import { existsSync, linkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { programWord } from '#common/shell/shellWord';
import { sarifFaults } from '#test/lint/sarif';
import { runCommand, useFolder } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const workload = (selector: string): string => `apiVersion: apps/v1
kind: DaemonSet
spec:
  selector: ${selector}
  template: {metadata: {labels: {app: oven}}, spec: {containers: [{name: a, image: a}]}}
`;
const TEMPLATED = workload('\n    matchLabels:\n      app: {{ .Release.Name }}');

const pod = (name: string, app: string): string =>
  `apiVersion: v1\nkind: Pod\nmetadata: {name: ${name}, namespace: town, labels: {app: ${app}}}`;

const root = tempFolder({
  'my chart/Chart.yaml': 'name: oven',
  'my chart/templates/oven.yaml': TEMPLATED,
  'team/.etcd-list.yaml': 'charts: {oven: {values: [my prod.yaml], release: hot, namespace: town}}',
  'team/my prod.yaml': '',
  'team/oven/Chart.yaml': 'name: oven',
  'team/oven/templates/oven.yaml': TEMPLATED,
  'parent/Chart.yaml': 'name: parent',
  'parent/charts/oven/Chart.yaml': 'name: oven',
  'parent/charts/oven/templates/oven.yaml': TEMPLATED,
  'loose/oven.yaml': TEMPLATED,
  'split/Chart.yaml': 'name: oven',
  'split/templates/pod.yaml': pod('oven', '"{{ .Release.Name }}"'),
  'split/templates/service.yaml':
    'apiVersion: v1\nkind: Service\nmetadata: {name: oven}\nspec: {selector: {app: oven}}',
  'logs/run.sh': 'kubectl logs -n town -l app.kubernetes.io/name=bakery',
  'logs/plain/oven.yaml': pod('oven', 'bakery'),
  'logs/chart/oven.yaml': pod('oven', 'a').replace('{app: a}', '{{ include "labels" . }}'),
  'written/Chart.yaml': 'name: oven',
  'written/templates/oven.yaml': workload('{matchLabels: {app: oven}}'),
  'plain/kustomization.yaml': 'resources: [oven.yaml]\nnamePrefix: a-',
  'plain/oven.yaml': workload('{matchLabels: {app: a/b}}'),
  'base/kustomization.yaml': 'resources: [oven.yaml]',
  'base/oven.yaml': workload('{matchLabels: {app: unset}}'),
  'prod/kustomization.yaml': 'resources: [../base]\nreplacements: [{path: r.yaml}]',
  'labels/kustomization.yaml': 'resources: [pod.yaml]\nreplacements: [{path: r.yaml}]',
  'labels/pod.yaml': 'apiVersion: v1\nkind: Pod\nmetadata: {name: a, labels: {app: a/b}}',
  'far/apps/oven.yaml': pod('oven', 'bakery'),
  'far/rules/a.yaml': `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: a, namespace: town}
spec: {podSelector: {matchLabels: {app: bakerry}}}`,
  'added/a/oven.yaml': pod('oven', 'bakery'),
  'added/a/service.yaml':
    'apiVersion: v1\nkind: Service\nmetadata: {name: s}\nspec: {selector: {app: bakerry}}',
  'added/z/pod.yaml': pod('other', 'other'),
  'added/z/kustomization.yaml': 'resources: [pod.yaml]\nlabels: [{pairs: {app: bakerry}}]',
  'case/kustomization.yaml': 'patches: [{path: Oven.yaml}]',
  'case/oven.yaml': workload('{}'),
});

describe('lint', () => {
  useFolder(root);

  it.each([
    [['my chart'], 1, ["helm template './my chart' | etcd-list lint -"]],
    [['parent'], 1, ['helm template ./parent | etcd-list lint -']],
    [['base', 'prod'], 1, ['kubectl kustomize ./prod | etcd-list lint -']],
    [['prod'], 1, ['kubectl kustomize ./prod | etcd-list lint -']],
    [['loose'], 1, []],
    [['split'], 0, []],
    [['plain'], 0, []],
  ])('counts the hidden selectors of %j', async (paths, selectors, commands) => {
    const { stdout } = await runCommand(['lint', '-o', 'json', ...paths]);
    expect(JSON.parse(stdout)).toMatchObject({ hidden: { selectors, commands } });
  });

  it("suggests a helm command with the project file's release, values and namespace", async () => {
    const { stdout } = await runCommand(['lint', '-o', 'json', 'team']);
    const chart = programWord(`./${join('team', 'oven')}`);
    const values = programWord(`./${join('team', 'my prod.yaml')}`);
    const command = `helm template hot ${chart} --values ${values} --namespace town | etcd-list lint -`;
    expect(JSON.parse(stdout)).toMatchObject({ hidden: { commands: [command] } });
  });

  it.each([
    ['finds the typo of a policy in another folder', 'far', true],
    ['finds a Service that misses the Pod beside it', 'added/a', true],
    ['counts a Pod that a kustomization elsewhere gives the label', 'added', false],
  ])('%s', async (_, path, isReported) => {
    const { stdout } = await runCommand(['lint', path]);
    expect(stdout.includes('selects no Pod')).toBe(isReported);
  });

  it.each([
    ['logs/plain', true],
    ['logs', false],
  ])(
    "doubts a command's label key only if no template may write it: %s",
    async (path, isDoubted) => {
      const { stdout } = await runCommand(['lint', 'logs/run.sh', path]);
      expect(stdout.includes('One has that value under app.')).toBe(isDoubted);
    },
  );

  it.each([
    ['logs/plain', '0 of 1 selector matches'],
    ['logs/chart', '1 selector could not be judged'],
  ])('says that a command matches nothing only if no template may match: %s', async (path, end) => {
    const args = ['lint', '--ignore=probably-misspelled', 'logs/run.sh', path];
    expect((await runCommand(args)).stderr).toContain(`0 warnings. ${end};`);
  });

  it('warns if standard input is empty', async () => {
    const { stderr } = await runCommand(['lint', '-'], { input: '' });
    expect(stderr).toContain('standard input is empty');
  });

  it('prints the command above the summary, and in SARIF', async () => {
    const { code, stdout, stderr } = await runCommand(['lint', '-o', 'sarif', 'base', 'prod']);
    expect(code).toBe(0);
    expect(stderr.split('\n')).toEqual([
      'To check what templates or overlays hide:',
      '  kubectl kustomize ./prod | etcd-list lint -',
      '3 files, 1 selector: 0 errors, 1 warning. 0 of 1 selector matches; --verbose lists the rest',
      '',
    ]);
    expect(stdout).toContain('kubectl kustomize ./prod');
    expect(sarifFaults(JSON.parse(stdout))).toEqual([]);
  });

  it.each([
    [['my chart'], '1 selector in a Helm chart was not checked: add --helm'],
    [['my chart', 'parent'], '2 selectors in Helm charts were not checked: add --helm'],
    [['split'], '1 selector in a Helm chart was not checked: add --helm'],
    [['written'], '1 of 1 selector matches'],
    [['loose'], '1 selector could not be judged; --verbose says why'],
    [
      ['my chart', 'parent', 'written'],
      '1 of 1 selector matches. 2 more in Helm charts were not checked: add --helm',
    ],
    [
      ['my chart', 'loose', '--verbose'],
      '1 selector could not be judged. 1 more in a Helm chart was not checked: add --helm',
    ],
  ])('counts in its last line what the charts of %j hide', async (args, ending) => {
    const { stderr } = await runCommand(['lint', '--ignore=overlapping-workloads', ...args]);
    expect(stderr.split('0 warnings. ')[1]).toBe(`${ending}\n`);
  });

  it("offers an overlay's command, and none for a chart", async () => {
    const { stderr } = await runCommand(['lint', 'my chart', 'prod']);
    expect(stderr.match(/.* \| etcd-list lint -/g)).toEqual([
      '  kubectl kustomize ./prod | etcd-list lint -',
    ]);
  });

  it('names --helm in SARIF, for each template that hides selectors', async () => {
    const { stdout } = await runCommand(['lint', '-o', 'sarif', 'parent', 'written', 'loose']);
    const message = { text: expect.stringMatching(/add --helm\.$/) as string };
    const artifactLocation = { uri: 'parent/charts/oven/templates/oven.yaml' };
    const note = { message, locations: [{ physicalLocation: { artifactLocation } }] };
    expect(JSON.parse(stdout)).toMatchObject({
      runs: [{ invocations: [{ toolExecutionNotifications: [note] }] }],
    });
  });

  it('prints the command if an overlay hides a wrong label, and no selector', async () => {
    const { code, stdout, stderr } = await runCommand(['lint', '-o', 'sarif', 'labels']);
    expect(code).toBe(0);
    expect(stderr).toContain('To check what templates or overlays hide:');
    expect(stdout).toContain('"Invalid, unless Kustomize repairs it: check the build. ');
    expect(stdout).toContain('kubectl kustomize ./labels');
  });

  it('finds a patch by a name in another case only if the file system does', async () => {
    const ignoresCase = existsSync('case/Oven.yaml');
    expect((await runCommand(['lint', 'case'])).code).toBe(ignoresCase ? 0 : 1);
    if (!ignoresCase) linkSync('case/oven.yaml', 'case/Oven.yaml');
    expect((await runCommand(['lint', 'case/oven.yaml'])).code).toBe(0);
  });
});
