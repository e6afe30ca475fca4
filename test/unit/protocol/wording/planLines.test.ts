import { expect, it } from 'vitest';
import { drawingColumns } from '#cli/receipts/planOutput';
import type { CostPlan, KnownLane, Lane, LaneCase, YourServer } from '#protocol/costs/costPlan';
import { amountText } from '#protocol/wording/planFigures';
import { laneLabels } from '#protocol/wording/planLabels';
import { drawPlan, planTexts, yourServerText } from '#protocol/wording/planLines';
import { planNote } from '#protocol/wording/planSentences';

const server = { server: '', version: '1.34', settings: 'defaults' } as const;
const cached: KnownLane = { is: 'exact', work: { servedBy: 'cache', keys: 0, scanned: 20_000 } };

const onEtcd: CostPlan = {
  ran: 'uncached',
  state: 'done',
  kind: { one: 'Pod', many: 'Pods' },
  got: { rows: 100, pages: 1, ms: 566 },
  yours: { ...server, lane: cached },
  uncached: {
    is: 'measured',
    work: { servedBy: 'etcd', keys: 12_700, requests: 7, bytes: 34_800_000 },
  },
};

const keys = { likely: 3886, low: 3000, high: 6400 };
const scanned = { likely: 3035, low: 3035, high: 3035 };
const eitherOr: CostPlan = {
  ran: 'yours',
  state: 'done',
  kind: { one: 'Pod', many: 'Pods' },
  got: { rows: 420, pages: 14, bytes: 1_500_000, ms: 601 },
  yours: {
    ...server,
    lane: {
      is: 'eitherOr',
      on: 'recentWrite',
      cases: [
        { hasSnapshot: true, lane: cached },
        { hasSnapshot: false, lane: { is: 'about', work: { servedBy: 'both', keys, scanned } } },
      ],
    },
  },
};

it('draws a lane for the server and one for our run', () => {
  expect(drawPlan(onEtcd, { columns: 80 })).toEqual([
    'etcd ───────── 0 keys ────────> Your API server 1.34 ───────────> 100 Pods',
    '     assuming default settings  would scan 20,000 cached objects',
    'etcd ━━━━━━ 12,700 keys ━━━━━━> This run ───────────────────────> 100 Pods',
    '        7 requests · 34.8 MB    direct read, without a cache      566 ms',
  ]);
});

it('dashes an either-or, and wraps what arrived to fit', () => {
  expect(drawPlan(eitherOr, { columns: 80 })).toEqual([
    'etcd ╌╌╌╌ 0 or ~3,890 keys ╌╌╌> Your API server 1.34 ───────────────> 420 Pods',
    '       depends on the server    scans 20,000 or 3,035 cached objects  14 pages',
    '                                                                      1.5 MB',
    '                                                                      601 ms',
  ]);
});

it('names one cached object in the singular', () => {
  const lane: Lane = { is: 'exact', work: { ...cached.work, scanned: 1 } };
  const drawing = drawPlan({ ...onEtcd, yours: { ...server, lane } }, { columns: 80 });
  expect(drawing?.[1]).toMatch(/would scan 1 cached object$/);
});

it('wraps what the server does in a narrow terminal', () => {
  expect(drawPlan(onEtcd, { columns: 72 })?.slice(1, 3)).toEqual([
    '     assuming default settings  would scan 20,000 cached',
    '                                objects',
  ]);
});

it('draws nothing wider than the terminal', () => {
  for (let columns = 0; columns < 100; columns++) {
    const widths = drawPlan(eitherOr, { columns })?.map((line) => line.length) ?? [];
    expect(Math.max(0, ...widths)).toBeLessThanOrEqual(columns);
  }
});

it('draws only in a terminal that is not dumb', () => {
  expect(drawingColumns({ isTTY: true, columns: 90 }, {})).toBe(90);
  expect(drawingColumns({ isTTY: true, columns: 90 }, { TERM: 'dumb' })).toBe(0);
  expect(drawingColumns({ isTTY: false }, {})).toBe(0);
});

it('gives each lane its own rows if the cache ignores the limit', () => {
  const yours = { ...server, ignoresLimit: true, lane: cached };
  const rowsOf = (plan: CostPlan) =>
    drawPlan(plan, { columns: 80 })
      ?.join('\n')
      .match(/(?<=─> )[^>\n]+$/gm);
  expect(rowsOf({ ...onEtcd, yours })).toEqual(['all matches', '100 Pods']);
  expect(rowsOf({ ...onEtcd, yours: { ...yours, rows: 20_000 } })).toEqual([
    '20,000 Pods',
    '100 Pods',
  ]);
  expect(yourServerText({ ...onEtcd, yours })).toMatch(
    /the watch cache of your API server ignores the limit\. To get pages, leave out resourceVersion=0\.$/,
  );
});

it('says each lane in one sentence', () => {
  expect(planTexts(onEtcd)).toEqual([
    'Your API server (Kubernetes 1.34, default settings) would read no keys from etcd, and scan 20,000 Pods in its watch cache.',
    'This run, as a server without a watch cache, read 12,700 keys from etcd in 7 requests.',
  ]);
  expect(planTexts(eitherOr)).toEqual([
    'Your API server (Kubernetes 1.34, default settings): if any Pod changed in the last minutes, it reads no keys from etcd, and scans 20,000 Pods in its watch cache; otherwise it reads about 3,890 keys from etcd, and scans 3,035 Pods in its watch cache.',
  ]);
});

it('marks an estimate with ~ only if it is within a factor of two', () => {
  expect(amountText({ likely: 400, low: 200, high: 800 })).toBe('~400');
  expect(amountText({ likely: 400, low: 199, high: 800 })).toBe('199 to 800');
  expect(amountText({ likely: 400, low: 200, high: 801 })).toBe('200 to 801');
});

it.each([
  ['refused', 'not read'],
  ['otherServer', 'not read'],
  ['otherEtcd', 'keys unknown'],
] as const)('labels the arrow of a lane that is unknown for %s: %s', (why, label) => {
  const plan: CostPlan = { ...onEtcd, yours: { ...server, lane: { is: 'unknown', why } } };
  expect(drawPlan(plan, { columns: 100 })?.[0]).toContain(`┈ ${label} ┈`);
});

const fromEtcd: KnownLane = { is: 'exact', work: { servedBy: 'etcd', keys: 700, requests: 3 } };
const estimated: KnownLane = { is: 'about', work: { servedBy: 'etcd', keys } };
const byVersion = (older: LaneCase['lane'], newer: LaneCase['lane']): Lane => ({
  is: 'eitherOr',
  on: 'version',
  cases: [
    { versions: { from: '1.30', to: '1.30' }, lane: older },
    { versions: { from: '1.31' }, lane: newer },
  ],
});
const uncounted = (reads: 'all' | 'untilFull') =>
  ({ is: 'unknown', servedBy: 'etcd', why: 'notCounted', reads }) as const;

it.each<[Lane, YourServer['settings'], string, string, string]>([
  [cached, 'defaults', '0 keys', 'assuming default settings', 'assumes default settings'],
  [cached, 'flags', '0 keys', 'inferred', 'flags'],
  [cached, 'replies', '0 keys', 'inferred', 'showed that the watch cache answered'],
  [cached, 'probe', '0 keys', 'inferred', 'request of ours'],
  [{ ...fromEtcd, is: 'measured' }, 'counters', '700 keys', 'measured', 'metrics'],
  [fromEtcd, 'defaults', '700 keys', 'inferred', 'assumes default settings'],
  [estimated, 'replies', '~3,890 keys', 'estimated', 'allows 3,000 to 6,400 keys.'],
  [
    uncounted('all'),
    'defaults',
    'all Pods',
    'assuming default settings',
    'assumes default settings',
  ],
  [
    byVersion(fromEtcd, cached),
    'defaults',
    '0 or 700 keys',
    'depends on the server',
    'default settings',
  ],
  [byVersion(uncounted('all'), cached), 'flags', '0 or all Pods', 'depends on the server', 'flags'],
  [
    byVersion(uncounted('untilFull'), cached),
    'flags',
    '0 or more keys',
    'depends on the server',
    'flags',
  ],
  [
    byVersion(cached, cached),
    'defaults',
    '0 keys',
    'assuming default settings',
    'default settings',
  ],
])('says how it knows the keys: case %#', (lane, settings, label, basis, evidence) => {
  const [yours] = laneLabels({ ...onEtcd, yours: { ...server, settings, lane } });
  expect(yours).toMatchObject({ keys: label, basis });
  expect(yours?.evidence).toContain(evidence);
});

it.each<[string, Lane]>([
  ['either may have', byVersion(fromEtcd, cached)],
  ['both have', { is: 'exact', work: { servedBy: 'both', keys: 700, scanned: 9 } }],
])('does not claim that replies showed who answered if %s', (_, lane) => {
  const [yours] = laneLabels({ ...onEtcd, yours: { ...server, settings: 'replies', lane } });
  expect(yours?.evidence).toBe('');
});

it.each<[Lane, string]>([
  [fromEtcd, 'inferred'],
  [uncounted('all'), 'inferred'],
  [estimated, 'estimated'],
  [byVersion(fromEtcd, cached), 'not certain'],
])('says in the sentence how it knows the keys: case %#', (lane, basis) => {
  const [yours] = laneLabels({ ...onEtcd, yours: { ...server, settings: 'flags', lane } });
  expect(yours?.sentence).toContain(`(Kubernetes 1.34, ${basis})`);
});

it('assumes no settings in the sentence of a measured lane', () => {
  const lane: Lane = { is: 'measured', work: { servedBy: 'etcd', keys: 700 } };
  const [yours] = laneLabels({ ...onEtcd, yours: { ...server, settings: 'defaults', lane } });
  expect(yours?.sentence).toContain('(Kubernetes 1.34, measured)');
});

it('gives no basis and no evidence for an arrow without a figure', () => {
  const lane = { is: 'unknown', servedBy: 'etcd', why: 'timeout' } as const;
  const [yours] = laneLabels({ ...onEtcd, yours: { ...server, lane } });
  expect(yours).toMatchObject({ keys: 'keys unknown', basis: '', evidence: '' });
});

it('draws the basis of a lane that did not run', () => {
  const drawing = drawPlan({ ...eitherOr, uncached: fromEtcd }, { columns: 100 });
  expect(drawing?.at(-1)).toMatch(/3 requests · inferred +for comparison, not run$/);
});

it.each<[Lane, YourServer['settings'], string | undefined]>([
  [
    byVersion(fromEtcd, cached),
    'defaults',
    'By default, your API server answers from its cache if it has Kubernetes 1.31 or later.',
  ],
  [
    { is: 'eitherOr', on: 'keptRevision', cases: [{ lane: cached }, { lane: fromEtcd }] },
    'flags',
    'Your API server answers without etcd only if its cache still has the revision.',
  ],
  [byVersion(cached, cached), 'defaults', undefined],
  [byVersion(fromEtcd, estimated), 'defaults', undefined],
])('notes when the cache answers: case %#', (lane, settings, text) => {
  expect(planNote({ ...onEtcd, yours: { ...server, settings, lane } })?.text).toBe(text);
});

it('notes why etcd serves a list that the cache should', () => {
  const yours = { ...server, whyEtcd: 'oldEtcd', lane: fromEtcd } as const;
  expect(planNote({ ...onEtcd, yours })?.text).toContain('only with etcd 3.4.31');
});
