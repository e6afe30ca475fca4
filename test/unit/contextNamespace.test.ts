/** A user who may read only the namespace of their context, on the command line and in the editor. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { CodeLens } from 'vscode-languageserver/node';
import {
  startFakeApiServer,
  type FakeApiServer,
  type Handler,
} from '#test/apiServer/fakeApiServer';
import { runCommand } from '#test/processes/inProcess';
import { listOnAnySource, useServer, type Client } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { inThisThread } from './support/inThisThread';

const pod = (name: string, app: string) => ({
  metadata: { name, namespace: 'shop', resourceVersion: '5', labels: { app } },
});
const PODS = [pod('cart-1', 'cart'), pod('web-1', 'web'), pod('web-2', 'web')];

const answer: Handler = ({ url = '' }, response) => {
  const [path] = url.split('?');
  if (path === '/version') {
    response.end(JSON.stringify({ major: '1', minor: '34', gitVersion: 'v1.34.3' }));
  } else if (path === '/api/v1/namespaces/shop/pods') {
    const name = /metadata\.name=([^,&]+)/.exec(decodeURIComponent(url))?.[1];
    const items = PODS.filter((each) => name === undefined || each.metadata.name === name);
    const metadata = { resourceVersion: '7' };
    response.end(JSON.stringify({ apiVersion: 'v1', kind: 'PodList', metadata, items }));
  } else if (path === '/api/v1/namespaces/shop/configmaps') {
    const isExpired = url.includes('resourceVersion=2&');
    const items = url.includes('menu') ? [{ metadata: { name: 'menu', namespace: 'shop' } }] : [];
    response.statusCode = isExpired ? 410 : 200;
    const expired = { kind: 'Status', code: 410, reason: 'Expired', message: 'too old' };
    const list = {
      apiVersion: 'v1',
      kind: 'ConfigMapList',
      metadata: { resourceVersion: '7' },
      items,
    };
    response.end(JSON.stringify(isExpired ? expired : list));
  } else {
    response.statusCode = 403;
    response.end(JSON.stringify({ kind: 'Status', code: 403, message: 'it is forbidden' }));
  }
};

let api: FakeApiServer;
let folder = '';
let kubeconfig = '';

beforeEach(async () => {
  api = await startFakeApiServer(answer);
  folder = tempFolder();
  kubeconfig = join(folder, 'config');
  const contexts = [
    { name: 'team', context: { cluster: 'c', namespace: 'shop' } },
    { name: 'plain', context: { cluster: 'c' } },
  ];
  const clusters = [{ name: 'c', cluster: { server: api.url } }];
  writeFileSync(kubeconfig, JSON.stringify({ 'current-context': 'team', contexts, clusters }));
});

afterEach(() => {
  vi.unstubAllEnvs();
});

describe('the command line', () => {
  const run = (line: string, input = '') =>
    runCommand(line.split(' '), { env: { KUBECONFIG: kubeconfig }, input });

  it.each([
    ['run - --context .', 'shop'],
    ['run - --context team -n web', 'web'],
    ['run - --context plain', 'default'],
    ['explain - --context team', 'shop'],
    ['explain --context . kubectl get pods', 'shop'],
    ['explain kubectl get pods --context .', 'shop'],
    ['explain kubectl --context=team get pods -n web', 'web'],
    ['explain kubectl get pods --context plain', 'default'],
  ])('%s reads the namespace %s', async (line, namespace) => {
    await run(line, 'kubectl get pods');
    const lists = api.requests.flatMap(
      ({ url = '' }) => /.*\/namespaces\/.*\/pods/.exec(url) ?? [],
    );
    expect(new Set(lists)).toEqual(new Set([`/api/v1/namespaces/${namespace}/pods`]));
  });

  it("ends only the text receipt of several queries with the server's work", async () => {
    const file = 'kubectl get pods\n### Nodes\nkubectl get nodes\nkubectl get pods --token=hunter2';
    const { stderr } = await run('run - --context team', file);
    expect(stderr).toMatch(
      / 3 +░+ +3 +0 +\d+ B +kubectl get pods\n.* failed .* Nodes\n.* not run .* kubectl get pods --token=(?!hunter2)/,
    );
    const asJson = await run('run - --context team --receipt=json', file);
    const alone = await run('run - --context team', 'kubectl get pods');
    expect(asJson.stderr + alone.stderr).not.toContain('SCANNED');
  });

  it('explains on the cluster that --kubeconfig of a kubectl command names', async () => {
    const words = ['explain', 'kubectl', 'get', 'pods', '--kubeconfig', kubeconfig];
    const { stdout } = await runCommand(words);
    expect(stdout).toMatch(/LIST pods in shop.*For Kubernetes 1\.34\.3 /s);
  });

  it('warns that explain ignores the --context of a file, and contacts no server', async () => {
    const { stdout, stderr } = await run('explain -', 'kubectl get pods --context team');
    expect(stderr).toContain('ignoring --context team');
    expect(stdout).toContain('LIST pods in default');
    expect(api.requests).toEqual([]);
  });

  it('warns that explain ignores the --kubeconfig of a file', async () => {
    const { stderr } = await run('explain -', 'kubectl get pods --kubeconfig other');
    expect(stderr).toContain('--kubeconfig has no effect in a query');
    expect(api.requests).toEqual([]);
  });

  it.each([
    ['get pods --context team', "Try the context's namespace: -n shop"],
    ['get pods --context plain', 'If you may read only some namespaces, name one'],
    ['get pods -n web --context team', 'Ask for a role'],
    ['get nodes --context team', 'Ask for a role'],
  ])('%s fails with the advice "%s"', async (line, advice) => {
    const { code, stderr } = await run(line);
    expect(code).toBe(1);
    expect(stderr).toContain(`it is forbidden. ${advice}`);
  });

  const tokenAfter = (name: string, rv = 7): string =>
    Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv, start: `${name}\0` })).toString(
      'base64url',
    );

  it.each([
    ['of a Pod', tokenAfter('web-1'), 'team', 0, /still valid on \S+\n$/],
    ['of a later resource', tokenAfter('menu'), 'team', 0, /still valid on \S+\n$/],
    ['of an unknown object', tokenAfter('other'), 'team', 0, /Only the revision was checked/],
    ['that has expired', tokenAfter('menu', 2), 'team', 3, /410 Gone/],
    ['of all namespaces', tokenAfter('web/web-1'), 'team', 1, /not allowed to list every resource/],
    [
      'if the context names no namespace',
      tokenAfter('web-1'),
      'plain',
      1,
      /not allowed to list every resource/,
    ],
  ])('checks a token %s', async (_, token, context, exitCode, text) => {
    const { code, stderr } = await run(`token check ${token} --context ${context}`);
    expect(stderr).toMatch(text);
    expect(code).toBe(exitCode);
    expect(api.requests.filter(({ url }) => url?.includes('secrets'))).toEqual([]);
  });
});

describe('the language server', () => {
  const server = useServer(inThisThread);

  async function startWith(uri: string, languageId: string, text: string): Promise<Client> {
    vi.stubEnv('KUBECONFIG', kubeconfig);
    const client = await server.start();
    const textDocument = { uri, languageId, version: 1, text };
    await client.notify('textDocument/didOpen', { textDocument });
    return client;
  }

  it("gives an open file's kubectl query the namespace of each connection", async () => {
    const uri = 'untitled:a.etcdlist';
    const client = await startWith(uri, 'etcdlist', 'kubectl get pods');
    const namespace = async () =>
      (await client.request('etcdList/queries', { uri }))?.queries[0]?.request?.query.namespace;
    expect(await namespace()).toBe('default');
    const status = await client.request('etcdList/connectContext', { context: 'team' });
    expect(status).toMatchObject({ contextNamespace: 'shop' });
    expect(await namespace()).toBe('shop');
    await client.request('etcdList/connectContext', { context: 'plain' });
    expect(await namespace()).toBe('default');
  });

  it("counts a manifest without a namespace in the context's", async () => {
    const uri = 'untitled:a.yaml';
    const text =
      'apiVersion: v1\nkind: Service\nmetadata: {name: a}\nspec:\n  selector: {app: web}';
    const client = await startWith(uri, 'yaml', text);
    await client.request('etcdList/connectContext', { context: 'team' });
    const title = async () => {
      const params = { textDocument: { uri } };
      const lenses = await client.rpc.sendRequest<CodeLens[]>('textDocument/codeLens', params);
      return lenses[0]?.command?.title;
    };
    await expect.poll(title, { timeout: 30_000 }).toContain('2 of 3 Pods in shop');
  });

  it("offers the context's namespace after a 403", async () => {
    const client = await startWith('untitled:a.etcdlist', 'etcdlist', '');
    await client.request('etcdList/connectContext', { context: 'team' });
    const { failure } = await listOnAnySource(client, { resource: 'pods', namespace: '' });
    expect(failure).toMatchObject({ status: 403, contextNamespace: 'shop' });
  });
});
