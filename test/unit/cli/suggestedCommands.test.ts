/** A command that we suggest works as printed, and shows a query file's text as text. */
import { expect, it } from 'vitest';
import { object, startFakeCluster, type Override } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';

const TITLE = 'e\x1b]0;title\x07';
const MAP = { ...object('v1 ConfigMap', 'a'), data: { text: TITLE } };
const TOKEN = Buffer.from('{"v":"meta.k8s.io/v1","rv":7,"start":"default/a"}').toString(
  'base64url',
);

/** The revision is compacted after each first page. */
const expiring: Override = ({ pathname, searchParams }) => {
  if (!pathname.endsWith('/configmaps')) return undefined;

  const metadata = { resourceVersion: '7', continue: TOKEN, remainingItemCount: 5 };
  if (searchParams.has('continue')) {
    return [410, { kind: 'Status', code: 410, reason: 'Expired', message: 'too old', metadata }];
  }

  return [200, { kind: 'ConfigMapList', apiVersion: 'v1', metadata, items: [MAP] }];
};

async function run(words: string, input = '') {
  const { kubeconfig } = await startFakeCluster([], {}, expiring);
  return runCommand([...words.split(' '), `--kubeconfig=${kubeconfig}`], { input });
}

it("escapes a query file's control characters in the command for the next page", async () => {
  const query = { resource: 'configmaps', limit: 1, contains: TITLE };
  const { stderr } = await run('run -', JSON.stringify(query));
  expect(stderr).toMatch(/next page.*\n {2}etcd-list get configmaps --contains .* --continue=/);
  expect(stderr).not.toContain('\x1b');
});

it.each([
  ['get configmaps -A', /to continue at the latest revision .*: etcd-list get .* --continue=/],
  ['usage configmaps --exact --yes', /compacted: run the command again\n/],
])('tells %s how to go on after a 410', async (words, advice) => {
  const { code, stderr } = await run(words);
  expect([code, stderr]).toEqual([3, expect.stringMatching(advice)]);
  expect(stderr.includes('--continue')).toBe(words.startsWith('get'));
});
