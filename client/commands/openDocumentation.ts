import { commands, Uri, window } from 'vscode';

/** Shows the manual that ships in the package; as text if VS Code's Markdown support is disabled. */
export async function openDocumentation(extension: Uri): Promise<void> {
  const manual = Uri.joinPath(extension, 'docs', 'vscode.md');
  try {
    await commands.executeCommand('markdown.showPreview', manual);
  } catch {
    await window.showTextDocument(manual);
  }
}
