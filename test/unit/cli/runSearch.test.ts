import { expect, it } from 'vitest';
import { pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';

it('counts the rows that a search kept on a context, and not those that the server sent', async () => {
  const { kubeconfig } = await startFakeCluster([pod('web', {}), pod('db', {})]);
  const input = 'list pods -A --contains no-such-text\nlist pods -A --contains web\n';
  const { stderr } = await runCommand(['run', '-', `--kubeconfig=${kubeconfig}`], { input });

  // ROWS follows the bar.
  expect([...stderr.matchAll(/░ +(\d+) /g)].map(([, rows]) => rows)).toEqual(['0', '1']);
});
