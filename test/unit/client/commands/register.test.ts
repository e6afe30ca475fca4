import { expect, it, vi } from 'vitest';
import { showFailure } from '#client/commands/register';
import { FailureError } from '#protocol/messages/errors';
import { ENTER_PASSWORD, REOPEN_SNAPSHOT } from '#protocol/messages/failure';
import { commands as names } from '#protocol/names';
import { commands, Uri, window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

it.each([
  [REOPEN_SNAPSHOT, [[names.openSnapshot, Uri.file('/a.db')]]],
  [undefined, []],
])('opens a replaced snapshot again only at the press of its button: %s', async (answer, run) => {
  const failure = { code: 'badRequest', sentence: 'Replaced.', replacedSnapshot: '/a.db' } as const;
  window.showErrorMessage.mockResolvedValue(answer);
  await showFailure(new FailureError(failure), { show: vi.fn() });
  expect(window.showErrorMessage.mock.calls).toEqual([['Replaced.', REOPEN_SNAPSHOT]]);
  expect(commands.executeCommand.mock.calls).toEqual(run);
});

it.each([
  ['password', ENTER_PASSWORD, ENTER_PASSWORD, [[names.enterPassword]]],
  ['password', ENTER_PASSWORD, undefined, []],
  ['passphrase', 'Show log', undefined, []],
] as const)(
  'offers for a refused %s the button %s; pressed: %s',
  async (needs, button, answer, run) => {
    window.showErrorMessage.mockResolvedValue(answer);
    await showFailure(new FailureError({ code: 'etcd', sentence: 'Refused.', needs }), {
      show: vi.fn(),
    });
    expect(window.showErrorMessage.mock.calls).toEqual([['Refused.', button]]);
    expect(commands.executeCommand.mock.calls).toEqual(run);
  },
);
