/** `lint` with a connection. The real controllers judge the same rules in `test/drill`. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { CLUSTER_LIMITS } from '#selectors/checks/cluster/clusterReader';
import { MAX_FOLDERS } from '#selectors/language/kustomize/kustomizeContext';
import type { ClusterReport, PlacedDiagnostic } from '#cli/lint/report';
import {
  applied,
  budget,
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

interface Options {
  readonly files?: Record<string, KubeJson[] | string>;
  readonly args?: string[];
  readonly failures?: Record<string, number>;
  readonly only?: string;
}

const yaml = (objects: KubeJson[]) => objects.map((each) => stringify(each)).join('---\n');

async function lint(stored: KubeJson[], { files, args = [], failures, only = '' }: Options = {}) {
  const cluster = await startFakeCluster(
    [namespace('shop'), namespace('default'), ...stored],
    failures,
  );
  const texts = Object.entries(files ?? {}).map(
    ([name, each]) => [name, typeof each === 'string' ? each : yaml(each)] as const,
  );
  const paths = files ? [join(tempFolder(Object.fromEntries(texts)), only)] : ['-n', 'shop'];
  const argv = ['lint', '--kubeconfig', cluster.kubeconfig, '-ojson', ...paths, ...args];
  const { code, stdout, stderr } = await runCommand(argv);
  const report = JSON.parse(stdout || '{}') as {
    findings?: PlacedDiagnostic[];
    cluster: ClusterReport;
  };
  const { findings = [] } = report;
  const codes = findings.map((each) => each.code);
  return { ...cluster, code, stdout, stderr, findings, codes, report: report.cluster };
}

const CART = { app: 'cart' };
const cart = applied(deployment('cart', CART, { tier: 'web' }));
const cartPod = (labels = {}) =>
  pod('cart-1', { ...CART, tier: 'web', ...labels }, 'Deployment/cart');

describe('the stored objects', () => {
  it('get a warning that names the cluster, both objects and the label that differs', async () => {
    const { findings, code, stderr } = await lint([
      cart,
      cartPod(),
      service('cart', { app: 'catr' }),
    ]);
    expect(findings).toMatchObject([
      {
        file: 'Service shop/cart',
        cluster: 'prod',
        object: { kind: 'Service', namespace: 'shop', name: 'cart' },
        message:
          'This Service selects no Pod: Deployment shop/cart has app=cart instead of app=catr. Cluster: prod.',
        related: [{ object: { resource: 'deployments.apps', namespace: 'shop', name: 'cart' } }],
      },
    ]);
    expect(code).toBe(0);
    expect(stderr).toMatch(/^Read 5 objects \(1 Pod, .*\) from prod in 11 lists\.$/m);
    expect(stderr).toContain('2 stored objects with selectors in namespace shop');
  });

  it('cause no list of Pods while every selector matches a template, and never one of Secrets', async () => {
    const { codes, lists, requests } = await lint([cart, cartPod(), service('cart', CART)]);
    expect(codes).toEqual([]);
    expect(lists.join()).not.toMatch(/\/(?:pods|secrets|configmaps|replicasets)\b/);
    expect(new Set(requests.map(({ method }) => method))).toEqual(new Set(['GET']));
  });

  it("get no warning if an operator's Pod matches, or one with a label of its run time", async () => {
    const { codes } = await lint([
      cart,
      cartPod({ injected: 'yes' }),
      service('cart', { ...CART, injected: 'yes' }),
      deployment('db', { app: 'db-tools' }),
      pod('db-1', { app: 'db' }, 'Cluster/db'),
      service('db', { app: 'db' }),
    ]);
    expect(codes).toEqual([]);
  });

  it("name an operator's object for the Pods that it made", async () => {
    const pods = ['db-1', 'db-2'].map((name) => pod(name, { cluster: 'db' }, 'Cluster/db'));
    const { findings } = await lint([...pods, service('db', { cluster: 'bd' })]);
    expect(findings.map(({ message }) => message)).toEqual([
      expect.stringContaining('Cluster shop/db has cluster=db instead of cluster=bd'),
    ]);
    expect(findings[0]?.related?.[0]?.object).toMatchObject({ kind: 'Pod', name: 'db-1' });
  });

  it.each([
    ['no Pod runs', [], ['selects-nothing']],
    ['its Pods have another role', [cartPod({ active: 'false' })], ['selects-nothing']],
    ['no running Pod has the key', [cartPod()], ['selects-no-pod']],
  ])('may wait for a label that Pods give themselves: %s', async (_, pods, expected) => {
    const { codes } = await lint([cart, ...pods, service('cart', { ...CART, active: 'true' })]);
    expect(codes).toEqual(expected);
  });

  it('get a warning for a Service that is tied to a revision which is gone', async () => {
    const tiedTo = (hash: string) => service('cart', { ...CART, 'pod-template-hash': hash });
    expect((await lint([cart, cartPod(), tiedTo('5d9c')])).codes).toEqual([]);
    expect((await lint([cart, tiedTo('7f4b')])).codes).toEqual(['selects-nothing']);
    const { findings } = await lint([cart, cartPod(), tiedTo('7f4b')]);
    expect(findings[0]?.message).toContain('has pod-template-hash=5d9c instead of');
  });

  it.each([
    ['Suspended', ['selects-extra-pods']],
    ['Complete', []],
  ])(
    'get a warning for a Service that selects a Job only until it ends: %s',
    async (type, codes) => {
      const template = { metadata: { labels: CART }, spec: { containers: [{ name: 'seed' }] } };
      const status = { conditions: [{ type, status: 'True' }] };
      const job = { ...object('batch/v1 Job', 'seed', { template }), status };
      expect((await lint([cart, job, service('cart', CART)])).codes).toEqual(codes);
    },
  );

  it('get a warning for a monitor that looks only in its own namespace', async () => {
    const spec = { selector: { matchLabels: CART }, endpoints: [{ port: 'http' }] };
    const monitor = object('monitoring.coreos.com/v1 ServiceMonitor', 'cart', spec, {
      namespace: 'default',
    });
    const stored = [cart, service('cart', CART, { labels: CART }), monitor];
    const { findings } = await lint(stored, { args: ['-A'] });
    expect(findings[0]?.message).toContain('has these labels, but is in namespace shop');
  });

  it.each(['pods', 'statefulsets'])(
    'get no warning about a miss if %s are forbidden',
    async (kind) => {
      const stored = [cart, service('cart', { app: 'catr' })];
      const { codes, stderr, report } = await lint(stored, { failures: { [kind]: 403 } });
      expect(codes).toEqual([]);
      expect(stderr).toContain(`Not checked in shop, since you may not list them: ${kind}`);
      expect(report.undecided).toBe(1);
    },
  );

  it('are compared with the Prometheus of any namespace, if all that may read a rule are known', async () => {
    const ruleSelector = { matchLabels: { release: 'tower' } };
    const stored = [
      object(
        'monitoring.coreos.com/v1 Prometheus',
        'main',
        { ruleSelector, ruleNamespaceSelector: {} },
        { namespace: 'default' },
      ),
      object('monitoring.coreos.com/v1 ThanosRuler', 'idle', { replicas: 1 }),
      object('monitoring.coreos.com/v1 PrometheusRule', 'alerts', { groups: [] }),
    ];
    expect((await lint(stored)).findings.map(({ message }) => message)).toEqual([
      expect.stringContaining('Prometheus default/main asks for release=tower'),
    ]);
    expect((await lint(stored, { failures: { thanosrulers: 403 } })).codes).toEqual([]);
  });

  it('include Gateways of Istio, whose Pods may be in another namespace', async () => {
    const selector = { istio: 'ingressgateway' };
    const stored = [
      namespace('istio-system'),
      deployment('ingress', selector, {}, { namespace: 'istio-system' }),
      object('networking.istio.io/v1 Gateway', 'cart', { selector }),
      cart,
    ];
    const { codes, lists } = await lint(stored);
    expect(lists).toContain('shop/gateways');
    expect(codes).toEqual([]);
    const all = await lint(stored, { args: ['-A'] });
    expect([all.codes, all.report.undecided]).toEqual([[], 0]);
  });

  it('cause a list of Nodes only if one of them asks for a Node', async () => {
    const node = { ...namespace('hand', { pool: 'worker' }), kind: 'Node' };
    const spec = { template: { spec: { nodeSelector: { pool: 'wroker' }, containers: [] } } };
    expect((await lint([node, object('batch/v1 Job', 'once', spec)])).codes).toEqual([
      'selects-no-node',
    ]);
    expect((await lint([node, cart])).lists).not.toContain('/nodes');
  });

  it('get no warning about a miss in a namespace with too many Pods', async () => {
    const pods = Array.from({ length: CLUSTER_LIMITS.pods + 1 }, (_, i) => pod(`p${i}`, {}));
    const { codes, report } = await lint([cart, ...pods, service('cart', { app: 'catr' })]);
    expect(codes).toEqual([]);
    expect(report.notChecked).toEqual([{ resource: 'pods', namespace: 'shop', reason: 'tooMany' }]);
    expect(report.read.pods).toBe(CLUSTER_LIMITS.pageSize);
  });

  it('are counted first in all namespaces, and too many are not read without --yes', async () => {
    const many = Array.from({ length: CLUSTER_LIMITS.withoutAsking + 1 }, () => cart);
    const { code, stderr, stdout, requests } = await lint(many, { args: ['-A'] });
    expect([code, stdout]).toEqual([2, '']);
    expect(stderr).toContain('10,001 objects to read');
    const urls = requests.map(({ url = '' }) => url).filter((url) => url.includes('deployments'));
    expect(urls).toEqual([expect.stringMatching(/limit=1\b/)]);
  });

  it.each([
    ['a refused login', { failures: { namespaces: 401 } }],
    ['a namespace that does not exist', { args: ['-n', 'shpo'] }],
    ['a user who may list nothing', { failures: new Proxy({}, { get: () => 403 }) }],
  ])('are never reported as free of errors after %s', async (_, options) => {
    const { code, stderr } = await lint([cart], options);
    expect(code).toBe(1);
    expect(stderr).not.toContain('0 errors');
  });
});

describe('a changed selector of a workload', () => {
  const wider = { ...CART, tier: 'web' };

  it('is an error at the new label', async () => {
    const { findings, code } = await lint([cart], {
      files: { 'a.yaml': [deployment('cart', wider)] },
    });
    expect(code).toBe(1);
    expect(findings).toMatchObject([{ code: 'immutable-selector', start: { line: 10 } }]);
    expect(findings[0]?.message).toContain('the stored Deployment shop/cart has app=cart.');
  });

  const storedWith = (metadata: object) => deployment('cart', wider, {}, metadata);
  it.each([
    ['kubectl apply', applied(storedWith({})), true],
    ['Helm', storedWith({ annotations: { 'meta.helm.sh/release-name': 'shop' } }), true],
    ['a server-side apply', storedWith({ managedFields: [{ operation: 'Apply' }] }), true],
    ['kubectl create', storedWith({}), false],
    ['Flux', applied(storedWith({ labels: { 'kustomize.toolkit.fluxcd.io/name': 'a' } })), true],
  ])(
    'is refused for a missing label only if the apply removes it: %s',
    async (_, stored, isRefused) => {
      const { codes } = await lint([stored], { files: { 'a.yaml': [deployment('cart', CART)] } });
      expect(codes).toEqual(isRefused ? ['immutable-selector'] : []);
    },
  );

  it('is fine in a hook', async () => {
    const hook = deployment('cart', wider, {}, { annotations: { 'helm.sh/hook': 'post-upgrade' } });
    expect((await lint([cart], { files: { 'a.yaml': [hook] } })).codes).toEqual([]);
  });

  const changed = [deployment('cart', wider)];
  const overlay = (more: string) => ({
    '.git/HEAD': '',
    'base/a.yaml': changed,
    'base/kustomization.yaml': 'resources: [a.yaml]',
    'prod/kustomization.yaml': `resources: [../base]\n${more}`,
  });
  it.each([
    ['overlay', { files: overlay('namePrefix: prod-') }],
    ['overlay', { files: overlay('labels: [{pairs: {a: b}}]'), only: 'base' }],
    ['overlay', { files: { 'a.yaml': [{ ...cart, spec: { selector: { matchLabels: wider } } }] } }],
    ['duplicate', { files: { 'a.yaml': changed, 'b.yaml': changed } }],
    ['template', { files: { 'a.yaml': [deployment('cart', wider, { v: '${VERSION}' })] } }],
  ])('is not compared if we do not know what is applied: %s', async (reason, options) => {
    const { codes, report, stderr } = await lint([cart], options);
    expect(codes).toEqual([]);
    expect(report.notCompared[0]?.reason).toBe(reason);
    expect(stderr.match(/^Not compared with prod/gm)).toHaveLength(1);
    expect(stderr).not.toContain('lint --context . -');
  });

  it.each([
    [MAX_FOLDERS - 1, false],
    [MAX_FOLDERS, true],
  ])('says if an overlay may be beyond %i other folders: %s', async (length, isSaid) => {
    const others = Array.from({ length }, (_, i) => [`docs-${i}/a.txt`, ''] as const);
    const files = { ...overlay('namePrefix: prod-'), ...Object.fromEntries(others) };
    const { stderr } = await lint([cart], { files, only: 'base' });
    expect(stderr.includes('only the nearest 2,000 folders were searched')).toBe(isSaid);
  });

  it('is compared in the namespace of a kustomization, of -n, or of the context', async () => {
    const bare = [deployment('cart', wider, {}, { namespace: undefined })];
    const files = { 'a.yaml': bare };
    const moved = { ...files, 'kustomization.yaml': 'resources: [a.yaml]\nnamespace: shop' };
    expect((await lint([cart], { files: moved })).codes).toEqual(['immutable-selector']);
    expect((await lint([cart], { files, args: ['-n', 'shop'] })).codes).toEqual([
      'immutable-selector',
    ]);
    expect((await lint([cart], { files })).codes).toEqual([]);
  });

  it('is compared on standard input', async () => {
    const { kubeconfig } = await startFakeCluster([namespace('shop'), cart]);
    const argv = ['lint', '--kubeconfig', kubeconfig, '-'];
    const { stdout } = await runCommand(argv, { input: yaml(changed) });
    expect(stdout).toMatch(/^stdin:10:7: error: The server will refuse/);
  });
});

describe('a file', () => {
  const front = service('front', { tier: 'web' });
  const relabelled = deployment('cart', CART, { tier: 'edge' });

  it('gets a warning at the label whose change leaves a stored Service without Pods', async () => {
    const { findings } = await lint([cart, cartPod(), front], {
      files: { 'a.yaml': [relabelled] },
    });
    expect(findings).toMatchObject([{ code: 'breaks-selector', start: { line: 14 } }]);
    expect(findings[0]?.message).toContain(
      'Service shop/front selects no Pod: it asks for tier=web',
    );
  });

  it('gets none if a file gives the Service a label that the Pods keep', async () => {
    const files = { 'a.yaml': [relabelled, service('front', CART)] };
    expect((await lint([cart, cartPod(), applied(front)], { files })).codes).toEqual([]);
  });

  it('breaks nothing by lacking a label that somebody else has added', async () => {
    const written = deployment('cart', CART);
    const { metadata } = applied(written);
    const { codes } = await lint([{ ...cart, metadata }, front], {
      files: { 'a.yaml': [written] },
    });
    expect(codes).toEqual([]);
  });

  it('gets a warning if its Service misses a stored workload, even beside a HelmRelease', async () => {
    const release = object('helm.toolkit.fluxcd.io/v2 HelmRelease', 'cart', { values: {} });
    const files = { 'a.yaml': [release, service('cart', { ...CART, part: 'api' })] };
    const { findings } = await lint([cart, cartPod()], { files });
    expect(findings.map(({ message }) => message)).toEqual([
      expect.stringContaining('Deployment shop/cart has no label part=api'),
    ]);
  });

  it('loses a warning that a stored Pod disproves', async () => {
    const files = {
      'a.yaml': [deployment('db', { app: 'db-tools' }), service('db', { app: 'db' })],
    };
    expect((await lint([], { files })).codes).toEqual(['selects-no-pod']);
    expect((await lint([pod('db-1', { app: 'db' }, 'Cluster/db')], { files })).codes).toEqual([]);
  });

  it.each([
    ['warning', { tier: 'web' }],
    ['information', CART],
  ])('gets a %s for a budget that overlaps a stored one', async (severity, selector) => {
    const files = { 'a.yaml': [budget('new', selector)] };
    const { findings } = await lint([cart, budget('old', CART)], { files });
    expect(findings).toMatchObject([{ code: 'overlapping-budgets', severity }]);
  });

  it("has its monitor judged by the cluster's Prometheuses, whatever the files install", async () => {
    const server = (name: string) =>
      object('monitoring.coreos.com/v1 Prometheus', name, {
        ruleSelector: { matchLabels: { release: name } },
      });
    const rule = object(
      'monitoring.coreos.com/v1 PrometheusRule',
      'cart',
      {},
      { labels: { release: 'main' } },
    );
    const release = object('helm.toolkit.fluxcd.io/v2 HelmRelease', 'stack', { values: {} });
    const inFiles = { files: { 'a.yaml': [server('other'), rule] } };
    expect((await lint([], inFiles)).codes).toEqual(['no-prometheus']);
    expect((await lint([server('main')], inFiles)).codes).toEqual([]);
    const byFlux = { files: { 'a.yaml': [release, rule] } };
    expect((await lint([server('other')], byFlux)).codes).toEqual(['no-prometheus']);
  });

  it('gets no finding about a stored object that it does not touch', async () => {
    const files = { 'a.yaml': [deployment('door', { app: 'door' })] };
    expect((await lint([cart, service('cart', { app: 'catr' })], { files })).codes).toEqual([]);
  });
});

describe('without a flag for a cluster', () => {
  it('lint contacts nothing, whatever the environment holds', async () => {
    const { kubeconfig, requests } = await startFakeCluster([cart]);
    const argv = ['lint', tempFolder({ 'a.yaml': yaml([cart]) })];
    const { code } = await runCommand(argv, { env: { KUBECONFIG: kubeconfig } });
    expect([code, requests]).toEqual([0, []]);
  });

  it.each(['-A', '--namespace=shop', '--cacert=ca.pem'])('%s is refused', async (flag) => {
    const { code, stderr } = await runCommand(['lint', '-', flag]);
    expect(code).toBe(2);
    expect(stderr).toContain('needs a cluster');
  });

  it("a dump's Pods count as their owner, and its findings name their objects", async () => {
    const withUid = (each: KubeJson) => ({ ...each, metadata: { ...each.metadata, uid: 'u' } });
    const items = [cartPod({ injected: 'yes' }), cart, service('cart', { app: 'catr' })];
    items.push(service('cart-mesh', { ...CART, injected: 'yes' }));
    const input = stringify({ apiVersion: 'v1', kind: 'List', items: items.map(withUid) });
    const { stdout } = await runCommand(['lint', '-'], { input });
    expect(stdout.match(/(?<=warning: ).*? has/g)).toEqual([
      expect.stringMatching(
        /^Service shop\/cart: This Service selects no Pod: Deployment shop\/cart \(line \d+\) has$/,
      ),
    ]);
  });
});
