import 'vscode-jsonrpc/browser';
import { startWebview } from './page';
import { registerToolkit } from './views/controls/toolkit';

registerToolkit();
const root = document.querySelector<HTMLElement>('main');
if (root) startWebview(acquireVsCodeApi(), root);
