/** A command that lacks part of its input prints what it has, and says what it lacks. */
import { expect, it } from 'vitest';
import {
  deployment,
  HANG_UP,
  namespace,
  service,
  startFakeCluster,
} from '#test/apiServer/fakeCluster';
import { deadEndpoint } from '#test/network/ports';
import { runCommand } from '#test/processes/inProcess';
import { callTool } from '../../fault/sweep/command';

/** Returns the flag for a cluster that answers the paths with these endings with these statuses. */
async function failing(statuses: Record<string, number>): Promise<string> {
  const stored = [namespace('shop'), deployment('cart', { app: 'cart' })];
  const { kubeconfig } = await startFakeCluster(stored, {}, ({ pathname }) => {
    const code = Object.entries(statuses).find(([end]) => pathname.endsWith(end))?.[1];
    return code === undefined ? undefined : [code, { kind: 'Status', code }];
  });
  return `--kubeconfig=${kubeconfig}`;
}

it.each([429, 500, 504])('keeps the findings of lint if one list gets %d', async (status) => {
  const args = ['lint', '-', '-o', 'sarif', await failing({ '/services': status })];
  const input = JSON.stringify(service('cart', { app: 'catr' }));
  const { code, stdout, stderr } = await runCommand(args, { input });
  expect(JSON.parse(stdout)).toMatchObject({
    runs: [
      {
        invocations: [{ executionSuccessful: false }],
        results: [{ ruleId: 'not-checked' }, { ruleId: 'selects-no-pod' }],
      },
    ],
  });
  expect(stdout).toContain('the server failed to list them: services');
  expect(stderr).toContain(`/services in context prod: ${status}`);
  expect(code).toBe(1);
});

it.each([
  [{ '/services': HANG_UP }, true],
  [{ '/services': 500, '/networkpolicies': 500 }, true],
  [{ '/services': 429, '/networkpolicies': 429 }, false],
  [{ '/namespaces': 429 }, false],
  [{ '/services': 401 }, false],
])('lint fails after %j, with a report: %s', async (statuses, hasReport) => {
  const input = JSON.stringify(service('cart', { app: 'catr' }));
  const { code, stdout } = await runCommand(['lint', '-', await failing(statuses)], { input });
  expect([code, stdout.includes('selects-no-pod')]).toEqual([1, hasReport]);
});

it("names the server's error if lint could read nothing", async () => {
  const source = await failing({ '/services': 500, '/deployments': 500 });
  const { code, stderr } = await runCommand(['lint', '-n', 'shop', source]);
  expect([code, stderr]).toEqual([1, expect.stringContaining('in context prod: 500')]);
});

it('prints the usage of the other groups if the discovery of the core group fails', async () => {
  const source = await failing({ '/metrics': 403, '/api/v1': 503 });
  const { code, stdout, stderr } = await runCommand(['usage', '-o', 'csv', source]);
  expect(stdout).toContain('deployments.apps,1');
  expect(stderr).toMatch(/the core group are missing[^]*error: .*503/);
  expect(code).toBe(1);
});

it('gives an assistant the usage of the other groups, and the error of the core group', async () => {
  const source = await failing({ '/metrics': 403, '/api/v1': 503 });
  const { code, answer, messages } = await callTool([source], 'usage', {});
  expect([code, answer]).toEqual([0, expect.stringContaining('deployments.apps')]);
  expect(answer + messages).toMatch(/warning: .*503/);
});

it('fails explain for an etcd that is down only if a flag named it', async () => {
  const endpoint = await deadEndpoint();
  const args = ['explain', 'pods', '--dial-timeout=100ms'];
  const plain = await runCommand(args, { env: { ETCDCTL_ENDPOINTS: endpoint } });
  const named = await runCommand([...args, `--endpoints=${endpoint}`]);
  expect([plain.code, named.code]).toEqual([0, 1]);
  expect(plain.stderr).toContain('warning: etcd did not answer');
  expect(named.stderr).toContain('error: etcd did not answer');
});

it("gives an object's writes in a counted log as a lower bound", async () => {
  const input =
    'count,verb,requestURI,username,userAgent,code,target,targetWrites\n90,patch,/api/v1/namespaces/farm/configmaps/hay,cow,cow/1,200,farm/hay,40\n';
  const { stdout } = await runCommand(['audit', '-'], { input });
  expect(stdout.replace(/\s+/g, ' ')).toMatch(/at least \d+ write requests for farm\/hay/);
});
