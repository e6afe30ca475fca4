/** `lint` with an account that may read little, or a server that fails in part. */
import { expect, it } from 'vitest';
import { stringify } from 'yaml';
import { CLUSTER_LIMITS } from '#selectors/checks/cluster/clusterReader';
import {
  applied,
  deployment,
  namespace,
  object,
  service,
  startFakeCluster,
  type Override,
} from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

it('fails if it may list Namespaces, but nothing in them', async () => {
  const failures = { services: 403, deployments: 403 };
  const { kubeconfig } = await startFakeCluster([namespace('shop')], failures);
  const { code, stderr } = await runCommand(['lint', '--kubeconfig', kubeconfig, '-n', 'shop']);
  expect(code).toBe(1);
  expect(stderr).toContain('nothing could be read from prod');
  expect(stderr).not.toContain('0 errors');
});

const cart = applied(deployment('cart', { app: 'cart' }, { tier: 'web' }));
const monitor = object('monitoring.coreos.com/v1 PodMonitor', 'cart', {
  selector: { matchLabels: { app: 'cart' } },
});
const STORED = [
  namespace('shop'),
  cart,
  monitor,
  service('cart', { app: 'catr' }),
  object('example.com/v1 Gadget', 'unrelated', {}),
  object('networking.istio.io/v1 WorkloadEntry', 'vm', { labels: { app: 'ledger' } }),
];

async function lint(override: Override, args = ['-n', 'shop']) {
  const { kubeconfig } = await startFakeCluster(STORED, {}, override);
  const { code, stdout, stderr } = await runCommand(['lint', '--kubeconfig', kubeconfig, ...args]);
  return { code, output: stdout + stderr };
}

const failing =
  (pathEnd: string, code: number): Override =>
  ({ pathname }) =>
    pathname.endsWith(pathEnd) ? [code, { kind: 'Status', code }] : undefined;

const page = (items: object[], token: string): [number, object] => [
  200,
  { kind: 'DeploymentList', apiVersion: 'apps/v1', metadata: { continue: token }, items },
];

const NO_DEPLOYMENTS = 'in shop, since the server failed to list them: deployments.apps';

it('names the kinds of a group whose discovery fails, and checks the rest', async () => {
  const { output } = await lint(failing('/monitoring.coreos.com/v1', 503));
  expect(output).toContain('the server failed to list them: podmonitors.monitoring.coreos.com');
  expect(output).toContain('selects-no-pod');
});

it('ignores a failing group that has no kind to check', async () => {
  const { output } = await lint(failing('/example.com/v1', 503));
  expect(output).toContain('selects-no-pod');
  expect(output).not.toContain('Not checked');
});

it('still warns about a Service if it may not list WorkloadEntries', async () => {
  const { output } = await lint(failing('/workloadentries', 403));
  expect(output).toContain('you may not list them: workloadentries');
  expect(output).toContain('selects-no-pod');
});

it.each([
  [CLUSTER_LIMITS.restarts, '', 'selects-no-pod'],
  [CLUSTER_LIMITS.restarts, 'offered', 'selects-no-pod'],
  [Infinity, '', NO_DEPLOYMENTS],
])('drops the pages of a list that expires %d times (token "%s")', async (times, token, text) => {
  let expired = 0;
  const { output } = await lint(({ pathname, searchParams }) => {
    if (!pathname.endsWith('/deployments') || expired === times) return undefined;
    if (!searchParams.has('continue')) return page([deployment('deleted', { app: 'catr' })], 'old');
    expired++;
    return [410, { kind: 'Status', code: 410, reason: 'Expired', metadata: { continue: token } }];
  });
  expect(output).toContain(text);
  expect(expired).toBe(Math.min(times, CLUSTER_LIMITS.restarts + 1));
});

it.each([
  [CLUSTER_LIMITS.emptyPages, 'selects-no-pod'],
  [Infinity, NO_DEPLOYMENTS],
])('ends a list that starts with %d empty pages', async (empty, text) => {
  let pages = 0;
  const { output } = await lint(({ pathname }) => {
    if (!pathname.endsWith('/deployments')) return undefined;
    return ++pages > empty ? page([cart], '') : page([], `page-${pages}`);
  });
  expect(output).toContain(text);
  expect(pages).toBe(CLUSTER_LIMITS.emptyPages + 1);
});

it('fails on a list whose tokens form a ring', async () => {
  let pages = 0;
  const { output } = await lint(({ pathname }) =>
    pathname.endsWith('/deployments') ? page([cart], `page-${++pages % 2}`) : undefined,
  );
  expect(output).toContain('the same continue token');
  expect(pages).toBe(3);
});

it.each([
  ['/pods', 503, 1],
  ['/services', 500, 1],
  ['/pods', 403, 0],
  ['/podmonitors', 500, 0],
  ['/podmonitors', 503, 0],
  ['/podmonitors', 502, 1],
])('if %s answers %d, exits with %d', async (path, status, exitCode) => {
  const { code, output } = await lint(failing(path, status));
  expect(code, output).toBe(exitCode);
  expect(output).toContain(exitCode === 0 ? 'Not checked' : `${path} in context prod: ${status}`);
});

const fileWith = (...objects: object[]): string =>
  tempFolder({ 'all.yaml': objects.map((each) => stringify(each)).join('---\n') });

it.each([
  ['/deployments', 403, 'Deployment', 'deployments.apps, since you may not list them'],
  ['/services', 404, 'Service', 'services, since the server failed to list them'],
  ['/monitoring.coreos.com/v1', 503, 'PodMonitor', 'podmonitors.monitoring.coreos.com'],
])('warns on the object of a file if %s answers %d', async (path, status, kind, text) => {
  const file = fileWith(cart, service('cart', { app: 'cart' }), monitor);
  const { output } = await lint(failing(path, status), [file]);
  expect(output).toContain(`This ${kind} was not compared with the stored ${text}`);
  expect(output).toContain('0 errors, 1 warning');
});

it('marks the selector of a PodMonitor that was not compared', async () => {
  const line = stringify(monitor).split('\n').indexOf('  selector:') + 1;
  const { output } = await lint(failing('/podmonitors', 403), [fileWith(monitor)]);
  expect(output).toMatch(new RegExp(`all\\.yaml:${line}:3.*This PodMonitor was not compared`));
});

it.each(['shop', 'not-yet-created'])(
  'does not warn on a policy in %s if only other namespaces are forbidden',
  async (name) => {
    const type = 'networking.k8s.io/v1 NetworkPolicy';
    const policy = object(type, 'deny', { podSelector: {} }, { namespace: name });
    const relabelled = deployment('cart', { app: 'cart' }, { tier: 'front' });
    const { output } = await lint(failing('/v1/networkpolicies', 403), [
      fileWith(relabelled, policy),
    ]);
    expect(output).toContain('networkpolicies.networking.k8s.io (cluster-wide)');
    expect(output).toContain('0 errors, 0 warnings');
  },
);

/** Lints as a user who may list only in `shop`. `elsewhere` answers some lists of other namespaces. */
function lintAsTenant(args: string[], elsewhere: Override = () => undefined) {
  const override: Override = (url, ...rest) => {
    const isRefused = /\/namespaces($|\/(?!shop\/))/.test(url.pathname);
    if (!isRefused) return undefined;
    return elsewhere(url, ...rest) ?? [403, { kind: 'Status', code: 403 }];
  };
  return lint(override, args);
}

const REFUSED = "every list there got 403 Forbidden: check the namespace's name and your role";

it('says in one sentence that every list in a misspelled namespace was refused', async () => {
  const { code, output } = await lintAsTenant(['-n', 'shpo']);
  expect(code).toBe(1);
  expect(output.trim().split('\n')).toEqual([
    expect.stringContaining(`nothing could be read in namespace shpo of prod, since ${REFUSED}`),
  ]);
});

it.each<[string, Override]>([
  ['succeeds', ({ pathname }) => (pathname.endsWith('/jobs') ? page([], '') : undefined)],
  ['fails in another way', failing('/jobs', 404)],
])('names the refused resources if one list there %s', async (_, elsewhere) => {
  const { output } = await lintAsTenant(['-n', 'shpo'], elsewhere);
  expect(output).toContain('Not checked in shpo, since you may not list them: cronjobs.batch');
  expect(output).not.toContain(REFUSED);
});

it("names first the namespace of a policy's peer, if every list there was refused", async () => {
  const peer = {
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'egde' } },
    podSelector: { matchLabels: { app: 'proxy' } },
  };
  const spec = { podSelector: {}, ingress: [{ from: [peer] }] };
  const policy = object('networking.k8s.io/v1 NetworkPolicy', 'cart', spec);
  const { output } = await lintAsTenant([tempFolder({ 'policy.yaml': stringify(policy) })]);
  expect(output.split('\n').filter((line) => /^Not checked|were not read$/.test(line))).toEqual([
    `Not checked in egde, since ${REFUSED}`,
    'Not checked, since you may not list them: namespaces (cluster-wide)',
    '2 selectors match nothing that was read, but might match objects that were not read',
  ]);
});
