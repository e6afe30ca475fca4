import { setImmediate as settle } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { ConnectionTree } from '#client/explorer/connectionTree';
import { FailureError } from '#protocol/messages/errors';
import type { ExplorerNode, StoredNode } from '#client/explorer/nodes';
import { Emitter } from '#client/common/emitter';
import type { StatusFacts } from '#client/status/statusText';
import type { StoredResource } from '#protocol/messages/explorer';
import type { ConnectionStatus } from '#protocol/connections/status';
import { connected, FakeServer } from '../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const pods = { resource: 'pods', prefix: '/registry/pods/', keys: 7, namespaced: true };

const eks = { kind: 'context', id: 'eks' } as const;
const off = { state: 'disconnected' } as const;

function setup(now: ConnectionStatus) {
  const server = new FakeServer({
    'etcdList/storedResources': () => [pods],
    'etcdList/probe': () => now,
    'etcdList/keyLevel': () => ({ entries: [{ resource: '"/app/db/"', keys: 3 }], keysLeft: 2 }),
    'etcdList/storedSize': () => ({ bytes: 2_000_000 }),
    'etcdList/storedNamespaces': () => ({
      namespaces: [{ namespace: 'web', keys: 7 }],
      truncated: false,
    }),
  });
  const lsp = Object.assign(server, { storedSoFar: new Emitter<readonly StoredResource[]>() });
  const changed = new Emitter<StatusFacts>();
  const status = { status: now, current: { trusted: true }, changed };
  const connections = {
    all: () => [
      { source: connected.source, name: 'prod', detail: 'a:1' },
      { source: eks, name: 'shop', detail: 'EKS' },
    ],
    requested: connected.source,
    changed: new Emitter<never>(),
    contexts: { find: vi.fn(() => Promise.resolve()), isPinned: () => false },
  };
  const tree = new ConnectionTree({
    lsp,
    status: status as never,
    connections: connections as never,
  });
  const shown: unknown[] = [];
  tree.onDidChangeTreeData((node) => shown.push(node));
  return { tree, lsp, connections, shown, status };
}

const first = async (tree: ConnectionTree, node?: ExplorerNode): Promise<ExplorerNode> => {
  const [found] = await tree.getChildren(node);
  if (found === undefined) throw new Error('no child');
  return found;
};

it.each([off, connected])(
  'offers Connect below a closed row, and sends nothing: $state',
  async (now) => {
    const { tree, lsp } = setup(now);
    const [, closed] = await tree.getChildren();
    expect(tree.getTreeItem(closed!).tooltip).toBe(
      'shop\neks\nEKS\nkubeconfig context\nNot connected',
    );
    expect(tree.getTreeItem(await first(tree, closed)).command).toMatchObject({
      command: 'etcdList.connectTo',
      arguments: [{ source: eks }],
    });
    expect(lsp.asked).toEqual([]);
  },
);

it('says below the resources that more prefixes follow', async () => {
  const { tree, lsp } = setup(connected);
  const cut = { limit: 5000, after: '/registry/pods/', keys: 12 };
  lsp.answers['etcdList/storedResources'] = () => [{ ...pods, cut }];
  expect(await tree.getChildren(await first(tree))).toMatchObject([
    { resource: 'pods' },
    { kind: 'message', text: expect.stringContaining('12 keys after /registry/pods/') as string },
    { kind: 'otherKeys' },
  ]);
});

it('names the groups whose discovery failed below the resources', async () => {
  const { tree, lsp } = setup(connected);
  lsp.answers['etcdList/storedResources'] = () => [{ ...pods, failedGroups: ['apps', 'a\nb'] }];
  expect(await tree.getChildren(await first(tree))).toContainEqual({
    kind: 'message',
    text: 'The resources of apps, a\\nb are missing, because discovery failed for them.',
  });
});

it('only connects to a clicked connection', async () => {
  const { tree } = setup(off);
  const [, closed] = await tree.getChildren();
  expect(tree.getTreeItem(closed!).command).toMatchObject({
    command: 'etcdList.connectTo',
    arguments: [{ source: eks }],
  });
});

it('leaves a click on the open connection to VS Code, which expands or folds it', async () => {
  const { tree } = setup(connected);
  expect(tree.getTreeItem(await first(tree)).command).toBeUndefined();
});

it('expands only the open connection, and once it is shown reads counts, sizes and namespaces', async () => {
  const { tree, lsp, shown } = setup(connected);
  const prod = await first(tree);
  expect(tree.getTreeItem(prod)).toMatchObject({ label: 'prod', collapsibleState: 2 });
  const [, closed] = await tree.getChildren();
  expect(tree.getTreeItem(closed!).collapsibleState).toBe(1);
  expect(lsp.asked).toEqual([]);

  const resource = await first(tree, prod);
  await expect.poll(() => shown).toContain(resource);
  expect(tree.getTreeItem(resource)).toMatchObject({
    label: 'pods',
    description: '7 · ~2.0 MB',
    collapsibleState: 1,
  });
  const namespace = await first(tree, resource);
  expect(namespace).toMatchObject({ namespace: 'web', prefix: '/registry/pods/web/' });
  expect(tree.getTreeItem(resource).contextValue).toBe('stored.keys.resource');
  expect(tree.getTreeItem(namespace).contextValue).toBe('stored.keys.namespace');
  const [prefix] = await tree.getChildren({ kind: 'otherKeys' });
  for (const node of [resource, namespace, prefix!]) {
    expect(tree.getTreeItem(node).tooltip).toMatch(/\nCounted at \d{4}-\d\d-\d\d \d\d:\d\d$/);
  }
  const unknown = { ...(resource as StoredNode), keys: undefined as never };
  expect(tree.getTreeItem(unknown).tooltip).not.toContain('Counted');

  const sized = { ...(resource as StoredNode), bytes: 5 };
  const saysSample = (node: StoredNode) => /sample/.test(tree.getTreeItem(node).tooltip as string);
  const unsized = { ...sized, bytes: undefined as never };
  expect([sized, unsized, { ...sized, prefix: '' }].map(saysSample)).toEqual([true, false, false]);
  // The resources are cached for this connection.
  expect(await first(tree, await first(tree))).toBe(resource);
});

it('shows why a connection failed, with its diagnosis one click away', async () => {
  const failure = { code: 'etcd', sentence: 'The certificate expired.' } as const;
  const { tree } = setup({ ...off, failure });
  const message = await first(tree, await first(tree));
  expect(tree.getTreeItem(message)).toMatchObject({
    label: 'The certificate expired.',
    command: { command: 'etcdList.diagnoseConnection', arguments: [{ source: connected.source }] },
  });
});

it('opens a replaced snapshot again at a click on the row that says so', async () => {
  const failure = { code: 'etcd', sentence: 'Open it again.', replacedSnapshot: '/a.db' } as const;
  const { tree, lsp } = setup({ ...connected, source: eks });
  lsp.answers['etcdList/storedResources'] = () => Promise.reject(new FailureError(failure));
  const [, open] = await tree.getChildren();
  expect(tree.getTreeItem(await first(tree, open)).command).toMatchObject({
    command: 'etcdList.openSnapshot',
    arguments: [{ fsPath: '/a.db' }],
  });
});

it('shows the counts of a source without keys, and asks for no sizes or namespaces', async () => {
  const { tree, lsp, connections } = setup({
    ...connected,
    source: eks,
    cannot: { keys: 'no keys' },
  });
  const [, open] = await tree.getChildren();
  expect(tree.getTreeItem(await first(tree, open))).toMatchObject({
    label: 'pods',
    description: '~7',
    collapsibleState: 0,
    contextValue: 'stored.resource',
    command: { command: 'etcdList.listStored' },
  });
  await tree.refresh();
  await first(tree, open);
  expect(lsp.asked).toMatchObject(
    ['storedResources', 'probe', 'storedResources'].map((name) => ({ method: `etcdList/${name}` })),
  );
  expect(connections.contexts.find).toHaveBeenLastCalledWith(true);
});

it('gives the counts of an API server no time, since they lag', async () => {
  const { tree } = setup({ ...connected, source: eks, cannot: { keys: 'no keys' } });
  const [, open] = await tree.getChildren();
  expect(tree.getTreeItem(await first(tree, open)).tooltip).toMatch(/Estimated by the API server$/);
});

it('shows an API server that is not ready', async () => {
  const { tree } = setup({
    ...connected,
    source: eks,
    kubernetesVersion: 'v1.34.0',
    notReady: ['etcd'],
  });
  const [, open] = await tree.getChildren();
  expect(open).toMatchObject({ description: 'not ready', hasWarning: true });
});

it('lets the language server read again at the Refresh of a snapshot', async () => {
  const { tree, lsp } = setup({ ...connected, source: { kind: 'snapshot', id: '/a.db' } });
  await tree.refresh();
  expect(lsp.asked).toMatchObject([{ method: 'etcdList/probe' }]);
});

it.each([
  [eks, 0],
  [connected.source, 1],
])(
  "waits for the probe at Refresh only before it draws a context's rows: %j",
  async (source, draws) => {
    const { tree, lsp, shown } = setup({ ...connected, source });
    vi.spyOn(lsp, 'request').mockReturnValue(new Promise<never>(() => undefined));
    void tree.refresh();
    await settle();
    expect(shown).toHaveLength(draws);
  },
);

it('reads the kubeconfig at Refresh even if the open context does not answer', () => {
  const { tree, lsp, connections } = setup({ ...connected, source: eks });
  vi.spyOn(lsp, 'request').mockReturnValue(new Promise<never>(() => undefined));
  void tree.refresh();
  expect(connections.contexts.find).toHaveBeenCalledWith(true);
});

it('names the kind of a context only in its tooltip and for screen readers', async () => {
  const { tree, connections } = setup(off);
  expect(tree.getTreeItem(await first(tree)).tooltip).not.toContain('context');
  connections.all = () => [{ source: eks, name: 'eks', detail: 'kubeconfig context' }];
  expect(tree.getTreeItem(await first(tree))).toMatchObject({
    description: '',
    tooltip: 'eks\nkubeconfig context\nNot connected',
    accessibilityInformation: { label: 'eks kubeconfig context' },
  });
});

it('says in the tooltip of the open connection alone that it has no counts', async () => {
  const { tree, lsp, shown, status } = setup({ ...connected, source: eks, cannot: { keys: 'no' } });
  lsp.answers['etcdList/storedResources'] = () => [
    { resource: 'pods', prefix: '', namespaced: true },
  ];
  const [closed, open] = await tree.getChildren();
  expect(await tree.getChildren(open)).toMatchObject([{ resource: 'pods' }]);
  expect(shown).toEqual([undefined]);
  expect(tree.getTreeItem(open!).tooltip).toContain('Connected\nNo counts');
  expect(tree.getTreeItem(closed!).tooltip).not.toContain('No counts');
  status.status = { ...connected, connectionNumber: 2 };
  expect(tree.getTreeItem(await first(tree)).tooltip).not.toContain('No counts');
});

it('offers to enter the password that etcd has refused', async () => {
  const failure = { code: 'etcd', sentence: 'Refused.', needs: 'password' } as const;
  const { tree, lsp } = setup(connected);
  lsp.answers['etcdList/storedResources'] = () => Promise.reject(new FailureError(failure));
  expect(tree.getTreeItem(await first(tree, await first(tree)))).toMatchObject({
    label: 'Enter password',
    description: 'Refused.',
    accessibilityInformation: { label: 'Enter password: Refused.' },
    command: { command: 'etcdList.enterPassword' },
  });
});

it.each([
  [['Refused.', 'Refused.'], 'refused'],
  [['Refused.', ''], 'connected'],
  [[], 'connected'],
])('describes an etcd whose members have the problems %j as %s', async (problems, description) => {
  const members = problems.map((problem, n) => ({ endpoint: `e${n}`, version: '', problem }));
  const { tree } = setup({ ...connected, members });
  expect(tree.getTreeItem(await first(tree))).toMatchObject({ description });
});

it('marks the row of a damaged snapshot', async () => {
  const { tree } = setup({ ...connected, damage: 'Damaged.' });
  const marked = { description: 'damaged', iconPath: { id: 'warning' } };
  expect(tree.getTreeItem(await first(tree))).toMatchObject(marked);
});

it.each([
  [connected, 'No keys were found.'],
  [
    { ...connected, damage: 'Damaged.' },
    'The damaged snapshot shows no keys, but it may have lost some.',
  ],
])('says that there are no keys only if none can be lost', async (status, text) => {
  const { tree, lsp } = setup(status);
  lsp.answers['etcdList/keyLevel'] = () => ({ entries: [], keysLeft: 0 });
  expect(await first(tree, { kind: 'otherKeys' })).toEqual({ kind: 'message', text });
});

it('shows an outage, and reads the counts again when another etcd takes over', async () => {
  const { tree, lsp, status, shown } = setup(connected);
  const show = (next: ConnectionStatus): void => {
    status.status = next;
    status.changed.fire({ status: next, trusted: true, serverGone: false });
  };
  const reads = (): number => JSON.stringify(lsp.asked).split('storedResources').length - 1;
  await first(tree, await first(tree));
  show({ ...connected, unreachable: { since: 1, cause: 'closed', reason: 'It is down.' } });
  const down = { description: 'unreachable', iconPath: { id: 'warning' } };
  expect(tree.getTreeItem(await first(tree))).toMatchObject(down);
  const members = [...connected.members, { endpoint: 'b:1', version: '', problem: 'It is down.' }];
  show({ ...connected, members });
  expect(tree.getTreeItem(await first(tree)).description).toBe('etcd 3.7.3 · 1 of 2 members');
  await first(tree, await first(tree));
  expect(reads()).toBe(1);
  shown.splice(0);
  show({ ...connected, members, connectionNumber: 2 });
  expect(shown).toEqual([undefined]);
  await first(tree, await first(tree));
  expect(reads()).toBe(2);
});

it('shows the keys outside the root after the resources, and says how many did not fit', async () => {
  const { tree } = setup(connected);
  const other = (await tree.getChildren(await first(tree))).at(-1);
  expect(other).toEqual({ kind: 'otherKeys' });
  expect((await tree.getChildren(other)).map((node) => tree.getTreeItem(node))).toMatchObject([
    { label: 'db/', description: '3', collapsibleState: 1 },
    { label: '2 more keys: a level shows 500 rows. List the prefix to see all.' },
  ]);
});

const many = Array.from({ length: 40 }, (_, i) => ({
  ...pods,
  resource: `r${i}`,
  prefix: `/r${i}/`,
}));

/** The read of the resources stays open until `end` is called, and each size until its `sizes`. */
async function slowTree() {
  const all = setup(connected);
  const { tree, lsp } = all;
  const ends: ((stored: Promise<typeof many>) => void)[] = [];
  const sizes: ((size: { bytes: number }) => void)[] = [];
  lsp.answers['etcdList/storedResources'] = () => new Promise((resolve) => ends.push(resolve));
  lsp.answers['etcdList/storedSize'] = () => new Promise((resolve) => sizes.push(resolve));
  const prod = await first(tree);
  const rows = (): Promise<ExplorerNode[]> => tree.getChildren(prod);
  const end = (stored = Promise.resolve(many)): Promise<void> => {
    ends[0]?.(stored);
    return settle();
  };
  const firstRows = rows();
  lsp.storedSoFar.fire(many.slice(0, 1));
  return { ...all, rows, firstRows: await firstRows, ends, end, sizes };
}

describe('while the resources are being read', () => {
  it('shows those found so far, below a row that says so', async () => {
    const { tree, lsp, shown, rows, firstRows, end } = await slowTree();
    expect(firstRows.map((row) => tree.getTreeItem(row))).toMatchObject([
      { label: 'Reading… 1 resource so far', iconPath: { id: 'loading~spin' } },
      { label: 'r0', description: '7' },
    ]);
    lsp.storedSoFar.fire(many.slice(0, 30));
    const [note, ...found] = await rows();
    expect(note).toMatchObject({ text: 'Reading… 30 resources so far' });
    expect(found).toMatchObject(many.slice(0, 12));
    await end();
    lsp.storedSoFar.fire(many.slice(0, 2));
    expect(shown).toEqual([undefined, undefined]);
    const rest = [{ kind: 'more' }, { kind: 'otherKeys' }];
    expect(await rows()).toMatchObject([...many.slice(0, 12), ...rest]);
  });

  it('replaces them by a failure, and reads again at the next expansion', async () => {
    const { rows, ends, end } = await slowTree();
    await end(Promise.reject(new Error('It was cut.')));
    expect(await rows()).toMatchObject([{ kind: 'message', failed: connected.source }]);
    expect(ends).toHaveLength(1);
    void rows();
    expect(ends).toHaveLength(2);
  });

  it('does not draw the end of a read from before a refresh', async () => {
    const { tree, shown, end } = await slowTree();
    await tree.refresh();
    await end();
    expect(shown).toEqual([undefined]);
  });
});

describe('sizes', () => {
  it('are read only for the final rows, when those are shown, side by side and once', async () => {
    const { rows, end, sizes } = await slowTree();
    await end();
    expect(sizes).toHaveLength(0);
    await rows();
    expect(sizes).toHaveLength(12);
    await rows();
    expect(sizes).toHaveLength(12);
  });

  it.each(['a refresh', 'a disconnect'])(
    'are read for More a few at once, until %s',
    async (how) => {
      const { tree, status, rows, end, sizes } = await slowTree();
      await end();
      await tree.getChildren((await rows()).at(-2));
      expect(sizes).toHaveLength(12 + 13);
      sizes[12]?.({ bytes: 1 });
      await settle();
      expect(sizes).toHaveLength(12 + 14);
      if (how === 'a refresh') await tree.refresh();
      else status.status = off;
      for (const answer of sizes) answer({ bytes: 1 });
      await settle();
      expect(sizes).toHaveLength(12 + 14);
    },
  );
});

it("shows a limited user's grants with their whole names, and what was refused", async () => {
  const { tree, lsp } = setup(connected);
  const notes = ['Refused.'];
  const entries = [{ resource: '"/hr/x"', isGrant: true as const }];
  lsp.answers['etcdList/keyLevel'] = () => ({ entries, keysLeft: 0, notes });
  const rows = await tree.getChildren({ kind: 'otherKeys' });
  expect(rows.map((row) => tree.getTreeItem(row).label)).toEqual(['/hr/x', 'Refused.']);
  lsp.answers['etcdList/keyLevel'] = () => ({ entries: [], keysLeft: 0, notes });
  expect(await first(tree, { kind: 'otherKeys' })).toEqual({ kind: 'message', text: 'Refused.' });
});
