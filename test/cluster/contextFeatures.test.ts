/** Editor features give the same results on a kubeconfig context as on its etcd. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { LspRequest, LspRequests } from '#protocol/messages/lsp';
import type { ListQuery } from '#protocol/model';
import {
  listOnAnySource,
  query,
  rowsOf,
  startClient,
  statusWhere,
  type Client,
} from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';
import { clusterUnderTest } from './cluster';
import { tokenAfter } from './sourceRequests';

const under = await clusterUnderTest();

describe.skipIf(under === undefined)('a context in the language server', () => {
  if (under === undefined) return;
  const { cluster, api } = under;
  let etcd: Client, admin: Client, reader: Client;
  let lists = 0;

  beforeAll(async () => {
    vi.stubEnv('KUBECONFIG', cluster.api.kubeconfig);
    [etcd, admin, reader] = await Promise.all([startClient(), startClient(), startClient()]);
    const { ca, clientCert: cert, clientKey: key } = cluster.certificates;
    const connection = { name: 'prod', endpoints: [cluster.etcdUrl], tls: { ca, cert, key } };
    await etcd.request('etcdList/connect', { connection });
    await admin.request('etcdList/connectContext', { context: 'test', name: 'prod' });
    await reader.request('etcdList/connectContext', { context: 'reader', name: 'prod' });
  });
  afterAll(async () => {
    await Promise.all([etcd, admin, reader].map((client) => client.stop()));
    vi.unstubAllEnvs();
    api.close();
  });

  async function run(
    client: Client,
    changes: Partial<ListQuery>,
    follow = false,
    serverCounters = false,
  ) {
    const listId = String(++lists);
    const done = await listOnAnySource(client, changes, {
      listId,
      follow,
      cells: true,
      serverCounters,
    });
    const events = client.events.filter((event) => event.listId === listId).map(({ body }) => body);
    return { ...done, listId, events, rows: rowsOf(client, listId) };
  }

  async function same<M extends LspRequest>(method: M, params: LspRequests[M]['params']) {
    const expected = await etcd.request(method, params);
    expect(await reader.request(method, params)).toEqual(expected);
    return expected;
  }

  it('knows whether the server streams, and for an old version also without the metrics', async () => {
    const canStream = cluster.minor >= 37;
    for (const [client, answer] of [
      [admin, canStream ? 'supported' : 'gateOff'],
      [reader, canStream ? 'unknown' : 'gateOff'],
    ] as const) {
      await statusWhere(client, (status) => status.state === 'connected' && status.probedAt > 0);
      expect(await client.request('etcdList/status', null)).toMatchObject({
        rangeStream: { answer },
        kubernetesVersion: expect.stringMatching(/^v1\.\d+/) as string,
      });
    }
  });

  it('measures each page, and reports no etcd request', async () => {
    const { total, events } = await run(reader, { limit: '25' }, true, true);
    const pages = events.flatMap((body) => (body.kind === 'page' && body.done ? [body.page] : []));
    expect(pages.map(({ rows }) => rows)).toEqual([25, 25, 11]);
    const { text } = await api.get('/api/v1/pods?limit=25');
    // The revision in the token may have gained a digit.
    expect(Math.abs((pages[0]?.bytes ?? 0) - Buffer.byteLength(text))).toBeLessThan(8);
    const bytes = pages.reduce((sum, page) => sum + page.bytes, 0);
    expect(total).toMatchObject({ servedBy: 'apiServer', requests: 3, returned: 61, bytes });
    expect(total).toHaveProperty('whyUncounted', 'this user may not read /metrics');
    expect(events.map(({ kind }) => kind)).not.toContain('request');
  });

  it('gives counters and inferred pages that equal the receipt of the same list on etcd', async () => {
    const events = { resource: 'events', limit: '1', fieldSelector: 'metadata.name!=web.1' };
    const { total: direct, events: receipt } = await run(etcd, events);
    if (direct.servedBy === 'apiServer') throw new Error('etcd gives a receipt');
    const { requests, fetched, evaluated, returned } = direct;
    // Other tests may list Events at the same time.
    const total = await waitFor(async () => {
      const served = (await run(admin, events, false, true)).total;
      return 'counts' in served && served.counts.otherLists === 0 && served;
    });
    expect(total).toMatchObject({ counts: { etcd: { requests, fetched, evaluated, returned } } });
    const reads = receipt.flatMap((body) =>
      body.kind === 'request' && body.done && body.request.operation === 'list'
        ? [body.request]
        : [],
    );
    const { listId } = await run(reader, events);
    const {
      lists: [worked],
    } = await reader.request('etcdList/etcdCost', { listId });
    expect(worked?.etcd?.pages).toEqual(reads.map(({ limit, keys }) => ({ limit, keys })));
  });

  it.each([
    ['pods', 'web-0', 'kind: Pod'],
    ['secrets', 'login', 'password: (masked)'],
    ['books', 'almanac', 'kind: Book'],
    ['nodes', 'rack-1', 'kind: Node'],
  ])('opens the same YAML for one of the %s', async (resource, name, text) => {
    const named = { resource, fieldSelector: `metadata.name=${name}` };
    const [stored, served] = [await run(etcd, named), await run(reader, named)];
    const key = served.rows[0]?.key ?? '';
    expect(key).toBe(stored.rows[0]?.key);
    const params = { key, resource, reveal: false, revision: served.total.resourceVersion ?? '' };
    const expected = await etcd.request('etcdList/openObject', params);
    expect(expected.text).toContain(text);
    const opened = await reader.request('etcdList/openObject', params);
    expect(opened).toEqual({
      ...expected,
      historyKey: undefined,
    });
  });

  it('gives the same verdict on a token', async () => {
    const { total } = await run(reader, { limit: '2' });
    const revision = BigInt(total.resourceVersion ?? 0);
    for (const [text, kind] of [
      [total.continue, 'available'],
      [tokenAfter('press/nobody', revision), 'elsewhere'],
    ] as const) {
      const params = { text, resource: 'pods', namespace: '', askEtcd: true };
      expect((await same('etcdList/decodeToken', params)).onEtcd?.kind).toBe(kind);
    }
  });

  it('says which resource it tested for a token of a future revision', async () => {
    const text = tokenAfter('press/web-0', 99_999_999n);
    const params = { text, resource: 'pods', namespace: '', askEtcd: true };
    const { onEtcd: direct } = await etcd.request('etcdList/decodeToken', params);
    const { onEtcd: served } = await reader.request('etcdList/decodeToken', params);
    expect(served).toMatchObject({ kind: 'elsewhere', title: direct?.title });
    expect(served?.detail).toContain(
      `${direct?.detail} A token does not name its resource, so the revision was tested on pods`,
    );
  });

  it('completes labels with the same counts, and gives no counts for non-metadata fields', async () => {
    const complete = (client: Client, field: 'labelSelector' | 'fieldSelector', text: string) =>
      waitFor(async () => {
        const position = { resource: 'pods', namespace: '', field, text, offset: text.length };
        const { items, isReading } = await client.request('etcdList/completeSelector', position);
        return isReading ? undefined : items;
      });
    const expected = await complete(etcd, 'labelSelector', 'app=');
    expect(expected.map(({ label }) => label)).toContain('web');
    expect(await complete(reader, 'labelSelector', 'app=')).toEqual(expected);
    const phases = await complete(reader, 'fieldSelector', 'status.phase=');
    expect(phases.map(({ label }) => label)).toContain('Pending');
    expect(phases.filter(({ detail }) => /\d/.test(detail))).toEqual([]);
    const onNode = query({ fieldSelector: 'spec.nodeName=rack-2' });
    expect(await same('etcdList/checkMatches', onNode)).toEqual([]);
    expect(await same('etcdList/checkMatches', query({ labelSelector: 'app=wbe' }))).toHaveLength(
      1,
    );
  });

  it('measures the same count and matches for Explain', async () => {
    const given = { keys: '', matchRate: '', objectSize: '', clustered: false };
    const listed = query({ labelSelector: 'app', limit: '' });
    const params = { query: listed, follow: false, measure: true, given };
    const [stored, served] = await Promise.all(
      [etcd, reader].map(async (client) => {
        const { estimate } = await client.request('etcdList/explainList', params);
        const { examined, returned } = estimate!.rows[0]!.cost;
        return [examined!.likely, returned.likely];
      }),
    );
    expect(served).toEqual(stored);
    expect(served?.[1]).toBeGreaterThan(0);
  });

  it('finds the same namespaces, resources and count', async () => {
    expect(await same('etcdList/namespaces', null)).toContain('press');
    const names = (await reader.request('etcdList/resources', null)).map(({ name }) => name);
    expect(names).toContain('books.press.example.com');
    expect(names).not.toContain('tokenreviews.authentication.k8s.io');
    const { keys } = await reader.request('etcdList/measure', query({ limit: '' }));
    expect(keys).toBe('61');
    const stored = await reader.request('etcdList/storedResources', null);
    expect(stored[0]?.resource).toBe('pods');
    expect(stored).toContainEqual({
      resource: 'nodes',
      prefix: '/registry/minions/',
      namespaced: false,
    });
  });
});
