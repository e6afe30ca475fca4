import { readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import type { ExtensionContext } from 'vscode';
import { openTerminal } from '#client/terminal/openTerminal';
import { tempFolder } from '#test/tempFolder';
import { env as vscodeEnv, window } from '#test/vscode/fake';
import { connected, FakeServer } from '../support';

const sendText = vi.fn();

vi.mock('vscode', () => import('#test/vscode/fake'));

beforeEach(() => {
  window.createTerminal.mockReturnValue({ show: vi.fn(), sendText });
});

async function opened(
  isStarted: boolean,
  variables: object | null,
  extension = '',
  status = connected,
) {
  const folder = tempFolder({}, 'etcd-list-terminal-');
  const context = {
    globalStorageUri: { fsPath: folder },
    asAbsolutePath: (path: string) => extension + path,
  };
  const server = new FakeServer({ 'etcdList/accessVariables': () => variables });
  const lsp = { isStarted, request: server.request.bind(server) };
  await openTerminal(context as unknown as ExtensionContext, lsp, status);
  return {
    files: readdirSync(join(folder, 'bin')),
    env: window.createTerminal.mock.calls[0]?.[0].env ?? {},
    asked: server.asked,
  };
}

it('passes the open connection to the terminal in ETCDCTL variables', async () => {
  const { env } = await opened(true, { ETCDCTL_ENDPOINTS: '10.0.0.1:2379', ETCDCTL_USER: null });
  expect(env).toMatchObject({ ETCDCTL_ENDPOINTS: '10.0.0.1:2379', ETCDCTL_USER: null });
  expect(env['PATH']).toContain('etcd-list-terminal-');
});

it.each([
  ['context', 'a; rm b', '/registry', "--context 'a; rm b'"],
  ['snapshot', '/x/a.db', '/kubernetes.io', '--snapshot /x/a.db --root /kubernetes.io'],
] as const)(
  'types a command for an open %s, and does not run it',
  async (kind, id, root, flags) => {
    await opened(true, null, '', { ...connected, source: { kind, id }, root });
    expect(sendText).toHaveBeenLastCalledWith(`etcd-list get pods -A --limit 100 ${flags}`, false);
  },
);

it.each([
  ['C:\\Windows\\System32\\cmd.exe', 'etcd-list.cmd', '', '"C:\\R&D\\a.db"'],
  ['C:\\Program Files\\PowerShell\\7\\pwsh.exe', 'etcd-list.cmd', '', `'"C:\\R&D\\a.db"'`],
  ['C:\\Program Files\\Git\\bin\\bash.exe', 'etcd-list', 'MSYS_NO_PATHCONV=1 ', "'C:\\R&D\\a.db'"],
])('writes the script and the command for %s', async (shell, script, start, path) => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => {
    platform.mockRestore();
  });
  vscodeEnv.shell = shell;
  const source = { kind: 'snapshot', id: 'C:\\R&D\\a.db' } as const;
  const { files, env } = await opened(true, null, '', { ...connected, source, root: '/k8s' });
  expect(env['ETCD_LIST_SHELL']).toBe(shell);
  expect(files).toEqual([script]);
  expect(sendText).toHaveBeenLastCalledWith(
    `${start}etcd-list get pods -A --limit 100 --snapshot ${path} --root /k8s`,
    false,
  );
});

it.each([
  ['/x/shop.yaml', '/x/shop.yaml'],
  [`/x/a${delimiter}b`, undefined],
])('uses the kubeconfig %s of the open context, and no other', async (kubeconfig, variable) => {
  const source = { kind: 'context', id: 'prod', kubeconfig } as const;
  const { env } = await opened(true, null, '', { ...connected, source });
  expect(env['KUBECONFIG']).toBe(variable);
  expect(sendText.mock.lastCall?.[0]).toMatch(/ --kubeconfig \W*\/x\/\S+ --context prod$/);
});

it('sets only PATH without a connection, and does not start the server', async () => {
  expect(Object.keys((await opened(true, null)).env)).toEqual(['PATH']);
  window.createTerminal.mockClear();
  const { env, asked } = await opened(false, null);
  expect(Object.keys(env)).toEqual(['PATH']);
  expect(asked).toEqual([]);
});

it('passes the paths of a Windows profile that is not ASCII to the batch file', async () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => {
    platform.mockRestore();
  });
  expect((await opened(false, null, 'C:\\Users\\Jürgen\\')).env).toMatchObject({
    ETCD_LIST_NODE: process.execPath,
    ETCD_LIST_MAIN: `C:\\Users\\Jürgen\\${join('dist', 'cli', 'main.js')}`,
  });
});
