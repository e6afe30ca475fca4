import { homedir } from 'node:os';
import { Uri, window, workspace } from 'vscode';
import { refused } from './failure';
import { showDone } from './statusMessage';

/** Asks where to save the text. False if the user cancels. */
export async function saveFile(
  suggestedName: string,
  text: string,
  filters: Record<string, string[]>,
): Promise<boolean> {
  const folder = workspace.workspaceFolders?.[0]?.uri ?? Uri.file(homedir());
  const defaultUri = Uri.joinPath(folder, suggestedName.replace(/[/\\:]/g, '-'));
  const uri = await window.showSaveDialog({ defaultUri, filters });
  if (!uri) return false;

  try {
    await workspace.fs.writeFile(uri, new TextEncoder().encode(text));
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw refused(`Couldn't save ${uri.path}: ${why.replace(/\.$/, '')}. Choose another location.`);
  }

  showDone(`Saved ${uri.path}`);
  return true;
}
