/**
 * Lets Enter end the line while our suggestions show. This only sets a context key, so that no key waits
 * for the extension. The key bindings are in generate/contributes/suggestKeys.ts.
 */
import {
  commands,
  Range,
  window,
  type CancellationToken,
  type CompletionItem,
  type CompletionList,
  type Position,
  type ProviderResult,
  type TextDocument,
} from 'vscode';
import { enterEndsLine } from '#protocol/names';
import { disposeAll, type Subscription } from '../common/emitter';

export class Suggestions {
  /** The document whose last list had rows of ours. */
  private answered: TextDocument | undefined;
  /** Present while Enter ends the line. */
  private cursorListeners: Subscription[] | undefined;

  /** Returns the server's list, and lets Enter end the line while it shows. */
  async ask(
    document: TextDocument,
    position: Position,
    token: CancellationToken,
    askServer: () => ProviderResult<CompletionList | CompletionItem[]>,
  ): Promise<CompletionList | undefined> {
    // VS Code shows our old rows until the answer comes, and they would overwrite what was typed since.
    if (this.answered === document) void this.endLine(document, position);

    const answer = await askServer();
    if (token.isCancellationRequested) return undefined;

    const list = answer && 'items' in answer ? answer : undefined;
    this.answered = list?.items[0] && document;
    await (this.answered ? this.endLine(document, position) : this.release());
    if (list) list.items = list.items.filter(fitsAllCursors);
    return list;
  }

  private async endLine(document: TextDocument, position: Position): Promise<void> {
    const word = wordAt(document, position);
    const releaseIfLeft = (): void => {
      const editor = window.activeTextEditor;
      const isInWord =
        editor?.document === document && wordAt(document, editor.selection.active) === word;
      if (!isInWord) void this.release();
    };

    disposeAll(this.cursorListeners ?? []);
    this.cursorListeners = [
      window.onDidChangeTextEditorSelection(releaseIfLeft),
      window.onDidChangeActiveTextEditor(releaseIfLeft),
    ];

    // Unlike a path, the language is known in each editor: also in a peek view, and for an untitled file.
    await commands.executeCommand('setContext', enterEndsLine, [document.languageId]);
  }

  private async release(): Promise<void> {
    if (this.cursorListeners === undefined) return;

    disposeAll(this.cursorListeners);
    this.cursorListeners = undefined;
    await commands.executeCommand('setContext', enterEndsLine, []);
  }
}

const hasOneCursor = (): boolean => window.activeTextEditor?.selections.length === 1;

/** A row of several lines is indented for one cursor only. */
function fitsAllCursors({ insertText }: CompletionItem): boolean {
  const hasSeveralLines = typeof insertText === 'string' && insertText.includes('\n');
  return !hasSeveralLines || hasOneCursor();
}

/** Identifies the word before a position by where it starts. Only blanks separate words. */
function wordAt(document: TextDocument, { line, character }: Position): string {
  const before = document.getText(new Range(line, 0, line, character));
  return `${line}:${Math.max(before.lastIndexOf(' '), before.lastIndexOf('\t'))}`;
}
