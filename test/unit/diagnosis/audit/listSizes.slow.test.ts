/** The figures and the remarks of logged lists, and which rows show at first. */
import { describe, expect, it, vi } from 'vitest';
import { exactly, type Figure } from '#common/text/estimatedFigure';
import type { AuditReport, AuditRow } from '#protocol/reports/audit';
import { auditRequestTable, programTable } from '#diagnosis/audit/auditTables';
import type { CountedRequests } from '#diagnosis/audit/log/loggedRequest';
import { findLeaders } from '#diagnosis/audit/notableRows';
import type { StoredKeys } from '#explain/cost/estimateModel';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { auditHabits, type Auditing, type Habit } from './traffic';

const PODS = '/api/v1/pods';
const MILL = '/api/v1/namespaces/mill/pods';
const TOKEN = Buffer.from('{"v":"meta.k8s.io/v1","rv":7,"start":"a"}').toString('base64url');
const keys = { pods: 1000, nodes: 4, namespaces: 10, events: 500 };

const ONE_COUNTED: CountedRequests = {
  count: 1,
  isJoined: true,
  hasVerb: true,
  hasStage: true,
  totalMs: 3,
  period: 0,
  copies: 1,
  selectors: 1,
  shortWatches: 0,
  shortWatchMs: 0,
  namespaceNames: ['mill'],
  namespaces: 1,
  target: '',
  targetWrites: 0,
  samePage: 0,
  allRequests: 0,
};

const lists = (program: string, uri: string, more: Partial<Habit> = {}): Habit => ({
  program,
  request: `list ${uri}`,
  to: 40,
  every: 10,
  ...more,
});

/** A source whose every range has `count` objects of 2 kB. A selector matches 30 that have 10 kB. */
function source(count = 300) {
  const asked: ExplainRequest[] = [];
  const sample = (request: ExplainRequest): Promise<StoredKeys> => {
    asked.push(request);
    const isFiltered = request.labelSelector + request.fieldSelector !== '';
    const at = Array.from({ length: 30 }, (_, i) => i + 1);
    return Promise.resolve({
      keys: count,
      resourceKeys: keys.pods,
      jsonBytes: exactly(2000),
      matches: isFiltered ? { kind: 'known', at } : { kind: 'all' },
      ...(isFiltered && { matchSizes: { keys: 30, jsonBytes: exactly(10_000) } }),
      source: { kind: 'index', objects: count, places: 1 },
    });
  };

  return { asked, sample };
}

const reportOn = async (habits: Habit[], how: Auditing = source()): Promise<AuditReport> =>
  (await auditHabits(habits, { keys, ...how })).report;
const rowsOf = async (habits: Habit[], how?: Auditing): Promise<AuditRow[]> =>
  (await reportOn(habits, how)).programs.flatMap(({ rows }) => rows);
const megabytes = (row: AuditRow | undefined): number | null =>
  row?.sentBytes ? Number((row.sentBytes / 1e6).toFixed(1)) : null;

describe('the figures of four lists', () => {
  it.each([
    [MILL, 1200, 2.4],
    [`${MILL}?labelSelector=app%3Dweb`, 1200, 1.2],
    [`${MILL}?fieldSelector=status.podIP%3D192.0.2.1`, 1200, null],
    [`${PODS}?fieldSelector=status.podIP%3D192.0.2.1`, 4000, null],
    [`${PODS}?fieldSelector=metadata.name%3Da`, 4000, null],
    [PODS, 4000, 6],
    ['/api/v1/events', 0, 3],
  ])('of %s are %d scanned and %s MB sent', async (uri, scanned, sent) => {
    const [row] = await rowsOf([lists('wren', uri)]);
    expect([row?.scanned, megabytes(row)]).toEqual([scanned, sent]);
  });

  it.each([
    `list ${MILL}`,
    `get ${MILL}/a`,
    'get /api/v1/nodes/a',
    `list ${PODS}?fieldSelector=spec.nodeName%3Da`,
  ])('take no mean of the cluster for %s', async (request) => {
    const [row] = await rowsOf([lists('wren', '', { request })], {});
    expect([row?.sentBytes, row?.etcdBytes || null, row?.scanned || null]).toEqual([
      null,
      null,
      null,
    ]);
  });

  const sized = (jsonBytes: Figure, count: number): Auditing => ({
    keys: { configmaps: 100, events: 100 },
    sample: async (request) => ({
      ...(await source(count).sample(request)),
      resourceKeys: 100,
      jsonBytes,
    }),
  });

  it("use a whole resource's stored size if its sample met a rare large object", async () => {
    const how = sized({ likely: 90_000, low: 0, high: 400_000 }, 100);
    const [row] = await rowsOf([lists('wren', '/api/v1/configmaps')], how);
    expect(megabytes(row)).toBe(0.6);
  });

  it("have no bytes if a namespace's sample leaves its size open", async () => {
    const how = sized({ likely: 4000, low: 1000, high: 16_000, doubt: 'wide' }, 50);
    const [row] = await rowsOf([lists('wren', '/api/v1/namespaces/mill/events')], how);
    expect(row).toMatchObject({ etcdKeys: 200, etcdBytes: null, sentBytes: null });
  });

  it('add up to all Pods if a program lists those of each Node', async () => {
    const agents = lists('agent', `${PODS}?fieldSelector=spec.nodeName%3Dn#`, { copies: 4 });
    const [row] = await rowsOf([agents]);
    expect([row?.scanned, megabytes(row)]).toEqual([1000, 1.5]);
  });
});

describe('later pages', () => {
  const walk = [
    lists('pager', `${MILL}?limit=100`),
    lists('pager', `${MILL}?limit=100&continue=${TOKEN}`, { every: 5 }),
  ];
  const laterPages = async (how: Auditing): Promise<AuditRow | undefined> =>
    (await rowsOf(walk, how)).find(({ request }) => request.includes('next pages'));

  it("share the first page's sample, and are upper limits if a snapshot decides", async () => {
    const { asked, sample } = source();
    const row = await laterPages({ sample });
    expect(asked).toHaveLength(1);
    expect(megabytes(row)).toBe(1.6);
    expect(row).toMatchObject({ servedBy: 'cache or etcd', mayReadEtcd: true, isWorstCase: true });
    expect(row).toMatchObject({ etcdKeys: 800, scanned: 1200 });
  });

  it.each([
    ['1.33', 'etcd'],
    ['1.38', 'watch cache'],
  ])('on %s are served by %s', async (version, servedBy) => {
    const row = await laterPages({ ...source(), version });
    expect(row).toMatchObject({ servedBy, isWorstCase: false });
    expect(row?.mayReadEtcd).toBeUndefined();
  });

  it('have no figures if the list now fits one page', async () => {
    expect(await laterPages(source(80))).toMatchObject({ sentBytes: null, scanned: null });
  });

  it("count in the bytes of a finding's evidence, which is a lower limit if they are unknown", async () => {
    const heavy = [
      lists('pager', `${MILL}?limit=100`, { to: 600, every: 2, ms: 400 }),
      lists('pager', `${MILL}?limit=100&continue=${TOKEN}`, { to: 600, every: 1, ms: 400 }),
    ];
    const evidenceWith = async (count: number): Promise<string | undefined> =>
      (await reportOn(heavy, source(count))).findings[0]?.evidence.join();
    expect(await evidenceWith(300)).toContain('about 180 MB sent');
    expect(await evidenceWith(80)).toContain('at least 48 MB sent');
  });

  it("make a program's sum an upper limit", async () => {
    const report = await reportOn(walk);
    const { columns, rows } = programTable(report);
    expect(report.programs[0]?.scanned).toBeNull();
    expect(rows[0]?.cells[columns.findIndex(({ header }) => header === 'Scanned')]?.text).toBe(
      '≤2,400',
    );
  });
});

describe('measuring', () => {
  const inNamespace = (n: number): Habit =>
    lists(`wren-${n}`, `/api/v1/namespaces/n${n}/pods`, { ms: 10 + n });

  it('takes the ten heaviest lists', async () => {
    const { asked, sample } = source();
    await reportOn(
      Array.from({ length: 12 }, (_, n) => inNamespace(n)),
      { sample },
    );
    expect(asked.map(({ namespace }) => namespace)).toEqual(
      [11, 10, 9, 8, 7, 6, 5, 4, 3, 2].map((n) => `n${n}`),
    );
  });

  it('gives the samples of lists that it spares to other lists', async () => {
    const { asked, sample } = source();
    const secrets = Array.from({ length: 10 }, (_, n) =>
      lists(`helm-${n}`, `/api/v1/namespaces/n${n}/secrets`, { ms: 500 }),
    );
    const sparing = vi.fn((request: ExplainRequest) =>
      request.resource === 'secrets' ? Promise.resolve('spared' as const) : sample(request),
    );
    await reportOn([...secrets, inNamespace(0)], { sample: sparing });
    expect(asked).toMatchObject([{ resource: 'pods', namespace: 'n0' }]);
    expect(sparing).toHaveBeenCalledTimes(2);
  });

  it('stops after ten lists that could not be measured', async () => {
    const sample = vi.fn(() => Promise.resolve(undefined));
    const all = Array.from({ length: 12 }, (_, n) => inNamespace(n));
    await reportOn(all, { sample });
    expect(sample).toHaveBeenCalledTimes(10);
  });

  it.each([
    ['a light list that was sent once', lists('wren', MILL, { to: 1 }), 0],
    ['a heavy one', lists('wren', MILL, { to: 1, ms: 2000 }), 1],
    ['refused lists', lists('wren', MILL, { every: 0.02, more: { code: 403 } }), 0],
    ['all Pods, whose size is known', lists('wren', PODS), 0],
    ['a resource without a size', lists('wren', '/api/v1/services'), 1],
    ['lists in 2 namespaces', lists('wren', '/api/v1/namespaces/n#/pods', { copies: 2 }), 2],
    ['lists in 11', lists('wren', '/api/v1/namespaces/n#/pods', { copies: 11, every: 1 }), 0],
  ])('of %s', async (_, habit, samples) => {
    const { asked, sample } = source();
    await reportOn([{ ...habit, more: { user: 'wren', ...habit.more } }], { sample });
    expect(asked).toHaveLength(samples);
  });

  it('counts at most 20 namespaces in etcd for lists that the cache serves', async () => {
    const counted: string[] = [];
    const each = (resource: string): Habit =>
      lists('wren', `/api/v1/namespaces/n#/${resource}`, {
        copies: 30,
        every: 1,
        more: { user: 'wren' },
      });
    const { facts } = await auditHabits([], { keys });
    await auditHabits([each('pods'), each('events')], {
      facts: (_, toCount) => {
        counted.push(...toCount(facts));
        return Promise.resolve(facts);
      },
    });
    const countOf = (prefix: string): number =>
      counted.filter((name) => name.startsWith(prefix)).length;
    expect([countOf('pods/'), countOf('events/')]).toEqual([20, 30]);
  });
});

describe('the remark on a row', () => {
  const onePage = lists('wren', `${MILL}?limit=100`);
  const remarkOn = async (habits: Habit[], how?: Auditing): Promise<string | undefined> =>
    (await rowsOf(habits, how)).find(({ remark }) => remark)?.remark;

  it('says that a list gets only its first page', async () => {
    expect(await remarkOn([onePage])).toBe(
      "It never asks for the next page, so it would get 100 of today's 300 objects.",
    );
  });

  it.each<[string, Habit[]]>([
    ['a probe', [lists('wren', `${MILL}?limit=9`)]],
    ['a limit that all objects fit', [lists('wren', `${MILL}?limit=300`)]],
    ['a limit that all matches fit', [lists('wren', `${MILL}?limit=30&labelSelector=a`)]],
    ['a limit that the cache ignores', [lists('wren', `${MILL}?limit=100&resourceVersion=0`)]],
    ['Events', [lists('wren', '/api/v1/events?limit=100')]],
    ['a single list', [lists('wren', `${PODS}?limit=100`, { to: 1 })]],
    ['kubectl', [{ ...onePage, program: 'kubectl' }]],
    [
      'Kubernetes',
      [{ ...onePage, program: 'kube-scheduler', more: { user: 'system:kube-scheduler' } }],
    ],
    ['traces', [{ ...onePage, more: { slowLog: 'trace' } }]],
    [
      'several namespaces',
      [
        lists('wren', '/api/v1/namespaces/n#/pods?limit=100', {
          copies: 2,
          more: { user: 'wren' },
        }),
      ],
    ],
    [
      'a refused token with another limit',
      [onePage, lists('wren', `${MILL}?limit=5&continue=${TOKEN}`, { more: { code: 410 } })],
    ],
    ['a right selector', [lists('wren', `${MILL}?fieldSelector=status.phase%3DFailed`)]],
  ])('is absent for %s', async (_, habits) => {
    expect(await remarkOn(habits)).toBeUndefined();
  });

  const counted = (selectors: number): Partial<Habit> => ({
    more: { counted: { ...ONE_COUNTED, selectors } },
  });

  it('is absent for a first page in a counted log', async () => {
    expect(await remarkOn([{ ...onePage, ...counted(1) }])).toBeUndefined();
  });

  it('is absent for a row of several selectors, of which it has only the first', async () => {
    const uri = `${MILL}?fieldSelector=status.phase%3DCompleted`;
    expect(await remarkOn([lists('wren', uri, counted(1))])).toContain('never Completed');
    expect(await remarkOn([lists('wren', uri, counted(2))])).toBeUndefined();
  });

  it('is absent for a first page if a full table has dropped reads', async () => {
    const light = Array.from({ length: 40 }, (_, n) =>
      lists('wren', `/apis/a.example/v1/kind${n}`, { to: 1 }),
    );
    const habits = [{ ...onePage, ms: 900 }, ...light];
    expect(await remarkOn(habits)).toContain('never asks');
    expect(await remarkOn(habits, { ...source(), maxRows: 20 })).toBeUndefined();
  });

  it('is given although the program sends tokens for another resource', async () => {
    const other = lists('wren', `/api/v1/nodes?limit=5&continue=${TOKEN}`);
    expect(await remarkOn([onePage, other])).toContain('never asks');
  });

  it('is absent if nobody has counted the objects', async () => {
    expect(await remarkOn([onePage], {})).toBeUndefined();
  });

  it.each([
    ['fieldSelector=status.phase%3DCompleted', /^status\.phase is never Completed/],
    ['labelSelector=a%3Db,a%3Dc', /matches nothing/],
  ])('names the mistake in %s, unless the report is anonymized', async (query, text) => {
    const reaper = lists('wren', `${MILL}?${query}`);
    expect(await remarkOn([reaper], {})).toMatch(text);
    expect(await remarkOn([reaper], { anonymize: true })).toBeUndefined();
    expect((await reportOn([reaper])).findings).toEqual([]);
  });
});

describe('the first rows', () => {
  const crowd = (count: number): Habit[] =>
    Array.from({ length: count }, (_, n) => ({
      program: `writer${n}`,
      request: `update /api/v1/namespaces/w${n}/configmaps/c-#`,
      copies: 100,
      more: { user: `writer${n}`, address: '10.0.0.1' },
      to: 40,
      every: 1 / (2 + n / 20),
    }));
  const light = [
    lists('finder', `${PODS}?fieldSelector=status.podIP%3D192.0.2.1`, { ms: 4, every: 5 }),
    lists('kube-scheduler', PODS, { ms: 3, more: { user: 'system:kube-scheduler' } }),
    lists('tail', '/api/v1/events?limit=5', { ms: 2 }),
    lists('reaper', `${MILL}?fieldSelector=status.phase%3DCompleted`, { ms: 1 }),
  ];
  const routine = ['kube-proxy', 'kube-controller-manager'].map((program) =>
    lists(program, '/api/v1/nodes', { to: 1, more: { user: `system:${program}` } }),
  );
  const programsShown = (report: AuditReport, top: number): string[] => {
    const { columns, rows } = auditRequestTable(report, { top, isVerbose: false, hasCounts: true });
    const column = columns.findIndex(({ header }) => header === 'Program');
    return rows.map(({ cells }) => cells[column]?.text.replace(/ \(.*/, '') ?? '');
  };

  it("have each column's leader and the remarks, in the order of their load", async () => {
    const report = await reportOn([...crowd(12), ...light, ...routine]);
    const shown = programsShown(report, 7);
    expect(shown.slice(0, 2)).toEqual(['writer11', 'writer10']);
    expect(shown.slice(2, -1).sort()).toEqual(['finder', 'kube-scheduler', 'reaper', 'tail']);
    expect(shown.at(-1)).toBe('Routine Kubernetes work');
    expect(programsShown(report, 3)).toEqual(['writer11', 'finder', 'Routine Kubernetes work']);
  });

  it("begin with the first finding's, even if a leader then has no room", async () => {
    const refused = lists('locked-out', '/api/v1/secrets', { every: 0.5, more: { code: 403 } });
    const report = await reportOn([...crowd(2), ...light, refused]);
    expect(report.findings[0]?.program).toBe('locked-out');
    expect(programsShown(report, 2)).toEqual(['locked-out', 'writer1']);
  });

  it.each([
    [{ hasCounts: true, isVerbose: false }, ['Scanned']],
    [{ hasCounts: true, isVerbose: true }, ['Scanned', 'Served by']],
    [{ hasCounts: false, isVerbose: false }, ['Served by']],
  ])('with %j have the columns %j', async (layout, headers) => {
    const { columns } = auditRequestTable(await reportOn(light), { top: 8, ...layout });
    const all = columns.map(({ header }) => header);
    expect(all.filter((header) => ['Scanned', 'Served by'].includes(header))).toEqual(headers);
  });

  it.each([
    [[9000, 500], false, ['From etcd']],
    [[9000, 500], true, ['etcd keys', 'From etcd']],
    [[9000, null], false, ['etcd keys', 'From etcd']],
    [[null, null], false, ['etcd keys']],
  ])(
    'with %j bytes from etcd (verbose: %s) have the columns %j',
    async (bytes, isVerbose, headers) => {
      const report = await reportOn(light.slice(0, 2));
      const programs = report.programs.map((program, i) => ({
        ...program,
        rows: program.rows.map((row) => ({ ...row, etcdKeys: 10, etcdBytes: bytes[i] ?? null })),
      }));
      const layout = { top: 8, isVerbose, hasCounts: true };
      const all = auditRequestTable({ ...report, programs }, layout).columns.map(
        ({ header }) => header,
      );
      expect(all.filter((header) => header.includes('etcd'))).toEqual(headers);
    },
  );

  it('are marked for the page', async () => {
    const { rows } = programTable(await reportOn([...crowd(2), ...light]));
    const marked = rows.flatMap(({ item }) =>
      item?.notable ? `${item.caller} ${item.notable}` : [],
    );
    expect(marked.map((text) => text.replace(/ \(.*\)/, '')).sort()).toEqual([
      'finder leader',
      'kube-scheduler leader',
      'reaper remark',
      'tail leader',
    ]);
  });

  it('keep a leader behind 200 heavier programs, or 50 heavier rows of its own', async () => {
    const own = crowd(60).map((each, n) => ({
      ...each,
      program: 'finder',
      request: `update /apis/a.example/v1/kind${n}/c`,
    }));
    const shown = programsShown(await reportOn([...crowd(210), ...own, ...light]), 8);
    expect(shown).toContain('tail');
    const rows = await rowsOf([...own, ...light]);
    expect(rows.map(({ scanned }) => scanned)).toContain(8000);
  });

  it('have the highest estimate beside a higher upper limit', () => {
    const unknown = { sentBytes: null, etcdKeys: null, etcdBytes: null, isWorstCase: false };
    const [bound, estimate, small] = [
      { row: { ...unknown, scanned: 900, mayReadEtcd: true } },
      { row: { ...unknown, scanned: 500 } },
      { row: { ...unknown, scanned: 5 } },
    ] as const;
    expect(findLeaders([bound, small, estimate])).toEqual([estimate, bound]);
  });

  it("show a program's known part as a lower limit", async () => {
    const get = lists('wren', '', { request: `get ${MILL}/a` });
    const { columns, rows } = programTable(await reportOn([lists('wren', PODS), get]));
    expect(rows[0]?.cells[columns.findIndex(({ header }) => header === 'Sent')]?.text).toBe(
      '≥6.0 MB',
    );
  });
});
