/** The panel's paste, `run` and `explain` say the same about what they do not use of a text. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { openQueries } from '#selectors/language/openDocument';
import { pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { startClient, useServer, type Client } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

const SHOP = '--snapshot=samples/shop.db';
const OTHER_SERVER = 'The server in this URL has no effect';
const server = useServer();
let panel: Client;
beforeAll(async () => void (panel = await startClient()));
afterAll(() => panel.stop());
afterEach(() => vi.unstubAllEnvs());

const paste = (text: string) => panel.request('etcdList/pastedRequest', { text });

async function said(words: string, input: string): Promise<string> {
  const { stdout, stderr } = await runCommand([...words.split(' '), '-'], { input });
  return stdout + stderr;
}

it.each([
  ['kubectl get pods -n shop --sort-by=.metadata.name', '--sort-by disables paging'],
  ['kubectl get pods -n shop --as=viewer', '--as has no effect'],
  ['list pods -n shop --keys-only', '--keys-only has no effect'],
  ['GET https://me:s3cret@other.test/api/v1/namespaces/shop/pods', OTHER_SERVER],
  ['GET /k8s/clusters/c-1/api/v1/namespaces/shop/pods', OTHER_SERVER],
  ['curl https://other.test/api/v1/namespaces/shop/pods', OTHER_SERVER],
])('says in a paste and in run what is left out of %s', async (text, warning) => {
  const pasted = await paste(text);
  expect(pasted).toMatchObject({ warnings: [expect.stringContaining(warning)] });
  expect(JSON.stringify(pasted)).not.toContain('s3cret');
  expect(await said(`run ${SHOP}`, text)).toContain(warning);
});

it("has a warning on --sort-by for a query file's results", () => {
  const text = 'kubectl get pods -n shop --sort-by=.metadata.name';
  const [query] = openQueries({ uri: 'a.etcdlist', text }, {}).queries();
  expect(query?.warnings).toEqual([expect.stringContaining('--sort-by disables paging')]);
});

it("warns of a URL's server in explain only if it has a source", async () => {
  const url = 'GET https://other.test/api/v1/pods';
  expect(await said(`explain ${SHOP}`, url)).toContain(OTHER_SERVER);
  expect(await said('explain', url)).not.toContain(OTHER_SERVER);
});

it('does not warn of the server that is open', async () => {
  const { kubeconfig } = await startFakeCluster([pod('web', {})]);
  const [open] = /https?:\/\/[\w.:]+/.exec(readFileSync(kubeconfig, 'utf8'))!;
  vi.stubEnv('KUBECONFIG', kubeconfig);
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod' });

  for (const [address, isOther] of [
    [open, false],
    ['', false],
    [`${open}/k8s/clusters/c-1`, true],
    ['https://other.test', true],
    ['https://[', true],
  ] as const) {
    const text = `GET ${address}/api/v1/pods`;
    const answers = [
      JSON.stringify(await client.request('etcdList/pastedRequest', { text })),
      await said(`run --kubeconfig=${kubeconfig}`, text),
      await said(`explain --kubeconfig=${kubeconfig}`, text),
    ];
    expect(
      answers.map((each) => each.includes(OTHER_SERVER)),
      text,
    ).toEqual([isOther, isOther, isOther]);
  }
});

describe('a line that switches the cluster', () => {
  const GET = 'kubectl get pods -n shop -l app=web';
  const MEASURED = /"basis": "measured"|"estimate": \{/;
  const explained = (text: string) => said(`explain ${SHOP} --output=json`, text);

  it.each([
    `kubectx staging\n${GET}`,
    `me@box:~$ kubens zoo\nActive namespace is "zoo".\nme@box:~$ ${GET}`,
    `kubectx staging\n${GET}\nError from server (Forbidden): pods is forbidden: User "me" cannot list resource "pods" in API group "" in the namespace "shop"`,
  ])('keeps the open one from being measured or listed: %j', async (text) => {
    const answer = await explained(text);
    expect(answer).toContain('line 1 changes the cluster');
    expect(answer).not.toMatch(MEASURED);
    expect(await paste(text)).toHaveProperty('problem');
  });

  it("keeps a scrape's counts from the command below it", async () => {
    const folder = tempFolder({
      'metrics.txt': 'apiserver_storage_objects{resource="pods"} 4321\n',
    });
    const explain = async (input: string): Promise<string> =>
      (await runCommand(['explain', `--metrics=${join(folder, 'metrics.txt')}`, '-'], { input }))
        .stdout;
    expect(await explain('kubectl get pods -A')).toContain('4,321');
    expect(await explain('kubectx staging\nkubectl get pods -A')).not.toContain('4,321');
  });

  it.each([`${GET}\nkubectx staging`, `# kubectx staging\n${GET}`, `kubectx -c\n${GET}`])(
    'does not affect the command in %j',
    async (text) => {
      expect(await explained(text)).toMatch(MEASURED);
      expect(await paste(text)).toHaveProperty('query');
    },
  );
});

describe('a paste', () => {
  it.each([
    'me@box:~$ kubectl get pods -n shop',
    'time kubectl get pods -n shop',
    'watch -n 2 kubectl get pods -n shop',
    'timeout 30 sudo -E env kubectl get pods -n shop',
    'time kubectl get pods -n shop',
    'kubectl get pods -n shop\nerror: the kettle is cold',
    'time k get pods -n shop',
    '```sh\n  me@box:~$ watch kubectl get pods -n shop\n```',
    'pods -n shop',
    'get pods -n shop',
  ])('fills the form from %j', async (text) => {
    expect(await paste(text)).toMatchObject({ query: { resource: 'pods', namespace: 'shop' } });
  });

  it('does not take the namespace k for the alias', async () => {
    const text = 'watch kubectl get pods -n k -l app=web';
    expect(await paste(text)).toMatchObject({ query: { namespace: 'k' } });
  });

  it.each(['get pods', 'get pods web'])('takes the resource of %s', async (text) => {
    expect(await paste(text)).toMatchObject({ query: { resource: 'pods' } });
  });

  it.each([
    ['failed to list orders', true],
    ['nodes NotReady', true],
    ['10.0.0.1', true],
    ['eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJtZSJ9.c2lnbmF0dXJl', true],
    ['kubectl get', undefined],
    ['ssh cp1 kubectl get pods', undefined],
    ['etcdctl endpoint health', undefined],
  ])('is refused, and says whether %s was other text', async (text, isOtherText) => {
    expect(await paste(text)).toEqual({ problem: expect.any(String) as string, isOtherText });
  });
});
