import { describe, expect, it } from 'vitest';
import { CancellationTokenSource } from 'vscode-languageserver/node';
import { MAX_BATCH_ROWS } from '#lsp/lists/listEventSender';
import { takeHandle } from '#protocol/messages/handle';
import type { WatchUpdate } from '#protocol/messages/watch';
import type { ListQuery } from '#protocol/model';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import {
  connectTo,
  listOnAnySource,
  query,
  refusalOf,
  useServer,
  type Client,
} from '#test/processes/lspClient';

const server = useServer();

async function connect() {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const put = (name: string, app: string): void => {
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'a', name, labels: { app } },
    };
    etcd.store.put(Buffer.from(`/registry/pods/a/${name}`), Buffer.from(JSON.stringify(pod)));
  };
  put('first', 'web');
  const client = await server.start();
  const status = await connectTo(client, etcd.endpoint);
  const handle = takeHandle(status);
  const params = {
    watchId: 'w',
    query: query({ labelSelector: 'app=web' }),
    revision: '0',
    handle,
  };
  const watch = (over = {}) => refusalOf(client.request('etcdList/watch', { ...params, ...over }));
  const next = () => client.request('etcdList/watchUpdate', { watchId: 'w' });
  const readUntil = async (last: string): Promise<WatchUpdate[]> => {
    const update = (await next())!;
    return update.steps.some(({ kind }) => kind === last)
      ? [update]
      : [update, ...(await readUntil(last))];
  };

  /** Watches until a step of this kind, and returns the changes that the rows name. */
  const changesUntil = async (last: string, over: object) => {
    const stop = new CancellationTokenSource();
    const ended = refusalOf(client.request('etcdList/watch', { ...params, ...over }, stop.token));
    const rows = (await readUntil(last)).flatMap(({ steps }) => steps);
    stop.cancel();
    await ended;
    return rows.flatMap((step) => ('row' in step ? (step.row.changes ?? []) : []));
  };
  return { client, store: etcd.store, put, watch, next, readUntil, changesUntil };
}

it('sends all changes in bounded updates, and ends with the connection', async () => {
  const { client, put, watch, next, readUntil } = await connect();
  const ended = watch();
  const start = (await readUntil('watching')).flatMap(({ steps }) => steps);
  expect(start.map(({ kind }) => kind)).toEqual(['listing', 'row', 'listed', 'watching']);
  put('other', 'db');
  for (let n = 0; n < 600; n++) put(`pod-${n}`, 'web');
  put('first', 'db');
  const updates = await readUntil('DELETED');
  expect(updates.flatMap(({ steps }) => steps)).toHaveLength(601);
  for (const { steps } of updates) expect(steps.length).toBeLessThanOrEqual(MAX_BATCH_ROWS);
  for (const { steps, isBehind } of updates) expect(isBehind).toBe(steps.length === MAX_BATCH_ROWS);
  expect(updates.at(-1)?.cost).toMatchObject({ read: 602, matched: 601 });
  await client.request('etcdList/disconnect', null);
  expect((await ended).failure).toMatchObject({ sentence: 'The connection was closed.' });
  expect(await next()).toBeNull();
});

it('counts what a search could not read, in its new list and in the changes', async () => {
  const { client, store, watch, readUntil } = await connect();
  const putSecret = (name: string): void => {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { namespace: 'a', name } };
    store.put(Buffer.from(`/registry/secrets/a/${name}`), Buffer.from(JSON.stringify(secret)));
  };
  putSecret('db');
  const ended = watch({ query: query({ resource: 'secrets', contains: 'wanted' }) });
  expect((await readUntil('watching')).at(-1)?.unsearched).toContain(
    '1 watched revision: 1 masked',
  );
  putSecret('db');
  putSecret('wanted');
  expect((await readUntil('ADDED')).at(-1)?.unsearched).toContain('2 watched revisions: 2 masked');
  await client.request('etcdList/disconnect', null);
  await ended;
});

it('says how many revisions it refused to replay', async () => {
  const { client, store, watch, readUntil } = await connect();
  const revision = String(store.revision);
  store.putAll(Buffer.from('/busy'), Array(5001).fill(Buffer.from('1')) as Uint8Array[]);
  const ended = watch({ revision });
  const steps = (await readUntil('watching')).flatMap((update) => update.steps);
  expect(steps[0]).toEqual({ kind: 'expired', retryInMs: 0, refusedReplay: 5001 });
  await client.request('etcdList/disconnect', null);
  await ended;
});

it('refuses the rows of another connection, and an invalid revision', async () => {
  const { watch } = await connect();
  expect(
    (await watch({ handle: { number: 0, name: 'old', source: null } })).failure.sentence,
  ).toContain('connection changed');
  expect((await watch({ revision: 'x' })).failure.sentence).toBe(
    '"revision" of the parameters must be a revision in digits.',
  );
});

it('refuses a second watch with the same ID', async () => {
  const { client, watch } = await connect();
  const first = watch();
  expect((await watch()).failure.sentence).toBe('This watch is already running.');
  await client.request('etcdList/disconnect', null);
  await first;
});

it('names the first change of an object on any page of the list, and counts it once after a pause', async () => {
  const { client, store, put, changesUntil } = await connect();
  put('second', 'web');
  const paged = query({ limit: '1' });
  const list = (listId: string, more = {}) =>
    client.request('etcdList/list', {
      listId,
      query: paged,
      follow: false,
      confirmed: false,
      ...more,
    });
  await list('two', { more: { run: await list('one') } });
  await list('of a query file', { query: query({ resource: 'nodes' }), silent: true });
  await list('of the same query in a file', { silent: true });
  const revision = String(store.revision);
  put('first', 'db');
  put('second', 'db');
  put('last', 'db');

  const watchChanges = () => changesUntil('ADDED', { query: paged, revision });
  const once = { text: 'metadata.labels.app', count: 1 };
  expect(await watchChanges()).toMatchObject([once, once, { text: 'created' }]);
  expect(await watchChanges()).toMatchObject([once, once, { text: 'created' }]);
});

it('names a change that only a later run of the query has listed', async () => {
  const { client, store, put, changesUntil } = await connect();
  const revision = String(store.revision);
  put('first', 'db');
  put('first', 'mail');
  await listOnAnySource(client, { limit: '5' });
  put('last', 'db');
  const changes = await changesUntil('ADDED', { query: query({ limit: '5' }), revision });
  expect(changes.map(({ text }) => text)).toContain('metadata.labels.app');
});

it('does not compare a new object with one that an earlier list already lacked', async () => {
  const { store, put, changesUntil } = await connect();
  const listAgain = () => changesUntil('watching', { query: query() });
  await listAgain();
  store.delete(Buffer.from('/registry/pods/a/first'));
  await listAgain();
  put('first', 'db');
  expect(await listAgain()).toMatchObject([{ text: 'while not watching: created' }]);
});

describe('a new list after a gap', () => {
  const paged = query({ limit: '1' });

  /** Has the Pods `first` and `second`, which `read` may list, and then gets a third. */
  async function changesAfter(read: (client: Client) => Promise<ListQuery>): Promise<string[]> {
    const { client, put, changesUntil } = await connect();
    put('second', 'web');
    const watched = await read(client);
    put('third', 'web');
    return (await changesUntil('watching', { query: watched })).map(({ text }) => text);
  }

  it('marks only the object that a complete run lacked', async () => {
    const changes = await changesAfter(async (client) => {
      const run = await listOnAnySource(client, paged);
      return (await listOnAnySource(client, paged, { more: { run } })).query;
    });
    expect(changes).toEqual(['while not watching: created']);
  });

  it.each<[string, (client: Client) => Promise<ListQuery>]>([
    ['no run', () => Promise.resolve(paged)],
    ['a first page', async (client) => (await listOnAnySource(client, paged)).query],
    [
      'a run from a token',
      async (client) => {
        const { total } = await listOnAnySource(client, paged);
        return (await listOnAnySource(client, { ...paged, continueToken: total.continue })).query;
      },
    ],
    [
      'a run whose first page is no longer kept',
      async (client) => {
        const run = await listOnAnySource(client, paged, { silent: true });
        return (await listOnAnySource(client, paged, { more: { run } })).query;
      },
    ],
  ])('marks nothing after %s', async (_, read) => {
    expect(await changesAfter(read)).toEqual([]);
  });
});
