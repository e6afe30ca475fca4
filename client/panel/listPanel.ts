/** The one panel of a window. */
import { commands, ViewColumn, window } from 'vscode';
import type { Disposable, TextEditor, Uri, WebviewPanel, WebviewPanelSerializer } from 'vscode';
import type { HistoryEntry } from '#protocol/model';
import { panelViewType } from '#protocol/names';
import type { QueryToExplain } from '#protocol/queries/queryToExplain';
import type { TokenToInspect } from '#protocol/messages/token';
import type { Bridge, BridgeSetup, GivenQuery } from './bridge';
import { loadPage, nextEvent } from '../common/loadPage';
import { packMessage } from './packMessage';

interface Open {
  readonly panel: WebviewPanel;
  readonly bridge: Promise<Bridge>;
}

export class ListPanel implements WebviewPanelSerializer {
  private open: Open | undefined;

  constructor(
    private readonly extension: Uri,
    private readonly setup: BridgeSetup,
  ) {}

  register(): Disposable {
    return window.registerWebviewPanelSerializer(panelViewType, this);
  }

  /** Brings the panel to the front, making it when there is none. */
  show(): void {
    if (this.open) this.open.panel.reveal();
    else this.attach(this.create());
  }

  /** Opens the panel in another group than the active one, so that showing it does not cover that group. */
  async openBesideActiveGroup(): Promise<void> {
    const panel = this.open?.panel;
    if (!panel) this.attach(this.create({ viewColumn: ViewColumn.Beside, preserveFocus: true }));
    else if (panel.viewColumn === window.tabGroups.activeTabGroup.viewColumn) {
      await this.moveBeside(panel, undefined);
    }
  }

  /** Brings the panel to the front, with the focus in the query. */
  showQuery(): void {
    this.show();
    this.withBridge((bridge) => bridge.focusQuery());
  }

  /**
   * VS Code returns the focus to the page after a quick pick, but not after a modal dialog. Ask for
   * it only then: asking closes an open quick pick, and loses the keys typed in the next moment.
   */
  refocus(): void {
    if (this.open?.panel.active) this.open.panel.reveal(undefined, false);
  }

  inspectToken(given: TokenToInspect): void {
    this.show();
    this.withBridge((bridge) => bridge.inspectToken(given));
  }

  showPast(entry: HistoryEntry): void {
    this.show();
    this.withBridge((bridge) => bridge.showPast(entry));
  }

  /** Call this after runs were removed from the history. */
  refreshHistory(): void {
    this.withBridge((bridge) => bridge.refreshHistory());
  }

  /** Call this after the language server receives a new Kubernetes version or feature gates. */
  explainAnew(): void {
    this.withBridge((bridge) => bridge.explainAnew());
  }

  /**
   * Runs it in the panel, which opens beside the editor that keeps the focus. One that is a tab of the
   * editor's own group moves beside it: what the query cost is written in the file.
   */
  runQuery(given: GivenQuery): void {
    void this.showBeside(true, (bridge) => bridge.runQuery(given));
  }

  /** Opens the Explain tab on the query, without running it. */
  explainQuery(given: QueryToExplain): void {
    void this.showBeside(false, (bridge) => bridge.explainQuery(given));
  }

  explainText(text: string): void {
    void this.showBeside(false, (bridge) => bridge.explainText(text));
  }

  /** VS Code brings back a panel of the session before; the page restores its own state. */
  deserializeWebviewPanel(panel: WebviewPanel): Promise<void> {
    if (this.open) panel.dispose();
    else this.attach(panel);
    return Promise.resolve();
  }

  dispose(): void {
    this.open?.panel.dispose();
  }

  /**
   * Shows the panel beside the active editor, and runs the action. The action may ask for a password,
   * so it waits until the focus has stopped moving.
   */
  private async showBeside(
    preserveFocus: boolean,
    action: (bridge: Bridge) => void,
  ): Promise<void> {
    const panel = this.open?.panel;
    const editor = window.activeTextEditor;
    if (!panel) this.attach(this.create({ viewColumn: ViewColumn.Beside, preserveFocus }));
    else if (editor?.viewColumn !== undefined && editor.viewColumn === panel.viewColumn) {
      await this.moveBeside(panel, preserveFocus ? editor : undefined);
    } else panel.reveal(undefined, preserveFocus);
    this.withBridge(action);
  }

  /**
   * Moves the panel out of the editor's group.
   * In another group, `reveal` makes the panel a preview tab, which the next file replaces. Only the
   * active tab can be told to stay, so the panel takes the focus, and then returns it to `editor`.
   */
  private async moveBeside(panel: WebviewPanel, editor: TextEditor | undefined): Promise<void> {
    panel.reveal(ViewColumn.Beside);
    do {
      await nextEvent(panel.onDidChangeViewState, panel);
      if (this.open?.panel !== panel) return;
    } while (!panel.active);

    await commands.executeCommand('workbench.action.keepEditor');

    // The user may have gone elsewhere meanwhile. A closed panel throws when it is asked.
    const isInPanel = (): boolean => this.open?.panel.active === true;
    if (editor && isInPanel()) await window.showTextDocument(editor.document, editor.viewColumn);
  }

  /** Runs actions in order once the page has loaded; does nothing if no panel is open. */
  private withBridge(action: (bridge: Bridge) => void): void {
    void this.open?.bridge.then(action);
  }

  private create(
    where: ViewColumn | { viewColumn: ViewColumn; preserveFocus: boolean } = ViewColumn.Active,
  ): WebviewPanel {
    return window.createWebviewPanel(panelViewType, 'etcd LIST', where, {
      retainContextWhenHidden: true,
    });
  }

  private attach(panel: WebviewPanel): void {
    const { webview } = panel;

    // A window that shows no panel does not load what it needs.
    const bridge = import('./bridge').then(
      ({ Bridge }) =>
        new Bridge(this.setup, (message) => {
          // A hidden page receives messages too, and a reloaded page asks for everything.
          void webview.postMessage(packMessage(message));
        }),
    );
    this.open = { panel, bridge };
    void this.setup.connections.contexts.find();
    let wasVisible = panel.visible;
    const subscriptions = [
      webview.onDidReceiveMessage((message: unknown) => {
        this.withBridge((loaded) => loaded.receive(message));
      }),
      panel.onDidChangeViewState(() => {
        if (panel.visible && !wasVisible) this.withBridge((loaded) => loaded.shown());
        wasVisible = panel.visible;
      }),
      panel.onDidDispose(() => {
        this.withBridge((loaded) => loaded.dispose());
        this.open = undefined;
        for (const subscription of subscriptions) subscription.dispose();
      }),
    ];
    loadPage(panel, this.extension);
  }
}
