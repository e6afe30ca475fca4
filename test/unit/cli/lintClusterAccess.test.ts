/** `lint` with an account that may read little. */
import { expect, it } from 'vitest';
import { runCommand } from '../../cli/inProcess';
import { namespace, startFakeCluster } from '../../support/fakeCluster';

it('fails if it may list Namespaces, but nothing in them', async () => {
  const failures = { services: 403, deployments: 403 };
  const { kubeconfig } = await startFakeCluster([namespace('shop')], failures);
  const { code, stderr } = await runCommand(['lint', '--kubeconfig', kubeconfig, '-n', 'shop']);
  expect(code).toBe(1);
  expect(stderr).toContain('nothing could be read from prod');
  expect(stderr).not.toContain('0 errors');
});
