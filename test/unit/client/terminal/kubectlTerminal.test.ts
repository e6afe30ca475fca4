import { expect, it, vi } from 'vitest';
import { Emitter } from '#client/common/emitter';
import { ClientListTree } from '#client/explorer/clientListTree';
import { refused } from '#client/common/failure';
import type { EditorAccess } from '#client/status/access';
import { openKubectlTerminal } from '#client/terminal/kubectlTerminal';
import { defaultQuery } from '#protocol/model';
import { MAX_CLIENT_LISTS, type ClientRun, type ServeStarted } from '#protocol/messages/serve';
import { window } from '#test/vscode/fake';
import { connected } from '../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const request = vi.fn<(...given: unknown[]) => Promise<never>>();

function open(facts: object = {}): Promise<void> {
  const access = { facts: () => ({ trusted: true, status: connected, ...facts }) } as EditorAccess;
  return openKubectlTerminal({ request, serveStarted: new Emitter<ServeStarted>() }, access);
}

it('refuses a context and an untrusted workspace before it asks about Secrets', async () => {
  const status = { ...connected, cannot: { keys: 'it is an API server' } };
  await expect(open({ status })).rejects.toThrow('Connect to an etcd or a snapshot');
  await expect(open({ trusted: false })).rejects.toThrow('Trust this workspace');
  expect(window.showQuickPick).not.toHaveBeenCalled();
});

it('serves nothing if the question is dismissed', async () => {
  await open();
  expect(request).not.toHaveBeenCalled();
});

it('hides Secrets by default, and reports a server that does not start', async () => {
  window.showQuickPick.mockImplementation(async (items) => (await items)[0]);
  request.mockRejectedValue(refused('No port is free.'));
  await expect(open()).rejects.toThrow('No port is free.');
  expect(request.mock.calls[0]?.[1]).toMatchObject({ showSecrets: false });
});

it('shows the last lists, newest first, and updates a row in its place', () => {
  const run = (id: number, at = 0, lists = 1) =>
    ({ id: String(id), joined: { lists }, entry: { at } }) as ClientRun;
  const tree = new ClientListTree();
  for (let id = 0; id <= MAX_CLIENT_LISTS; id++) tree.add([run(id)]);
  tree.add([run(1, 5)]);
  expect(tree.getChildren()).toHaveLength(MAX_CLIENT_LISTS);
  expect(tree.getChildren().at(-1)).toEqual(run(1, 5));
  tree.add([run(1, 6, 2)]);
  expect(tree.getChildren()[0]).toEqual(run(1, 6, 2));
});

it('shows the count, the marks and the sums of joined lists', () => {
  const total = { requests: 1, fetched: 4, examined: 4, evaluated: 4, returned: 1, durationMs: 1 };
  const query = { ...defaultQuery, resource: 'pods', labelSelector: 'app=web' };
  const joined = {
    selection: { namespace: '', labelSelector: 'app=*' },
    limit: '500',
    lists: 23,
    unfinished: 2,
    cost: { fetched: 9200, returned: 23 },
  };
  const item = (more = {}) =>
    new ClientListTree().getTreeItem({
      joined: { ...joined, ...more },
      entry: { at: 0, connection: 'demo', query, total },
    } as ClientRun);
  expect(item().label).toBe('23 × pods -l app=*');
  expect(item().description).toMatch(/^next page not read in 2 of 23 · 9,200 → 23 · limit 500 · /);
  expect(item().tooltip).toContain('The latest of these lists:\npods -l app=web');
  expect(item({ lists: 1 }).label).toBe('pods -l app=*');
  expect(item({ lists: 1 }).tooltip).not.toContain('latest');
});
