/** Chooses the text of "Explain error or log line". */
import { commands, env, window } from 'vscode';
import { paragraphsOf } from '#diagnosis/errorLines/explainErrors';
import { explainTyped } from '#diagnosis/errorLines/explainTyped';
import { findLastRequest } from '#diagnosis/errorLines/lastRequest';
import { MAX_PASTE_LENGTH } from '#protocol/queries/queryFiles';
import { askText } from '../common/notices';
import { tokenIn } from '../hover/candidate';
import { lineOrTrace } from '../hover/lineOrTrace';
import type { LspCaller } from '../lsp/lspClient';

/**
 * Gets the error or log line to explain, and asks for one if none is given. A link passes a text, and
 * the terminal's menu its terminal. Undefined if the user cancels.
 */
export async function textToExplain(
  argument: unknown,
  lsp: LspCaller,
): Promise<string | undefined> {
  const text = await givenText(argument, lsp);
  if (text.trim() !== '') return text;

  const pasted = await askText({
    title: 'Explain error or log line',
    prompt: 'Paste an error, a log line, a request or a continue token.',
    placeHolder: 'etcdserver: mvcc: database space exceeded',
  });
  return pasted?.trim() === '' ? undefined : pasted;
}

async function givenText(argument: unknown, lsp: LspCaller): Promise<string> {
  if (typeof argument === 'string') return argument;
  if (window.terminals.some((terminal) => terminal === argument)) return terminalSelection();
  if (!window.activeTextEditor) return '';

  const { document, selection } = window.activeTextEditor;
  if (!selection.isEmpty) return document.getText(selection);

  // The cursor may be anywhere, while the user has copied an error from another window.
  const line = lineOrTrace(document, selection.active.line).slice(0, MAX_PASTE_LENGTH);
  return (await hasAnswer(line, lsp)) ? line : '';
}

/** Whether the panel finds an error, a continue token or a request in a text. */
async function hasAnswer(text: string, lsp: LspCaller): Promise<boolean> {
  const hasError = paragraphsOf(explainTyped(text)).length > 0;
  if (hasError || tokenIn(text) || findLastRequest(text) !== undefined) return true;

  const pasted = await lsp.request('etcdList/pastedRequest', { text });
  return !('isOtherText' in pasted);
}

/** Reads the terminal's selected text. VS Code gives it to an extension only through the clipboard. */
async function terminalSelection(): Promise<string> {
  const before = await env.clipboard.readText();

  // Without a selection, nothing is copied.
  await env.clipboard.writeText('');
  await commands.executeCommand('workbench.action.terminal.copySelection');
  const selection = await env.clipboard.readText();
  await env.clipboard.writeText(before);
  return selection;
}
