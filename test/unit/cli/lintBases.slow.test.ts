/** What `lint` reads and believes around an overlay. */
import { symlinkSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { codes, lint, withOverlay, type Files, type LintResult } from '#test/lint/overlayTrees';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { deployment, object, service } from '../selectors/language/across/support';

const REFUSED = deployment('oven', 'app: oven', 'app: stove');
const repair = (name: string): string => `patches:
- target: {kind: Deployment, name: '${name}'}
  patch: |
    - {op: replace, path: /spec/selector/matchLabels/app, value: oven}`;

async function found(root: string, ...folders: string[]): Promise<string[]> {
  const { stdout } = await runCommand(['lint', '-ojson', ...folders.map((it) => join(root, it))]);
  return (JSON.parse(stdout) as LintResult).findings.map(
    ({ file, code }) => `${relative(root, file).replaceAll('\\', '/')} ${code}`,
  );
}

describe('lint of an overlay alone', () => {
  const ERROR = ['base/all.yaml template-labels'];

  it('checks the listed files of each base once', async () => {
    const more = { 'eu/kustomization.yaml': 'resources: [../prod]', 'base/old.yaml': REFUSED };
    const root = tempFolder(withOverlay(REFUSED, '', more));
    expect(await found(root, 'eu')).toEqual(ERROR);
    expect(await found(root, 'eu', 'prod', 'base/all.yaml')).toEqual(ERROR);
  });

  it('leaves out an error that only another overlay keeps', async () => {
    const more = { '.git/HEAD': '', 'test/kustomization.yaml': 'resources: [../base]' };
    const root = tempFolder(withOverlay(REFUSED, repair('oven'), more));
    expect([await found(root, 'prod'), await found(root, 'test')]).toEqual([[], ERROR]);
  });

  it('ends although bases are missing or form a circle', async () => {
    const more = { 'base/kustomization.yaml': 'resources: [., ../prod, ../gone/a, all.yaml]' };
    expect(await found(tempFolder(withOverlay(REFUSED, '', more)), 'prod')).toHaveLength(1);
  });

  it('passes over a missing base that is thousands of folders deep', async () => {
    const more = { 'base/kustomization.yaml': `resources: [${'a/'.repeat(20_000)}, all.yaml]` };
    expect(await found(tempFolder(withOverlay(REFUSED, '', more)), 'prod')).toEqual(ERROR);
  });

  it('stays in its repository', async () => {
    const root = tempFolder(withOverlay(REFUSED, '', { 'prod/.git/HEAD': '' }));
    expect(await found(root, 'prod')).toEqual([]);
  });

  it('reads a single file from another folder only in a repository', async () => {
    const files = {
      'prod/kustomization.yaml': 'resources: [../base/all.yaml]',
      'base/all.yaml': REFUSED,
    };
    expect(await found(tempFolder(files), 'prod')).toEqual([]);
    expect(await found(tempFolder({ ...files, '.git/HEAD': '' }), 'prod')).toEqual(ERROR);
  });

  it.each(['link', 'link/base', 'link/base/all.yaml'])('follows no link in ../%s', async (path) => {
    const root = tempFolder({
      '.git/HEAD': '',
      'prod/kustomization.yaml': `resources: [../${path}]`,
    });
    const outside = tempFolder(
      withOverlay(REFUSED, '', { 'kustomization.yaml': 'resources: [base]' }),
    );
    symlinkSync(outside, join(root, 'link'), 'junction');
    const { stderr } = await runCommand(['lint', join(root, 'prod')]);
    expect(stderr).toContain('1 file, 0 selectors');
    const note = `is checked without ${join(root, path)}: symbolic links are not followed`;
    expect(stderr).toContain(note);
    expect((await runCommand(['lint', root])).stderr).toContain(note);
  });
});

describe('an error in a base', () => {
  const reference = (spec: string): string =>
    `nameReference: [{kind: Secret, fieldSpecs: [{${spec}}]}]`;
  const builtin = (kind: string): string => `apiVersion: builtin\nkind: ${kind}Transformer`;

  it.each([
    ['configurations', reference('path: spec/secret'), 'template-labels'],
    ['configurations', reference('Path: spec/selector/matchLabels/app'), 'probably-invalid'],
    ['configurations', 'commonLabels: [{kind: Kiln, path: spec/selector}]', 'template-labels'],
    ['configurations', 'commonLabels: [{path: spec/selector/matchLabels}]', 'probably-invalid'],
    ['configurations', 'images: [', 'probably-invalid'],
    ['transformers', builtin('ImageTag'), 'template-labels'],
    ['transformers', builtin('Patch'), 'probably-invalid'],
    ['crds', '{}', 'template-labels'],
  ])('with the %s %j is %s', async (field, text, code) => {
    const files = withOverlay(REFUSED, `${field}: [a.txt]`, { 'prod/a.txt': text });
    expect(await codes(files)).toEqual([code]);
  });

  it.each(['[[:lower:]]+', '\\pL+', '\\Qoven\\E', 'oven\\z', '[]o]ven', '<name>'])(
    'is a warning if the patch that repairs it has the target %s',
    async (name) => {
      expect(await codes(withOverlay(REFUSED, repair(name)))).toEqual(['probably-invalid']);
    },
  );

  it('stays if the target is a pattern that misses', async () => {
    expect(await codes(withOverlay(REFUSED, repair('oven\\d')))).toEqual(['template-labels']);
  });
});

describe('a label of a kustomization', () => {
  const labels = (pair: string): string => `labels: [{pairs: {${pair}}, includeTemplates: true}]`;
  const SERVICE = service('oven', 'app: oven, room: kitchen');

  it.each([
    ['room', []],
    ['floor', ['selects-no-pod']],
  ])('is marked unless Flux may repair it, with a patch of %s', async (key, expected) => {
    const flux = `apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: bakery}
spec:
  path: ./prod
  patches:
    - target: {kind: Service}
      patch: |
        - {op: add, path: /spec/selector/${key}, value: hall}
`;
    const base = deployment('oven', 'app: oven, room: kitchen', 'app: oven') + SERVICE;
    const files = withOverlay(base, labels('room: hall'), { 'flux/bakery.yaml': flux });
    expect(await codes(files)).toEqual(expected);
  });

  it.each(['room: kitchne', 'room: hall', 'romo: kitchen'])(
    'is marked or linked if the Service misses %s',
    async (pair) => {
      const { findings } = await lint(
        withOverlay(deployment('oven', 'app: oven') + SERVICE, labels(pair)),
      );
      const places = findings.flatMap((it) => [it, ...(it.related ?? [])]);
      expect(places.map(({ file, start }) => `${file}:${start.line}`)).toContainEqual(
        expect.stringContaining(`${join('prod', 'kustomization.yaml')}:2`),
      );
    },
  );
});

describe('a workload that gets all its labels from a kustomization', () => {
  const tree = (app: string, overlay = ''): Files => ({
    'base/kustomization.yaml': 'resources: [all.yaml]\ncommonLabels: {app: bakery}',
    'base/all.yaml': object(
      'apps/v1',
      'Deployment',
      'oven',
      'template: {spec: {containers: [{name: a}]}}',
    ),
    'safe/kustomization.yaml': 'kind: Component\nresources: [budget.yaml]',
    'safe/budget.yaml': object(
      'policy/v1',
      'PodDisruptionBudget',
      'oven',
      `selector: {matchLabels: {app: ${app}}}`,
    ),
    'prod/kustomization.yaml': `resources: [../base]\ncomponents: [../safe]\n${overlay}`,
  });

  it.each([
    ['bakrey', '', ['selects-no-pod']],
    ['bakery', '', []],
    ['bakrey', 'commonLabels: {app: shop}', []],
  ])('is compared with a budget for %s, given %j', async (app, overlay, expected) => {
    expect(await codes(tree(app, overlay))).toEqual(expected);
  });
});

describe('the rules that compare whole objects', () => {
  const monitoring = (metadata: string): string =>
    object(
      'monitoring.coreos.com/v1',
      'Prometheus',
      'main, namespace: a',
      'ruleSelector: {matchLabels: {team: bakers}}',
    ) + object('monitoring.coreos.com/v1', 'PrometheusRule', `oven, ${metadata}`);
  const NODES =
    object('v1', 'Node', 'first, labels: {team: bakres}') +
    object('v1', 'Pod', 'oven', 'nodeSelector: {team: bakers}, containers: [{name: a}]');
  const LABEL = 'labels: [{pairs: {team: bakers}}]';

  it.each([
    ['no-prometheus', LABEL, monitoring('namespace: a')],
    ['no-prometheus', 'namespace: c', monitoring('namespace: b, labels: {team: bakers}')],
    ['selects-no-node', LABEL, NODES],
  ])('report no %s that %j repairs', async (code, setting, base) => {
    const nested = {
      'outer/kustomization.yaml': 'kind: Component\ncomponents: [../inner]',
      'inner/kustomization.yaml': `kind: Component\n${setting}`,
    };
    expect(await codes(withOverlay(base, ''))).toEqual([code]);
    expect(await codes(withOverlay(base, setting))).toEqual([]);
    expect(await codes(withOverlay(base, 'components: [../outer]', nested))).toEqual([]);
  });
});

it.each([
  ['releaseName: shop-main', []],
  ['targetNamespace: shop', []],
  ['releaseName: other', ['selects-no-pod']],
])('compares a selector for a release with a HelmRelease that has %s', async (spec, expected) => {
  const files = {
    'east/oven.yaml': deployment('oven', 'app: oven'),
    'west/oven.yaml': service('oven', 'app: oven, app.kubernetes.io/instance: shop-main'),
    'flux/main.yaml': object('helm.toolkit.fluxcd.io/v2', 'HelmRelease', 'main', spec),
  };
  expect(await codes(files)).toEqual(expected);
});

it('keeps the static Pods of one Node apart in a dump', async () => {
  const owner = 'ownerReferences: [{kind: Node, name: first, controller: true}]';
  const pod = (name: string): string =>
    object(
      'v1',
      'Pod',
      `${name}, uid: ${name}, labels: {app: ${name}}, ${owner}`,
      'containers: [{name: a}]',
    );
  const { findings } = await lint({
    'all.yaml': pod('oven') + pod('mixer') + service('mixer', 'app: mixre'),
  });
  expect(findings[0]?.message).toContain('Pod mixer');
});
