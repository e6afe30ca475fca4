import { afterEach, expect, it } from 'vitest';
import { CancellationToken } from 'vscode-languageserver/node';
import { utf8 } from '#common/cluster/bytes';
import { systemClock, type Clock } from '#common/time/clock';
import { silentLog } from '#common/process/log';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { connect } from '#engine/etcd/connect';
import { createFeatureChecker } from '#engine/etcd/features';
import { ConnectionHolder } from '#lsp/connections/connectionHolder';
import { engineGates } from '#lsp/connections/known/engineGates';
import { registerRuns } from '#lsp/lists/run';
import type { SendEvents } from '#lsp/lists/listEventSender';
import { EtcdConnection } from '#lsp/connections/etcd/etcdConnection';
import { etcdSource } from '#engine/sources/etcdSource';
import { WatchCacheManager } from '#lsp/watchCaches/watchCacheManager';
import { createRouter } from '#lsp/requests/router';
import { ServerSettings } from '#lsp/editor/settings';
import type { ListDone, ListEvent, ListQuery } from '#protocol/model';
import { createStoreMetrics } from '#engine/ownMetrics/storeMetrics';
import { query } from '../../client/support';

const undoing: (() => unknown)[] = [];
afterEach(async () => {
  for (const undo of undoing.splice(0).reverse()) await undo();
});

interface ListingOptions {
  readonly clock?: Clock;
  readonly over?: Partial<ListQuery>;
  readonly unreadable?: readonly string[];
  readonly report?: (text: string) => void;
}

async function listing(
  sendEvents: SendEvents,
  resource = query.resource,
  given: object = {},
  { clock = systemClock, over, unreadable = ['a', 'b'], report }: ListingOptions = {},
) {
  const etcd = await startDemoEtcd();
  undoing.push(() => etcd.stop());
  for (let n = 0; n < (resource === 'pods' ? 2000 : 0); n++) {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'web', name: `p${n}` } };
    etcd.store.put(utf8(`/registry/pods/web/p${n}`), utf8(JSON.stringify(pod)));
  }
  for (const name of unreadable) {
    etcd.store.put(utf8(`/registry/leases/kube-system/${name}`), utf8('{"kind":'));
  }
  const holder = new ConnectionHolder(() => undefined);
  undoing.push(() => {
    holder.end();
  });
  holder.trust();
  const opening = (_: AbortSignal, onChange: () => void) =>
    Promise.resolve(
      new EtcdConnection({
        name: 'x',
        id: { kind: 'etcd', id: 'x' },
        source: etcdSource({
          reader: connect({ endpoints: [etcd.endpoint] }),
          root: '/registry',
          encryption: undefined,
          features: createFeatureChecker(systemClock),
        }),
        access: { endpoints: [etcd.endpoint] },
        clock: systemClock,
        onChange,
      }),
    );
  await holder.replace('x', opening, new AbortController().signal);
  const handlers = new Map<string, (...given: unknown[]) => Promise<unknown>>();
  const router = createRouter(
    { onRequest: (method, handler) => handlers.set(method, handler) },
    { fault: () => undefined, failure: () => undefined },
    holder,
  );
  const settings = new ServerSettings(() => undefined);
  settings.update(given);
  const metrics = createStoreMetrics();
  registerRuns(router, {
    confirmRead: () => Promise.resolve(false),
    holder,
    settings,
    sendEvents,
    onTaken: () => undefined,
    onRun: () => undefined,
    startProgress: () => ({
      signal: new AbortController().signal,
      report: (text) => report?.(text),
      end: () => undefined,
    }),
    clock,
    log: silentLog,
    metrics,
    caches: new WatchCacheManager({
      limitMiB: () => 256,
      gates: () => engineGates(holder, settings),
      send: () => undefined,
      clock,
      log: silentLog,
      metrics,
    }),
  });
  const params = { listId: 'l', follow: true, confirmed: over !== undefined };
  const asked = {
    ...params,
    query: { ...query, resource, labelSelector: '', limit: '500', ...over },
  };
  return handlers.get('etcdList/list')?.(asked, CancellationToken.None) as Promise<ListDone>;
}

it.each([
  ['the first batch of rows', 0],
  ['a later one', 2],
])('reports why a list stopped when sending fails for %s', async (_, after) => {
  let batches = 0;
  const done = await listing((events) => {
    const hasRows = events.some(({ body }) => body.kind === 'rows');
    if (hasRows) batches += 1;
    return batches > after
      ? Promise.reject(new RangeError('Invalid string length'))
      : Promise.resolve();
  });
  expect(done.failure).toEqual({
    code: 'internal',
    sentence:
      'The list stopped because its rows could not be sent to VS Code (Invalid string length). Run it again with a smaller limit.',
  });
  expect(done.total.requests).toBeGreaterThan(0);
  expect(batches).toBe(after + 1);
});

it('reports all unreadable objects unless AllowUnsafeMalformedObjectDeletion is off', async () => {
  const sentenceWith = async (given: object): Promise<string | undefined> =>
    (await listing(() => Promise.resolve(), 'leases', given)).failure?.sentence;
  const first = '/registry/leases/kube-system/a cannot be read: ';
  const both =
    /kube-system\/a cannot be read: .*; \/registry\/leases\/kube-system\/b cannot be read: .* list the others\.$/;
  expect(await sentenceWith({})).toMatch(both);
  const featureGates = { AllowUnsafeMalformedObjectDeletion: false };
  const alone = await sentenceWith({ featureGates });
  expect([alone?.startsWith(first), both.test(alone ?? '')]).toEqual([true, false]);
});

it.each<[string, Partial<ListQuery>]>([
  ['pages', { readMode: 'pages' }],
  ['one stream', { limit: '', readMode: 'stream' }],
  ['the watch cache', { limit: '', serveFrom: 'watchCache' }],
])('counts the wait for the client only while a stream arrives: %s', async (_, over) => {
  // Only the client takes time: a minute for each batch that is full of rows.
  let ms = 0;
  const clock = { now: () => Date.now(), monotonic: () => ms };
  const times: number[] = [];
  const send: SendEvents = async (events) => {
    for (const { body } of events) if (body.kind === 'request') times.push(body.request.durationMs);
    if (!events.some(({ body }) => body.kind === 'rows' && body.rows.length === 500)) return;
    await new Promise(setImmediate);
    ms += 60_000;
  };
  const { total } = await listing(send, 'pods', {}, { clock, over });
  expect(ms).toBeGreaterThan(0);
  const isStream = over.readMode === 'stream';
  expect(total).toMatchObject({ returned: 2000 });
  expect(total.durationMs > 0).toBe(isStream);
  if (!isStream) expect(times.filter((time) => time !== 0)).toEqual([]);
});

it('reports the progress of the first and the last of many quick pages', async () => {
  const reports: string[] = [];
  const clock = { now: () => Date.now(), monotonic: () => 0 };
  const options = { clock, over: { limit: '100' }, report: (text: string) => reports.push(text) };
  await listing(() => Promise.resolve(), 'pods', {}, options);
  expect(reports).toEqual(['100 rows', '2,000 rows']);
});

it('counts the skipped objects that it does not name', async () => {
  const unreadable = Array.from({ length: 1200 }, (_, index) => `lease-${index}`);
  const options = { unreadable, over: { skipUnreadable: true } };
  const done = await listing(() => Promise.resolve(), 'leases', {}, options);
  expect([done.unreadable.length, done.skipped]).toEqual([1000, 1200]);
});

it("sends the time to each reply's first byte, and its bytes while it arrives", async () => {
  // Each piece of a reply seems to take a second.
  let ms = 0;
  const clock = { now: () => ms, monotonic: () => (ms += 1000) };
  const bodies: ListEvent['body'][] = [];
  const send: SendEvents = (events) => {
    bodies.push(...events.map(({ body }) => body));
    return Promise.resolve();
  };
  await listing(send, 'pods', {}, { clock, over: {} });
  const updates = bodies.filter((body) => body.kind === 'request');
  expect(updates.some(({ arriving }) => (arriving?.received ?? 0) > 0)).toBe(true);
  const answered = updates.filter(({ done, request }) => done && request.bytes > 0);
  expect(answered.map(({ request, arriving }) => [typeof request.firstByteMs, arriving])).toEqual(
    Array(4).fill(['number', undefined]),
  );
});
