/** The panel's buttons for a snapshot whose file was replaced, and for a password that has changed. */
import { toChildArray, type ComponentChildren } from 'preact';
import { beforeAll, expect, it, vi } from 'vitest';
import type { ConnectionStatus } from '#protocol/connections/status';
import { ENTER_PASSWORD, REOPEN_SNAPSHOT, type Failure } from '#protocol/messages/failure';
import type { Controller } from '../../../../webview/panel/controller';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { freshRun } from '../../../../webview/panel/run/run';
import { initialState } from '../../../../webview/panel/state/state';
import { Store } from '../../../../webview/panel/state/store';
import { Banners } from '../../../../webview/panel/views/run/banner';
import { FailureView, type Action } from '../../../../webview/panel/views/run/failure';
import * as data from '../../support/data';
import { stubFrames } from '../../support/frames';

// The library needs a browser.
vi.mock('@vscode/webview-ui-toolkit', () => ({}));
beforeAll(stubFrames);

const failure = { code: 'badRequest', sentence: 'Replaced.', replacedSnapshot: '/a.db' } as const;

function buttonsIn(view: ComponentChildren): readonly Action[] {
  return toChildArray(view).flatMap((child) => {
    if (typeof child !== 'object') return [];

    const props: { actions?: readonly Action[]; children?: ComponentChildren } = child.props;
    return props.actions ?? buttonsIn(props.children);
  });
}

it.each<[string, ConnectionStatus, number]>([
  ['a failed list', data.connected('a.db'), 1],
  ['a failed list', { state: 'disconnected' }, 0],
  ['the banner', data.connected('a.db'), 0],
])('opens the new file from %s, and repeats only a list: %#', async (place, status, lists) => {
  const store = new Store({ ...initialState(), status: data.connected(), trouble: failure });
  const connect = vi.fn(() => {
    store.dispatch({ type: 'status', status });
    return Promise.resolve();
  });
  const startAgain = vi.fn();
  const controller = { store, connect, lists: { startAgain } } as unknown as Controller;
  const view =
    place === 'the banner'
      ? Banners({ state: store.state, controller })
      : FailureView({ controller, run: freshRun('a', emptyQuery, false), failure });

  const [button] = buttonsIn(view);
  expect(button?.text).toBe(REOPEN_SNAPSHOT);
  button?.act();
  await connect.mock.results[0]?.value;
  expect(connect.mock.calls).toEqual([[{ source: { kind: 'snapshot', id: '/a.db' } }]]);
  expect(startAgain).toHaveBeenCalledTimes(lists);
});

const refused = { code: 'etcd', sentence: 'Refused.', needs: 'password' } as const;

function buttonsFor(place: string, trouble: Failure, status: ConnectionStatus = data.connected()) {
  const store = new Store({ ...initialState(), status, trouble });
  const connect = vi.fn(() => Promise.resolve());
  const startAgain = vi.fn();
  const controller = { store, connect, lists: { startAgain } } as unknown as Controller;
  const run = {
    ...freshRun('a', emptyQuery, false),
    source: { kind: 'etcd', id: 'prod' },
  } as const;
  const view =
    place === 'the banner'
      ? Banners({ state: store.state, controller })
      : FailureView({ controller, run, failure: trouble });
  return { buttons: buttonsIn(view), connect, startAgain };
}

it.each([
  ['a failed list', 1],
  ['the banner', 0],
])('asks for a changed password from %s, and repeats only a list', async (place, lists) => {
  const { buttons, connect, startAgain } = buttonsFor(place, refused);
  expect(buttons[0]?.text).toBe(ENTER_PASSWORD);
  buttons[0]?.act();
  await connect.mock.results[0]?.value;
  expect(connect.mock.calls).toEqual([[{ source: { kind: 'etcd', id: 'prod' } }]]);
  expect(startAgain).toHaveBeenCalledTimes(lists);
});

it.each<[string, Failure, ConnectionStatus, string]>([
  ['a failed list', { code: 'etcd', sentence: 'No answer.' }, data.connected(), 'Run again'],
  ['a failed list', refused, data.connected('other'), 'Run again'],
  ['the banner', { code: 'etcd', sentence: 'No answer.' }, data.connected(), 'Dismiss'],
  ['the banner', refused, { state: 'disconnected' }, 'Dismiss'],
])(
  'offers no login from %s for another failure or connection: %#',
  (place, trouble, status, first) => {
    expect(buttonsFor(place, trouble, status).buttons[0]?.text).toBe(first);
  },
);
