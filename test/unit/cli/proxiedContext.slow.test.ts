/** Lists through a proxy that refuses metadata, adds warnings, or sends odd tokens. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import type { McpPlan } from '#cli/args/plan';
import { ToolCall } from '#cli/mcp/toolCall';
import { systemClock } from '#common/time/clock';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { runCommand } from '#test/processes/inProcess';
import { listOnAnySource, useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from './support';

interface Proxy {
  /** The status of a list of Pods, by its form and page. */
  readonly status?: (form: string, isLater: boolean) => number;
  readonly token?: string;
}

/** Serves two pages of one Pod, each with the same warning. All else is empty. */
async function startProxy({ status = () => 200, token = 'next' }: Proxy = {}) {
  const asked: string[] = [];
  const { url } = await startFakeApiServer(({ url: path = '', headers }, response) => {
    if (!/\/(?:pods|namespaces)\?/.test(path)) return void response.end('{"groups":[]}');
    const form = headers.accept?.includes('as=Partial') === true ? 'metadata' : 'whole';
    const isLater = path.includes('continue=');
    const items = [{ metadata: { name: isLater ? 'b' : 'a', namespace: 'shop' } }];
    const metadata = { continue: isLater ? '' : token };
    asked.push(form);
    response.writeHead(status(form, isLater), { Warning: '299 - "v1 Pod is old"' });
    response.end(JSON.stringify({ apiVersion: 'v1', kind: 'PodList', metadata, items }));
  });
  const folder = tempFolder();
  const kubeconfig = join(folder, 'config');
  writeFileSync(kubeconfig, kubeconfigText({ server: url }));
  const run = (line: string) => runCommand([...line.split(' '), `--kubeconfig=${kubeconfig}`]);
  return { kubeconfig, asked, run };
}

describe('a proxy that refuses metadata', () => {
  const strict = (form: string): number => (form === 'metadata' ? 400 : 200);

  it('is asked for whole objects from then on', async () => {
    const { run, asked } = await startProxy({ status: strict });
    expect(await run('get pods -o name')).toMatchObject({ code: 0, stdout: 'pod/a\npod/b\n' });
    expect(asked).toEqual(['metadata', 'whole', 'whole']);
  });

  it.each<[string, string, NonNullable<Proxy['status']>, string[]]>([
    ['more than once', 'get pods -o name', () => 400, ['metadata', 'whole']],
    ['after another error', 'get pods -o name', () => 500, ['metadata']],
    ['if it refuses whole objects', 'get pods -o json', () => 400, ['whole']],
    ['for our own reads', 'lint -n shop', strict, ['metadata']],
  ])('is not asked again %s', async (_, line, status, forms) => {
    const { run, asked } = await startProxy({ status });
    expect((await run(line)).code).not.toBe(0);
    expect(asked).toEqual(forms);
  });
});

describe("a warning of the server's", () => {
  const server = useServer();

  it('is printed once', async () => {
    const { stderr } = await (await startProxy()).run('get pods');
    expect(stderr.match(/.*is old.*/g)).toEqual(['warning: the API server says: v1 Pod is old']);
  });

  it('reaches an assistant once, although its tool runs two commands', async () => {
    const { kubeconfig } = await startProxy();
    const call = new ToolCall({
      plan: { isDemo: false } as McpPlan,
      context: keptContext({ clock: systemClock }).context,
      runApp: (argv, context) => runApp(argv, context, '0'),
      signal: new AbortController().signal,
      onProgress: () => undefined,
      findRoots: () => Promise.resolve([]),
    });
    const argv = ['get', 'pods', `--kubeconfig=${kubeconfig}`];
    await call.run(argv);
    await call.run(argv);
    expect(JSON.stringify(call.footer()).match(/is old/g)).toHaveLength(1);
  });

  it('reaches the panel once', async () => {
    const { kubeconfig } = await startProxy();
    const client = await server.start();
    await client.request('etcdList/connectContext', { context: 'prod', kubeconfig });
    await listOnAnySource(client, { resource: 'pods', limit: '1' }, { follow: true });
    const notices = client.events.flatMap(({ body }) => (body.kind === 'notice' ? body.text : []));
    expect(notices).toEqual(['Warning: the API server says: v1 Pod is old']);
  });
});

it.each(['text', 'json'])('escapes the controls of a token with --receipt=%s', async (receipt) => {
  const { run } = await startProxy({ token: 'start\x1b]0;title\x07\x9b2J' });
  const { stderr } = await run(`get pods --limit=1 --receipt=${receipt}`);
  expect(stderr).toContain('start\\');
  expect(stderr).not.toMatch(/(?!\n)\p{Cc}/u);
});
