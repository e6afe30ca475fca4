import { expect, it } from 'vitest';
import { startKindsCluster } from '#test/apiServer/kindsCluster';
import { askTool } from './ask';

it('reads nothing for "all", and offers the user the command for every kind', async () => {
  const { kubeconfig, requests } = await startKindsCluster([]);
  const input = { resource: 'all', namespace: 'shop', labelSelector: 'app=web', limit: 100 };
  const answer = await askTool({ tool: 'run_list', input }, [`--kubeconfig=${kubeconfig}`]);
  expect(JSON.stringify(answer)).toMatch(
    /leaves out most kinds.*etcd-list get \/registry\/ .*--namespace=shop --selector=app=web\\?"/,
  );
  expect(requests).toEqual([]);
});
