import { commands, Uri, window } from 'vscode';

/**
 * Shows the manual that ships in the package, or its text for the code of a diagnostic. It opens as
 * text if VS Code's Markdown support is disabled.
 */
export async function openDocumentation(extension: Uri, code?: unknown): Promise<void> {
  const manual =
    typeof code === 'string'
      ? Uri.joinPath(extension, 'docs', 'checks.md').with({ fragment: code })
      : Uri.joinPath(extension, 'docs', 'vscode.md');
  try {
    await commands.executeCommand('markdown.showPreview', manual);
  } catch {
    await window.showTextDocument(manual);
  }
}
