/** Opens and tracks the editor tabs of one kind of report. */
import { ViewColumn, window, type Disposable, type Uri, type WebviewPanel } from 'vscode';
import type { ReportKind } from '#protocol/names';
import type { StoreMessage } from '#protocol/reports/report';
import { loadPage, nextEvent } from '../common/loadPage';
import type { ReportSession, ReportTab } from './reportSession';
import { limitSize, pageKey, readStoredPage, type SubjectFormat } from './storedPage';

interface OpenPage<Report> {
  readonly panel: WebviewPanel;
  readonly session: ReportSession<Report>;
}

export class ReportPages<Subject, Report> {
  private readonly pages = new Map<string, OpenPage<Report>>();
  private storage:
    { readonly version: string; readonly format: SubjectFormat<Subject> } | undefined;

  constructor(
    private readonly extension: Uri,
    private readonly kind: ReportKind,
    private readonly createSession: (
      subject: Subject,
      tab: ReportTab<Report>,
    ) => ReportSession<Report>,
  ) {}

  /** From now on, pages are stored, and VS Code can bring them back. That reads nothing. */
  register(version: string, format: SubjectFormat<Subject>): Disposable {
    this.storage = { version, format };
    return window.registerWebviewPanelSerializer(`etcdList.${this.kind}`, {
      deserializeWebviewPanel: (panel, state) => {
        const stored = readStoredPage(state, version, format);
        if (stored === undefined || this.pages.has(stored.key)) panel.dispose();
        else this.attach(stored.key, stored.subject, panel).session.restore(stored);
        return Promise.resolve();
      },
    });
  }

  /** Brings the subject's page to the front, and refreshes it, unless its `report` is given. */
  async show(
    subject: Subject,
    id = JSON.stringify(subject),
    report?: Report,
    readAt?: number,
  ): Promise<void> {
    const key = pageKey(id);
    const open = this.pages.get(key);
    const { panel, session } = open ?? this.attach(key, subject);

    // The work may ask for a password. A page that appears later would take the prompt's focus.
    if (open === undefined) await nextEvent(panel.webview.onDidReceiveMessage, panel);
    else if (!panel.active) {
      panel.reveal();
      await nextEvent(panel.onDidChangeViewState, panel);
    }

    if (report === undefined) await session.refresh();
    else session.present(report, readAt);
  }

  dispose(): void {
    for (const { panel } of this.pages.values()) panel.dispose();
  }

  /** Opens a new tab, unless VS Code has `restored` one. */
  private attach(key: string, subject: Subject, restored?: WebviewPanel): OpenPage<Report> {
    const session = this.createSession(subject, {
      post: (message) => {
        panel.title = session.title;
        void panel.webview.postMessage(message);
        this.store(key, subject, { panel, session });
      },
      close: () => void panel.dispose(),
    });
    const panel: WebviewPanel =
      restored ??
      window.createWebviewPanel(`etcdList.${this.kind}`, session.title, ViewColumn.Active, {
        enableFindWidget: true,
        retainContextWhenHidden: true,
      });
    panel.webview.onDidReceiveMessage((message: unknown) => session.receive(message));
    panel.onDidDispose(() => {
      session.dispose();
      this.pages.delete(key);
    });
    loadPage(panel, this.extension, this.kind);
    this.pages.set(key, { panel, session });
    return { panel, session };
  }

  /** Skips running work, whose partial report would come back as if it were whole. */
  private store(key: string, subject: Subject, { panel, session }: OpenPage<Report>): void {
    if (this.storage === undefined || session.isRunning) return;

    const { version, format } = this.storage;
    const { title, reading } = session;
    const written = JSON.stringify(format.write?.(subject) ?? subject);
    const page = limitSize({ version, key, title, subject: written, reading });
    void panel.webview.postMessage({ kind: 'store', page } satisfies StoreMessage);
  }
}
