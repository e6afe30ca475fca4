/** When the panel offers Pods, Warning Events and the link "See what a selector costs". */
import { describe, expect, it, vi } from 'vitest';
import type { ListQuery } from '#protocol/model';
import {
  doublingOffer,
  podsQuery,
  warningEventsQuery,
} from '../../../../webview/panel/query/firstLists';
import type { PanelState } from '../../../../webview/panel/state/panelState';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { freshRun, type Run } from '../../../../webview/panel/run/run';
import { listOfRun } from '../../../../webview/panel/run/shownList';
import { initialState } from '../../../../webview/panel/state/state';
import {
  allNamespacesActions,
  firstListActions,
} from '../../../../webview/panel/views/rows/firstSteps';
import { noWatch } from '../../../../webview/panel/watch/watchState';
import * as data from '../../support/data';
import { onContext, shopRows, workedOut } from '../../support/served';

type Connected = Extract<PanelState['status'], { state: 'connected' }>;
const context = (over: Partial<Connected> = {}) => ({ ...(onContext() as Connected), ...over });
const etcd = data.connected() as Connected;

function listed(
  query: Partial<ListQuery> = {},
  over: Partial<Run> = {},
  status = etcd,
): PanelState {
  const begun = freshRun('a', { ...emptyQuery, ...query }, false, '', status.connectionNumber);
  const total = data.total({ continue: '' });
  const run: Run = { ...begun, phase: 'done', rowChunks: [shopRows], total, ...over };
  return { ...initialState(), status, run };
}

describe('the first lists', () => {
  it.each([
    ['', context({ contextNamespace: 'shop' }), 'shop', 'shop'],
    ['web', context({ contextNamespace: 'shop' }), 'web', 'web'],
    ['', context(), '', 'default'],
    ['default', context(), '', 'default'],
    ['', etcd, '', 'default'],
    ['', data.connected('demo', true) as Connected, '', ''],
  ])('cover the right namespaces: %#', (typed, status, ofPods, ofEvents) => {
    expect(podsQuery(typed, status).namespace).toBe(ofPods);
    expect(warningEventsQuery(typed, status).namespace).toBe(ofEvents);
  });

  it('run a typed query for Pods as it is, and replace one for another resource', () => {
    const [run, goTo] = [vi.fn(), vi.fn()];
    const press = (state: PanelState) =>
      firstListActions(state, { lists: { run }, trail: { goTo } })[0]?.act();
    const ready = { ...initialState(), status: etcd };
    press({ ...ready, query: { ...emptyQuery, labelSelector: 'a=b' } });
    press({ ...ready, query: { ...emptyQuery, resource: '' } });
    expect(run).toHaveBeenCalledTimes(2);
    press({ ...ready, query: { ...emptyQuery, resource: 'nodes', labelSelector: 'a=b' } });
    expect(goTo.mock.calls).toEqual([[emptyQuery]]);
  });

  const events = warningEventsQuery('shop', etcd);
  const refused = { phase: 'failed', failure: { code: 'etcd', sentence: 'Forbidden.' } } as const;
  it.each([
    ['no Warning Events', listed(events), ['List Pods']],
    ['refused Events', listed(events, refused), ['List Pods']],
    ['no Pods in a namespace', listed({ namespace: 'shop' }), ['List Warning Events']],
    ['no Pods at all', listed(), []],
    ['refused Pods', listed({ namespace: 'shop' }, refused), []],
    ['no match', listed({ namespace: 'shop', labelSelector: 'a=b' }), []],
    ['a running list', listed(events, { phase: 'running' }), []],
    ['a run of the history', listed(events, { past: true }), []],
    ['a list of another connection', listed(events, { connectionNumber: 77 }), []],
  ])('offer the other list only where it helps: %s', (_, state, texts) => {
    const actions = firstListActions(state, { lists: { run: vi.fn() }, trail: { goTo: vi.fn() } });
    expect(actions.map(({ text }) => text)).toEqual(texts);
  });
});

describe('the offer of all namespaces', () => {
  const shop = { namespace: 'shop' };
  const selected = { ...shop, labelSelector: 'app=web' };
  const list = listOfRun(freshRun('a', emptyQuery, false));
  const trail = [{ list, arrival: { query: emptyQuery }, kept: undefined }];
  const offers = (state: PanelState, goTo = vi.fn()) =>
    allNamespacesActions(state, { lists: { run: vi.fn() }, trail: { goTo } });

  it('keeps the selector and the limit', () => {
    const goTo = vi.fn();
    offers(listed({ ...selected, limit: '7' }), goTo)[0]?.act();
    const query = { ...emptyQuery, labelSelector: 'app=web', limit: '7' };
    expect(goTo.mock.calls).toEqual([[query, {}]]);
  });

  it.each([
    ['one namespace', listed(shop), 1],
    ['List Pods after another list', { ...listed(shop), trail }, 1],
    ['all namespaces', listed(), 0],
    ['a context', listed(shop, { served: true }), 0],
    ['a failed list', listed(shop, { phase: 'failed' }), 0],
    ['a run of the history', listed(shop, { past: true }), 0],
    ['a list of another connection', listed(shop, { connectionNumber: 77 }), 0],
    ['a later page', listed({ ...shop, continueToken: 'eyJ2' }), 0],
    ['an object by name', listed({ ...shop, named: true }), 0],
    ["a Deployment's Pods", { ...listed(selected), trail }, 0],
  ])('follows only a list that the namespace may have emptied: %s', (_, state, count) => {
    expect(offers(state)).toHaveLength(count);
  });
});

describe('the link to the doubling pages', () => {
  const served = { served: true, etcdCost: { lists: [workedOut(40, 40, [40])] } };
  const entry = data.history[0]!;

  it('keeps the resource and the namespace of the list', () => {
    const query = { resource: 'services', namespace: 'shop' };
    const offer = { ...emptyQuery, ...query, labelSelector: 'app=reports', limit: '2' };
    expect(doublingOffer(listed(query))).toEqual(offer);
    expect(doublingOffer(listed(query, served, context()))).toEqual(offer);
  });

  it('reads past the last match only if the list was complete', () => {
    const rowChunks = [[data.row(0), ...data.rows(1, 9).map((row) => ({ ...row, labels: [] }))]];
    expect(doublingOffer(listed({}, { rowChunks }))?.limit).toBe('2');
    const total = data.total({ continue: 'eyJ2' });
    expect(doublingOffer(listed({}, { rowChunks, total }))).toBeUndefined();
  });

  it.each([
    ['a label selector', listed({ labelSelector: 'app' })],
    ['a field selector', listed({ fieldSelector: 'spec.nodeName=a' })],
    ['a continue token', listed({ continueToken: 'eyJ2' })],
    ['the watch cache', listed({ serveFrom: 'watchCache' })],
    ['a prefix', listed({ resource: '/registry/' })],
    ['a stopped list', listed({}, { phase: 'stopped' })],
    ['another connection', listed({}, { connectionNumber: 77 })],
    ['a watch', { ...listed(), watch: { ...noWatch, rows: shopRows } }],
    ['pages that are not inferred', listed({}, { served: true }, context())],
    ['Kubernetes 1.29', listed({}, served, context({ kubernetesVersion: 'v1.29.4' }))],
  ])('is not offered with %s', (_, state) => {
    expect(doublingOffer(state)).toBeUndefined();
  });

  it('is no longer offered after a label selector on the same connection', () => {
    const after = (each: typeof entry) => doublingOffer({ ...listed(), history: [each] });
    expect(after(entry)).toBeUndefined();
    expect(after({ ...entry, source: etcd.source })).toBeUndefined();
    expect(after({ ...entry, source: { kind: 'context', id: 'prod' } })).toBeDefined();
    expect(after({ ...entry, query: emptyQuery })).toBeDefined();
  });
});
