/** A list through an API server in a query file's results, in the history and in Recent. */
import { describe, expect, it } from 'vitest';
import { CancellationToken } from 'vscode-jsonrpc/node';
import { runTooltip } from '#client/explorer/runText';
import { bounded, History, historyKey } from '#client/panel/history';
import { maxRequests } from '#protocol/messages/keptRequests';
import { Collected } from '#client/queries/collected';
import { Lists } from '#client/queries/lists';
import { receiptText } from '#client/queries/receiptText';
import { resultsText } from '#client/queries/resultText';
import type { HistoryEntry, ListRow } from '#protocol/model';
import type { KindsSearched } from '#protocol/queries/kindsSearched';
import type { ServedTotal } from '#protocol/costs/served';
import type { Lane } from '#protocol/costs/costPlan';
import { FakeMemory, query, total as receipt, handle } from '../support';
import { done, ListingServer, row } from './support';
import { exactLane, servedPlan } from '#test/costPlans';

const page = { n: 1, limit: 100, rows: 2, bytes: 4600, durationMs: 45 };
const total: ServedTotal = {
  servedBy: 'apiServer',
  requests: 1,
  returned: 2,
  bytes: 4600,
  durationMs: 45,
  resourceVersion: '84',
  continue: 'eyJ2',
  remainingItemCount: null,
};
const counts = { watchCache: { evaluated: 3003 }, otherLists: 0 };
const at = new Date(2026, 5, 1, 18, 31).getTime();
const source = { kind: 'context', id: 'arn:eks/prod' } as const;
const entry: HistoryEntry = { at, connection: 'prod', source, query, requests: [], total };

const measured = '1 request to the API server · 4.6 kB · 45 ms · resourceVersion 84';

it.each([
  [{ counts }, ['3,003 evaluated : ? returned   from the watch cache', measured]],
  [
    { whyUncounted: 'denied\n###' },
    [measured, "The API server's own counters are unknown: denied\\n###."],
  ],
])('writes what was measured below the rows: %j', (ending, lines) => {
  const collected = new Collected('pods', 10);
  collected.take({ kind: 'page', page: { ...page, bytes: 0 }, done: false });
  collected.take({ kind: 'rows', rows: [row('a'), row('b')] });
  collected.take({ kind: 'page', page, done: true });
  expect(collected.progress).toBe('2 rows · 1 request');
  collected.done(done({ total: { ...total, ...ending } }));
  expect(resultsText([collected], at)).toContain(' JSON SIZE ');
  expect(resultsText([collected], at).trim().split('\n').slice(-4)).toEqual([
    '2 rows · more may follow',
    ...lines,
    'continue: eyJ2',
  ]);
});

const etcdCost = { lists: [{ ownRequests: [page] }] };

it('writes what the list takes from etcd, and our own reads', () => {
  const collected = new Collected('pods', 10);
  collected.done(done({ total }));
  collected.etcdCost = { ...etcdCost, plan: servedPlan(exactLane({ keys: 6, requests: 2 })) };
  expect(resultsText([collected], at)).toContain(
    'reads 6 keys from etcd in 2 requests.\nNot in these totals: 1 extra request (4.6 kB) to infer what etcd read.',
  );
});

it('asks for the cost in words, since the results have no chart', async () => {
  const server = new ListingServer(() => done({ total }), []);
  server.answers['etcdList/etcdCost'] = () => etcdCost;
  const lists = new Lists(server, () => Promise.resolve(true));
  const options = { query, follow: false, handle };
  const listed = await lists.run(options, () => undefined, CancellationToken.None);
  await listed.workOut?.();
  expect(server.asked.at(-1)?.params).toMatchObject({ hasChart: false });
});

const costing = (lane: Lane) => ({ ...etcdCost, plan: servedPlan(lane) });

const cases = [{ lane: exactLane({ keys: 0 }) }, { lane: exactLane({ keys: 9 }) }];
const about6 = { likely: 6, low: 5, high: 8 };

it.each([
  ['1 request to the API server', undefined],
  ['1 request to the API server', costing({ is: 'unknown', why: 'timeout' })],
  [
    'API server: ~6 keys from etcd',
    costing({ is: 'about', work: { servedBy: 'etcd', keys: about6 } }),
  ],
  ['API server: 240 scanned', costing(exactLane({ keys: 0, scanned: 240 }))],
  [
    'API server: 9 keys from etcd and 3,003 scanned',
    costing(exactLane({ keys: 9, scanned: 3003 })),
  ],
  ['API server: no keys from etcd', costing(exactLane({ keys: 0 }))],
  ['API server: 0 or 9 keys from etcd', costing({ is: 'eitherOr', on: 'recentWrite', cases })],
  ['API server: cost depends on its version', costing({ is: 'eitherOr', on: 'version', cases })],
])('begins the lens with "%s"', (start, cost) => {
  const run = { at, connection: 1, total, etcdCost: cost };
  expect(receiptText(run, at)).toBe(`${start} · 2 rows · 4.6 kB · 45 ms · 18:31`);
});

it('shows rows and bytes, not keys, in Recent', () => {
  const cost = '2 rows in 1 request · 4.6 kB · 45 ms';
  expect(runTooltip({ ...entry, total: { ...total, counts } })).toContain(
    `${cost}.\nYour API server (unknown version, measured) read no keys from etcd, and scanned 3,003 objects in its watch cache.`,
  );
});

it('says in Recent that the replies showed who served', () => {
  const plan = servedPlan(exactLane({ keys: 0, scanned: 240 }));
  const shown = { ...plan, yours: { ...plan.yours!, settings: 'replies' as const } };
  expect(runTooltip({ ...entry, etcdCost: { ...etcdCost, plan: shown } })).toContain(
    '(Kubernetes 1.34, inferred) reads no keys',
  );
});

it('keeps the first and last pages of a long run, beside older entries', async () => {
  const pages = Array.from({ length: 1000 }, (_, index) => ({ ...page, n: index + 1 }));
  const older = { at: 1, connection: 'prod', query, requests: [], total: receipt };
  const memory = new FakeMemory();
  await memory.update(historyKey, bounded([{ ...entry, pages }, older]));
  const [first, second] = new History(memory).entries();
  expect([first?.pages?.length, first?.pages?.at(-1)?.n]).toEqual([maxRequests, 1000]);
  expect(second).toEqual(older);
});

describe('a list of every kind', () => {
  const forbidden = { why: 'forbidden', kinds: ['secrets'], groups: [] } as const;
  const whole = { searched: 2, gaps: [], computed: [], clusterScoped: 0 };
  const partial = { ...whole, gaps: [forbidden] };
  const ended = (kinds: KindsSearched) => ({ ...total, continue: '', kinds });

  function running(rows: readonly ListRow[]): Collected {
    const collected = new Collected('all', 10);
    const progress = { ...page, form: 'metadata', kinds: { done: 1, total: 3 } } as const;
    collected.take({ kind: 'page', page: progress, done: false });
    collected.take({ kind: 'rows', rows });
    return collected;
  }

  it('says how many kinds are done', () => {
    const collected = running([row('a')]);
    expect(collected.progress).toBe('1 row · 1 of 3 kinds done');
    expect(resultsText([collected], at)).toContain('1 row · running · 1 of 3 kinds done');
  });

  it.each([
    [[row('a')], whole, '1 row · complete\nNote: Searched all 2 kinds.\n'],
    [[row('a')], partial, '1 row · some may be missing\nWarning: 1 of 3 kinds was not fully'],
    [[], partial, 'may be missing.\n  Forbidden: secrets\n'],
    [[], partial, 'Nothing found in 2 of 3 kinds\n'],
    [[], { ...whole, missingNamespace: 'shopp' }, 'the namespace shopp does not exist'],
  ])('says what it has searched: %#', (rows, kinds, text) => {
    const collected = running(rows);
    collected.done(done({ total: ended(kinds) }));
    expect(resultsText([collected], at)).toContain(text);
    expect(resultsText([collected], at)).toContain('4.6 kB of metadata');
    expect(resultsText([collected], at)).not.toContain('SIZE');
  });

  it.each([whole, partial])('shows a gap, if any, in its lens and in Recent: %#', (kinds) => {
    const lens = receiptText({ at, connection: 1, total: ended(kinds) }, at);
    for (const text of [lens, runTooltip({ ...entry, total: ended(kinds) })]) {
      expect(text.includes('some kinds not searched')).toBe(kinds === partial);
    }
  });
});
