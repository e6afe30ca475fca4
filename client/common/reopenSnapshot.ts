import { commands as vscodeCommands, Uri } from 'vscode';
import { REOPEN_SNAPSHOT } from '#protocol/messages/failure';
import { commands } from '#protocol/names';
import { showError } from './notices';

/** Opens the file that has replaced the open snapshot. */
export async function reopenSnapshot(path: string): Promise<void> {
  await vscodeCommands.executeCommand(commands.openSnapshot, Uri.file(path));
}

/** Shows the error about a replaced snapshot, with a button that opens the file again. */
export async function offerReopen(sentence: string, path: string): Promise<void> {
  if (await showError(sentence, REOPEN_SNAPSHOT)) await reopenSnapshot(path);
}
