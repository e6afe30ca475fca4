import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Uri, WebviewPanel } from 'vscode';
import { Emitter } from '#client/common/emitter';
import { ListPanel } from '#client/panel/listPanel';
import { commands, window } from '#test/vscode/fake';
import { FakeServer, query, type FakeSource, handle } from '../support';
import { surroundings, untilCancelled } from './setup';

class FakePanel {
  disposed = false;
  active = true;
  visible = true;
  viewColumn = 1;
  readonly reveal = vi.fn();
  readonly posted: unknown[] = [];
  readonly received = new Emitter<unknown>();
  readonly ended = new Emitter<undefined>();
  readonly viewState = new Emitter<undefined>();
  readonly webview = {
    html: '',
    options: {},
    cspSource: 'https://panel.test',
    asWebviewUri: (uri: { path: string }) => `https://panel.test/${uri.path}`,
    onDidReceiveMessage: (listener: (message: unknown) => void) => this.received.on(listener),
    postMessage: (message: unknown) => {
      if (this.disposed) throw new Error('Webview is disposed');
      this.posted.push(message);
      return Promise.resolve(true);
    },
  };
  readonly onDidChangeViewState = (listener: () => void) => this.viewState.on(listener);
  readonly onDidDispose = (listener: () => void) => this.ended.on(listener);

  ask(id: number, method: string, params: unknown): void {
    const given = params === null ? [null] : params;
    this.received.fire({ jsonrpc: '2.0', id, method, params: given });
  }

  dispose(): void {
    if (this.disposed) return;
    this.disposed = true;
    this.ended.fire(undefined);
  }

  get listeners(): number {
    return this.received.size + this.ended.size + this.viewState.size;
  }

  get asVSCode(): WebviewPanel {
    return this as unknown as WebviewPanel;
  }
}

vi.mock('vscode', () => import('#test/vscode/fake'));

const extension = { path: '' } as unknown as Uri;
const list = { handle, listId: 'a', query, follow: false, confirmed: false };

describe('ListPanel', () => {
  const panels: FakePanel[] = [];
  /** The commands that ran and the editors that got the focus, in order. */
  const steps: string[] = [];
  const places: unknown[] = [];

  beforeEach(() => {
    vi.useFakeTimers();
    panels.length = 0;
    places.length = 0;
    steps.length = 0;
    commands.executeCommand.mockImplementation((id) => Promise.resolve(steps.push(id)));
    window.showTextDocument.mockImplementation((_, column) =>
      Promise.resolve(steps.push(`editor ${String(column)}`)),
    );
    window.createWebviewPanel.mockImplementation((...given) => {
      places.push(given[2]);
      const panel = new FakePanel();
      panels.push(panel);
      return panel;
    });
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  function open(server: FakeServer) {
    const around = surroundings(server);
    const { lsp, status } = around;
    const emitters = [lsp.listEvents, lsp.serverGone, lsp.statusChanged, status.changed];
    const sizes = () => emitters.map(({ size }) => size);
    const before = sizes();
    const listPanel = new ListPanel(extension, around.common);
    listPanel.show();
    return { ...around, listPanel, panel: panels[0]!, sizes, before };
  }

  it('leaves no listener, timer or call when it is closed while a list runs', async () => {
    const tokens: FakeSource['token'][] = [];
    const answer = (params: unknown, token: FakeSource['token']) => {
      tokens.push(token);
      return untilCancelled(params, token);
    };
    const server = new FakeServer({ 'etcdList/list': answer, 'etcdList/namespaces': answer });
    const { panel, sizes, before } = open(server);
    await expect.poll(() => sizes()).not.toEqual(before);
    expect(panel.listeners).toBe(3);
    panel.ask(0, 'ready', null);
    panel.ask(1, 'list', list);
    panel.ask(2, 'namespaces', null);
    await expect.poll(() => server.asked).toHaveLength(2);
    panel.dispose();
    await expect.poll(() => sizes()).toEqual(before);
    expect(tokens.map((token) => token.isCancellationRequested)).toEqual([true, true]);
    expect(panel.listeners).toBe(0);
    expect(sizes()).toEqual(before);
    expect(vi.getTimerCount()).toBe(0);
    expect(panel.posted).toMatchObject([{ id: 0 }]);
  });

  it('reveals the existing panel, and disposes of a second restored one', async () => {
    const { listPanel, panel } = open(new FakeServer({}));
    listPanel.show();
    expect(panels).toHaveLength(1);
    expect(panel.reveal).toHaveBeenCalledOnce();
    const second = new FakePanel();
    await listPanel.deserializeWebviewPanel(second.asVSCode);
    expect([second.disposed, second.listeners]).toEqual([true, 0]);
  });

  it('asks the page to focus its query only for List resources', async () => {
    const { listPanel, panel } = open(new FakeServer({}));
    panel.ask(0, 'ready', null);
    await vi.waitFor(() => expect(panel.posted).toHaveLength(1));
    listPanel.show();
    listPanel.showQuery();
    await vi.waitFor(() =>
      expect(panel.posted).toMatchObject([{ id: 0 }, { method: 'focusQuery' }]),
    );
  });

  it('takes the focus back after a question, unless it is behind another editor or closed', () => {
    const { panel, listPanel } = open(new FakeServer({}));
    listPanel.refocus();
    expect(panel.reveal.mock.calls).toEqual([[undefined, false]]);
    panel.active = false;
    listPanel.refocus();
    panel.active = true;
    panel.dispose();
    listPanel.refocus();
    expect(panel.reveal).toHaveBeenCalledOnce();
  });

  it('tells the page when it comes back into view, but not when only the focus moves', async () => {
    const { panel } = open(new FakeServer({}));
    panel.ask(0, 'ready', null);
    await expect.poll(() => panel.posted).toHaveLength(1);
    for (const visible of [true, false, true, true]) {
      panel.visible = visible;
      panel.viewState.fire(undefined);
    }
    panel.ask(1, 'confirmUnlimited', { text: '?' });
    await expect.poll(() => panel.posted.at(-1)).toMatchObject({ id: 1 });
    expect(panel.posted).toMatchObject([{ id: 0 }, { method: 'shown' }, { id: 1 }]);
  });

  it('opens beside a query file, and leaves the focus in the file', async () => {
    const { panel, listPanel } = open(new FakeServer({}));
    const given = { handle, query, follow: false, onEnd: () => undefined };
    expect(places).toEqual([-1]);
    listPanel.runQuery(given);
    expect(panel.reveal.mock.calls).toEqual([[undefined, true]]);
    panel.dispose();
    listPanel.runQuery(given);
    expect(places).toEqual([-1, { viewColumn: -2, preserveFocus: true }]);
    const [, anew] = panels;
    anew?.ask(0, 'ready', null);
    await expect
      .poll(() => anew?.posted)
      .toContainEqual({
        jsonrpc: '2.0',
        method: 'runQuery',
        params: { handle, query, follow: false },
      });
  });

  it('moves to the side if it would cover the query file, and is no preview tab there', async () => {
    const { listPanel, panel } = open(new FakeServer({}));
    const given = { handle, query, follow: false, onEnd: () => undefined };
    window.activeTextEditor = { viewColumn: 1 };
    panel.active = false;
    listPanel.runQuery(given);
    // The command would keep the user's file, which is still the active tab.
    panel.viewState.fire(undefined);
    await vi.advanceTimersByTimeAsync(0);
    expect(steps).toEqual([]);
    panel.active = true;
    panel.viewState.fire(undefined);
    await expect.poll(() => steps).toEqual(['workbench.action.keepEditor', 'editor 1']);
    window.activeTextEditor = { viewColumn: 2 };
    listPanel.runQuery(given);
    expect(panel.reveal.mock.calls).toEqual([[-2], [undefined, true]]);
  });

  it('opens beside the active group, and moves only out of that one', async () => {
    const { listPanel, panel } = open(new FakeServer({}));
    const moved = listPanel.openBesideActiveGroup();
    panel.viewColumn = 2;
    panel.viewState.fire(undefined);
    await moved;
    await listPanel.openBesideActiveGroup();
    expect(panel.reveal.mock.calls).toEqual([[-2]]);

    panel.dispose();
    await listPanel.openBesideActiveGroup();
    expect(places).toEqual([-1, { viewColumn: -2, preserveFocus: true }]);
  });

  it('runs a query, which may ask for a password, only after the focus has returned', async () => {
    const { listPanel, panel } = open(new FakeServer({}));
    panel.ask(0, 'ready', null);
    await expect.poll(() => panel.posted).toHaveLength(1);
    window.activeTextEditor = { viewColumn: 1 };
    listPanel.runQuery({ handle, query, follow: false, onEnd: () => undefined });
    await vi.advanceTimersByTimeAsync(1000);
    expect(panel.posted).toHaveLength(1);
    panel.viewState.fire(undefined);
    await expect.poll(() => panel.posted.at(-1)).toMatchObject({ method: 'runQuery' });
    expect(steps).toEqual(['workbench.action.keepEditor', 'editor 1']);
  });

  it('does not return the focus to the file if the user has gone elsewhere', async () => {
    const { listPanel, panel } = open(new FakeServer({}));
    window.activeTextEditor = { viewColumn: 1 };
    commands.executeCommand.mockImplementation((id) => {
      panel.active = false;
      return Promise.resolve(steps.push(id));
    });
    listPanel.runQuery({ handle, query, follow: false, onEnd: () => undefined });
    panel.viewState.fire(undefined);
    await vi.advanceTimersByTimeAsync(0);
    expect(steps).toEqual(['workbench.action.keepEditor']);
  });

  it('runs no command if it is closed while it moves', async () => {
    const { listPanel, panel } = open(new FakeServer({}));
    window.activeTextEditor = { viewColumn: 1 };
    listPanel.explainText('x');
    panel.dispose();
    await vi.advanceTimersByTimeAsync(0);
    expect([steps, panel.listeners]).toEqual([[], 0]);
  });

  it('is recreated after it was closed, and closes with the extension', () => {
    const { listPanel, panel, sizes, before } = open(new FakeServer({}));
    panel.dispose();
    listPanel.show();
    expect(panels).toHaveLength(2);
    listPanel.dispose();
    expect(panels.map(({ disposed, listeners }) => [disposed, listeners])).toEqual([
      [true, 0],
      [true, 0],
    ]);
    expect(sizes()).toEqual(before);
  });
});
