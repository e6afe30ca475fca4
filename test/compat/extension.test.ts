/** The extension's contributions, and the data that released versions stored on users' machines. */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { ExtensionContext } from 'vscode';
import {
  createMessageConnection,
  StreamMessageReader,
  StreamMessageWriter,
} from 'vscode-jsonrpc/node';
import manifest from '../../package.json';
import { isConnectedContext } from '#client/common/contextKeys';
import { hashAddress } from '#client/connections/address';
import { Connections, type ConnectionsSetup } from '#client/connections/connections';
import { KubeContexts, type KubeContextsSetup } from '#client/connections/kubeContexts';
import { Secrets } from '#client/connections/secrets';
import { SnapshotFiles } from '#client/connections/snapshots';
import { ColumnChoices } from '#client/panel/columnChoices';
import { History } from '#client/panel/history';
import { readLastQuery } from '#client/panel/lastQuery';
import { formatOf, sourceFormat } from '#client/reports/storedPage';
import { SourceId } from '#protocol/connections/sources';
import { expandConnection } from '#client/settings/expand';
import { listOfEntry } from '#protocol/queries/panelList';
import { planNote } from '#protocol/wording/planSentences';
import { checkSettings } from '#protocol/settings';
import { openTerminal } from '#client/terminal/openTerminal';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { ListRow } from '#protocol/model';
import { chartContent } from '../../webview/panel/chart/chartContent';
import { allColumns } from '#protocol/rows/columns';
import { toCsv, rowsToJson, toNdjson, toReceipt } from '../../webview/panel/export/exporters';
import { reservePort } from '#test/network/ports';
import { figuresOf, figureTexts } from '../../webview/panel/run/pinnedRun';
import { restoredRun, savedRun } from '../../webview/panel/run/savedRun';
import { planOfRun } from '../../webview/panel/run/runPlan';
import { readSaved, savedState, withKeptPin } from '../../webview/panel/state/savedState';
import { initialState, reduce } from '../../webview/panel/state/state';
import type { PanelState } from '../../webview/panel/state/panelState';
import { freshRun, pastRun } from '../../webview/panel/run/run';
import { Store } from '../../webview/panel/state/store';
import { connectNextPage } from '../../webview/panel/views/rows/nextPageKey';
import { planText } from '#test/planText';
import { programs } from '#test/processes/programs';
import { waitFor } from '#test/waitFor';
import { setup as setupBridge } from '../unit/client/panel/setup';
import { FakeMemory, FakeServer } from '../unit/client/support';
import * as contract from './contract';
import laterHistory from './samples/history-1.1.0.json';
import panelStates from './samples/panelStates.json';
import savedSettings from './samples/settings.json';
import kubeconfigStorage from './samples/storage-1.2.0.json';
import passwordStorage from './samples/storage-1.3.0.json';
import threeSourcesStorage from './samples/storage-1.4.0.json';
import snapshotStorage from './samples/storage-1.5.0.json';
import costStorage from './samples/storage-1.6.0.json';
import planStorage from './samples/storage-1.7.0.json';
import storage from './samples/storage.json';
import { expectShape } from './shape';
import { tempFolder } from '#test/tempFolder';

vi.mock('vscode', () => import('#test/vscode/fake'));

const root = join(import.meta.dirname, '..', '..');
const { contributes } = manifest;

interface Property {
  readonly type?: string;
  readonly default?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly enum?: readonly string[];
  readonly properties?: Readonly<Record<string, Property>>;
  readonly items?: Property;
  readonly required?: readonly string[];
}

/** `configuration` may be one group of settings or several. */
const properties: Readonly<Record<string, Property>> = Object.fromEntries(
  [contributes.configuration].flat().flatMap((group) => Object.entries<Property>(group.properties)),
);

/** The type of each member in a schema. */
const memberTypes = (schema?: Property) =>
  Object.fromEntries(
    Object.entries(schema?.properties ?? {}).map(([name, { type }]) => [name, type]),
  );

const readJson = (path: string): unknown => JSON.parse(readFileSync(join(root, path), 'utf8'));

/** Pads each part of a version, so that versions compare as strings. */
const parts = (version: string): string =>
  (/[\d.]+/.exec(version)?.[0] ?? '').replace(/\d+/g, (part) => part.padStart(5, '0'));

describe('the package', () => {
  it('keeps its identity and its program', () => {
    const { name, publisher, bins } = contract.program;
    expect(manifest).toMatchObject({ name, publisher });
    const path: unknown = expect.stringMatching(/^(?:\.\/)?dist\/cli\/main\.js$/);
    expect(manifest.bin).toMatchObject(Object.fromEntries(bins.map((bin) => [bin, path])));
    expect(readFileSync(programs.cli, 'utf8')).toMatch(/^#!/);
    expect(existsSync(join(root, manifest.main))).toBe(true);
  });

  it('runs on the oldest Node.js and VS Code that the release ran on', () => {
    expect(parts(manifest.engines.node) <= parts(contract.program.oldestNode)).toBe(true);
    expect(parts(manifest.engines.vscode) <= parts(contract.program.oldestVSCode)).toBe(true);
  });
});

describe('commands, keys and files', () => {
  it('keeps the ids of all commands', () => {
    const ids = contributes.commands.map(({ command }) => command);
    expect(ids).toEqual(expect.arrayContaining(contract.vscodeCommands));
  });

  it('keeps the ids of the views and the walkthroughs', () => {
    const ids = (all: readonly { id: string }[]) => all.map(({ id }) => id);
    const { viewsContainers, views, walkthroughs } = contributes;
    expect(ids(Object.values(viewsContainers).flat())).toEqual(
      expect.arrayContaining(contract.viewContainers),
    );
    expect(ids(Object.values(views).flat())).toEqual(expect.arrayContaining(contract.views));
    expect(ids(walkthroughs)).toEqual(expect.arrayContaining(contract.walkthroughs));
    const steps = walkthroughs.flatMap((one) => ids(one.steps));
    expect(steps).toEqual(expect.arrayContaining(contract.walkthroughSteps));
  });

  it('keeps the MCP provider, and restores the panel and the pages of reports', () => {
    const providers = contributes.mcpServerDefinitionProviders.map(({ id }) => id);
    expect(providers).toContain(contract.mcpProvider);
    const events = contract.viewTypes.map((type) => `onWebviewPanel:${type}`);
    expect(manifest.activationEvents).toEqual(expect.arrayContaining(events));
  });

  it('keeps the key that runs a query, and the context key', () => {
    expect(contributes.keybindings).toContainEqual(expect.objectContaining(contract.keybinding));
    expect(isConnectedContext).toBe(contract.contextKey);
  });

  it('keeps the language of query files and its snippets', () => {
    const { id, extension } = contract.language;
    const language = contributes.languages.find((one) => one.id === id);
    expect(language?.extensions).toContain(extension);
    const snippets = contributes.snippets
      .filter((one) => one.language === id)
      .flatMap(({ path }) => Object.values(readJson(path) as Record<string, { prefix: string }>));
    expect(snippets.map(({ prefix }) => prefix)).toEqual(expect.arrayContaining(contract.snippets));
  });

  it('keeps the language of the results of Run all', () => {
    expect(contributes.languages.map(({ id }) => id)).toContain(contract.resultsLanguage);
  });

  it('keeps a schema for both names of the project file', () => {
    const names = contributes.yamlValidation.flatMap(({ fileMatch }) => fileMatch);
    expect(names).toEqual(expect.arrayContaining(contract.projectFiles));
  });

  it('keeps the schema of YAML queries', () => {
    const [schema] = contributes.yamlValidation;
    expect(schema?.fileMatch).toEqual(expect.arrayContaining(contract.yamlFiles));
    expect(memberTypes(readJson(schema?.url ?? '') as Property)).toMatchObject(contract.yamlQuery);
  });
});

describe('settings', () => {
  it.each(Object.entries(contract.settings))('%s keeps its default and its values', (id, was) => {
    const { type, default: value, minimum, maximum, enum: choices } = properties[id] ?? {};
    // More languages may get a hover.
    if (id === 'etcdList.hoverLanguages') {
      expect(value).toEqual(expect.arrayContaining([was.default].flat()));
    } else if ('default' in was) expect(value).toEqual(was.default);
    else expect(value).toBe(choices?.at(-1));
    expectShape(value, type === 'integer' ? 'number' : String(type));
    expect(minimum ?? -Infinity).toBeLessThanOrEqual(was.from ?? Infinity);
    expect(maximum ?? Infinity).toBeGreaterThanOrEqual(was.to ?? -Infinity);
    expect(choices ?? []).toEqual(expect.arrayContaining([...(was.choices ?? [])]));
  });

  it('keep the kinds of findings, their severities and the feature gates', () => {
    const kinds = properties['etcdList.diagnostics.severity']?.properties ?? {};
    for (const [code, severity] of Object.entries(contract.findings)) {
      expect(kinds[code]?.default, code).toBe(severity);
      expect(kinds[code]?.enum).toEqual(expect.arrayContaining(contract.severities));
    }
    const gates = properties['etcdList.featureGates']?.properties ?? {};
    expect(Object.keys(gates)).toEqual(expect.arrayContaining(contract.featureGates));
  });

  it('keep the members of a connection, and contexts as names', () => {
    const connection = properties['etcdList.connections']?.items;
    const { required, members, tls } = contract.connection;
    expect(required).toEqual(expect.arrayContaining([...(connection?.required ?? [])]));
    expect(memberTypes(connection)).toMatchObject(members);
    expect(memberTypes(connection?.properties?.['tls'])).toMatchObject(tls);
    expect(properties['etcdList.contexts']?.items?.type).toBe('string');
    expect(properties['etcdList.contextNames']).toMatchObject({
      additionalProperties: { type: 'string' },
    });
  });

  it('accept the values that a released version saved', () => {
    const saved: Readonly<Record<string, unknown>> = savedSettings;
    expect(Object.keys(saved)).toEqual(Object.keys(contract.settings));
    const { settings, problems } = checkSettings((name) => saved[`etcdList.${name}`]);
    expect(problems).toEqual([]);
    for (const [name, value] of Object.entries(settings)) {
      const id = `etcdList.${name}`;
      // A setting that the release did not have takes its default.
      expect(value, name).toEqual(id in saved ? saved[id] : properties[id]?.default);
    }
  });

  it('expand variables and workspace-relative paths in a connection', () => {
    const [, staging] = savedSettings['etcdList.connections'];
    const around = { env: { STAGING_ETCD: '10.0.0.9:2379' }, folder: '/repo' };
    expect(expandConnection(staging!, around)).toMatchObject({
      endpoints: ['10.0.0.9:2379'],
      tls: { ca: '/repo/pki/ca.crt' },
    });
  });
});

function remembered(values: object): FakeMemory {
  const memory = new FakeMemory();
  for (const [key, value] of Object.entries(values)) memory.values.set(key, value);
  return memory;
}

const history = new History(remembered(storage.workspaceState));

describe('data stored by a released version', () => {
  it('reads the history of a workspace', () => {
    expect(history.entries()).toEqual(storage.workspaceState['etcdList.history']);
  });

  // The sample is from VS Code's storage, after that release listed on a context and from a stream.
  it("reads the history of 1.1.0, with etcd's inferred pages", () => {
    const memory = remembered({ 'etcdList.history': laterHistory });
    expect(new History(memory).entries()).toEqual(laterHistory);
  });

  function connectionsWith(state: object): Connections {
    const { settings } = checkSettings((name) =>
      name === 'connections' ? savedSettings['etcdList.connections'] : undefined,
    );
    const parts = {
      memory: remembered(state),
      settings: { read: () => settings },
      expand: (connection: unknown) => connection,
    };
    return new Connections(parts as unknown as ConnectionsSetup);
  }

  const sourceNames = (state: object): string[] =>
    connectionsWith(state)
      .sources()
      .map(({ name }) => name);

  it('reads the last used connection', () => {
    const names = ['staging', 'local', 'prod', 'vault', 'monday.db'];
    expect(sourceNames(storage.workspaceState)).toEqual(names);
  });

  it('prefers the last used source to it', () => {
    const last = { 'etcdList.lastSource': { kind: 'snapshot', id: '/backups/monday.db' } };
    expect(sourceNames({ ...storage.workspaceState, ...last })[0]).toBe('monday.db');
  });

  it('reads the options of an opened snapshot', () => {
    const [snapshot] = storage.workspaceState['etcdList.snapshots'];
    expect(new SnapshotFiles(remembered(storage.workspaceState)).params(snapshot!.path)).toEqual(
      snapshot,
    );
  });

  it('reads that the damage of a snapshot is to be skipped', () => {
    const snapshot = { path: '/backups/torn.db', skipsDamage: true };
    const files = new SnapshotFiles(remembered({ 'etcdList.snapshots': [snapshot] }));
    expect(files.params(snapshot.path)).toEqual(snapshot);
  });

  it('reads the names of renames, with and without their time', () => {
    const renames = [
      ['stage', 'staging'],
      ['dev', 'dev (removed)', 2000],
    ];
    const names = connectionsWith({ 'etcdList.formerNames': renames }).formerNames();
    expect(names).toEqual(['stage', 'staging', 'dev', 'dev (removed)']);
  });

  it('computes the address that pages and past runs store', () => {
    expect(hashAddress({ name: 'staging', endpoints: ['10.0.0.2:2379', '10.0.0.1:2379'] })).toBe(
      '4ee170c79723264ae6ed335b0a15892e0c2543a663749788c94066dfb97e4df2',
    );
  });

  it('reads that a run failed on a replaced snapshot', () => {
    const failure = { code: 'badRequest', sentence: '', replacedSnapshot: '/backups/monday.db' };
    const entry = { ...storage.workspaceState['etcdList.history'][0], failure };
    const [loaded] = new History(remembered({ 'etcdList.history': [entry] })).entries();
    expect(pastRun(loaded!).failure).toEqual(failure);
  });

  const prod = connectionsWith({})
    .all()
    .find(({ name }) => name === 'prod')?.source;

  it.each([
    ['"prod"', prod],
    ['{"kind":"etcd","id":"prod"}', prod],
    ['{"kind":"etcd","id":"prod","namedAt":2000}', prod],
    ['{"kind":"etcd","id":"prod","address":"a1"}', { ...prod, address: 'a1' }],
    [
      '{"kind":"etcd","id":"staging","namedAt":0}',
      { kind: 'etcd', id: 'staging', address: 'unknown' },
    ],
    ['{"kind":"etcd","id":"lab","namedAt":0}', { kind: 'etcd', id: 'lab' }],
    ['{"kind":"context","id":"stage"}', { kind: 'context', id: 'stage' }],
  ])('reads %s as the source of a report page', (stored, source) => {
    const connections = connectionsWith({ 'etcdList.formerNames': [['stage', 'staging', 2000]] });
    const format = sourceFormat(formatOf(SourceId), connections);
    expect(prod?.address).toHaveLength(64);
    expect(format.read(JSON.parse(stored), false)).toEqual(source);
  });

  it("reads a run's notes, pages and address, and what its failure offers", () => {
    const entry = {
      ...laterHistory[0],
      source: { kind: 'etcd', id: 'prod', address: 'a1' },
      listId: 'list-1',
      resource: 'pods',
      pagesRead: 2,
      notes: ['A note.'],
      revisionsNote: 'Of two revisions.',
      snapshots: [{ at: 5, revision: '9', before: '7' }],
      failure: {
        code: 'badRequest',
        sentence: '',
        hasUntriedKinds: true,
        needsEncryptionConfig: true,
      },
    };
    expect(new History(remembered({ 'etcdList.history': [entry] })).entries()).toEqual([entry]);
  });

  it('reads the objects that filled the watch cache before a run', () => {
    const [entry] = storage.workspaceState['etcdList.history'];
    const filled = { ...entry, total: { ...entry!.total, cacheFill: 400 } };
    expect(new History(remembered({ 'etcdList.history': [filled] })).entries()).toEqual([filled]);
  });

  it('reads the pin that a closed panel left', async () => {
    const { ask, common } = await setupBridge(new FakeServer({}));
    const pin = { run: panelStates['1.9.0'].pinned, isAutomatic: true };
    await common.memory.update('etcdList.pin', pin);
    const state = withKeptPin(initialState(), (await ask('ready', null)).keptPin);
    expect(state.isPinAutomatic).toBe(true);
    expect(figureTexts(state.pinned!)).toEqual(['4 requests', '16 keys', '2.6 kB']);
  });

  it("reads the filter and the sort order of a run's rows", () => {
    const view = { filter: 'web', sort: { column: 'STATUS', cell: 1, descending: true } };
    const memory = remembered({ 'etcdList.history': [{ ...laterHistory[0], view }] });
    expect(new History(memory).entries()).toMatchObject([{ view }]);
  });

  it("reads the panel's last query", () => {
    const query = readLastQuery(remembered(storage.workspaceState));
    expect(query).toEqual(storage.workspaceState['etcdList.query']);
  });

  it('reads the contexts that were found in the kubeconfig', async () => {
    const { stamp, names } = storage.globalState['etcdList.foundContexts'];
    const parts = {
      everywhere: remembered(storage.globalState),
      settings: { read: () => checkSettings(() => undefined).settings, toolsKubeconfig: vi.fn() },
      isTrusted: () => true,
      kubeconfig: { stamp: () => Promise.resolve(stamp), watch: () => undefined },
    };
    const contexts = new KubeContexts(parts as unknown as KubeContextsSetup, () => undefined);
    await contexts.find();
    const sources = contexts.all().map(({ source }) => source);
    expect(sources).toEqual(names.map((id) => ({ kind: 'context', id })));
  });

  it('reads the kubeconfigs that were opened', () => {
    const parts = { everywhere: remembered(storage.globalState) };
    const contexts = new KubeContexts(parts as unknown as KubeContextsSetup, () => undefined);
    expect(contexts.opened()).toEqual(storage.globalState['etcdList.kubeconfigs']);
  });

  it('reads the columns chosen for each resource', () => {
    const choices = new ColumnChoices(remembered(storage.globalState));
    expect(choices.all()).toEqual(storage.globalState['etcdList.columns']);
  });

  it.each([{}, { isNamespaceAutomatic: true }, { labels: ['app'] }])(
    'reads a choice of columns with %j',
    (added) => {
      const choices = { pods: { shown: ['name'], widths: [], ...added } };
      expect(new ColumnChoices(remembered({ 'etcdList.columns': choices })).all()).toEqual(choices);
    },
  );

  it('reads a choice of label columns that leaves the other columns automatic', () => {
    const choices = { pods: { labels: ['app', 'example.com/tier'], widths: [] } };
    expect(new ColumnChoices(remembered({ 'etcdList.columns': choices })).all()).toEqual(choices);
  });

  it('reads passwords and passphrases, and can forget them all', async () => {
    const stored = new Map(Object.entries(storage.secretStorage));
    const store = {
      get: (key: string) => Promise.resolve(stored.get(key)),
      store: () => Promise.resolve(),
      delete: (key: string) => Promise.resolve(void stored.delete(key)),
    };
    const secrets = new Secrets(store, remembered(storage.globalState));
    const prod = savedSettings['etcdList.connections'][2]!;
    expect(await secrets.get(prod, 'password')).toBe('correct horse');
    expect(await secrets.get(prod, 'passphrase')).toBe('battery staple');
    expect(await secrets.forgetAll()).toBe(2);
    expect(stored.size).toBe(0);
  });
});

/** Lists the connections of a new window that has this storage, and these etcds in its settings. */
async function restoreSources(
  {
    globalState,
    workspaceState,
  }:
    | typeof kubeconfigStorage
    | typeof passwordStorage
    | typeof threeSourcesStorage
    | typeof snapshotStorage
    | typeof costStorage
    | typeof planStorage,
  etcds: readonly object[] = [],
) {
  const { stamp } = globalState['etcdList.foundContexts'];
  const { settings } = checkSettings((name) => (name === 'connections' ? etcds : undefined));
  const parts = {
    memory: remembered(workspaceState),
    everywhere: remembered(globalState),
    settings: { read: () => settings, toolsKubeconfig: vi.fn() },
    isTrusted: () => true,
    kubeconfig: { stamp: () => Promise.resolve(stamp), watch: () => undefined },
  };
  const connections = new Connections(parts as unknown as ConnectionsSetup);
  await connections.contexts.find();
  return connections.sources();
}

// The sample is from VS Code's storage, with its folders replaced.
describe('data that 1.2.0 stored after a list on an opened kubeconfig', () => {
  const { globalState, workspaceState } = kubeconfigStorage;

  it('has the history and the last query', () => {
    const memory = remembered(workspaceState);
    expect(new History(memory).entries()).toEqual(workspaceState['etcdList.history']);
    expect(readLastQuery(memory)).toEqual(workspaceState['etcdList.query']);
  });

  it('has the contexts of both kubeconfigs, the current one and the last used one', async () => {
    const { current } = globalState['etcdList.foundContexts'];
    expect(await restoreSources(kubeconfigStorage)).toMatchObject([
      { source: workspaceState['etcdList.lastSource'] },
      { source: { kind: 'context', id: current }, isCurrent: true },
    ]);
  });
});

// The samples are from VS Code's storage, with their folders replaced.
describe.each([
  ['1.3.0', passwordStorage, '127.0.0.1:46305', 'shop', []],
  [
    '1.4.0',
    threeSourcesStorage,
    '127.0.0.1:43903',
    'shop',
    [{ kind: 'context', id: 'depot', kubeconfig: '/clusters/depot.yaml' }],
  ],
  [
    '1.5.0',
    snapshotStorage,
    '127.0.0.1:45435',
    'staging',
    [{ kind: 'snapshot', id: '/backups/backup.db' }],
  ],
  ['1.6.0', costStorage, '127.0.0.1:42815', 'staging', []],
  ['1.7.0', planStorage, '127.0.0.1:38083', 'shop', []],
])(
  'data that %s stored after lists on an etcd with a password and on other sources',
  (_, stored, endpoint, context, opened) => {
    const { globalState, workspaceState } = stored;
    const etcd = { name: 'guarded', endpoints: [endpoint], user: 'reader' };

    it('has the history, the last query and the columns', () => {
      const memory = remembered(workspaceState);

      // A loaded run also gets a plan.
      expect(new History(memory).entries()).toMatchObject(workspaceState['etcdList.history']);
      expect(readLastQuery(memory)).toEqual(workspaceState['etcdList.query']);
      const columns = 'etcdList.columns' in globalState ? globalState['etcdList.columns'] : {};
      expect(new ColumnChoices(remembered(globalState)).all()).toEqual(columns);
    });

    it('has all connections, with the last used one first', async () => {
      expect(await restoreSources(stored, [etcd])).toMatchObject([
        { source: { kind: 'context', id: context } },
        { source: { kind: 'etcd', id: 'guarded' } },
        ...opened.map((source) => ({ source })),
      ]);
    });

    it('has the password under the same key', async () => {
      const [savedKey] = globalState['etcdList.secrets'];
      const get = (key: string) => Promise.resolve(key === savedKey ? 'correct horse' : undefined);
      const secrets = new Secrets(
        { get, store: vi.fn(), delete: vi.fn() },
        remembered(globalState),
      );
      expect(await secrets.get(etcd, 'password')).toBe('correct horse');
    });
  },
);

// 1.6.0 listed 60 Pods and 60 Events of Kubernetes 1.34, of which every sixth matches. It had
// `plane` as a connection to that cluster's etcd.
describe('the history of 1.6.0', () => {
  const entries = new History(remembered(costStorage.workspaceState)).entries();

  it.each([
    ['staging', 'pods', '5', '0 keys · assuming default settings → 5 Pods · 7.2 kB · 47 ms'],
    ['staging', 'pods', '', '0 keys · assuming default settings → 10 Pods · 14.1 kB · 39 ms'],
    ['staging', 'events', '2', '14 keys · 3 requests · inferred → 2 Events · 1.4 kB · 35 ms'],
    // After Next page.
    [
      'staging',
      'events',
      '3',
      '42 keys · 6 requests · inferred → 6 Events · 2 pages · 4.1 kB · 85 ms',
    ],
    // After Fetch all pages, without and with a selector.
    [
      'staging',
      'events',
      '25',
      '60 keys · 3 requests · inferred → 60 Events · 3 pages · 38.2 kB · 107 ms',
    ],
    [
      'staging',
      'events',
      '4',
      '60 to 180 keys · estimated → 10 Events · 3 pages · 6.7 kB · 105 ms',
    ],
    // 1.6.0 only guessed that the watch cache served the later pages.
    ['staging', 'pods', '4', 'keys unknown → 10 Pods · 3 pages · 14.4 kB · 74 ms'],
    ['staging', 'pods', '3', 'keys unknown → 6 Pods · 2 pages · 8.7 kB · 106 ms'],
    ['plane', 'pods', '5', '35 keys · 3 requests · 31.3 kB · measured → 5 Pods · 63 ms'],
    ['plane', 'events', '5', '35 keys · 3 requests · 13.0 kB · measured → 5 Events · 66 ms'],
    ['plane', 'pods', '4', '56 keys · 6 requests · 50.1 kB · measured → 8 Pods · 110 ms'],
    ['guarded', 'pods', '2', '254 keys · 7 requests · 63.5 kB · measured → 2 Pods · 407 ms'],
  ])('has the cost of the run on %s of %s with the limit "%s"', (name, resource, limit, plan) => {
    const entry = entries.find(
      ({ connection, query }) =>
        connection === name && query.resource === resource && query.limit === limit,
    );
    expect(planText(pastRun(entry!))).toBe(plan);
  });
});

// 1.7.0 listed 60 Pods and 30 Events of Kubernetes 1.34, and 300 Pods of an etcd.
describe('the history of 1.7.0', () => {
  const entries = new History(remembered(planStorage.workspaceState)).entries();
  const withLimit = (limit: string) => entries.find(({ query }) => query.limit === limit)!;

  it.each([
    ['5', 1, '0 keys · assuming default settings → 5 Pods · 7.2 kB · 36 ms'],
    ['3', 2, '0 keys · assuming default settings → 6 Pods · 2 pages · 8.8 kB · 27 ms'],
    ['12', 'all', '30 keys · 3 requests · inferred → 30 Events · 3 pages · 17.4 kB · 54 ms'],
    ['2', 1, '254 keys · 7 requests · 63.5 kB · measured → 2 Pods · 144 ms'],
    ['20', 2, '40 keys · 2 streams · 10.0 kB · measured → 40 Pods · 2 pages · 120 ms'],
  ])('has the cost of the run with the limit %s, and its pages: %s', (limit, extent, plan) => {
    const entry = withLimit(limit);
    expect([listOfEntry(entry).extent, planText(pastRun(entry))]).toEqual([extent, plan]);
  });

  it('still says that etcd may have served the later pages, also after a reload', () => {
    const run = pastRun(withLimit('3'));
    const reloaded = restoredRun(savedRun(run)!);
    for (const each of [run, reloaded]) {
      expect(planNote(planOfRun(each))?.text).toContain('Later pages come from etcd if');
    }
  });
});

describe("the state of the panel's tab", () => {
  const open = (state: unknown) =>
    initialState(readSaved({ getState: () => state, setState: vi.fn(), postMessage: vi.fn() }));

  it.each(Object.entries(panelStates))('of %s restores the query, tab and token', (_, state) => {
    const { query, tab, tokenText: text, details: detailsOpen } = state;
    expect(open(state)).toMatchObject({ query, tab, token: { text }, detailsOpen });
  });

  it('of 0.3.0 has no run and no pin', () => {
    expect(open(panelStates['0.3.0'])).toMatchObject({ run: null, pinned: null });
  });

  it('of 0.4.0 restores the figures, the chart and the pin', () => {
    const { run, pinned } = open(panelStates['0.4.0']);
    expect(run?.at).toBe(panelStates['0.4.0'].run.entry.at);
    expect(planText(run!)).toBe('30 keys · 1 stream · 60.0 kB · measured → 30 Pods · 12 ms');
    expect(chartContent(run!)?.drawing.pages.map(({ keys }) => keys)).toEqual([10, 20]);
    expect(figureTexts(pinned!)).toEqual(['2 API requests', '60 scanned', '40.0 kB']);
    expect(pinned?.keys).toBe(0);
  });

  it('of 0.5.0 restores the number of skipped objects', () => {
    const { run, ...state } = panelStates['0.4.0'];
    const saved = { ...state, run: { ...run, entry: { ...run.entry, skipped: 3 } } };
    expect(open(saved).run?.skipped).toBe(3);
  });

  it('of 0.8.0 restores the program that sent the list', () => {
    const { run, ...state } = panelStates['0.4.0'];
    const saved = { ...state, run: { ...run, entry: { ...run.entry, sentBy: 'k9s' } } };
    expect(open(saved).run?.sentBy).toBe('k9s');
  });

  // The sample is from VS Code's storage, after two runs of that release on the demo.
  it('of 0.9.0 restores the last and the pinned run, which have no counted keys', () => {
    const { run, pinned } = open(panelStates['0.9.0']);
    expect(planText(run!)).toBe('1,270 keys · 7 requests · 3.5 MB · measured → 10 Pods · 317 ms');
    const pageSizes = chartContent(run!)?.drawing.pages.map(({ keys }) => keys);
    expect(pageSizes).toEqual([10, 20, 40, 80, 160, 320, 640]);
    expect(figureTexts(pinned!)).toEqual(['7 requests', '635 keys', '1.7 MB']);
  });

  // Both samples are from VS Code's storage, after that release listed 200 Pods of Kubernetes 1.34.
  it('of 1.0.0 restores the last and the pinned run on an etcd', () => {
    const state = panelStates['1.0.0 on an etcd'];
    const { run, pinned } = open(state);
    expect(run).toMatchObject({ requests: state.run.entry.requests, total: state.run.entry.total });
    expect(planText(run!)).toBe('75 keys · 4 requests · 67.5 kB · measured → 5 Pods · 114 ms');
    expect(chartContent(run!, pinned)?.drawing).toMatchObject({
      pages: [5, 10, 20, 40].map((keys) => ({ keys })),
      pinned: [2, 4, 8, 16].map((keys) => ({ keys })),
    });
    expect(figureTexts(pinned!)).toEqual(['4 requests', '30 keys', '27.1 kB']);
  });

  it("of 1.0.0 restores the last and the pinned run on a context, with the server's counters", () => {
    const state = panelStates['1.0.0 on a context'];
    const { run, pinned } = open(state);
    const { pages, total } = state.run.entry;
    expect(run).toMatchObject({ pages, total: { counts: total.counts } });
    expect(planText(run!)).toBe(
      '150 keys · 8 requests · measured → 10 Pods · 2 pages · 14.4 kB · 284 ms',
    );
    expect(figureTexts(figuresOf(run!))).toEqual(['8 etcd requests', '150 keys', '14.4 kB']);
    expect(figureTexts(pinned!)).toEqual(['4 etcd requests', '30 keys', '3.0 kB']);
  });

  it("of 1.1.0 restores etcd's inferred pages of a run on a context", () => {
    const entry = { ...laterHistory[0], follow: false, isContinued: false };
    const { run } = open({ ...panelStates['1.0.0 on a context'], run: { entry } });
    expect(planText(run!)).toBe('keys unknown → 5 Pods · 7.2 kB · 156 ms');
    expect(chartContent(run!)?.drawing.pages.map(({ keys }) => keys)).toEqual([5, 10, 20, 15]);
  });

  // The sample is from VS Code's storage, after lists on the default and on an opened kubeconfig.
  it("of 1.2.0 restores each run's kubeconfig and pages, but has no count of scanned objects", () => {
    const state = panelStates['1.2.0 on a context'];
    const { run, pinned } = open(state);
    expect(run?.source).toEqual(state.run.entry.source);
    expect(pinned?.run.source).toEqual(state.pinned.entry.source);
    expect(chartContent(run!, pinned)?.drawing).toMatchObject({
      pages: [3, 6, 12, 24].map((keys) => ({ keys })),
      pinned: [5, 10, 20, 25].map((keys) => ({ keys })),
    });
    expect(figureTexts(pinned!)).toEqual(['1 API request', 'keys unknown', '13.1 kB']);
  });

  // The sample is from the same window as storage-1.3.0.json.
  it("of 1.3.0 restores a context's scanned objects, and a pinned run on an etcd", () => {
    const { run, pinned } = open(panelStates['1.3.0']);
    expect(planText(run!)).toBe('0 keys · assuming default settings → 5 Pods · 7.2 kB · 90 ms');
    expect(figuresOf(run!).scanned).toBe(60);
    expect(figureTexts(pinned!)).toEqual(['7 requests', '254 keys', '63.5 kB']);
    expect(chartContent(run!, pinned)?.drawing).toMatchObject({
      pages: [5, 10, 20, 25].map((keys) => ({ keys })),
      pinned: [2, 4, 8, 16, 32, 64, 128].map((keys) => ({ keys })),
    });
  });

  it("of 1.3.0 restores a pin as the user's own", () => {
    expect(open(panelStates['1.3.0']).isPinAutomatic).toBe(false);
  });

  // The sample is from the same window as storage-1.4.0.json.
  it("of 1.4.0 restores a run on a context, and the user's pin of a run on an etcd", () => {
    const { run, pinned, isPinAutomatic } = open(panelStates['1.4.0']);
    expect(figuresOf(run!).scanned).toBe(60);
    expect(figureTexts(pinned!)).toEqual(['7 requests', '254 keys', '63.5 kB']);
    expect(chartContent(run!, pinned)?.drawing).toMatchObject({
      pages: [5, 10, 20, 25].map((keys) => ({ keys })),
      pinned: [2, 4, 8, 16, 32, 64, 128].map((keys) => ({ keys })),
    });
    expect(isPinAutomatic).toBe(false);
  });

  // The sample is from the same window as storage-1.5.0.json.
  it('of 1.5.0 restores a run on a context whose last page is short, and a pinned run', () => {
    const { run, pinned } = open(panelStates['1.5.0']);
    expect(figuresOf(run!).scanned).toBe(147);
    expect(figureTexts(pinned!)).toEqual(['7 requests', '254 keys', '63.5 kB']);
    expect(chartContent(run!, pinned)?.drawing).toMatchObject({
      pages: [5, 10, 20, 40, 72].map((keys) => ({ keys })),
    });
  });

  // The sample is from the same window as storage-1.6.0.json.
  describe('of 1.6.0', () => {
    const updated = open(panelStates['1.6.0']);

    it.each([
      ['the update', updated],
      ['one more reload', open(JSON.parse(JSON.stringify(savedState(updated))))],
    ])('has a run on a context and a pinned run on an etcd after %s', (_, { run, pinned }) => {
      expect(planText(run!)).toBe('0 keys · assuming default settings → 5 Pods · 7.2 kB · 47 ms');
      expect(planOfRun(run!).yours).toMatchObject({
        version: '1.34',
        lane: { work: { scanned: 60 } },
      });
      expect(figureTexts(pinned!)).toEqual(['3 requests', '35 keys', '31.3 kB']);

      const pages = [5, 10, 20].map((keys) => ({ keys }));
      expect(chartContent(run!, pinned)?.drawing).toMatchObject({ pages, pinned: pages });
    });

    it.each([
      ['staging', updated.run],
      ['production', null],
    ])('keeps the run only for its own context, and always the pin: %s', (id, run) => {
      const source = { kind: 'context', id };
      const status = {
        state: 'connected',
        connectionNumber: 1,
        name: id,
        source,
      } as ConnectionStatus;
      const connected = reduce(updated, { type: 'status', status });
      expect(connected.run).toBe(run);
      expect(connected.pinned).toBe(updated.pinned);
    });
  });

  // The sample is from the same window as storage-1.7.0.json.
  it('of 1.7.0 restores a run on a context and a pinned run on an etcd, also after one more reload', () => {
    const updated = open(panelStates['1.7.0']);
    const reloaded = open(JSON.parse(JSON.stringify(savedState(updated))));
    for (const { run, pinned } of [updated, reloaded]) {
      expect(planText(run!)).toBe('0 keys · assuming default settings → 5 Pods · 7.2 kB · 36 ms');
      expect(figuresOf(run!).scanned).toBe(60);
      expect(figureTexts(pinned!)).toEqual(['7 requests', '254 keys', '63.5 kB']);
      expect(chartContent(run!, pinned)?.drawing).toMatchObject({
        pages: [5, 10, 20, 25].map((keys) => ({ keys })),
        pinned: [2, 4, 8, 16, 32, 64, 128].map((keys) => ({ keys })),
      });
    }
  });

  it('restores how many requests of a continued list gave no page', () => {
    const { run, ...state } = panelStates['1.8.0'];
    const total = { ...run.entry.total, requests: 3, failedRequests: 1 };
    const saved = { ...state, run: { entry: { ...run.entry, total } } };
    expect(open(saved).run?.total).toEqual(total);
  });

  it('of 1.9.0 restores what a list of every kind has covered', () => {
    const { run, ...state } = panelStates['1.2.0 on a context'];
    const gaps = [
      { why: 'failed', message: 'not kept', kinds: ['pods'], groups: ['a.example.com'] },
    ];
    const kinds = { searched: 8, gaps, computed: [], clusterScoped: 3, secretsAsMetadata: true };
    const total = { ...run.entry.total, kinds };
    const pages = run.entry.pages.map((page) => ({ ...page, kinds: { done: 1, total: 9 } }));
    const saved = { ...state, run: { entry: { ...run.entry, total, pages } } };
    expect(savedState(open(saved)).run?.entry).toMatchObject({ total, pages });
  });

  it('of 1.9.0 restores the last and the pinned run, although it has the time of a rename', () => {
    const { namedAt: _namedAt, ...before } = panelStates['1.9.0'];
    expect(savedState(open(panelStates['1.9.0']))).toEqual(before);
  });

  it.each([true, false])('of 1.4.0 restores whether Compare made the pin: %s', (isPinAutomatic) => {
    expect(open({ ...panelStates['1.3.0'], isPinAutomatic })).toMatchObject({ isPinAutomatic });
  });

  it('of 1.0.0 restores the new figures of a request and of the total', () => {
    const { run, ...state } = panelStates['0.9.0'];
    const added = { counted: 2000, unused: 3, firstByteMs: 2, decodeMs: 1 };
    const requests = run.entry.requests.map((request) => ({ ...request, ...added }));
    const total = { ...run.entry.total, counted: 14_000, mayHaveSkipped: true };
    const saved = { ...state, run: { entry: { ...run.entry, requests, total } } };
    expect(open(saved).run).toMatchObject({ requests, total });
  });
});

it('the panel keeps the key that fetches the next page', () => {
  const page = new EventTarget();
  vi.stubGlobal('document', page);
  onTestFinished(() => void vi.unstubAllGlobals());
  const state = initialState();
  const { total } = history.entries().at(-1)!;
  const run = {
    ...freshRun('first', state.query, false, '', 1),
    phase: 'done',
    total: { ...total, continue: 'next' },
  };
  const status = { state: 'connected', connectionNumber: 1 };
  const store = new Store({ ...state, status, run } as PanelState);
  const nextPage = vi.fn();
  connectNextPage({ store, lists: { nextPage } }, new AbortController().signal);
  page.dispatchEvent(Object.assign(new Event('keydown'), contract.nextPageKey));
  expect(nextPage).toHaveBeenCalledOnce();
});

describe('exported files', () => {
  const { json, csv } = contract.exported;
  const row: ListRow = {
    key: json.keyHex,
    namespace: json.namespace,
    name: json.name,
    labels: Object.entries(json.labels),
    created: json.created,
    version: json.resourceVersion,
    size: json.size,
  };

  it('have one line per row in CSV', () => {
    expect(toCsv([row]).split('\r\n')).toEqual([...csv, '']);
  });

  it('have one object per row in JSON and JSON lines', () => {
    expect(JSON.parse(rowsToJson([row]))).toMatchObject([json]);
    expect(JSON.parse(toNdjson([row]))).toMatchObject(json);
  });

  it('have the shown columns after the fixed ones', () => {
    const columns = allColumns({ resource: 'pods', headers: ['STATUS'] }, true);
    const rows = [{ ...row, cells: ['Running'] }];
    expect(toCsv(rows, columns)).toBe(`${csv[0]!},STATUS\r\n${csv[1]!},Running\r\n`);
    expect(JSON.parse(rowsToJson(rows, true, columns))).toMatchObject([
      { ...json, STATUS: 'Running' },
    ]);
  });

  it('have the receipt as the command line prints it', () => {
    const { requests, total } = history.entries().at(-1)!;
    const lines = toReceipt(requests, total).trimEnd().split('\n');
    const [request, last] = [lines[0], lines.at(-1)].map(
      (line) => JSON.parse(line ?? '') as object,
    );
    expectShape(request, { type: 'string', ...contract.receipt.request });
    expectShape(last, { type: 'string', ...contract.receipt.total });
  });
});

describe('external programs', () => {
  it.skipIf(process.platform === 'win32')('find etcd-list in the global storage', async () => {
    const fsPath = tempFolder();
    const context = {
      globalStorageUri: { fsPath },
      asAbsolutePath: (path: string) => join(root, path),
    };
    await openTerminal(
      context as unknown as ExtensionContext,
      {
        isStarted: false,
        request: () => Promise.reject(new Error('no server runs')),
      },
      { state: 'disconnected' },
    );
    const program = join(fsPath, 'bin', 'etcd-list');
    expect(execFileSync(program, ['--version'], { encoding: 'utf8' })).toBe(
      `${manifest.version}\n`,
    );
  });

  it('read the metrics on their port', async () => {
    const metricsPort = await reservePort();
    const server = spawn(process.execPath, [programs.languageServer, '--stdio']);
    onTestFinished(() => void server.kill());
    const rpc = createMessageConnection(
      new StreamMessageReader(server.stdout),
      new StreamMessageWriter(server.stdin),
    );
    rpc.listen();
    const initializationOptions = { trusted: true, 'metrics.port': metricsPort };
    const client = { processId: null, rootUri: null, capabilities: {} };
    await rpc.sendRequest('initialize', { ...client, initializationOptions });
    await rpc.sendNotification('initialized', {});
    const reply = await waitFor(() => fetch(`http://127.0.0.1:${metricsPort}/metrics`));
    expect(reply.status).toBe(200);
    const text = await reply.text();
    for (const name of contract.counters) expect(text).toContain(`# TYPE ${name} counter`);
  });
});
