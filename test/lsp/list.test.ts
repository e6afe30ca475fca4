import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import type { ListDone, ListParams } from '#protocol/model';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { Gatekeeper } from '#test/lint/gatekeeper';
import {
  connectTo,
  hasGaps,
  query,
  startClient,
  startProcess,
  type Client,
} from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const pods = 3000;

describe('a list', () => {
  const gate = new Gatekeeper();
  let etcd: DemoEtcd;
  let client: Client;

  beforeAll(async () => {
    etcd = await startDemoEtcd({ onCall: gate.onCall });
    await seedCluster(etcd.store, { pods });
    client = await startClient({ progress: true });
    await connectTo(client, etcd.endpoint);
  });

  afterAll(async () => {
    await client.stop();
    await etcd.stop();
  });

  afterEach(() => {
    gate.letGo();
    client.events.splice(0);
  });

  const rowsOf = (listId: string) =>
    client.events.flatMap(({ listId: id, body }) =>
      id === listId && body.kind === 'rows' ? body.rows : [],
    );

  it('sends all rows before the response, in batches numbered without gaps', async () => {
    const params = { listId: 'all', query: query(), follow: false, confirmed: false };
    const done = await client.request('etcdList/list', params);
    expect(done.failure).toBeUndefined();
    expect(done.total).toMatchObject({ returned: pods, streamed: true, requests: 1 });
    expect(rowsOf('all')).toHaveLength(pods);
    expect(hasGaps(client.events)).toBe(false);
    const batches = client.events.flatMap(({ body }) =>
      body.kind === 'rows' ? body.rows.length : [],
    );
    expect(Math.max(...batches)).toBeLessThanOrEqual(500);
    const keys = rowsOf('all').map(({ key }) => key);
    expect(keys).toEqual([...keys].sort());
    expect(rowsOf('all')[0]).toMatchObject({ created: expect.stringMatching(/^20/) as string });
  });

  /** Opens the gate once the progress is shown: a short list has none. */
  async function listWithProgress(params: ListParams): Promise<ListDone> {
    client.progress.splice(0);
    const query = { ...params.query, readMode: 'stream' } as const;
    const done = client.request('etcdList/list', { ...params, query });
    await waitFor(() => client.progress.length > 0);
    gate.letGo();
    return await done;
  }

  it('reports the progress of a long list, with the rows of earlier pages', async () => {
    const asked = query({ limit: '700' });
    const first = { listId: 'first', query: asked, follow: false, confirmed: false };
    const more = { run: await client.request('etcdList/list', first) };
    gate.hold('/RangeStream');
    await listWithProgress({ ...first, listId: 'rest', follow: true, more });
    expect(client.progress[0]).toMatchObject({ kind: 'begin', title: 'Fetching all pages' });
    const messages = () =>
      client.progress.flatMap((each) => (each as { message?: string }).message ?? []);
    await expect
      .poll(() => client.progress.some((each) => (each as { kind: string }).kind === 'end'))
      .toBeTruthy();
    expect(messages().at(-1)).toBe('3,000 rows');
  });

  it('sends no progress for a silent list', async () => {
    gate.hold('/RangeStream');
    const asked = query({ limit: '700', readMode: 'stream' });
    const params = { listId: 'shown', query: asked, follow: true, confirmed: false };
    const silent = client.request('etcdList/list', { ...params, listId: 'silent', silent: true });
    await expect.poll(() => client.events.length).toBeGreaterThan(0);
    // The silent list started first, so its progress would be shown by now.
    await listWithProgress(params);
    expect((await silent).total.returned).toBe(pods);
    await client.request('etcdList/status', null);
    expect(
      client.progress.filter((each) => (each as { kind: string }).kind === 'begin'),
    ).toHaveLength(1);
  });

  it('waits for a slow client', async () => {
    const slow = await startProcess();
    await connectTo(slow, etcd.endpoint);
    slow.child.stdout.pause();
    const params = {
      listId: 'slow',
      query: query({ limit: '100' }),
      follow: true,
      confirmed: false,
    };
    const before = etcd.calls.length;
    const running = slow.request('etcdList/list', params);
    const asked = () => etcd.calls.length - before;
    // Paging stops once the pipe is full: wait until the number of calls stays the same.
    let last = -1;
    await waitFor(
      () => {
        const now = asked();
        const still = now === last && now > 0;
        last = now;
        return still;
      },
      { intervalMs: 200 },
    );
    expect(asked()).toBeLessThan(30);
    slow.child.stdout.resume();
    expect((await running).total.returned).toBe(pods);
    await slow.stop();
  });

  it('does not keep the server from shutting down', async () => {
    const leaving = await startProcess();
    await connectTo(leaving, etcd.endpoint);
    const before = etcd.calls.length;
    gate.hold('/RangeStream');
    const params = { listId: 'bye', query: query(), follow: false, confirmed: false };
    const running = leaving.request('etcdList/list', params).catch(() => undefined);
    const call = await waitFor(() =>
      etcd.calls.slice(before).find(({ method }) => method.endsWith('/RangeStream')),
    );
    await leaving.rpc.sendRequest('shutdown');
    await expect.poll(() => call.cancelled).toBeTruthy();
    await running;
    await leaving.notify('exit', undefined);
    expect(await leaving.exited).toBe(0);
  });
});
