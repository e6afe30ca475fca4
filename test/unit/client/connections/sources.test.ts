import { writeFileSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { Connections, type ConnectionsSetup } from '#client/connections/connections';
import { DEMO, recordedSource, sourceIn } from '#client/connections/knownSource';
import { KubeconfigFiles } from '#client/connections/kubeconfigFiles';
import { labelContexts } from '#client/connections/labelContexts';
import { refused } from '#client/common/failure';
import { FailureError } from '#protocol/messages/errors';
import { defaultSettings, type Settings } from '#protocol/settings';
import { contextSource, type SourceId } from '#protocol/connections/sources';
import { tempFolder } from '#test/tempFolder';
import { connected, FakeMemory, FakeServer } from '../support';

const etcd = { kind: 'etcd', id: 'prod' } as const;
const context = { kind: 'context', id: 'prod' } as const;
const snapshot = { kind: 'snapshot', id: join('backups', 'a.db') } as const;

function setup(changes: Partial<Settings> = {}, everywhere = new FakeMemory()) {
  const opened = (source: SourceId) => {
    const status = { ...connected, source };
    connections.noteStatus(status);
    return status;
  };
  const lsp = new FakeServer({
    'etcdList/contexts': () => ({ names: ['dev', 'prod'], current: 'prod' }),
    'etcdList/connect': () => opened(etcd),
    'etcdList/connectDemo': () => opened(DEMO.source),
    'etcdList/connectContext': (params: { context: string; kubeconfig?: string }) =>
      opened(contextSource(params.context, params.kubeconfig)),
    'etcdList/connectSnapshot': () => opened(snapshot),
    'etcdList/renameConnection': () => connected,
    'etcdList/disconnect': () => ({ state: 'disconnected' }),
  });
  const state = { isTrusted: true, isBusy: true, stamp: 'first', onChange: (): void => undefined };
  const tools: { path?: string } = {};
  const settings = {
    ...defaultSettings,
    connections: [{ name: 'prod', endpoints: ['a:1'] }],
    ...changes,
  };
  const unwatch = vi.fn();
  const prompts = {
    warnOfDamage: vi.fn(),
    noteNoChecksum: vi.fn(),
    confirmSkipDamage: vi.fn(() => true),
    confirmSwitch: vi.fn(() => false),
    contextName: vi.fn(() => ' live '),
    encryptionConfig: vi.fn<() => string | undefined>(),
  };
  const connections: Connections = new Connections({
    lsp,
    prompts,
    everywhere,
    memory: new FakeMemory(),
    settings: {
      read: () => settings,
      toolsKubeconfig: () => tools.path,
      setContextName: (id: string, name: string) => (settings.contextNames = { [id]: name }),
    },
    kubeconfig: {
      stamp: (others: string[]) => state.stamp + others.join(),
      watch: (onChange: () => void) => {
        state.onChange = onChange;
        return { dispose: unwatch };
      },
      isDefault: (path: string) => path === resolve('usual'),
    },
    isTrusted: () => state.isTrusted,
    isBusy: () => state.isBusy,
    expand: (connection: unknown) => connection,
  } as unknown as ConnectionsSetup);
  const methods = () => lsp.asked.map(({ method }) => method.replace('etcdList/', ''));
  const ids = () => connections.sources().map(({ source }) => `${source.kind} ${source.id}`);
  return { connections, lsp, state, prompts, everywhere, methods, ids, tools, unwatch };
}

it('warns when it opens a damaged snapshot', async () => {
  const { connections, lsp, prompts } = setup();
  await connections.open(snapshot);
  lsp.answers['etcdList/connectSnapshot'] = () => ({ ...connected, damage: 'Damaged.' });
  await connections.open({ kind: 'snapshot', id: 'b.db' });
  expect(prompts.warnOfDamage.mock.calls).toEqual([['Damaged.']]);
});

it('opens a snapshot with the chosen keys and its root, and keeps them', async () => {
  const { connections, lsp, prompts } = setup();
  await connections.open(snapshot, '/other');
  await expect(connections.openWithKeys(snapshot.id)).rejects.toThrow('Not changed');
  prompts.encryptionConfig.mockReturnValue('/keys.yaml');
  await connections.openWithKeys(snapshot.id);
  await connections.open(snapshot);
  const withKeys = { params: { root: '/other', encryptionConfig: '/keys.yaml' } };
  expect(lsp.asked).toMatchObject([{ params: { root: '/other' } }, withKeys, withKeys]);

  // The assistant's tools open the snapshot with these.
  expect(await connections.detailsOf(snapshot)).toMatchObject(withKeys.params);
});

it('says once that a data file has no checksum, and not again after a restart', async () => {
  const { connections, lsp, prompts } = setup();
  await connections.open(snapshot);
  lsp.answers['etcdList/connectSnapshot'] = () => ({ ...connected, noChecksum: 'No checksum.' });
  await connections.open({ kind: 'snapshot', id: 'db' });
  await connections.restore();
  expect(prompts.noteNoChecksum.mock.calls).toEqual([['No checksum.']]);
});

describe('a snapshot that does not open', () => {
  function refusing(canSkipDamage: boolean) {
    const parts = setup();
    const sent: unknown[] = [];
    parts.lsp.answers['etcdList/connectSnapshot'] = ({ skipsDamage }: { skipsDamage?: true }) => {
      sent.push(skipsDamage);
      if (skipsDamage) return { ...connected, damage: 'Damaged.' };
      throw new FailureError({ code: 'badRequest', sentence: 'Page 7 is empty.', canSkipDamage });
    };
    return { ...parts, sent };
  }

  it('is read in part if the user agrees, also after a restart and the next time', async () => {
    const { connections, prompts, sent } = refusing(true);
    await connections.open(snapshot);
    await connections.restore();
    await connections.open(snapshot);
    expect(sent).toEqual([undefined, true, true, true]);
    expect(prompts.confirmSkipDamage.mock.calls).toEqual([['Page 7 is empty.']]);
    expect(prompts.warnOfDamage.mock.calls).toEqual([['Damaged.'], ['Damaged.']]);
  });

  it('stays closed if the user declines, without a second error', async () => {
    const { connections, prompts, sent, ids } = refusing(true);
    prompts.confirmSkipDamage.mockReturnValue(false);
    const failure = { code: 'cancelled' };
    await expect(connections.open(snapshot)).rejects.toMatchObject({ failure });
    expect(sent).toEqual([undefined]);
    expect(ids()).toEqual(['etcd prod']);
  });

  it('gets no offer if nothing is left', async () => {
    const { connections, prompts } = refusing(false);
    await expect(connections.open(snapshot)).rejects.toThrow('Page 7 is empty.');
    expect(prompts.confirmSkipDamage).not.toHaveBeenCalled();
  });
});

describe('kubeconfig contexts', () => {
  it('are listed without connecting, with those of the settings first', async () => {
    const { connections, methods, ids } = setup({ contexts: ['gone', 'prod'] });
    await Promise.all([connections.findSources(), connections.findSources()]);
    expect(ids()).toEqual(['context gone', 'context prod', 'etcd prod', 'context dev']);
    expect(methods()).toEqual(['contexts']);
  });

  it('put the current one first, and behind the source that was used last', async () => {
    const { connections, ids } = setup();
    const current = (await connections.findSources()).filter(({ isCurrent }) => isCurrent);
    expect(current.map(({ source }) => source)).toEqual([context]);
    expect(ids()).toEqual(['context prod', 'etcd prod', 'context dev']);
    await connections.open({ kind: 'context', id: 'dev' });
    expect(ids()).toEqual(['context dev', 'context prod', 'etcd prod']);
  });

  it('are read again if an earlier version did not store the current one', async () => {
    const { connections, everywhere } = setup();
    await everywhere.update('etcdList.foundContexts', { stamp: 'first', names: ['dev', 'prod'] });
    expect((await connections.findSources())[0]).toMatchObject({
      source: context,
      isCurrent: true,
    });
  });

  it('report a change only if they differ from the last read', async () => {
    const { connections } = setup();
    const onChange = vi.fn();
    connections.changed.on(onChange);
    await connections.contexts.find();
    await connections.contexts.find(true);
    expect(onChange).toHaveBeenCalledOnce();
  });

  it('need no language server in a later session, until the kubeconfig changes', async () => {
    const first = setup();
    await first.connections.findSources();
    const { connections, methods, ids, state, lsp } = setup({}, first.everywhere);
    await connections.findSources();
    expect([ids(), methods()]).toEqual([first.ids(), []]);
    lsp.answers['etcdList/contexts'] = () => ({ names: ['new'], current: '' });
    const changed = new Promise((done) => connections.changed.on(done));
    state.stamp = 'second';
    state.onChange();
    await changed;
    expect(ids()).toEqual(['etcd prod', 'context new']);
  });

  it('are neither read nor opened in an untrusted workspace', async () => {
    const { connections, methods, state } = setup();
    state.isTrusted = false;
    await connections.findSources();
    for (const source of [context, snapshot]) {
      await expect(connections.open(source)).rejects.toThrow(/Trust this workspace/);
    }
    expect(methods()).toEqual([]);
  });

  it('record the reason if the kubeconfig cannot be read', async () => {
    const { connections, lsp, ids } = setup();
    lsp.answers['etcdList/contexts'] = () => Promise.reject(refused('No kubectl.'));
    await connections.findSources();
    expect([ids(), connections.contexts.problem]).toEqual([['etcd prod'], 'No kubectl.']);
  });

  it('show a new name on the open connection', async () => {
    const { connections, lsp } = setup({ contexts: ['prod'] });
    await connections.open(context);
    await connections.rename(context);
    expect(lsp.asked.at(-1)).toMatchObject({
      method: 'etcdList/renameConnection',
      params: { name: 'live' },
    });
    expect(connections.nameOf(etcd)).toBe('prod');
  });

  const arn = (region: string, account = '111122223333') =>
    `arn:aws:eks:${region}:${account}:cluster/shop`;
  it.each([
    [
      [arn('eu-west-1'), 'gke_acme_europe-west4_web', 'me@jobs.us-east-2.eksctl.io'],
      ['shop', 'web', 'jobs'],
    ],
    [
      [arn('eu-west-1'), arn('us-east-1')],
      ['shop (eu-west-1)', 'shop (us-east-1)'],
    ],
    [
      [arn('eu-west-1', '1'), arn('eu-west-1', '2')],
      ['shop (1)', 'shop (2)'],
    ],
    [
      [arn('eu-west-1'), 'shop', 'constructor'],
      ['shop (eu-west-1)', 'shop', 'constructor'],
    ],
  ])('get short, distinct labels: %j', (contexts, labels) => {
    expect(labelContexts(contexts, {}).map(({ name }) => name)).toEqual(labels);
  });

  it('notices a change in any file of KUBECONFIG', async () => {
    const folder = tempFolder();
    const files = new KubeconfigFiles({
      KUBECONFIG: [join(folder, 'a'), join(folder, 'b')].join(delimiter),
    });
    const before = await files.stamp([]);
    expect(await files.stamp([])).toBe(before);
    writeFileSync(join(folder, 'b'), 'contexts: []');
    expect(await files.stamp([])).not.toBe(before);
    expect(await files.stamp([join(folder, 'c')])).not.toBe(await files.stamp([]));
    expect(files.isDefault(join(folder, 'a'))).toBe(false);
    expect(new KubeconfigFiles({ KUBECONFIG: folder }).isDefault(folder)).toBe(true);
    expect(new KubeconfigFiles({}).isDefault(folder)).toBe(false);
  });
});

describe('another kubeconfig', () => {
  const kubeconfig = resolve('downloads', 'shop.yaml');
  const inFile = contextSource('prod', kubeconfig);
  const names = (connections: Connections) => connections.contexts.all().map(({ name }) => name);

  it('has its own contexts beside those of the same name, also in a later session', async () => {
    const first = setup({ contexts: ['prod'] });
    const added = await first.connections.contexts.addFile(kubeconfig);
    expect(added.at(-1)).toEqual({ source: inFile, name: 'prod (shop.yaml)', detail: kubeconfig });
    expect(first.connections.contexts.isPinned(inFile)).toBe(false);
    const { connections, lsp } = setup({}, first.everywhere);
    await connections.findSources();
    expect(names(connections)).toEqual(['dev', 'prod', 'dev (shop.yaml)', 'prod (shop.yaml)']);
    await connections.ensureOpen(inFile);
    expect(lsp.asked.map(({ params }) => params)).toEqual([
      { context: 'prod', kubeconfig, name: 'prod (shop.yaml)' },
    ]);
    expect([connections.isOpen(context), connections.sources()[0]?.source]).toEqual([
      false,
      inFile,
    ]);
  });

  it('is named by its folder if another file has its name, and renamed alone', async () => {
    const { connections } = setup();
    const other = resolve('old', 'shop.yaml');
    for (const path of [kubeconfig, other]) await connections.contexts.addFile(path);
    expect(connections.nameOf(inFile)).toBe('downloads: prod (shop.yaml)');
    await connections.rename(inFile);
    expect(names(connections).filter((name) => !name.includes('dev'))).toEqual([
      'prod',
      'live',
      'prod (shop.yaml)',
    ]);
  });

  it('is closed and no longer opens once it is removed', async () => {
    const { connections, methods, unwatch } = setup();
    await connections.contexts.addFile(kubeconfig);
    await connections.findSources();
    expect(unwatch).not.toHaveBeenCalled();
    await connections.open(inFile);
    await connections.removeKubeconfig(resolve('unrelated'));
    expect(methods()).not.toContain('disconnect');
    await connections.removeKubeconfig(kubeconfig);
    expect(unwatch).toHaveBeenCalledOnce();
    await expect(connections.open(inFile)).rejects.toThrow(/is not open/);
    await expect(connections.ensureOpen({ ...inFile, id: 'dev' })).rejects.toThrow(/is not open/);
    expect(() => connections.contextParams(inFile)).toThrow(/is not open/);
    expect([names(connections), methods().at(-1)]).toEqual([['dev', 'prod'], 'disconnect']);
  });

  it('says whether the file is gone, or only lacks the context', async () => {
    const { connections, lsp } = setup();
    await connections.contexts.addFile(kubeconfig);
    const lacking = connections.ensureOpen({ ...inFile, id: 'old' });
    await expect(lacking).rejects.toThrow(/shop\.yaml has no context "old"/);
    lsp.answers['etcdList/contexts'] = () => Promise.reject(refused('It does not exist.'));
    await connections.contexts.find(true);
    await expect(connections.ensureOpen(inFile)).rejects.toThrow('It does not exist.');
  });

  it('is not remembered if it has no contexts', async () => {
    const { connections, lsp } = setup();
    lsp.answers['etcdList/contexts'] = () => ({ names: [], current: '' });
    await expect(connections.contexts.addFile(kubeconfig)).rejects.toThrow(/Found no context in/);
    expect(connections.contexts.opened()).toEqual([]);
  });

  it.each([
    ['the default kubeconfig', undefined, inFile, 'Broken.'],
    ['the other file', kubeconfig, context, undefined],
  ])('has one current context if %s is broken', async (_, broken, current, problem) => {
    const { connections, lsp, tools } = setup();
    tools.path = kubeconfig;
    lsp.answers['etcdList/contexts'] = (params: { kubeconfig?: string }) =>
      params.kubeconfig === broken
        ? Promise.reject(refused('Broken.'))
        : { names: ['prod'], current: 'prod' };
    await connections.findSources();
    expect(connections.contexts.all()).toMatchObject([{ source: current, isCurrent: true }]);
    expect(connections.contexts.problem).toBe(problem);
  });

  it.each(['shop.yaml', '~/shop.yaml', '', resolve('usual')])(
    'is not read if Kubernetes Tools names a relative path or the default one: %s',
    async (path) => {
      const { connections, lsp, tools } = setup();
      tools.path = path;
      await connections.findSources();
      expect(lsp.asked.map(({ params }) => params)).toEqual([{}]);
    },
  );

  it('is neither read nor opened in an untrusted workspace', async () => {
    const { connections, methods, state, tools } = setup();
    tools.path = kubeconfig;
    state.isTrusted = false;
    await connections.findSources();
    await expect(connections.open(inFile)).rejects.toThrow(/Trust this workspace/);
    expect(methods()).toEqual([]);
  });

  it('stays with the row that a command gets', () => {
    expect(sourceIn({ source: inFile })).toEqual(inFile);
  });
});

describe('any source', () => {
  it.each([etcd, context, snapshot, DEMO.source])(
    'is reopened after a restart: $kind',
    async (source) => {
      const { connections, lsp } = setup();
      await connections.open(source, '/other');
      await connections.restore();
      expect(lsp.asked).toEqual([lsp.asked[0], lsp.asked[0]]);
    },
  );

  it('comes first in menus once it was used, and keeps its place in the view', async () => {
    const { connections, ids } = setup({ contexts: ['prod'] });
    await connections.open(context);
    expect(ids()).toEqual(['context prod', 'etcd prod']);
    expect(connections.all().map(({ source }) => source)).toMatchObject([etcd, context]);
  });

  it('is switched without a question if nothing runs', async () => {
    const { connections, prompts, state, methods } = setup({ contexts: ['prod'] });
    state.isBusy = false;
    await connections.ensureOpen(etcd);
    await connections.ensureOpen(context);
    expect([methods(), prompts.confirmSwitch.mock.calls]).toEqual([
      ['connect', 'connectContext'],
      [],
    ]);
  });

  it('is switched during a read only if the user agrees', async () => {
    const { connections, prompts, methods } = setup({ contexts: ['prod'] });
    await connections.ensureOpen(etcd);
    await connections.ensureOpen(etcd);
    expect(prompts.confirmSwitch).not.toHaveBeenCalled();
    await expect(connections.ensureOpen(context)).rejects.toMatchObject({
      failure: { code: 'cancelled' },
    });
    expect(methods()).toEqual(['connect']);
    prompts.confirmSwitch.mockReturnValue(true);
    await connections.ensureOpen(context);
    expect(methods()).toEqual(['connect', 'connectContext']);
  });

  it('stays open if the other source does not exist', async () => {
    const { connections, prompts } = setup();
    await connections.open(DEMO.source);
    await expect(connections.ensureOpen({ ...context, id: 'typo' })).rejects.toThrow(
      /no context "typo"/,
    );
    await expect(connections.ensureOpen({ ...etcd, id: 'typo' })).rejects.toThrow(
      /no connection "typo"/,
    );
    expect(prompts.confirmSwitch).not.toHaveBeenCalled();
  });
});

it('keeps a snapshot with its root until it is removed', async () => {
  const { connections, lsp, ids, methods } = setup({ connections: [] });
  await connections.open(snapshot, '/kubernetes.io');
  await connections.open(snapshot);
  expect(lsp.asked.at(-1)?.params).toEqual({
    path: snapshot.id,
    name: 'a.db',
    root: '/kubernetes.io',
  });
  expect(connections.all()).toEqual([
    { source: snapshot, name: 'a.db', detail: 'snapshot in backups' },
  ]);
  await connections.remove(snapshot);
  expect([ids(), methods().at(-1)]).toEqual([[], 'disconnect']);
});

describe('names that begin alike', () => {
  const admin = 'kubernetes-admin@kubernetes';

  it('begin with the folder of the kubeconfig, unless the user chose them', async () => {
    const paths = ['prod', 'staging', 'x', 'y'].map((folder) => resolve(folder, 'config'));
    const contextNames = Object.fromEntries(
      paths.slice(2).map((path) => [`${path}#${admin}`, 'mine']),
    );
    const { connections, lsp } = setup({ contextNames });
    lsp.answers['etcdList/contexts'] = () => ({ names: [admin], current: admin });
    for (const path of paths) await connections.contexts.addFile(path);
    const all = connections.contexts.all();
    expect(all.map(({ name }) => name)).toEqual([
      admin,
      `prod: ${admin} (config)`,
      `staging: ${admin} (config)`,
      'mine',
      'mine',
    ]);
    expect(all.map(({ source }) => source)).toEqual(
      [undefined, ...paths].map((path) => contextSource(admin, path)),
    );
  });

  it('begin with the word that differs', () => {
    const { connections } = setup({ contexts: ['acme-platform-west-1', 'acme-platform-west-2'] });
    expect(connections.contexts.all().map(({ name }) => name)).toEqual([
      'west-1: acme-platform-west-1',
      'west-2: acme-platform-west-2',
    ]);
  });

  it.each([
    [['prod/a.db', 'prod/b.db'], 'b.db'],
    [['x/prod/snap/db', 'y/test/snap/db'], 'test: db'],
    [['backup-2025-03-01.db', 'backup-2025-03-02.db'], '2025-03-02: backup-2025-03-02.db'],
    [['prod/eu/db', 'prod/us/db', 'test/eu/db', 'test/us/db'], 'test: us: db'],
    [['a/b/db', 'b/a/db'], `db (snapshot in ${join('b', 'a')})`],
  ])('differ for the backups %j, from the first connection on', async (paths, name) => {
    const { connections, lsp } = setup();
    for (const path of paths) await connections.open({ kind: 'snapshot', id: join(path) });
    expect(lsp.asked.at(-1)?.params).toMatchObject({ name });
    expect(connections.all().at(-1)?.name).toBe(name);
  });
});

it('finds the source of a run that an earlier version recorded', () => {
  const saved = { source: { kind: 'etcd', id: 'demo' }, name: 'demo', detail: '' } as const;
  expect(recordedSource({ connection: 'prod', source: context }, [])).toEqual(context);
  expect(recordedSource({ connection: 'prod' }, [])).toEqual(etcd);
  expect(recordedSource({ connection: 'demo' }, [])).toEqual(DEMO.source);
  expect(recordedSource({ connection: 'demo' }, [saved])).toEqual(saved.source);
});

it('reads the arguments that keybindings of earlier versions pass', () => {
  const given = [
    { context: 'prod' },
    { kind: 'connection', name: 'prod' },
    { source: snapshot },
    7,
    null,
  ];
  expect(given.map(sourceIn)).toEqual([context, etcd, snapshot, undefined, undefined]);
});
