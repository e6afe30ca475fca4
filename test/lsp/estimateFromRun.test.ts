/** The estimate that is filled in from a run must agree with the run, wherever the matches are. */
import { expect, it } from 'vitest';
import { exactly } from '#common/text/estimatedFigure';
import type { CostRow, ListEstimate } from '#protocol/costs/estimate';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import type { ListQuery, TotalEntry } from '#protocol/model';
import { connectTo, query, refusalOf, useServer } from '#test/processes/lspClient';
import { givenByRun, withMeasuredRun } from '../../webview/panel/explain/estimateFromRun';
import { freshRun, progressOf } from '../../webview/panel/run/run';
import { afterDone, afterEvents } from '../../webview/panel/run/runEvents';
import { whyRun } from '../../webview/panel/run/whyRun';

const server = useServer();

/** 1,300 Pods; the matches are number 1,201 to 1,230. */
async function clusteredPods() {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  for (let i = 1; i <= 1300; i++) {
    const name = `p-${String(i).padStart(5, '0')}`;
    const app = i > 1200 && i <= 1230 ? 'rare' : 'common';
    const object = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'a', name, labels: { app } },
    };
    etcd.store.put(Buffer.from(`/registry/pods/a/${name}`), Buffer.from(JSON.stringify(object)));
  }
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  let lists = 0;
  return async (over: Partial<ListQuery>, follow = false) => {
    const listId = String(++lists);
    const asked = query({ readMode: 'auto', labelSelector: 'app=rare', ...over });
    const params = { listId, query: asked, follow, confirmed: true, cells: true };
    const done = await client.request('etcdList/list', params);
    const run = afterDone(
      afterEvents(freshRun(listId, asked, follow), client.events),
      listId,
      done,
    );
    const question = { query: asked, follow: true, measure: false, given: givenByRun(run)! };
    const { estimate } = await client.request('etcdList/explainList', question);
    return { run, total: run.total as TotalEntry, estimate: estimate! };
  };
}

const row = ({ rows }: ListEstimate, name: string): CostRow =>
  rows.find((each) => each.name === name)!;

it('bounds a sample without a match, and prefers a run to it', async () => {
  const { run } = await (await clusteredPods())({ limit: '100' });
  const client = await server.start();
  const sample = { objects: 50, matched: 0, isFair: true };
  const given = { keys: '1300', matchRate: '', objectSize: '', clustered: false, sample };
  const question = { query: run.query, follow: true, measure: false, given };
  const before = await client.request('etcdList/explainList', question);
  expect(before.summary.answer).toMatch(/sends 0 to \d+ Pods/);
  const ran = { isWalk: false, given: givenByRun(run)! };
  const { summary } = await client.request('etcdList/explainList', { ...question, run: ran });
  expect(summary.answer).toContain('sends 30 Pods.');
  expect(summary.basis).toContain('this run');
});

it('agrees with one page of clustered matches, and covers the list to its end', async () => {
  const list = await clusteredPods();
  const { run, estimate } = await list({ limit: '7' });
  expect(whyRun(run)).toContain('With a fixed page size of 7, this list would take 173 requests.');
  expect(row(estimate, 'naive')).toMatchObject({
    title: 'Fixed pages of 7',
    cost: { requests: exactly(173) },
  });
  expect(row(estimate, 'atEtcd').cost).toMatchObject({
    requests: exactly(8),
    examined: exactly(1207),
  });
  expect(estimate.stored).toMatch(/^1,300 keys .*, with 7 matches in the first 1,207$/);
  expect(estimate.assumptions[0]).toMatch(/^The run did not check the last 93 keys\. /);

  const { total } = await list({ limit: '7' }, true);
  const toEnd = row(estimate, 'toEnd').cost;
  expect(toEnd.returned).toEqual({ likely: 7, low: 7, high: 100 });
  expect(toEnd.requests.low).toBeLessThanOrEqual(total.requests);
  expect(toEnd.requests.high).toBeGreaterThanOrEqual(total.requests);
});

it.each(['7', '10', '30', '500'])('is exact after all pages with a limit of %s', async (limit) => {
  const list = await clusteredPods();
  const { total, estimate } = await list({ limit }, true);
  expect(row(estimate, 'toEnd').cost).toMatchObject({
    requests: exactly(total.requests),
    keys: exactly(total.fetched),
    returned: exactly(30),
  });
  expect(row(estimate, 'naiveToEnd').cost.requests.low).toBeGreaterThanOrEqual(
    total.naiveRequests!,
  );
});

it.each([
  [{ limit: '7' }, false, 'The same from etcd (measured)'],
  [{ limit: '7' }, true, 'From etcd, to the end (measured)'],
  [{ limit: '' }, false, 'The same from etcd (measured)'],
  [{ limit: '', readMode: 'pages' }, true, 'The same from etcd (measured)'],
] as const)('shows the measured sizes for %j, all pages: %s', async (over, follow, title) => {
  const list = await clusteredPods();
  const { run, total, estimate } = await list(over, follow);
  const { rows } = withMeasuredRun(estimate, run);
  expect(rows.filter((each) => each.title.includes('measured'))).toMatchObject([
    {
      title,
      cost: {
        bytes: exactly(progressOf(run).bytes),
        largestReply: exactly(total.largestReplyBytes),
      },
    },
  ]);
});

it('refuses checkpoints that go backwards', async () => {
  const client = await server.start();
  const checkpoints = [
    { keys: 5, matched: 1 },
    { keys: 5, matched: 2 },
  ];
  const given = { keys: '9', matchRate: '', objectSize: '', clustered: false, checkpoints };
  const params = { query: query({}), follow: true, measure: false, given };
  const { failure } = await refusalOf(client.request('etcdList/explainList', params));
  expect(failure.sentence).toBe('The pages of the run do not fit the number of keys.');
});
