/** `no-prometheus` and `selects-no-node` for the values that an overlay sets. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { codes, lint, withOverlay, type Files } from '#test/lint/overlayTrees';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const object = (kind: string, metadata: string, spec = '', version = 'monitoring.coreos.com/v1') =>
  `---\napiVersion: ${version}\nkind: ${kind}\nmetadata: {name: ${metadata}}\nspec: {${spec}}\n`;
const server = (namespaces: string): string =>
  object(
    'Prometheus',
    'main, namespace: a',
    `ruleSelector: {matchLabels: {team: bakers}}, ruleNamespaceSelector: {matchLabels: {${namespaces}}}`,
  );
const rule = (team: string): string =>
  object('PrometheusRule', `oven, namespace: a, labels: {team: ${team}}`);
const patch = (kind: string, path: string, value: string): string =>
  `patches: [{target: {kind: ${kind}}, patch: '- {op: add, path: ${path}, value: ${value}}'}]`;
const flux = (spec: string): string =>
  object('Kustomization', 'all', `path: ./prod,\n  ${spec}`, 'kustomize.toolkit.fluxcd.io/v1');

const SERVER = server('kubernetes.io/metadata.name: a');
const MONITORED = SERVER + rule('bakers');
const BY_LABEL =
  server('tier: shop') + rule('bakers') + object('Namespace', 'a, labels: {tier: shop}', '', 'v1');
const NODE = object('Node', 'n1, labels: {team: bakers}', '', 'v1');
const PLACED =
  NODE + object('Pod', 'oven', 'nodeSelector: {team: bakers}, containers: [{name: a}]', 'v1');
const TYPO = 'labels: [{pairs: {team: bakres}}]';
const MOVE = 'namespace: b';

async function printed(files: Files, folder = ''): Promise<string> {
  const { stdout, stderr } = await runCommand(['lint', join(tempFolder(files), folder)]);
  return stdout + stderr;
}

describe('monitors and node selectors in a build', () => {
  it.each([
    ['no-prometheus', 'a label', MONITORED, TYPO],
    ['no-prometheus', 'a namespace', MONITORED, MOVE],
    [
      'no-prometheus',
      'a patched label',
      MONITORED,
      patch('PrometheusRule', '/metadata/labels/team', 'x'),
    ],
    ['no-prometheus', 'a renamed Namespace', BY_LABEL, `${MOVE}\nlabels: [{pairs: {tier: x}}]`],
    ['no-prometheus', 'a fault of the base', SERVER + rule('x'), ''],
    ['selects-no-node', 'a label', PLACED, TYPO],
  ])('reports %s once for %s in two builds', async (code, _, base, overlay) => {
    const dev = { 'dev/kustomization.yaml': `resources: [../base]\n${overlay}` };
    expect(await codes(withOverlay(base, overlay, dev))).toEqual([code]);
  });

  it('marks the monitor, and names the build that has the fault', async () => {
    const files = withOverlay(MONITORED, TYPO, {
      'dev/kustomization.yaml': 'resources: [../base]',
    });
    expect(await printed(files)).toMatch(/all\.yaml:9:.*In the build of \.\..prod.*team=bakres/);
  });

  it('counts the node selector as one with a finding', async () => {
    const coverage = { matched: 0, withFinding: 1, unmatched: 0, formOnly: 0, notChecked: 0 };
    expect(await lint(withOverlay(PLACED, TYPO))).toMatchObject({ coverage });
  });

  it.each([
    ["a monitor's namespace", MONITORED, patch('PrometheusRule', '/metadata/namespace', 'b')],
    [
      "a server's selector",
      MONITORED,
      patch('Prometheus', '/spec/ruleSelector/matchLabels/team', 'x'),
    ],
    [
      'a Node, by a namespace',
      PLACED,
      patch('Node, namespace: default', '/metadata/labels/team', 'bakres'),
    ],
    ['a node selector', PLACED, patch('Pod', '/spec/nodeSelector/team', 'bakres')],
    ['the servers, with a chart', MONITORED, `${TYPO}\nhelmCharts: [{name: a}]`],
  ])('names the build if it may change %s', async (_, base, overlay) => {
    const files = withOverlay(base, overlay);
    expect(await codes(files)).toEqual([]);
    expect(await printed(files)).toMatch(/kubectl kustomize .*prod\S* \| etcd-list lint -/);
  });

  it.each([
    ['nothing', MONITORED + PLACED, ''],
    ['another field', MONITORED, patch('Prometheus', '/spec/replicas', '2')],
    ['the name of a selected Namespace', BY_LABEL, MOVE],
    [
      'a monitor, but has no server',
      rule('x'),
      patch('PrometheusRule', '/metadata/namespace', 'b'),
    ],
  ])('is quiet if the build changes %s', async (_, base, overlay) => {
    const files = withOverlay(base, overlay);
    expect(await codes(files)).toEqual([]);
    expect(await printed(files)).not.toContain('kubectl kustomize');
  });

  it.each([
    [
      'another Prometheus selects it',
      TYPO,
      object('Prometheus', 'all', 'ruleSelector: {}, ruleNamespaceSelector: {}'),
    ],
    [
      'a HelmRelease may install one',
      TYPO,
      object('HelmRelease', 'x', 'a: b', 'helm.toolkit.fluxcd.io/v2'),
    ],
    ['Flux sets the label', TYPO, flux('commonMetadata: {labels: {team: bakers}}')],
    [
      'Flux patches the label',
      TYPO,
      flux(patch('PrometheusRule', '/metadata/labels/team', 'bakers')),
    ],
    ['Flux patches the selector', TYPO, flux(patch('Prometheus', '/spec/ruleSelector', '{}'))],
    [
      'Flux patches the namespace selector',
      MOVE,
      flux(patch('Prometheus', '/spec/ruleNamespaceSelector', '{}')),
    ],
    ['Flux moves it back', MOVE, flux('targetNamespace: a')],
  ])('does not report a monitor if %s', async (_, overlay, other) => {
    expect(await codes(withOverlay(MONITORED, overlay, { 'other/a.yaml': other }))).toEqual([]);
  });

  it('does not report a monitor if a VMAgent of the build may read it', async () => {
    const agent = object('VMAgent', 'all', 'a: b', 'operator.victoriametrics.com/v1beta1');
    expect(await codes(withOverlay(MONITORED + agent, TYPO))).toEqual([]);
  });

  it('does not report a base that an overlay outside the checked folder repairs', async () => {
    const files = withOverlay(SERVER + rule('x'), 'labels: [{pairs: {team: bakers}}]', {
      '.git/HEAD': '',
    });
    expect(await printed(files, 'base')).toContain('0 warnings');
  });
});
