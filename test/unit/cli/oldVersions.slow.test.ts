/** Commands on an etcd whose objects an older release of Kubernetes has stored. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { runCommand } from '#test/processes/inProcess';

const NO_LABEL = 'pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match';
const labels = { app: 'web' };

let etcd: DemoEtcd;

function put(path: string, type: string, spec: object): void {
  const [apiVersion, kind] = type.split(' ');
  const [name, namespace] = path.split('/').slice(1).reverse();
  const object = { apiVersion, kind, metadata: { name, namespace }, spec };
  etcd.store.put(utf8(`/registry/${path}`), utf8(JSON.stringify(object)));
}

const BETAS_OF_20 = [
  ['csidrivers', 'storage.k8s.io/v1beta1 CSIDriver'],
  ['certificatesigningrequests', 'certificates.k8s.io/v1beta1 CertificateSigningRequest'],
  [
    'mutatingwebhookconfigurations',
    'admissionregistration.k8s.io/v1beta1 MutatingWebhookConfiguration',
  ],
  [
    'validatingwebhookconfigurations',
    'admissionregistration.k8s.io/v1beta1 ValidatingWebhookConfiguration',
  ],
] as const;

beforeAll(async () => {
  etcd = await startDemoEtcd();
  put('namespaces/old', 'v1 Namespace', {});
  const template = { metadata: { labels } };
  put('deployments/old/web', 'apps/v1 Deployment', { selector: { matchLabels: labels }, template });
  const budget = 'policy/v1beta1 PodDisruptionBudget';
  put('poddisruptionbudgets/old/none', budget, { selector: {} });
  const matchExpressions = [{ key: NO_LABEL, operator: 'DoesNotExist' }];
  put('poddisruptionbudgets/old/all', budget, { selector: { matchExpressions } });
  const scaler = 'autoscaling/v1 HorizontalPodAutoscaler';
  put('horizontalpodautoscalers/old/web', scaler, { targetCPUUtilizationPercentage: 55 });
  put('ingress/old/web', 'extensions/v1beta1 Ingress', { backend: { serviceName: 'web' } });
  put('resourceclaims/old/gpu', 'resource.k8s.io/v1alpha3 ResourceClaim', {});
  for (const [plural, type] of BETAS_OF_20) put(`${plural}/old`, type, {});
  put('devicetaintrules/old', 'resource.k8s.io/v1alpha3 DeviceTaintRule', {});
  put('cronjobs/old/sweep', 'batch/v1beta1 CronJob', {});
  put('cronjobs/new/sweep', 'batch/v1 CronJob', {});
  put('leases/old/leader', 'coordination.k8s.io/v1beta1 Lease', {});
  put('events/old/web', 'v1 Event', {});
});

afterAll(() => etcd.stop());

const run = (line: string) => runCommand([...line.split(' '), `--endpoints=${etcd.endpoint}`]);

it.each([
  ['hpa', 'autoscaling/v2', 'stored as autoscaling/v1, not as autoscaling/v2.'],
  ['hpa.v1.autoscaling', 'autoscaling/v1', undefined],
  [
    'ingresses',
    'networking.k8s.io/v1',
    'stored as extensions/v1beta1, not as networking.k8s.io/v1.',
  ],
  ['cronjobs.v1beta1.batch', 'batch/v1beta1', undefined],
  [
    'leases',
    'coordination.k8s.io/v1',
    'stored as coordination.k8s.io/v1beta1, not as coordination.k8s.io/v1.',
  ],
  ['/registry/horizontalpodautoscalers/', 'autoscaling/v1', undefined],
  ['events.v1.events.k8s.io', 'events.k8s.io/v1', undefined],
  [
    'resourceclaims.v1.resource.k8s.io',
    'resource.k8s.io/v1alpha3',
    'stored version resource.k8s.io/v1alpha3: only an API server converts it to resource.k8s.io/v1',
  ],
])('get %s prints %s', async (word, apiVersion, note) => {
  const { stdout, stderr } = await run(`get ${word} -n old -o ndjson`);
  expect(JSON.parse(stdout)).toMatchObject({ apiVersion });
  expect(/stored (?:as|version) .*/.exec(stderr)?.[0]).toBe(note);
});

it.each([
  ['hpa web -n old', 'autoscaling/v2'],
  ['hpa.v1.autoscaling web -n old', 'autoscaling/v1'],
  ['cronjobs -n old', 'batch/v1'],
  ['cronjobs.v1beta1.batch -n old', 'batch/v1beta1'],
])('recover %s prints %s', async (words, apiVersion) => {
  const { stdout, stderr } = await run(`recover ${words}`);
  expect(stdout).toContain(`apiVersion: ${apiVersion}\n`);
  expect(stderr).not.toContain('stored version');
});

it.each(['get -o yaml', 'recover'])(
  '%s says that it cannot print the named version',
  async (command) => {
    const { stdout, stderr } = await run(`${command} cronjobs.v1beta1.batch -n new`);
    expect(stdout).toContain('apiVersion: batch/v1\n');
    expect(stderr).toContain(
      'stored version batch/v1: only an API server converts it to batch/v1beta1',
    );
  },
);

it.each(BETAS_OF_20)('converts the %s of 1.20 to v1', async (plural, type) => {
  const { stdout } = await run(`get ${plural} -o ndjson`);
  expect(JSON.parse(stdout)).toMatchObject({ apiVersion: type.replace(/beta1 .*/, '') });
});

it('converts the alpha DeviceTaintRule, which differs only in its name', async () => {
  const { stdout } = await run('get devicetaintrules.v1.resource.k8s.io -o ndjson');
  expect(JSON.parse(stdout)).toMatchObject({ apiVersion: 'resource.k8s.io/v1' });
});

it('fills the columns of an old autoscaler', async () => {
  expect((await run('get hpa -n old -o wide')).stdout).toContain('cpu: <unknown>/55%');
});

it('keeps the stored version in the history', async () => {
  const scaler = 'autoscaling/v1 HorizontalPodAutoscaler';
  for (const percent of [10, 20]) {
    put('horizontalpodautoscalers/past/web', scaler, { targetCPUUtilizationPercentage: percent });
  }
  const { stdout } = await run('history hpa web -n past');
  expect(stdout).toContain('targetCPUUtilizationPercentage');
});

it('checks the empty selector of an old budget as one that matches no Pod', async () => {
  const { stdout, stderr } = await run('lint -n old --verbose');
  expect(stdout + stderr).toContain('PodDisruptionBudget old/none: nothing here matches');
  expect(stdout + stderr).not.toContain('old/all: nothing here matches');
  expect(stdout + stderr).not.toContain('overlapping-budgets');
});
