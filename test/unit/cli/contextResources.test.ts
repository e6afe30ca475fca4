/** `resources` on a context whose discovery fails in part, or whose metrics count no objects. */
import { expect, it } from 'vitest';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';

async function resources(failingPath: string) {
  const { kubeconfig } = await startFakeCluster([], {}, ({ pathname }) =>
    pathname === failingPath ? [503, { kind: 'Status', code: 503 }] : undefined,
  );
  return runCommand(['resources', `--kubeconfig=${kubeconfig}`]);
}

it('shows the other groups, and then fails, if the discovery of the core group fails', async () => {
  const { code, stdout, stderr } = await resources('/api/v1');
  expect(code).toBe(1);
  expect(stdout).toMatch(/^deployments.apps /m);
  expect(stderr).toContain('the resources of the core group are missing');
  expect(stderr).toContain('cannot read /api/v1 in context prod: 503');
});

it('names another group that fails, and shows the rest', async () => {
  const { code, stdout, stderr } = await resources('/apis/apps/v1');
  expect(code).toBe(0);
  expect(stdout).toMatch(/^pods /m);
  expect(stderr).toContain('warning: the resources of apps are missing');
});

it('names no gap if there is none', async () => {
  expect((await resources('')).stderr).not.toMatch(/warning|not shown/);
});
