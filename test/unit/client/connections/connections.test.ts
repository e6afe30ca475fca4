import { describe, expect, it, vi } from 'vitest';
import { hashAddress } from '#client/connections/address';
import type { Prompts } from '#client/connections/connectionPrompts';
import { Connections, type ConnectionsSetup } from '#client/connections/connections';
import { KubeconfigFiles } from '#client/connections/kubeconfigFiles';
import { Secrets } from '#client/connections/secrets';
import { refused } from '#client/common/failure';
import { expandConnection } from '#client/settings/expand';
import { FailureError, type Failure } from '#protocol/messages/errors';
import type { ConnectParams } from '#protocol/model';
import { defaultSettings, type ConnectionSetting } from '#protocol/settings';
import { connected, FakeMemory, FakeServer } from '../support';

const plain = { name: 'dev', endpoints: ['a:1'] };
const withUser = { name: 'prod', endpoints: ['b:1'], user: 'reader' };
const withKey = { name: 'tls', endpoints: ['c:1'], tls: { key: '/k.pem' } };

const etcd = (id: string) => ({ kind: 'etcd', id }) as const;
const names = (service: Connections) => service.sources().map(({ name }) => name);

const wrong: Failure = { code: 'etcd', sentence: 'Check both.', needs: 'password' };

function setup(connect: (params: ConnectParams) => unknown, answers: (string | undefined)[] = []) {
  const lsp = new FakeServer({
    'etcdList/connect': connect,
    'etcdList/connectDemo': () => connected,
  });
  const kept = new Map<string, string>();
  const storage = { broken: false };
  const global = new FakeMemory();
  const memory = new FakeMemory();
  const secrets = new Secrets(
    {
      get: (key) =>
        storage.broken ? Promise.reject(new Error('no keyring.')) : Promise.resolve(kept.get(key)),
      store: (key, value) =>
        storage.broken
          ? Promise.reject(new Error('no keyring.'))
          : Promise.resolve(void kept.set(key, value)),
      delete: (key) =>
        storage.broken
          ? Promise.reject(new Error('no keyring.'))
          : Promise.resolve(void kept.delete(key)),
    },
    global,
  );
  const ask = vi.fn<Prompts['secret']>(() => Promise.resolve(answers.shift()));
  const remember = vi.fn(() => Promise.resolve(true));
  const notRemembered = vi.fn();
  const endpoints = vi.fn<Prompts['endpoints']>(() => Promise.resolve('x:1, y:2'));
  const name = vi.fn<Prompts['name']>(() => Promise.resolve(' new '));
  const notKept = vi.fn();
  const keepAnyway = vi.fn(() => Promise.resolve(false));
  const newName = vi.fn<Prompts['newName']>(() => Promise.resolve('other'));
  const file = vi.fn<Prompts['file']>(() => Promise.resolve(undefined));
  const text = vi.fn<Prompts['text']>(() => Promise.resolve(undefined));
  const chooseField = vi.fn<Prompts['chooseField']>(() => Promise.resolve('connect'));
  const importSource = vi.fn<Prompts['importSource']>(() => Promise.resolve(undefined));
  const certificateFolder = vi.fn<Prompts['certificateFolder']>(() => Promise.resolve(undefined));
  const checking = { isShown: false };
  const prompts: Prompts = {
    whileChecking: (work) => {
      checking.isShown = true;
      return work().finally(() => (checking.isShown = false));
    },
    certificateFolder,
    file,
    text,
    chooseField,
    importSource,
    importNotes: () => undefined,
    newName,
    contextName: vi.fn(),
    snapshotOptions: vi.fn(),
    encryptionConfig: vi.fn(),
    warnOfDamage: vi.fn(),
    noteNoChecksum: vi.fn(),
    confirmSkipDamage: vi.fn(),
    confirmSwitch: () => Promise.resolve(true),
    endpoints,
    name,
    keepAnyway,
    notKept,
    secret: ask,
    remember,
    notRemembered,
  };
  const connections: ConnectionSetting[] = [plain, withUser, withKey];
  const trust = { on: true };
  const settings = {
    read: () => ({ ...defaultSettings, connections }),
    setContextName: vi.fn(),
    toolsKubeconfig: () => undefined,
    addConnection: (connection: ConnectionSetting) =>
      Promise.resolve(void connections.push(connection)),
    changeConnection: (named: string, next?: ConnectionSetting) => {
      const at = connections.findIndex((one) => one.name === named);
      connections.splice(at, 1, ...(next === undefined ? [] : [next]));
      return Promise.resolve();
    },
  };
  const service = new Connections({
    lsp,
    settings,
    secrets,
    prompts,
    memory,
    everywhere: global,
    kubeconfig: new KubeconfigFiles({}),
    isTrusted: () => trust.on,
    isBusy: () => false,
    expand: (connection) => connection,
    isEncrypted: () => Promise.resolve(true),
  });
  const sent = () =>
    lsp.asked.flatMap(({ method, params }) =>
      method === 'etcdList/connect' ? [params as ConnectParams] : [],
    );
  return {
    service,
    lsp,
    kept,
    storage,
    global,
    memory,
    ask,
    remember,
    notRemembered,
    connections,
    trust,
    secrets,
    endpoints,
    name,
    newName,
    keepAnyway,
    notKept,
    settings,
    sent,
    file,
    text,
    chooseField,
    importSource,
    certificateFolder,
    checking,
  };
}

describe('Connections', () => {
  it('connects without a prompt if no secret is needed, and remembers the name', async () => {
    const { service, ask, sent } = setup(() => connected);
    expect(names(service)).toEqual(['dev', 'prod', 'tls']);
    expect(await service.open(etcd('dev'))).toEqual(connected);
    expect(sent()).toEqual([{ connection: plain, address: hashAddress(plain) }]);
    expect(ask).not.toHaveBeenCalled();
    await service.open(etcd('dev'));
    expect(names(service)[0]).toBe('dev');
  });

  it('connects with another storage root, and stays the same connection', async () => {
    const { service, sent } = setup(() => connected);
    await service.open(etcd('dev'), '/kubernetes.io');
    expect(sent()).toEqual([
      { connection: { ...plain, root: '/kubernetes.io' }, address: hashAddress(plain) },
    ]);
  });

  it('asks for a user when etcd now requires one, and saves it only after it connects', async () => {
    const { service, text, sent, connections } = setup(
      ({ connection }) => {
        if (connection.user) return connected;
        throw new FailureError({ code: 'etcd', sentence: 'etcd requires a user.', needs: 'user' });
      },
      [undefined, 'hunter2'],
    );
    await expect(service.open(etcd('dev'))).rejects.toThrow('requires a user');
    expect(connections[0]).toEqual(plain);
    text.mockResolvedValueOnce('raeder').mockResolvedValueOnce(' reader ');
    expect(await service.open(etcd('dev'))).toEqual(connected);
    expect(text.mock.lastCall).toEqual(['user', 'raeder', '']);
    expect(connections[0]).toEqual({ ...plain, user: 'reader' });
    expect(sent().at(-1)).toEqual({
      connection: connections[0],
      address: hashAddress(plain),
      password: 'hunter2',
    });
  });

  it('asks for a password once, and stores it if the user agrees', async () => {
    const { service, ask, sent, kept, remember } = setup(() => connected, ['hunter2']);
    await service.open(etcd('prod'));
    await expect.poll(() => [...kept.values()]).toEqual(['hunter2']);
    await service.open(etcd('prod'));
    expect(ask).toHaveBeenCalledTimes(1);
    expect(remember).toHaveBeenCalledTimes(1);
    expect(sent().map(({ password }) => password)).toEqual(['hunter2', 'hunter2']);
  });

  it('asks again while etcd refuses the password, by an error or by a status', async () => {
    const answers = [{ state: 'disconnected', failure: wrong }, connected];
    let calls = 0;
    const { service, ask, sent } = setup(() => {
      calls += 1;
      if (calls === 1) throw new FailureError(wrong);
      return answers.shift();
    }, ['one', 'two', 'three']);
    expect(await service.open(etcd('prod'))).toEqual(connected);
    expect(sent().map(({ password }) => password)).toEqual(['one', 'two', 'three']);
    expect(ask.mock.calls.map(([, , again]) => again)).toEqual([false, true, true]);
  });

  it('stores no password if the user declines, and does not ask again in this session', async () => {
    const { service, ask, kept, global, memory, remember } = setup(() => connected, ['hunter2']);
    remember.mockResolvedValue(false);
    await service.open(etcd('prod'));
    await service.open(etcd('prod'));
    expect(ask).toHaveBeenCalledTimes(1);
    expect(remember).toHaveBeenCalledTimes(1);
    expect([...kept.keys(), ...global.values.keys()]).toEqual([]);
    expect(JSON.stringify([...memory.values])).not.toContain('hunter2');
  });

  it('works without secret storage, and says that the password was not stored', async () => {
    const answers = [new FailureError(wrong), connected, connected];
    const { service, storage, ask, sent, notRemembered } = setup(() => {
      const answer = answers.shift();
      if (answer instanceof Error) throw answer;
      return answer;
    }, ['one', 'two']);
    storage.broken = true;
    await service.open(etcd('prod'));
    await expect.poll(() => notRemembered).toHaveBeenCalledTimes(1);
    await service.open(etcd('prod'));
    expect(ask).toHaveBeenCalledTimes(2);
    expect(sent().map(({ password }) => password)).toEqual(['one', 'two', 'two']);
  });

  it('asks again when the stored password has changed in etcd', async () => {
    let right = 'first';
    const { service, ask, sent, kept } = setup(
      ({ password }) => {
        if (password !== right) throw new FailureError(wrong);
        return connected;
      },
      ['first', 'second'],
    );
    await service.open(etcd('prod'));
    await expect.poll(() => [...kept.values()]).toEqual(['first']);
    right = 'second';
    await service.open(etcd('prod'));
    expect(ask.mock.calls.map(([, , again]) => again)).toEqual([false, true]);
    expect(sent().map(({ password }) => password)).toEqual(['first', 'first', 'second']);
    await expect.poll(() => [...kept.values()]).toEqual(['second']);
  });

  it('asks for password and passphrase, and repeats only the wrong one', async () => {
    const both = { name: 'both', endpoints: ['d:1'], user: 'u', tls: { key: '/k.pem' } };
    const closed: Failure = { code: 'badRequest', sentence: 'Give it.', needs: 'passphrase' };
    const { service, connections, ask, sent } = setup(
      ({ password, passphrase }) => {
        if (passphrase !== 'good') throw new FailureError(closed);
        if (password !== 'right') throw new FailureError(wrong);
        return connected;
      },
      ['bad', 'no', 'good', 'right'],
    );
    connections.push(both);
    await service.open(etcd('both'));
    expect(ask.mock.calls.map(([kind, , again]) => [kind, again])).toEqual([
      ['password', false],
      ['passphrase', false],
      ['passphrase', true],
      ['password', true],
    ]);
    expect(sent()).toHaveLength(3);
  });

  it('stops when the user dismisses the prompt', async () => {
    const { service, sent } = setup(() => ({ state: 'disconnected', failure: wrong }), ['one']);
    await expect(service.open(etcd('prod'))).rejects.toMatchObject({
      failure: { code: 'cancelled' },
    });
    expect(sent()).toHaveLength(1);
  });

  it('replaces a stored password that etcd refuses', async () => {
    const { service, kept, secrets, sent } = setup(
      ({ password }) =>
        password === 'old' ? { state: 'disconnected', failure: wrong } : connected,
      ['new'],
    );
    await secrets.remember(withUser, 'password', 'old');
    await service.open(etcd('prod'));
    expect(sent().map(({ password }) => password)).toEqual(['old', 'new']);
    await expect.poll(() => [...kept.values()]).toEqual(['new']);
  });

  it('asks for the passphrase of an encrypted key', async () => {
    const { service, ask, sent } = setup(() => connected, ['secret']);
    await service.open(etcd('tls'));
    expect(ask.mock.calls.map(([kind]) => kind)).toEqual(['passphrase']);
    expect(sent()).toEqual([
      { connection: withKey, address: hashAddress(withKey), passphrase: 'secret' },
    ]);
  });

  it('returns a failure that no secret would fix', async () => {
    const failure: Failure = { code: 'etcd', sentence: 'Not reached.' };
    const down = setup(() => ({ state: 'disconnected', failure }));
    expect(await down.service.open(etcd('dev'))).toEqual({ state: 'disconnected', failure });
    const broken = setup(() => {
      throw refused('No.');
    });
    await expect(broken.service.open(etcd('dev'))).rejects.toThrow('No.');
    await expect(broken.service.open(etcd('nobody'))).rejects.toThrow('has no connection "nobody"');
  });

  it('connects only to the demo cluster in an untrusted workspace', async () => {
    const { service, trust, lsp, ask } = setup(() => connected);
    trust.on = false;
    const tries = [() => service.open(etcd('prod')), () => service.add()];
    for (const attempt of tries) {
      await expect(attempt()).rejects.toMatchObject({ failure: { code: 'untrusted' } });
    }
    expect(lsp.asked).toEqual([]);
    expect(ask).not.toHaveBeenCalled();
    await service.connectDemo();
    expect(lsp.asked.map(({ method }) => method)).toEqual(['etcdList/connectDemo']);
  });

  it('adds what was typed to the settings, and connects', async () => {
    const { service, connections, sent } = setup(() => connected);
    await service.add();
    const added = { name: 'new', endpoints: ['x:1', 'y:2'] };
    expect(connections.at(-1)).toEqual(added);
    expect(sent()).toEqual([{ connection: added, address: hashAddress(added) }]);
  });

  it('saves a new connection only once it connects, and offers to correct it', async () => {
    const failure: Failure = { code: 'etcd', sentence: 'Nobody is there.' };
    const { service, connections, endpoints, name, sent } = setup(({ connection }) => {
      expect(connections).toHaveLength(3);
      if (connection.endpoints[0] === 'typo:1') throw new FailureError(failure);
      if (connection.endpoints[0] === 'typo:2') return { state: 'disconnected', failure };
      return connected;
    });
    endpoints.mockResolvedValueOnce('typo:1').mockResolvedValueOnce('typo:2');
    name.mockResolvedValueOnce('mine');
    const changes: unknown[] = [];
    service.changed.on((sources) => changes.push(sources.map((each) => each.name)));
    expect(await service.add()).toEqual(connected);
    expect(sent()).toHaveLength(3);
    expect(connections.slice(3)).toEqual([{ name: 'new', endpoints: ['x:1', 'y:2'] }]);
    const { sentence } = failure;
    expect(endpoints.mock.calls.map(([refused]) => refused)).toEqual([
      undefined,
      { endpoints: 'typo:1', name: 'mine', sentence },
      { endpoints: 'typo:2', name: 'new', sentence },
    ]);
    expect(name.mock.calls[1]?.[2]).toEqual({ endpoints: 'typo:1', name: 'mine', sentence });
    expect(changes.at(-1)).toEqual(['new', 'dev', 'prod', 'tls']);
  });

  it('saves a connection that fails only if the user confirms', async () => {
    const { service, connections, endpoints, keepAnyway, notKept, settings } = setup(() => {
      throw new FailureError({ code: 'etcd', sentence: 'It requires a user.' });
    });
    for (const keep of [false, true]) {
      endpoints.mockResolvedValueOnce('x:1').mockResolvedValueOnce(undefined);
      keepAnyway.mockResolvedValueOnce(keep);
      await expect(service.add()).rejects.toMatchObject({ failure: { code: 'cancelled' } });
      await expect
        .poll(() => connections.slice(3))
        .toEqual(keep ? [{ name: 'new', endpoints: ['x:1'] }] : []);
    }
    endpoints.mockResolvedValueOnce(undefined);
    await expect(service.add()).rejects.toMatchObject({ failure: { code: 'cancelled' } });
    expect(keepAnyway).toHaveBeenCalledTimes(2);

    settings.addConnection = () => Promise.reject(refused('Mend settings.json.'));
    endpoints.mockResolvedValueOnce('x:1').mockResolvedValueOnce(undefined);
    keepAnyway.mockResolvedValueOnce(true);
    await expect(service.add()).rejects.toMatchObject({ failure: { code: 'cancelled' } });
    await expect.poll(() => notKept.mock.calls).toEqual([['Mend settings.json.']]);
  });

  it('renames and removes a connection, and closes it only if it is open', async () => {
    const { service, connections, lsp } = setup(() => connected);
    service.noteStatus(connected);
    lsp.answers['etcdList/disconnect'] = () => ({ state: 'disconnected' });
    await service.rename(etcd('dev'));
    expect(connections[0]).toEqual({ ...plain, name: 'other' });
    await service.remove(etcd('other'));
    expect(lsp.asked.map(({ method }) => method)).not.toContain('etcdList/disconnect');
    await service.remove(etcd('prod'));
    expect(connections).toEqual([withKey]);
    expect(lsp.asked.at(-1)?.method).toBe('etcdList/disconnect');
  });

  it('keeps a renamed connection open, with its password, and as the one used last', async () => {
    const { service, lsp, sent } = setup(() => connected, ['hunter2']);
    const address = hashAddress(withUser);
    lsp.answers['etcdList/renameConnection'] = ({ name }: { name: string }) =>
      service.noteStatus({ ...connected, name, source: { ...etcd(name), address } });
    await service.open(etcd('prod'));
    service.noteStatus({ ...connected, source: { ...etcd('prod'), address } });
    await service.rename({ ...etcd('prod'), address });

    expect(await service.ensureOpen(etcd('other'))).toMatchObject({ name: 'other' });
    expect([names(service)[0], sent().length]).toEqual(['other', 1]);
    await service.restore();
    const connection = { ...withUser, name: 'other' };
    expect(sent().at(-1)).toEqual({ connection, address, password: 'hunter2' });
  });

  const twoMembers = { name: 'dev', endpoints: ['a:1', 'a:2'] };

  it.each([
    ['was renamed', { name: 'live' }],
    ['has another endpoint', { endpoints: ['a:1', 'b:2'] }],
    ['has another root', { root: '/other' }],
  ])('opens nothing for a page whose connection %s', async (_, change) => {
    const { service, connections, lsp } = setup(() => connected);
    connections[0] = twoMembers;
    const page = service.all()[0]!.source;
    connections[0] = { ...twoMembers, ...change };
    service.noteStatus(connected);

    expect(service.isGone(page)).toBe(true);
    await expect(service.ensureOpen(page)).rejects.toMatchObject({
      failure: { sentence: 'The connection "dev" was renamed, changed or removed.' },
      open: { name: 'prod' },
    });
    expect(await service.detailsOf(page)).toEqual({});
    expect(lsp.asked).toEqual([]);
  });

  it.each([
    ['its endpoints in another order', { endpoints: ['a:2', 'a:1'] }],
    ['the default root written out', { root: '/registry' }],
    ['another CA', { tls: { ca: '/ca.pem' } }],
  ])('knows a connection with %s', (_, change) => {
    const { service, connections } = setup(() => connected);
    connections[0] = twoMembers;
    const page = service.all()[0]!.source;
    connections[0] = { ...twoMembers, ...change };
    expect(service.isGone(page)).toBe(false);
  });

  it('goes on reading the open connection after it has left the settings', async () => {
    const { service, connections } = setup(() => connected);
    const { source } = service.all()[0]!;
    service.noteStatus({ ...connected, source });
    connections.shift();
    expect(service.isGone(source)).toBe(false);
    expect(await service.ensureOpen(source)).toMatchObject({ source });
  });

  it('tells connections apart by the values of their variables, and names one that is not set', async () => {
    const env: Record<string, string> = { ETCD: 'a:1' };
    const connections = [{ name: 'dev', endpoints: ['${env:ETCD}'] }];
    const service = new Connections({
      memory: new FakeMemory(),
      settings: { read: () => ({ ...defaultSettings, connections }) },
      expand: (each: ConnectionSetting) => expandConnection(each, { env }),
      isTrusted: () => false,
    } as unknown as ConnectionsSetup);
    const page = service.all()[0]!.source;
    env['ETCD'] = 'b:1';
    expect(service.isGone(page)).toBe(true);
    delete env['ETCD'];
    expect(service.isGone(page)).toBe(false);
    await expect(service.detailsOf(page)).rejects.toThrow(
      'ETCD in etcdList.connections is not set',
    );
  });

  it.each([
    ['deletes the password for the old endpoints', 'endpoints', [], 'two'],
    [
      'keeps it if another connection uses it',
      'endpoints',
      [{ ...withUser, name: 'b' }],
      'one,two',
    ],
    ['keeps it if only the storage root changed', 'root', [], 'one'],
  ] as const)('after an edit, %s', async (_title, field, others, passwords) => {
    const { service, connections, chooseField, text, kept } = setup(
      () => connected,
      ['one', 'two'],
    );
    connections.push(...others);
    await service.open(etcd('prod'));
    await expect.poll(() => kept.size).toBe(1);
    chooseField.mockResolvedValueOnce(field);
    text.mockResolvedValueOnce('/other');
    await service.edit(etcd('prod'));
    await expect.poll(() => [...kept.values()].join()).toBe(passwords);
  });

  it.each([
    ['a new certificate, and suggests its own', '/new.crt', ['/new.key', '']],
    ['the same certificate, with the error', '/old.crt', ['/old.pem', 'Refused. Do it.']],
  ])('after a refusal, asks for the key of %s', async (_title, cert, question) => {
    const { service, lsp, connections, file } = setup(
      () => (file.mock.calls.length > 0 ? connected : Promise.reject(new FailureError(untrusted))),
      ['phrase', 'phrase'],
    );
    connections.push({
      name: 'old',
      endpoints: ['d:1'],
      tls: { cert: '/old.crt', key: '/old.pem' },
    });
    lsp.answers['etcdList/diagnose'] = () => diagnosed('clientCertificate', 'refused');
    file.mockResolvedValueOnce(cert).mockResolvedValueOnce('/typed.key');
    await service.edit(etcd('old'));
    expect(file.mock.calls).toEqual([
      ['cert', '/old.crt', 'Refused. Do it.'],
      ['key', ...question],
    ]);
  });

  it.each([
    ['asks for the password again if it was deleted too', true, true, 2],
    ['keeps a saved password if the user wants that', true, false, 1],
    ['asks again for a password that was not saved', false, false, 2],
  ])('after a removal, %s', async (_title, isSaved, deletes, questions) => {
    const { service, connections, ask, remember } = setup(() => connected, ['one', 'two']);
    remember.mockResolvedValue(isSaved);
    await service.open(etcd('prod'));
    const saved = () => service.savedSecrets(etcd('prod'));
    await expect.poll(saved).toEqual(isSaved ? ['password'] : []);
    await service.remove(etcd('prod'), deletes ? saved() : []);
    connections.push(withUser);
    await service.open(etcd('prod'));
    expect(ask).toHaveBeenCalledTimes(questions);
  });

  it('goes back from the password to a mistyped user, and keeps the other fields', async () => {
    const { service, lsp, connections, text, ask, endpoints } = setup(
      ({ connection: { user } }) => {
        if (user === 'ada') return connected;
        throw new FailureError(user ? wrong : { ...wrong, needs: 'user' });
      },
      ['hunter2', undefined, 'hunter2'],
    );
    lsp.answers['etcdList/diagnose'] = () => diagnosed('user', 'etcd requires a user');
    text.mockResolvedValueOnce('daa').mockResolvedValueOnce('ada');
    await service.add();
    expect([text.mock.lastCall, endpoints.mock.calls.length]).toEqual([['user', 'daa', ''], 1]);
    expect(ask.mock.calls.map(([, , , canGoBack]) => canGoBack)).toEqual([true, true, true]);
    expect(connections.at(-1)).toEqual({ name: 'new', endpoints: ['x:1', 'y:2'], user: 'ada' });
  });

  it('goes back from the passphrase to the client certificate', async () => {
    const { service, file } = setup(() => connected);
    await expect(service.edit(etcd('tls'))).rejects.toThrow('not changed');
    expect(file.mock.calls).toEqual([['cert', '', '']]);
  });

  it('diagnoses a connection with its password, and stays connected', async () => {
    const { service, lsp } = setup(() => connected, ['hunter2']);
    lsp.answers['etcdList/diagnose'] = () => [];
    await service.diagnose(etcd('prod'));
    expect(lsp.asked).toEqual([
      { method: 'etcdList/diagnose', params: { connection: withUser, password: 'hunter2' } },
    ]);
  });

  const untrusted: Failure = { code: 'etcd', sentence: 'The TLS connection failed.' };
  const diagnosed = (field: string, text: string): unknown => [
    {
      endpoint: 'x:1',
      checks: [{ name: 'TLS', outcome: 'failed', text }],
      fix: 'Do it.',
      field,
      speaksTls: field !== 'user',
    },
  ];

  it('detects TLS, and asks for one certificate folder before it connects', async () => {
    const { service, lsp, certificateFolder, file, sent } = setup(() => connected, ['phrase']);
    const tls = { ca: '/pki/ca.crt', cert: '/pki/c.crt', key: '/pki/c.key' };
    lsp.answers['etcdList/diagnose'] = () => diagnosed('ca', 'not trusted');
    lsp.answers['etcdList/importConnection'] = () => {
      if (certificateFolder.mock.calls.length === 1) throw refused('No CA.');
      return { connection: { name: '', endpoints: ['https://127.0.0.1:2379'], tls }, notes: [] };
    };
    certificateFolder.mockResolvedValueOnce('/typo').mockResolvedValueOnce('/pki');
    await service.add();
    expect(certificateFolder.mock.calls).toEqual([
      ['', ''],
      ['/typo', 'No CA.'],
    ]);
    expect(file).not.toHaveBeenCalled();
    expect(sent().map(({ connection }) => connection)).toEqual([
      { name: 'new', endpoints: ['https://x:1', 'https://y:2'], tls },
    ]);
    await expect(service.add()).rejects.toMatchObject({ failure: { code: 'cancelled' } });
  });

  it.each([
    ['x:1', 'ok', true, 'https://x:1'],
    ['x:1', 'failed', true, 'https://x:1'],
    ['x:1', 'failed', undefined, 'x:1'],
    ['http://x:1', 'ok', true, 'http://x:1'],
  ])(
    'asks for no certificates for %s with the TLS check %s, and TLS: %s',
    async (typed, outcome, speaksTls, used) => {
      const { service, lsp, endpoints, connections } = setup(() => connected);
      lsp.answers['etcdList/diagnose'] = () => [{ checks: [{ name: 'TLS', outcome }], speaksTls }];
      endpoints.mockResolvedValueOnce(typed);
      await service.add();
      expect(connections.at(-1)).toEqual({ name: 'new', endpoints: [used] });
    },
  );

  it('returns to the field that caused a failure, and keeps what was typed', async () => {
    const { service, lsp, connections, file, text, endpoints, ask } = setup(
      ({ connection }) => {
        const { tls, user } = connection;
        if (tls?.ca === '/ca' && tls.cert === '/c.crt' && tls.key === '/c.key' && user) {
          return connected;
        }
        throw new FailureError(untrusted);
      },
      ['hunter2', 'hunter2', 'hunter2'],
    );
    const problems = [
      [],
      diagnosed('ca', 'not trusted'),
      diagnosed('clientCertificate', 'required'),
      diagnosed('user', 'etcd requires a user'),
    ];
    lsp.answers['etcdList/diagnose'] = () => problems.shift();
    file
      .mockResolvedValueOnce('/ca')
      .mockResolvedValueOnce('/c.crt')
      .mockResolvedValueOnce('/c.key');
    text.mockResolvedValueOnce('ada');
    expect(await service.add()).toEqual(connected);
    expect(endpoints).toHaveBeenCalledTimes(1);
    expect(file.mock.calls).toEqual([
      ['ca', '', 'Not trusted. Do it.'],
      ['cert', '', 'Required. Do it.'],
      ['key', '/c.key', ''],
    ]);
    expect(text.mock.calls).toEqual([['user', '', 'etcd requires a user. Do it.']]);
    expect(ask.mock.calls.map(([kind]) => kind)).toContain('password');
    const tls = { ca: '/ca', cert: '/c.crt', key: '/c.key' };
    expect(connections.at(-1)).toEqual({
      name: 'new',
      endpoints: ['x:1', 'y:2'],
      tls,
      user: 'ada',
    });
    expect(JSON.stringify(connections)).not.toContain('hunter2');
  });

  it('asks for the server name if the certificate has another name than the endpoint', async () => {
    const { service, lsp, connections, text, endpoints } = setup(({ connection }) => {
      if (connection.tls?.serverName === 'etcd-0') return connected;
      throw new FailureError(untrusted);
    });
    lsp.answers['etcdList/diagnose'] = () => diagnosed('serverName', 'not for x');
    text.mockResolvedValueOnce('typo').mockResolvedValueOnce(' etcd-0 ');
    await service.add();
    expect(endpoints).toHaveBeenCalledTimes(1);
    expect(text.mock.calls.at(-1)).toEqual(['serverName', 'typo', 'Not for x. Do it.']);
    expect(connections.at(-1)).toEqual({
      name: 'new',
      endpoints: ['https://x:1', 'https://y:2'],
      tls: { serverName: 'etcd-0' },
    });
  });

  it.each([
    ['etcd-0', { ...withKey.tls, serverName: 'etcd-0' }],
    ['', withKey.tls],
    [undefined, withKey.tls],
  ])('keeps the certificates when the server name is edited to %j', async (answer, tls) => {
    const { service, connections, text, chooseField } = setup(() => connected, ['phrase']);
    chooseField.mockResolvedValueOnce('serverName');
    text.mockResolvedValueOnce(answer);
    await service.edit(etcd('tls'));
    expect(connections[2]).toEqual({ ...withKey, tls });
  });

  it('shows that it checks the endpoints between two prompts', async () => {
    const { service, lsp, checking } = setup(() => connected);
    const shown: boolean[] = [];
    lsp.answers['etcdList/diagnose'] = () => {
      shown.push(checking.isShown);
      return [];
    };
    await service.add();
    expect(shown).toEqual([true]);
  });

  it('imports a connection and keeps its password out of the settings', async () => {
    const { service, lsp, connections, importSource, ask, sent } = setup(() => connected);
    const connection = { name: '', endpoints: ['x:1'], user: 'ada' };
    lsp.answers['etcdList/importConnection'] = () => ({ connection, password: 'pw', notes: [] });
    importSource.mockResolvedValueOnce({ kind: 'etcdctl', command: 'etcdctl' });
    await service.import();
    expect(connections.at(-1)).toEqual({ ...connection, name: 'new' });
    expect(sent().at(-1)).toEqual({
      address: hashAddress(connection),
      connection: { ...connection, name: 'new' },
      password: 'pw',
    });
    expect(ask).not.toHaveBeenCalled();
    await expect(service.import()).rejects.toMatchObject({ failure: { code: 'cancelled' } });
  });

  it('saves an edited connection once it connects', async () => {
    const { service, connections, chooseField, text, lsp } = setup(({ connection }) => {
      if (connection.root === '/prod') return connected;
      throw new FailureError(untrusted);
    });
    lsp.answers['etcdList/diagnose'] = () => diagnosed('root', 'nothing is stored');
    chooseField.mockResolvedValueOnce('root').mockResolvedValueOnce('connect');
    text.mockResolvedValueOnce('/typo').mockResolvedValueOnce('/prod');
    await service.edit(etcd('dev'));
    expect(text.mock.calls.at(-1)).toEqual(['root', '/typo', 'Nothing is stored. Do it.']);
    expect(connections[0]).toEqual({ ...plain, root: '/prod' });
    chooseField.mockResolvedValueOnce(undefined);
    await expect(service.edit(etcd('dev'))).rejects.toMatchObject({
      failure: { code: 'cancelled' },
    });
  });

  it('restores the last working connection, but not a demo that ended by itself', async () => {
    const failure: Failure = { code: 'etcd', sentence: 'Not reached.' };
    const { service, lsp, sent } = setup(
      ({ connection }) => {
        if (connection.name === 'tls') throw new FailureError(failure);
        return connected;
      },
      ['secret'],
    );
    await service.open(etcd('dev'));
    await expect(service.open(etcd('tls'))).rejects.toThrow('Not reached.');
    await service.restore();
    expect(sent().map(({ connection }) => connection.name)).toEqual(['dev', 'tls', 'dev']);
    service.noteStatus({ state: 'disconnected', failure }, true);
    await service.restore();
    expect(sent()).toHaveLength(4);
    await service.connectDemo();
    service.noteStatus({ state: 'disconnected', failure });
    const { length } = lsp.asked;
    await service.restore();
    expect(lsp.asked).toHaveLength(length);

    await service.open(etcd('dev'));
    lsp.answers['etcdList/connectDemo'] = () => {
      throw new FailureError(failure);
    };
    await expect(service.connectDemo()).rejects.toThrow('Not reached.');
    await service.restore();
    expect(sent().at(-1)?.connection.name).toBe('dev');
  });

  it("keeps the open connection when another one's password prompt is dismissed", async () => {
    const { service, lsp } = setup(() => connected, []);
    await service.open(etcd('dev'));
    await expect(service.open(etcd('prod'))).rejects.toMatchObject({
      failure: { code: 'cancelled' },
    });
    await service.restore();
    expect(lsp.asked).toHaveLength(2);
  });

  it('reconnects after a server restart, unless the user had disconnected', async () => {
    const { service, lsp, sent } = setup(() => connected, ['hunter2']);
    await service.restore();
    expect(lsp.asked).toEqual([]);
    await service.open(etcd('prod'));
    await service.restore();
    expect(sent()).toEqual([
      { connection: withUser, address: hashAddress(withUser), password: 'hunter2' },
      { connection: withUser, address: hashAddress(withUser), password: 'hunter2' },
    ]);
    lsp.answers['etcdList/disconnect'] = () => ({ state: 'disconnected' });
    await service.disconnect();
    await service.restore();
    expect(lsp.asked).toHaveLength(3);
  });
});

describe('Secrets', () => {
  it("ties a secret to the connection's settings, not to its name", async () => {
    const { secrets } = setup(() => connected);
    await secrets.remember(withUser, 'password', 'hunter2');
    const others: ConnectionSetting[] = [
      { ...withUser, endpoints: ['evil:1'] },
      { ...withUser, user: 'root' },
      { ...withUser, tls: { skipVerify: true } },
    ];
    for (const other of others) expect(await secrets.get(other, 'password')).toBeUndefined();
    expect(await secrets.get(withUser, 'passphrase')).toBeUndefined();
    expect(await secrets.get({ ...withUser, name: 'renamed' }, 'password')).toBe('hunter2');
  });

  it('forgets all secrets', async () => {
    const { secrets, kept } = setup(() => connected);
    await secrets.remember(withUser, 'password', 'a');
    await secrets.remember(withKey, 'passphrase', 'b');
    secrets.useInSession(plain, 'password', 'c');
    expect(await secrets.forgetAll()).toBe(2);
    expect(kept.size).toBe(0);
    expect(await secrets.get(plain, 'password')).toBeUndefined();
    expect(await secrets.forgetAll()).toBe(0);
  });
});
