import 'vscode-jsonrpc/node';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { takeHandle } from '#protocol/messages/handle';
import { Controller } from '../../../webview/panel/controller';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { connectHost } from '../../../webview/panel/host/host';
import { initialState } from '../../../webview/panel/state/state';
import { Store } from '../../../webview/panel/state/store';

/** A window that counts its listeners. */
class FakeWindow {
  readonly listeners = new Map<string, Set<(event: unknown) => void>>();

  addEventListener(name: string, listener: (event: unknown) => void): void {
    this.of(name).add(listener);
  }

  removeEventListener(name: string, listener: (event: unknown) => void): void {
    this.of(name).delete(listener);
  }

  fire(name: string, event: unknown): void {
    for (const listener of [...this.of(name)]) listener(event);
  }

  of(name: string): Set<(event: unknown) => void> {
    const known = this.listeners.get(name) ?? new Set();
    this.listeners.set(name, known);
    return known;
  }
}

const ignore = (): void => undefined;
const listeners = {
  status: ignore,
  listEvents: ignore,
  history: ignore,
  focusQuery: ignore,
  inspectToken: ignore,
  explainAnew: ignore,
  shown: ignore,
  explainQuery: ignore,
  explainText: ignore,
  runQuery: ignore,
  showPast: ignore,
  connections: ignore,
  serverGone: ignore,
  trusted: ignore,
  watchCaches: ignore,
  resourcesSoFar: ignore,
};

let page: FakeWindow;
let rpc: PanelClient;
const posted = vi.fn();

beforeEach(() => {
  vi.useFakeTimers();
  page = new FakeWindow();
  vi.stubGlobal('window', page);
  vi.stubGlobal('requestAnimationFrame', () => 1);
  posted.mockReset();
  rpc = connectHost({ postMessage: posted, getState: ignore, setState: ignore }, listeners);
});
afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

it('rejects pending calls and removes its listener when the page closes', async () => {
  const pending = [
    rpc.call('namespaces', { handle: takeHandle({ state: 'disconnected' }) }),
    rpc.call('showLog', null),
  ];
  expect(page.of('message').size).toBe(1);
  page.fire('pagehide', {});
  for (const call of [...pending, rpc.call('resources', null)]) {
    await expect(call).rejects.toThrow(/disposed/);
  }
  expect(page.of('message').size).toBe(0);
  expect(posted).toHaveBeenCalledTimes(2);
  expect(vi.getTimerCount()).toBe(0);
});

it('cancels debounced requests when the page closes', () => {
  const controller = new Controller(new Store(initialState()), rpc, ignore);
  controller.form.edit({ labelSelector: 'app=nginx' });
  controller.inspector.paste('eyJ2');
  // The query's check, the search for typos, and the token's check.
  expect(vi.getTimerCount()).toBe(3);
  controller.dispose();
  expect(vi.getTimerCount()).toBe(0);
  vi.runAllTimers();
  expect(posted).not.toHaveBeenCalled();
});
