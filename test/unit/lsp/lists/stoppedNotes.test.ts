/** A run's notes survive Stop, and count no object twice when the run goes on. */
import { writeFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { RunRecorder } from '#lsp/lists/runRecorder';
import type { ListQuery, RunRecord } from '#protocol/model';
import { startSavedDemo } from '#test/backups/savedDemo';
import { object } from '#test/objects/kubeObjects';
import { connectTo, listOnAnySource, useServer } from '#test/processes/lspClient';

const server = useServer();

const HELD = { deletionTimestamp: '2020-01-02T03:04:05Z', finalizers: ['a.example/guard'] };

async function connect(query: Partial<ListQuery>) {
  let onCall = (): Promise<void> | undefined => undefined;
  const etcd = await startDemoEtcd({ onCall: () => onCall() });
  server.after(() => etcd.stop());
  const client = await server.start();
  await connectTo(client, etcd.endpoint);

  const put = (path: string, value: object): void =>
    void etcd.store.put(utf8(`/registry/${path}`), utf8(JSON.stringify(value)));

  /** Where each request began, without the NUL that follows a page's last key. */
  const startKeys = (): string[] =>
    etcd.calls.map(({ request }) => {
      const { key = new Uint8Array() } = request as { key?: Uint8Array };
      return utf8Lossy(key).replace('\0', '');
    });

  /** Fetches all pages, or the rest of `run`. Presses Stop during the request that follows `stopAfter`. */
  function fetchAll(run?: RunRecord, stopAfter?: string): Promise<RunRecord> {
    const stop = new CancellationTokenSource();
    onCall = () => {
      if (startKeys().at(-1) !== `/registry/configmaps/shop/${stopAfter}`) return undefined;

      stop.cancel();
      return new Promise(() => undefined);
    };
    return listOnAnySource(client, query, { follow: true, more: run && { run } }, stop.token);
  }

  return { put, startKeys, fetchAll };
}

it('counts each object that is being deleted once, however often a page is interrupted', async () => {
  const query = { resource: 'configmaps', namespace: 'shop', labelSelector: 'keep', limit: '3' };
  const { put, fetchAll } = await connect(query);

  // The second page has 13, 17 and 30, which take a request each.
  for (let n = 10; n < 40; n++) {
    const labels = [10, 11, 12, 13, 17, 30, 31].includes(n) ? { keep: 'yes' } : {};
    const metadata = { labels, ...([11, 13, 17, 31].includes(n) && HELD) };
    put(`configmaps/shop/m${n}`, object('v1 ConfigMap', `m${n}`, undefined, metadata));
  }

  let run = await fetchAll(undefined, 'm15');
  expect(run).toMatchObject({ failure: { code: 'cancelled' }, total: { returned: 4 } });
  expect(run.notes).toEqual([expect.stringMatching(/^2 objects are being deleted/)]);

  for (const stopAfter of ['m12', 'm15', 'm21', 'm15', undefined]) {
    run = await fetchAll(run, stopAfter);
  }
  expect(run.total).toMatchObject({ returned: 7, continue: '' });
  expect(run.notes).toEqual([
    expect.stringMatching(/^2 objects are being deleted/),
    expect.stringMatching(/^Further down, 1 object \(m17\)/),
    expect.stringMatching(/^Further down, 1 object \(m31\)/),
  ]);
});

it('keeps the note on a large object that came before Stop', async () => {
  const { put, fetchAll } = await connect({ resource: 'configmaps', limit: '6' });
  for (let n = 10; n < 22; n++) {
    const data = { log: 'x'.repeat(n === 11 ? 1_100_000 : 1) };
    put(`configmaps/shop/m${n}`, { ...object('v1 ConfigMap', `m${n}`), data });
  }

  const { notes } = await fetchAll(await fetchAll(undefined, 'm15'));
  expect(notes).toEqual([expect.stringMatching(/^1 of 6 objects holds 1\.1 MB/)]);
});

it('reads a Namespace not after Stop, but once the run has gone on', async () => {
  const query = { resource: '/registry/', namespace: 'shop', limit: '2' };
  const { put, startKeys, fetchAll } = await connect(query);
  put('namespaces/shop', object('v1 Namespace', 'shop', undefined, { namespace: '', ...HELD }));
  for (let n = 10; n < 16; n++) put(`configmaps/shop/m${n}`, object('v1 ConfigMap', `m${n}`));

  const stopped = await fetchAll(undefined, 'm13');
  expect([stopped.notes, startKeys().at(-1)]).toEqual([[], '/registry/configmaps/shop/m13']);

  const { notes } = await fetchAll(stopped);
  expect(notes).toEqual([expect.stringMatching(/^The namespace shop is Terminating/)]);
});

/** Lists two Pods that are being deleted, from a snapshot that is replaced after the first page. */
async function listReplacedSnapshot(limit: string): Promise<RunRecord> {
  const { put, save } = await startSavedDemo();
  for (const name of ['a', 'b']) {
    put(`/registry/pods/shop/${name}`, JSON.stringify(object('v1 Pod', name, undefined, HELD)));
  }

  const path = save();
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path });

  const spy = vi.spyOn(RunRecorder.prototype, 'addUnreadable');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementationOnce(() => writeFileSync(path, 'another file'));

  return listOnAnySource(client, { resource: 'pods', limit }, { follow: true });
}

it('keeps the run of a snapshot that is replaced after a Pod that is being deleted', async () => {
  const run = await listReplacedSnapshot('1');
  expect(run).toMatchObject({ total: { returned: 1 }, notes: [] });
  expect(run.failure?.sentence).toMatch(/changed/);
});

it('calls no run complete whose note is lost with a replaced snapshot', async () => {
  await expect(listReplacedSnapshot('5')).rejects.toThrow(/changed/);
});
