/** A run counts the bytes that arrive, and asks before it starts a request beyond 20 MB. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { PausableClock } from '#lsp/lists/pausableClock';
import { Questions, ReadGuard } from '#lsp/lists/readGuard';
import type { ListParams, ListQuery } from '#protocol/model';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import {
  connectTo,
  listOnAnySource,
  query,
  useServer,
  type Client,
} from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const server = useServer();

const TEXT = 'x'.repeat(1_000_000);
const MAPS = { resource: 'configmaps', namespace: 'shop', readMode: 'auto' } as const;

/** 36 MB in all. Each sixth has the label `keep`. */
const objects = Array.from({ length: 36 }, (_, i) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: {
    namespace: 'shop',
    name: `map-${10 + i}`,
    labels: i % 6 === 5 ? { keep: 'yes' } : {},
  },
  data: { text: TEXT },
}));

async function onEtcd(): Promise<Client> {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  for (const object of objects) {
    const key = `/registry/configmaps/shop/${object.metadata.name}`;
    etcd.store.put(Buffer.from(key), Buffer.from(JSON.stringify(object)));
  }
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  return client;
}

async function onContext(): Promise<Client> {
  vi.stubEnv('KUBECONFIG', (await startFakeCluster(objects)).kubeconfig);
  onTestFinished(() => void vi.unstubAllEnvs());
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod' });
  return client;
}

const questionsOf = ({ events }: Client): string[] =>
  events.flatMap(({ body }) => (body.kind === 'question' ? body.text : []));

/** Runs a list that must ask, and answers. */
async function answer(
  client: Client,
  isAgreed: boolean,
  asked: Partial<ListQuery>,
  how: Partial<ListParams>,
) {
  client.events.length = 0;
  const stop = new CancellationTokenSource();
  const listing = listOnAnySource(
    client,
    { ...MAPS, ...asked },
    { asks: true, ...how },
    stop.token,
  );
  await waitFor(() => questionsOf(client).length > 0);
  if (isAgreed) await client.request('etcdList/readOn', { id: 'list' });
  else stop.cancel();
  return { run: await listing, questions: questionsOf(client) };
}

describe.each([
  ['etcd', onEtcd],
  ['a context', onContext],
])('on %s', (_, connect) => {
  it('stops if the user declines, counts from zero again, and reads all if they agree', async () => {
    const client = await connect();
    const declined = await answer(client, false, { limit: '7' }, { follow: true });
    expect(declined.questions).toEqual([
      'Read 21 MB for 21 ConfigMaps so far, with 15 more to come. Read the rest?',
    ]);
    const { run } = declined;
    expect(run).toMatchObject({
      failure: { code: 'cancelled' },
      extent: 3,
      total: { requests: 3 },
    });

    const how = { asks: true, follow: true, more: { run } };
    const whole = await listOnAnySource(client, { ...MAPS, limit: '7' }, how);
    expect(whole).toMatchObject({ extent: 'all', total: { requests: 6, returned: 36 } });
    expect(whole.failure).toBeUndefined();

    const agreed = await answer(client, true, { limit: '7' }, { pages: 5 });
    expect(agreed.questions).toHaveLength(1);
    expect(agreed.run).toMatchObject({ extent: 5, total: { requests: 5, returned: 35 } });
  });

  it('does not call the pages that it adds to a run all that was read so far', async () => {
    const client = await connect();
    const run = await listOnAnySource(client, { ...MAPS, limit: '7' });
    const { questions } = await answer(
      client,
      false,
      { limit: '7' },
      { follow: true, more: { run } },
    );
    expect(questions).toEqual([
      'Read another 21 MB for 21 ConfigMaps, with 8 more to come. Read the rest?',
    ]);
  });

  it('asks within one page of a search, which then has no token', async () => {
    const { run, questions } = await answer(
      await connect(),
      false,
      { limit: '1', contains: 'nowhere' },
      {},
    );
    expect(questions).toEqual([
      expect.stringMatching(/^Read \d\d MB for 0 ConfigMaps so far\. Read/),
    ]);
    expect(run).toMatchObject({ failure: { code: 'cancelled' }, resume: null });
    expect(run.bytes).toBeLessThan(36e6);
  });

  it('asks about the list with which a watch begins', async () => {
    const client = await connect();
    const stop = new CancellationTokenSource();
    const params = {
      watchId: 'w',
      query: query({ ...MAPS, limit: '7' }),
      revision: '0',
      asks: true,
    };
    const watching = client.request('etcdList/watch', params, stop.token).catch(() => undefined);
    const until = async (isFound: (update: string) => boolean): Promise<void> => {
      let update = '';
      while (!isFound(update)) {
        update = JSON.stringify(await client.request('etcdList/watchUpdate', { watchId: 'w' }));
      }
    };
    await until((update) => update.includes('Read 21 MB for 21 ConfigMaps so far'));
    await client.request('etcdList/readOn', { id: 'w' });
    await until((update) => update.includes('"listed"'));
    stop.cancel();
    await watching;
  });
});

it('asks in a search of every kind on a context', async () => {
  const asked = {
    resource: '/registry/',
    namespace: '',
    readMode: 'auto',
    contains: 'nowhere',
  } as const;
  const { run, questions } = await answer(await onContext(), false, asked, {});
  expect(questions).toEqual([
    expect.stringMatching(/^Read \d\d MB for 0 \w+ so far\. Read the rest/),
  ]);
  expect(run.failure?.code).toBe('cancelled');
});

it.each<[string, Partial<ListQuery>, Partial<ListParams>]>([
  ['pages below 20 MB', { limit: '6' }, { pages: 3 }],
  ['pages that pass 20 MB with their last request', { limit: '18' }, { follow: true }],
  ['a stream', { limit: '', readMode: 'stream' }, { confirmed: true }],
  ['a client that cannot answer', { limit: '7' }, { follow: true, asks: false }],
])('does not ask for %s', async (_, asked, how) => {
  const client = await onEtcd();
  const run = await listOnAnySource(client, { ...MAPS, ...asked }, { asks: true, ...how });
  expect([run.failure, questionsOf(client)]).toEqual([undefined, []]);
});

it.each([
  ['etcd', 1],
  ['demo', 0],
  ['snapshot', 0],
] as const)('asks on a source of the kind %s %i times', async (kind, times) => {
  const stop = new AbortController();
  const sendQuestion = vi.fn(() => stop.abort());
  const read = { id: 'a', asks: true, connection: { id: { kind, id: 'x' } }, signal: stop.signal };
  const guard = new Questions({ handle: () => undefined }).guard({ ...read, sendQuestion });
  guard.addServedPage({ n: 1, limit: 0, rows: 1, bytes: 21e6, durationMs: 1 }, true);
  await Promise.allSettled([guard.beforeRequest(), guard.beforeRequest()]);
  expect(sendQuestion).toHaveBeenCalledTimes(times);
});

it('stops the clock of its list while it waits for the answer', async () => {
  let ms = 0;
  const clock = new PausableClock({ now: () => ms, monotonic: () => ms });
  const guard = new ReadGuard(() => Promise.resolve(void (ms += 60_000)));
  guard.addServedPage({ n: 1, limit: 0, rows: 1, bytes: 21e6, durationMs: 1 }, true);
  await guard.beforeRequest(clock);
  expect([ms, clock.monotonic()]).toEqual([60_000, 0]);
});
