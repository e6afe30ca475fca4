/** `lint` reads a kustomization as Kustomize does, and advises a build only where one may show more. */
import { describe, expect, it } from 'vitest';
import { codes, lint, withOverlay } from '#test/lint/overlayTrees';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const workload = (kind: string, label = 'bakery', pod = ''): string => `apiVersion: apps/v1
kind: ${kind}
metadata: {name: oven}
spec:
  selector: {matchLabels: {app: bakery}}
  template: {metadata: {labels: {app: ${label}}}, spec: {containers: [{name: a, image: a}], ${pod}}}
`;
const BROKEN = workload('Deployment', 'unset');
const REPAIR = `'[{op: replace, path: /spec/template/metadata/labels/app, value: bakery}]'`;

describe('a kustomization', () => {
  it.each([
    'labels: [{pairs: {app: bakery}, includetemplates: true}]',
    'LABELS: [{Pairs: {app: bakery}, IncludeSelectors: true}]',
    `Patches: [{Target: {Kind: Deployment, NAME: oven}, Patch: ${REPAIR}}]`,
  ])('repairs its base with field names in any case: %s', async (overlay) => {
    expect(await codes(withOverlay(BROKEN, overlay))).toEqual([]);
  });

  it('keeps the case of label keys', async () => {
    const base = BROKEN.replaceAll('app:', 'name:');
    const overlay = 'labels: [{pairs: {Name: bakery}, includeTemplates: true}]';
    expect(await codes(withOverlay(base, overlay))).toEqual(['template-labels']);
  });

  it.each(['kustomization.yml', 'Kustomization'])('is checked in the file %s', async (name) => {
    expect(await codes({ [name]: 'Labels: [{Pairs: {team: a b}}]' })).toEqual(['label-value']);
  });

  it.each([
    ['is too long', `resources:\n  - ../base\n${'# A long comment.\n'.repeat(6_000)}`],
    ['has a syntax error', 'namePrefix: "a\nresources:\n  - ../base\n'],
    ['is nested too deeply', `resources: [../base]\nimages: ${'['.repeat(2_000)}`],
  ])('makes an error of its base a warning if it %s', async (_, text) => {
    const { findings } = await lint(withOverlay(BROKEN, '', { 'prod/kustomization.yaml': text }));
    const inBase = findings.filter(({ file }) => file.endsWith('all.yaml'));
    expect(inBase.map(({ code }) => code)).toEqual(['probably-invalid']);
  });

  it.each([
    ['{group: apps, version: v1}', []],
    ['{group: "ap.*"}', []],
    ['{group: batch}', ['template-labels']],
    ['{kind: Deployment, version: v1beta1}', ['template-labels']],
  ])('applies a patch with the target %s', async (target, expected) => {
    const overlay = `patches: [{target: ${target}, patch: ${REPAIR}}]`;
    expect(await codes(withOverlay(BROKEN, overlay))).toEqual(expected);
  });

  it.each([
    ['oven', []],
    ['a-oven', ['template-labels']],
    ['b-a-oven', []],
  ])('targets only the first and the last name: %s', async (name, expected) => {
    const files = withOverlay(BROKEN, 'namePrefix: b-', {
      'base/kustomization.yaml': 'resources: [all.yaml]\nnamePrefix: a-',
      'top/kustomization.yaml': `resources: [../prod]\npatches: [{target: {name: ${name}}, patch: ${REPAIR}}]`,
    });
    expect(await codes(files)).toEqual(expected);
  });

  it.each([
    ['Deployment', false],
    ['StatefulSet', false],
    ['DaemonSet', true],
    ['ReplicaSet', true],
  ])('leaves the affinity terms of a %s unlabelled: %s', async (kind, isLeft) => {
    const term = '{topologyKey: zone, labelSelector: {matchLabels: {heat: to be set}}}';
    const pod = `affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [${term}]}}`;
    const overlay = 'labels: [{pairs: {heat: gas}, includeSelectors: true}]';
    const found = await codes(withOverlay(workload(kind, 'bakery', pod), overlay));
    expect(found.includes('label-value')).toBe(isLeft);
  });
});

describe('commonLabels', () => {
  const TEXT = 'commonLabels: {app: bakery}';

  it('gets a hint', async () => {
    const { stdout } = await runCommand([
      'lint',
      '--severity',
      'hint',
      tempFolder({ Kustomization: TEXT }),
    ]);
    expect(stdout).toMatch(/hint: .*\[common-labels\]/);
  });

  it.each(['deprecated', 'common-labels'])('is ignored as %s', async (code) => {
    const lintWith = async (text: string, ...flags: string[]): Promise<string> =>
      (await runCommand(['lint', ...flags, tempFolder({ Kustomization: text })])).stderr;
    const quiet = '1 file, 0 selectors: 0 errors, 0 warnings\n';
    expect(await lintWith(TEXT, '--ignore', code)).toBe(quiet);
    expect(await lintWith(`# etcd-list-ignore ${code}\n${TEXT}`)).toBe(quiet);
  });
});

describe('the closing lines', () => {
  const patch = (path: string): string =>
    `patches: [{target: {name: oven}, patch: '[{op: add, path: ${path}, value: a}]'}]`;
  const replacement = (path: string): string =>
    `replacements: [{targets: [{select: {name: oven}, fieldPaths: [${path}]}]}]`;

  it.each([
    ['labels: [{pairs: {env: prod}, includeSelectors: true}]', 0],
    ['patches: [{path: size.yaml}]', 0],
    ['generators: [secrets.yaml]', 0],
    [patch('/spec/template/spec/containers/0/image'), 0],
    [replacement('spec.template.spec.containers.0.image'), 0],
    [patch('/spec/template/metadata/labels/env'), 1],
    [replacement('spec.selector.matchLabels.app'), 1],
    ['transformers: [labels.yaml]', 1],
  ])('advise a build only if labels may change: %s', async (overlay, count) => {
    const size =
      '{apiVersion: apps/v1, kind: Deployment, metadata: {name: oven}, spec: {replicas: 2}}';
    const files = withOverlay(workload('Deployment'), overlay, {
      'prod/size.yaml': size,
      'test/kustomization.yaml': 'resources: [../base]',
    });
    const { selectors, commands } = (await lint(files)).hidden;
    expect([selectors, commands.length]).toEqual([count, count]);
  });

  it('count no selector of a plain Cilium policy as hidden', async () => {
    const policy = `apiVersion: cilium.io/v2
kind: CiliumNetworkPolicy
metadata: {name: door}
spec:
  endpointSelector: {matchLabels: {"k8s:app": bakery}}
  egress: [{toEndpoints: [{matchLabels: {"k8s:io.kubernetes.pod.namespace": kube-system}}]}]
`;
    expect((await lint({ 'door.yaml': policy })).hidden.selectors).toBe(0);
  });
});
