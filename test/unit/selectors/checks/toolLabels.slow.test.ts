/** Labels that a file lacks or changes. A real server judges the refusals in `test/drill`. */
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { PlacedDiagnostic } from '#cli/lint/report';
import {
  applied,
  deployment,
  namespace,
  object,
  pod,
  service,
  startFakeCluster,
  type KubeJson,
} from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const yaml = (all: KubeJson[]) => all.map((each) => stringify(each)).join('---\n');

async function lint(stored: KubeJson[], written: KubeJson[], appliers: KubeJson[] = []) {
  const { kubeconfig } = await startFakeCluster([namespace('shop'), ...stored]);
  const root = tempFolder({
    '.git/HEAD': '',
    'cart/a.yaml': yaml(written),
    'sync/a.yaml': yaml(appliers),
  });
  const { stdout } = await runCommand(['lint', '--kubeconfig', kubeconfig, '-ojson', root]);
  const { findings } = JSON.parse(stdout) as { findings: PlacedDiagnostic[] };
  return findings
    .filter(({ severity }) => severity === 'error' || severity === 'warning')
    .map(({ severity, code, message }) => `${severity} ${code}: ${message}`);
}

const only = (text: RegExp): unknown[] => [expect.stringMatching(text)];

const CART = { app: 'cart' };
const TEAM = { team: 'sales' };
const BOTH = { ...CART, ...TEAM };
const ARGO = { managedFields: [{ manager: 'argocd-controller', operation: 'Update' }] };
const FLUX = { managedFields: [{ manager: 'kustomize-controller', operation: 'Apply' }] };
const HELM = {
  annotations: { 'meta.helm.sh/release-name': 'a', 'meta.helm.sh/release-namespace': 'shop' },
};
const cart = deployment('cart', CART);

const application = (path: string, options = {}) =>
  object('argoproj.io/v1alpha1 Application', 'cart', {
    sources: [{ path, kustomize: { commonLabels: TEAM, ...options } }],
  });
const kustomization = object('kustomize.toolkit.fluxcd.io/v1 Kustomization', 'cart', {
  path: './cart',
  commonMetadata: { labels: TEAM },
});
const monitor = (matchLabels: object) =>
  object('monitoring.coreos.com/v1 ServiceMonitor', 'cart', { selector: { matchLabels } });

describe("a Pod's label that the file lacks", () => {
  const front = service('cart', BOTH);
  const running = pod('cart-1', BOTH, 'Deployment/cart');
  const stored = (tool: object) => [applied(deployment('cart', CART, TEAM, tool)), running, front];

  it.each([
    ['no Application is visible', ARGO, []],
    ['an Application adds it to another folder', ARGO, [application('till')]],
    [
      'an Application adds it only to metadata',
      ARGO,
      [application('cart', { labelWithoutSelector: true })],
    ],
    ['a Kustomization adds it only to metadata', FLUX, [kustomization]],
  ])('breaks a stored Service if %s', async (_, tool, appliers) => {
    expect(await lint(stored(tool), [cart], appliers)).toEqual(
      only(/^warning breaks-selector.*(Argo CD|Flux) may add team/),
    );
  });

  it('stays if an Application adds it', async () => {
    expect(await lint(stored(ARGO), [cart], [application('cart')])).toEqual([]);
  });

  it('stays in the selector of a Service too, if an Application overrides its value', async () => {
    const live = [...stored(ARGO).slice(0, 2), service('cart', BOTH, ARGO)];
    const unset = { team: 'none' };
    const written = [deployment('cart', CART, unset), service('cart', { ...CART, ...unset })];
    expect(await lint(live, written, [application('cart')])).toEqual([]);
  });

  it('keeps the warning about a Service in the same file', async () => {
    expect(await lint(stored(ARGO), [cart, front])).toEqual(only(/^warning selects-no-pod/));
  });

  it('names the tool if only the cluster links the files of Service and workload', async () => {
    const door = service('door', BOTH);
    const [workload] = stored(ARGO);
    expect(await lint([workload!, running, door], [cart], [door])).toEqual(
      only(/^warning .*Argo CD may add team/),
    );
  });
});

describe("an object's own label that the file lacks", () => {
  it.each([
    [{ 'app.kubernetes.io/instance': 'a' }, ARGO, [], []],
    [{ 'kustomize.toolkit.fluxcd.io/name': 'a' }, FLUX, [], []],
    [{ 'app.kubernetes.io/managed-by': 'Helm' }, HELM, [], []],
    [TEAM, FLUX, [kustomization], []],
    [TEAM, FLUX, [], only(/^warning breaks-selector.*Flux may add team/)],
  ])('stays only if its tool adds it: %j, case %#', async (labels, tool, appliers, expected) => {
    const stored = [cart, service('cart', CART, { labels, ...tool }), monitor(labels)];
    expect(await lint(stored, [service('cart', CART)], appliers)).toEqual(expected);
  });

  it('names the tool if no Prometheus reads the rule any more', async () => {
    const server = object('monitoring.coreos.com/v1 Prometheus', 'main', {
      ruleSelector: { matchLabels: TEAM },
    });
    const rule = (metadata = {}) =>
      object('monitoring.coreos.com/v1 PrometheusRule', 'alerts', { groups: [] }, metadata);
    expect(await lint([server, rule({ labels: TEAM, ...FLUX })], [rule()])).toEqual(
      only(/no-prometheus.*Flux may add team/),
    );
  });
});

function statefulSet(labels: object, metadata = {}): KubeJson {
  const volumeClaimTemplates = [{ metadata: { name: 'data', labels } }];
  return object(
    'apps/v1 StatefulSet',
    'cart',
    { ...(cart['spec'] as object), volumeClaimTemplates },
    metadata,
  );
}

function job(labels: object, metadata = {}): KubeJson {
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main' }] } };
  return object('batch/v1 Job', 'seed', { template }, metadata);
}

describe.each([
  [
    'a selector',
    (labels: Record<string, string>, metadata = {}) => deployment('cart', labels, {}, metadata),
  ],
  ['a claim template', statefulSet],
  ["a Job's template", job],
])('%s under Argo CD', (_, make) => {
  const stored = [applied(make(BOTH, ARGO))];

  it('gets a warning for a missing label, unless an Application adds it', async () => {
    expect(await lint(stored, [make(CART)])).toEqual(
      only(/^warning immutable-selector.*team=sales.*Argo CD may add team/),
    );
    expect(await lint(stored, [make(CART)], [application('cart')])).toEqual([]);
  });

  it('may have a value that an Application overrides', async () => {
    const written = [make({ ...CART, team: 'none' })];
    expect(await lint(stored, written, [application('cart')])).toEqual([]);
    expect(await lint(stored, written, [application('till')])).toEqual(only(/^error immutable/));
  });

  it('gets an error for a new label', async () => {
    expect(await lint(stored, [make({ ...CART, zone: 'x' })])).toEqual(
      only(/^error immutable-selector/),
    );
  });
});

it.each([
  ['is a hook', { annotations: { 'helm.sh/hook': 'pre-upgrade' } }],
  ["may have its release's revision in its name", { name: 'seed-1' }],
])('accepts a new label in a Job that %s', async (_, metadata) => {
  expect(await lint([job(CART, { ...HELM, ...metadata })], [job(BOTH, metadata)])).toEqual([]);
});

it.each([
  [{ path: './cart', force: true }, []],
  [{ path: './cart', force: false }, only(/^error immutable-selector/)],
  [{ path: './till', force: true }, only(/^error immutable-selector/)],
])('lets Flux recreate a Job only if its Kustomization has force: %j', async (spec, expected) => {
  expect(await lint([job(CART, FLUX)], [job(BOTH)], [{ ...kustomization, spec }])).toEqual(
    expected,
  );
});

it('does not compare the labels of a claim template that has a variable', async () => {
  expect(await lint([statefulSet(TEAM)], [statefulSet({ team: '${TEAM}' })])).toEqual([]);
});
