/** The pages "What fills etcd", one for each connection or context. */
import { randomUUID } from 'node:crypto';
import { env, Uri, ViewColumn, window } from 'vscode';
import type { WebviewPanel } from 'vscode';
import { pageHtml } from '../panel/html';
import { sourceName, UsageSession, type UsageSetup, type UsageSource } from './usageSession';

interface OpenPage {
  readonly panel: WebviewPanel;
  readonly session: UsageSession;
}

export class UsagePanels {
  private readonly pages = new Map<string, OpenPage>();

  constructor(
    private readonly extension: Uri,
    private readonly setup: UsageSetup,
  ) {}

  /** Brings the page to the front, and measures. */
  async show(source: UsageSource): Promise<void> {
    const key = JSON.stringify(source);
    const { panel, session } = this.pages.get(key) ?? this.create(key, source);
    panel.reveal();
    await session.measure();
  }

  dispose(): void {
    for (const { panel } of this.pages.values()) panel.dispose();
  }

  private create(key: string, source: UsageSource): OpenPage {
    const folder = Uri.joinPath(this.extension, 'dist', 'webview', 'usage');
    const title = `What fills etcd: ${sourceName(source)}`;
    const panel = window.createWebviewPanel('etcdList.usage', title, ViewColumn.Active, {
      enableScripts: true,
      localResourceRoots: [folder],
      retainContextWhenHidden: true,
    });
    const { webview } = panel;
    const session = new UsageSession(source, this.setup, (message) => {
      void webview.postMessage(message);
    });
    webview.onDidReceiveMessage((message: unknown) => session.receive(message));
    panel.onDidDispose(() => {
      session.dispose();
      this.pages.delete(key);
    });
    panel.iconPath = Uri.joinPath(this.extension, 'client', 'assets', 'icon.png');
    const file = (name: string): string =>
      webview.asWebviewUri(Uri.joinPath(folder, name)).toString();
    webview.html = pageHtml({
      cspSource: webview.cspSource,
      nonce: randomUUID(),
      styleNonce: randomUUID(),
      script: file('main.js'),
      style: file('style.css'),
      language: env.language,
    });
    this.pages.set(key, { panel, session });
    return { panel, session };
  }
}
