/** A run counts the bytes that arrive, and asks before it starts a request beyond 20 MB. */
import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { systemClock } from '#common/time/clock';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { PausableClock } from '#lsp/lists/pausableClock';
import { ReadGuard } from '#lsp/lists/readGuard';
import type { SourceId } from '#protocol/connections/sources';
import { takeHandle } from '#protocol/messages/handle';
import type { ListParams, ListQuery } from '#protocol/model';
import * as unlimited from '#protocol/queries/unlimited';
import { CONFIRM_READ, type ReadQuestion } from '#protocol/queries/unlimited';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { lowerLimit } from '#test/lowerLimit';
import {
  connectTo,
  listOnAnySource,
  query,
  refusalOf,
  statusWhere,
  useServer,
  type Client,
} from '#test/processes/lspClient';

const server = useServer();

const TEXT = 'x'.repeat(9850);
const MAPS = { resource: 'configmaps', namespace: 'shop', readMode: 'auto' } as const;

/** 360 kB in all, for a limit of 200 kB. Each sixth has the label `keep`. */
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

const askBeyond200Kb = (): void => lowerLimit(unlimited, 'MAX_LIGHT_BYTES', 200_000);

async function onEtcd(): Promise<Client> {
  askBeyond200Kb();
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
  askBeyond200Kb();
  vi.stubEnv('KUBECONFIG', (await startFakeCluster(objects)).kubeconfig);
  onTestFinished(() => void vi.unstubAllEnvs());
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod' });
  return client;
}

/** Answers each question in the same way. Returns the list to which their texts are added. */
function answerWith({ rpc }: Client, reply: () => boolean | Promise<boolean>): string[] {
  const questions: string[] = [];
  rpc.onRequest<boolean, never>(CONFIRM_READ, ({ text }: ReadQuestion) => {
    questions.push(text);
    return reply();
  });
  return questions;
}

/** Runs a list, and answers its questions. */
async function answer(
  client: Client,
  isAgreed: boolean,
  asked: Partial<ListQuery>,
  how: Partial<ListParams>,
) {
  const questions = answerWith(client, () => isAgreed);
  const run = await listOnAnySource(client, { ...MAPS, ...asked }, { asks: true, ...how });
  return { run, questions };
}

describe.each([
  ['etcd', onEtcd],
  ['a context', onContext],
])('on %s', (_, connect) => {
  it('stops if the user declines, counts from zero again, and reads all if they agree', async () => {
    const client = await connect();
    const declined = await answer(client, false, { limit: '7' }, { follow: true });
    expect(declined.questions).toEqual([
      'This list has read 210 kB for 21 ConfigMaps so far, with 15 more to come. Read the rest?',
    ]);
    const { run } = declined;
    expect(run).toMatchObject({
      failure: { code: 'cancelled', isDeclined: true },
      pagesRead: 3,
      total: { requests: 3 },
    });

    const how = { asks: true, follow: true, more: { run } };
    const whole = await listOnAnySource(client, { ...MAPS, limit: '7' }, how);
    expect(whole).toMatchObject({ follow: true, total: { requests: 6, returned: 36 } });
    expect(whole.failure).toBeUndefined();

    const agreed = await answer(client, true, { limit: '7' }, { pages: 5 });
    expect(agreed.questions).toHaveLength(1);
    expect(agreed.run).toMatchObject({ pagesRead: 5, total: { requests: 5, returned: 35 } });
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
      'This list has read 210 kB for 21 ConfigMaps since you continued it, with 8 more to come. Read the rest?',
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
      expect.stringMatching(/^This list has read \d{3} kB for 0 ConfigMaps so far\. Read/),
    ]);
    expect(run).toMatchObject({ failure: { code: 'cancelled' }, resume: null });
    expect(run.bytes).toBeLessThan(360_000);
  });

  it('ends a watch if the user declines the list with which it begins', async () => {
    const client = await connect();
    const questions = answerWith(client, () => false);
    const watched = { watchId: 'w', query: query({ ...MAPS, limit: '7' }), revision: '0' };
    expect(await client.request('etcdList/watch', { ...watched, asks: true })).toBeNull();
    expect(questions).toEqual([
      'This list has read 210 kB for 21 ConfigMaps so far. Read the rest?',
    ]);
  });
});

it('asks about the connection that reads, while another one is being opened', async () => {
  const client = await onEtcd();
  const handle = takeHandle(await client.request('etcdList/status', null));
  const silent = createServer().listen(0, '127.0.0.1');
  server.after(() => silent.close());
  await once(silent, 'listening');
  const { port } = silent.address() as AddressInfo;
  const attempt = refusalOf(connectTo(client, `127.0.0.1:${port}`, 'other'));
  await statusWhere(client, (status) => status.state === 'connecting' && status.name === 'other');

  const questions: ReadQuestion[] = [];
  client.rpc.onRequest<boolean, never>(CONFIRM_READ, (question: ReadQuestion) => {
    questions.push(question);
    return false;
  });
  const maps = query({ ...MAPS, limit: '7' });
  await listOnAnySource(client, maps, { asks: true, follow: true, handle });
  await client.request('etcdList/watch', { watchId: 'w', query: maps, revision: '0', asks: true });
  expect(questions).toMatchObject([{ handle }, { handle }]);

  await client.request('etcdList/disconnect', null);
  await attempt;
});

it('takes a question that fails for a no', async () => {
  const client = await onEtcd();
  answerWith(client, () => Promise.reject(new Error('No dialog.')));
  const run = await listOnAnySource(client, { ...MAPS, limit: '7' }, { asks: true, follow: true });
  expect(run).toMatchObject({ failure: { code: 'cancelled' }, total: { returned: 21 } });
});

it('stops while its question is open', async () => {
  const client = await onEtcd();
  const stop = new CancellationTokenSource();
  answerWith(client, () => new Promise(() => stop.cancel()));
  const how = { asks: true, follow: true };
  const run = await listOnAnySource(client, { ...MAPS, limit: '7' }, how, stop.token);
  expect(run).toMatchObject({ failure: { code: 'cancelled' }, total: { returned: 21 } });
  expect(run.failure).not.toHaveProperty('isDeclined');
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
    expect.stringMatching(/^This list has read \d{3} kB for 0 \w+ so far\. Read the rest/),
  ]);
  expect(run.failure?.code).toBe('cancelled');
});

it.each([
  ['etcd', onEtcd, { limit: '7' }],
  ['a context', onContext, { limit: '7' }],
  ['every kind of a context', onContext, { resource: '/registry/', contains: 'nowhere' }],
])("leaves the wait for a yes out of a list's time on %s", async (_, connect, asked) => {
  const client = await connect();
  const dayMs = 86_400_000;
  const questions = answerWith(client, () => {
    const clock = vi.spyOn(systemClock, 'monotonic');
    clock.mockImplementation(() => performance.now() + dayMs);
    server.after(() => clock.mockRestore());
    return true;
  });
  const run = await listOnAnySource(client, { ...MAPS, ...asked }, { asks: true, follow: true });
  expect([run.failure, questions.length]).toEqual([undefined, 1]);
  expect(Math.round(run.total.durationMs / dayMs)).toBe(0);
});

it.each<[string, Partial<ListQuery>, Partial<ListParams>]>([
  ['pages below the limit', { limit: '6' }, { pages: 3 }],
  ['pages that pass the limit with their last request', { limit: '18' }, { follow: true }],
  ['a stream', { limit: '', readMode: 'stream' }, { confirmed: true }],
  ['a client that cannot answer', { limit: '7' }, { follow: true, asks: false }],
])('does not ask for %s', async (_, asked, how) => {
  const { run, questions } = await answer(await onEtcd(), false, asked, how);
  expect([run.failure, questions]).toEqual([undefined, []]);
});

const handleOf = (kind: SourceId['kind']) => ({ number: 1, name: 'x', source: { kind, id: 'x' } });

/** A guard that has counted 21 MB. */
function fullGuard(confirm: () => Promise<boolean>, kind: SourceId['kind'], signal: AbortSignal) {
  const params = { query: query(), asks: true };
  const guard = new ReadGuard(params, handleOf(kind), confirm, signal);
  guard.addServedPage({ n: 1, limit: 0, rows: 1, bytes: 21e6, durationMs: 1 }, true);
  return guard;
}

it.each([
  ['etcd', 1],
  ['demo', 0],
  ['snapshot', 0],
] as const)('asks on a source of the kind %s %i times', async (kind, times) => {
  const confirm = vi.fn(() => Promise.resolve(true));
  const guard = fullGuard(confirm, kind, new AbortController().signal);
  await Promise.all([guard.beforeRequest(), guard.beforeRequest()]);
  expect(confirm).toHaveBeenCalledTimes(times);
});

it('counts the bytes of every kind while its requests still run', async () => {
  const confirm = vi.fn(() => Promise.resolve(true));
  const { signal } = new AbortController();
  const guard = new ReadGuard({ query: query(), asks: true }, handleOf('context'), confirm, signal);
  const soFar = { n: 1, limit: 0, rows: 1, durationMs: 1, kinds: { done: 1, total: 9 } };
  for (const bytes of [12e6, 19e6, 21e6]) {
    guard.addServedPage({ ...soFar, bytes }, false);
    await guard.beforeRequest();
    expect(confirm).toHaveBeenCalledTimes(bytes > 20e6 ? 1 : 0);
  }
});

it('does not ask about a list that was stopped already', async () => {
  const confirm = vi.fn(() => Promise.resolve(true));
  const guard = fullGuard(confirm, 'etcd', AbortSignal.abort());
  await expect(guard.beforeRequest()).rejects.toMatchObject({ code: 'cancelled' });
  expect(confirm).not.toHaveBeenCalled();
});

it('counts the wait for an answer in no duration, not even before the answer', async () => {
  let ms = 0;
  let pausedMeanwhile = 0;
  const clock = new PausableClock({ now: () => ms, monotonic: () => ms });
  const confirm = (): Promise<boolean> => {
    ms += 60_000;

    // A list of every kind reports its time when one of its other requests ends.
    pausedMeanwhile = clock.pausedMs;
    return Promise.resolve(true);
  };
  await fullGuard(confirm, 'context', new AbortController().signal).beforeRequest(clock);
  expect([pausedMeanwhile, clock.pausedMs, clock.monotonic()]).toEqual([60_000, 60_000, 0]);
});
