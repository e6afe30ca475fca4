/** The panel's Explain, as the language server answers it. */
import { expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import type { ExplainParams } from '#protocol/messages/explain';
import type { ServedTotal } from '#protocol/costs/served';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import { connectTo, query, refusalOf, useServer } from '#test/processes/lspClient';

const server = useServer();

const params = (over: Partial<ExplainParams> = {}): ExplainParams => ({
  query: query({ labelSelector: 'app=nginx', limit: '5' }),
  follow: true,
  measure: false,
  given: { keys: '', matchRate: '', objectSize: '', clustered: false },
  ...over,
});

it('explains a list without a connection, and estimates its cost from given figures', async () => {
  const client = await server.start();
  const plain = await client.request('etcdList/explainList', params());
  expect(plain).toMatchObject({ way: 'watchCache', notes: [] });
  expect(plain.estimate).toBeUndefined();
  expect(plain.chains.map(({ title }) => title)).toEqual([
    'Steps of Kubernetes 1.38 (k8s.io/apiserver v0.38.0)',
    'Where it goes to etcd',
    'The requests after it, each with a continue token',
  ]);
  expect(plain.chains[0]?.steps.find(({ otherwise }) => otherwise !== undefined)?.text).toMatch(
    /^Likely, /,
  );
  const given = { keys: '50000', matchRate: '1%', objectSize: '2KiB', clustered: false };
  const hundred = query({ labelSelector: 'app=nginx', limit: '100' });
  const { estimate } = await client.request(
    'etcdList/explainList',
    params({ given, query: hundred }),
  );
  expect(estimate?.rows.find(({ name }) => name === 'atEtcd')?.cost).toMatchObject({
    requests: { likely: 7, low: 7, high: 7 },
    keys: { likely: 12_700 },
  });
});

it('explains for the Kubernetes version in the settings', async () => {
  const client = await server.start({ kubernetesVersion: '1.30' });
  const { chains, way } = await client.request('etcdList/explainList', params());
  expect([way, chains[0]?.title]).toEqual([
    'etcdPages',
    'Steps of Kubernetes 1.30 (k8s.io/apiserver v0.30.14)',
  ]);
});

it('reports invalid input in one sentence', async () => {
  const client = await server.start();
  const wrong = async (over: Partial<ExplainParams>): Promise<string> => {
    const { failure } = await refusalOf(client.request('etcdList/explainList', params(over)));
    return failure.sentence;
  };
  const given = { keys: 'many', matchRate: '', objectSize: '', clustered: false };
  expect(await wrong({ given })).toBe('"many" is not a number of keys: use digits only.');
  expect(await wrong({ query: query({ resource: ' ' }) })).toMatch(/^Choose a resource/);
  expect(await wrong({ measure: true })).toMatch(/connect/i);
  const refused = await client.request(
    'etcdList/explainList',
    params({ query: query({ labelSelector: 'a in (b' }), given: { ...given, keys: '5' } }),
  );
  expect(refused).toMatchObject({ way: 'refused', alternatives: [] });
  expect(refused.estimate).toBeUndefined();
});

it.each([
  [{ message: 'access denied' }, /^Another server probably answers .*: access denied\.$/],
  [{}, /^The API server does not read nests.birds.example from etcd/],
])('says how sure it is that another server answered a run with %j', async (doubt, sentence) => {
  const client = await server.start();
  const served: ServedTotal = {
    servedBy: 'apiServer',
    requests: 1,
    returned: 2,
    bytes: 900,
    durationMs: 1,
    resourceVersion: '7',
    continue: '',
    remainingItemCount: null,
    workedOut: { why: 'otherServer', ...doubt, ownRequests: [] },
  };
  const nests = query({ resource: 'nests.birds.example' });
  const { failure } = await refusalOf(
    client.request(
      'etcdList/explainList',
      params({ query: nests, run: { isWalk: false, served } }),
    ),
  );
  expect(failure.sentence).toMatch(sentence);
});

it('reads nothing by default, and only a bounded sample when asked to measure', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  for (let i = 1; i <= 400; i++) {
    const name = `p-${String(i).padStart(5, '0')}`;
    const metadata = { namespace: 'a', name, labels: { app: i % 40 === 0 ? 'nginx' : 'other' } };
    const object = { apiVersion: 'v1', kind: 'Pod', metadata };
    etcd.store.put(Buffer.from(`/registry/pods/a/${name}`), Buffer.from(JSON.stringify(object)));
  }
  const proxy = await startRecordingProxy(etcd.endpoint);
  server.after(() => proxy.close());
  const client = await server.start();
  await connectTo(client, proxy.endpoint);
  proxy.clear();
  await client.request('etcdList/explainList', params());
  expect(proxy.calls).toEqual([]);
  const { estimate } = await client.request('etcdList/explainList', params({ measure: true }));
  // The first two requests look for the API server.
  const methods = proxy.calls.map(({ method }) => method);
  expect(methods).toEqual(['Range', 'Range', 'Range', 'Status', 'Range']);
  expect(estimate?.stored).toMatch(/^400 keys of about .*, of which 10 match$/);
  expect(estimate?.rows.find(({ name }) => name === 'atEtcd')?.cost).toMatchObject({
    requests: { likely: 6, low: 6, high: 6 },
    examined: { likely: 200, low: 200, high: 200 },
  });
  const done = await client.request('etcdList/list', {
    listId: 'l',
    query: params().query,
    follow: false,
    confirmed: true,
  });
  expect(done.total).toMatchObject({ requests: 6, examined: 200, fetched: 315, returned: 5 });
});

it.each([
  ['1.38', 'pods', '', /^Your API server \(unknown version.*since 1\.31, it would read no keys/],
  ['1.38', 'events', '', /^Your API server .* from etcd, since it has no watch cache for Events/],
  ['1.33', 'pods', '', /^Your API server \(Kubernetes 1\.33, .* would read no keys from etcd/],
  ['1.30', 'pods', '', /^Your API server \(Kubernetes 1\.30, .* from etcd.* cannot paginate/],
  ['1.38', 'pods', 'a in (b', /^Kubernetes .* refuses this request with 400 /],
  ['1.38', '/registry/pods/', '', /^etcd answers this list, because a key prefix /],
] as const)('says whether %s reads etcd for %s %s', async (version, resource, labels, text) => {
  const client = await server.start({ kubernetesVersion: version });
  const asked = query({ resource, labelSelector: labels, limit: '100' });
  const { summary } = await client.request('etcdList/explainList', params({ query: asked }));
  expect(summary.answer).toMatch(text);
});

it('bases the answer on a run, for one page or for all', async () => {
  const client = await server.start({ kubernetesVersion: '1.38', isVersionSet: true });
  const checkpoints = [{ keys: 19_901, matched: 200 }];
  const given = {
    keys: '20000',
    matchRate: '1%',
    objectSize: '2700B',
    clustered: false,
    checkpoints,
  };
  const answer = async (limit: string, isWalk: boolean): Promise<string> => {
    const asked = query({ labelSelector: 'app=nginx', limit });
    const { summary } = await client.request(
      'etcdList/explainList',
      params({ query: asked, given, run: { isWalk } }),
    );
    expect(summary.answer).not.toContain('more than this run checked');
    return `${summary.answer} ${summary.basis}`;
  };
  expect(await answer('200', false)).toMatch(
    /scan 19,902 Pods in its watch cache\. It sends 200 Pods.*so it scans 1 more than this run checked\. Based on this run: 20,000 keys of /,
  );
  expect(await answer('500', false)).not.toContain('more than this run checked');
  expect(await answer('50', true)).toMatch(/It sends [^(]+ \([^)]+ pages\)/);
});

it('leaves the advice on missing counts to the panel', async () => {
  const client = await server.start();
  const { summary } = await client.request('etcdList/explainList', params());
  expect(summary).toMatchObject({ basis: '', needsCounts: true });
});

it('calls no matches unknown after a run without a selector', async () => {
  const client = await server.start();
  const given = { keys: '20000', matchRate: '', objectSize: '2700B', clustered: false };
  const { summary } = await client.request(
    'etcdList/explainList',
    params({ query: query({ labelSelector: '', limit: '10' }), given, run: { isWalk: true } }),
  );
  expect(summary.basis).toMatch(/^Based on this run: 20,000 keys of about 2\.7 kB\. /);
});

it('names the cases in which a list that the cache serves reaches etcd', async () => {
  const client = await server.start();
  const { exceptions } = await client.request('etcdList/explainList', params());
  expect(exceptions).toEqual([
    'the watch cache is turned off for this resource',
    'a member of etcd does not support RequestWatchProgress',
    "the cache does not see etcd's current revision within 3 s",
    'on a later page, the cache no longer has a snapshot of the revision of the first request',
  ]);
});

it.each([
  [{}, 'pods', { kind: 'assumed' }],
  [{ kubernetesVersion: '1.33' }, 'pods', { kind: 'setting' }],
  [{ kubernetesVersion: '1.38', isVersionSet: true }, 'pods', { kind: 'setting' }],
  [{}, '/registry/pods/', undefined],
] as const)('says where the version came from with %j for %s', async (settings, resource, from) => {
  const client = await server.start(settings);
  const answer = await client.request(
    'etcdList/explainList',
    params({ query: query({ resource }) }),
  );
  expect(answer.versionFrom).toEqual(from);
});

it('takes the version from the stored Pod when it connects, unless the user has set one', async () => {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const containers = [{ image: 'kube-apiserver:v1.29.4', args: ['--etcd-servers=https://a.test'] }];
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec: { containers } };
  const key = '/registry/pods/kube-system/kube-apiserver-a';
  etcd.store.put(Buffer.from(key), Buffer.from(JSON.stringify(pod)));
  const explainedWith = async (settings: Parameters<typeof server.start>[0]) => {
    const client = await server.start(settings);
    await connectTo(client, etcd.endpoint);
    return client.request('etcdList/explainList', params());
  };

  const stored = await explainedWith({});
  expect(stored).toMatchObject({ way: 'etcdPages', versionFrom: { kind: 'stored' } });
  // Connecting waits for this read, so it must not wait for a leader.
  expect(etcd.calls.map(({ request }) => request)).toContainEqual(
    expect.objectContaining({ limit: 10n, serializable: true }),
  );
  expect(await explainedWith({ kubernetesVersion: '1.34' })).toMatchObject({ way: 'watchCache' });
});

/** Connects to an etcd whose stored API server can change, and whose reads of it can fail. */
async function withStoredServer(version: string, isBusy = false, ...flags: string[]) {
  const state = { isBusy };
  const etcd: DemoEtcd = await startDemoEtcd({
    onCall: () => {
      const { key } = (etcd.calls.at(-1)?.request ?? {}) as { key?: Uint8Array };
      const readsServer = Buffer.from(key ?? []).includes('kube-apiserver-');
      if (state.isBusy && readsServer) throw new Error('too many requests');
    },
  });
  server.after(() => etcd.stop());
  const store = (tag: string) => {
    const containers = [
      { image: `kube-apiserver:${tag}`, args: ['--etcd-servers=https://a.test', ...flags] },
    ];
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec: { containers } };
    const key = '/registry/pods/kube-system/kube-apiserver-a';
    etcd.store.put(Buffer.from(key), Buffer.from(JSON.stringify(pod)));
  };

  store(version);
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const answer = async (measure: boolean) =>
    (await client.request('etcdList/explainList', params({ measure }))).summary.plan?.yours?.server;
  return { client, state, store, answer };
}

it('keeps the stored version if Refresh cannot read it', async () => {
  const { client, state, store, answer } = await withStoredServer('v1.30.2');
  state.isBusy = true;
  await client.request('etcdList/probe', null);
  expect(await answer(false)).toContain('Kubernetes 1.30.2');

  state.isBusy = false;
  store('v1.31.1');
  await client.request('etcdList/probe', null);
  expect(await answer(false)).toContain('Kubernetes 1.31.1');
});

it('reads the stored version again to measure, after a failed read and after an upgrade', async () => {
  const { state, store, answer } = await withStoredServer('v1.30.2', true);
  expect(await answer(false)).toBe('');

  state.isBusy = false;
  expect(await answer(true)).toContain('Kubernetes 1.30.2');

  store('v1.31.1');
  expect(await answer(true)).toContain('Kubernetes 1.31.1');
});

it.each([
  ['400', true],
  ['0', false],
])(
  'uses the %s keys of a run although an override names another etcd: %s',
  async (keys, isUsed) => {
    const override = '--etcd-servers-overrides=/pods#https://alias.test';
    const { client } = await withStoredServer('v1.34.3', false, override);
    const run = { isWalk: false, given: { keys, matchRate: '', objectSize: '', clustered: false } };
    const { summary } = await client.request('etcdList/explainList', params({ run }));
    expect(JSON.stringify(summary).includes('this run: ')).toBe(isUsed);
  },
);
