/** Short confirmations in the status bar. */
import { env, window } from 'vscode';

const MESSAGE_MS = 3000;
/** The user must still find it after pasting the command. */
const DIFFERENCE_MS = 15_000;

export function showDone(text: string): void {
  window.setStatusBarMessage(text, MESSAGE_MS);
}

/** `what` follows the word "Copied". `difference` says how a command differs from its list. */
export function showCopied(what: string, difference = ''): void {
  if (difference === '') showDone(`Copied ${what}`);
  else window.setStatusBarMessage(`Copied ${what}. Unlike your list: ${difference}`, DIFFERENCE_MS);
}

/** Copies the text, and confirms it in the status bar. */
export async function copyToClipboard(text: string, what: string, difference = ''): Promise<void> {
  await env.clipboard.writeText(text);
  showCopied(what, difference);
}
