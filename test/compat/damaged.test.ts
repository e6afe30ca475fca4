/** A data file with an unreadable page. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { damagedShop, shopDataFile } from '#test/backups/shopSnapshot';
import { cli } from '#test/processes/cli';
import { exitCodes } from './contract';
import { each, expectShape, words } from './shape';
import { bodyClient, copySamples } from './support';

const PAGE_BYTES = 4096;

const dir = copySamples();
writeFileSync(join(dir, 'torn.db'), damagedShop());
writeFileSync(join(dir, 'left.etcdlist'), 'list deployments\n');

const run = (...args: string[]) => cli.run(['--snapshot=torn.db', ...args], { cwd: dir });

it('get exits with 2 without --skip-unreadable', async () => {
  expect(await run('get', 'deployments')).toMatchObject({ code: exitCodes.usage, stdout: '' });
});

it.each([
  ['get', ['deployments']],
  ['run', ['left.etcdlist']],
  ['recover', ['deployment/cart', '-n', 'shop']],
  ['serve', ['--', ...bodyClient, '/apis/apps/v1/deployments']],
])('%s --skip-unreadable reads what is left, and exits with 1', async (command, args) => {
  const { code, stdout } = await run(command, '--skip-unreadable', ...args);
  expect([code, stdout]).toEqual([exitCodes.failed, expect.stringContaining('cart')]);
});

it.each([
  ['resources --storage', { writeTime: expect.stringMatching(/^[\d-]+T[\d:.]+Z$/) as string }],
  ['history --prefix=/registry/deployments/', {}],
])('%s names the lost revisions, and exits with 1', async (command, fields) => {
  const { code, stdout } = await run(...words(command), '--skip-unreadable', '-ojson');
  expect([code, stdout]).toEqual([exitCodes.failed, expect.stringContaining('deployments')]);
  const { snapshot } = JSON.parse(stdout) as { snapshot: unknown };
  expect(snapshot).toMatchObject({ hasChecksum: false, isDataFile: true, ...fields });
  expectShape(snapshot, { damage: { why: 'string', lost: [each('string', 'from to')] } });
});

it('gives lost revisions no end if the newest page is unreadable', async () => {
  const bytes = shopDataFile();
  // The key of revision 45, the file's last.
  const at = bytes.indexOf('000000000000002d5f', 0, 'hex');
  const start = at - (at % PAGE_BYTES);
  writeFileSync(join(dir, 'end.db'), bytes.fill(0, start, start + PAGE_BYTES));
  const args = words('resources --storage --skip-unreadable --snapshot=end.db -ojson');
  const report: unknown = JSON.parse((await cli.run(args, { cwd: dir })).stdout);
  expectShape(report, { snapshot: { damage: { lost: [{ from: 'string', to: 'missing' }] } } });
});
