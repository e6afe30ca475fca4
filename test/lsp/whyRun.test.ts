/** The panel's chart and Why?, from the events of real lists on the demo cluster. */
import { expect, it } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import type { ListParams, ListQuery } from '#protocol/model';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { connectTo, query, useServer } from '#test/processes/lspClient';
import { givenByRun } from '../../webview/panel/explain/estimateFromRun';
import { continuedRun, freshRun, type Run } from '../../webview/panel/run/run';
import { runDetails } from '../../webview/panel/run/runDetails';
import { afterDone, afterEvents } from '../../webview/panel/run/runEvents';
import { pagesOf } from '../../webview/panel/run/runPages';
import { whyRun } from '../../webview/panel/run/whyRun';

const server = useServer();

async function demo(pods: number, settings = {}) {
  const client = await server.start(settings);
  await client.request('etcdList/connectDemo', { pods });
  let lists = 0;
  return async (over: Partial<ListQuery>, follow = false): Promise<Run> => {
    const [listId, asked] = [String(++lists), query({ readMode: 'auto', ...over })];
    const params = { listId, query: asked, follow, confirmed: true, cells: true };
    const done = await client.request('etcdList/list', params);
    return afterDone(afterEvents(freshRun(listId, asked, follow), client.events), listId, done);
  };
}

it('explains the doubling, the cap and the stream of a run', async () => {
  const list = await demo(20_000);
  const first = await list({ labelSelector: 'app=nginx', limit: '100' });
  expect(whyRun(first)).toBe(
    'Only 1 % of the 9,901 Pods checked match app=nginx, and etcd cannot filter by label. So each page was twice as large as the one before, until 100 had matched. With a fixed page size of 100, this list would take 100 requests. In return, doubling read 2,799 keys more than needed. A list with both a limit and a selector is read in pages, even from an etcd that can stream.',
  );
  expect(givenByRun(first)).toMatchObject({ keys: '20000', matchRate: '1%' });
  expect(givenByRun(first)?.objectSize).toMatch(/^27\d\dB$/);

  expect(whyRun(await list({ fieldSelector: 'spec.nodeName=none', limit: '100' }))).toContain(
    'None of the 20,000 Pods checked match spec.nodeName=none, and etcd cannot filter by field. So the pages doubled up to the cap of 10,000 keys, and the list read on until no keys were left.',
  );
  expect(whyRun(await list({ labelSelector: 'app=none', limit: '10000' }))).toContain(
    'Each request asked for 10,000 keys. Pages of 10,000 keys or more do not grow.',
  );

  expect(whyRun(await list({ labelSelector: 'app=nginx', limit: '6000' }))).toContain(
    'So the pages grew up to the cap of 10,000 keys, and the list read on until no keys were left.',
  );
  expect(whyRun(await list({ labelSelector: 'app=nginx', limit: '150' }, true))).toContain(
    'With each continue token, the sizes started again at 150. With a fixed page size of 150, this list would take at least 134 requests.',
  );
  const stopped: Run = { ...first, phase: 'stopped' };
  expect(whyRun(stopped)).toContain('until the run was interrupted. A list with both');
  expect(new Map(runDetails(first)).get('With fixed pages')).toBe('100 requests');
  expect(new Map(runDetails(stopped)).has('With fixed pages')).toBe(false);
  const resumed = { ...first, total: { ...first.total!, returned: 90 } };
  expect(whyRun(resumed)).toMatch(/^etcd cannot filter by app=nginx\. /);
  expect(givenByRun(resumed)).toBeUndefined();

  const stream = await list({ labelSelector: 'app=nginx', limit: '' });
  const { unit, pages } = pagesOf(stream);
  const sum = (name: 'keys' | 'matched') => pages.reduce((all, page) => all + page[name], 0);
  expect([unit, sum('keys'), sum('matched')]).toEqual(['chunk', 20_000, 200]);
  expect(whyRun(stream)).toContain(`as one stream of ${pages.length} chunks, so no reply was`);
  expect(givenByRun(stream)).toMatchObject({ keys: '20000', matchRate: '1%' });

  const onSnapshot = whyRun({ ...stream, source: { kind: 'snapshot', id: 'backup.db' } });
  expect(onSnapshot).toMatch(/^This run read a snapshot file, .* etcd would have sent the keys as/);
});

it.each([
  ['a selector', { labelSelector: 'app=nginx', limit: '10' }],
  ['streams', { limit: '1500' }],
])('has the figures of an uninterrupted list after Stop and Resume, with %s', async (_, over) => {
  let stop = (): void => undefined;
  let reads = -Infinity;
  const etcd = await startDemoEtcd({
    onCall: (method) => {
      // The 12th read is in the second page with the selector, and the third stream without.
      if (!method.includes('Range') || ++reads !== (over.limit === '10' ? 12 : 3)) return undefined;
      stop();
      return new Promise<void>(() => undefined);
    },
  });
  server.after(() => etcd.stop());
  await seedCluster(etcd.store, { pods: 4000 });
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  const asked = query({ readMode: 'auto', ...over });
  const list = async (run: Run, more: Partial<ListParams> = {}): Promise<Run> => {
    const source = new CancellationTokenSource();
    stop = () => source.cancel();
    const params = { listId: run.listId, query: asked, follow: true, confirmed: true, cells: true };
    const done = await client.request('etcdList/list', { ...params, ...more }, source.token);
    return afterDone(afterEvents(run, client.events), run.listId, done);
  };
  const whole = await list(freshRun('whole', asked, true));
  reads = 0;
  const stopped = await list(freshRun('stopped', asked, true));
  expect(stopped.phase).toBe('stopped');
  expect(givenByRun(stopped)).toMatchObject({ keys: '4000' });

  const next = { listId: 'resumed', extent: 'all', cause: 'resume' } as const;
  const resumed = await list(continuedRun(stopped, next), { more: { run: stopped.record! } });
  expect(resumed.requests.length).toBeGreaterThan(whole.requests.length);
  expect(givenByRun(whole)).toMatchObject({ keys: '4000' });
  expect(givenByRun(resumed)).toEqual(givenByRun(whole));
  expect(whyRun(resumed).split('. ')[0]).toBe(whyRun(whole).split('. ')[0]);
});

it('claims no doubling where there was none', async () => {
  const list = await demo(1000);
  const page = await list({ limit: '100', readMode: 'pages' });
  expect(whyRun(page)).toBe('Without a selector, every object matches. One page filled the limit.');
  expect(givenByRun(page)).toMatchObject({ keys: '1000', matchRate: '' });
  expect(whyRun(await list({ limit: '5000', readMode: 'pages' }))).toContain(
    'One page reached the last key.',
  );
  expect(whyRun(await list({ limit: '100' }, true))).toContain('etcd sent the keys as streams');
  expect(whyRun(await list({ limit: '', readMode: 'pages' }))).toMatch(
    /etcd sent all keys in one reply of 2\.\d MB\.$/,
  );
  const cached = await list({ labelSelector: 'app=nginx', limit: '', serveFrom: 'watchCache' });
  expect(whyRun(cached)).toMatch(/^The local watch cache answered this run from memory/);
  expect(givenByRun(cached)).toBeUndefined();
  const next = await list({ limit: '100', continueToken: page.total!.continue });
  expect(givenByRun(next)).toBeUndefined();
});

it('says that this tool read smaller pages to stay within the byte budget', async () => {
  const list = await demo(2000, { byteBudgetMiB: 1 });
  expect(whyRun(await list({ labelSelector: 'app=none', limit: '100' }))).toContain(
    'A page was larger than the byte budget, so this tool read smaller ones.',
  );
});
