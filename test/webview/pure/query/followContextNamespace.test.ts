/** The namespace of a query of the user's own, after a switch to a context that names one. */
import { expect, it } from 'vitest';
import type { ListQuery } from '#protocol/model';
import type { PanelClient } from '#protocol/messages/panelRpc';
import type { ConnectionStatus } from '#protocol/connections/status';
import { followContextNamespace } from '../../../../webview/panel/query/contextNamespace';
import { Controller } from '../../../../webview/panel/controller';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { initialState } from '../../../../webview/panel/state/state';
import { Store } from '../../../../webview/panel/state/store';
import * as data from '../../support/data';
import { stubFrames } from '../../support/frames';
import { onContext } from '../../support/served';

stubFrames();

const shop = Object.assign(onContext(), { contextNamespace: 'shop', connectionNumber: 101 });
const mine = { ...emptyQuery, labelSelector: 'a=b' };

function open(status: ConnectionStatus, names: string[], example: 'due' | 'userNamespace' = 'due') {
  const store = new Store(initialState());
  const call = (method: string) =>
    method === 'namespaces' ? Promise.resolve(names) : new Promise(() => undefined);
  const rpc = { call } as unknown as PanelClient;
  const controller = new Controller(store, rpc, () => undefined);
  followContextNamespace(controller, rpc);
  store.dispatch({
    type: 'started',
    start: { ...data.start(status), keptQuery: { query: mine, example } },
  });
  store.show();
  const switchTo = (next: ConnectionStatus): void => {
    store.dispatch({ type: 'status', status: next });
    store.show();
  };
  const namespace = async (): Promise<string> => {
    await Promise.resolve();
    controller.dispose();
    return store.state.query.namespace;
  };
  return { store, controller, switchTo, namespace };
}

it.each<[string, Partial<ListQuery>, string[], string]>([
  ['selects it if the user may not list namespaces', {}, [], 'shop'],
  ['keeps all namespaces if the user may list them', {}, ['default', 'shop'], ''],
  ['keeps a namespace that the user chose', { namespace: 'web' }, [], 'web'],
  ['keeps the list of a continue token', { continueToken: 'abc' }, [], ''],
])('switching to a context with a namespace %s', async (_, patch, names, expected) => {
  const panel = open(data.connected('staging'), names);
  panel.controller.form.edit(patch);
  panel.switchTo(shop);
  expect(await panel.namespace()).toBe(expected);
});

it('selects it when the panel opens, unless the user had deleted it', async () => {
  expect(await open(shop, []).namespace()).toBe('shop');
  expect(await open(shop, [], 'userNamespace').namespace()).toBe('');
});

it('keeps a query that changed before the answer', async () => {
  const panel = open(shop, []);
  panel.controller.form.edit({ limit: '3' });
  expect(await panel.namespace()).toBe('');
});

it('ignores the answer of a context that is no longer open', async () => {
  const panel = open(shop, []);
  panel.switchTo({ state: 'disconnected' });
  expect(await panel.namespace()).toBe('');
});

it('keeps a query that was meant for this context', async () => {
  const panel = open(data.connected('staging'), []);
  const { source, name } = shop as Extract<ConnectionStatus, { state: 'connected' }>;
  panel.store.dispatch({
    type: 'intended',
    intended: { source, name, by: 'history', isShown: false },
  });
  panel.store.show();
  panel.switchTo(shop);
  expect(await panel.namespace()).toBe('');
});

it.each([
  ['shop', 'pay'],
  ['web', 'web'],
])('after a link to the namespace %s, another context lists %s', async (linked, expected) => {
  const panel = open(shop, ['default']);
  panel.controller.form.edit({ namespace: 'shop' });
  panel.controller.trail.goTo({ ...mine, namespace: linked, limit: '4' });
  panel.switchTo(
    Object.assign(onContext('pay'), { contextNamespace: 'pay', connectionNumber: 102 }),
  );
  expect(await panel.namespace()).toBe(expected);
});
