/** Kubernetes pages wrongly if a field selector names the namespace (rule N1), and `get` does not. */
import { afterAll, expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';
import { clusterUnderTest } from './cluster';
import { etcdList } from './etcdList';

const under = await clusterUnderTest();
afterAll(() => under?.api.close());

it.skipIf(under === undefined)("gives each row once, unless the token is the user's", async () => {
  const { cluster } = under!;
  const onEtcd = (words: string[]) => etcdList(cluster, ['get', 'pods', '-oname', ...words]);
  const onContext = (words: string[]) =>
    runCommand(['get', 'pods', '-oname', ...words, `--kubeconfig=${cluster.api.kubeconfig}`]);
  const all = (await onEtcd(['-n', 'press'])).stdout;
  const selector = ['-A', '--field-selector=metadata.namespace=press'];
  const answers: string[] = [];
  for (const get of [onEtcd, onContext]) {
    expect((await get([...selector, '--chunk-size=2'])).stdout).toBe(all);
    const first = await get([...selector, '--limit=2']);
    const [token = ''] = /--continue=[\w-]+/.exec(first.stderr) ?? [];
    expect(first.stderr).toContain(`-n press ${token}`);
    answers.push(first.stdout + (await get([...selector, token])).stdout);
  }
  expect(answers[1]).toBe(answers[0]);
  expect(answers[1]).not.toBe(all);
});
