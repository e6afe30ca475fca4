import { readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { CancellationTokenSource } from 'vscode-jsonrpc/node';
import { toHex, utf8 } from '#common/cluster/bytes';
import { boltFile } from '#test/backups/boltWriter';
import { startSavedDemo } from '#test/backups/savedDemo';
import { object } from '#test/objects/kubeObjects';
import { connectTo, list, query, refusalOf, rowsOf, useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

const server = useServer();
const folder = tempFolder();
const path = join(folder, 'small.db');
writeFileSync(
  path,
  gunzipSync(readFileSync(join(import.meta.dirname, '../../engine/sources/snapshot/small.db.gz'))),
);

it('lists and measures a snapshot, and claims nothing about RangeStream', async () => {
  const client = await server.start();
  expect(await client.request('etcdList/connectSnapshot', { path })).toMatchObject({
    name: 'small.db',
    source: { kind: 'snapshot', id: path },
    rangeStream: { answer: 'unknown' },
    writeTime: "the time of the snapshot's newest write is unknown",
  });
  const { commands } = await list(client);
  expect(rowsOf(client).map(({ name }) => name)).toEqual(['a', 'c']);
  expect(commands.etcdList).toMatch(/ --snapshot=.*small\.db/);
  expect(commands).not.toHaveProperty('etcdctl');
  const measure = await client.request('etcdList/measure', query({ limit: '' }));
  expect(measure.loadsNoServer).toBe(true);
  const { tables } = await client.request('etcdList/usage', { runId: 'u', isExact: true });
  expect(tables[0]?.rows.map(({ cells }) => [cells[0]?.value, cells[1]?.value])).toContainEqual([
    'pods',
    2,
  ]);
});

it("does not judge a saved Pod's grace period by today's time", async () => {
  const { endpoint, put, save } = await startSavedDemo();
  const key = '/registry/pods/shop/a';
  const deleted = { deletionTimestamp: '2020-01-02T03:04:05Z' };
  put(key, JSON.stringify(object('v1 Pod', 'a', undefined, deleted)));

  const client = await server.start();
  const params = { key: toHex(utf8(key)), revision: '', resource: 'pods', reveal: false };
  const problems = async () =>
    (await client.request('etcdList/openObject', { ...params, summaryOnly: true })).problems;

  await connectTo(client, endpoint);
  expect(JSON.stringify(await problems())).toContain('past its grace period');
  await client.request('etcdList/connectSnapshot', { path: save() });
  expect(await problems()).toEqual([]);
});

it('opens a snapshot whose SHA-256 does not match, and says so', async () => {
  const damaged = join(folder, 'damaged.db');
  writeFileSync(damaged, readFileSync(path).fill(0, statSync(path).size - 32));
  const client = await server.start();
  expect(await client.request('etcdList/connectSnapshot', { path: damaged })).toMatchObject({
    state: 'connected',
    damage:
      'The snapshot damaged.db is damaged: its SHA-256 does not match (objects may be altered). Objects may be missing or old, and deleted ones may be back. Use another copy if you have one.',
  });
});

it('asks to open an overwritten snapshot again, and then reads the new one', async () => {
  const params = { path: join(folder, 'latest.db'), name: 'prod: latest.db' };
  writeFileSync(params.path, boltFile({ key: [] }));
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', params);
  writeFileSync(params.path, readFileSync(path));
  const { failure } = await list(client, { skipUnreadable: true });
  expect(failure?.sentence).toContain('open it again');
  expect(failure?.replacedSnapshot).toBe(params.path);
  const ofSideBar = await refusalOf(client.request('etcdList/storedResources', null));
  expect(ofSideBar.failure.replacedSnapshot).toBe(params.path);
  expect(await client.request('etcdList/connectSnapshot', params)).toMatchObject({
    name: params.name,
  });
  await list(client);
  expect(rowsOf(client).map(({ name }) => name)).toEqual(['a', 'c']);
});

it('reads later pages from a snapshot that was replaced, but starts no list on it', async () => {
  const latest = join(folder, 'rotated.db');
  writeFileSync(latest, readFileSync(path));
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path: latest });
  const run = await list(client, { limit: '1' });

  // Windows can move an open file away, but cannot move another file over it.
  renameSync(latest, join(folder, 'rotated.1.db'));
  writeFileSync(latest, boltFile({ key: [] }));

  await list(client, { limit: '1' }, { more: { run } });
  expect(rowsOf(client).map(({ name }) => name)).toEqual(['a', 'c']);
  expect((await refusalOf(list(client))).failure.replacedSnapshot).toBe(latest);
});

it('says why a snapshot has no watch cache', async () => {
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path });
  const { failure } = await refusalOf(list(client, { serveFrom: 'watchCache' }));
  expect(failure.sentence).toBe(
    'Not possible on small.db: a snapshot does not change, so it cannot be watched.',
  );
  const measuring = client.request('etcdList/measure', query({ serveFrom: 'watchCache' }));
  expect((await refusalOf(measuring)).failure).toEqual(failure);
});

it('keeps the open snapshot when another file is not one', async () => {
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path });
  const other = { path: import.meta.filename };
  const { failure } = await refusalOf(client.request('etcdList/connectSnapshot', other));
  expect(failure.code).toBe('badRequest');
  expect(failure.sentence).toContain('"small.db" stays connected');
});

it('ends a list of a snapshot as stopped, when the user stops it', async () => {
  const client = await server.start();
  await client.request('etcdList/connectSnapshot', { path });
  const stop = new CancellationTokenSource();
  stop.cancel();
  const listing = list(client, { limit: '1' }, { follow: true }, stop.token);
  const { failure } = await listing.catch(() => refusalOf(listing));
  expect(failure).toEqual({ code: 'cancelled', sentence: 'Stopped.' });
});
