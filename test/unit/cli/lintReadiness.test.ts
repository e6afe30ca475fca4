/** A Service whose selector is right, and whose workload has no ready Pod. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import type { PlacedDiagnostic } from '#cli/lint/report';
import { programWord } from '#common/shell/shellWord';
import {
  deployment,
  namespace,
  pod,
  service,
  startFakeCluster,
  type KubeJson,
} from '#test/apiServer/fakeCluster';
import { boltFile, writeElement } from '#test/backups/boltWriter';
import { temporaryFile } from '#test/backups/savedDemo';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const CART = { app: 'cart' };
const FRONT = service('cart', CART);

const withSpec = (object: KubeJson, spec: object): KubeJson => ({
  ...object,
  spec: { ...(object['spec'] as object), ...spec },
});

/** `status` goes on from that of a workload which its controller has seen. */
const workload = (kind: string, name: string, spec: object, status: object = {}): KubeJson => ({
  ...withSpec(deployment(name, { ...CART, part: name }), spec),
  kind,
  status: { observedGeneration: 1, ...status },
});

const deployed = (name: string, replicas: number, status?: object): KubeJson =>
  workload('Deployment', name, { replicas }, status);

const WAITING = deployed('web', 3);

async function lint(stored: KubeJson[], ...args: string[]) {
  const cluster = await startFakeCluster([namespace('shop'), ...stored]);
  const source = ['--kubeconfig', cluster.kubeconfig, '-n', 'shop'];
  const result = await runCommand(['lint', '-ojson', '--fail-on=warning', ...source, ...args]);
  const { findings } = JSON.parse(result.stdout) as { findings: PlacedDiagnostic[] };
  return { ...cluster, ...result, remarks: findings.filter(({ code }) => code === 'no-ready-pod') };
}

it('names the workload and the command that lists its Pods, without reading them', async () => {
  const { remarks, kubeconfig, code, stderr, lists } = await lint([FRONT, WAITING]);
  const flag = programWord(`--kubeconfig=${kubeconfig}`);
  const command = `kubectl get pods -n shop -l ${programWord('app=cart,part=web')} ${flag}`;
  expect(remarks).toMatchObject([
    {
      file: 'Service shop/cart',
      severity: 'information',
      message: `This Service's selector matches Deployment shop/web, but 0 of its 3 Pods are ready. List them with "${command}". Cluster: prod.`,
      related: [{ object: { kind: 'Deployment', name: 'web' } }],
    },
  ]);
  expect(code).toBe(0);
  expect(stderr).toMatch(/1 remark\. 2 of 2 selectors match\n$/);
  expect(lists).not.toContain('shop/pods');
});

it('gives kubectl the context that was named', async () => {
  const { remarks } = await lint([FRONT, WAITING], '--context=prod');
  expect(remarks[0]?.message).toContain(' --context=prod".');
});

it('gives kubectl no context for the current one', async () => {
  const { remarks } = await lint([FRONT, WAITING], '--context=.');
  expect(remarks[0]?.message).not.toContain('--context');
});

it('links a workload once, also if its Pods were read', async () => {
  const pending = pod('web-1', { ...CART, part: 'web' }, 'Deployment/web');
  const { remarks, lists } = await lint([FRONT, WAITING, pending, service('x', { job: 'y' })]);
  expect(lists).toContain('shop/pods');
  expect(remarks).toMatchObject([{ related: [{ object: { name: 'web' } }] }]);
});

it.each([
  [
    'StatefulSet shop/db, but its only Pod is not ready',
    [workload('StatefulSet', 'db', { replicas: 1 })],
  ],
  [
    'DaemonSet shop/agent, but 0 of its 2 Pods',
    [workload('DaemonSet', 'agent', {}, { desiredNumberScheduled: 2, numberReady: 0 })],
  ],
  ['Deployment shop/web, but 0 of its 3 Pods', [deployed('old', 0), WAITING]],
  ['Deployment shop/web, but 0 of its 3 Pods', [{ ...deployed('new', 1), status: {} }, WAITING]],
])('says that the selector matches %s', async (text, workloads) => {
  const { remarks } = await lint([FRONT, ...workloads]);
  expect(remarks.map(({ message }) => message)).toEqual([expect.stringContaining(text)]);
});

it.each([
  ['one Pod is ready', [FRONT, deployed('web', 3, { readyReplicas: 1 })]],
  ['another workload has a ready Pod', [FRONT, WAITING, deployed('x', 1, { readyReplicas: 1 })]],
  [
    "a DaemonSet's Pod is ready",
    [FRONT, workload('DaemonSet', 'agent', {}, { desiredNumberScheduled: 2, numberReady: 1 })],
  ],
  ['the workload is scaled to zero', [FRONT, deployed('web', 0)]],
  ['a DaemonSet has no Node', [FRONT, workload('DaemonSet', 'agent', {})]],
  ['no controller has written a status', [FRONT, { ...WAITING, status: {} }]],
  [
    'the workload is of another kind',
    [
      FRONT,
      {
        ...workload('ReplicationController', 'web', { replicas: 3, selector: CART }),
        apiVersion: 'v1',
      },
    ],
  ],
  [
    'the Service takes unready Pods',
    [withSpec(FRONT, { publishNotReadyAddresses: true }), WAITING],
  ],
  ['the Service is an ExternalName', [withSpec(FRONT, { type: 'ExternalName' }), WAITING]],
  ['the Service has no selector', [withSpec(FRONT, { selector: undefined }), WAITING]],
])('is silent if %s', async (_, stored) => {
  expect((await lint(stored)).remarks).toEqual([]);
});

it("is silent for the Service's file", async () => {
  const file = join(tempFolder({ 'cart.yaml': stringify(FRONT) }), 'cart.yaml');
  expect((await lint([FRONT, WAITING], file)).remarks).toEqual([]);
});

it('is silent for a backup, whose status is old', async () => {
  const stored = {
    'namespaces/shop': namespace('shop'),
    'services/specs/shop/cart': FRONT,
    'deployments/shop/web': WAITING,
  };
  const key = Object.entries(stored).map(([path, object], i) =>
    writeElement({ key: `/registry/${path}`, value: JSON.stringify(object), revision: 2 + i }),
  );
  const backup = temporaryFile(boltFile({ key, meta: [] }));
  const { stderr } = await runCommand(['lint', '--snapshot', backup, '-A']);
  expect(stderr).toContain('0 errors, 0 warnings. 2 of 2 selectors match');
});
