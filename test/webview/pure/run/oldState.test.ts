/** A filter, a revision, a token and an explanation leave with their list or their connection. */
import { expect, it } from 'vitest';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { ListQuery } from '#protocol/model';
import { PLAIN_VIEW } from '#protocol/queries/panelList';
import type { PanelState } from '../../../../webview/panel/state/panelState';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { intendedByPaste } from '../../../../webview/panel/query/sourceChoices';
import { savedState } from '../../../../webview/panel/state/savedState';
import { initialState, reduce, type Message } from '../../../../webview/panel/state/state';
import * as data from '../../support/data';
import { onContext } from '../../support/served';

const after = (state: PanelState, ...messages: Message[]): PanelState =>
  messages.reduce(reduce, state);
const status = (next: ConnectionStatus): Message => ({ type: 'status', status: next });
const CLOSED = status({ state: 'disconnected' });
const toContext = [status({ state: 'connecting', name: 'eks' }), status(onContext('eks'))];
const reconnect = [CLOSED, status(data.connected('prod', false, 1))];

function list(patch: Partial<ListQuery>): Message[] {
  const query = { ...emptyQuery, ...patch };
  const start = { listId: 'l', at: 1, extent: 1, cause: 'fresh' } as const;
  return [
    { type: 'edit', patch: query },
    { type: 'run', query, ...start },
    { type: 'done', listId: 'l', done: data.done() },
  ];
}

const open = after(
  initialState(),
  { type: 'started', start: data.start() },
  { type: 'resources', resources: data.resources },
);

it.each<[string, Message[], string]>([
  ['another resource', list({ resource: 'pvc' }), ''],
  ['another source', [...toContext, ...list({})], ''],
  ['another namespace', list({ namespace: 'web' }), 'node-1'],
  ['another name of the resource', list({ resource: 'Pod' }), 'node-1'],
  ['a reconnect', [...reconnect, ...list({})], 'node-1'],
])('has, after %s, the filter', (_, messages, filter) => {
  const filtered = after(open, ...list({}), { type: 'view', patch: { filter: 'node-1' } });
  expect(after(filtered, ...messages).view.filter).toBe(filter);
});

const revision = { resourceVersion: '7', resourceVersionMatch: 'Exact' } as const;

it.each([revision, { continueToken: 'abc' }])('drops %j when another source opens', (position) => {
  const state = after(open, ...list({ namespace: 'web', ...position }), ...toContext);
  expect(state.query).toEqual({ ...emptyQuery, namespace: 'web' });
});

it.each([revision, { continueToken: 'abc' }])('drops %j after a failed run too', (position) => {
  const failure = { code: 'etcd', sentence: 'Too new.' } as const;
  const failed = after(open, ...list(position).slice(0, -1), {
    type: 'refused',
    listId: 'l',
    failure,
  });
  expect(after(failed, ...toContext).query).toEqual(emptyQuery);
});

it('drops pasted label columns when a command opens another resource', () => {
  const pasted = after(open, ...list({}), { type: 'pastedLabels', keys: ['app'] });
  const query = { ...emptyQuery, resource: 'services' };
  const start = { listId: 'm', at: 2, extent: 1, cause: 'fresh', view: PLAIN_VIEW } as const;
  expect(after(pasted, { type: 'run', query, ...start }).pastedLabels).toBeNull();
});

it.each<[string, Message[], Partial<ListQuery>]>([
  ['on a reconnect', reconnect, revision],
  [
    'of a command that was pasted for the new source',
    [{ type: 'intended', intended: intendedByPaste('eks', []) }, ...toContext],
    revision,
  ],
  [
    'that the old source has not read',
    [{ type: 'edit', patch: { resourceVersion: '8', continueToken: 'abc' } }, ...toContext],
    { resourceVersion: '8', continueToken: 'abc' },
  ],
])('keeps a revision %s', (_, messages, kept) => {
  expect(after(open, ...list(revision), ...messages).query).toMatchObject(kept);
});

it('keeps the revision of a restored query', () => {
  const restored = initialState(savedState(after(open, ...list(revision))));
  const start = data.start({ state: 'disconnected' });
  expect(after(restored, { type: 'started', start }, ...toContext).query).toMatchObject(revision);
});

it('drops an explained error when the connection changes, and only then', () => {
  const errors = [{ summary: 'etcd is full.', meaning: '', advice: '' }];
  const explain: Message = { type: 'pastedErrors', errors };
  expect(after(open, CLOSED, explain, ...toContext).pastedErrors).toEqual([]);
  expect(after(open, explain, CLOSED).pastedErrors).toEqual([]);
  expect(after(open, CLOSED, explain, CLOSED).pastedErrors).toEqual(errors);
  expect(after(open, explain, status(data.connected())).pastedErrors).toEqual(errors);
});
