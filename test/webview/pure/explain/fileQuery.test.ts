/** What the Explain tab asks about a query of a file: who sends it, and what its last run cost. */
import { describe, expect, it } from 'vitest';
import type { ExplainParams } from '#protocol/messages/explain';
import type { PanelClient } from '#protocol/messages/panelRpc';
import type { QueryToExplain } from '#protocol/queries/queryToExplain';
import { waitFor } from '#test/waitFor';
import { givenByRun, givenByTotal } from '../../../../webview/panel/explain/estimateFromRun';
import { Explainer } from '../../../../webview/panel/explain/explainer';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { freshRun, type Run } from '../../../../webview/panel/run/run';
import { initialState } from '../../../../webview/panel/state/state';
import { Store } from '../../../../webview/panel/state/store';
import * as data from '../../support/data';
import { stubFrames } from '../../support/frames';
import { onContext, servedDone, workedOut } from '../../support/served';

stubFrames();

const query = { ...emptyQuery, resource: 'events', fieldSelector: 'type=Warning', limit: '500' };
const client = { isKubectl: true, toEnd: true };
const inFile = { continues: null, isWatch: false, client };
const status = { ...onContext(), connectionNumber: 4 };
const pages = workedOut(300, 300, [100, 200]);
const lastRun = {
  connectionNumber: 4,
  total: servedDone({ returned: 7, continue: '' }).total,
  etcdCost: { lists: [pages] },
};

async function opened(given: Partial<QueryToExplain>, run: Run | null = null) {
  const store = new Store({ ...initialState(), query, status, run });
  const asked: ExplainParams[] = [];
  const call = (_: string, params: ExplainParams) => new Promise(() => asked.push(params));
  const explainer = new Explainer(store, { call } as unknown as PanelClient, 0);
  explainer.open({ query, inFile, ...given });
  explainer.changed(store.state);
  await waitFor(() => asked.length === 1);
  return { store, explainer, asked };
}

describe("a query's last run", () => {
  it('replaces the counts from stored labels', async () => {
    const { asked } = await opened({ lastRun, counts: { keys: '250' } });
    expect(asked[0]).toMatchObject({
      given: { keys: '' },
      run: { isWalk: false, served: { returned: 7, workedOut: { etcd: pages.etcd } } },
    });
  });

  it.each([
    ['of another connection', { lastRun: { ...lastRun, connectionNumber: 3 } }],
    ['of the list that begins a watch', { lastRun, inFile: { ...inFile, isWatch: true } }],
  ])('is ignored if it is %s', async (_, given) => {
    const { asked } = await opened({ ...given, counts: { keys: '250' } });
    expect(asked[0]?.run).toBeUndefined();
    expect(asked[0]?.given.keys).toBe('250');
  });

  const shownRun = (total: NonNullable<Run['total']>): Run => ({
    ...freshRun('a', query, false),
    phase: 'done',
    connectionNumber: 4,
    total,
  });

  it.each([
    ['an earlier', '9000', 7],
    ['the same', '84213', 3],
    ['a later', '100000', 3],
  ])(
    "competes with the panel's run of %s revision, and the newer one counts",
    async (_, resourceVersion, returned) => {
      const { total } = servedDone({ returned: 3, continue: '', resourceVersion });
      const { asked } = await opened({ lastRun }, shownRun(total));
      expect(asked[0]?.run?.served?.returned).toBe(returned);
    },
  );

  it("on etcd keeps the figures of the panel's older run out of the estimate", async () => {
    const totalAt = (resourceVersion: string, examined: number) =>
      data.total({ examined, returned: 6, continue: '', resourceVersion });
    const newer = { connectionNumber: 4, total: totalAt('20', 300) };
    const older = {
      ...shownRun(totalAt('10', 200)),
      requests: [{ ...data.request(1, { matched: 6 }), ended: true }],
    };
    expect(givenByRun(older)).toBeDefined();
    const { asked } = await opened({ lastRun: newer }, older);
    expect(asked[0]).toMatchObject({ given: { keys: '' }, run: { given: { keys: '300' } } });
  });

  it('gives the keys and matches of a list on etcd', async () => {
    const total = data.total({ examined: 300, returned: 6, continue: '' });
    const { asked } = await opened({ lastRun: { connectionNumber: 4, total } });
    expect(asked[0]?.run).toMatchObject({ isWalk: true, given: { keys: '300', matchRate: '2%' } });
  });

  it.each([
    ['a first page with a count of the rest', { remainingItemCount: 40 }, '140'],
    ['a first page without one', { remainingItemCount: null }, undefined],
    ['an empty range', { continue: '', examined: 0 }, undefined],
    ['a list from our watch cache', { continue: '', servedBy: 'watchcache' }, undefined],
  ] as const)('on etcd counts the keys of %s as %j', (_, over, keys) => {
    const total = data.total({ examined: 100, continue: 'more', ...over });
    const given = keys && { keys, matchRate: '', objectSize: '', clustered: false };
    expect(givenByTotal(total, emptyQuery)).toEqual(given);
  });
});

it('knows that a query is from kubectl after a run, but not after an edit', async () => {
  const { store, explainer, asked } = await opened({ inFile: { ...inFile, continues: 'first' } });
  const afterRun = { ...store.state, run: freshRun('a', query, false) };
  explainer.changed(afterRun);
  await waitFor(() => asked.length === 2);
  expect(asked[1]?.inFile).toEqual(inFile);
  explainer.changed({ ...afterRun, query: { ...query, resource: 'pods' } });
  await waitFor(() => asked.length === 3);
  expect(asked[2]).not.toHaveProperty('inFile');
});

describe("an example's counts", () => {
  const example = { counts: { keys: '20000' }, isExample: true } as const;

  it.each([
    ['no run', null],
    ['a run of another query', freshRun('a', emptyQuery, false)],
  ])('are marked as an example beside %s', async (_, run) => {
    const { store } = await opened(example, run);
    expect(store.state.explain).toMatchObject({ given: { keys: '20000' }, givenBy: 'example' });
  });

  it('are not used beside a run of the same query', async () => {
    const { store } = await opened(example, freshRun('a', query, false));
    expect(store.state.explain).toMatchObject({ given: { keys: '' }, givenBy: 'nobody' });
  });

  it('are the only counts that are marked', async () => {
    const { store } = await opened({ counts: example.counts }, freshRun('a', query, false));
    expect(store.state.explain).toMatchObject({ given: { keys: '20000' }, givenBy: 'command' });
  });
});
