/** When the panel offers a cheaper list. */
import { describe, expect, it } from 'vitest';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { ListQuery, TotalEntry } from '#protocol/model';
import { cheaperRun, chooseOffer } from '../../../../webview/panel/explain/cheaperRun';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { freshRun, type Run } from '../../../../webview/panel/run/run';
import { initialState } from '../../../../webview/panel/state/state';
import * as data from '../../support/data';
import { fromEtcd, inCache, planOf } from '../../support/plans';
import { servedTotal, shopRows, workedOut } from '../../support/served';

const query = { ...emptyQuery, labelSelector: 'app', limit: '100' };
const byNode = { fieldSelector: 'spec.nodeName=a' };
const onEtcd = (over: Partial<ListQuery> = {}, total: Partial<TotalEntry> = {}): Run => ({
  ...freshRun('a', { ...query, ...over }, false, 'prod'),
  phase: 'done',
  total: data.total({ continue: '', fetched: 500, returned: 40, ...total }),
  rowChunks: [shopRows],
  rowCount: 40,
});
const onContext = (cost: Partial<EtcdCost>, over: Partial<ListQuery> = {}): Run => ({
  ...onEtcd(over),
  served: true,
  total: servedTotal({ continue: '', returned: 40 }),
  etcdCost: { lists: [workedOut(700, 700, [100, 200, 400])], ...cost },
});
const withTokens = (run: Run, length: number): Run => ({
  ...run,
  tokens: Array.from({ length }, (_, rows) => ({ token: `t${rows}`, rows })),
});

describe('the offer of a namespace', () => {
  it.each<[string, Run]>([
    ['etcd', onEtcd(byNode)],
    ['our watch cache', onEtcd({}, { servedBy: 'watchcache' })],
    ["a context's cache", onContext({ plan: planOf(inCache(700)) })],
    ['a context with an unknown scan', onContext({})],
    ["a context's etcd", onContext({ plan: planOf(fromEtcd(700, 3)) }, byNode)],
  ])('is made on %s', (_, run) => {
    expect(chooseOffer(run)).toEqual({
      label: 'All 40 matches are now in shop.',
      query: { ...run.query, namespace: 'shop' },
      extent: 1,
    });
  });

  it.each<[string, Run]>([
    ['an incomplete list', onEtcd({}, { continue: 'more' })],
    ['a stopped list', { ...onEtcd(), phase: 'stopped' }],
    ['a continued list', onEtcd({ continueToken: 'more' })],
    ['a list in one namespace', onEtcd({ namespace: 'shop' })],
    ['a prefix', onEtcd({ resource: '/registry/' })],
    ['two namespaces', { ...onEtcd(), rowChunks: [shopRows, data.rows(0, 1)] }],
    ['no rows', { ...onEtcd(), rowChunks: [], rowCount: 0 }],
    ['lost rows', { ...onEtcd(), lost: 1 }],
    ['skipped rows', { ...onEtcd(), skipped: 1 }],
    ['skipped keys', onEtcd({}, { mayHaveSkipped: true })],
    ['a damaged backup', { ...onEtcd(), damage: 'A page is lost.' }],
    ['a state', onEtcd({ fieldSelector: 'status.phase=Failed' })],
    ['a Node in local cache', onEtcd(byNode, { servedBy: 'watchcache' })],
    ["a Node in a context's cache", onContext({}, byNode)],
    ['figures that are still to come', { ...onContext({}), isWorkingOut: true }],
    ['499 keys', onEtcd({}, { fetched: 499 })],
    ['a list that returned half', { ...onEtcd(), rowCount: 250 }],
  ])('is not made for %s', (_, run) => {
    expect(chooseOffer(run)).toBeUndefined();
  });

  it('comes before larger pages, and reads all pages again', () => {
    expect(chooseOffer(withTokens(onEtcd({ limit: '4' }), 9))).toMatchObject({
      query: { namespace: 'shop', limit: '4' },
      extent: 'all',
    });
  });

  it("is in Explain only for the run's own query and connection", () => {
    const state = { ...initialState(), status: data.connected() };
    const label = (run: Run) =>
      cheaperRun('oneNamespace', { ...state, run, explain: { ...state.explain, query } })?.label;
    expect(label(onEtcd({}, { fetched: 40 }))).toBe('Run in shop');
    expect(label(onEtcd({}, { continue: 'more' }))).toBeUndefined();
    expect(label(onEtcd({ labelSelector: 'tier' }))).toBeUndefined();
    expect(label({ ...onEtcd(), connection: 'staging' })).toBeUndefined();
  });
});

it.each<[string, boolean, Run]>([
  ['pages', true, onEtcd({ limit: '' })],
  ['pages', true, { ...onEtcd({ limit: '' }), extent: 'all', phase: 'failed' }],
  ['pages', false, { ...onEtcd({ limit: '' }), phase: 'stopped' }],
  ['largerPages', true, withTokens(onEtcd(), 9)],
  ['oneNamespace', false, onEtcd()],
])("follows the tokens of Explain's way %s to get the same rows: %s", (name, follow, run) => {
  const state = { ...initialState(), status: data.connected(), run };
  const explain = { ...state.explain, query: run.query };
  expect(cheaperRun(name, { ...state, explain })?.extent).toBe(follow ? 'all' : 1);
});

it('offers no larger pages before a list was read to its end', () => {
  const run = onEtcd({}, { continue: 'more' });
  const state = { ...initialState(), status: data.connected(), run };
  const explain = { ...state.explain, query: run.query };
  expect(cheaperRun('largerPages', { ...state, explain })).toBeUndefined();
  expect(cheaperRun('largerPages', { ...state, explain, run: null })).toBeUndefined();
});

describe('the offer of larger pages', () => {
  const small = { namespace: 'shop', limit: '4' };

  it.each([onEtcd(small), onContext({}, small)])('begins at ten pages (%#)', (run) => {
    expect(chooseOffer(withTokens(run, 8))).toBeUndefined();
    expect(chooseOffer(withTokens(run, 9))).toMatchObject({
      query: { limit: '500' },
      extent: 'all',
    });
  });

  it('is not made for an incomplete list, whose rows would differ', () => {
    expect(chooseOffer(withTokens(onEtcd(small, { continue: 'more' }), 10))).toBeUndefined();
  });

  it.each<Run>([
    { ...onEtcd(small), rowChunks: [shopRows.map((row) => ({ ...row, size: 40_000 }))] },
    { ...onContext({}, small), total: servedTotal({ continue: '', bytes: 1_600_000 }) },
  ])('is not made for large objects (%#)', (run) => {
    expect(chooseOffer(withTokens(run, 9))).toBeUndefined();
  });
});

it.each([
  ['kubectl', { isKubectl: true, toEnd: false }, true],
  ['a list with --follow', { isKubectl: false, toEnd: true }, true],
  ['a single request', undefined, false],
])('tries the advice for %s on as many pages as that client reads', (_, client, follow) => {
  const start = initialState();
  const state = { ...start, status: data.connected(), explain: { ...start.explain, query } };
  expect(cheaperRun('pages', state, client)).toMatchObject({
    query: { limit: '500' },
    extent: follow ? 'all' : 1,
  });
});
