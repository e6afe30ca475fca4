import { expect, it, vi } from 'vitest';
import { registerCommands, showFailure, type CommandHandlers } from '#client/commands/register';
import type { Services } from '#client/commands/services';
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

function register() {
  const handler = vi.fn();
  const panel = { openBesideActiveGroup: vi.fn() };
  const handlers = { [names.runDemoList]: handler } as unknown as CommandHandlers;
  registerCommands(handlers, { panel } as unknown as Services);
  const [, run] = commands.registerCommand.mock.lastCall!;
  return { run, handler, openBeside: panel.openBesideActiveGroup };
}

it.each([
  [['stream'], [], 0],
  [['stream', 'besideWalkthrough'], [['workbench.action.newGroupRight']], 0],
  [['stream', 'panelBesideWalkthrough'], [], 1],
])('makes room beside the walkthrough only if asked: %j', async (given, actions, moves) => {
  const { run, handler, openBeside } = register();
  await run(...given);
  expect(commands.executeCommand.mock.calls).toEqual(actions);
  expect(openBeside).toHaveBeenCalledTimes(moves);
  expect(handler.mock.calls).toEqual([['stream', undefined]]);
});

it('tells the caller of a command whether the user cancelled it', async () => {
  const { run, handler } = register();
  expect(await run()).toBe(true);
  handler.mockRejectedValue(new FailureError({ code: 'cancelled', sentence: 'Not connected.' }));
  expect(await run()).toBe(false);
});
