/** When the panel reads the names of resources and namespaces again. */
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import type { ConnectionStatus } from '#protocol/connections/status';
import { FailureError } from '#protocol/messages/errors';
import type { PanelClient } from '#protocol/messages/panelRpc';
import type { ListQuery } from '#protocol/model';
import { NameSuggestions } from '../../../../webview/panel/query/names';
import { emptyQuery } from '../../../../webview/panel/query/query';
import type { Run } from '../../../../webview/panel/run/run';
import { initialState } from '../../../../webview/panel/state/state';
import { Store } from '../../../../webview/panel/state/store';
import * as data from '../../support/data';
import { stubFrames } from '../../support/frames';
import { onContext } from '../../support/served';

stubFrames();

const MAX_AGE_MS = 60_000;
let now = 0;

beforeEach(() => {
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
});

function setup(status: ConnectionStatus = onContext()) {
  const store = new Store(initialState());
  const start = data.start(Object.assign({}, status, { maxNameAgeMs: MAX_AGE_MS }));
  store.dispatch({ type: 'started', start });
  const call = vi.fn((method: string): Promise<unknown> =>
    Promise.resolve(method === 'resources' ? data.resources : ['team-00']),
  );
  const names = new NameSuggestions(store, { call } as unknown as PanelClient);
  const listed = (query: Partial<ListQuery>, rowCount: number): void =>
    names.noteListed({ query: { ...emptyQuery, ...query }, rowCount } as Run);
  return { store, call, names, listed };
}

it.each(['resources', 'namespaces'] as const)(
  'reads old %s again when their field is entered',
  async (what) => {
    const { names, call } = setup();
    await names.offer(what, true);
    now += MAX_AGE_MS - 1;
    await names.offer(what, true);
    now += 1;
    await names.offer(what, false);
    expect(call).toHaveBeenCalledTimes(1);

    await Promise.all([names.offer(what, true), names.offer(what, true)]);
    expect(call).toHaveBeenCalledTimes(2);
  },
);

it('offers all old resources, and not a part of the new ones, while it reads them', async () => {
  const { names, store } = setup();
  await names.offer('resources', true);
  now += MAX_AGE_MS;
  const reading = names.offer('resources', true);
  names.showSoFar([]);
  expect(store.state).toMatchObject({ resources: data.resources, resourcesSoFar: null });
  await reading;
});

const forbidden = new FailureError({ code: 'etcd', sentence: 'Forbidden.', status: 403 });

it.each([
  ['no names', () => Promise.resolve([])],
  ['an error', () => Promise.reject(forbidden)],
])('never repeats a read that got 403, which came as %s', async (_, refusal) => {
  const { names, call, listed } = setup();
  call.mockImplementation(refusal);
  await names.offer('namespaces', true);
  now += 100 * MAX_AGE_MS;
  listed({ namespace: 'team' }, 0);
  await names.offer('namespaces', true);
  expect(call).toHaveBeenCalledOnce();
});

it('reads the namespaces of an etcd again that had none', async () => {
  const { names, call, store } = setup(data.connected());
  call.mockResolvedValueOnce([]);
  await names.offer('namespaces', true);
  now += MAX_AGE_MS;
  await names.offer('namespaces', true);
  expect(store.state.namespaces).toEqual(['team-00']);
});

it('knows the names of a list that has rows, without a read', async () => {
  const { names, call, store, listed } = setup();
  await Promise.all([names.offer('resources', true), names.offer('namespaces', true)]);
  listed({ resource: 'certs', namespace: 'team' }, 1);
  for (const resource of ['certs', 'pods', 'Pod', '/registry/']) listed({ resource }, 1);
  listed({ namespace: 'team' }, 1);

  await Promise.all([names.offer('resources', true), names.offer('namespaces', true)]);
  expect(call).toHaveBeenCalledTimes(2);
  expect(store.state.namespaces).toEqual(['team-00', 'team']);
  expect(store.state.resources.slice(data.resources.length)).toMatchObject([{ name: 'certs' }]);
});

it('takes no short name for a resource before the resources were read', () => {
  const { store, listed } = setup();
  listed({ resource: 'po' }, 1);
  expect(store.state.resources).toEqual([]);
});

it.each([
  ['namespaces', { namespace: 'team' }, 2],
  ['namespaces', { namespace: 'team-00' }, 1],
  ['namespaces', { resource: 'namespaces' }, 2],
  ['resources', { resource: 'customresourcedefinitions.apiextensions.k8s.io' }, 2],
  ['resources', { resource: 'namespaces' }, 1],
] as const)('has read %s, after an empty list of %j, %i times', async (what, query, reads) => {
  const { names, call, listed } = setup();
  await names.offer(what, true);
  listed(query, 0);
  await names.offer(what, false);
  expect(call).toHaveBeenCalledTimes(reads);
});
