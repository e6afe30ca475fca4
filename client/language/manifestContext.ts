/** Tells `when` clauses whether the active editor shows a manifest. */
import { commands, window, workspace, type TextDocument } from 'vscode';
import { manifestLanguages } from '#protocol/names';
import { isManifestContext } from '../common/contextKeys';
import { disposeAll, type Subscription } from '../common/emitter';

/** Lines to search: there may be comments above the first object. */
const MAX_LINES = 500;

export function isManifest({
  languageId,
  lineCount,
  lineAt,
}: Pick<TextDocument, 'languageId' | 'lineCount' | 'lineAt'>): boolean {
  if (!manifestLanguages.includes(languageId)) return false;

  for (let line = 0; line < Math.min(lineCount, MAX_LINES); line += 1) {
    // Azure's templates have a date there, and Grafana's files a number.
    if (/^[\s{]*["']?apiVersion["']?\s*:(?!\s*["']?\d)/.test(lineAt(line).text)) return true;
  }

  return false;
}

export function followManifests(): Subscription {
  const look = (): void => {
    const document = window.activeTextEditor?.document;
    const isOne = document !== undefined && isManifest(document);
    void commands.executeCommand('setContext', isManifestContext, isOne);
  };

  look();
  const subscriptions = [
    window.onDidChangeActiveTextEditor(look),
    workspace.onDidSaveTextDocument(look),
  ];
  return {
    dispose: () => disposeAll(subscriptions),
  };
}
