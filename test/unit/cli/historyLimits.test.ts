/** How much of its past `history` asks a live etcd to replay. */
import { expect, it, onTestFinished } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { MAX_REPLAYED, type History } from '#protocol/reports/history';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { runCommand } from '#test/processes/inProcess';

const WRITES_PER_KEY = 100;

/** Writes `/app/kept` twice, deletes `/app/gone`, and then rewrites keys below `/busy/`. */
async function startBusyEtcd(laterWrites: number) {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const value = utf8('1');
  for (const name of ['gone', 'kept', 'kept']) etcd.store.put(utf8(`/app/${name}`), value);
  etcd.store.delete(utf8('/app/gone'));
  // The demo replays many versions of one key slowly.
  for (let n = 0; n < laterWrites / WRITES_PER_KEY; n++) {
    etcd.store.putAll(utf8(`/busy/key${n}`), Array<Uint8Array>(WRITES_PER_KEY).fill(value));
  }
  return etcd;
}

async function start(laterWrites: number) {
  const etcd = await startBusyEtcd(laterWrites);
  return async (...words: string[]) => {
    const result = await runCommand(['history', ...words, '-ojson', '--endpoints', etcd.endpoint]);
    const { changes, cost, unsearched } = JSON.parse(result.stdout) as History;
    return { ...result, unsearched, found: changes.length, replayed: cost.replayedRevisions };
  };
}

it('needs --yes to replay many revisions', async () => {
  const history = await start(6000);
  const refused = await history('/app/gone');
  expect(refused).toMatchObject({ code: 1, found: 0, replayed: 500 + 4500 });
  expect(refused.stderr).toMatch(/^warning: searched only the last 4,500 of 6,004 revisions\n/);
  expect(refused.unsearched).toEqual({ upTo: '1505', revisions: 6004, reason: 'notConfirmed' });
  expect(refused.stderr).toContain('6,004 revisions of all keys. Use --snapshot, or --yes');
  expect(await history('/app/gone', '--yes')).toMatchObject({
    code: 0,
    found: 2,
    replayed: 500 + 6004,
  });
  // Here etcd rereads after each batch, which counts too.
  expect(await history('/busy/', '--deleted')).toMatchObject({
    code: 1,
    replayed: 500 + 2500 + 1500,
  });
});

it('needs no --yes for rarely changed keys, if the whole history is within the limit', async () => {
  const history = await start(4900);
  expect(await history('/app/gone')).toMatchObject({ code: 0, found: 2, replayed: 4904 });
  expect(await history('/app/', '--deleted')).toMatchObject({ code: 0, found: 1, replayed: 4904 });
  expect(await history('/busy/')).toMatchObject({ code: 0, found: 20, replayed: 500 });
});

it.each([
  ['came and went', 600],
  ['are too many to compare', 10_000],
])('leaves room for rereads if the keys %s', async (what, count) => {
  const { store, endpoint } = await startBusyEtcd(0);
  const keys = Array.from({ length: count }, (_, n) => utf8(`/app/${n}`));
  for (const key of keys) store.put(key, utf8('1'));
  if (what === 'came and went') for (const key of keys) store.delete(key);
  else store.compact(store.revision);
  for (let n = 0; n < 30; n++) {
    store.putAll(utf8(`/busy/${n}`), Array<Uint8Array>(100).fill(utf8('1')));
  }

  const { stderr } = await runCommand(['history', '/app/', '--limit=0', '--endpoints', endpoint]);
  expect(stderr).toContain('searched only the last 2,666 of');
});

it('succeeds after a partial search that found as many changes as the limit', async () => {
  const { store, endpoint } = await startBusyEtcd(6000);
  store.delete(utf8('/app/kept'));
  const run = (limit: string) =>
    runCommand(['history', '/app/', '--deleted', limit, '--endpoints', endpoint]);
  expect([(await run('--limit=1')).code, (await run('--limit=2')).code]).toEqual([0, 1]);
});

it('says "no changes found" only after a complete search', async () => {
  const { endpoint } = await startBusyEtcd(6000);
  const words = ['history', '/app/never', '--limit=0', '--endpoints', endpoint];
  const { code, stderr } = await runCommand(words);
  expect([code, stderr]).toEqual([1, expect.not.stringContaining('no changes found')]);
  expect((await runCommand([...words, '--yes'])).stderr).toContain('no changes found');
});

it.each([1000, 6000])('needs --yes to replay %i revisions for an existing key', async (writes) => {
  const history = await start(writes);
  const walked = await history('/app/kept');
  expect(walked).toMatchObject({ code: 0, found: 2, replayed: 0 });
  expect(walked.stderr).toContain('an earlier object of this name. Use --snapshot, or --yes');
  const searched = await history('/app/kept', '--yes');
  expect(searched).toMatchObject({ code: 0, found: 2, replayed: writes + 4 });
  expect(searched.stderr).not.toContain('not searched');
});

it('requires a snapshot above the limit, except for an existing key or recent changes', async () => {
  const history = await start(MAX_REPLAYED);
  const refused = await history('/app/', '--yes');
  expect(refused).toMatchObject({ code: 1, found: 0, replayed: 500 + 5000 });
  expect(refused.stderr).toContain('the limit is 50,000. Save a snapshot');
  const kept = await history('/app/kept', '--yes');
  expect(kept).toMatchObject({ code: 0, found: 2, replayed: 0 });
  expect(kept.stderr).toContain('an earlier object of this name. Save a snapshot');
  expect(await history('/busy/')).toMatchObject({ code: 0, found: 20, replayed: 500 });
});

it('counts what etcd rereads for busy keys, and stops at the limit', async () => {
  const history = await start(30_000);
  const stopped = await history('/busy/', '--deleted', '--yes');
  expect(stopped.unsearched).toEqual({
    upTo: '25005',
    revisions: 30_004 + 29_000,
    reason: 'tooMany',
  });
  expect(stopped).toMatchObject({ code: 1, replayed: 500 + 15_000 + 59_004 });
  const unlimited = await history('/busy/', '--deleted', '--yes', '--limit=0');
  expect(unlimited).toMatchObject({ unsearched: { upTo: '25005' }, replayed: 59_004 + 15_000 });
});

it('advises a prefix for a resource without a definition', async () => {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const { code, stderr } = await runCommand(['history', 'lamps', '--endpoints', etcd.endpoint]);
  expect(code).toBe(2);
  expect(stderr).toContain('give a prefix: /registry/GROUP/PLURAL/');
});
