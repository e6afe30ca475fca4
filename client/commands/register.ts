/** The commands of `names.ts`, every one of them. */
import { commands, window } from 'vscode';
import type { Command } from '#protocol/names';
import { showWarning } from '../common/notices';
import { showWithRemedy } from '../common/remedies';
import { failureOfRequest } from '../common/failure';
import type { Services } from './services';

/** A handler's argument comes from keybindings and links: it may be anything. */
export type CommandHandlers = Readonly<
  Record<Command, (argument: unknown, more?: unknown) => unknown>
>;

const manageTrust = 'Manage workspace trust';
const showLog = 'Show log';

/**
 * An argument of the walkthrough's links, for a command that would cover the walkthrough. VS Code's
 * own `toSide:` does nothing once the walkthrough is narrower than 700 pixels.
 */
const BESIDE = 'besideWalkthrough';
/** The same for a command that shows the panel, which stays in its group whichever has the focus. */
const PANEL_BESIDE = 'panelBesideWalkthrough';

function focusOtherGroup(): Thenable<unknown> {
  const action = window.tabGroups.all.length > 1 ? 'focusNextGroup' : 'newGroupRight';
  return commands.executeCommand(`workbench.action.${action}`);
}

/** Each command resolves to false if it failed or the user cancelled it. */
export function registerCommands(handlers: CommandHandlers, { log, panel }: Services) {
  return Object.entries(handlers).map(([id, handler]) =>
    commands.registerCommand(id, async (...given: unknown[]) => {
      try {
        if (given.includes(BESIDE)) await focusOtherGroup();
        if (given.includes(PANEL_BESIDE)) await panel.openBesideActiveGroup();
        const [argument, more] = given.filter((each) => each !== BESIDE && each !== PANEL_BESIDE);
        await handler(argument, more);
        return true;
      } catch (error) {
        await showFailure(error, log);
        return false;
      }
    }),
  );
}

/** Shows one sentence with buttons that help. Shows nothing if the user cancelled. */
export async function showFailure(error: unknown, log: { show(): void }): Promise<void> {
  const failure = failureOfRequest(error);
  const { code, sentence } = failure;
  if (code === 'cancelled') return;

  if (code === 'untrusted') {
    const choice = await showWarning(sentence, manageTrust);
    if (choice === manageTrust) await commands.executeCommand('workbench.trust.manage');
    return;
  }

  if ((await showWithRemedy(failure, showLog)) === showLog) log.show();
}
