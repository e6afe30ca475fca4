import { expect, it, vi } from 'vitest';
import { Emitter } from '#client/common/emitter';
import { Explorer } from '#client/explorer/explorer';
import type { GivenQuery } from '#client/panel/bridge';
import { takeHandle } from '#protocol/messages/handle';
import { commands } from '#protocol/names';
import type { SourceId } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';
import { connected, query, total } from '../support';

vi.mock('vscode', () => import('#test/vscode/fake'));
vi.mock('#client/explorer/connectionTree', () => ({ ConnectionTree: vi.fn() }));
vi.mock('#client/explorer/queryTree', () => ({ QueryTree: vi.fn() }));
vi.mock('#client/explorer/clientListTree', () => ({ ClientListTree: vi.fn() }));
vi.mock('#client/status/editorAccess', () => ({
  editorAccess: (facts: unknown) => ({ facts: () => facts, ask: vi.fn() }),
}));

const demo = { ...takeHandle(connected), number: 99, name: 'demo' };
const pods = { resource: 'pods', namespace: '' };

function setup(status: ConnectionStatus) {
  const handles: unknown[] = [];
  const showPast = vi.fn();
  const explainQuery = vi.fn();
  const explorer = new Explorer({
    lsp: { clientLists: new Emitter() },
    status: { status, trusted: true },
    connections: {
      ensureOpen: () => Promise.resolve(demo),
      isGone: ({ id }: SourceId) => id === 'gone',
    },
    panel: { runQuery: ({ handle }: GivenQuery) => handles.push(handle), showPast, explainQuery },
  } as never);
  return { explorer, handles, showPast, explainQuery };
}

it("explains the walkthrough's list with counts that it marks as an example", () => {
  const { explorer, explainQuery } = setup(connected);
  explorer.handlers()[commands.explainStored](undefined);
  expect(explainQuery.mock.calls).toMatchObject([[{ counts: { keys: '20000' }, isExample: true }]]);
});

it('lists on the open connection', async () => {
  const { explorer, handles } = setup(connected);
  await explorer.list(pods);
  expect(handles).toEqual([takeHandle(connected)]);
});

it.each([
  ['prod', 1, 0],
  ['gone', 0, 1],
])('runs a recent list of %s again only if that connection exists', async (id, runs, shown) => {
  const { explorer, handles, showPast } = setup(connected);
  const entry = { at: 1, connection: id, source: { kind: 'etcd', id }, query, requests: [], total };
  await explorer.handlers()[commands.runAgain](entry);
  expect([handles.length, showPast.mock.calls.length]).toEqual([runs, shown]);
});

it('lists nothing if the user declines to connect', async () => {
  const { explorer, handles } = setup({ state: 'disconnected' });
  await explorer.list(pods);
  expect(handles).toEqual([]);
});

it("keeps the demo's handle if another connection has opened since", async () => {
  const { explorer, handles } = setup(connected);
  await explorer.handlers()[commands.runDemoList](undefined);
  expect(handles).toEqual([demo]);
});
