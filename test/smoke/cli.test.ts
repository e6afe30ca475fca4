/** The built command line lists the Pods of an etcd. Needs neither Go nor an etcd on the machine. */
import { expect, it } from 'vitest';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { cli, expectCalm, receiptOf } from '#test/processes/cli';

it('etcd-list get prints the matching rows and what they cost', async () => {
  const etcd = await startDemoEtcd();
  await seedCluster(etcd.store, { pods: 200 });
  const args = ['get', 'pods', '-l', 'app=nginx', '--limit=2', '-o', 'name', '--receipt=json'];
  const result = await cli.run([...args, '--endpoints', etcd.endpoint]);
  await etcd.stop();
  expectCalm(result);
  expect(result.code).toBe(0);
  expect(result.stdout).toMatch(/^(pod\/\S+\n){2}$/);
  const { requests, total } = receiptOf(result.stderr);
  expect(total).toMatchObject({ requests: requests.length, returned: 2 });
  expect(etcd.calls.filter(({ method }) => method.endsWith('/Range'))).toHaveLength(
    requests.length,
  );
});
