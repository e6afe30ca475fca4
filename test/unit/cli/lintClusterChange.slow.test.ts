/** What `lint` says that a change breaks in a cluster. */
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { PlacedDiagnostic } from '#cli/lint/report';
import {
  applied,
  budget,
  deployment,
  namespace,
  needing,
  object,
  pod,
  policy,
  service,
  startFakeCluster,
  type KubeJson,
} from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

async function lint(stored: KubeJson[], written: KubeJson[], failures = {}, store = applied) {
  const namespaces = [namespace('shop', { team: 'sales' }), namespace('ops')];
  const { kubeconfig, lists } = await startFakeCluster(
    [...namespaces, ...stored.map(store)],
    failures,
  );
  const folder = tempFolder({ 'next.yaml': written.map((each) => stringify(each)).join('---\n') });
  const { stdout } = await runCommand(['lint', '--kubeconfig', kubeconfig, '-ojson', folder]);
  const { findings } = JSON.parse(stdout) as { findings: PlacedDiagnostic[] };
  const warnings = findings.filter(({ severity }) => severity === 'warning');
  const text = warnings.map(({ message }) => message).join('\n');
  return { codes: warnings.map(({ code }) => code), text, lists, warnings };
}

const CART = { app: 'cart' };
const WEB = { tier: 'web' };
const EDGE = { tier: 'edge' };
const cart = (labels = {}) => deployment('cart', CART, labels);
const till = deployment('till', { app: 'till' }, WEB);
const cartPod = (labels = {}) => pod('cart-1', { ...CART, ...labels }, 'Deployment/cart');
const template = (labels: object) => ({
  metadata: { labels },
  spec: { containers: [{ name: 'main' }] },
});
const cron = (name: string, labels: object) =>
  object('batch/v1 CronJob', name, { jobTemplate: { spec: { template: template(labels) } } });
const endedJob = (labels: object) => ({
  ...object('batch/v1 Job', 'seed', { template: template(labels) }),
  status: { conditions: [{ type: 'Complete', status: 'True' }] },
});
const monitor = (spec: object, metadata = {}) =>
  object(
    'monitoring.coreos.com/v1 PodMonitor',
    'all',
    { selector: { matchLabels: WEB }, ...spec },
    metadata,
  );

describe('a Service with a new selector', () => {
  const old = service('cart', CART);
  const next = [cart(WEB), service('cart', WEB)];

  it.each([
    ['only the new template matches', [cart(), cartPod()]],
    ['the stored template matches, but no Pod yet', [cart(WEB), cartPod()]],
    ['only an ended Job matches', [cart(), cartPod(), endedJob(WEB), pod('s', WEB, 'Job/seed')]],
  ])('gets a warning if %s', async (_, stored) => {
    expect((await lint([old, ...stored], next)).text).toContain('no running Pod has tier=web');
  });

  it.each([
    ['a Pod has the label', [cart(WEB), cartPod(WEB)]],
    [
      'a WorkloadEntry has it',
      [cart(), cartPod(), object('networking.istio.io/v1 WorkloadEntry', 'vm', { labels: WEB })],
    ],
    ['it has no Pod now', [cart()]],
  ])('gets no warning if %s', async (_, stored) => {
    expect((await lint([old, ...stored], next)).codes).toEqual([]);
  });

  it('is compared with the templates if Pods cannot be read', async () => {
    expect((await lint([old, cart()], next, { pods: 403 })).text).toContain('may drop all Pods');
  });

  it('gets one warning for a typo', async () => {
    const { codes } = await lint([old, cart(), cartPod()], [service('cart', { app: 'catr' })]);
    expect(codes).toEqual(['selects-no-pod']);
  });
});

it('warns if a budget gets a label before its Pods do', async () => {
  const [old, next] = [budget('cart', CART), [cart(WEB), budget('cart', WEB)]];
  expect((await lint([old, cart(), cartPod()], next)).text).toContain(
    'all Pods of this PodDisruptionBudget',
  );
  expect((await lint([old, cart(WEB), cartPod(WEB)], next)).codes).toEqual([]);
});

it('offers no other spelling for a selector that works in the cluster', async () => {
  const [right, typo] = [{ tier: 'frontend' }, { tier: 'fronted' }];
  const stored = [cart(right), cartPod(right), service('cart', right)];
  const inLabel = await lint(stored, [cart(typo), service('cart', right)]);
  expect(inLabel.warnings).toMatchObject([{ code: 'selects-no-pod', fixes: [] }]);
  const inSelector = await lint(stored, [cart(right), service('cart', typo)]);
  expect(inSelector.warnings).toMatchObject([{ fixes: ['Did you mean frontend?'] }]);
});

describe('a changed label', () => {
  const front = service('front', WEB);

  it.each([
    ['the cluster', []],
    ['the file', [front]],
  ])('warns if a Service of %s loses one of two workloads', async (_, more) => {
    const { codes, text } = await lint([cart(WEB), till, front], [cart(EDGE), ...more]);
    expect(codes).toEqual(['breaks-selector']);
    expect(text).toContain(
      'loses Deployment cart: it asks for tier=web. It still selects Deployment shop/till.',
    );
  });

  it('warns if a selector excludes the added label', async () => {
    const podSelector = { matchExpressions: [{ key: 'tier', operator: 'DoesNotExist' }] };
    const deny = object('networking.k8s.io/v1 NetworkPolicy', 'deny', { podSelector });
    expect((await lint([cart(), deny], [cart(WEB)])).codes).toEqual(['breaks-selector']);
  });

  it('may take any unwanted match from a Service, but not its server', async () => {
    const stored = [cart(WEB), cron('a', WEB), cron('b', WEB), front];
    expect((await lint(stored, [cron('b', EDGE)])).codes).toEqual([]);
    expect((await lint(stored, [cart(EDGE)])).codes).toEqual(['breaks-selector']);
  });

  it('may take a workload from one of two budgets, but not from both', async () => {
    const stored = [cart(WEB), till, budget('web', WEB)];
    expect((await lint([...stored, budget('cart', CART)], [cart(EDGE)])).codes).toEqual([]);
    expect((await lint([...stored, budget('too', WEB)], [cart(EDGE)])).codes).toHaveLength(2);
  });

  const inOps = { namespace: 'ops' };
  const peer = (matchLabels: object) => {
    const from = [{ namespaceSelector: { matchLabels }, podSelector: { matchLabels: WEB } }];
    return object(
      'networking.k8s.io/v1 NetworkPolicy',
      'in',
      { podSelector: {}, ingress: [{ from }] },
      inOps,
    );
  };

  it.each([
    ['a monitor of any namespace', 1, monitor({ namespaceSelector: { any: true } }, inOps)],
    [
      'a monitor that names ours',
      1,
      monitor({ namespaceSelector: { matchNames: ['shop'] } }, inOps),
    ],
    ['a monitor of its own namespace', 0, monitor({}, inOps)],
    ['a peer in any namespace', 1, peer({})],
    ['a peer that names ours', 1, peer({ 'kubernetes.io/metadata.name': 'shop' })],
    ['a peer with the label of ours', 1, peer({ team: 'sales' })],
    ['a peer with another label', 0, peer({ team: 'legal' })],
  ])('is compared with %s, stored elsewhere', async (_, count, outer) => {
    expect((await lint([cart(WEB), outer], [cart(EDGE)])).codes).toHaveLength(count);
  });

  it('is the only reason to read the policies of all namespaces', async () => {
    expect((await lint([cart(WEB)], [cart(WEB)])).lists).not.toContain('/networkpolicies');
  });
});

describe('a warning from the files stays', () => {
  it('if only the workload that they rename matches', async () => {
    const own = service('cart', CART);
    const { text } = await lint([cart(), own], [deployment('basket', { app: 'basket' }), own]);
    expect(text).toMatch(
      /^Once the stored Deployment shop\/cart is deleted: This Service selects no/,
    );
  });

  it('if only a workload matches that is scaled to zero', async () => {
    const old = object('apps/v1 Deployment', 'old', { replicas: 0, template: template(WEB) });
    expect((await lint([old], [cart(), service('cart', WEB)])).codes).toEqual(['selects-no-pod']);
  });

  it('if only a Job matches that has ended', async () => {
    const { codes } = await lint([endedJob(WEB)], [cart(), service('cart', WEB)]);
    expect(codes).toEqual(['selects-no-pod']);
  });

  it('if the cluster refuses to list what could disprove it', async () => {
    const server = object('monitoring.coreos.com/v1 Prometheus', 'main', {
      podMonitorSelector: { matchLabels: { team: 'a' } },
    });
    const { codes } = await lint([server], [server, monitor({})], { prometheuses: 403 });
    expect(codes).toContain('no-prometheus');
  });
});

const withMetadata = (more: object) => (each: KubeJson) => ({
  ...each,
  metadata: { ...each.metadata, ...more },
});
const created = withMetadata({});
const byFlux = withMetadata({
  managedFields: [{ manager: 'kustomize-controller', operation: 'Apply' }],
});
const byHelm = withMetadata({
  annotations: { 'meta.helm.sh/release-name': 'a', 'meta.helm.sh/release-namespace': 'shop' },
});
const podMonitor = (_: string, matchLabels: object) => monitor({ selector: { matchLabels } });
const admitting = (name: string, ...peers: object[]) =>
  object('networking.k8s.io/v1 NetworkPolicy', name, {
    podSelector: {},
    ingress: [{ from: peers.map((matchLabels) => ({ podSelector: { matchLabels } })) }],
  });
const BOTH = { ...CART, ...WEB };

describe("a key that a selector's file lacks", () => {
  const KEPT = 'The stored selector keeps tier=web';
  const orphan = cartPod(WEB);
  const change = (make: typeof budget, store: typeof applied) =>
    lint([orphan, make('cart', BOTH)], [cart(), make('cart', CART)], {}, store);

  it.each([service, policy, podMonitor])('survives after kubectl create: %o', async (make) => {
    const { warnings } = await change(make, created);
    expect(warnings.map(({ message }) => message)).toEqual([expect.stringContaining(KEPT)]);
  });

  it.each([budget, admitting])('goes if an apply replaces the whole selector: %o', async (make) => {
    expect((await change(make, created)).codes).toEqual([]);
  });

  it.each([
    ['kubectl apply', applied],
    [
      'a server-side apply',
      withMetadata({ managedFields: [{ manager: 'kubectl', operation: 'Apply' }] }),
    ],
    ['Helm', byHelm],
    ['Flux', byFlux],
    [
      'Argo CD',
      withMetadata({ managedFields: [{ manager: 'argocd-controller', operation: 'Update' }] }),
    ],
  ])('goes if %s wrote it', async (_, store) => {
    expect((await change(service, store)).codes).toEqual([]);
  });

  it('gets no warning while the Pods have it', async () => {
    const stored = [cart(WEB), orphan, service('cart', BOTH)];
    expect((await lint(stored, [cart(WEB), service('cart', CART)], {}, created)).codes).toEqual([]);
  });

  it("gets no warning if it is a controller's hash", async () => {
    const stored = [cart(), cartPod(), service('cart', { ...CART, 'pod-template-hash': 'old' })];
    expect((await lint(stored, [service('cart', CART)], {}, created)).codes).toEqual([]);
  });
});

describe('a changed selector', () => {
  const canary = (labels = {}) => deployment('canary', { track: 'canary' }, { ...CART, ...labels });
  const running = [cart(WEB), cartPod(WEB)];
  const narrow = (stored: KubeJson[], written: KubeJson[] = [], store = applied, make = policy) =>
    lint([...running, make('cart', CART), ...stored], [make('cart', BOTH), ...written], {}, store);

  it.each([service, budget, policy, podMonitor, admitting])(
    'names the workload that it loses: %o',
    async (make) => {
      const { codes, text } = await narrow([canary()], [], applied, make);
      expect(codes).toEqual(['breaks-selector']);
      expect(text).toContain(
        'loses Deployment shop/canary: it asks for app=cart,tier=web. It still selects Deployment shop/cart.',
      );
    },
  );

  it('gets no warning if the same change gives the workload the label', async () => {
    expect((await narrow([canary()], [canary(WEB)])).codes).toEqual([]);
  });

  it('gets one warning if the same change gives the workload other labels', async () => {
    expect((await narrow([canary()], [canary({ app: 'bird' })])).codes).toHaveLength(1);
    expect((await narrow([canary(WEB)], [canary(EDGE)])).codes).toHaveLength(1);
  });

  it.each([
    ['is new', [], [cart(WEB), canary()]],
    ['has ended', [endedJob(CART)], []],
    [
      'is scaled to zero',
      [object('apps/v1 Deployment', 'old', { replicas: 0, template: template(CART) })],
      [],
    ],
    ['a template may relabel', [canary()], [canary({ tier: '${TIER}' })]],
  ])('does not miss a workload that %s', async (_, stored, written) => {
    expect((await narrow(stored, written)).codes).toEqual([]);
  });

  it.each([
    ['Flux', byFlux, 0],
    ['Helm', byHelm, 0],
    ['kubectl', applied, 1],
  ])('misses a renamed workload only if it stays: %s', async (_, store, count) => {
    const renamed = deployment('bird', { track: 'bird' }, BOTH);
    expect((await narrow([canary()], [renamed], store)).codes).toHaveLength(count);
  });

  it('may drop a match that another rule reports', async () => {
    expect((await narrow([cron('a', CART)], [], applied, service)).codes).toEqual([]);
    const own = budget('canary', { track: 'canary' });
    expect((await narrow([canary()], [own], applied, budget)).codes).toEqual([]);
  });

  it('may move a copied Service to its own workload', async () => {
    const stored = [...running, till, pod('till-1', { app: 'till' }, 'Deployment/till')];
    const services = [service('cart', CART), service('till', CART)];
    const { codes } = await lint([...stored, ...services], [service('till', { app: 'till' })]);
    expect(codes).toEqual([]);
  });

  it('gets a warning for a peer that changes beside an added one', async () => {
    const stored = [...running, canary(), till, admitting('in', CART)];
    const changed = admitting('in', { ...CART, ...WEB }, { app: 'till' });
    expect((await lint(stored, [changed])).codes).toEqual(['breaks-selector']);
  });

  it('gets a warning for a changed peer that the other direction still has', async () => {
    const peers = (matchLabels: object) => [{ podSelector: { matchLabels } }];
    const both = (from: object) =>
      object('networking.k8s.io/v1 NetworkPolicy', 'both', {
        podSelector: {},
        ingress: [{ from: peers(from) }],
        egress: [{ to: peers(CART) }],
      });
    const { codes } = await lint([...running, till, both(CART)], [both({ app: 'till' })]);
    expect(codes).toEqual(['breaks-selector']);
  });

  it('gets no warning for a peer that is removed, moved or covered by another', async () => {
    const stored = [...running, canary(), till, admitting('in', CART, { app: 'till' })];
    for (const peers of [[{ app: 'till' }], [{ app: 'till' }, CART], [WEB, { track: 'canary' }]]) {
      expect((await lint(stored, [admitting('in', ...peers)])).codes).toEqual([]);
    }
  });
});

describe('required Pod affinity', () => {
  const near = needing('near', BOTH);
  const PENDING = /required Pod affinity of .*near.* selects no Pod.* Its new Pods stay Pending/;

  it.each([
    ['a stored term loses its match', [cart(WEB), near], [cart(EDGE)]],
    ["a file's term loses its match", [cart(WEB), near], [cart(EDGE), near]],
    ['a new workload adopts the Pods that match', [cartPod(WEB), near], [cart()]],
    ['the term changes', [cart(WEB), near], [needing('near', EDGE)]],
  ])('gets a warning if %s', async (_, stored, written) => {
    const { codes, text } = await lint(stored, written);
    expect(codes).toEqual(['breaks-selector']);
    expect(text).toMatch(PENDING);
  });

  it.each([
    ['another workload matches', [cart(WEB), till, needing('near', WEB)], [cart(EDGE)]],
    ['a bare Pod matches', [cart(WEB), pod('one', BOTH), near], [cart(EDGE)]],
    ['the term changes with the label', [cart(WEB), near], [cart(EDGE), needing('near', EDGE)]],
    [
      'the term moves to another workload',
      [cart(WEB), till, near],
      [needing('near', { app: 'till' })],
    ],
    [
      'the term is about other namespaces',
      [cart(WEB), needing('near', BOTH, { namespaceSelector: {} })],
      [cart(EDGE)],
    ],
  ])('gets no warning if %s', async (_, stored, written) => {
    expect((await lint(stored, written)).codes).toEqual([]);
  });
});
