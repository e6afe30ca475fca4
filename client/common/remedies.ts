/** The buttons that repair the connection after a failure. */
import { commands as vscodeCommands, Uri } from 'vscode';
import { ENTER_PASSWORD, REOPEN_SNAPSHOT, type Failure } from '#protocol/messages/failure';
import { commands } from '#protocol/names';
import { showError } from './notices';

/** Opens the file that has replaced the open snapshot. */
export async function reopenSnapshot(path: string): Promise<void> {
  await vscodeCommands.executeCommand(commands.openSnapshot, Uri.file(path));
}

/** Asks for the open etcd's password. True if it has connected again. */
export async function enterPassword(): Promise<boolean> {
  return vscodeCommands.executeCommand<boolean>(commands.enterPassword);
}

/** Shows a failure with the button that repairs it. If there is none, offers `others`, and returns the choice. */
export async function showWithRemedy(
  { sentence, replacedSnapshot, needs }: Pick<Failure, 'sentence' | 'replacedSnapshot' | 'needs'>,
  ...others: string[]
): Promise<string | undefined> {
  if (replacedSnapshot !== undefined) {
    if (await showError(sentence, REOPEN_SNAPSHOT)) await reopenSnapshot(replacedSnapshot);
  } else if (needs === 'password') {
    if (await showError(sentence, ENTER_PASSWORD)) await enterPassword();
  } else {
    return showError(sentence, ...others);
  }

  return undefined;
}
