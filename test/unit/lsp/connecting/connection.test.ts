import { expect, it, vi } from 'vitest';
import { CancellationToken } from 'vscode-languageserver/node';
import { systemClock } from '#common/time/clock';
import { silentLog } from '#common/process/log';
import type { ConnectionConfig } from '#engine/etcd/connect';
import { registerConnection, type ConnectionDeps } from '#lsp/connecting/connection';
import { ConnectionHolder } from '#lsp/connections/connectionHolder';
import { createRouter } from '#lsp/requests/router';
import { ServerSettings } from '#lsp/editor/settings';

function registered(parts: Partial<ConnectionDeps>) {
  const handlers = new Map<string, (...given: unknown[]) => Promise<unknown>>();
  const holder = new ConnectionHolder(() => undefined);
  const router = createRouter(
    { onRequest: (method, handler) => handlers.set(method, handler) },
    { fault: () => undefined, failure: () => undefined },
    holder,
  );
  holder.trust();
  registerConnection(router, {
    holder,
    etcdOpener: () =>
      Promise.resolve(() => {
        throw new Error('no reader');
      }),
    readFile: () => Promise.reject(new Error('no file')),
    startDemo: () => Promise.reject(new Error('no demo')),
    startProgress: () => ({
      signal: new AbortController().signal,
      report: () => undefined,
      end: () => undefined,
    }),
    logins: () => () => expect.unreachable('no login'),
    settings: new ServerSettings(() => undefined),
    clock: systemClock,
    log: silentLog,
    ...parts,
  });
  return handlers;
}

it('applies a changed deadline to the open connection', async () => {
  const settings = new ServerSettings(() => undefined);
  const opened: ConnectionConfig[] = [];
  const handlers = registered({
    settings,
    etcdOpener: ({ config }) =>
      Promise.resolve(() => {
        opened.push(config);
        throw new Error('no reader');
      }),
  });
  const connection = { name: 'a', endpoints: ['127.0.0.1:1'] };
  const connect = handlers.get('etcdList/connect');
  await expect(connect?.({ connection }, CancellationToken.None)).rejects.toThrow('no reader');
  const deadline = (): unknown => {
    const given = opened[0]?.deadlineMs;
    return typeof given === 'function' ? given() : given;
  };
  expect(deadline()).toBe(60_000);
  settings.update({ deadlineSeconds: 5 });
  expect(deadline()).toBe(5_000);
});

it('stops the demo when connecting to it fails', async () => {
  const stop = vi.fn();
  const handlers = registered({
    startDemo: () => Promise.resolve({ endpoint: '127.0.0.1:1', stop, onEnded: () => undefined }),
  });
  const connect = handlers.get('etcdList/connectDemo');
  await expect(connect?.({ pods: 1 }, CancellationToken.None)).rejects.toThrow('no reader');
  expect(stop).toHaveBeenCalledTimes(1);
});
