import { fork } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  CancellationTokenSource,
  createMessageConnection,
  ErrorCodes,
  IPCMessageReader,
  IPCMessageWriter,
} from 'vscode-jsonrpc/node';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import type { LspRequest } from '#protocol/messages/lsp';
import { kubeconfigText } from '#test/apiServer/fakeApiServer';
import { deadEndpoint } from '#test/network/ports';
import {
  connectTo,
  list,
  query,
  refusalOf,
  rowsOf,
  startProcess,
  useServer,
  type Client,
  type ProcessClient,
} from '#test/processes/lspClient';
import { childrenOf, hasEnded } from '#test/processes/processes';
import { programs } from '#test/processes/programs';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

const server = useServer();

/** An etcd that stops answering these methods once `stall` is called. */
async function stalling(methods = /Range(?:Stream)?$/) {
  const state = { stalled: false };
  const etcd = await startDemoEtcd({
    onCall: (method) =>
      state.stalled && methods.test(method) ? new Promise<void>(() => undefined) : undefined,
  });
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 200 });
  return {
    etcd,
    stall: () => {
      state.stalled = true;
    },
    heal: () => {
      state.stalled = false;
    },
  };
}

/** Resolves once a list is waiting for a stalled etcd. */
async function listUnderWay(client: Client, etcd: DemoEtcd, readMode: 'pages' | 'stream') {
  const before = etcd.calls.length;
  const answer = list(client, { readMode, limit: '5' });
  // The request is rejected if the process exits.
  answer.catch(() => undefined);
  const call = await waitFor(() =>
    etcd.calls.slice(before).find(({ method }) => /Range(?:Stream)?$/.test(method)),
  );
  return { answer, call };
}

describe('the process', () => {
  it.each(['idle', 'listing'] as const)(
    'exits silently when its stdout is closed: %s',
    async (state) => {
      const { etcd, stall, heal } = await stalling();
      const client = await server.startProcess();
      await connectTo(client, etcd.endpoint);
      if (state === 'listing') {
        stall();
        await listUnderWay(client, etcd, 'pages');
      }
      client.child.stdout.destroy();
      heal();
      client.rpc.sendRequest('etcdList/status', null).catch(() => undefined);
      await client.rpc.sendNotification('etcdList/taken', { listId: 'x', seq: 0 });
      expect(await client.exited).toBe(0);
      expect(client.stderr()).toBe('');
    },
  );

  it('exits when its IPC channel closes but the client process remains, and stops the demo', async () => {
    const args = ['--node-ipc', `--clientProcessId=${process.pid}`];
    const child = fork(programs.languageServer, args, { execArgv: [] });
    server.after(() => child.kill('SIGKILL'));
    const rpc = createMessageConnection(new IPCMessageReader(child), new IPCMessageWriter(child));
    rpc.listen();
    await rpc.sendRequest('initialize', { processId: null, rootUri: null, capabilities: {} });
    await rpc.sendRequest('etcdList/connectDemo', { pods: 10 });
    const demo = await waitFor(() => childrenOf(child.pid!)[0], { what: 'the demo' });
    child.disconnect();
    await waitFor(() => hasEnded(child.pid!), { what: 'the end of the language server' });
    await waitFor(() => hasEnded(demo), { what: 'the end of the demo' });
  });

  it.each<[string, (client: ProcessClient) => unknown]>([
    ['when the editor is gone', ({ child }) => child.stdin.end()],
    ['at SIGTERM', ({ child }) => child.kill('SIGTERM')],
  ])('ends a waiting credential plugin %s', async (_, end) => {
    const folder = tempFolder();
    const kubeconfig = join(folder, 'config');
    const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: 'sleep', args: ['600'] };
    writeFileSync(kubeconfig, kubeconfigText({ server: 'https://cluster.invalid' }, { exec }));
    const client = await server.startProcess();
    client
      .request('etcdList/connectContext', { context: 'prod', kubeconfig })
      .catch(() => undefined);
    const plugin = await waitFor(() => childrenOf(client.child.pid!)[0], { what: 'the plugin' });
    end(client);
    await client.exited;
    await waitFor(() => hasEnded(plugin), { what: 'the end of the plugin' });
    expect(client.stderr()).toBe('');
  });

  it.each(['pages', 'stream'] as const)(
    'exits cleanly during a list that reads %s',
    async (readMode) => {
      const { etcd, stall } = await stalling();
      const client = await server.startProcess();
      await connectTo(client, etcd.endpoint);
      stall();
      const { call } = await listUnderWay(client, etcd, readMode);
      await client.rpc.sendRequest('shutdown');
      await waitFor(() => call.cancelled);
      await client.notify('exit', undefined);
      expect(await client.exited).toBe(0);
      expect(client.stderr()).toBe('');
    },
  );

  it('exits with 1, as LSP requires, on exit without shutdown during a list', async () => {
    const { etcd, stall } = await stalling();
    const client = await server.startProcess();
    await connectTo(client, etcd.endpoint);
    stall();
    const { call } = await listUnderWay(client, etcd, 'stream');
    await client.notify('exit', undefined);
    expect(await client.exited).toBe(1);
    await waitFor(() => call.cancelled);
    expect(client.stderr()).toBe('');
  });

  it('exits while it is connecting', async () => {
    const client = await server.startProcess();
    const { etcd } = await stalling();
    void connectTo(client, etcd.endpoint).catch(() => undefined);
    await client.rpc.sendRequest('shutdown');
    await client.notify('exit', undefined);
    expect(await client.exited).toBe(0);
  });

  it('exits while the demo is starting, and stops the demo', async () => {
    const client = await server.startProcess();
    void client.request('etcdList/connectDemo', { pods: 100_000 }).catch(() => undefined);
    const demo = await waitFor(() => childrenOf(client.child.pid!)[0], { what: 'the demo' });
    await client.rpc.sendRequest('shutdown');
    await client.notify('exit', undefined);
    expect(await client.exited).toBe(0);
    await waitFor(() => hasEnded(demo), { what: 'the end of the demo' });
  });

  it('opens no connection after shutdown', async () => {
    const { etcd } = await stalling();
    const client = await server.startProcess();
    await client.rpc.sendRequest('shutdown');
    await expect(connectTo(client, etcd.endpoint)).rejects.toThrow();
    expect(etcd.calls).toHaveLength(0);
  });
});

describe('switching connections', () => {
  it.each(['pages', 'stream'] as const)(
    'cancels a list that reads %s, and its etcd call',
    async (readMode) => {
      const { etcd, stall } = await stalling();
      const other = await startDemoEtcd();
      server.after(() => other.stop());
      await seedCluster(other.store, { pods: 20 });
      const client = await server.start();
      await connectTo(client, etcd.endpoint);
      stall();
      const { answer, call } = await listUnderWay(client, etcd, readMode);
      const status = await connectTo(client, other.endpoint, 'other');
      const done = await answer;
      expect(done.failure).toEqual({
        code: 'cancelled',
        sentence: 'The connection was closed while the list ran: run it again.',
      });
      await waitFor(() => call.cancelled);
      expect(status).toMatchObject({ state: 'connected', name: 'other' });
      client.events.splice(0);
      expect((await list(client)).total.returned).toBe(20);
      expect(rowsOf(client)).toHaveLength(20);
    },
  );

  it('cancels all pending requests on disconnect', async () => {
    const { etcd, stall } = await stalling();
    const client = await server.start();
    await connectTo(client, etcd.endpoint);
    stall();
    const { answer, call } = await listUnderWay(client, etcd, 'stream');
    const key = Buffer.from('/registry/pods/a').toString('hex');
    const others: Promise<unknown>[] = [
      client.request('etcdList/resources', null),
      client.request('etcdList/namespaces', null),
      client.request('etcdList/openObject', { key, revision: '', resource: '', reveal: false }),
    ];
    const codes = Promise.all(others.map((each) => refusalOf(each)));
    expect(await client.request('etcdList/disconnect', null)).toEqual({ state: 'disconnected' });
    expect((await answer).failure?.code).toBe('cancelled');
    expect((await codes).map(({ failure }) => failure.code)).toEqual([
      'cancelled',
      'notConnected',
      'notConnected',
    ]);
    await waitFor(() => call.cancelled);
    expect((await refusalOf(list(client))).failure.code).toBe('notConnected');
  });

  it('keeps only the last of several concurrent connections', async () => {
    const { etcd } = await stalling();
    const client = await server.start();
    const names = ['one', 'two', 'three', 'four', 'five'];
    const answers = await Promise.allSettled(
      names.map((name) => connectTo(client, etcd.endpoint, name)),
    );
    expect(answers.map(({ status }) => status)).toEqual([
      'rejected',
      'rejected',
      'rejected',
      'rejected',
      'fulfilled',
    ]);
    for (const answer of answers.slice(0, -1)) {
      const { failure } = await refusalOf(
        Promise.reject((answer as PromiseRejectedResult).reason as Error),
      );
      expect(failure).toEqual({ code: 'cancelled', sentence: 'Connecting was stopped.' });
    }
    const status = await client.request('etcdList/status', null);
    expect(status).toMatchObject({ state: 'connected', name: 'five' });
    expect(client.statuses.at(-1)).toMatchObject({ state: 'connected', name: 'five' });
  });

  it('cancels an earlier connection that is still probing', async () => {
    const { etcd, stall, heal } = await stalling(/RangeStream$/);
    const client = await server.start();
    stall();
    const first = refusalOf(connectTo(client, etcd.endpoint, 'first'));
    await waitFor(() => etcd.calls.some(({ method }) => method.endsWith('/RangeStream')));
    heal();
    const second = await connectTo(client, etcd.endpoint, 'second');
    expect((await first).failure).toEqual({
      code: 'cancelled',
      sentence: 'Connecting was stopped.',
    });
    expect(second).toMatchObject({ state: 'connected', name: 'second' });
  });

  it('keeps the old connection when the new one fails', async () => {
    const { etcd } = await stalling();
    const client = await server.start();
    const before = await connectTo(client, etcd.endpoint);
    const { failure } = await refusalOf(connectTo(client, await deadEndpoint()));
    expect(failure.sentence).toContain('stays connected');
    expect(await client.request('etcdList/status', null)).toEqual(before);
    expect((await list(client)).total.error).toBeUndefined();
  });
});

describe('cancelling a probe', () => {
  const probing = (etcd: DemoEtcd, from: number) =>
    waitFor(() => etcd.calls.slice(from).find(({ method }) => method.endsWith('/RangeStream')));

  it('cancels the etcd call and keeps the previous status', async () => {
    const { etcd, stall, heal } = await stalling(/RangeStream$/);
    const client = await server.start();
    const before = await connectTo(client, etcd.endpoint);
    expect(before).toMatchObject({ rangeStream: { answer: 'supported' }, probing: false });
    stall();
    const source = new CancellationTokenSource();
    const from = etcd.calls.length;
    const answer = refusalOf(client.request('etcdList/probe', null, source.token));
    const call = await probing(etcd, from);
    source.cancel();
    expect((await answer).failure.code).toBe('cancelled');
    await waitFor(() => call.cancelled);
    expect(await client.request('etcdList/status', null)).toEqual({ ...before, refreshes: 1 });
    heal();
    expect(await client.request('etcdList/probe', null)).toMatchObject({
      rangeStream: { answer: 'supported' },
    });
  });

  it('reports a closed connection after a disconnect', async () => {
    const { etcd, stall } = await stalling(/RangeStream$/);
    const client = await server.start();
    await connectTo(client, etcd.endpoint);
    stall();
    const from = etcd.calls.length;
    const answer = refusalOf(client.request('etcdList/probe', null));
    await probing(etcd, from);
    await client.request('etcdList/disconnect', null);
    expect((await answer).failure).toEqual({
      code: 'notConnected',
      sentence: 'The connection was closed.',
    });
  });

  it('leaves no connection when the connect request is cancelled', async () => {
    const { etcd, stall } = await stalling(/RangeStream$/);
    const client = await server.start();
    stall();
    const source = new CancellationTokenSource();
    const connection = { name: 'x', endpoints: [etcd.endpoint] };
    const answer = refusalOf(client.request('etcdList/connect', { connection }, source.token));
    const call = await probing(etcd, 0);
    source.cancel();
    const { failure } = await answer;
    expect(failure).toEqual({ code: 'cancelled', sentence: 'Connecting was stopped.' });
    await waitFor(() => call.cancelled);
    const status = { state: 'disconnected', failure };
    expect(await client.request('etcdList/status', null)).toEqual(status);
    expect(client.statuses.at(-1)).toEqual(status);
  });
});

describe('the RangeStream gate', () => {
  it('applies to the next list when it changes during a list', async () => {
    const { etcd } = await stalling();
    const client = await server.start();
    await connectTo(client, etcd.endpoint);
    client.events.splice(0);
    const running = list(client, { limit: '2' }, { follow: true });
    await waitFor(() => rowsOf(client).length > 0);
    await client.request('etcdList/setRangeStreamGate', { on: false });
    const done = await running;
    expect(done.failure).toBeUndefined();
    expect(done.total).toMatchObject({ returned: 200, streamed: true });
    expect((await list(client)).total.streamed).toBe(false);
    await client.request('etcdList/setRangeStreamGate', { on: true });
    expect((await list(client)).total.streamed).toBe(true);
  });
});

describe('an untrusted workspace', () => {
  const requests: Readonly<Record<LspRequest, unknown>> = {
    'etcdList/connect': undefined,
    'etcdList/connectDemo': { pods: 10 },
    'etcdList/connectContext': { context: 'no-such-context' },
    'etcdList/connectSnapshot': { path: '/no/such/snapshot.db' },
    'etcdList/importConnection': { kind: 'etcdctl', command: 'etcdctl get /' },
    'etcdList/diagnose': undefined,
    'etcdList/disconnect': null,
    'etcdList/status': null,
    'etcdList/renameConnection': { name: 'renamed' },
    'etcdList/probe': null,
    'etcdList/setRangeStreamGate': { on: true },
    'etcdList/resources': null,
    'etcdList/namespaces': null,
    'etcdList/storedResources': null,
    'etcdList/keyLevel': { prefix: '' },
    'etcdList/storedNamespaces': { prefix: '/registry/pods/' },
    'etcdList/storedSize': { prefix: '/registry/pods/' },
    'etcdList/usage': { runId: 'u', isExact: false },
    'etcdList/overview': { runId: 'o', seconds: 1 },
    'etcdList/contexts': {},
    'etcdList/contextMetrics': { context: 'no-such-context', seconds: 0 },
    'etcdList/check': query(),
    'etcdList/checkWorkspace': null,
    'etcdList/checkCluster': { namespace: '', isConfirmed: true },
    'etcdList/openNamedObject': { cluster: 'test', resource: 'pods', namespace: 'a', name: 'b' },
    'etcdList/checkMatches': query({ labelSelector: 'app=web' }),
    'etcdList/completeSelector': { ...query(), field: 'labelSelector', text: 'app=', offset: 4 },
    'etcdList/measure': query(),
    'etcdList/list': { listId: 'l', query: query(), follow: false, confirmed: true },
    'etcdList/watch': { watchId: 'w', query: query(), revision: '1' },
    'etcdList/etcdCost': { listId: 'l' },
    'etcdList/watchUpdate': { watchId: 'w' },
    'etcdList/serve': { serveId: 's', showSecrets: false },
    'etcdList/forecastWays': { query: query(), toTheEnd: false },
    'etcdList/compareWays': { query: query(), toTheEnd: false },
    'etcdList/stopWatchCache': { resource: 'pods' },
    'etcdList/commands': query(),
    'etcdList/queries': { uri: 'file:///a' },
    'etcdList/explain': { uri: 'file:///a', version: 1, index: 0 },
    'etcdList/metrics': null,
    'etcdList/accessVariables': null,
    'etcdList/scrapePart': { scrape: 'a', name: 'a', text: '', first: true },
    'etcdList/readMetrics': {
      newer: [{ kind: 'file', path: join(import.meta.dirname, '../cli/scrapes/1.33.txt') }],
      older: [],
      sort: 'fetched',
      byServer: false,
    },
    'etcdList/audit': { runId: 'a', paths: null, range: null, source: null, anonymize: false },
    'etcdList/auditRequests': { runId: 'a', paths: null, filter: { statuses: [429] } },
    'etcdList/auditQuery': { engine: 'kql', files: null },
    'etcdList/hoverMetric': { lines: ['up 1'], index: 0 },
    'etcdList/explainList': {
      query: query(),
      follow: true,
      measure: true,
      given: { keys: '', matchRate: '', objectSize: '', clustered: false },
    },
    'textDocument/hover': {
      textDocument: { uri: 'file:///a' },
      position: { line: 0, character: 0 },
    },
    'etcdList/pastedRequest': { text: 'list pods' },
    'etcdList/objectAt': {
      textDocument: { uri: 'file:///a' },
      position: { line: 0, character: 0 },
    },
    'etcdList/history': { subject: { resource: 'pods' }, limit: 20, confirmed: false },
    'etcdList/recover': { subject: { namespace: 'a' }, confirmed: false, showSecrets: false },
    'etcdList/openObject': { key: '2f', revision: '', resource: '', reveal: true },
    'etcdList/decodeToken': {
      text: 'eyJ2IjoibWV0YSJ9',
      resource: '',
      namespace: '',
      askEtcd: true,
    },
    'etcdList/encodeToken': {
      version: 'v',
      resourceVersion: '1',
      start: 'a',
      resource: '',
      namespace: '',
    },
    'etcdList/hoverToken': { line: 'x', character: 0 },
  };
  const networked: readonly LspRequest[] = [
    'etcdList/checkCluster',
    'etcdList/openNamedObject',
    'etcdList/connect',
    'etcdList/connectContext',
    'etcdList/connectSnapshot',
    'etcdList/importConnection',
    'etcdList/diagnose',
    'etcdList/probe',
    'etcdList/renameConnection',
    'etcdList/namespaces',
    'etcdList/storedResources',
    'etcdList/keyLevel',
    'etcdList/storedNamespaces',
    'etcdList/storedSize',
    'etcdList/usage',
    'etcdList/overview',
    'etcdList/contexts',
    'etcdList/contextMetrics',
    'etcdList/measure',
    'etcdList/explainList',
    'etcdList/list',
    'etcdList/watch',
    'etcdList/serve',
    'etcdList/forecastWays',
    'etcdList/compareWays',
    'etcdList/openObject',
    'etcdList/history',
    'etcdList/recover',
  ];

  it('opens no socket for any request, and connects without a restart once trusted', async () => {
    const etcd = await startDemoEtcd();
    server.after(() => etcd.stop());
    const { createServer } = await import('node:net');
    let sockets = 0;
    const listener = createServer((socket) => {
      sockets += 1;
      socket.destroy();
    });
    await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
    server.after(() => listener.close());
    const counted = `127.0.0.1:${(listener.address() as { port: number }).port}`;
    const client = await server.start({ trusted: false });
    const connection = {
      name: 'x',
      endpoints: [counted, `https://${counted}`],
      tls: { ca: '/nowhere' },
    };
    const all = {
      ...requests,
      'etcdList/connect': { connection },
      'etcdList/diagnose': { connection },
    };
    for (const method of Object.keys(all) as LspRequest[]) {
      // The demo cluster needs no trust.
      if (method === 'etcdList/connectDemo') continue;
      const answer = await client.rpc.sendRequest(method, all[method]).then(
        () => 'answered',
        async (error: unknown) => (await refusalOf(Promise.reject(error as Error))).failure.code,
      );
      expect([method, answer]).toEqual([
        method,
        networked.includes(method) ? 'untrusted' : 'answered',
      ]);
    }
    expect(sockets).toBe(0);
    expect(new Set(client.statuses.map(({ state }) => state))).toEqual(new Set(['disconnected']));
    await client.notify('etcdList/trustGranted', null);
    expect(await connectTo(client, etcd.endpoint)).toMatchObject({ state: 'connected' });
    await refusalOf(connectTo(client, counted));
    expect(sockets).toBeGreaterThan(0);
  });

  it.each([{ trusted: 'true' }, { trusted: 1 }, { trusted: {} }, null, 'trusted', []])(
    'stays untrusted with the initialization options %j',
    async (initializationOptions) => {
      const client = await server.start({ initialize: false });
      await client.rpc.sendRequest('initialize', {
        processId: null,
        rootUri: null,
        capabilities: {},
        initializationOptions,
      });
      const { failure } = await refusalOf(connectTo(client, await deadEndpoint()));
      expect(failure.code).toBe('untrusted');
    },
  );
});

describe('malformed messages', () => {
  let client: ProcessClient;
  beforeAll(async () => {
    client = await startProcess();
  });
  afterAll(() => client.stop());

  it.each([
    ['without a length', 'Content-Type: x\r\n\r\n'],
    ['with a non-numeric length', 'Content-Length: many\r\n\r\n'],
    ['from an HTTP request', 'GET / HTTP/1.1\r\nHost: x\r\n\r\n'],
    ['with an unknown charset', 'Content-Length: 2\r\nContent-Type: x; charset=none\r\n\r\n{}'],
  ])('skips a header %s', async (_, bytes) => {
    client.child.stdin.write(bytes);
    // A message in the same chunk as the bad header is not read until the next chunk arrives.
    let answered = false;
    await waitFor(() => {
      const answer = client.request('etcdList/status', null);
      // Requests that are still pending fail when the process exits.
      answer.then(
        () => {
          answered = true;
        },
        () => undefined,
      );
      return answered;
    });
    expect(client.stderr()).not.toMatch(/^\s+at /m);
  });

  it('refuses invalid parameters of every type and keeps running', async () => {
    const before = client.stderr();
    const odd: unknown[] = [
      null,
      true,
      0,
      -1.5,
      'x',
      [],
      [[]],
      {},
      { __proto__: null, constructor: 1 },
      JSON.parse('{"__proto__":{"listId":"x"},"query":{"__proto__":{}}}'),
    ];
    const free = new Set<LspRequest>([
      'etcdList/disconnect',
      'etcdList/status',
      'etcdList/resources',
    ]);
    for (const method of [
      'etcdList/connect',
      'etcdList/connectDemo',
      'etcdList/disconnect',
      'etcdList/status',
      'etcdList/probe',
      'etcdList/setRangeStreamGate',
      'etcdList/resources',
      'etcdList/namespaces',
      'etcdList/check',
      'etcdList/list',
      'etcdList/commands',
      'etcdList/openObject',
      'etcdList/decodeToken',
      'etcdList/encodeToken',
      'etcdList/hoverToken',
    ] as const) {
      for (const params of odd) {
        const answer = client.rpc.sendRequest(method, params);
        if (free.has(method)) {
          await answer;
          continue;
        }
        const { rpcCode, failure } = await refusalOf(answer);
        expect([method, params, failure.sentence]).toEqual([
          method,
          params,
          expect.stringMatching(/^[^\n]+\.$/),
        ]);
        const wanted = failure.code === 'notConnected' ? -32803 : ErrorCodes.InvalidParams;
        expect([method, params, rpcCode]).toEqual([method, params, wanted]);
      }
    }
    expect(client.stderr()).toBe(before);
  });
});
