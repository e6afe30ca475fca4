import { expect, it, onTestFinished } from 'vitest';
import { startProcess } from '../lsp/client';
import { programs } from '../support/programs';
import * as contract from './contract';

it('lsp takes its flags, answers on standard output, and exits with 0', async () => {
  // Editors pass --stdio by convention, so it is accepted although the help leaves it out.
  const args = ['lsp', '--stdio', ...contract.flags.lsp];
  const client = await startProcess({}, [], programs.cli, args);
  onTestFinished(() => client.stop());
  await client.rpc.sendRequest('shutdown');
  await client.rpc.sendNotification('exit');
  expect(await client.exited).toBe(0);
});
