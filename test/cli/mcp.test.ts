import { mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { shopSnapshot } from '#test/backups/shopSnapshot';
import { notReadOnly } from '#test/etcd/readOnly';
import { cli } from '#test/processes/cli';
import { connectMcp, type McpSession } from '#test/processes/mcpClient';
import { tempFolder } from '#test/tempFolder';

interface Schema {
  readonly properties?: Record<string, Schema>;
  readonly items?: Schema;
}

const folder = realpathSync(tempFolder());
const workspace = join(folder, 'workspace');
const BAD_POD = 'apiVersion: v1\nkind: Pod\nmetadata: {name: a, labels: {tier: 1}}\n';
const EVENT = JSON.stringify({
  auditID: 'a',
  verb: 'list',
  requestURI: '/api/v1/pods',
  userAgent: 'scanner/1',
});
mkdirSync(join(workspace, 'logs'), { recursive: true });
for (const place of [folder, workspace]) {
  writeFileSync(join(place, 'pod.yaml'), BAD_POD);
  writeFileSync(join(place, 'audit.log'), EVENT);
}
symlinkSync(join(folder, 'pod.yaml'), join(workspace, 'link.yaml'));
symlinkSync(join(folder, 'audit.log'), join(workspace, 'logs', 'link.log'));

describe('the tools on the demo', () => {
  let mcp: McpSession;
  beforeAll(async () => {
    mcp = await connectMcp(['demo', '--pods=2000', '--', 'mcp'], { roots: [workspace] });
  });
  afterAll(() => mcp.client.close());

  it('are seven, read only, and say what they cost', async () => {
    const { tools } = await mcp.client.listTools();
    expect(tools.map(({ name }) => name).join(' ')).toBe(
      'overview audit usage explain run_list decode_token lint',
    );
    for (const { annotations, description } of tools) {
      expect(annotations?.readOnlyHint).toBe(true);
      expect(description).toMatch(/^Use it .* Cost: /);
    }
  });

  it('have schemas with only the plainest keywords', async () => {
    const keywords = (schema: Schema): string[] => [
      ...Object.keys(schema),
      ...Object.values(schema.properties ?? {}).flatMap(keywords),
      ...(schema.items ? keywords(schema.items) : []),
    ];
    const { tools } = await mcp.client.listTools();
    const used = new Set(tools.flatMap(({ inputSchema }) => keywords(inputSchema as Schema)));
    expect([...used].sort().join(' ')).toBe(
      'description items maximum minimum properties required type',
    );
  });

  it('count all requests of a log, and give the reason and episodes of a finding', async () => {
    const writes = Array.from({ length: 200 }, (_, i) => ({
      auditID: `w${i}`,
      stage: 'ResponseComplete',
      verb: 'create',
      requestURI: '/api/v1/namespaces/shop/configmaps',
      userAgent: 'writer/1',
      requestReceivedTimestamp: new Date(Date.UTC(2026, 0, 1) + 300 * i).toISOString(),
      stageTimestamp: new Date(Date.UTC(2026, 0, 1) + 300 * i + 5).toISOString(),
      responseStatus: { code: 500, message: 'etcdserver: mvcc: database space exceeded' },
    }));
    const log = writes.map((each) => JSON.stringify(each)).join('\n');
    writeFileSync(join(workspace, 'writes.log'), log);
    expect((await mcp.call('audit', { files: ['writes.log'] })).json).toMatchObject({
      requests: 200,
      episodes: [
        {
          kind: 'incident',
          cause: expect.stringContaining('etcd is full') as string,
          findings: [0],
        },
      ],
      findings: [
        {
          reason: 'etcd-full',
          episodes: [{ since: expect.stringMatching(/^2026-01-01/) as string }],
        },
      ],
    });
  });

  it("give more of a log's timeline than of its findings, the worst entry first", async () => {
    const start = Date.UTC(2026, 0, 1);
    const request = (ms: number, webhook?: number) => ({
      auditID: `${ms} ${webhook}`,
      stage: 'ResponseComplete',
      verb: 'create',
      requestURI: '/api/v1/namespaces/shop/configmaps',
      userAgent: 'writer/1',
      requestReceivedTimestamp: new Date(start + ms).toISOString(),
      stageTimestamp: new Date(start + ms + 5).toISOString(),
      responseStatus:
        webhook === undefined
          ? { code: 201 }
          : {
              code: 500,
              message: `Internal error occurred: failed calling webhook "hook-${webhook}.example.com": connection refused`,
            },
    });
    // Every ten minutes another webhook fails, each for longer than the one before.
    const events = Array.from({ length: 7 * 600 }, (_, second) => {
      const webhook = Math.floor(second / 600);
      const since = (second % 600) - 300;
      return request(1000 * second, since >= 0 && since < 60 + 20 * webhook ? webhook : undefined);
    });
    writeFileSync(
      join(workspace, 'hooks.log'),
      events.map((each) => JSON.stringify(each)).join('\n'),
    );
    const { json, text } = await mcp.call('audit', { files: ['hooks.log'] });
    expect(json).toMatchObject({
      findingsLeftOut: expect.any(Number) as number,
      episodes: [6, 5, 4, 3, 2, 1, 0].map((webhook) => ({
        cause: expect.stringContaining(`hook-${webhook}`) as string,
      })),
    });
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(16_000);
    const cut = await mcp.call('audit', { files: ['hooks.log'], rows: 2 });
    expect(cut.json).toMatchObject({ episodesLeftOut: 5 });
  });

  it.each([
    ['overview', {}, /"title":"route-operator keeps rewriting[^}]*"basis":"measured"/],
    ['usage', {}, /^\{"findings":\[\{"title":"route-operator keeps rewriting/],
    ['usage', {}, /"mostRewritten":\[\{"key":"[^"]+",[^}]*"writes":\d+/],
    ['audit', {}, /"findings":\[\{[^}]*"severity":"error","title":"inventory lists all Pods/],
    ['explain', { query: 'kubectl get events -A' }, /keys from etcd.*a sample|Based on/],
    ['explain', { query: 'etcdserver: mvcc: database space exceeded' }, /etcd is full/],
    ['explain', { query: '410 Gone' }, /From an API server, 410 Gone/],
    ['lint', { paths: ['pod.yaml'] }, /"code":"not-a-string"/],
  ])('%s answers in at most 16 kB', async (name, input, answer) => {
    const { text, isError } = await mcp.call(name, input);
    expect([isError, text]).toEqual([false, expect.stringMatching(answer)]);
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(16_000);
  });

  it('lint the bases of an overlay only within the roots', async () => {
    const [inner, outer] = [join(workspace, 'base'), join(folder, 'base')];
    for (const base of [inner, outer]) {
      mkdirSync(base);
      writeFileSync(join(base, 'kustomization.yaml'), 'resources: [pod.yaml]');
      writeFileSync(join(base, 'pod.yaml'), BAD_POD);
    }
    mkdirSync(join(workspace, 'prod'));
    writeFileSync(join(workspace, 'prod/kustomization.yaml'), 'resources: [../base, ../../base]');
    const { json } = await mcp.call('lint', { paths: ['prod'] });
    expect(json).toMatchObject({ files: 3, findings: [{ file: join(inner, 'pod.yaml') }] });
  });

  it('list one page by name, give more rows on request, and go on with its token', async () => {
    const first = (await mcp.call('run_list', { resource: 'secrets', limit: 8 })).json;
    expect(Object.keys(first).join(' ')).toBe(
      'receipt etcdBytes pageSizes names namesLeftOut namespaces namespacesLeftOut command',
    );
    expect(first).toMatchObject({ receipt: { returned: 8, requests: 1 }, namesLeftOut: 3 });
    const token = (first['receipt'] as { continue: string }).continue;
    const next = await mcp.call('run_list', {
      resource: 'secrets',
      limit: 8,
      continue: token,
      rows: 8,
    });
    expect(next.json['names']).toEqual(
      new Array(8).fill(expect.stringMatching(/^secret\/[\w.-]+$/)),
    );
    expect((await mcp.call('decode_token', { token })).json['revision']).toMatch(/^\d+/);
  });

  it.each([
    ['run_list', { resource: 'pods', resourceVersion: '00' }, /ignores the limit/],
    ['run_list', { resource: '--show-secrets' }, /resource/],
    ['run_list', { resource: 'pods.yaml' }, /name of a resource/],
    ['run_list', { resource: 'pods', resourceVersion: 'x' }, /whole number/],
    ['run_list', { resource: 'pods', labelSelector: 'a in (' }, /unable to parse/],
    ['usage', { exact: true }, /reads up to [\d.]+ MB.*"command":"etcd-list demo -- usage --exact/],
    ['overview', { context: 'prod' }, /context/],
    ['explain', { query: '###\rlist pods\r'.repeat(30) }, /over 25 queries/],
    ['explain', { query: 'link.yaml' }, /leads out of the folders/],
    ['explain', { query: '../audit.log' }, /leads out of the folders/],
  ])('%s refuses %j', async (name, input, why) => {
    expect(await mcp.call(name, input)).toMatchObject({
      isError: true,
      text: expect.stringMatching(why) as string,
    });
  });

  it('explain a file below the roots, a manifest and a token', async () => {
    const explain = async (query: string) => (await mcp.call('explain', { query })).text;
    const token = Buffer.from('{"v":"meta.k8s.io/v1","rv":77,"start":"a"}').toString('base64url');
    const secret = 'apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData: {a: hunter2}\n';
    writeFileSync(join(workspace, 'secret.txt'), secret);
    writeFileSync(join(workspace, 'values.yaml'), 'password: hunter2\n');
    expect(await explain('audit.log')).toContain('LIST pods');
    expect(await explain('pod.yaml')).toMatch(/"findings":\[\{.*etcd-list lint/);
    expect(await explain(BAD_POD)).toMatch(/"findings":\[\{.*etcd-list lint/);
    expect(await explain(token)).toContain('"revision":"77');
    expect((await explain('secret.txt')) + (await explain('values.yaml'))).not.toContain('hunter2');
  });

  it.each(['### Database\nDB=hunter2\n', 'hunter2.is.secret\n'])(
    'quote no line of a file with %j',
    async (content) => {
      writeFileSync(join(workspace, 'app.prod.txt'), content);
      const { text } = await mcp.call('explain', { query: 'app.prod.txt' });
      expect(text).toContain('does not know this text');
      expect(text).not.toContain('hunter2');
    },
  );

  it('take no cluster from a pasted command', async () => {
    const query = `kubectl --context prod --kubeconfig ${join(folder, 'missing')} get pods -A`;
    const { text, isError } = await mcp.call('explain', { query });
    expect([isError, text]).toEqual([
      false,
      expect.stringMatching(/2,000 Pods.*ignoring --context prod/),
    ]);
  });

  it.each([
    ['lint', { paths: ['../pod.yaml'] }],
    ['lint', { paths: [join(folder, 'pod.yaml')] }],
    ['lint', { paths: ['link.yaml'] }],
    ['lint', { paths: ['../*.yaml'] }],
    ['audit', { files: ['logs'] }],
    ['audit', { files: ['-'] }],
  ])('%s reads nothing outside the roots: %j', async (name, input) => {
    expect((await mcp.call(name, input)).json['error']).toContain('leads out of the folders');
  });
});

it('works on files of the working folder without a connection, and says how to get one', async () => {
  const mcp = await connectMcp(['mcp'], { cwd: workspace });
  onTestFinished(() => mcp.client.close());
  expect((await mcp.call('audit', { files: ['audit.log'] })).json).toMatchObject({ requests: 1 });
  expect((await mcp.call('audit', { files: ['../audit.log'] })).isError).toBe(true);
  expect((await mcp.call('explain', { query: 'GET /api/v1/pods' })).text).toContain('watch cache');
  for (const name of ['overview', 'usage']) {
    expect((await mcp.call(name, {})).json['error']).toContain('no cluster is connected');
  }
});

it('starts without a cluster if the kubeconfig has no current context', async () => {
  writeFileSync(join(folder, 'empty'), '{}');
  const mcp = await connectMcp(['mcp', `--kubeconfig=${join(folder, 'empty')}`]);
  onTestFinished(() => mcp.client.close());
  expect((await mcp.call('usage', {})).json['error']).toContain('no cluster is connected');
});

it('warns once that there is no kubeconfig', async () => {
  const env = { PATH: folder, KUBECONFIG: join(folder, 'missing') };
  const { code, stderr } = await cli.run(['mcp', '--context=.'], { env, input: '' });
  expect(code).toBe(0);
  expect(stderr).toMatch(/^warning: .*found no kubeconfig.*--kubeconfig.*\n$/);
});

it('keeps the smaller byte budget of the user', async () => {
  const mcp = await connectMcp(['demo', '--pods=500', '--', 'mcp', '--byte-budget=500kB']);
  onTestFinished(() => mcp.client.close());
  const { json } = await mcp.call('run_list', { resource: 'pods', limit: 500 });
  expect((json['receipt'] as { requests: number }).requests).toBeGreaterThan(1);
});

describe('the tools on an API server of 1.30 with 300,000 Pods', () => {
  const pods = { name: 'pods', kind: 'Pod', namespaced: true, verbs: ['get', 'list'] };
  const secrets = { ...pods, name: 'secrets', kind: 'Secret' };
  const replies: Record<string, object> = {
    '/version': { major: '1', minor: '30', gitVersion: 'v1.30.0' },
    '/api': { kind: 'APIVersions', versions: ['v1'] },
    '/apis': { kind: 'APIGroupList', groups: [] },
    '/api/v1': { kind: 'APIResourceList', groupVersion: 'v1', resources: [pods, secrets] },
    '/api/v1/namespaces': {
      kind: 'NamespaceList',
      metadata: {},
      items: [{ metadata: { name: 'a' } }],
    },
  };
  const pod = { metadata: { namespace: 'a', name: 'p', annotations: { a: 'x'.repeat(5000) } } };
  const fullPage = (limit: number, remainingItemCount: number) => ({
    apiVersion: 'v1',
    kind: 'PodList',
    metadata: { resourceVersion: '7', continue: 'x', remainingItemCount },
    items: Array.from({ length: limit }, () => pod),
  });
  const kubeconfig = join(folder, 'kubeconfig');

  async function start({ flags = [] as string[], metrics = '' } = {}) {
    const server = await startFakeApiServer(({ url = '' }, response) => {
      const { pathname, searchParams } = new URL(url, 'https://server.invalid');
      if (pathname === '/metrics' && metrics !== '') {
        response.end(metrics);
        return;
      }

      const limit = Number(searchParams.get('limit') ?? 1);
      const reply = /^\/api\/v1\/(pods|secrets|namespaces\/a\/secrets)$/.test(pathname)
        ? fullPage(limit, pathname.includes('/namespaces/') ? 250_000 : 300_000)
        : replies[pathname];
      response.writeHead(reply ? 200 : 404).end(JSON.stringify(reply ?? { kind: 'Status' }));
    });
    writeFileSync(kubeconfig, kubeconfigText({ server: server.url }));
    const mcp = await connectMcp(['mcp', `--kubeconfig=${kubeconfig}`, ...flags]);
    onTestFinished(() => mcp.client.close());
    return { server, mcp };
  }

  it('do not send a list that would read them all from etcd', async () => {
    const { server, mcp } = await start();
    const { json } = await mcp.call('run_list', { resource: 'pods', labelSelector: 'a=b' });
    expect(json['error']).toMatch(/would read about [\d.]+ GB from etcd/);
    expect(server.requests.filter(({ url }) => url?.includes('labelSelector'))).toEqual([]);
  });

  it('send a small list of Secrets, whose size is unknown, but not a large one', async () => {
    const { mcp } = await start();
    const small = await mcp.call('run_list', { resource: 'secrets', limit: 100 });
    expect(small.json['receipt']).toMatchObject({ rows: 100 });
    const large = await mcp.call('run_list', { resource: 'secrets', labelSelector: 'a=b' });
    expect(large.json['error']).toMatch(/would read about [\d.]+ GB from etcd/);
  });

  it("send a small list of a namespace's Secrets if the metrics have only their mean size", async () => {
    const metrics = `apiserver_resource_objects{group="",resource="secrets"} 300000
apiserver_resource_size_estimate_bytes{group="",resource="secrets"} 1.5e+09
`;
    const { mcp } = await start({ metrics });
    const list = { resource: 'secrets', namespace: 'a' };
    const small = await mcp.call('run_list', { ...list, limit: 100 });
    expect(small.json).toMatchObject({ receipt: { rows: 100 } });
    const large = await mcp.call('run_list', { ...list, labelSelector: 'a=b' });
    expect(large.json['error']).toMatch(/would read about [\d.]+ GB from etcd/);
  });

  it.each(['.', 'prod'])('refuse another cluster under the context %s', async (context) => {
    const { server, mcp } = await start({ flags: [`--context=${context}`] });
    writeFileSync(kubeconfig, kubeconfigText({ server: `${server.url}/other` }));
    const { json } = await mcp.call('run_list', { resource: 'pods', limit: 1 });
    expect(json['error']).toMatch(/may now be another cluster.*restart this command or MCP server/);
    expect(server.requests).toEqual([]);
  });

  it('stay with their cluster when the current context changes', async () => {
    const { server, mcp } = await start();
    const config = JSON.parse(kubeconfigText({ server: server.url })) as object;
    writeFileSync(kubeconfig, JSON.stringify({ ...config, 'current-context': 'other' }));
    const { json } = await mcp.call('run_list', { resource: 'pods', limit: 1 });
    expect(json).toMatchObject({ names: ['pod/p'] });
  });
});

describe('the tools on an etcd of 60 MB', () => {
  let etcd: DemoEtcd;
  let mcp: McpSession;
  let onCall = (): Promise<void> => Promise.resolve();
  beforeAll(async () => {
    etcd = await startDemoEtcd({ onCall: () => onCall() });
    for (let i = 100; i < 700; i++) {
      const object = {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: `c${i}`, namespace: 'a' },
        data: { a: 'x'.repeat(1e5) },
      };
      etcd.store.put(
        Buffer.from(`/registry/configmaps/a/c${i}`),
        Buffer.from(JSON.stringify(object)),
      );
    }
    mcp = await connectMcp(['mcp', `--endpoints=${etcd.endpoint}`]);
  });
  afterAll(async () => {
    await mcp.client.close();
    await etcd.stop();
  });

  it('stop a list with a rare selector, and offer its command', async () => {
    const { json } = await mcp.call('run_list', {
      resource: 'configmaps',
      labelSelector: 'a=b',
      limit: 1,
    });
    expect(json['error']).toMatch(/stopped after 25\.\d MB from etcd/);
    expect(json['command']).toMatch(/^etcd-list get configmaps .*--limit=1 --output=name$/);
  });

  it('send only reads', async () => {
    await mcp.call('overview', { seconds: 1 });
    await mcp.call('usage', {});
    await mcp.call('explain', { query: 'GET /api/v1/configmaps' });
    await mcp.call('run_list', { resource: 'configmaps', limit: 1 });
    expect(etcd.calls.length).toBeGreaterThan(3);
    expect(notReadOnly(etcd.calls.map(({ method }) => method))).toEqual([]);
  });

  it('take turns, report progress, and free the turn when a call is cancelled', async () => {
    let calls = 0;
    onCall = () => {
      const isStatus = etcd.calls.at(-1)?.method.endsWith('/Status');
      return !isStatus && calls++ === 0 ? new Promise(() => undefined) : Promise.resolve();
    };
    const stop = new AbortController();
    const stuck = mcp.call(
      'run_list',
      { resource: 'configmaps', limit: 1 },
      { signal: stop.signal },
    );
    await expect.poll(() => calls).toBe(1);
    const progress: unknown[] = [];
    const waiting = mcp.call('usage', {}, { onprogress: ({ message }) => progress.push(message) });
    await mcp.call('audit', { files: ['missing'] });
    expect(calls).toBe(1);
    stop.abort();
    await expect(stuck).rejects.toThrow();
    expect((await waiting).text).toContain('configmaps');
    expect(progress).toContainEqual(expect.stringContaining('measuring'));
  });
});

it('warns of a damaged snapshot beside the answer, or beside the real error', async () => {
  const path = join(folder, 'damaged.db');
  writeFileSync(path, shopSnapshot().subarray(0, -5));
  const mcp = await connectMcp(['mcp', `--snapshot=${path}`]);
  onTestFinished(() => mcp.client.close());
  const listed = await mcp.call('run_list', { resource: 'pods', limit: 5 });
  const unknown = await mcp.call('run_list', { resource: 'widgets', limit: 5 });
  expect([listed.isError, unknown.isError]).toEqual([false, true]);
  expect(listed.text).toMatch(/"returned":[1-5]/);
  expect(unknown.json['error']).toContain('widgets');
  for (const { json } of [listed, unknown]) {
    expect(json['messages']).toContainEqual(expect.stringContaining('Objects may be missing'));
  }
});
