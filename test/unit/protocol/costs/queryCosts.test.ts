import { expect, it } from 'vitest';
import { queryCostTable, type QueryCostRow } from '#protocol/costs/queryCosts';
import { queryCostLeaders, wrapLeaders } from '#protocol/costs/queryLeaders';
import { toFigure, type CostPlan, type Lane, type UnknownLane } from '#protocol/costs/costPlan';
import { exactLane } from '#test/costPlans';

const SERVER = 'Kubernetes 1.34.3 (from etcd)';
const FOR_SERVER = `For ${SERVER}, assuming default settings:`;

function row(line: number, resource: string, lanes: Partial<CostPlan> = {}): QueryCostRow {
  const plan = { ran: 'yours', state: 'done', got: { rows: 2, bytes: 4600 }, ...lanes } as const;
  return { line, resource, label: 'q', state: 'done', plan };
}

interface Work {
  readonly keys: number;
  readonly requests?: number;
  readonly scanned?: number;
}

const onServer = (lane: Lane, server = SERVER): Partial<CostPlan> => ({
  yours: { server, settings: 'defaults', lane },
});

const known = (work: Work): Partial<CostPlan> => onServer(exactLane(work));

const ours = (work: Work): Partial<CostPlan> => ({ ran: 'uncached', uncached: exactLane(work) });

const around = (likely: number) => ({ likely, low: likely * 0.8, high: likely * 1.5 });

const UNCOUNTED: UnknownLane = { is: 'unknown', why: 'timeout' };

const RANGES = [{ to: '1.30' }, { from: '1.31', to: '1.33' }, { from: '1.34' }];

function byVersion(...works: (Work | undefined)[]): Partial<CostPlan> {
  const cases = works.map((work, index) => ({
    versions: RANGES[index]!,
    lane: work ? exactLane(work) : UNCOUNTED,
  }));
  return onServer({ is: 'eitherOr', on: 'version', cases }, '');
}

function eitherOr(keys: number): Partial<CostPlan> {
  const cases = [
    { hasSnapshot: true, lane: exactLane({ keys: 0, scanned: 9 }) },
    { hasSnapshot: false, lane: exactLane({ keys, scanned: 9 }) },
  ];
  return onServer({ is: 'eitherOr', on: 'recentWrite', cases });
}

const leaders = (...queries: QueryCostRow[]): string[] =>
  queryCostLeaders(queries, 'OPTION').map(({ text }) => text);

const events = row(
  1,
  'events',
  onServer({ is: 'about', work: { servedBy: 'etcd', keys: around(300), requests: around(7) } }),
);
const pods = row(5, 'pods', known({ keys: 0, requests: 0, scanned: 20_000 }));
const prefix = row(9, '/app/', ours({ keys: 900, requests: 2 }));
const failed: QueryCostRow = { state: 'failed', line: 12, label: 'a\nb', resource: undefined };

it('scales keys and scans apart, marks estimates, and tells 0 from unknown', () => {
  const metadata = row(5, 'pods', {
    ...pods.plan,
    got: { rows: 2, bytes: 4600, form: 'metadata' },
  });
  expect(queryCostTable([events, metadata, failed])).toEqual([
    'LINE  RESOURCE  STATE   KEYS          SCANNED          ROWS  REQUESTS   BYTES  QUERY',
    '   1  events    done    ~300  ██████        –             2        ~7  4.6 kB  q',
    '   5  pods      done       0           20,000  ░░░░░░     2         0  4.6 kB  q',
    '  12  –         failed     –                –             –         –       –  a\\nb',
    'Your API server: KEYS read from etcd, REQUESTS sent to etcd, objects SCANNED in its cache',
    'BYTES: whole objects or metadata, as JSON · ~ estimated · – no figure',
  ]);
});

it("keeps our run's keys apart from the API server's", () => {
  const [header, first, second] = queryCostTable([
    row(5, 'pods', { ...pods.plan, ...ours({ keys: 450 }) }),
    prefix,
  ]);
  expect(header).toMatch(/ KEYS +SCANNED +THIS RUN +ROWS /);
  expect(first).toMatch(/ pods +0 +20,000 +░+ +450 +███ /);
  expect(second).toMatch(/\/ +– +– +900 +██████ /);
});

it('drops STATE if all are done, and the columns without a figure, also from the legend, but keeps one of zeros', () => {
  expect(queryCostTable([row(5, 'pods', known({ keys: 0, scanned: 9 }))])).toEqual([
    'LINE  RESOURCE  KEYS  SCANNED          ROWS   BYTES  QUERY',
    '   5  pods         0        9  ░░░░░░     2  4.6 kB  q',
    'Your API server: KEYS read from etcd, objects SCANNED in its cache',
    'BYTES: whole objects, as JSON · ~ estimated · – no figure',
  ]);
  expect(queryCostTable([prefix]).join('\n')).not.toContain('SCANNED');
  expect(queryCostTable([{ ...failed, resource: 'pods' }]).slice(0, 2)).toEqual([
    'LINE  RESOURCE  STATE   QUERY',
    '  12  pods      failed  a\\nb',
  ]);
});

it('explains the columns of our run if no API server serves the lists', () => {
  expect(queryCostTable([prefix])).toContain('KEYS read from etcd, REQUESTS sent to etcd');
});

it('keeps the figures within 60 columns for a long resource', () => {
  const [, line] = queryCostTable([
    { ...pods, resource: '/registry/example.com/widgets/' },
    events,
  ]);
  expect(line?.slice(0, 60)).toMatch(/^ +5 +\/registry\/exampl… .* 20,000 +░+ +2$/);
});

it("ranks by the API server's work, and says what it did not compare", () => {
  const readsMuch = row(5, 'pods', { ...pods.plan, ...ours({ keys: 20_000 }) });
  expect(leaders(readsMuch, events, row(7, 'pods', known({ keys: 0 })), prefix, failed)).toEqual([
    FOR_SERVER,
    'Most keys read from etcd:',
    '  line 1, events, ~300 keys read, 2 rows returned',
    'Most objects scanned:',
    '  line 5, pods, 20,000',
    'Most keys, where no API server serves the list:',
    '  line 9, /app/, 900 keys read, 2 rows returned',
    'Failed, so not compared: line 12',
    'No figure, so not compared: line 7',
  ]);
});

it('names the server and its nearest version, also after a list of every kind', () => {
  const everyKind = row(1, '/registry/', onServer({ is: 'unknown', why: 'notKept' }, ''));
  const yours = { ...pods.plan!.yours!, version: '1.99', answersAs: '1.34' };
  const named = row(5, 'pods', { yours });
  expect(leaders(named)).toEqual([expect.stringContaining('1.99'), ...leaders(pods)]);
  expect(leaders(everyKind, named)).toEqual([
    ...leaders(named),
    'No figure, so not compared: line 1',
  ]);
});

it('ranks by our run, and names no server, if none could send any of the lists', () => {
  expect(leaders(prefix)).toEqual([
    'Most keys read from etcd:',
    '  line 9, /app/, 900 keys read, 2 rows returned',
  ]);
});

it('names one key in the singular', () => {
  expect(leaders(row(9, '/app/', ours({ keys: 1 })))[1]).toContain(', 1 key read, ');
});

it('names a leader for each range of versions that has its own', () => {
  const walk = (middle: number) =>
    row(1, 'pods', byVersion({ keys: 1460 }, { keys: middle }, { keys: 0, scanned: 2100 }));
  const uncached = row(3, 'events', byVersion({ keys: 300 }, { keys: 300 }, { keys: 300 }));
  expect(leaders(walk(830), uncached)).toEqual([
    'Your Kubernetes version is unknown: set OPTION',
    'Most keys read from etcd before 1.31:',
    '  line 1, pods, 1,460 keys read, 2 rows returned',
    'Most keys read from etcd on 1.31 to 1.33:',
    '  line 1, pods, 830 keys read, 2 rows returned',
    'Most keys read from etcd since 1.34:',
    '  line 3, events, 300 keys read, 2 rows returned',
    'Most objects scanned since 1.34:',
    '  line 1, pods, 2,100',
  ]);
  const named = queryCostLeaders([walk(830), uncached], '').map(({ leader }) => leader?.line);
  expect(named).toEqual([undefined, undefined, 1, undefined, 1, undefined, 3, undefined, 1]);
  expect(leaders(walk(290), uncached).slice(3, 5)).toEqual([
    'Most keys read from etcd since 1.31:',
    '  line 3, events, 300 keys read, 2 rows returned',
  ]);
});

it('fits every title, answer and condition into 48 columns, and breaks no title', () => {
  const many = { keys: 1_234_567, scanned: 1_234_567 };
  const queries = [
    row(
      1000,
      'validatingadmissionpolicybindings',
      byVersion(many, { keys: 9 }, { keys: 0, scanned: 7 }),
    ),
    row(1001, `/${'long/'.repeat(20)}`, ours(many)),
    ...[1, 2, 3, 4, 5, 6].map((n) => ({ ...failed, line: 2000 + n })),
  ];
  const whole = queryCostLeaders(queries, 'etcdList.kubernetesVersion');
  const lines = wrapLeaders(whole, 48);
  const texts = lines.map(({ text }) => text);
  expect(texts.filter((text) => text.length > 48)).toEqual([]);
  expect(texts.filter((text) => text.endsWith(':'))).toEqual([
    'Most keys read from etcd before 1.31:',
    'Most keys read from etcd on 1.31 to 1.33:',
    'Most keys read from etcd since 1.34:',
    'Most objects scanned since 1.34:',
    'Most keys, where no API server serves the list:',
  ]);
  expect(lines.filter(({ leader }) => leader?.line === 1001).map(({ text }) => text)).toEqual([
    '  line 1001, /long/long/long/long/long/long/l…,',
    '    1,234,567 keys read, 2 rows returned',
  ]);
});

it('tells a range of versions that reads no keys from one without a figure', () => {
  const cached = { keys: 0, scanned: 9 };
  expect(leaders(row(1, 'pods', byVersion(undefined, cached, cached))).slice(1, 5)).toEqual([
    'Most keys read from etcd before 1.31:',
    '  unknown',
    'Most keys read from etcd since 1.31:',
    '  none',
  ]);
});

it('states the condition for later pages, and never ranks a list of another etcd', () => {
  const walk = row(2, 'pods', eitherOr(40));
  const elsewhere = row(3, 'events', onServer({ is: 'unknown', why: 'otherEtcd', message: 'URL' }));
  expect(leaders(walk, elsewhere).slice(-2)).toEqual([
    `For line 2, the cost depends on whether the watch cache still has the list's revision. If not, etcd answers.`,
    'In another etcd (URL), so not compared: line 3',
  ]);
});

it('ranks the known keys, and names an either-or beside them only if it could lead', () => {
  const known300 = row(1, 'events', known({ keys: 300 }));
  const walks = [300, 900, 301].map((keys, i) => row(2 + i, 'pods', eitherOr(keys)));
  expect(leaders(known300, ...walks).slice(1, 7)).toEqual([
    'Most keys read from etcd:',
    '  line 1, events, 300 keys read, 2 rows returned',
    '  or possibly line 3, pods, 0 or 900 keys',
    '  or possibly line 4',
    'Most objects scanned:',
    '  line 2, pods, 9',
  ]);
  expect(leaders(pods, row(2, 'pods', eitherOr(900))).slice(1, 3)).toEqual([
    'Most keys read from etcd:',
    '  possibly line 2, pods, 0 or 900 keys',
  ]);
  expect(queryCostTable([known300, row(2, 'pods', eitherOr(900))])[2]).toMatch(/ 0 or 900 +9 /);
});

type Scans = number | ReturnType<typeof around>;

function scansEither(...scans: Scans[]): Partial<CostPlan> {
  const cases = scans.map((scanned, index) => ({
    hasSnapshot: index === 0,
    lane: {
      is: 'about',
      work: { servedBy: 'cache', keys: toFigure(0), scanned: toFigure(scanned) },
    } as const,
  }));
  return onServer({ is: 'eitherOr', on: 'recentWrite', cases });
}

const PODS_LEAD = '  line 2, pods, 4,996 or 1,999';
const PODS_COULD = '  or possibly line 2, pods, 4,996 or 1,999';
const NOT_CERTAIN = ['  possibly line 2, pods, 4,996 or 1,999', '  or possibly line 3'];

it.each<[Scans[], string[]]>([
  [[12], [PODS_LEAD]],
  [[0, 1998], [PODS_LEAD]],
  [[0, 1999], NOT_CERTAIN],
  [[around(1500)], NOT_CERTAIN],
  [[1999], ['  line 3, configmaps, 1,999', PODS_COULD]],
  [[5000], ['  line 3, configmaps, 5,000']],
])('ranks an either-or by its lowest figure, against %j', (scans, lines) => {
  const queries = [
    row(2, 'pods', scansEither(4996, 1999)),
    row(3, 'configmaps', scansEither(...scans)),
  ];
  expect(leaders(...queries).slice(2, -1)).toEqual(lines);
});

it.each([
  [1999, '1,999 to 4,996'],
  [0, '1,999 to 4,996 or 0'],
])('names %i beside a range only if it is outside', (other, text) => {
  const wide = { likely: 1999, low: 1999, high: 4996 };
  expect(queryCostTable([row(2, 'pods', scansEither(wide, other))])[1]).toContain(`  ${text}  `);
});

it.each([
  [['probe', 'probe'], ''],
  [['probe', 'replies'], ''],
  [['probe', 'defaults', 'replies'], ', assuming default settings for some queries'],
] as const)('heads figures that rest on %j with at most one basis', (bases, text) => {
  const lane = exactLane({ keys: 1 });
  const queries = bases.map((settings) =>
    row(1, 'pods', { yours: { server: SERVER, settings, lane } }),
  );
  expect(leaders(...queries)[0]).toBe(`For ${SERVER}${text}:`);
});

it('does not rank a range that is wider than a factor of two', () => {
  const keys = { likely: 500, low: 100, high: 900 };
  const wide = row(2, 'events', onServer({ is: 'about', work: { servedBy: 'etcd', keys } }));
  expect(leaders(events, wide).slice(1)).toEqual([
    'Most keys read from etcd:',
    '  line 1, events, ~300 keys read, 2 rows returned',
    '  or possibly line 2, events, 100 to 900 keys',
  ]);
});

it('names the lines that tie with a leader, and none that come close', () => {
  const ties = [1207, 1206, 1207].map((keys, i) => row(20 + i, 'events', known({ keys })));
  expect(leaders(...ties, ...[23, 24, 25].map((line) => ({ ...pods, line })))).toEqual([
    FOR_SERVER,
    'Most keys read from etcd:',
    '  line 20, events, 1,207 keys read, 2 rows returned',
    '  tied with line 22',
    'Most objects scanned:',
    '  line 23, pods, 20,000',
    '  tied with lines 24, 25',
  ]);
});

it('names no leader among empty lists, or among failures', () => {
  expect(leaders(row(1, 'pods', ours({ keys: 0, requests: 1 })))).toEqual([
    'The compared queries read no keys and scanned nothing.',
  ]);
  const many = [1, 2, 3, 4, 5, 6, 7].map((line) => ({ ...failed, line }));
  expect(leaders(...many)).toEqual(['Failed, so not compared: lines 1, 2, 3, 4, 5 and 2 more']);
});
