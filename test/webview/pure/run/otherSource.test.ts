/** What becomes of the shown run when the connection changes. */
import { expect, it, vi } from 'vitest';
import type { PanelClient } from '#protocol/messages/panelRpc';
import type { PanelStart } from '#protocol/messages/panel';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { PanelState } from '../../../../webview/panel/state/panelState';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { intendedText } from '../../../../webview/panel/query/sourceChoices';
import { clusterKey } from '../../../../webview/panel/run/run';
import { workOutAgain } from '../../../../webview/panel/run/workOut';
import { savedState } from '../../../../webview/panel/state/savedState';
import { initialState, reduce, type Message } from '../../../../webview/panel/state/state';
import type { Store } from '../../../../webview/panel/state/store';
import * as data from '../../support/data';
import { firstPageCost, onContext, servedDone } from '../../support/served';

const after = (state: PanelState, ...messages: Message[]): PanelState =>
  messages.reduce(reduce, state);
const status = (next: ConnectionStatus): Message => ({ type: 'status', status: next });

const start = { listId: 'l', at: 1, extent: 1, cause: 'fresh' } as const;
const listed = after(
  initialState(),
  { type: 'started', start: data.start(onContext('prod')) },
  { type: 'run', query: emptyQuery, ...start },
  { type: 'done', listId: 'l', done: servedDone() },
);

it('clears the run when another source opens, even one of the same name', () => {
  expect(after(listed, status(onContext('staging'))).run).toBeNull();
  expect(after(listed, status(data.connected('prod'))).run).toBeNull();
});

it('leaves the run alone at a new status of its connection', () => {
  expect(after(listed, status(onContext('prod'))).run).toBe(listed.run);
});

it('keeps the run while nothing is connected, and after a reconnect', () => {
  const again = { ...onContext('prod'), connectionNumber: 7 };
  const state = after(listed, status({ state: 'disconnected' }), status(again));
  expect(state.run).toBe(listed.run);
});

it.each<[string, ConnectionStatus, number]>([
  ['is open', onContext('prod'), 1],
  ['is closed', { state: 'disconnected' }, 0],
  ['was replaced', Object.assign(onContext('prod'), { connectionNumber: 7 }), 0],
])(
  'works out the plan for a new setting only while its connection is open: it %s',
  (_, next, calls) => {
    const state = after(
      listed,
      { type: 'etcdCost', listId: 'l', etcdCost: firstPageCost },
      status(next),
    );
    const call = vi.fn(() => Promise.resolve(firstPageCost));
    workOutAgain(
      { state, dispatch: vi.fn() } as unknown as Store,
      { call } as unknown as PanelClient,
    );
    expect(call).toHaveBeenCalledTimes(calls);
  },
);

const pin: Message = { type: 'pin', isOn: true };
const onEtcd = after(
  listed,
  pin,
  status(data.connected('one')),
  { type: 'run', query: emptyQuery, ...start },
  { type: 'done', listId: 'l', done: data.done() },
);
const reloaded = (state: PanelState, given: Partial<PanelStart>): PanelState =>
  after(initialState(savedState(state)), {
    type: 'started',
    start: { ...data.start({ state: 'disconnected' }), ...given },
  });
const oneAt = (address: string) => ({
  source: { kind: 'etcd', id: 'one', address } as const,
  name: 'one',
  detail: '',
});
const openAt = (address: string): Message =>
  status(Object.assign(data.connected('one'), { source: oneAt(address).source }));
const GONE = 'This query last ran on the etcd "one", which was renamed, changed or removed.';

it('gives the runs of the open etcd its new name, but not a pin of another source', () => {
  // Names of the same length have the same connection number.
  const two = data.connected('two');
  const source = { kind: 'etcd', id: 'two' };
  const renamed = { connection: 'two', source, cluster: clusterKey(two) };
  expect(after(onEtcd, pin, status(two))).toMatchObject({ run: renamed, pinned: { run: renamed } });
  expect(after(onEtcd, status(two)).pinned?.run.connection).toBe('prod');
});

it('gives the runs that were stored without an address that of their name', () => {
  const state = reloaded(after(onEtcd, pin), { connections: [oneAt('a')] });
  const { source } = oneAt('a');
  expect(state).toMatchObject({
    run: { source },
    pinned: { run: { source } },
    intended: { source },
  });
  expect(after(state, openAt('a')).run).not.toBeNull();
  expect(after(state, openAt('b')).run).toBeNull();
});

it('shows such runs, but gives them to no etcd, if their name was once renamed', () => {
  const state = reloaded(after(onEtcd, pin), { connections: [oneAt('a')], formerNames: ['one'] });
  expect(state).toMatchObject({ run: { connection: 'one' }, pinned: { returned: 100 } });
  expect(intendedText(state.intended!, state)).toBe(GONE);
  expect(after(state, openAt('a')).run).toBeNull();
});

it('asks at once where to run an entry of the history whose connection is gone', () => {
  const entry = { ...savedState(onEtcd).run!.entry, source: oneAt('a').source };
  const open = after(reloaded(initialState(), { connections: [oneAt('b')] }), openAt('b'));
  const state = after(open, { type: 'past', entry });
  expect(state.intended?.isShown).toBe(true);
  expect(intendedText(state.intended!, state)).toBe(GONE);

  // Neither state knows the saved connections.
  expect(intendedText(state.intended!, { ...state, trusted: false })).not.toBe(GONE);
  expect(intendedText(state.intended!, { ...state, ready: false })).not.toBe(GONE);
});

it('keeps the pinned run after a switch', () => {
  const state = after(listed, { type: 'pin', isOn: true }, status(onContext('staging')));
  expect(state).toMatchObject({ run: null, pinned: { returned: 100 } });
});

it.each<[string, ConnectionStatus, boolean]>([
  ['nothing', { state: 'disconnected' }, true],
  ['its source', onContext('prod'), true],
  ['another source', onContext('staging'), false],
])('restores the run after a restart if %s is open', (_, open, isKept) => {
  const state = after(initialState(savedState(listed)), {
    type: 'started',
    start: data.start(open),
  });
  expect(state.run !== null).toBe(isKept);
});

it('returns to the first steps under Results, unless the tab has input of its own', () => {
  const tabAfter = (...messages: Message[]) =>
    after(listed, ...messages, status(onContext('staging'))).tab;
  const explain: Message = { type: 'tab', tab: 'explain' };
  const token: Message = { type: 'tab', tab: 'token' };
  const withToken = { ...listed, token: { ...listed.token, text: 'eyJ2' } };

  expect(tabAfter({ type: 'tab', tab: 'roundTrips' })).toBe('rows');
  expect(tabAfter(explain)).toBe('rows');
  expect(tabAfter(token)).toBe('rows');
  expect(tabAfter(explain, { type: 'edit', patch: { resource: 'nodes' } })).toBe('explain');
  expect(after(withToken, token, status(onContext('staging'))).tab).toBe('token');
});
