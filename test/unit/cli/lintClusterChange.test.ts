/** What `lint` says that a change breaks in a cluster. */
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { PlacedDiagnostic } from '../../../server/cli/lint/report';
import { runCommand } from '../../cli/inProcess';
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
} from '../../support/fakeCluster';
import { write } from '../../support/overlayTrees';

async function lint(stored: KubeJson[], written: KubeJson[], failures = {}) {
  const namespaces = [namespace('shop', { team: 'sales' }), namespace('ops')];
  const { kubeconfig, lists } = await startFakeCluster(
    [...namespaces, ...stored.map(applied)],
    failures,
  );
  const folder = write({ 'next.yaml': written.map((each) => stringify(each)).join('---\n') });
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
  expect((await lint([old, cart(), cartPod()], next)).text).toContain('all Pods of this budget');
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
    const policy = object('networking.k8s.io/v1 NetworkPolicy', 'deny', { podSelector });
    expect((await lint([cart(), policy], [cart(WEB)])).codes).toEqual(['breaks-selector']);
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
