/**
 * Replaces `webview/panel/main.ts` in tests that share a document. Loading a new one costs more than most
 * tests do: the panel, Playwright and axe all compile their scripts again.
 */
import 'vscode-jsonrpc/browser';
import { startWebview } from '../../../webview/panel/page';
import { registerToolkit } from '../../../webview/panel/views/controls/toolkit';

registerToolkit();
window.startPanel = () => {
  const root = document.createElement('main');
  document.querySelector('main')?.replaceWith(root);
  startWebview(acquireVsCodeApi(), root);
};
