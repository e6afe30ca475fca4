import { commands as vscodeCommands, Uri } from 'vscode';
import { commands } from '#protocol/names';

/** Opens the file that has replaced the open snapshot. */
export async function reopenSnapshot(path: string): Promise<void> {
  await vscodeCommands.executeCommand(commands.openSnapshot, Uri.file(path));
}
