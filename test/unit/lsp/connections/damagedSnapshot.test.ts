import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { damagedShop, shopDataFile, shopSnapshot } from '#test/backups/shopSnapshot';
import { list, refusalOf, rowsOf, useServer } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

const server = useServer();
const folder = tempFolder();

function save(name: string, bytes: Uint8Array): string {
  writeFileSync(join(folder, name), bytes);
  return join(folder, name);
}

const DAMAGE = /^The snapshot torn\.db is damaged: .* Lost revisions: \d+ to \d+\. Objects may be/;

it('says when a file was written, and that only a data file has no checksum', async () => {
  const client = await server.start();
  const open = (path: string) => client.request('etcdList/connectSnapshot', { path });
  const whole = await open(save('shop.db', shopSnapshot()));
  expect(whole).toHaveProperty(
    'writeTime',
    expect.stringMatching(/newest write is from 2026-12-30 11:59:\d\d UTC$/),
  );
  expect(whole).not.toHaveProperty('noChecksum');
  const run = await list(client);
  expect([run.damage, run.isDamaged]).toEqual([undefined, undefined]);
  const dataFile = await open(save('db', shopDataFile()));
  expect(dataFile).toHaveProperty(
    'noChecksum',
    expect.stringMatching(/^This .*no checksum.*wal.*--skip-hash-check/),
  );
  expect(dataFile).not.toHaveProperty('damage');
});

it('offers to read what is left only if something is', async () => {
  const client = await server.start();
  const refusal = async (path: string) =>
    (await refusalOf(client.request('etcdList/connectSnapshot', { path }))).failure;
  expect(await refusal(save('torn.db', damagedShop()))).toHaveProperty('canSkipDamage', true);
  const rootless = save('rootless.db', shopDataFile().fill(0, 8192));
  expect(await refusal(rootless)).not.toHaveProperty('canSkipDamage');
});

it('sends the damage with the status, a list, an object and the overview', async () => {
  const client = await server.start();
  const path = save('torn.db', damagedShop());
  const status = await client.request('etcdList/connectSnapshot', { path, skipsDamage: true });
  expect(status).toHaveProperty('damage', expect.stringMatching(DAMAGE));

  const lost = await list(client, { resource: 'serviceaccounts' });
  expect(rowsOf(client)).toEqual([]);
  expect(lost.damage).toMatch(DAMAGE);
  expect(lost.isDamaged).toBe(true);
  const skipping = await list(client, { skipUnreadable: true });
  for (const { commands } of [lost, skipping]) {
    expect(commands.etcdList.match(/ --skip-unreadable/g)).toHaveLength(1);
  }

  const key = Buffer.from('/registry/namespaces/shop').toString('hex');
  const named = { key, resource: 'namespaces', revision: '', reveal: false };
  expect((await client.request('etcdList/openObject', named)).warning).toMatch(DAMAGE);
  const overview = await client.request('etcdList/overview', { runId: 'o', seconds: 1 });
  expect(overview.damage).toMatch(DAMAGE);
  expect(overview.usage?.blindSpots?.join(' ')).toContain('damaged');
});
