/** Compares `mcp` with `contract.ts`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { startSavedDemo } from '#test/backups/savedDemo';
import { shopSnapshot } from '#test/backups/shopSnapshot';
import { cli } from '#test/processes/cli';
import { connectMcp, type McpSession } from '#test/processes/mcpClient';
import { line as logLine } from '../unit/diagnosis/audit/log/support';
import * as contract from './contract';
import { expectShape } from './shape';
import { copySamples, expectCards } from './support';

const dir = copySamples();

describe('mcp on an etcd', () => {
  const [token] = Object.values(contract.tokens);
  const inputs: Record<string, Record<string, unknown>> = {
    overview: { seconds: 1 },
    audit: { files: ['counted-with-totals.csv.gz'] },
    usage: {},
    explain: { query: 'kubectl get nodes' },
    run_list: { resource: 'pods', limit: 3 },
    decode_token: { token },
    lint: { paths: ['findings.etcdlist'] },
  };
  let mcp: McpSession;

  beforeAll(async () => {
    mcp = await connectMcp(['demo', '--pods=30', '--', 'mcp'], { cwd: dir });
  });

  afterAll(() => mcp.client.close());

  describe.each(Object.entries(contract.mcpTools))('%s', (name, { takes, required, answer }) => {
    it('is read-only, keeps its arguments, and requires no more of them', async () => {
      const { tools } = await mcp.client.listTools();
      const tool = tools.find((one) => one.name === name);
      const types = Object.entries({ ...takes, rows: 'integer' });
      expect(tool).toMatchObject({
        annotations: { readOnlyHint: true },
        inputSchema: {
          properties: Object.fromEntries(types.map(([key, type]) => [key, { type }])),
        },
      });
      expect(required).toEqual(expect.arrayContaining(tool?.inputSchema.required ?? []));
    });

    it('answers with one JSON object that names its command', async () => {
      const { isError, text, json } = await mcp.call(name, inputs[name] ?? {});
      expect(isError, text).toBe(false);
      expectShape(json, { command: 'string' });
      expectShape(json, answer);
      if (name === 'audit') expectCards(json['findings']);
    });
  });

  it('cuts a list at rows, and counts the rest', async () => {
    const { json } = await mcp.call('run_list', { resource: 'pods', limit: 10, rows: 4 });
    expect(json['names']).toHaveLength(4);
    expect(json['namesLeftOut']).toBe(6);
    const usage = await mcp.call('usage', { rows: 1 });
    expect(usage.json['resources']).toHaveLength(1);
    expect(usage.json['resourcesLeftOut']).toBeGreaterThan(0);
  });
});

it('mcp answers with isError without a cluster, and for a missing file', async () => {
  const mcp = await connectMcp(['mcp'], { cwd: dir });
  onTestFinished(() => mcp.client.close());
  expect(await mcp.call('usage', {})).toMatchObject({
    isError: true,
    json: { aboutFlags: expect.stringContaining('--context') as string },
  });
  expect(await mcp.call('audit', { files: ['missing.jsonl'] })).toMatchObject({ isError: true });
});

it('audit of mcp counts the reads, and reports on a log that is cut off', async () => {
  const log = Array.from({ length: 2000 }, (_, i) => `${logLine(String(i))}\n`).join('');
  writeFileSync(join(dir, 'cut.jsonl.gz'), gzipSync(log).subarray(0, -500));
  const mcp = await connectMcp(['mcp'], { cwd: dir });
  onTestFinished(() => mcp.client.close());

  const whole = await mcp.call('audit', { files: ['audit.jsonl'] });
  expect(whole.json).toMatchObject({ reads: 2 });

  const { isError, json } = await mcp.call('audit', { files: ['cut.jsonl.gz'] });
  expect(isError).toBe(false);
  expectShape(json, { callers: 'array', messages: ['string'] });
});

it('run_list of mcp has the namespaces of a snapshot in the order of the names', async () => {
  const mcp = await connectMcp(['mcp', '--snapshot=history.db.gz'], { cwd: dir });
  onTestFinished(() => mcp.client.close());
  const { json } = await mcp.call('run_list', { resource: 'secrets' });
  const helmRelease: unknown = expect.stringContaining('sh.helm.release');
  expect(json).toMatchObject({
    names: [helmRelease, helmRelease, helmRelease, expect.any(String)],
    namespaces: ['billing', 'billing', 'billing', 'shop'],
  });
});

it('explain of mcp gives the usual causes of a status', async () => {
  const mcp = await connectMcp(['mcp'], { cwd: dir });
  onTestFinished(() => mcp.client.close());
  const { isError, json } = await mcp.call('explain', { query: '410 Gone' });
  expect(isError).toBe(false);
  expectShape(json, { answers: [{ answer: 'string', errors: [{ reason: 'string' }] }] });
});

it("explain of mcp answers for each list in a script's text", async () => {
  const mcp = await connectMcp(['mcp'], { cwd: dir });
  onTestFinished(() => mcp.client.close());
  const { json } = await mcp.call('explain', { query: contract.script.lines.join('\n') });
  const { answers } = json as { answers: { line: number }[] };
  expect(answers.toSorted((a, b) => a.line - b.line)).toMatchObject(contract.script.answers);
});

it('mcp answers from a damaged snapshot, with a warning', async () => {
  writeFileSync(join(dir, 'cut.db'), shopSnapshot().subarray(0, -1));
  const mcp = await connectMcp(['mcp', '--snapshot=cut.db'], { cwd: dir });
  onTestFinished(() => mcp.client.close());
  const { isError, json } = await mcp.call('run_list', { resource: 'pods', limit: 1 });
  expect(isError).toBe(false);
  expectShape(json, { names: ['string'], messages: ['string'] });
});

it('usage of mcp names the revision of a snapshot, and its most rewritten objects', async () => {
  const mcp = await connectMcp(['mcp', '--snapshot=history.db.gz'], { cwd: dir });
  onTestFinished(() => mcp.client.close());
  const { json } = await mcp.call('usage', {});
  expectShape(json, contract.usageOfSnapshot);
  expect(json['mostRewritten']).toMatchObject([
    { key: '/registry/configmaps/shop/stock', writes: 5 },
  ]);
});

it("run_list of mcp says what a list on etcd or its snapshot costs the user's API server", async () => {
  const { put, sources } = await startSavedDemo();
  // This key shows that an API server uses the etcd.
  put('/registry/ranges/servicenodeports', '{}');
  put('/registry/pods/shop/web', JSON.stringify(pod('web', { app: 'web' })));

  for (const source of sources()) {
    const mcp = await connectMcp(['mcp', source], { cwd: dir });
    onTestFinished(() => mcp.client.close());
    const { json } = await mcp.call('run_list', { resource: 'pods', limit: 1 });
    expectShape(json, { yourApiServer: 'string' });
  }
});

it('run_list of mcp says what the bytes of a list on a context are', async () => {
  const { kubeconfig } = await startFakeCluster([pod('web', { app: 'web' })]);
  const mcp = await connectMcp(['mcp', `--kubeconfig=${kubeconfig}`], { cwd: dir });
  onTestFinished(() => mcp.client.close());
  const { json } = await mcp.call('run_list', { resource: 'pods' });
  expectShape(json, contract.listOnContext);
});

it('usage of mcp counts the resources whose size an API server does not report', async () => {
  const scrape = [
    'apiserver_resource_objects{group="",resource="pods"} 30',
    'apiserver_resource_size_estimate_bytes{group="",resource="pods"} 90000',
    'apiserver_resource_objects{group="",resource="events"} 700',
  ];
  const { url } = await startFakeApiServer((request, response) => {
    if (request.url === '/metrics') response.end(`${scrape.join('\n')}\n`);
    else response.writeHead(404).end();
  });
  writeFileSync(join(dir, 'kubeconfig'), kubeconfigText({ server: url }));
  const mcp = await connectMcp(['mcp', '--kubeconfig=kubeconfig'], { cwd: dir });
  onTestFinished(() => mcp.client.close());

  const { json } = await mcp.call('usage', {});
  expect(json).toMatchObject({ unsized: [{ resource: 'events', objects: 700 }] });
});

it('mcp exits with 0 when its input ends', async () => {
  expect(await cli.run(['mcp'], { input: '' })).toMatchObject({
    code: contract.exitCodes.done,
    stdout: '',
  });
});
