import { expect, it } from 'vitest';
import { drawingColumns } from '#cli/receipts/planOutput';
import type { CostPlan, KnownLane } from '#protocol/costs/costPlan';
import { amountText } from '#protocol/wording/planFigures';
import { drawPlan, planTexts, yourServerText } from '#protocol/wording/planLines';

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
    'etcd ───────── 0 keys ────────> Your API server 1.34 ────────> 100 Pods',
    '             by default         would scan 20,000 in cache',
    'etcd ━━━━━━ 12,700 keys ━━━━━━> This run ────────────────────> 100 Pods',
    '        7 requests · 34.8 MB    as a server without a cache    566 ms',
  ]);
});

it('dashes an either-or, and wraps what arrived to fit', () => {
  expect(drawPlan(eitherOr, { columns: 80 })).toEqual([
    'etcd ╌╌╌╌ 0 or ~3,890 keys ╌╌╌> Your API server 1.34 ────────> 420 Pods',
    '          for pages 2 to 14     scans 20,000 or 3,035          14 pages · 1.5 MB',
    '                                                               601 ms',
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
    /its watch cache ignores the limit\. To get pages, leave out resourceVersion=0\.$/,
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
