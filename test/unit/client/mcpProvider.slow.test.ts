import { expect, it, vi } from 'vitest';
import { registerMcpServer } from '#client/assistant/mcpProvider';
import { commands, lm, window, workspace } from '#test/vscode/fake';

type Definition = Record<'args' | 'env' | 'version', unknown>;
interface Provider {
  provideMcpServerDefinitions: () => Definition[];
  resolveMcpServerDefinition: () => Promise<Definition | undefined>;
}

vi.mock('vscode', () => import('#test/vscode/fake'));

/** Changes the open connection of the provider that was registered last. */
let connect: (connectionNumber: number) => void;

function register(
  source: object | undefined,
  { isTrusted = true, isEnabled = true, details = {} } = {},
): Provider {
  workspace.isTrusted = isTrusted;
  const status = source
    ? { state: 'connected', connectionNumber: 1, source, cannot: {}, root: '/registry' }
    : { state: 'disconnected' };
  const store = {
    status: status as object,
    changed: { on: vi.fn<(listener: () => void) => void>() },
  };
  connect = (connectionNumber) => {
    const connected = { state: 'connected', name: 'prod', connectionNumber, source };
    for (const next of [{ state: 'connecting' }, { ...status, ...connected }]) {
      store.status = next;
      store.changed.on.mock.lastCall![0]();
    }
  };
  const extension = { id: 'Us.explorer', packageJSON: { version: '1.2.3' } };
  registerMcpServer({
    context: { asAbsolutePath: () => 'main.js', extension },
    lsp: { request: () => Promise.resolve({ ETCDCTL_ENDPOINTS: 'https://a:2379' }) },
    status: store,
    settings: { read: () => ({ 'mcp.enabled': isEnabled }) },
    connections: { detailsOf: () => Promise.resolve(details) },
  } as unknown as Parameters<typeof registerMcpServer>[0]);
  return lm.registerMcpServerDefinitionProvider.mock.lastCall![1] as Provider;
}

it('gives a password only to the started server, and not in its arguments', async () => {
  const details = { user: 'ops:reader', password: 'hunter2', passphrase: 'hunter2 too' };
  const provider = register({ kind: 'etcd', id: 'prod' }, { details });
  expect(JSON.stringify(provider.provideMcpServerDefinitions())).not.toMatch(/hunter2|a:2379/);
  expect(await provider.resolveMcpServerDefinition()).toMatchObject({
    args: ['main.js', 'mcp'],
    env: {
      ETCDCTL_ENDPOINTS: 'https://a:2379',
      ETCDCTL_USER: 'ops:reader',
      ETCDCTL_PASSWORD: 'hunter2',
      ETCD_LIST_KEY_PASSPHRASE: 'hunter2 too',
    },
  });
});

it.each([
  ['etcd', { serializable: true }, ['--encryption-config=/keys.yaml', '--serializable']],
  ['snapshot', {}, ['--snapshot', 'prod', '--encryption-config=/keys.yaml']],
])('passes on the encryption configuration of a source of kind %s', async (kind, more, flags) => {
  const details = { encryptionConfig: '/keys.yaml', ...more };
  const started = await register({ kind, id: 'prod' }, { details }).resolveMcpServerDefinition();
  expect(started?.args).toEqual(['main.js', 'mcp', ...flags]);
});

it('names the open context, and no cluster before the user connects', async () => {
  const started = await register({ kind: 'context', id: 'prod' }).resolveMcpServerDefinition();
  expect(started?.args).toEqual(['main.js', 'mcp', '--context', 'prod']);
  expect(await register(undefined).resolveMcpServerDefinition()).toMatchObject({
    args: ['main.js', 'mcp'],
    env: { ETCDCTL_ENDPOINTS: null },
  });
});

it.each([{ isTrusted: false }, { isEnabled: false }])(
  'offers no server with %j',
  async (options) => {
    const provider = register({ kind: 'demo', id: 'demo' }, options);
    expect(provider.provideMcpServerDefinitions()).toEqual([]);
    expect(await provider.resolveMcpServerDefinition()).toBeUndefined();
  },
);

it('names the version of the extension and the connection in its own version', () => {
  const provider = register(undefined);
  const version = () => provider.provideMcpServerDefinitions()[0]?.version;
  expect(version()).toBe('1.2.3, connection none');
  connect(2);
  expect(version()).toBe('1.2.3, connection 2');
});

it('says once that a new connection stopped a started server, and offers to start it', async () => {
  const { showInformationMessage } = window;
  showInformationMessage.mockResolvedValue('Start now');
  const provider = register({ kind: 'context', id: 'prod' });
  connect(2);
  expect(showInformationMessage).not.toHaveBeenCalled();
  await provider.resolveMcpServerDefinition();
  connect(3);
  connect(4);
  expect(showInformationMessage.mock.calls).toEqual([
    [expect.stringContaining('They start again for "prod" when the chat uses them.'), 'Start now'],
  ]);
  await new Promise(setImmediate);
  expect(commands.executeCommand.mock.calls).toEqual([
    ['workbench.mcp.startServer', 'us.explorer/etcd LIST Explorer'],
  ]);
});
