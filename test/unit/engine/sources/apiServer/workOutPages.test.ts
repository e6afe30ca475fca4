/** Working out etcd's pages, on scripted replies. Real servers judge it in `test/cluster`. */
import { Readable } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { systemClock } from '#common/time/clock';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import { runList } from '#engine/lists/run';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import { ClusterError } from '#engine/sources/apiServer/client/errors';
import type { GetOptions } from '#engine/sources/apiServer/client/kubectl';

const tokenAfter = (key: string, rv = 7): string =>
  Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv, start: `${key}\0` })).toString('base64url');

const page = (names: string, metadata: object = {}): object => ({
  kind: 'PodList',
  metadata: { resourceVersion: '7', ...metadata },
  items: Array.from(names, (name) => ({ metadata: { name, namespace: 'web' } })),
});
const full = (names: string) => page(names, { continue: tokenAfter(`web/${names.at(-1)}`) });
const count = (keys: number) => page('a', { continue: 'any', remainingItemCount: keys - 1 });

/** Its tokens do not show who served, so we send it only counts. */
const NO_PROBES = 'v1.38.0';

/** Each list request gets the next reply. */
function serve(replies: object[], gitVersion = 'v1.34.3') {
  const sent: { url: URL; options: GetOptions | undefined }[] = [];
  const get = (path: string, options?: GetOptions) => {
    if (path === '/version') return Readable.from([JSON.stringify({ gitVersion })]);
    sent.push({ url: new URL(path, 'https://server'), options });
    const reply = replies.shift();
    if (reply instanceof Error) throw reply;
    return Readable.from([JSON.stringify(reply)]);
  };
  const source = new ApiServerSource({ get, close: () => undefined }, systemClock, Infinity);
  const { signal } = new AbortController();
  const ignore = () => Promise.resolve();
  const list = async (changed: Partial<ListRequest> = {}, until = signal) => {
    const request = {
      ...plainRequest('pods', '', 2n),
      labelSelector: 'app',
      toEnd: false,
      ...changed,
    };
    const prepared = await source.prepare(request, { signal, notice: vi.fn() });
    const opened = await source.open(prepared, { signal });
    const handlers = { rows: ignore, page: ignore, request: vi.fn(), notice: vi.fn() };
    expect((await runList(prepared, handlers, { ...opened, signal })).error).toBeUndefined();
    return opened.workOutPages!(until);
  };
  return { list, sent };
}

it('needs two requests for a full page, and one for the next', async () => {
  const { list, sent } = serve([full('ab'), count(20), count(13), full('cd'), count(10)]);
  expect(await list()).toMatchObject({
    etcd: { keys: 20, evaluated: 7, pages: [2, 4, 8].map((keys) => ({ limit: keys, keys })) },
    ownRequests: [{ rows: 1 }, { rows: 1 }],
  });
  expect(await list({ continueToken: tokenAfter('web/b') })).toMatchObject({
    etcd: { keys: 13, evaluated: 3, pages: [{ keys: 2 }, { keys: 4 }] },
    ownRequests: [{ rows: 1 }],
  });
  expect(sent[1]?.url.search).toBe('?limit=1&resourceVersion=7&resourceVersionMatch=Exact');
  expect(sent[1]?.options).toMatchObject({ connection: 0, noRetries: true });
  expect(sent[1]?.options?.needsAccept).toBeUndefined();
  expect(sent[1]?.options?.accept).toContain('PartialObjectMetadataList');
});

it.each<[string, Partial<ListRequest>, object[], number[], number]>([
  [
    'no selector',
    { labelSelector: '' },
    [{ ...page('ab', { continue: tokenAfter('web/b'), remainingItemCount: 3 }) }],
    [2],
    2,
  ],
  ['a short page', {}, [page('a'), count(5)], [2, 3], 5],
  ['no limit', { limit: 0n }, [page('abc'), count(5)], [5], 5],
  ['an empty range', {}, [page(''), page('')], [0], 0],
  ['a full page without a token', {}, [page('ab'), count(5), count(3)], [2], 2],
  [
    'Events at version 0',
    { resource: 'events', resourceVersion: '0' },
    [page('a'), count(5)],
    [2, 3],
    5,
  ],
  ['a walk', { toEnd: true }, [full('ab'), page('cd'), count(5), count(3)], [], 5],
])('sends no more than it needs for %s', async (_, request, replies, sizes, evaluated) => {
  const own = replies.length - (request.toEnd ? 2 : 1);
  const { etcd, ownRequests } = await serve(replies, NO_PROBES).list(request);
  expect([etcd?.pages.map(({ keys }) => keys), etcd?.evaluated]).toEqual([sizes, evaluated]);
  expect(ownRequests).toHaveLength(own);
});

it.each<[string, Partial<ListRequest>, object[]]>([
  ['oneKey', { namespace: 'web', fieldSelector: 'metadata.name=a' }, [page('a')]],
  ['anyRevision', { resourceVersion: '0' }, [page('a')]],
  ['limitIgnored', {}, [page('abc')]],
  ['limitIgnored', {}, [page('a'), page('ab')]],
  ['limitIgnored', {}, [page('a'), page('a', { padding: 'x'.repeat(4_000_000) })]],
  ['otherStorage', {}, [page('ab', { continue: 'offset-2' })]],
  ['shortPage', {}, [full('a')]],
  ['shortPage', {}, [page('a'), page('', { continue: 'any', remainingItemCount: 9 })]],
  ['otherStorage', { continueToken: 'offset-2' }, [page('a')]],
  ['otherStorage', {}, [page('a', { resourceVersion: '' })]],
  ['otherStorage', {}, [page('a'), page('a', { resourceVersion: '8' })]],
  ['otherStorage', { namespace: 'other' }, [page('ab')]],
  ['failed', {}, [full('ab'), new ClusterError('refused')]],
  ['noCount', {}, [page('a'), full('a')]],
  ['noCount', { labelSelector: '' }, [full('ab')]],
  ['impossibleCount', {}, [full('ab'), count(5), count(4)]],
  ['impossibleCount', {}, [page('a'), count(1e15)]],
])('gives no pages, and sends nothing more: %s (%#)', async (why, request, replies) => {
  const own = replies.length - 1;
  const result = await serve(replies, NO_PROBES).list(request);
  expect([result.why, result.etcd, result.ownRequests.length]).toEqual([why, undefined, own]);
});

it("counts where a walk's first page ends, and refuses a count that leaves too few keys", async () => {
  const walk = (after: number) =>
    serve([full('ab'), page('cd'), count(9), count(after)]).list({ toEnd: true });
  expect(await walk(3)).toMatchObject({ etcd: { keys: 9, evaluated: 9 }, firstPageKeys: 6 });
  expect((await walk(8)).why).toBe('impossibleCount');
});

it('gives no pages for a walk if an earlier page has a token but is not full', async () => {
  const walk = serve([full('a'), full('bc'), page('d')]);
  expect(await walk.list({ labelSelector: '', toEnd: true })).toEqual({
    why: 'shortPage',
    ownRequests: [],
  });
});

it('sends nothing to a release before 1.30', async () => {
  expect(await serve([page('a')], 'v1.29.4').list()).toEqual({
    why: 'oldRelease',
    ownRequests: [],
  });
  expect(await serve([page('a'), page('a')], 'v1.30.0').list()).toHaveProperty('etcd');
});

it("counts at the list's revision if its token asks for the latest", async () => {
  const { list, sent } = serve([page('c'), count(3)]);
  await list({ continueToken: tokenAfter('web/b', -1) });
  expect(sent[1]?.url.searchParams.get('continue')).toBe(tokenAfter('web/b'));
});

it('never accepts a whole Secret', async () => {
  const { list, sent } = serve([page('a'), count(3)]);
  await list({ resource: 'secrets' });
  expect(sent[1]?.options?.needsAccept).toBe(true);
});

it('gives up at its timeout, but rejects if it is cancelled', async () => {
  await expect(serve([page('a')]).list({}, AbortSignal.abort())).rejects.toThrow('aborted');
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(AbortSignal.abort());
  onTestFinished(() => timeout.mockRestore());
  expect(await serve([page('a')]).list()).toEqual({ why: 'timeout', ownRequests: [] });
});
