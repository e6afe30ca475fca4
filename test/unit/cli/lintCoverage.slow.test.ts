/** `lint` gives each selector one state, and says how many have each. */
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { lintText } from '#cli/lint/text';
import { makeStyle } from '#cli/terminal/style';
import { sum } from '#common/collections/sum';
import { diagnostic } from '#selectors/language/diagnostics';
import {
  budget,
  deployment,
  namespace,
  object,
  service,
  startFakeCluster,
  type KubeJson,
} from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

interface Report {
  selectors: number;
  coverage: Record<string, number>;
  gaps: { reason?: string }[];
  findings: { code: string; severity: string }[];
}

/** `states` has the counts above 0, and the reasons. */
async function lint(...args: string[]) {
  const { stdout, stderr } = await runCommand(['lint', '-o', 'json', '--verbose', ...args]);
  const { selectors, coverage, gaps, findings } = JSON.parse(stdout) as Report;
  expect(sum(Object.values(coverage))).toBe(selectors);
  const counts = Object.entries(coverage).flatMap(([state, n]) => (n > 0 ? `${n} ${state}` : []));
  const states = [...counts, ...new Set(gaps.flatMap(({ reason }) => reason ?? []))].join(', ');
  return { states, stderr, found: findings.map(({ severity, code }) => `${severity} ${code}`) };
}

const yaml = (...objects: object[]): string => objects.map((it) => stringify(it)).join('---\n');

const oven = deployment('oven', { app: 'bakery' });
const right = service('oven', { app: 'bakery' });
const typo = service('oven', { app: 'bakerry' });
const stray = service('mill', { team: 'flour' });
const onNode = object('v1 Pod', 'lamp', { nodeSelector: { disk: 'ssd' } });
const templated = yaml(stray).replace('flour', '{{ .Values.team }}');

describe('in files', () => {
  it.each([
    ['a match', yaml(oven, right), '2 matched'],
    ['a typo', yaml(oven, typo), '1 matched, 1 withFinding'],
    [
      'a workload that misses its Pods',
      yaml(deployment('a', { app: 'a' }, { app: 'b' })),
      '1 withFinding',
    ],
    ['an invalid value', yaml(service('a', { app: 'a/b' })), '1 withFinding'],
    ['Pods that no file has', yaml(stray), '1 unmatched'],
    ['a node selector', yaml(onNode), '1 formOnly'],
    ['a templated selector', templated, '1 notChecked, template'],
    [
      'templated labels',
      yaml(right, oven).replace(/( {8}app:) bakery/, '$1 {{ .Values.app }}'),
      '2 notChecked, template',
    ],
  ])('counts %s', async (_, text, states) => {
    expect((await lint(tempFolder({ 'a.yaml': text }))).states).toBe(states);
  });

  it('lists with --verbose each selector that the last line does not count as matching', async () => {
    const folder = tempFolder({
      'a.yaml': yaml(oven, typo, onNode),
    });
    const plain = await runCommand(['lint', folder]);
    expect(plain.stderr).toContain(
      '1 of 3 selectors matches; --verbose lists the rest, including 1 that lint could not judge\n',
    );
    const { stdout, stderr } = await runCommand(['lint', '-ojson', '--verbose', folder]);
    expect(stderr.match(/(?<=a\.yaml:\d+:\d+: ).*/g)).toEqual([
      'app=bakerry has a finding',
      'only the syntax of disk=ssd was checked',
    ]);
    expect((JSON.parse(stdout) as Report).gaps).toEqual([]);
  });

  it('counts an ignored miss as unmatched, and names its place', async () => {
    const { stderr } = await lint(
      tempFolder({ 'a.yaml': yaml(typo, oven) }),
      '--ignore=selects-no-pod',
    );
    expect(stderr).toContain('a.yaml:7:3: nothing here matches app=bakerry\n');
    expect(stderr).toContain('0 warnings. 1 of 2 selectors matches\n');
  });

  const patch = (kind: string, path: string, value: unknown): object => ({
    patches: [{ target: { kind }, patch: stringify([{ op: 'add', path, value }]) }],
  });

  it.each([
    ['changes no label', right, patch('Deployment', '/spec/replicas', 3), '2 matched'],
    ['repairs a selector', typo, patch('Service', '/spec/selector/app', 'bakery'), '2 matched'],
    [
      'breaks a selector',
      right,
      patch('Service', '/spec/selector/app', 'bakerry'),
      '1 matched, 1 withFinding',
    ],
    ['runs a transformer', right, { transformers: ['plugin.yaml'] }, '2 notChecked, overlay'],
  ])('counts by the build of an overlay that %s', async (_, written, overlay, states) => {
    const root = tempFolder({
      'base/kustomization.yaml': 'resources: [a.yaml]',
      'base/a.yaml': yaml(oven, written),
      'prod/kustomization.yaml': yaml({ resources: ['../base'], ...overlay }),
    });
    expect((await lint(root)).states).toBe(states);
  });

  it.each([
    ['namespace: east', 'namespace: east', '2 matched'],
    ['namespace: east', 'namespace: west', '1 matched, 1 unmatched'],
    ['commonLabels: {env: a}', 'commonLabels: {env: a}', '2 matched'],
    ['commonLabels: {env: a}', 'commonLabels: {env: b}', '1 matched, 1 unmatched'],
  ])('counts a Service built with %s, and Pods built with %s', async (own, other, states) => {
    const root = tempFolder({
      'service/kustomization.yaml': `resources: [a.yaml]\n${own}`,
      'service/a.yaml': yaml(right),
      'pods/kustomization.yaml': `resources: [a.yaml]\n${other}`,
      'pods/a.yaml': yaml(oven),
    });
    expect((await lint(root)).states).toBe(states);
  });

  it.each([
    ['flour', '3 matched, 1 notChecked, overlay'],
    ['water', '3 matched, 1 unmatched'],
  ])('counts a peer with team=flour if another build has team=%s', async (team, states) => {
    const policy = object('networking.k8s.io/v1 NetworkPolicy', 'door', {
      podSelector: { matchLabels: { app: 'bakery' } },
      ingress: [{ from: [{ podSelector: { matchLabels: { team: 'flour' } } }] }],
    });
    const relabel = patch('Deployment', '/spec/template/metadata/labels/app', 'bakery');
    const root = tempFolder({
      'oven/kustomization.yaml': yaml({ resources: ['a.yaml'], ...relabel }),
      'oven/a.yaml': yaml(oven, policy),
      'silo/kustomization.yaml': 'resources: [a.yaml]',
      'silo/a.yaml': yaml(deployment('silo', { team })),
    });
    expect((await lint(root)).states).toBe(states);
  });

  it.each([
    ['/spec/type', '2 matched'],
    ['/spec/selector/app', '2 notChecked, overlay'],
  ])('counts selectors if Flux patches %s', async (path, states) => {
    const spec = { path: './', ...patch('Service', path, 'other') };
    const flux = object('kustomize.toolkit.fluxcd.io/v1 Kustomization', 'shop', spec);
    const root = tempFolder({ 'a.yaml': yaml(oven, right), 'flux.yaml': yaml(flux) });
    expect((await lint(root)).states).toBe(states);
  });

  it("does not count another workload's Pods as a workload's match", async () => {
    const wrong = deployment('mill', { app: 'bakery' }, { app: 'flour' });
    const ignored = ['--ignore=template-labels', '--ignore=overlapping-workloads'];
    const { states } = await lint(tempFolder({ 'a.yaml': yaml(oven, wrong) }), ...ignored);
    expect(states).toBe('1 matched, 1 unmatched');
  });

  it('prints at most three commands', async () => {
    const files = ['a', 'b', 'c', 'd'].flatMap((name): [string, string][] => [
      [`${name}/kustomization.yaml`, 'resources: [a.yaml]\nreplacements: [{path: r.yaml}]'],
      [`${name}/a.yaml`, yaml(stray)],
    ]);
    const { stderr } = await lint(tempFolder(Object.fromEntries(files)));
    expect(stderr.match(/kubectl kustomize/g)).toHaveLength(3);
  });

  it.each(['json', 'sarif'])('escapes control characters in %s', async (format) => {
    const root = tempFolder({
      'a.yaml': yaml({ ...oven, metadata: { name: 'oven\u202e' } }, typo),
    });
    const { stdout } = await runCommand(['lint', '-o', format, root]);
    expect(stdout).not.toContain('\u202e');
    expect(JSON.stringify(JSON.parse(stdout))).toContain('\u202e');
  });
});

describe('in a cluster', () => {
  async function lintCluster(stored: KubeJson[], failures = {}, ...paths: string[]) {
    const { kubeconfig } = await startFakeCluster([namespace('shop'), ...stored], failures);
    return lint('--kubeconfig', kubeconfig, '-n', 'shop', ...paths);
  }

  it('reports each Service without Pods once', async () => {
    const stored = [oven, typo, stray, budget('silo', { store: 'grain' })];
    expect(await lintCluster(stored)).toMatchObject({
      states: '1 matched, 2 withFinding, 1 unmatched',
      found: ['information selects-nothing', 'warning selects-no-pod'],
    });
  });

  it('makes no remark if it may not list Pods', async () => {
    const result = await lintCluster([oven, stray], { pods: 403 });
    expect(result).toMatchObject({ states: '1 matched, 1 notChecked, unread', found: [] });
  });

  it('compares the selectors of files with stored objects', async () => {
    expect(
      await lintCluster([oven], {}, tempFolder({ 'a.yaml': yaml(right, stray) })),
    ).toMatchObject({
      states: '1 matched, 1 withFinding',
      found: ['information selects-nothing'],
    });
  });

  it("reports an operator's monitor that no Prometheus selects", async () => {
    const ownerReferences = [{ kind: 'Bakery', name: 'oven', controller: true }];
    const selector = { matchLabels: { app: 'bakery' } };
    const { found } = await lintCluster([
      oven,
      object('monitoring.coreos.com/v1 PodMonitor', 'oven', { selector }, { ownerReferences }),
      object('monitoring.coreos.com/v1 Prometheus', 'main', { podMonitorSelector: selector }),
    ]);
    expect(found).toEqual(['warning no-prometheus']);
  });
});

it('wraps a finding and leaves out its cluster only in a terminal', () => {
  const found = diagnostic('selects-no-pod', 'This Service selects no Pod.', { start: 0, end: 0 });
  const file = { name: 'a', text: '', omitted: {}, diagnostics: [{ ...found, cluster: 'prod' }] };
  const text = (columns?: number): string => lintText(file, 'hint', makeStyle(false), columns);
  expect(text()).toBe(
    'a:1:1: warning: This Service selects no Pod. Cluster: prod. [selects-no-pod]\n',
  );
  expect(text(36)).toBe('a:1:1: warning: This Service selects\n  no Pod. [selects-no-pod]\n');
});
