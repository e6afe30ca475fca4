/**
 * What the last releases stored opens whole after the update. Their own extension, panel and language
 * server wrote the samples, outside VS Code, from lists on the demo's etcd and on a fake API server.
 * In 1.8.0, the etcd was renamed after the first run. The expected figures are those that they showed.
 */
import { describe, expect, it, vi } from 'vitest';
import { Connections, type ConnectionsSetup } from '#client/connections/connections';
import { Secrets } from '#client/connections/secrets';
import { ColumnChoices } from '#client/panel/columnChoices';
import { History } from '#client/panel/history';
import { readLastQuery } from '#client/panel/lastQuery';
import { listOfEntry } from '#protocol/queries/panelList';
import { allColumns } from '#protocol/rows/columns';
import { defaultSettings } from '#protocol/settings';
import { planText } from '#test/planText';
import type { PanelState } from '../../../webview/panel/state/panelState';
import { figureTexts } from '../../../webview/panel/run/pinnedRun';
import { pastRun } from '../../../webview/panel/run/run';
import { readSaved, savedState, withKeptPin } from '../../../webview/panel/state/savedState';
import { initialState } from '../../../webview/panel/state/state';
import panelStates from '../../compat/samples/panelStates.json';
import stored from '../../compat/samples/storage-1.8.0.json';
import storedBy190 from '../../compat/samples/storage-1.9.0.json';
import storedBy1100 from '../../compat/samples/storage-1.10.0.json';
import { FakeMemory } from './support';

const { workspaceState } = stored;
const etcd = { name: 'guarded', endpoints: ['127.0.0.1:36335'], user: 'reader' };
const LAST_PLAN = '0 keys · inferred → 6 Pods · 2 pages · 1.0 kB · 30 ms';

function remembered(values: object): FakeMemory {
  const memory = new FakeMemory();
  for (const [key, value] of Object.entries(values)) memory.values.set(key, value);
  return memory;
}

/** Starts a window with this workspace state, and with the rest of the stored data. */
function startWindow(
  memory: FakeMemory,
  { globalState, secretStorage }: Record<'globalState' | 'secretStorage', object> = stored,
  connection = etcd,
): Connections {
  const everywhere = remembered(globalState);
  const passwords = new Map<string, string>(Object.entries(secretStorage));
  const get = (key: string) => Promise.resolve(passwords.get(key));
  const settings = { ...defaultSettings, connections: [connection] };
  const { stamp } = stored.globalState['etcdList.foundContexts'];
  return new Connections({
    memory,
    everywhere,
    secrets: new Secrets({ get, store: vi.fn(), delete: vi.fn() }, everywhere),
    settings: { read: () => settings, toolsKubeconfig: vi.fn() },
    expand: (connection: unknown) => connection,
    isTrusted: () => true,
    kubeconfig: { stamp: () => Promise.resolve(stamp), watch: () => undefined },
  } as unknown as ConnectionsSetup);
}

function openPanel(saved: unknown, isReloaded = false): PanelState {
  const api = { getState: () => saved, setState: vi.fn(), postMessage: vi.fn() };
  const state = initialState(readSaved(api));
  return isReloaded ? openPanel(JSON.parse(JSON.stringify(savedState(state)))) : state;
}

const MOMENTS = [
  ['the update', false],
  ['one more reload', true],
] as const;

describe.each(MOMENTS)('what 1.8.0 stored, after %s', (_, isReloaded) => {
  const memory = remembered(workspaceState);
  if (isReloaded) startWindow(memory);
  const connections = startWindow(memory);
  const source = { kind: 'etcd', id: etcd.name } as const;

  it('has the connections, with the last used one first', async () => {
    await connections.contexts.find();
    expect(connections.sources()).toMatchObject([
      { source: workspaceState['etcdList.lastSource'] },
      { source },
    ]);
  });

  it('has the password', async () => {
    expect(connections.savedSecrets(source)).toEqual(['password']);
    expect(await connections.detailsOf(source)).toMatchObject({ password: 'correct horse' });
  });

  it('has the last query and the history, whose runs on the renamed etcd ask where to run again', () => {
    expect(readLastQuery(memory)).toEqual(workspaceState['etcdList.query']);

    const entries = new History(memory, connections).entries();
    const runs = workspaceState['etcdList.history'];
    expect(entries).toMatchObject(runs);
    expect(entries.map(({ source }) => [source?.id, connections.isGone(source!)])).toEqual([
      ['prod', false],
      ['prod', false],
      ['guarded', true],
      ['lab', true],
    ]);
    expect(entries.map((entry) => planText(pastRun(entry)))).toEqual([
      LAST_PLAN,
      'keys unknown → 12 Pods · 1.5 kB · 8.3 ms',
      '12 keys · 4 requests · 2.0 kB · measured → 1 Pod · 67 ms',
      '5 keys · 1 stream · 798 B · measured → 5 Pods · 93 ms',
    ]);
  });

  it("has the panel's last run with its filter and sort, and the pinned run", () => {
    const before = panelStates['1.8.0'];
    const state = openPanel(before, isReloaded);

    expect(planText(state.run!)).toBe(LAST_PLAN);
    expect(state.view).toEqual(before.run.entry.view);
    expect(figureTexts(state.pinned!)).toEqual(['4 requests', '12 keys', '2.0 kB']);
    expect(savedState(state)).toEqual(before);
  });
});

/** The same three lists, as each release stored and timed them. */
const SAME_LISTS = [
  { version: '1.9.0', storage: storedBy190, pinnedMs: 65 },
  { version: '1.10.0', storage: storedBy1100, pinnedMs: 52 },
] as const;

describe.each(
  SAME_LISTS.flatMap((sample) =>
    MOMENTS.map(([moment, isReloaded]) => ({ ...sample, moment, isReloaded })),
  ),
)('what $version stored, after $moment', ({ version, storage, pinnedMs, isReloaded }) => {
  const saved = storage.workspaceState;
  const source = { kind: 'etcd', id: saved['etcdList.lastSource'].id } as const;
  const connection = { name: source.id, endpoints: [source.id], user: 'reader' };
  const memory = remembered(saved);
  if (isReloaded) startWindow(memory, storage, connection);
  const connections = startWindow(memory, storage, connection);
  const lastPlan = '8 keys · 2 streams · 1.3 kB · measured → 8 Pods · 2 pages · 39 ms';

  it('has the connection with its password', async () => {
    expect(connections.sources()[0]).toMatchObject({ source });
    expect(await connections.detailsOf(source)).toMatchObject({ password: 'correct horse' });
  });

  it('has the last query and the history, whose runs keep their connection and their pages', () => {
    expect(readLastQuery(memory)).toEqual(saved['etcdList.query']);

    const entries = new History(memory, connections).entries();
    expect(entries).toMatchObject(saved['etcdList.history']);
    expect(entries.map((entry) => connections.isGone(entry.source!))).not.toContain(true);
    expect(entries.map((entry) => listOfEntry(entry).extent)).toEqual([2, 'all', 2]);
    expect(entries.map((entry) => planText(pastRun(entry)))).toEqual([
      lastPlan,
      `16 keys · 4 requests · 2.6 kB · measured → 4 Pods · 2 pages · ${pinnedMs} ms`,
      'keys unknown → 4 Pods · 2 pages · 1.3 kB · 26 ms',
    ]);
  });

  it("has the panel's last run with its filter and sort, and the pinned run", () => {
    const before = panelStates[version];
    const state = openPanel(before, isReloaded);

    expect(planText(state.run!)).toBe(lastPlan);
    expect(state.view).toEqual(before.run.entry.view);
    expect(figureTexts(state.pinned!)).toEqual(['4 requests', '16 keys', '2.6 kB']);
  });
});

describe('what 1.10.0 stored outside the panel', () => {
  it('has the chosen columns and their widths', () => {
    const { globalState } = storedBy1100;
    const choices = new ColumnChoices(remembered(globalState)).all();
    expect(choices).toEqual(globalState['etcdList.columns']);

    const columns = allColumns({ resource: 'pods', headers: ['READY'] });
    const titles = choices['pods']?.shown?.map(
      (id) => columns.find((each) => each.id === id)?.title,
    );
    expect(titles).toEqual(['NAME', 'READY', 'SIZE', 'LABELS', 'REVISION']);
  });

  it('has the pin for a panel that was closed', () => {
    const state = withKeptPin(initialState(), storedBy1100.workspaceState['etcdList.pin']);
    expect(figureTexts(state.pinned!)).toEqual(['4 requests', '16 keys', '2.6 kB']);
  });
});
