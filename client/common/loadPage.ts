/** What the tabs of the panel and of the report pages share. */
import { randomUUID } from 'node:crypto';
import { env, Uri, type Event, type WebviewPanel } from 'vscode';
import { webviewHtml } from './html';

/**
 * Shows the page in `folder` of `dist/webview`. A restored tab needs this too, because an update
 * moves the extension's folder.
 */
export function loadPage(panel: WebviewPanel, extension: Uri, ...folder: string[]): void {
  const { webview } = panel;
  const asset = (name: string): Uri => Uri.joinPath(extension, 'client', 'assets', name);
  const root = Uri.joinPath(extension, 'dist', 'webview', ...folder);
  const file = (name: string): string => webview.asWebviewUri(Uri.joinPath(root, name)).toString();
  panel.iconPath = { light: asset('icon-light.svg'), dark: asset('icon-dark.svg') };
  webview.options = { enableScripts: true, localResourceRoots: [root], enableCommandUris: false };
  webview.html = webviewHtml({
    cspSource: webview.cspSource,
    nonce: randomUUID(),
    styleNonce: randomUUID(),
    script: file('main.js'),
    style: file('style.css'),
    language: env.language,
  });
}

/** Waits for the next event, or until the panel is closed. */
export function nextEvent(event: Event<unknown>, panel: WebviewPanel): Promise<void> {
  return new Promise((resolve) => {
    const done = (): void => {
      for (const listener of listeners) listener.dispose();
      resolve();
    };

    const listeners = [event(done), panel.onDidDispose(done)];
  });
}
