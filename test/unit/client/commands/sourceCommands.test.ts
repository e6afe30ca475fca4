import { beforeEach, expect, it, vi } from 'vitest';
import type { Services } from '#client/commands/services';
import { SourceCommands } from '#client/commands/sourceCommands';
import { prompts } from '#client/connections/prompts';
import { commands } from '#protocol/names';
import { contextSource } from '#protocol/connections/sources';
import { window } from '#test/vscode/fake';
import { connected } from '../support';

const confirmed = vi.hoisted(() => vi.fn());
const askChoice = vi.hoisted(() => vi.fn());
const askText = vi.hoisted(() => vi.fn());

vi.mock('vscode', () => import('#test/vscode/fake'));
vi.mock('#client/common/notices', () => ({ askChoice, askText, confirmed }));

const FILE = '/downloads/shop.yaml';

beforeEach(() => {
  window.showOpenDialog.mockResolvedValue([{ scheme: 'file', fsPath: FILE }]);
  window.showQuickPick.mockImplementation(async (items) => (await items).at(-1));
});

function setup(names: readonly string[] = ['prod'], status: object = { state: 'disconnected' }) {
  const addFile = vi.fn((path: string) =>
    names.map((name) => ({ source: contextSource(name, path), name, detail: path })),
  );
  const connections = {
    contexts: { addFile, opened: () => [FILE] },
    requireTrust: vi.fn(),
    open: vi.fn(() => connected),
    ensureOpen: vi.fn((source: unknown) => ({ source })),
    isInUse: vi.fn(() => false),
    removeKubeconfig: vi.fn(),
    remove: vi.fn(),
    nameOf: () => 'prod',
    savedSecrets: vi.fn(() => ['password']),
    findSources: () => Promise.resolve([]),
  };
  const usage = { show: vi.fn() };
  const services = { connections, usage, status: { status } };
  const handlers = new SourceCommands(services as unknown as Services).handlers();
  const [open, remove] = [handlers[commands.openKubeconfig], handlers[commands.removeKubeconfig]];
  return { connections, usage, open, remove, handlers };
}

it.each([
  [['prod'], 0],
  [['dev', 'prod'], 1],
])('connects to a context of the opened kubeconfig: %j', async (names, questions) => {
  const { connections, open } = setup(names);
  await open();
  expect(connections.open.mock.calls).toEqual([[contextSource('prod', FILE)]]);
  expect(window.showQuickPick).toHaveBeenCalledTimes(questions);
});

it('adds no kubeconfig without trust, without a choice, or that is not on a disk', async () => {
  const { connections, open } = setup();
  connections.requireTrust.mockImplementationOnce(() => {
    throw new Error('Untrusted.');
  });
  await expect(open()).rejects.toThrow('Untrusted.');
  window.showOpenDialog.mockResolvedValue(undefined);
  await open();
  window.showOpenDialog.mockResolvedValue([{ scheme: 'vscode-vfs', fsPath: FILE }]);
  await expect(open()).rejects.toThrow(/Save the kubeconfig to a disk/);
  expect(connections.contexts.addFile).not.toHaveBeenCalled();
});

it.each([true, false])('removes a kubeconfig only if the user agrees: %s', async (agrees) => {
  const { connections, remove } = setup();
  confirmed.mockResolvedValue(agrees);
  await remove(undefined);
  expect(connections.removeKubeconfig.mock.calls).toEqual(agrees ? [[FILE]] : []);
});

it('names the setting if the file to remove is that of Kubernetes Tools', async () => {
  const row = { source: contextSource('prod', '/tools.yaml') };
  await expect(setup().remove(row)).rejects.toThrow(/vs-kubernetes\.kubeconfig/);
});

it('connects to a clicked row in the way that asks before it stops other work', async () => {
  const { connections, handlers } = setup();
  const source = contextSource('prod', FILE);
  await handlers[commands.connectTo]({ source });
  expect(connections.ensureOpen.mock.calls).toEqual([[source]]);
  expect(connections.open).not.toHaveBeenCalled();
});

it('does not start again when a row is clicked while it connects', async () => {
  const { connections, handlers } = setup();
  connections.isInUse.mockReturnValue(true);
  await handlers[commands.connectTo]({ source: contextSource('prod', FILE) });
  expect(connections.ensureOpen).not.toHaveBeenCalled();
});

it.each([
  ['Remove and delete password', [['password']]],
  ['Remove only', [[]]],
  [undefined, []],
])(
  'offers first to delete the saved password of a removed connection: %s',
  async (answer, deleted) => {
    const { connections, handlers } = setup();
    askChoice.mockResolvedValue(answer);
    await handlers[commands.removeConnection]({ source: { kind: 'etcd', id: 'prod' } });
    expect(askChoice.mock.lastCall?.slice(1)).toEqual([
      'Remove and delete password',
      'Remove only',
    ]);
    expect(connections.remove.mock.calls.map(([, kinds]: unknown[]) => kinds)).toEqual(deleted);
  },
);

it.each([true, false])(
  'asks only yes or no to remove a connection without secrets: %s',
  async (agrees) => {
    const { connections, handlers } = setup();
    const source = { kind: 'etcd', id: 'prod' };
    connections.savedSecrets.mockReturnValue([]);
    confirmed.mockResolvedValue(agrees);
    await handlers[commands.removeConnection]({ source });
    expect(confirmed).toHaveBeenLastCalledWith(
      'Remove the connection "prod" from the settings?',
      'Remove',
    );
    expect(connections.remove.mock.calls).toEqual(agrees ? [[source]] : []);
  },
);

it('shows what fills etcd for the objects of a row', async () => {
  const { usage, handlers } = setup();
  const source = { kind: 'etcd', id: 'prod' };
  const scope = { resource: 'pods', namespace: 'web' };
  await handlers[commands.showUsage]({ kind: 'namespace', source, ...scope });
  expect(usage.show.mock.calls).toEqual([[{ ...source, scope }]]);
});

it('shows what fills the namespace of a row, or else the one that the user types', async () => {
  const { usage, handlers } = setup();
  const source = { kind: 'etcd', id: 'prod' };
  const show = handlers[commands.showNamespaceUsage];
  askText.mockResolvedValueOnce(undefined).mockResolvedValueOnce(' shop ');
  await show({ kind: 'namespace', source, resource: 'pods', namespace: 'web' });
  await show({ source });
  await show({ source });
  const pageOf = (namespace: string) => [{ ...source, scope: { resource: '', namespace } }];
  expect(usage.show.mock.calls).toEqual([pageOf('web'), pageOf('shop')]);
});

it('connects to nothing for a report if the user picks no source', async () => {
  const { connections, usage, handlers } = setup();
  window.showQuickPick.mockResolvedValue(undefined);
  await handlers[commands.showUsage](undefined);
  await handlers[commands.showNamespaceUsage](undefined);
  expect(askText).not.toHaveBeenCalled();
  expect(connections.ensureOpen).not.toHaveBeenCalled();
  expect(usage.show).not.toHaveBeenCalled();
});

it('names the connection when it asks again for its endpoints', async () => {
  await prompts.endpoints(undefined);
  await prompts.endpoints({ name: 'prod', endpoints: 'a:1', sentence: 'No answer.' });
  expect(askText.mock.calls).toMatchObject([
    [{ title: 'etcd LIST: New etcd connection (1/2)' }],
    [{ title: 'etcd LIST: Endpoints of "prod"', prompt: 'No answer.', value: 'a:1' }],
  ]);
});

it('connects to the open etcd again to ask for its password', async () => {
  const { connections, handlers } = setup([], connected);
  await handlers[commands.enterPassword]();
  expect(connections.open.mock.calls).toEqual([[connected.source]]);
});

it.each([{ state: 'disconnected' }, { ...connected, source: contextSource('prod', FILE) }])(
  'asks for no password once the user has left that etcd: %#',
  async (status) => {
    const { connections, handlers } = setup([], status);
    await expect(handlers[commands.enterPassword]()).rejects.toThrow('That connection was closed.');
    expect(connections.open).not.toHaveBeenCalled();
  },
);
