import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startLanguageServer, type ServerSetup } from '#client/lsp/languageServer';
import { window } from '#test/vscode/fake';

interface Closing {
  readonly errorHandler: {
    closed(): { readonly message?: string; readonly handled?: boolean };
  };
}

interface Made {
  server?: Record<'run' | 'debug', { options?: { execArgv: string[] } }>;
  options?: unknown;
  client?: { error(...given: unknown[]): void };
  readonly errors: unknown[][];
  readonly requests: Map<string, () => void>;
  /** The documents whose lenses VS Code was told to ask for again. */
  readonly refreshed: string[];
}

const made = vi.hoisted((): Made => ({ errors: [], requests: new Map(), refreshed: [] }));

vi.mock('vscode', () => import('#test/vscode/fake'));

vi.mock('vscode-languageclient/node', () => ({
  CloseAction: { DoNotRestart: 1 },
  ErrorAction: { Continue: 1 },
  RevealOutputChannelOn: { Never: 4 },
  State: { Running: 2 },
  TransportKind: { ipc: 1 },
  LanguageClient: class {
    constructor(...given: unknown[]) {
      made.server = given[2] as NonNullable<Made['server']>;
      made.options = given[3];
      made.client = this;
    }
    error(...given: unknown[]) {
      made.errors.push(given);
    }
    readonly onNotification = () => undefined;
    readonly onRequest = (method: string, handler: () => void) =>
      made.requests.set(method, handler);
    readonly getFeature = () => ({
      getProvider: (name: string) =>
        name.endsWith('.yaml')
          ? { onDidChangeCodeLensEmitter: { fire: () => made.refreshed.push(name) } }
          : undefined,
    });
    readonly onDidChangeState = () => undefined;
    readonly start = () => Promise.resolve();
  },
}));

it('leaves the restart to LspClient, and does not log that there is none', async () => {
  const ended = vi.fn();
  await startLanguageServer({} as ServerSetup, {
    notified: () => undefined,
    confirmRead: vi.fn(),
    ended,
  });
  const answer = (made.options as Closing).errorHandler.closed();
  expect(ended).toHaveBeenCalledTimes(1);
  expect(answer.handled).toBe(true);
  // Without a message of ours the language client writes its own: "Server will not be restarted."
  expect(answer.message).toBe('The language server ended.');
});

it('opens the debug port of launch.json only in development', async () => {
  const hooks = { notified: () => undefined, confirmRead: vi.fn(), ended: () => undefined };
  await startLanguageServer({ isInDevelopment: false } as ServerSetup, hooks);
  expect([made.server?.run.options, made.server?.debug.options]).toEqual([undefined, undefined]);

  await startLanguageServer({ isInDevelopment: true } as ServerSetup, hooks);
  const launch = readFileSync(new URL('../../../../.vscode/launch.json', import.meta.url), 'utf8');
  const port = /"port": (\d+)/.exec(launch)?.[1];
  expect(made.server?.run.options).toBeUndefined();
  expect(made.server?.debug.options?.execArgv).toContain(`--inspect=127.0.0.1:${String(port)}`);
});

it("suppresses the language client's forced error popups", async () => {
  await startLanguageServer({} as ServerSetup, {
    notified: () => undefined,
    confirmRead: vi.fn(),
    ended: () => undefined,
  });
  const data = new Error('Pending response rejected');
  made.client?.error("couldn't create connection to server.", data, 'force');
  made.client?.error('Stopping server failed', data, false);
  made.client?.error('Sending failed', data);
  expect(made.errors).toEqual([
    ["couldn't create connection to server.", data, false],
    ['Stopping server failed', data, false],
    ['Sending failed', data, undefined],
  ]);
});

it('refreshes lenses again a second after the last request, as VS Code may drop a refresh', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  await startLanguageServer({} as ServerSetup, {
    notified: () => undefined,
    confirmRead: vi.fn(),
    ended: () => undefined,
  });
  window.visibleTextEditors = [{ document: 'photo.svg' }, { document: 'service.yaml' }];
  const requestRefresh = made.requests.get('workspace/codeLens/refresh');

  requestRefresh?.();
  expect(made.refreshed.splice(0)).toEqual(['service.yaml']);

  vi.advanceTimersByTime(500);
  requestRefresh?.();
  vi.advanceTimersByTime(999);
  expect(made.refreshed.splice(0)).toEqual(['service.yaml']);

  vi.runAllTimers();
  expect(made.refreshed).toEqual(['service.yaml']);
});
