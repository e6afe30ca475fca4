/** The extension host's side of a panel, with mocks for all its dependencies. */
import { vi } from 'vitest';
import { Connections } from '#client/connections/connections';
import { LspClient } from '#client/lsp/lspClient';
import { RestartPolicy } from '#client/lsp/restartPolicy';
import type { ServerHooks } from '#client/lsp/serverLife';
import { Bridge, type BridgeSetup, type Workbench } from '#client/panel/bridge';
import { History } from '#client/panel/history';
import { defaultSettings } from '#protocol/settings';
import { StatusStore } from '#client/status/statusStore';
import type { PanelNotifications } from '#protocol/messages/panel';
import { PanelClient, type Message, type PanelListeners } from '#protocol/messages/panelRpc';
import type { FakeSource } from '../support';
import { done } from '../queries/support';
import { FakeMemory, type FakeServer } from '../support';

/** Creates the dependencies of a panel. */
export function surroundings(server: FakeServer) {
  const lives: ServerHooks[] = [];
  const notified: [string, unknown][] = [];
  const lsp = new LspClient(
    (hooks) => {
      lives.push(hooks);
      return Promise.resolve({
        request: (method, params, token) => server.request(method as never, params as never, token),
        notify: (method, params) => {
          notified.push([method, params]);
          return Promise.resolve();
        },
        stop: () => Promise.resolve(),
      });
    },
    new RestartPolicy(() => 0),
    () => () => undefined,
  );
  const status = new StatusStore(lsp, true);
  const memory = new FakeMemory();
  const workbench: Workbench = {
    copy: vi.fn(() => Promise.resolve()),
    save: vi.fn(() => Promise.resolve(true)),
    saveQuery: vi.fn(() => Promise.resolve()),
    pickLabel: vi.fn(() => Promise.resolve(null)),
    showLog: vi.fn(),
    openSetting: vi.fn(() => Promise.resolve()),
    openSection: vi.fn(() => Promise.resolve()),
    runCommand: vi.fn(() => Promise.resolve()),
    confirm: vi.fn(() => Promise.resolve(true)),
    showRecovery: vi.fn(() => Promise.resolve()),
    showNamespaceUsage: vi.fn(() => Promise.resolve()),
    showHistory: vi.fn(() => Promise.resolve()),
    openObject: vi.fn(() => Promise.resolve()),
    compare: vi.fn(() => Promise.resolve()),
  };
  const connections = new Connections({
    lsp,
    settings: {
      read: () => ({ ...defaultSettings, connections: [{ name: 'prod', endpoints: ['a:1'] }] }),
    },
    memory,
    isTrusted: () => true,
    isBusy: () => false,
  } as unknown as ConstructorParameters<typeof Connections>[0]);
  const log = vi.fn<(line: string) => void>();
  const everywhere = new FakeMemory();
  const shared = { lsp, status, connections, memory, everywhere };
  const common: BridgeSetup = { ...shared, workbench, log };
  const history = new History(memory);
  return { history, common, lsp, lives, notified, status, workbench, log };
}

const notifications: readonly (keyof PanelNotifications)[] = [
  'status',
  'listEvents',
  'watchCaches',
  'resourcesSoFar',
  'history',
  'explainAnew',
  'shown',
  'inspectToken',
  'explainText',
  'runQuery',
  'showPast',
  'connections',
  'serverGone',
  'trusted',
];

/** A fake page that records its notifications. */
export function openPage(post: (message: Message) => void) {
  const told: [string, unknown][] = [];
  const listeners = Object.fromEntries(
    notifications.map((method) => [method, (params: unknown) => told.push([method, params])]),
  );
  const client = new PanelClient(post, listeners as unknown as PanelListeners);
  const named = (method: string) =>
    told.flatMap(([each, params]) => (each === method ? [params] : []));
  return { client, told, named };
}

/** Creates a bridge with a page that is ready. */
export async function setup(server: FakeServer) {
  const around = surroundings(server);
  const posted: Message[] = [];
  const bridge: Bridge = new Bridge(around.common, (message) => {
    posted.push(message);
    page.client.receive(message);
  });
  const page = openPage((message) => {
    bridge.receive(message);
  });
  const { client, told, named } = page;
  const ask = client.call.bind(client);
  const start = await ask('ready', null);
  return { ...around, bridge, posted, start, client, ask, told, named };
}

/** Answers a list when it is cancelled. */
export const untilCancelled = (_: unknown, token: FakeSource['token']) =>
  new Promise((resolve) => {
    const answer = () => {
      const failure = { code: 'cancelled', sentence: 'Stopped.' } as const;
      resolve(done({ failure }));
    };
    if (token.isCancellationRequested) answer();
    else token.onCancellationRequested(answer);
  });
