import { describe, expect, it, vi } from 'vitest';
import { Emitter } from '#client/common/emitter';
import { Bridge } from '#client/panel/bridge';
import type { Message } from '#protocol/messages/panelRpc';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import type { HistoryEntry, ListEvent, ListParams, RequestEntry, ListRow } from '#protocol/model';
import { FailureError } from '#protocol/messages/errors';
import { listOfEntry } from '#protocol/queries/panelList';
import { connected, FakeServer, query, total, type FakeSource, handle } from '../support';
import { done } from '../queries/support';
import { openPage, setup, surroundings, untilCancelled } from './setup';

const list = (listId: string) => ({ handle, listId, query, follow: false, confirmed: false });
const request: RequestEntry = {
  n: 1,
  operation: 'list',
  endpoint: 'a:1',
  serializable: false,
  startKey: '/registry/pods/',
  endKey: '/registry/pods0',
  limit: 100,
  revision: '7',
  keys: 1,
  matched: 1,
  bytes: 1,
  durationMs: 1,
};

const requestEvent = (listId: string, seq: number): ListEvent => ({
  listId,
  seq,
  body: { kind: 'request', request: { ...request, n: seq + 1 }, done: true },
});

/** A server whose requests end only when cancelled. `cancelled` lists their states in order. */
function cancellable(): { server: FakeServer; cancelled: () => boolean[] } {
  const tokens: FakeSource['token'][] = [];
  const answer = (params: unknown, token: FakeSource['token']) => {
    tokens.push(token);
    return untilCancelled(params, token);
  };
  const server = new FakeServer({
    'etcdList/list': answer,
    'etcdList/measure': answer,
    'etcdList/namespaces': answer,
  });
  return { server, cancelled: () => tokens.map((token) => token.isCancellationRequested) };
}

/** Waits until `count` requests have reached the server. */
const reached = (server: FakeServer, count: number) =>
  expect.poll(() => server.asked).toHaveLength(count);

const prod = { source: { kind: 'etcd', id: 'prod' }, name: 'prod', detail: 'a:1' };

describe('Bridge', () => {
  it('sends a ready page the current state, then the queued messages', async () => {
    const { common } = surroundings(new FakeServer({}));
    const posted: Message[] = [];
    const bridge: Bridge = new Bridge(common, (message) => {
      posted.push(message);
      page.client.receive(message);
    });
    const page = openPage((message) => {
      bridge.receive(message);
    });
    bridge.explainAnew();
    bridge.inspectToken({ text: 'eyJ1' });
    bridge.inspectToken({ text: 'eyJ2' });
    expect(posted).toEqual([]);
    expect(await page.client.call('ready', null)).toEqual({
      status: { state: 'disconnected' },
      trusted: true,
      connections: [prod],
      formerNames: [],
      history: [],
      interrupted: false,
      watchCaches: [],
      columnChoices: {},
    });
    expect(page.told).toEqual([]);
    await expect.poll(() => page.told).toEqual([['inspectToken', { text: 'eyJ2' }]]);
    bridge.inspectToken({ text: 'eyJ3' });
    bridge.explainAnew();
    await expect
      .poll(() => page.told.slice(1))
      .toEqual([
        ['inspectToken', { text: 'eyJ3' }],
        ['explainAnew', null],
      ]);
  });

  it('sends a query to the page, and reports each end of that list only', async () => {
    const failure = { code: 'etcd', sentence: 'Gone.' } as const;
    const ends: unknown[] = [done(), done({ failure })];
    const server = new FakeServer({
      'etcdList/list': () => ends.shift() ?? Promise.reject(new FailureError(failure)),
    });
    const { bridge, ask, named } = await setup(server);
    const onEnd = vi.fn();
    bridge.runQuery({ handle, query, follow: true, onEnd });
    bridge.runQuery({ handle, query, follow: false, onEnd });
    await expect.poll(() => named('runQuery').at(-1)).toEqual({ handle, query, follow: false });
    await ask('list', list('a'));
    await ask('list', list('b'));
    await expect(ask('list', list('c'))).rejects.toMatchObject({ data: failure });
    expect(onEnd.mock.calls).toEqual([[{ total }], [{ total, failure }], [{ failure }]]);
    ends.push(done(), done(), done());
    await ask('list', { ...list('d'), follow: true });
    await ask('list', { ...list('e'), query: { ...query, continueToken: 'eyJ2' } });
    await ask('list', { ...list('f'), more: { run: done() } });
    ends.push(done());
    await ask('list', { ...list('g'), handle: { ...handle, number: 2 } });
    expect(onEnd).toHaveBeenCalledTimes(3);
  });

  it('reports the inferred cost of the given query only', async () => {
    const etcdCost = { lists: [], isMetricsForbidden: true };
    const server = new FakeServer({
      'etcdList/list': () => done(),
      'etcdList/etcdCost': () => etcdCost,
    });
    const { bridge, ask } = await setup(server);
    const onEnd = vi.fn();
    bridge.runQuery({ handle, query, follow: false, onEnd });
    await ask('list', list('a'));
    await ask('list', { ...list('b'), follow: true });
    for (const listId of ['a', 'b']) await ask('etcdCost', { listId });
    expect(onEnd.mock.calls).toEqual([[{ total }], [{ total, etcdCost }]]);
  });

  it('does not report a cost that arrives after the query was run again', async () => {
    const server = new FakeServer({ 'etcdList/list': () => done() });
    const { bridge, ask } = await setup(server);
    server.answers['etcdList/etcdCost'] = async () => {
      await ask('list', list('b'));
      return { lists: [] };
    };
    const onEnd = vi.fn();
    bridge.runQuery({ handle, query, follow: false, onEnd });
    await ask('list', list('a'));
    await ask('etcdCost', { listId: 'a' });
    expect(onEnd.mock.calls).toEqual([[{ total }], [{ total }]]);
  });

  it('passes on the resource names that are found so far', async () => {
    const { lsp, named } = await setup(new FakeServer({}));
    const soFar = [{ name: 'pods', kind: 'Pod', namespaced: true, stored: true }];
    lsp.resourcesSoFar.fire(soFar);
    await expect.poll(() => named('resourcesSoFar')).toEqual([soFar]);
  });

  it('forwards requests to the server, and returns failures unchanged', async () => {
    const failure = { code: 'notConnected', sentence: 'Connect first.' };
    const server = new FakeServer({
      'etcdList/namespaces': () => ['default'],
      'etcdList/resources': () => {
        throw Object.assign(new Error(), { data: failure });
      },
    });
    const { ask } = await setup(server);
    expect(await ask('namespaces', { handle })).toEqual(['default']);
    await expect(ask('resources', null)).rejects.toMatchObject({ data: failure });
  });

  it('notifies the page when the configured connections change', async () => {
    const { common, bridge, named } = await setup(new FakeServer({}));
    common.connections.noteSettings();
    await expect.poll(() => named('connections')).toEqual([[prod]]);
    bridge.dispose();
    expect(common.connections.changed.size).toBe(0);
  });

  it('acknowledges to the server the batches that the page received', async () => {
    const { ask, lsp, notified } = await setup(new FakeServer({}));
    // Start the server: only a running one gets notifications.
    await lsp.request('etcdList/status', null).catch(() => undefined);
    await ask('taken', { listId: 'mine', seq: 7 });
    expect(notified).toEqual([['etcdList/taken', { listId: 'mine', seq: 7 }]]);
  });

  it('ignores malformed messages, and refuses unknown requests', async () => {
    const { bridge, ask, log } = await setup(new FakeServer({}));
    for (const message of [undefined, null, 'x', {}, { type: 'request' }]) bridge.receive(message);
    expect(log).toHaveBeenCalledTimes(5);
    await expect(ask('__proto__' as 'ready', null)).rejects.toThrow(/Unhandled method/);
  });

  it('forwards the events of its own lists only, and puts the run into the history', async () => {
    const server = new FakeServer({
      'etcdList/list': () => {
        lsp.listEvents.fire([requestEvent('mine', 0), requestEvent('other', 0)]);
        lsp.listEvents.fire([requestEvent('other', 1)]);
        lsp.listEvents.fire([{ listId: 'mine', seq: 1, body: { kind: 'rows', rows: [] } }]);
        return done({ query, requests: [request], tokens: [{ token: 'eyJ2', rows: 1 }] });
      },
    });
    const { lsp, status, ask, named, history } = await setup(server);
    status.set({ status: connected });
    await ask('list', list('mine'));
    lsp.listEvents.fire([requestEvent('mine', 2)]);
    await expect.poll(() => named('history')).toHaveLength(1);
    expect(named('listEvents')).toMatchObject([
      [{ listId: 'mine', seq: 0 }],
      [{ listId: 'mine', seq: 1 }],
    ]);
    const [entry] = history.entries() as [HistoryEntry];
    expect(entry).toMatchObject({ connection: 'prod', query, requests: [{ n: 1 }], total });
    expect(entry).not.toHaveProperty('tokens');
    expect(entry).not.toHaveProperty('commands');
  });

  it('refuses a second list with the ID of a running one, which goes on', async () => {
    const { server, cancelled } = cancellable();
    const { ask } = await setup(server);
    const stop = new CancellationTokenSource();
    const first = ask('list', list('a'), stop.token);
    await reached(server, 1);
    await expect(ask('list', list('a'))).rejects.toThrow('This list is already running.');
    expect(cancelled()).toEqual([false]);
    stop.cancel();
    await first;
  });

  it('cancels only the request that the page cancels', async () => {
    const { server, cancelled } = cancellable();
    const { ask } = await setup(server);
    const [first, second] = [new CancellationTokenSource(), new CancellationTokenSource()];
    const running = [
      ask('list', list('a'), first.token),
      ask('list', list('b'), second.token),
      ask('measure', { ...query, handle }),
    ];
    await reached(server, 3);
    first.cancel();
    expect(await running[0]).toMatchObject({ failure: { code: 'cancelled' } });
    expect(cancelled()).toEqual([true, false, false]);
    second.cancel();
    await running[1];
    expect(cancelled()).toEqual([true, true, false]);
  });

  it('cancels everything on dispose, and leaves no listener or message', async () => {
    const { server, cancelled } = cancellable();
    const { bridge, ask, told, lsp, status, common, history, log } = await setup(server);
    const signals: FakeSource['token'][] = [];
    const untilEnd = (_: unknown, token: FakeSource['token']): Promise<void> => {
      signals.push(token);
      return untilCancelled(_, token).then(() => undefined);
    };
    vi.spyOn(common.workbench, 'openObject').mockImplementation(untilEnd);
    const row = { key: '2f' } as ListRow;
    const unanswered = [
      ask('list', list('a')),
      ask('namespaces', { handle }),
      ask('openObject', { handle, row, revision: '7', resource: 'pods' }),
    ];
    for (const each of unanswered) each.catch(() => undefined);
    await reached(server, 2);
    await expect.poll(() => signals).toHaveLength(1);
    const sizes = () => [lsp.listEvents, lsp.serverGone, status.changed].map(({ size }) => size);
    expect(sizes()).toEqual([1, 2, 1]);
    bridge.dispose();
    expect(cancelled()).toEqual([true, true]);
    expect(signals.map((token) => token.isCancellationRequested)).toEqual([true]);
    status.set({ status: connected });
    expect(sizes()).toEqual([0, 1, 0]);
    ask('list', list('late')).catch(() => undefined);
    await new Promise((resolve) => setImmediate(resolve));
    expect(server.asked).toHaveLength(2);
    expect(told).toEqual([]);
    expect(history.entries()).toMatchObject([{ failure: { code: 'cancelled' } }]);
    expect(log).not.toHaveBeenCalled();
  });

  it('opens the workspace trust of VS Code', async () => {
    const { ask, common } = await setup(new FakeServer({}));
    const runCommand = vi.spyOn(common.workbench, 'runCommand');
    expect(await ask('manageTrust', null)).toBeNull();
    expect(runCommand.mock.calls).toEqual([['workbench.trust.manage']]);
  });

  it('cancels the requests of a reloaded page, and answers only the new page', async () => {
    const { server, cancelled } = cancellable();
    const { ask, bridge, client, posted, history } = await setup(server);
    const lost = [ask('list', list('a')), ask('measure', { ...query, handle })];
    for (const each of lost) each.catch(() => undefined);
    await reached(server, 2);
    client.dispose();
    posted.length = 0;
    const page = openPage((message) => {
      bridge.receive(message);
    });
    // Route messages from the old page to the new one.
    vi.spyOn(client, 'receive').mockImplementation((message) => {
      page.client.receive(message);
    });
    expect(await page.client.call('ready', null)).toMatchObject({ interrupted: true });
    expect(cancelled()).toEqual([true, true]);
    // The history has the receipt that the page links to.
    await expect.poll(() => history.entries()).toMatchObject([{ failure: { code: 'cancelled' } }]);
    expect(posted.filter((message) => 'id' in message)).toHaveLength(1);
  });

  it('forwards status, trust and the end of the server', async () => {
    const { lsp, status, named } = await setup(new FakeServer({}));
    status.set({ status: connected });
    lsp.serverGone.fire({ recovered: false });
    await expect.poll(() => named('serverGone')).toEqual([{ recovered: false }]);
    expect(named('status')).toMatchObject([{ state: 'connected' }, { state: 'disconnected' }]);
    expect(named('trusted')).toEqual([true, true]);
  });

  it('survives a page that cannot be posted to', async () => {
    const { common, log } = surroundings(new FakeServer({}));
    const bridge = new Bridge(common, () => {
      throw new Error('Webview is disposed');
    });
    bridge.receive({ jsonrpc: '2.0', id: 1, method: 'ready', params: [null] });
    await expect
      .poll(() => log)
      .toHaveBeenCalledWith(expect.stringContaining('Webview is disposed'));
  });
});

it('an emitter forgets disposed listeners', () => {
  const emitter = new Emitter<number>();
  const seen = vi.fn();
  emitter.on(seen).dispose();
  emitter.fire(1);
  expect(seen).not.toHaveBeenCalled();
});

describe('pasted errors', () => {
  it('are explained without the language server', async () => {
    const server = new FakeServer({});
    const { ask } = await setup(server);
    const found = await ask('examineText', { text: 'etcdserver: mvcc: database space exceeded' });
    expect(found).toMatchObject({ errors: [{ summary: 'etcd is full.' }], mayHaveToken: false });
    expect(server.asked).toEqual([]);
  });

  it.each([
    ['etcdserver: no leader\n', '"etcdserver: no leader"'],
    ['starting\n\n  etcdserver: no leader\nstopped', '"etcdserver: no leader" and 2 more lines'],
    ['kubectl get pods --token=s3cret\n401', '"kubectl get pods --token=******" and 1 more line'],
    ['a '.repeat(200), `"${'a '.repeat(80)}…"`],
  ])('come with a quotation of %j', async (text, quote) => {
    const { ask } = await setup(new FakeServer({}));
    expect(await ask('examineText', { text })).toMatchObject({ quote });
  });

  it('come with the last path of the text', async () => {
    const { ask } = await setup(new FakeServer({}));
    const found = await ask('examineText', { text: 'INF calling: /api/v1/pods?limit=5' });
    expect(found).toMatchObject({ lastRequest: { query: 'GET /api/v1/pods?limit=5' } });
  });

  it('have a status only among the typed errors', async () => {
    const { ask } = await setup(new FakeServer({}));
    const found = await ask('examineText', { text: '401' });
    expect(found).toMatchObject({
      errors: [],
      typedErrors: [
        { summary: expect.stringMatching(/^From an API server, 401/) as unknown },
        {},
        {},
      ],
    });
  });

  it('open only the pages that advice can name', async () => {
    const { ask, workbench } = await setup(new FakeServer({}));
    const opened = vi.spyOn(workbench, 'runCommand');
    await ask('openPage', { command: 'etcdList.forgetPasswords' });
    await ask('openPage', { command: 'etcdList.showUsage' });
    expect(opened.mock.calls).toEqual([['etcdList.showUsage']]);
  });
});

it('opens the guide to cheaper lists', async () => {
  const { ask, workbench } = await setup(new FakeServer({}));
  await ask('openCheaperGuide', null);
  expect(workbench.openSection).toHaveBeenCalledWith('explain.md', 'make-a-list-cheaper');
});

it("stores a list's filter and sort with its entry, but no filter with a credential", async () => {
  const { ask, history } = await setup(
    new FakeServer({ 'etcdList/list': () => done({ listId: 'a' }) }),
  );
  const sort = { column: 'name', descending: true };
  await ask('list', list('a'));
  await ask('keepView', { listId: 'a', view: { filter: 'web', sort } });
  await ask('keepView', { listId: 'unknown', view: { filter: 'db', sort } });
  expect(history.entries()).toMatchObject([{ view: { filter: 'web', sort } }]);
  await ask('keepView', { listId: 'a', view: { filter: 'https://me:s3cret@host', sort } });
  expect(history.entries()).toMatchObject([{ view: { filter: '', sort } }]);
});

it("replaces a continued run's entry, and gives it only the plan of its last list", async () => {
  const server = new FakeServer({
    'etcdList/list': ({ listId, more }: ListParams) => done({ listId, isContinued: Boolean(more) }),
    'etcdList/etcdCost': () => ({ lists: [] }),
  });
  const { ask, history } = await setup(server);
  const run = await ask('list', list('a'));
  await ask('list', { ...list('b'), more: { run } });
  await ask('etcdCost', { listId: 'a' });
  expect(history.entries().map(({ etcdCost }) => etcdCost)).toEqual([undefined]);
  await ask('etcdCost', { listId: 'b' });
  expect(history.entries()).toMatchObject([{ listId: 'b', etcdCost: { lists: [] } }]);
});

it('gives the next page the pin that the last one kept', async () => {
  const { ask } = await setup(new FakeServer({}));
  await ask('keepPin', { pin: { isAutomatic: false } });
  expect(await ask('ready', null)).toMatchObject({ keptPin: { isAutomatic: false } });
});

it('sends the page the whole list that it is to repeat', async () => {
  const { bridge, named } = await setup(new FakeServer({}));
  const view = { filter: 'web', sort: null };
  const repeats = listOfEntry({ at: 1, connection: 'prod', query, requests: [], total, view });
  bridge.runQuery({ handle, query, follow: false, repeats, onEnd: () => undefined });
  await expect.poll(() => named('runQuery')).toMatchObject([{ repeats: { view } }]);
});
