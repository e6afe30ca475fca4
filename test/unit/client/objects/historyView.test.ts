import { beforeEach, describe, expect, it, vi } from 'vitest';
import { HistoryView } from '#client/objects/historyView';
import { takeHandle } from '#protocol/messages/handle';
import type { History } from '#protocol/reports/history';
import type { ConnectionStatus } from '#protocol/connections/status';
import { commands, window } from '#test/vscode/fake';
import { connected, handle } from '../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const treeView = { message: '', reveal: vi.fn() };

beforeEach(() => {
  window.createTreeView.mockReturnValue(treeView);
});

const history: History = {
  changes: [],
  oldestRevision: '1',
  latestRevision: '9000',
  isLive: true,
  hasKubernetes: true,
  hasMore: false,
  unreadable: 0,
  cost: { requests: 3, bytes: 0, replayedRevisions: 5000 },
};

it.each([
  ['notConfirmed', /^Searched only the last 5,000 of 8,999 revisions\. Found no deleted pods/],
  ['earlierObjects', /^Found no deleted pods on prod\./],
])('searches on only if the user agrees: %s', async (reason, start) => {
  const unsearched = { upTo: '4000', revisions: 9000, reason };
  const request = vi.fn().mockResolvedValue({ ...history, unsearched });
  const status = { state: 'connected', name: 'prod', connectionNumber: 3 } as ConnectionStatus;
  const view = new HistoryView({ request }, { status }, { showChange: vi.fn() });
  await view.show({ handle, resource: 'pods' });
  expect(treeView.message).toMatch(start);
  expect(treeView.message).toContain('4000 were not searched');
  const focused = { focus: true, select: false };
  expect(treeView.reveal).toHaveBeenLastCalledWith(view.getChildren()[0], focused);
  for (const answer of [undefined, 'Search']) {
    window.showWarningMessage.mockResolvedValueOnce(answer);
    await view.open(view.getChildren()[0]);
  }
  const subject = { resource: 'pods' };
  expect(request.mock.calls.map(([, params]: unknown[]) => params)).toMatchObject([
    { handle, subject, confirmed: false },
    { handle, subject, confirmed: true },
  ]);
});

it.each([
  [undefined, [false], 'Did not search the history on prod.'],
  ['Search', [false, true], 'Found no deleted pods on prod.'],
])('asks at once if nothing can be shown without a replay: %s', async (answer, sent, message) => {
  const unsearched = { upTo: '9000', revisions: 8999, reason: 'notConfirmed' };
  const request = vi
    .fn()
    .mockResolvedValueOnce({ ...history, unsearched })
    .mockResolvedValue(history);
  const status = { state: 'connected', name: 'prod', connectionNumber: 3 } as ConnectionStatus;
  window.showWarningMessage.mockResolvedValue(answer);
  await new HistoryView({ request }, { status }, { showChange: vi.fn() }).show({
    handle,
    resource: 'pods',
  });
  expect(window.showWarningMessage).toHaveBeenCalledTimes(1);
  expect(request.mock.calls.map(([, params]: unknown[]) => params)).toMatchObject(
    sent.map((confirmed) => ({ confirmed })),
  );
  expect(treeView.message.slice(0, message.length)).toBe(message);
});

it('starts with the damage of a snapshot and gives no all-clear, also after Refresh', async () => {
  const request = vi.fn().mockResolvedValue({ ...history, isLive: false });
  const damage = 'It is damaged. Lost revisions: 7 to 9.';
  const status = { state: 'connected', name: 'a.db', damage } as ConnectionStatus;
  const view = new HistoryView({ request }, { status }, { showChange: vi.fn() });
  const start = `${damage} Found no deleted pods in what is left of a.db. `;
  await view.show({ handle: takeHandle(status), resource: 'pods' });
  expect(treeView.message.slice(0, start.length)).toBe(start);
  treeView.message = '';
  await view.open(view.getChildren()[0]);
  expect(treeView.message.slice(0, start.length)).toBe(start);
});

it('offers a recovery only for a deleted Kubernetes object whose last state is stored', async () => {
  const change = { revision: '8', key: '/a', keyHex: '2f61' };
  const changes = [
    { ...change, type: 'deleted', before: '7' },
    { ...change, type: 'deleted' },
    { ...change, type: 'changed', before: '7' },
  ];
  const request = vi.fn().mockResolvedValue({ ...history, changes });
  const status = { state: 'connected', name: 'prod', connectionNumber: 3 } as ConnectionStatus;
  const view = new HistoryView({ request }, { status }, { showChange: vi.fn() });
  const offered = async () => {
    await view.show({ handle, resource: '' });
    return view.getChildren().filter((row) => view.getTreeItem(row).contextValue === 'deleted');
  };
  expect(await offered()).toMatchObject([{ recovery: { key: '2f61', revision: 7, handle } }]);
  request.mockResolvedValue({ ...history, changes, hasKubernetes: false });
  expect(await offered()).toEqual([]);
});

it('marks a deleted object that exists again', async () => {
  const change = { revision: '8', type: 'deleted', key: '/a', name: 'a' };
  const changes = [
    change,
    { ...change, existsAgain: true },
    { ...change, existsAgain: true, namespace: 'web' },
  ];
  const request = vi.fn().mockResolvedValue({ ...history, changes });
  const status = { state: 'connected', name: 'prod' } as ConnectionStatus;
  const view = new HistoryView({ request }, { status }, { showChange: vi.fn() });
  await view.show({ handle, resource: 'pods' });
  expect(view.getChildren().slice(0, 3)).toMatchObject([
    { label: 'a', description: '/a · deleted at revision 8', iconPath: { id: 'diff-removed' } },
    { description: 'exists again · /a · deleted at revision 8', iconPath: { id: 'check' } },
    { description: 'exists again in web · /a · deleted at revision 8' },
  ]);
});

it('folds neighbouring revisions that change only status, and opens each of them', async () => {
  const changes = [
    ['status.replicas', 'status.conditions[].reason'],
    ['status'],
    ['spec.image', 'status.replicas'],
    ['status.replicas'],
    ['statusPage'],
    [],
    [],
  ].map((fields, index) => ({ revision: String(9 - index), type: 'changed', key: '/a', fields }));
  const request = vi.fn().mockResolvedValue({ ...history, changes });
  const status = { state: 'connected', name: 'prod' } as ConnectionStatus;
  const showChange = vi.fn();
  const view = new HistoryView({ request }, { status }, { showChange });
  await view.show({ handle, resource: 'pods', key: '2f61' });
  const rows = view.getChildren();
  expect(rows.map(({ label }) => label)).toEqual([
    '2 revisions changed only status',
    'Revision 7 changed spec.image, status.replicas',
    'Revision 6 changed status.replicas',
    'Revision 5 changed statusPage',
    'Revision 4 changed (same content)',
    'Revision 3 changed (same content)',
    'Refresh',
  ]);
  const fold = view.getTreeItem(rows[0]!);
  expect([fold.description, fold.collapsibleState, fold.command]).toEqual(['8 to 9', 1, undefined]);
  expect(view.getChildren(rows[1])).toEqual([]);
  await view.open(view.getChildren(rows[0])[1]);
  expect(showChange.mock.lastCall?.[0]).toBe(changes[1]);
});

it.each([
  ['status', 30, [20, 100], 'Refresh'],
  ['status', 150, [20, 100], 'For older changes, run etcd-list history in a terminal'],
  ['status', 19, [20], 'Refresh'],
  ['spec', 30, [20], 'Show more'],
])('reads past folded revisions: %s changed %i times', async (field, count, limits, last) => {
  const all = [...Array<string>(count).fill(field), 'spec.image'].map((name, index) => ({
    revision: String(200 - index),
    type: 'changed',
    key: '/a',
    fields: [name],
  }));
  const request = vi
    .fn()
    .mockImplementation((_, { limit }: { limit: number }) =>
      Promise.resolve({ ...history, changes: all.slice(0, limit), hasMore: all.length > limit }),
    );
  const status = { state: 'connected', name: 'prod' } as ConnectionStatus;
  const view = new HistoryView({ request }, { status }, { showChange: vi.fn() });
  await view.show({ handle, resource: 'pods', key: '2f61' });
  expect(request.mock.calls.map(([, params]) => (params as { limit: number }).limit)).toEqual(
    limits,
  );
  expect(view.getChildren().at(-1)?.label).toBe(last);
});

it('does not repeat a confirmed replay to read past folded revisions', async () => {
  const changes = ['9', '8'].map((revision) => ({
    revision,
    type: 'changed',
    key: '/a',
    fields: ['status'],
  }));
  const unsearched = { upTo: '4000', revisions: 9000, reason: 'notConfirmed' };
  const request = vi.fn().mockResolvedValue({ ...history, changes, hasMore: true });
  request.mockResolvedValueOnce({ ...history, unsearched });
  const status = { state: 'connected', name: 'prod' } as ConnectionStatus;
  const view = new HistoryView({ request }, { status }, { showChange: vi.fn() });
  await view.show({ handle, resource: 'pods', key: '2f61' });
  window.showWarningMessage.mockResolvedValueOnce('Search');
  await view.open(view.getChildren()[0]);
  expect(request).toHaveBeenCalledTimes(2);
});

it('shows the history although its first row cannot take the focus', async () => {
  const unsearched = { upTo: '4000', revisions: 9000, reason: 'notConfirmed' };
  const request = vi.fn().mockResolvedValue({ ...history, unsearched });
  const status = { state: 'connected', name: 'prod', connectionNumber: 3 } as ConnectionStatus;
  const view = new HistoryView({ request }, { status }, { showChange: vi.fn() });
  treeView.reveal.mockClear().mockRejectedValueOnce(new Error('Cannot resolve tree item'));
  await view.show({ handle, resource: 'pods' });
  expect(treeView.reveal).toHaveBeenCalledOnce();
  expect(view.getChildren()).toHaveLength(1);
});

it("names a change's writer, or else the owner of its fields", async () => {
  const change = { revision: '8', type: 'changed', key: '/a', fields: ['spec.heat'] };
  const changes = [{ ...change, writer: 'tuner' }, { ...change, owner: 'tuner' }, change];
  const request = vi.fn().mockResolvedValue({ ...history, changes });
  const status = { state: 'connected', name: 'prod' } as ConnectionStatus;
  const view = new HistoryView({ request }, { status }, { showChange: vi.fn() });
  await view.show({ handle, resource: 'pods', key: '2f61' });
  const rows = view.getChildren().slice(0, changes.length);
  expect(rows.map(({ description }) => description)).toEqual(['tuner', 'possibly by tuner', '']);
});

it.each([
  ['prod', 2],
  ['other', 1],
])(
  'offers Search again after a switch, which reads only its own source: %s opens',
  async (id, reads) => {
    const deletion = { revision: '9', type: 'deleted', key: '/a', keyHex: '2f61', before: '8' };
    const request = vi.fn().mockResolvedValue({ ...history, changes: [deletion] });
    const store = { status: connected as ConnectionStatus };
    const showChange = vi.fn();
    const view = new HistoryView({ request }, store, { showChange });
    const items = () => view.getChildren().map((row) => view.getTreeItem(row));
    await view.show({ handle: takeHandle(store.status), resource: 'pods' });
    view.followConnection();
    expect(items()).toMatchObject([{ contextValue: 'deleted' }, { label: 'Refresh' }]);

    store.status = { ...connected, connectionNumber: 77, source: { kind: 'etcd', id } };
    view.followConnection();
    view.followConnection();
    expect(items()).toMatchObject([{ label: 'Search again' }, {}]);
    expect(items()[1]).not.toHaveProperty('contextValue');
    expect(treeView.message).toMatch(/^The connection that read .* search again\. Deleted pods/);
    await view.open(view.getChildren()[1]);
    expect(showChange).toHaveBeenCalledOnce();

    await view.open(view.getChildren()[0]);
    expect(commands.executeCommand).toHaveBeenCalledWith('etcdList.connectTo', {
      source: connected.source,
    });
    expect(request).toHaveBeenCalledTimes(reads);
  },
);

describe('a deletion that etcd has compacted since the last read', () => {
  const deletion = (name: string, revision: number, more: object = {}) => ({
    type: 'deleted',
    key: `/${name}`,
    keyHex: name,
    name,
    revision: String(revision),
    before: String(revision - 1),
    ...more,
  });
  const [old, recent] = [deletion('old', 9, { existsAgain: true }), deletion('recent', 30)];
  const pods = { handle: takeHandle(connected), resource: 'pods' };

  async function afterCompaction(later: object) {
    const request = vi
      .fn()
      .mockResolvedValueOnce({ ...history, changes: [recent, old] })
      .mockResolvedValue({ ...history, oldestRevision: '20', changes: [recent], ...later });
    const showChange = vi.fn();
    const view = new HistoryView({ request }, { status: connected }, { showChange });
    await view.show(pods);
    const items = () => view.getChildren().map((row) => view.getTreeItem(row));
    return { view, request, showChange, items, labels: () => items().map(({ label }) => label) };
  }

  it('keeps its row through each Refresh, marked and without Recover', async () => {
    const { view, showChange, items } = await afterCompaction({});
    for (let times = 0; times < 2; times++) {
      await view.open(view.getChildren().at(-1));
      expect(items()).toMatchObject([
        { label: 'recent', contextValue: 'deleted' },
        { label: 'old', description: expect.stringMatching(/^compacted · \/old/) as string },
        { label: 'Refresh' },
      ]);
    }

    expect(items()[1]).not.toHaveProperty('contextValue');
    expect(treeView.message).toContain('Kept 1 row of an earlier search');
    await view.open(view.getChildren()[1]);
    expect(showChange).toHaveBeenCalledWith(old, pods);
  });

  it('is shown once, with its object, if etcd has only the deletion left', async () => {
    const bare = deletion('old', 9, { before: undefined });
    const { view, showChange, labels } = await afterCompaction({
      oldestRevision: '9',
      changes: [bare],
    });
    await view.show(pods);
    expect(labels()).toEqual(['old', 'Refresh']);
    expect(treeView.message).toMatch(/^Deleted pods/);
    await view.open(view.getChildren()[0]);
    expect(showChange).toHaveBeenCalledWith(old, pods);
  });

  it.each([
    { resource: 'secrets' },
    { namespace: 'shop' },
    { key: '2f61' },
    { handle: takeHandle({ ...connected, source: { kind: 'etcd', id: 'other' } }) },
  ])('is shown only for its own subject, also after %j', async (other) => {
    const { view, items, labels } = await afterCompaction({});
    await view.show({ ...pods, ...other });
    expect(items()).toHaveLength(2);
    expect(treeView.message).not.toContain('Kept');
    await view.show(pods);
    expect(labels()).toEqual(['recent', 'old', 'Refresh']);
  });

  const namespaces = (count: number) => Array.from({ length: count }, (_, n) => `n${n}`);
  it.each([
    ['nine others with deletions', namespaces(9), [recent], true],
    ['ten others with deletions', namespaces(10), [recent], false],
    ['twenty others without any', namespaces(20), [], true],
    ['one other, read twenty times', namespaces(20).fill('shop'), [recent], true],
    ['ten others, if it was read between them', ['a', undefined, ...namespaces(9)], [recent], true],
  ])('is kept for the last ten subjects: %s', async (_, others, changes, isKept) => {
    const { view, request, labels } = await afterCompaction({});
    request.mockResolvedValue({ ...history, oldestRevision: '20', changes });
    for (const namespace of others) await view.show({ ...pods, ...(namespace && { namespace }) });
    await view.show(pods);
    expect(labels().includes('old')).toBe(isKept);
  });
});
