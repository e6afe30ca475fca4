/** When the query bar shows the demo's example, and when it shows the user's own query. */
import { expect, it } from 'vitest';
import type { ListQuery } from '#protocol/model';
import type { ConnectionStatus } from '#protocol/connections/status';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { initialState, reduce } from '../../../../webview/panel/state/state';
import * as data from '../../support/data';
import { onContext } from '../../support/served';
import type { PanelState } from '../../../../webview/panel/state/panelState';

const off: ConnectionStatus = { state: 'disconnected' };
const demo = data.connected('demo', true);
const real = data.connected('staging');

type Step = ConnectionStatus | Partial<ListQuery> | 'reopen' | 'reload';

function take(state: PanelState, step: Step): PanelState {
  if (typeof step === 'object') {
    return reduce(
      state,
      'state' in step ? { type: 'status', status: step } : { type: 'edit', patch: step },
    );
  }
  const { query, example, status } = state;
  const page = step === 'reload' ? { ...initialState(), query } : initialState();
  const start = { ...data.start(step === 'reload' ? off : status), keptQuery: { query, example } };
  return reduce(page, { type: 'started', start });
}

it.each<[string, ConnectionStatus, Step[], string]>([
  ['fills a panel that opens on the demo', demo, [], 'app=nginx'],
  ['fills an empty query when the demo connects', off, [demo], 'app=nginx'],
  ['fills the query of a panel that was open before', off, ['reopen', demo], 'app=nginx'],
  ['stays when the limit changes', demo, [{ limit: '5' }, 'reopen'], 'app=nginx'],
  ['is not used for a real cluster', real, [], ''],
  ['is removed when a real cluster connects', demo, [{ limit: '5' }, off, real], ''],
  ['is removed for a real cluster after a reload', demo, ['reload', real], ''],
  [
    'is removed for a real cluster after Start again',
    demo,
    [{ ...emptyQuery, labelSelector: 'app=nginx' }, real],
    '',
  ],
  ['comes back with the demo', demo, [real, demo], 'app=nginx'],
  ['is removed when the resource changes', demo, [{ resource: 'nodes' }], ''],
  ['does not replace a typed selector', off, [{ labelSelector: 'tier=web' }, demo], 'tier=web'],
  ['is not added to a typed namespace', off, [{ namespace: 'web' }, demo], ''],
  ['stays away once it was deleted', demo, [{ labelSelector: '' }, off, demo, 'reopen'], ''],
  ['belongs to the user who typed it', demo, [{ labelSelector: 'app=nginx' }, real], 'app=nginx'],
])('the example %s', (_, status, steps, labels) => {
  const first = reduce(initialState(), { type: 'started', start: data.start(status) });
  expect(steps.reduce(take, first).query.labelSelector).toBe(labels);
});

const inNamespace = (contextNamespace: string, connectionNumber: number): ConnectionStatus =>
  Object.assign(onContext(), { contextNamespace, connectionNumber });
const [shop, mail] = [inNamespace('shop', 101), inNamespace('mail', 102)];

it.each<[string, ConnectionStatus, Step[], string]>([
  ['fills a panel that opens on the context', shop, [], 'shop'],
  ['fills an empty query when the context connects', off, [shop], 'shop'],
  ['replaces the example of the demo', demo, [shop], 'shop'],
  ['follows the context', shop, [{ labelSelector: 'a=b' }, 'reopen', off, mail], 'mail'],
  ['is removed for etcd', shop, ['reload', off, real], ''],
  ['is removed for the demo', shop, [off, demo], ''],
  ['does not narrow a query of the user', off, [{ labelSelector: 'a=b' }, shop], ''],
  ['stays away once it was deleted', shop, [{ namespace: '' }, 'reopen', off, shop], ''],
  [
    'follows the context after a list was narrowed to it',
    off,
    [{ labelSelector: 'a=b' }, shop, { namespace: 'shop' }, mail],
    'mail',
  ],
  [
    'stays if it was typed',
    off,
    [{ labelSelector: 'a=b' }, shop, { namespace: 'sho' }, { namespace: 'shop' }, mail],
    'shop',
  ],
  [
    'stays if a whole query named it',
    off,
    [{ labelSelector: 'a=b' }, shop, { resource: 'jobs', namespace: 'shop' }, mail],
    'shop',
  ],
  ['does not replace a typed namespace', shop, [{ namespace: 'web' }, off, mail], 'web'],
])("the context's namespace %s", (_, status, steps, namespace) => {
  const first = reduce(initialState(), { type: 'started', start: data.start(status) });
  expect(steps.reduce(take, first).query.namespace).toBe(namespace);
});

it.each<[string, ConnectionStatus, Partial<ListQuery>]>([
  ['selector', demo, { labelSelector: 'app=nginx' }],
  [
    'namespace',
    Object.assign(onContext('eu'), { contextNamespace: 'shop' }),
    { namespace: 'shop' },
  ],
])('keeps the %s of a query that was meant for a cluster, also on the next', (_, first, kept) => {
  const filled = take(take(initialState(), first), off);
  const { source, name } = real as Extract<ConnectionStatus, { state: 'connected' }>;
  const intended = { source, name, by: 'history', isShown: false } as const;
  const opened = take(reduce(filled, { type: 'intended', intended }), real);
  expect(take(opened, data.connected('prod')).query).toMatchObject(kept);
});

it('still takes out the example after a query that was meant for the demo', () => {
  const filled = take(take(initialState(), demo), off);
  const source = { kind: 'demo', id: 'demo' } as const;
  const intended = { source, name: 'demo', by: 'history', isShown: false } as const;
  const opened = take(reduce(filled, { type: 'intended', intended }), demo);
  expect(take(opened, real).query.labelSelector).toBe('');
});
