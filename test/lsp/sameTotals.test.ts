/** The panel, a query file and the command line show the same cost for the same list. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { CancellationToken } from 'vscode-jsonrpc/node';
import { Emitter } from '#client/common/emitter';
import { Collected } from '#client/queries/collected';
import { Lists, type ListServer } from '#client/queries/lists';
import { receiptText } from '#client/queries/receiptText';
import { resultsText } from '#client/queries/resultText';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { takeHandle } from '#protocol/messages/handle';
import type { ListEvent, ListQuery } from '#protocol/model';
import type { PanelClient } from '#protocol/messages/panelRpc';
import type { ConnectionStatus } from '#protocol/connections/status';
import { receiptTotal } from '#test/lists/receiptTotal';
import { runCommand } from '#test/processes/inProcess';
import { connectTo, query, useServer, type Client } from '#test/processes/lspClient';
import { Controller } from '../../webview/panel/controller';
import type { Run } from '../../webview/panel/run/run';
import { initialState } from '../../webview/panel/state/state';
import { Store } from '../../webview/panel/state/store';
import { ownReadsText } from '../../webview/panel/run/totalsText';
import { planText } from '#test/planText';

const server = useServer();

beforeAll(() => {
  vi.stubGlobal('requestAnimationFrame', () => 1);
});

afterAll(() => {
  vi.unstubAllGlobals();
});

/** Runs the panel's own controller, with its requests passed on to the language server. */
async function inPanel(
  client: Client,
  status: ConnectionStatus,
  asked: ListQuery,
  follow: boolean,
): Promise<Run> {
  const store = new Store({ ...initialState(), ready: true, status, query: asked });
  const call = (method: string, params: unknown): Promise<unknown> => {
    if (method === 'confirmUnlimited') return Promise.resolve({ yes: true });
    if (method === 'taken') return client.notify('etcdList/taken', params);
    return client.rpc.sendRequest(`etcdList/${method}`, params);
  };
  const controller = new Controller(store, { call } as unknown as PanelClient, () => undefined);
  client.rpc.onNotification('etcdList/listEvents', (events: ListEvent[]) => {
    store.dispatch({ type: 'events', events });
    controller.lists.taken(events);
  });
  await controller.lists.runGiven({
    query: controller.store.state.query,
    extent: follow ? 'all' : 1,
  });
  controller.dispose();
  if (store.state.run === null) throw new Error('The panel did not run the list.');
  return store.state.run;
}

async function inQueryFile(client: Client, asked: ListQuery, follow: boolean) {
  const listEvents = new Emitter<readonly ListEvent[]>();
  client.rpc.onNotification('etcdList/listEvents', (events: ListEvent[]) => {
    listEvents.fire(events);
  });
  const lists = new Lists({ ...client, listEvents } as ListServer, () => Promise.resolve(true));
  const collected = new Collected('pods', 0);
  collected.query = asked;
  const done = await lists.run(
    { query: asked, follow, handle: takeHandle(await client.request('etcdList/status', null)) },
    (body) => {
      collected.take(body);
    },
    CancellationToken.None,
  );
  collected.done(done);
  return {
    results: resultsText([collected], 0),
    lens: receiptText({ at: 0, connection: 1, total: done.total }, 0),
    progress: collected.progress,
  };
}

async function onCommandLine(etcd: DemoEtcd, asked: ListQuery, follow: boolean): Promise<string> {
  const { stderr } = await runCommand([
    ...['get', 'pods', '-A', '-o', 'name', '--verbose', '--endpoints', etcd.endpoint],
    ...(asked.limit === '' ? ['--chunk-size=0'] : [`--limit=${asked.limit}`]),
    ...(asked.labelSelector === '' ? [] : ['-l', asked.labelSelector]),
    ...(asked.readMode === 'pages' ? ['--stream=off'] : []),
    ...(follow ? ['--follow'] : []),
  ]);
  return stderr;
}

/** The counts, the cost without its time, and the requests with fixed pages. */
const totalLines = (text: string): string[] =>
  text
    .split('\n')
    .filter((line) => / fetched : | · revision |^with a fixed page size /.test(line))
    .map((line) => line.replace(/ · [\d.,]+ m?s · /, ' · '));

describe.each([true, false])('RangeStream: %s', (rangeStream) => {
  let etcd: DemoEtcd;

  beforeAll(async () => {
    etcd = await startDemoEtcd({ rangeStream });
    await seedCluster(etcd.store, { pods: 600 });
  });

  afterAll(() => etcd.stop());

  async function connected(): Promise<[Client, ConnectionStatus]> {
    const client = await server.start();
    return [client, await connectTo(client, etcd.endpoint)];
  }

  it.each<[string, Partial<ListQuery>, boolean, string, number]>([
    ['with a limit', { limit: '50' }, false, '1 request', 50],
    ['with doubling pages', { limit: '50', labelSelector: 'a=b' }, false, '4 requests', 600],
    ['followed', { limit: '250' }, true, '3 requests', 600],
    ['without a limit', { limit: '' }, false, '1 request', 600],
    [
      'without a limit, with a selector',
      { limit: '', labelSelector: 'a=b' },
      false,
      '1 request',
      600,
    ],
    ['without a limit, in one reply', { limit: '', readMode: 'pages' }, false, '1 request', 600],
  ])('gives the same totals for a list %s', async (_, over, follow, requests, keys) => {
    const asked = query(over);
    const run = await inPanel(...(await connected()), asked, follow);
    const file = await inQueryFile((await connected())[0], asked, follow);
    const line = await onCommandLine(etcd, asked, follow);

    const [read, took, size, , rows] = planText(run).split(/ [·→] /);
    const returned = asked.labelSelector === '' ? keys : 0;
    const asRequests = took?.replace('stream', 'request');
    expect([read, asRequests, rows]).toEqual([`${keys} keys`, requests, `${returned} Pods`]);
    expect(file.lens).toMatch(
      new RegExp(`^${keys} keys in ${requests.replace(' ', ' etcd ')} · ${returned} rows · `),
    );
    expect(file.progress).toBe(`${returned} rows · ${requests}`);
    expect(totalLines(file.results)).toEqual(totalLines(line));
    expect(line).toMatch(
      new RegExp(
        `^${keys} fetched : .*\n${requests} · (\\d+ LIST requests · 1,050 keys counted · )?${size} · `,
        'm',
      ),
    );

    const sampled = /ot in these totals: \d requests? to plan the read \(100 keys, /;
    const isUnlimited = asked.limit === '';
    // The editor measures before its question, which is no part of the list.
    expect(sampled.test(ownReadsText(run))).toBe(false);
    expect(sampled.test(file.results)).toBe(false);
    expect(sampled.test(line)).toBe(isUnlimited && !receiptTotal(run.total).streamed);
  });
});
