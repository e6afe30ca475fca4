/** What the Explain tab requests and shows, without a DOM. */
import { describe, expect, it, vi } from 'vitest';
import { rangeText } from '#common/text/estimatedFigure';
import { bytesText, thousands } from '#common/text/numbers';
import { verdictText } from '#protocol/costs/compareWithReceipt';
import { FailureError } from '#protocol/messages/errors';
import { PanelClient, type PanelListeners } from '#protocol/messages/panelRpc';
import type { ExplainParams } from '#protocol/messages/explain';
import type { ConnectionStatus } from '#protocol/connections/status';
import { waitFor } from '#test/waitFor';
import { Controller } from '../../../../webview/panel/controller';
import {
  compareWithEstimate,
  type ComparedRun,
} from '../../../../webview/panel/explain/compareWithEstimate';
import { freshRun, type Run } from '../../../../webview/panel/run/run';
import type { SavedState } from '../../../../webview/panel/state/savedState';
import { initialState } from '../../../../webview/panel/state/state';
import { emptyQuery } from '../../../../webview/panel/query/query';
import { Store } from '../../../../webview/panel/state/store';
import { scriptedAnswer } from '#test/lists/scriptedRun';
import * as data from '../../support/data';
import { stubFrames } from '../../support/frames';
import { ScriptedHost } from '../../support/host';
import { servedDone } from '../../support/served';

stubFrames();

async function started(
  prepare: (host: ScriptedHost) => void = () => undefined,
  saved?: SavedState,
) {
  const store = new Store(initialState(saved));
  const nothing = (): void => undefined;
  const listeners: PanelListeners = {
    status: (status) => {
      store.dispatch({ type: 'status', status });
    },
    listEvents: (events) => {
      store.dispatch({ type: 'events', events });
    },
    history: nothing,
    focusQuery: nothing,
    inspectToken: nothing,
    explainQuery: nothing,
    explainText: nothing,
    runQuery: nothing,
    showPast: nothing,
    connections: nothing,
    serverGone: nothing,
    trusted: nothing,
    shown: nothing,
    explainAnew: () => {
      controller.explainer.again();
    },
    watchCaches: nothing,
    resourcesSoFar: nothing,
  };
  const host = new ScriptedHost((message) => {
    rpc.receive(message);
  });
  const rpc: PanelClient = new PanelClient((message) => {
    host.receive(message);
  }, listeners);
  prepare(host);
  const controller: Controller = new Controller(store, rpc, nothing);
  await controller.start();
  await host.answered();
  store.show();
  const asked = () =>
    host.calls
      .filter(({ method }) => method === 'explain')
      .map(({ params }) => params as ExplainParams);
  return { store, host, controller, asked };
}

const unknown = { answer: 'unknown', reason: 'It is being probed.' } as const;

const open = (store: Store): void => {
  store.dispatch({ type: 'tab', tab: 'explain' });
};

describe('the Explain tab', () => {
  it('requests an explanation when it is opened, without measuring', async () => {
    const { store, asked } = await started();
    expect(asked()).toEqual([]);
    open(store);
    await waitFor(() => store.state.explain.answer !== null);
    expect(asked()).toMatchObject([{ measure: false, query: emptyQuery }]);
    expect(store.state.explain.answer?.estimate).toBeUndefined();
  });

  it('refreshes when the query or the figures change, but not when it is reopened', async () => {
    const { store, controller, asked } = await started();
    open(store);
    await waitFor(() => store.state.explain.answer !== null);
    controller.form.edit({ labelSelector: 'a=b' });
    await waitFor(() => asked().length === 2);
    controller.explainer.give({ keys: '50000' });
    await waitFor(() => store.state.explain.answer?.estimate !== undefined);
    expect(asked().at(-1)).toMatchObject({ measure: false, given: { keys: '50000' } });
    store.dispatch({ type: 'tab', tab: 'rows' });
    store.show();
    open(store);
    store.show();
    expect(asked()).toHaveLength(3);
  });

  it('opens on the query and counts of a command, and runs nothing', async () => {
    const { store, controller, host, asked } = await started();
    controller.explainer.give({ objectSize: '9KiB' });
    const query = { ...emptyQuery, resource: 'secrets' };
    const inFile = { continues: 'first', isWatch: false };
    controller.explainGiven({ query, counts: { keys: '700' }, inFile });
    await waitFor(() => store.state.explain.answer !== null);
    expect(store.state).toMatchObject({ tab: 'explain', query, run: null });
    expect(asked()).toMatchObject([{ query, inFile, given: { keys: '700', objectSize: '' } }]);
    expect(host.calls.map(({ method }) => method)).not.toContain('list');
    controller.form.edit({ limit: '5' });
    await waitFor(() => asked().length === 2);
    expect(asked()[1]).not.toHaveProperty('inFile');
  });

  it("keeps an audit log's caller and version until the query is edited", async () => {
    const { store, controller, asked } = await started();
    const inLog = { caller: 'inventory', requests: 40, version: 'v1.31.4', source: null };
    controller.explainGiven({ query: emptyQuery, inLog });
    await waitFor(() => store.state.explain.answer !== null);
    expect(asked()).toMatchObject([{ inLog }]);
    expect(store.state.explain.inLog).toEqual(inLog);
    controller.form.edit({ limit: '5' });
    await waitFor(() => store.state.explain.query?.limit === '5');
    expect(asked()[1]).not.toHaveProperty('inLog');
    expect(store.state.explain.inLog).toBeUndefined();
  });

  it('measures on request, and drops the measurement when the connection changes', async () => {
    const { store, controller, host, asked } = await started();
    open(store);
    await waitFor(() => store.state.explain.answer !== null);
    controller.explainer.measure();
    expect(store.state.explain.measuring).toBe(true);
    await waitFor(() => store.state.explain.answer?.estimate !== undefined);
    expect(store.state.explain.measuring).toBe(false);
    await host.tell('status', data.connected('other', false, 7));
    await waitFor(() => store.state.explain.answer?.estimate === undefined);
    expect(asked().map(({ measure }) => measure)).toEqual([false, true, false]);
  });

  it('fills the estimate from the run, until the query changes or the user types', async () => {
    const { store, controller, asked } = await started();
    const run = async (labelSelector: string): Promise<void> => {
      controller.form.edit({ labelSelector });
      const { query } = store.state;
      const start = { listId: labelSelector, query, extent: 1 };
      store.dispatch({ type: 'run', at: 0, cause: 'fresh', ...start });
      const events = data.pageEvents().map((body, seq) => ({ listId: labelSelector, seq, body }));
      store.dispatch({ type: 'events', events });
      store.dispatch({ type: 'done', listId: labelSelector, done: data.done() });
      await waitFor(() => asked().at(-1)?.query.labelSelector === labelSelector);
    };
    open(store);
    await run('app=nginx');
    expect(asked().at(-1)).toMatchObject({
      measure: false,
      given: { keys: '50000', matchRate: '1%', objectSize: '1950B' },
    });
    controller.form.edit({ labelSelector: 'app=other' });
    await waitFor(() => asked().at(-1)?.query.labelSelector === 'app=other');
    expect(asked().at(-1)?.given.keys).toBe('');
    controller.explainer.give({ keys: '7' });
    await run('app=web');
    expect(asked().at(-1)?.given).toMatchObject({ keys: '7', matchRate: '' });
  });

  it('takes the summary from a run after a measurement, and keeps the estimate', async () => {
    const { store, controller, host, asked } = await started();
    controller.form.edit({ labelSelector: 'app=nginx' });
    open(store);
    controller.explainer.measure();
    await waitFor(() => store.state.explain.answer?.estimate !== undefined);
    const { answer } = store.state.explain;
    const start = { listId: 'a', query: store.state.query, extent: 1 };
    store.dispatch({ type: 'run', at: 0, cause: 'fresh', ...start });
    const events = data.pageEvents().map((body, seq) => ({ listId: 'a', seq, body }));
    store.dispatch({ type: 'events', events });
    store.dispatch({ type: 'done', listId: 'a', done: data.done() });
    await waitFor(() => store.state.explain.answer !== answer);
    await host.answered();
    expect(asked().at(-1)).toMatchObject({ measure: false, run: { given: { matchRate: '1%' } } });
    expect(store.state.explain.answer?.estimate).toBe(answer?.estimate);
  });

  it("sends the time of a run's first page, until a second one is read", async () => {
    const { store, controller, asked } = await started();
    controller.form.edit({ labelSelector: 'app=nginx' });
    open(store);
    for (const [listId, cause] of [
      ['a', 'fresh'],
      ['b', 'nextPage'],
    ] as const) {
      const start = { listId, query: store.state.query, extent: 1 };
      store.dispatch({ type: 'run', at: 0, cause, ...start });
      const { record } = store.state.run!;
      store.dispatch({
        type: 'done',
        listId,
        done: scriptedAnswer(
          { ...start, follow: false, more: record ? { run: record } : undefined },
          [],
          servedDone({ continue: listId, durationMs: 9000 }),
        ).done,
      });
      await waitFor(() => asked().at(-1)?.run?.served?.continue === listId);
      expect(asked().at(-1)?.run?.firstPageMs).toBe(cause === 'fresh' ? 9000 : undefined);
    }
  });

  it('requests an explanation when the page reloads with this tab open', async () => {
    const saved = { query: emptyQuery, tab: 'explain', tokenText: '', details: false } as const;
    const { store, asked } = await started(() => undefined, saved);
    await waitFor(() => store.state.explain.answer !== null);
    expect(asked()).toMatchObject([{ measure: false, query: emptyQuery }]);
  });

  it('drops a measurement if the connection changed while another tab was open', async () => {
    const { store, controller, host, asked } = await started();
    open(store);
    await waitFor(() => store.state.explain.answer !== null);
    controller.explainer.measure();
    await waitFor(() => store.state.explain.answer?.estimate !== undefined);
    store.dispatch({ type: 'tab', tab: 'rows' });
    store.show();
    await host.tell('status', data.connected('other', false, 7));
    await waitFor(() => store.state.connectionChanges > 0);
    store.show();
    expect(asked()).toHaveLength(2);
    open(store);
    await waitFor(() => store.state.explain.answer?.estimate === undefined);
    expect(asked().map(({ measure }) => measure)).toEqual([false, true, false]);
  });

  it('refreshes when the API server settings change', async () => {
    const { store, host, asked } = await started();
    await host.tell('explainAnew', null);
    open(store);
    await waitFor(() => store.state.explain.answer !== null);
    await host.tell('explainAnew', null);
    await waitFor(() => asked().length === 2);
    store.dispatch({ type: 'tab', tab: 'rows' });
    store.show();
    await host.tell('explainAnew', null);
    store.show();
    expect(asked()).toHaveLength(2);
    open(store);
    await waitFor(() => asked().length === 3);
    await host.answered();
    expect(asked().map(({ measure }) => measure)).toEqual([false, false, false]);
  });

  it('keeps the measurement when an edit leaves the query unchanged', async () => {
    const { store, controller, asked } = await started();
    open(store);
    await waitFor(() => store.state.explain.answer !== null);
    controller.explainer.measure();
    await waitFor(() => store.state.explain.answer?.estimate !== undefined);
    vi.useFakeTimers();
    controller.form.edit({ resource: store.state.query.resource });
    store.show();
    vi.advanceTimersByTime(1000);
    vi.useRealTimers();
    expect(asked()).toHaveLength(2);
  });

  it('retries a failed request only when it is reopened', async () => {
    let isUp = false;
    const { store, asked } = await started((scripted) => {
      const { explain } = scripted.handlers;
      scripted.handlers.explain = (params, token) =>
        isUp
          ? explain(params, token)
          : Promise.reject(new FailureError({ code: 'internal', sentence: 'No.' }));
    });
    open(store);
    await waitFor(() => store.state.explain.failure !== null);
    store.show();
    expect(asked()).toHaveLength(1);
    isUp = true;
    store.dispatch({ type: 'tab', tab: 'rows' });
    store.show();
    open(store);
    await waitFor(() => store.state.explain.answer !== null);
    expect(store.state.explain.failure).toBeNull();
  });

  it('stops measuring without showing an error', async () => {
    const { store, controller, host } = await started((scripted) => {
      scripted.openEnded.add('explain');
      const { explain } = scripted.handlers;
      const stopped = new FailureError({ code: 'cancelled', sentence: 'It was stopped.' });
      scripted.handlers.explain = (params, token) =>
        params.measure
          ? new Promise((_, reject) =>
              token.onCancellationRequested(() => {
                reject(stopped);
              }),
            )
          : explain(params, token);
    });
    open(store);
    await waitFor(() => store.state.explain.answer !== null);
    controller.explainer.measure();
    controller.explainer.stop();
    await waitFor(() => !store.state.explain.measuring);
    expect(store.state.explain.failure).toBeNull();
    expect(host.cancelled).toEqual(['explain']);
  });

  it('refreshes after a probe learns more about etcd, and keeps the measurement', async () => {
    const { store, controller, host, asked } = await started();
    const status = data.connected('prod', false, 7);
    const probing = { ...status, probing: true, members: [], rangeStream: unknown } as const;
    await host.tell('status', probing);
    open(store);
    await waitFor(() => store.state.explain.answer !== null);
    const before = asked().length;
    await host.tell('status', status);
    await waitFor(() => asked().length === before + 1);
    await waitFor(() => store.state.explain.query !== null);
    controller.explainer.measure();
    await waitFor(() => store.state.explain.answer?.estimate !== undefined);
    const learnt = { ...status, rangeStream: { answer: 'notSupported' } } as ConnectionStatus;
    await host.tell('status', learnt);
    store.show();
    expect(asked().at(-1)?.measure).toBe(true);
    expect(store.state.explain.answer?.estimate).toBeDefined();
  });

  it('shows why measuring failed, and keeps the explanation', async () => {
    const { store, controller } = await started((scripted) => {
      const { explain } = scripted.handlers;
      scripted.handlers.explain = (params, token) =>
        params.measure
          ? Promise.reject(new FailureError({ code: 'etcd', sentence: 'No answer.' }))
          : explain(params, token);
    });
    open(store);
    await waitFor(() => store.state.explain.answer !== null);
    controller.explainer.measure();
    await waitFor(() => store.state.explain.failure !== null);
    expect(store.state.explain).toMatchObject({
      measuring: false,
      failure: { sentence: 'No answer.' },
    });
    expect(store.state.explain.answer).not.toBeNull();
  });
});

describe('compareWithEstimate', () => {
  const { estimate } = data.explained({
    query: emptyQuery,
    follow: true,
    measure: true,
    given: { keys: '', matchRate: '', objectSize: '', clustered: false },
  });
  const requests = data
    .pageEvents()
    .flatMap((body) =>
      body.kind === 'request' && body.done ? [{ ...body.request, ended: true }] : [],
    );
  const run: Run = {
    ...freshRun('a', emptyQuery, false),
    phase: 'done',
    total: data.total(),
    requests,
  };

  const verdictsOf = (compared: ComparedRun | undefined) =>
    compared?.figures.map((figure) => [figure.column.title, verdictText(figure)]);

  it('compares a run with the estimate for the way that it used', () => {
    const held = compareWithEstimate(estimate, emptyQuery, run);
    expect(held?.row.name).toBe('atEtcd');
    expect(held?.figures.find(({ column }) => column.name === 'keys')?.receipt).toBe(12_700);
    expect(verdictsOf(held)).toContainEqual(['Keys', 'as estimated']);
    expect(verdictsOf(held)).toContainEqual(['Objects', 'exact']);
  });

  it('skips a run that is unfinished, failed, continued or of another query', () => {
    const failure = { code: 'etcd', sentence: 'x' } as const;
    const others: readonly Run[] = [
      { ...run, phase: 'running' },
      { ...run, phase: 'failed', failure },
      { ...run, query: { ...emptyQuery, limit: '5' } },
      { ...run, isContinued: true },
      { ...run, total: data.total({ servedBy: 'mixed' }) },
      { ...run, query: { ...emptyQuery, serveFrom: 'watchCache' } },
      { ...run, total: data.total({ streamed: true }) },
      { ...run, follow: true },
    ];
    for (const other of others) {
      expect(compareWithEstimate(estimate, emptyQuery, other)).toBeUndefined();
    }
    expect(compareWithEstimate(undefined, emptyQuery, run)).toBeUndefined();
  });

  it('compares a watch cache run with the cache estimate, on the figures that both have', () => {
    const total = data.total({ servedBy: 'watchcache', fetched: 20_000, requests: 1 });
    const held = compareWithEstimate(estimate, emptyQuery, { ...run, total });
    expect(held?.row.name).toBe('asked');
    expect(verdictsOf(held)).toEqual([
      ['Requests', 'exact'],
      ['Objects', 'exact'],
    ]);
    const mixed = data.total({ servedBy: 'mixed' });
    expect(compareWithEstimate(estimate, emptyQuery, { ...run, total: mixed })).toBeUndefined();
  });

  it('marks figures above and below the estimate', () => {
    const more = { ...run, total: data.total({ fetched: 30_000, returned: 99 }) };
    const verdicts = verdictsOf(compareWithEstimate(estimate, emptyQuery, more));
    expect(verdicts).toContainEqual(['Keys', 'more than estimated']);
    expect(verdicts).toContainEqual(['Objects', 'less than estimated']);
  });
});

describe('a range', () => {
  it('shows the unit once when both ends share it', () => {
    const range = (low: number, high: number) => ({ likely: low, low, high });
    expect(rangeText(range(17_200_000, 54_900_000), bytesText)).toBe('17.2 to 54.9 MB');
    expect(rangeText(range(619_400, 1_900_000), bytesText)).toBe('619.4 kB to 1.9 MB');
    expect(rangeText(range(6300, 20_000), thousands)).toBe('6,300 to 20,000');
    expect(rangeText(range(7, 7), thousands)).toBe('7');
  });
});
