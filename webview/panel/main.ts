import 'vscode-jsonrpc/browser';
import { startWebview } from './page';
import { registerToolkit } from './toolkit';

registerToolkit();
const root = document.querySelector<HTMLElement>('main');
if (root) startWebview(acquireVsCodeApi(), root);
