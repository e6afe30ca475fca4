import type { CompletionItem } from 'vscode-languageserver/node';

/** Has the arguments of VS Code's `fuzzyScore`. The result begins with the score. */
export type Matcher = (
  typed: string,
  lowerTyped: string,
  typedStart: number,
  text: string,
) => readonly number[] | undefined;

export function cursorIn(marked: string): { line: number; character: number; before: string };
export function inEditorOrder(
  items: readonly CompletionItem[],
  before: string,
  match: Matcher,
): CompletionItem[];
export function accept(marked: string, item: CompletionItem): string;
