/** The language server's own metrics, and the API server scrapes that it reads. */
import { createServer } from 'node:http';
import { readFileSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import type { ScrapeSource } from '#protocol/reports/metrics';
import { MAX_PART_LENGTH } from '#protocol/names';
import { reservePort } from '#test/network/ports';
import { connectTo, list, refusalOf, useServer, type Client } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

const server = useServer();
const scrapes = join(import.meta.dirname, '..', 'cli', 'scrapes');
const file = (name: string): ScrapeSource => ({ kind: 'file', path: join(scrapes, name) });
const text = (name: string): string => readFileSync(join(scrapes, name), 'utf8');

let dir: string;
beforeEach(() => {
  dir = tempFolder();
});

const read = (
  client: Client,
  newer: readonly ScrapeSource[],
  older: readonly ScrapeSource[] = [],
) => client.request('etcdList/readMetrics', { newer, older, byServer: false });

/** Sends a text in parts. */
async function sent(client: Client, whole: string, name = 'pasted'): Promise<ScrapeSource> {
  for (let at = 0; at === 0 || at < whole.length; at += MAX_PART_LENGTH) {
    const part = {
      scrape: name,
      name,
      text: whole.slice(at, at + MAX_PART_LENGTH),
      first: at === 0,
    };
    await client.request('etcdList/scrapePart', part);
  }
  return { kind: 'parts', scrape: name };
}

async function listed(client: Client): Promise<Record<string, unknown>> {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 500 });
  await connectTo(client, etcd.endpoint);
  const { total } = await list(client, { labelSelector: 'app=nginx', limit: '2' });
  return total;
}

describe("the language server's metrics", () => {
  it("count all lists under the API server's metric names", async () => {
    const client = await server.start();
    expect((await client.request('etcdList/metrics', null)).text).not.toMatch(/^apiserver/m);
    const first = await listed(client);
    await list(client, { limit: '10' }, { listId: 'second' });
    const own = await client.request('etcdList/metrics', null);
    const { tables } = await read(client, [await sent(client, own.text)]);
    const [row] = tables[1]?.rows ?? [];
    const columns = tables[1]?.columns.map(({ header }) => header) ?? [];
    const actual = Object.fromEntries(columns.map((column, i) => [column, row?.cells[i]?.value]));
    expect(actual).toMatchObject({
      Resource: 'pods',
      Lists: 2,
      Fetched: Number(first['fetched']) + 10,
      Returned: 12,
      Requests: Number(first['requests']) + 1,
    });
  });
});

describe('the metrics port', () => {
  const get = (port: number, path = '/metrics', init: RequestInit = {}) =>
    fetch(`http://127.0.0.1:${port}${path}`, init);
  const isRefused = (port: number) =>
    get(port).then(
      () => false,
      () => true,
    );

  it('serves metrics on loopback, and closes on shutdown', async () => {
    const port = await reservePort();
    const client = await server.startProcess({ 'metrics.port': port });
    await listed(client);
    const reply = await get(port);
    expect(reply.headers.get('content-type')).toMatch(/^text\/plain; version=0\.0\.4/);
    expect(await reply.text()).toContain('apiserver_storage_list_total{');
    const others = await Promise.all([
      get(port, '/'),
      get(port, '/metrics', { method: 'POST', body: 'x' }),
      get(port, '/metrics', { method: 'HEAD' }),
    ]);
    expect(others.map(({ status }) => status)).toEqual([404, 405, 200]);
    await client.request('etcdList/disconnect', null);
    await client.rpc.sendRequest('shutdown');
    expect(await isRefused(port)).toBe(true);
    await client.notify('exit', undefined);
    expect(await client.exited).toBe(0);
  });

  it('refuses a request with a foreign Host header', async () => {
    const port = await reservePort();
    await server.start({ 'metrics.port': port });
    await waitFor(async () => !(await isRefused(port)), { what: 'the port' });
    const { request } = await import('node:http');
    const status = await new Promise((resolve) => {
      const headers = { host: 'evil.example:80' };
      request({ host: '127.0.0.1', port, path: '/metrics', headers }, (reply) => {
        reply.resume();
        resolve(reply.statusCode);
      }).end();
    });
    expect(status).toBe(403);
  });

  it('stays closed until the workspace is trusted', async () => {
    const port = await reservePort();
    const client = await server.start({ 'metrics.port': port, trusted: false });
    await client.request('etcdList/metrics', null);
    expect(await isRefused(port)).toBe(true);
    await client.notify('etcdList/trustGranted', null);
    await waitFor(async () => !(await isRefused(port)), { what: 'the port' });
    await client.notify('etcdList/settings', { 'metrics.port': 0 });
    await waitFor(() => isRefused(port), { what: 'the end of the port' });
  });

  it('warns when the port is in use, and accepts another one', async () => {
    const taken = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => taken.once('listening', resolve));
    server.after(() => new Promise((resolve) => taken.close(resolve)));
    const { port } = taken.address() as AddressInfo;
    const client = await server.start();
    const messages: string[] = [];
    client.rpc.onNotification('window/showMessage', ({ message }: { message: string }) => {
      messages.push(message);
    });
    await client.notify('etcdList/settings', { 'metrics.port': port });
    await waitFor(() => messages.length > 0, { what: 'the warning' });
    expect(messages).toEqual([
      `Metrics are not served on port ${port} (etcdList.metrics.port): the port is in use, perhaps by another window. Choose another port.`,
    ]);
    const other = await reservePort();
    await client.notify('etcdList/settings', { 'metrics.port': other });
    await waitFor(async () => !(await isRefused(other)), { what: 'the port' });
  });
});

describe('scrapes', () => {
  it('gives the same result for a file and for pasted text', async () => {
    const client = await server.start({ trusted: false });
    const fromFile = await read(client, [file('1.33.txt')]);
    const fromText = await read(client, [await sent(client, text('1.33.txt'), '1.33.txt')]);
    expect(fromText).toEqual(fromFile);
    expect(fromFile.notes.find((note) => note.includes(' Counted '))).toMatch(
      /^1 API server, read from 1\.33\.txt \(v1\.33\.1\)\. .* since server start\.$/,
    );
    expect(
      fromFile.tables.slice(1).map(({ rows }) => rows.map(({ cells }) => cells[0]?.text)),
    ).toEqual([
      ['events', 'pods', 'deployments.apps'],
      ['/pods', '/configmaps'],
    ]);
    expect(fromFile.text).toBe(text('../golden/metrics-1.33.txt'));
  });

  it('reports the difference between two scrapes', async () => {
    const client = await server.start();
    const between = await read(client, [file('1.37.txt')], [file('1.37-older.txt')]);
    expect(between.notes.find((note) => note.includes(' Counted '))).toContain(
      'Counted in 1 min between the two scrapes',
    );
    const { failure } = await refusalOf(read(client, [file('1.37-older.txt')], [file('1.37.txt')]));
    expect(failure.sentence).toContain('swap the two scrapes');
  });

  it('refuses an invalid scrape in one sentence', async () => {
    const client = await server.start();
    writeFileSync(join(dir, 'x\u202e.txt'), 'up 1\n');
    const cases: readonly (readonly [() => Promise<unknown>, string])[] = [
      [() => read(client, [{ kind: 'file', path: join(dir, 'none') }]), 'there is no such file'],
      [() => read(client, [{ kind: 'file', path: dir }]), 'it is a folder'],
      [() => read(client, [{ kind: 'file', path: '/dev/zero' }]), 'it is not a regular file'],
      [() => read(client, [{ kind: 'parts', scrape: 'never' }]), 'This text is gone'],
      [
        () => read(client, [{ kind: 'file', path: join(dir, 'x\u202e.txt') }]),
        'x\\u202e.txt has no list metrics',
      ],
      [() => sent(client, 'a\0b'), 'it is not text'],
      [() => read(client, []), '"newer" of the parameters is empty'],
      [() => client.request('etcdList/readMetrics', null as never), 'must be an object'],
      [
        () => client.request('etcdList/hoverMetric', { lines: ['x'.repeat(5000)], index: 0 }),
        'too long',
      ],
    ];
    for (const [ask, sentence] of cases) {
      expect((await refusalOf(ask())).failure.sentence).toContain(sentence);
    }
  });

  it('reads tens of megabytes without blocking other requests, and can be cancelled', async () => {
    const client = await server.start();
    const line = `workqueue_adds_total{name="crd_autoregistration_controller_queue"} 1\n`;
    const large = join(dir, 'large.txt');
    writeFileSync(large, `${line.repeat(600_000)}${text('1.37.txt')}`);
    let asked = 0;
    const reading = read(client, [{ kind: 'file', path: large }]);
    const state = { isRead: false };
    void reading.then(() => (state.isRead = true));
    while (!state.isRead) {
      await client.request('etcdList/status', null);
      asked++;
    }
    expect((await reading).tables[0].rows[0]?.item?.resource).toBe('pods');
    expect(asked).toBeGreaterThan(3);
    const stop = new CancellationTokenSource();
    const params = { newer: [{ kind: 'file' as const, path: large }], older: [] };
    const stopped = client.request(
      'etcdList/readMetrics',
      { ...params, sort: 'time', byServer: true },
      stop.token,
    );
    stop.cancel();
    expect((await refusalOf(stopped)).failure.code).toBe('cancelled');
  });
});

describe('a hover', () => {
  const lines = text('1.33.txt')
    .split('\n')
    .filter((line) => /="\/?pods"/.test(line) && !line.startsWith('apiserver_request'));
  const at = (part: string) => lines.findIndex((line) => line.startsWith(part));

  it('explains a metric, using the related lines', async () => {
    const client = await server.start();
    const index = at('apiserver_storage_list_fetched');
    const actual = await client.request('etcdList/hoverMetric', { lines, index });
    const plain = actual?.markdown.replace(/&#(\d+);/g, (_, code) =>
      String.fromCharCode(Number(code)),
    );
    expect(plain).toContain('3,048,000 objects were read from etcd');
    expect(plain).toContain('3,048,000 fetched : 2,376,240 tested : 24,000 returned');
    expect(plain).toContain('selector death spiral');
  });

  it('returns no hover for other lines, and escapes markdown', async () => {
    const client = await server.start();
    const hover = (line: string) =>
      client.request('etcdList/hoverMetric', { lines: [line], index: 0 });
    expect(await hover('up 1')).toBeNull();
    expect(await hover('apiserver_storage_list_total{resource="pods"')).toBeNull();
    const evil = 'apiserver_storage_list_total{resource="[x](command:y)<b>`"} 5';
    expect((await hover(evil))?.markdown).not.toMatch(/\]\(command:|<b>/);
  });
});
