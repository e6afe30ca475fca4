/** The status of an open context, against a scripted API server. */
import { expect, it } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { listOnAnySource, query, refusalOf } from '#test/processes/lspClient';
import { gate, LISTS, STREAMS, useScriptedContext } from './scriptedContext';

const connect = useScriptedContext();

const build = (version: string) => `kubernetes_build_info{git_version="${version}"} 1\n`;
const FAILED = 'etcd_request_errors_total{operation="listStream",resource="pods"} 2\n';

it('names the context, its server and its version after two requests', async () => {
  const { status, url, requests } = await connect(LISTS);
  expect(await status()).toMatchObject({
    name: 'Production',
    source: { kind: 'context', id: 'prod' },
    endpoints: [url],
    kubernetesVersion: 'v1.37.1',
  });
  expect(requests.map(({ method, url: path }) => `${method} ${path}`)).toEqual([
    'GET /version',
    'GET /metrics',
  ]);
});

it.each([
  ['streamed lists', gate(1) + STREAMS, 'supported', 'that it streamed'],
  ['only failed streams', gate(1) + STREAMS + FAILED, 'unknown', 'has streamed no list'],
  ['the gate on and no stream', LISTS + gate(1), 'unknown', 'has streamed no list'],
  ['the gate off', LISTS + gate(0), 'gateOff', 'EtcdRangeStream is off'],
  ['a version before the gate', LISTS + build('v1.34.3-eks'), 'gateOff', 'Kubernetes 1.34 has no'],
  ['a later version without the gate', LISTS + build('v1.45.0'), 'unknown', 'show neither'],
  ['no access to the metrics', 403, 'unknown', 'may not read /metrics'],
])('reports RangeStream for %s', async (_, metrics, answer, evidence) => {
  expect(await (await connect(metrics)).status()).toMatchObject({
    rangeStream: { answer },
    rangeStreamEvidence: expect.stringContaining(evidence) as string,
  });
});

it.each([
  ['cut', true],
  ['refused', false],
])('after a list that was %s, is unreachable: %s', async (pods, isUnreachable) => {
  const { client, state, status } = await connect(LISTS);
  state.pods = pods;
  expect((await listOnAnySource(client)).failure).toBeDefined();
  expect('unreachable' in (await status())).toBe(isUnreachable);
  state.pods = 'sent';
  await listOnAnySource(client);
  await expect.poll(status).not.toHaveProperty('unreachable');
});

it('copies commands that name the context, and none for etcdctl', async () => {
  const { commands } = await listOnAnySource((await connect(403)).client, { limit: '5' });
  expect(commands).toEqual({
    kubectl: 'kubectl get pods -A --context=prod',
    kubectlRaw: "kubectl get --raw '/api/v1/pods?limit=5' --context=prod",
    apiPath: '/api/v1/pods?limit=5',
    etcdList: 'etcd-list get pods -A --limit=5 --context=prod',
    queryFile: '### pods\nlist pods -A --limit=5 --context=prod\n',
  });
});

it('asks for a limit if the server does not count a list', async () => {
  const { client } = await connect(403);
  const request = client.request('etcdList/measure', query({ resource: 'nodes', limit: '' }));
  expect((await refusalOf(request)).failure.sentence).toContain('how many nodes it has');
});

it('samples labels in a few pages of metadata, and never during a list', async () => {
  const { client, requests } = await connect(LISTS);
  const before = requests.length;
  const events = query({ resource: 'events', labelSelector: 'team=pya', limit: '7' });
  const [problems] = await Promise.all([
    client.request('etcdList/checkMatches', events),
    listOnAnySource(client, events, { serverCounters: true }),
  ]);
  expect(problems).toHaveLength(1);
  const sent = requests.slice(before);
  const samples = sent.filter(({ headers }) => headers.accept?.includes('PartialObjectMetadata'));
  expect(samples.length).toBeLessThan(8);
  const paths = sent.map(({ url }) => url);
  const start = paths.indexOf('/metrics');
  expect(paths.slice(start, start + 3)).toEqual([
    '/metrics',
    '/api/v1/events?labelSelector=team%3Dpya&limit=7',
    '/metrics',
  ]);
});

it('estimates a list from a few objects, as an upper bound if it has a selector', async () => {
  const { client } = await connect(403);
  const measure = (labelSelector: string) =>
    client.request('etcdList/measure', query({ resource: 'events', labelSelector }));
  const all = await measure('');
  expect(all).toMatchObject({ keys: '1000', budget: -1 });
  expect(await measure('a=b')).toEqual({ ...all, isFiltered: true });
});

it("sums the pages of a list, and says why the server's cost is unknown", async () => {
  const { client } = await connect(403);
  const { total } = await listOnAnySource(
    client,
    { resource: 'events', limit: '600' },
    { follow: true, serverCounters: true },
  );
  expect(total).toMatchObject({
    requests: 2,
    returned: 1000,
    resourceVersion: '7',
    continue: '',
    whyUncounted: expect.any(String) as string,
  });
});

it('sends only the list, and counts keys when asked: twice, then once for the next page', async () => {
  const { client, requests } = await connect(403);
  const events = { resource: 'events', limit: '300', labelSelector: 'team=pay' };
  const sent = () => requests.filter(({ url }) => /events\?|metrics/.test(url ?? '')).length;
  const before = sent();
  const more = { run: await listOnAnySource(client, events) };
  await listOnAnySource(client, events, { listId: 'next', more });
  expect(sent() - before).toBe(2);
  const { lists, plan } = await client.request('etcdList/etcdCost', { listId: 'next' });
  expect(lists.map(({ etcd, ownRequests }) => [etcd?.keys, ownRequests.length])).toEqual([
    [1000, 2],
    [700, 1],
  ]);
  expect(plan).toMatchObject({
    got: { rows: 600, pages: 2 },
    yours: { lane: { is: 'exact', work: { keys: 600, requests: 2 } } },
  });
  await client.request('etcdList/etcdCost', { listId: 'list' });
  expect(sent() - before).toBe(5);
});

it.each([
  [403, true],
  [500, false],
  [LISTS + build('v1.37.1'), false],
  [LISTS, false],
])(
  'knows the version, and whether this user may read /metrics, after %j',
  async (metrics, isMetricsForbidden) => {
    const { client } = await connect(metrics);
    await listOnAnySource(client, { resource: 'events', limit: '300' });
    expect(await client.request('etcdList/etcdCost', { listId: 'list' })).toMatchObject({
      plan: { yours: { version: '1.37', whyEtcd: 'noCache' } },
      isMetricsForbidden,
    });
  },
);

it('works out no pages for a run whose earlier pages it has forgotten', async () => {
  const { client } = await connect(LISTS);
  const events = { resource: 'events', limit: '300' };
  const more = { run: { ...(await listOnAnySource(client, events)), listId: 'forgotten' } };
  await listOnAnySource(client, events, { listId: 'next', more });
  expect(await client.request('etcdList/etcdCost', { listId: 'next' })).toEqual({
    lists: [],
  });
});

it.each([true, false])(
  'works out a walk that was stopped like a whole one, if it goes on with follow: %s',
  async (follow) => {
    const { client, state } = await connect(LISTS);
    const events = { resource: 'events', limit: '200', labelSelector: 'team=pay' };
    const planOf = async (listId: string) =>
      (await client.request('etcdList/etcdCost', { listId })).plan;
    await listOnAnySource(client, events, { follow: true });

    const stop = new CancellationTokenSource();
    state.holdsEventsFrom = 600;
    state.onHold = () => stop.cancel();
    let run = await listOnAnySource(client, events, { listId: 'a', follow: true }, stop.token);
    expect(run).toMatchObject({
      failure: { code: 'cancelled' },
      pagesRead: 3,
      resume: { rows: 600 },
    });

    state.holdsEventsFrom = Infinity;
    run = await listOnAnySource(client, events, { listId: 'b', follow, pages: 9, more: { run } });
    expect(run).toMatchObject({ resume: null, pagesRead: 5, total: { returned: 1000 } });
    expect((await planOf('b'))?.yours?.lane).toEqual((await planOf('list'))?.yours?.lane);
    expect((await planOf('b'))?.yours?.lane).toMatchObject({ is: 'exact', work: { keys: 1000 } });
  },
);

it('counts no keys after a walk that failed', async () => {
  const { client } = await connect(LISTS);
  const events = { resource: 'events', limit: '300', labelSelector: 'broken' };
  const { failure } = await listOnAnySource(client, events, { follow: true });
  expect(failure).toBeDefined();
  expect(await client.request('etcdList/etcdCost', { listId: 'list' })).toMatchObject({
    lists: [],
  });
});

it("notes this window's samples in the metrics of the open context", async () => {
  const { client } = await connect(LISTS);
  const metrics = async () =>
    JSON.stringify(
      await client.request('etcdList/contextMetrics', { context: 'prod', seconds: 0 }),
    );
  expect(await metrics()).not.toContain('sent for suggestions');
  await client.request(
    'etcdList/checkMatches',
    query({ resource: 'events', labelSelector: 'team=pya' }),
  );
  expect(await metrics()).toMatch(/sent for suggestions and selector checks: \d+ lists? of events/);
});

it('refuses metrics that count no lists', async () => {
  const { client } = await connect('up 1\n');
  const { failure } = await refusalOf(
    client.request('etcdList/contextMetrics', { context: 'prod', seconds: 0 }),
  );
  expect([failure.code, failure.sentence]).toEqual(['badRequest', expect.stringMatching(/^prod /)]);
});

it('has no history to recover from', async () => {
  const { client } = await connect(403);
  const params = { subject: { namespace: 'web' }, confirmed: false, showSecrets: false };
  expect((await refusalOf(client.request('etcdList/recover', params))).failure.code).toBe(
    'badRequest',
  );
});

it('does not suggest listing keys for an unknown resource', async () => {
  const { client } = await connect(403);
  const { problems } = await client.request('etcdList/check', query({ resource: 'xyzzy' }));
  expect(problems[0]?.message).toMatch(/^"xyzzy" is not a built-in resource\. Custom/);
});

it.each(['300', '2000'])('works out what the watch cache scanned, with limit %s', async (limit) => {
  const { client } = await connect(403);
  await listOnAnySource(client, { resource: 'services', labelSelector: 'team=pay', limit });
  const cost = await client.request('etcdList/etcdCost', { listId: 'list' });
  expect(cost.plan?.yours?.lane).toMatchObject({ work: { scanned: 1000 } });
});

it.each([true, false])(
  "prices a run for the server's own version, whatever Explain's setting is (chart: %s)",
  async (hasChart) => {
    const { client } = await connect(403, { kubernetesVersion: '1.30' });
    await listOnAnySource(client, {
      resource: 'services',
      labelSelector: 'team=pay',
      limit: '2000',
    });
    expect(await client.request('etcdList/etcdCost', { listId: 'list', hasChart })).toMatchObject({
      plan: {
        yours: {
          server: 'Kubernetes 1.37.1 (from context Production)',
          lane: { work: { scanned: 1000 } },
        },
      },
    });
  },
);

it("prices a run for the setting's version if the server hides its own", async () => {
  const { client, state, requests } = await connect(403, { kubernetesVersion: '1.30' });
  state.hidesVersion = true;
  await client.request('etcdList/connectContext', { context: 'prod' });
  const before = requests.length;
  await listOnAnySource(client, { resource: 'services', limit: '300' });
  const cost = await client.request('etcdList/etcdCost', { listId: 'list' });
  expect(cost.plan?.yours).toMatchObject({ version: '1.30', lane: { work: { servedBy: 'etcd' } } });
  expect(requests.slice(before).map(({ url }) => url)).not.toContain('/version');
});

it('says of the first page after connecting that etcd served it', async () => {
  const { client } = await connect(403);
  await listOnAnySource(client, { resource: 'events', limit: '300' });
  expect(JSON.stringify(client.events)).toContain('"servedBy":"etcd"');
});
