import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { Gatekeeper } from '#test/lint/gatekeeper';
import {
  connectTo,
  hasGaps,
  query,
  refusalOf,
  startClient,
  type Client,
} from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const pods = 300;

describe('a list', () => {
  const gate = new Gatekeeper();
  let etcd: DemoEtcd;
  let client: Client;

  beforeAll(async () => {
    etcd = await startDemoEtcd({ onCall: gate.onCall });
    await seedCluster(etcd.store, { pods });
    client = await startClient();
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

  it('resumes after an earlier list, and leaves the token out of its commands', async () => {
    const asked = { query: query({ limit: '100' }), follow: false, confirmed: false };
    const first = await client.request('etcdList/list', { ...asked, listId: 'first' });
    const rest = { ...asked, listId: 'rest', follow: true, more: { run: first } };
    const done = await client.request('etcdList/list', rest);
    expect(done.failure).toBeUndefined();
    expect(new Set([...rowsOf('first'), ...rowsOf('rest')].map(({ key }) => key)).size).toBe(pods);
    expect(Object.values(done.commands).join()).not.toMatch(/continue|--rev/);
    expect(done.commands.kubectl).toContain('--chunk-size=100');
  });

  it('names the field in which a search finds its text', async () => {
    const asked = query({ limit: '3', contains: 'registry.example.com/' });
    await client.request('etcdList/list', {
      listId: 'search',
      query: asked,
      follow: false,
      confirmed: false,
    });
    expect(rowsOf('search').map(({ foundIn }) => foundIn)).toEqual(
      Array(3).fill('spec.containers[0].image'),
    );
  });

  it('reports each doubling page as it is read', async () => {
    const asked = query({ limit: '10', labelSelector: 'no=such' });
    const params = { listId: 'pages', query: asked, follow: false, confirmed: false };
    const done = await client.request('etcdList/list', params);
    const finished = client.events.flatMap(({ body }) =>
      body.kind === 'request' && body.done ? [body.request] : [],
    );
    expect(finished.map(({ limit }) => limit)).toEqual([10, 20, 40, 80, 160]);
    expect(finished.map(({ n }) => n)).toEqual([1, 2, 3, 4, 5]);
    expect(finished.reduce((sum, { keys }) => sum + keys, 0)).toBe(pods);
    expect(done.total).toMatchObject({ returned: 0, fetched: pods, naiveRequests: 30 });
    // The first request is reported at once. One that ends within a batch is reported only as done.
    expect(client.events[0]?.body).toMatchObject({
      kind: 'request',
      request: { n: 1 },
      done: false,
    });
  });

  it("includes kubectl's columns on request", async () => {
    const asked = { query: query({ limit: '2' }), follow: false, confirmed: false, cells: true };
    await client.request('etcdList/list', { ...asked, listId: 'cells' });
    const columns = client.events.flatMap(({ listId, body }) =>
      listId === 'cells' && body.kind === 'columns' ? body.columns : [],
    );
    expect(columns).toEqual([
      {
        resource: 'pods',
        kind: { one: 'Pod', many: 'Pods' },
        headers: [
          ...['READY', 'STATUS', 'RESTARTS', 'IP', 'NODE'],
          ...['NOMINATED NODE', 'READINESS GATES'],
        ],
        wide: ['IP', 'NODE', 'NOMINATED NODE', 'READINESS GATES'],
      },
    ]);
    const [row] = rowsOf('cells');
    expect(row?.cells?.[0]).toMatch(/^\d\/\d$/);
    expect(row?.cells).toHaveLength(7);
  });

  it('offers all kinds for `all`, and gives its rows their kind', async () => {
    const asked = query({ resource: 'all', namespace: 'web' });
    const { problems } = await client.request('etcdList/check', asked);
    expect(problems).toMatchObject([
      {
        severity: 'error',
        fixes: [{ title: 'List all kinds in web, including Secrets', runs: true }],
      },
    ]);
    const resource = '/registry/';
    const params = { listId: 'kinds', follow: false, confirmed: true, cells: true };
    await client.request('etcdList/list', { ...params, query: query({ resource }) });
    expect(rowsOf('kinds').map(({ cells }) => cells)).toContainEqual(['Pod']);
  });

  it('follows all tokens and sums the totals', async () => {
    const asked = query({ limit: '70' });
    const params = { listId: 'follow', query: asked, follow: true, confirmed: false };
    const done = await client.request('etcdList/list', params);
    expect(done.total).toMatchObject({ returned: pods, continue: '', requests: 5 });
    const sums = client.events.flatMap(({ body }) =>
      body.kind === 'totals' ? body.total.returned : [],
    );
    // Only the last totals are sent when pages arrive in quick succession.
    const pages = [70, 140, 210, 280, 300];
    expect(sums).toEqual(pages.filter((sum) => sums.includes(sum)));
    expect(sums.at(-1)).toBe(pods);
    expect(new Set(rowsOf('follow').map(({ key }) => key)).size).toBe(pods);
    expect(rowsOf('follow')[0]?.cells).toBeUndefined();
    expect(hasGaps(client.events)).toBe(false);
    expect(done.commands.kubectl).toContain(' -- kubectl get pods -A --chunk-size=70');
    expect(done.commands.etcdList).toContain(' --limit=70 --follow ');
  });

  it('cancels the etcd call when it is cancelled', async () => {
    gate.hold('/Range');
    const source = new CancellationTokenSource();
    const asked = query({ limit: '10', readMode: 'pages' });
    const before = etcd.calls.length;
    const running = client.request(
      'etcdList/list',
      { listId: 'stop', query: asked, follow: false, confirmed: false },
      source.token,
    );
    const call = await waitFor(() => etcd.calls[before]);
    source.cancel();
    const done = await running;
    expect(done.failure).toEqual({ code: 'cancelled', sentence: 'Stopped.' });
    expect(done.total).toMatchObject({ requests: 1, error: { code: 'cancelled' } });
    await expect.poll(() => call.cancelled).toBeTruthy();
  });

  it('is cancelled when the connection is switched', async () => {
    gate.hold('/RangeStream');
    const before = etcd.calls.length;
    const params = { listId: 'switch', query: query(), follow: false, confirmed: false };
    const running = client.request('etcdList/list', params);
    const call = await waitFor(() =>
      etcd.calls.slice(before).find(({ method }) => method.endsWith('/RangeStream')),
    );
    const other = await startDemoEtcd({ rangeStream: false });
    const status = await connectTo(client, other.endpoint, 'other');
    const done = await running;
    expect(done.failure).toEqual({
      code: 'cancelled',
      sentence: 'The connection was closed while the list ran: run it again.',
    });
    await expect.poll(() => call.cancelled).toBeTruthy();
    expect(status).toMatchObject({ state: 'connected', name: 'other' });
    await other.stop();
    gate.letGo();
    await connectTo(client, etcd.endpoint);
  });

  it('runs beside another list, unless both have the same ID', async () => {
    const list = (listId: string, labelSelector: string) =>
      client.request('etcdList/list', {
        listId,
        query: query({ limit: '50', labelSelector }),
        follow: true,
        confirmed: false,
      });
    const [one, two] = await Promise.all([list('one', ''), list('two', 'no=such')]);
    expect([one.total.returned, two.total.returned]).toEqual([pods, 0]);
    expect(hasGaps(client.events)).toBe(false);
    const params = { listId: 'one', query: query(), follow: false, confirmed: false };
    const both = [client.request('etcdList/list', params), client.request('etcdList/list', params)];
    const [first, second] = await Promise.allSettled(both);
    expect([first?.status, second?.status]).toEqual(['fulfilled', 'rejected']);
  });

  it.each([
    ['a selector', { labelSelector: 'a in (' }, 'Invalid label selector'],
    ['a field', { fieldSelector: 'spec.x=1' }, 'field label not supported: spec.x'],
    ['a limit', { limit: 'many' }, 'The limit "many" is not a whole number. Leave it empty'],
    ['a resource', { resource: 'podz' }, 'There is no resource "podz"'],
    [
      'a resource like no other',
      { resource: 'xylophones' },
      '"xylophones"; to see the resources, expand the connection in the LIST Explorer side bar.',
    ],
    ['no resource', { resource: ' ' }, 'Choose a resource, such as pods.'],
    ['an empty prefix', { resource: '//' }, 'An empty prefix would read every key'],
    [
      'a match without version',
      { resourceVersionMatch: 'Exact' },
      'resourceVersionMatch: Forbidden',
    ],
    ['a namespace that leaves its prefix', { namespace: '../secrets' }, 'invalid key'],
  ] as const)('is refused for %s', async (_, extra, text) => {
    const params = { listId: 'no', query: query(extra), follow: false, confirmed: false };
    const { failure } = await refusalOf(client.request('etcdList/list', params));
    expect(failure.code).toBe('badRequest');
    expect(failure.sentence).toContain(text);
  });

  it.each([
    ['a token', { continueToken: 'bm9wZQ' }, 'badRequest'],
    [
      'a future resourceVersion',
      { resourceVersion: '99999999', resourceVersionMatch: 'Exact' },
      'tooLargeResourceVersion',
    ],
  ] as const)('fails with totals for %s', async (_, extra, code) => {
    const params = { listId: 'bad', query: query(extra), follow: false, confirmed: false };
    const done = await client.request('etcdList/list', params);
    expect(done.failure).toMatchObject({ code, upstream: expect.any(String) as string });
    expect(done.total.error).toBeDefined();
  });

  it('offers a token after a compaction', async () => {
    const first = await client.request('etcdList/list', {
      listId: 'c1',
      query: query({ limit: '10', resource: 'pods' }),
      follow: false,
      confirmed: false,
    });
    etcd.store.put(Buffer.from('/registry/x'), Buffer.from('1'));
    etcd.store.compact(etcd.store.revision);
    const again = (continueToken: string) =>
      client.request('etcdList/list', {
        listId: 'c2',
        query: query({ limit: '10', resource: 'pods', continueToken }),
        follow: false,
        confirmed: false,
      });
    const gone = await again(first.total.continue);
    expect(gone.failure).toMatchObject({ code: 'expiredWithContinue', status: 410 });
    const facts = await client.request('etcdList/decodeToken', {
      text: first.total.continue,
      resource: 'pods',
      namespace: '',
      askEtcd: true,
    });
    expect(facts).toMatchObject({ verdict: 'ok', onEtcd: { kind: 'compacted' } });
    client.events.splice(0);
    const on = await again(gone.failure?.continueToken ?? '');
    expect(on.total.returned).toBe(10);
  });
});
