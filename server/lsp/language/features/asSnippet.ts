/** Neovim inserts only the first line of a plain completion, which would cut a selector short. */
import { InsertTextFormat, InsertTextMode, type CompletionItem } from 'vscode-languageserver/node';

/** Turns a completion of several lines into a snippet. `line` is the text of the cursor's line. */
export function asSnippet(item: CompletionItem, line: string): CompletionItem {
  const { textEdit } = item;
  if (!textEdit?.newText.includes('\n')) return item;

  // Neovim and Helix indent a snippet like the cursor's line, whatever its `insertTextMode` is.
  const [indent = ''] = /^ */.exec(line) ?? [];
  const lines = textEdit.newText.replaceAll('\r\n', '\n').replaceAll(`\n${indent}`, '\n');
  return {
    ...item,
    insertTextFormat: InsertTextFormat.Snippet,
    insertTextMode: InsertTextMode.adjustIndentation,
    textEdit: { ...textEdit, newText: lines.replaceAll(/[$}\\]/g, '\\$&') },
  };
}
