/** kubectl's command gets a namespace before we know whether its resource has one. */
import { expect, it } from 'vitest';
import { object, startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';

async function run(argv: string[], { namespaced = false, input = '' } = {}): Promise<string> {
  const resources = [{ name: 'zones', kind: 'Zone', namespaced }];
  const { kubeconfig } = await startFakeCluster(
    [object('example.com/v1 Zone', 'north', {})],
    {},
    ({ pathname }) => (pathname === '/apis/example.com/v1' ? [200, { resources }] : undefined),
  );
  const { code, stdout, stderr } = await runCommand([`--kubeconfig=${kubeconfig}`, ...argv], {
    input,
  });
  expect(code, stderr).toBe(0);
  return stdout + stderr;
}

it('is neither named nor warned of for a resource that has none', async () => {
  const explained = await run(['explain', 'kubectl get zones']);
  expect(explained).toContain('LIST zones.example.com, limit 500');
  expect(explained).not.toContain('not namespaced');
  expect(await run(['run', '-'], { input: 'kubectl get zones' })).not.toContain('not namespaced');
});

it('stays for a resource that has one', async () => {
  const explained = await run(['explain', 'kubectl get zones'], { namespaced: true });
  expect(explained).toContain('LIST zones.example.com in default');
});

it("does not hide the warning about the user's own namespace", async () => {
  expect(await run(['explain', 'kubectl get zones -n shop'])).toContain('are not namespaced');
});
