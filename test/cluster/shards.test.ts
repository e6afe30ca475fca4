/** Sharded lists from the API server, from `serve`, and from `get`. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { BAD_SYNTAX, END, INVALID, range, SPELLINGS } from '#test/lists/shards';
import { runCommand } from '#test/processes/inProcess';
import type { ApiClient } from './apiServer';
import { clusterUnderTest } from './cluster';
import { etcdList } from './etcdList';
import { startServing, type Serving } from './startServe';

const under = await clusterUnderTest();

interface Reply {
  readonly code?: number;
  readonly message?: string;
  readonly items?: readonly { readonly metadata: { readonly name: string } }[];
  readonly metadata: { readonly continue?: string; readonly shardInfo?: unknown };
}

/** All pages, without their revisions. */
async function walk(api: ApiClient, query: Record<string, string>) {
  const pages = [];
  let token = '';
  do {
    const search = new URLSearchParams({ ...query, ...(token && { continue: token }) });
    const reply = JSON.parse((await api.get(`/api/v1/pods?${String(search)}`)).text) as Reply;
    const { code, message, items, metadata } = reply;
    token = metadata.continue ?? '';
    const next = Buffer.from(token, 'base64url')
      .toString()
      .replace(/"rv":\d+/, '');
    const names = items?.map((item) => item.metadata.name) ?? [];
    pages.push({ code, message, names, next, shardInfo: metadata.shardInfo });
  } while (token !== '');
  return pages;
}

describe.skipIf(under === undefined)('a sharded list', () => {
  if (under === undefined) return;
  const { cluster, api } = under;
  const hasShards = cluster.minor >= 38;
  const HALF = range('0', '8');
  const GET = ['get', 'pods', '-o', 'name', '--shard-selector', HALF];
  let ours: Serving;

  beforeAll(async () => {
    ours = await startServing(cluster);
  });

  afterAll(async () => {
    api.close();
    await ours.stop();
  });

  it('has the same Pods on a context, which warns if the server ignores the shard', async () => {
    const served = await runCommand([...GET, `--kubeconfig=${cluster.api.kubeconfig}`]);
    const stored = await etcdList(cluster, hasShards ? GET : GET.slice(0, -2));
    expect(served.stdout).toContain('pod/');
    expect(served.stdout).toBe(stored.stdout);
    expect(served.stderr.includes('did not confirm the shard')).toBe(!hasShards);
  });

  if (!hasShards) return;

  it.each([
    ...[HALF, range('8', END), ...SPELLINGS, ...INVALID].map((shardSelector) => ({
      shardSelector,
    })),
    { shardSelector: range('0', 'c', 'namespace') },
    { shardSelector: range('c', END, 'namespace') },
    { shardSelector: HALF, labelSelector: 'app=web' },
    { shardSelector: HALF, fieldSelector: 'metadata.namespace=press' },
    { shardSelector: 'x', fieldSelector: 'a=b' },
    { shardSelector: 'x', resourceVersionMatch: 'Exact' },
    { shardSelector: 'x', continue: '!' },
  ])('is served as by the API server: %j', async (query) => {
    expect(await walk(ours.api, query)).toEqual(await walk(api, query));
  });

  it('has the same pages and tokens', async () => {
    const query = { shardSelector: HALF, limit: '4' };
    const [mine, theirs] = [await walk(ours.api, query), await walk(api, query)];
    // After the last match, only etcd's pages may end with an empty one.
    const count = theirs.length - 1;
    expect(count).toBeGreaterThan(1);
    expect(mine.slice(0, count)).toEqual(theirs.slice(0, count));
    expect(mine[count]?.names).toEqual(theirs[count]?.names);
  });

  it.each(BAD_SYNTAX)('gets the same status for a syntax error: %#', async (shardSelector) => {
    for (const server of [api, ours.api]) {
      expect(await walk(server, { shardSelector })).toMatchObject([{ code: 400 }]);
    }
  });
});
