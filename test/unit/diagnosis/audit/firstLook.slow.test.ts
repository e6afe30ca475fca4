/** What an engineer sees first: the health line, the order of the cards, and what they name. */
import { describe, expect, it } from 'vitest';
import { atRest, auditHabits, type Habit } from './traffic';

const END = 900;
const SHOP = '/api/v1/namespaces/shop';
const INCIDENT = { from: 300, to: 400 };
const LAST = { from: 800, to: END };

const habit = (program: string, request: string, more: Partial<Habit> = {}): Habit => ({
  program,
  request,
  every: 1,
  to: END,
  ...more,
});
const WRITERS = ['a', 'b', 'c'].map((name) => habit(name, `patch ${SHOP}/services/${name}`));
const reportOn = async (...habits: Habit[]) =>
  (await auditHabits([...atRest(END), ...WRITERS, ...habits])).report;
const slowMs =
  (ms: number, { from, to } = INCIDENT) =>
  (at: number) =>
    at >= from && at < to ? ms : 3;
const lister = (name: string, more: Partial<Habit>): Habit =>
  habit(name, 'list /api/v1/pods', { ms: 600, ...more });

describe('the health line', () => {
  const reader = (name: string, ms: NonNullable<Habit['ms']>, more: Partial<Habit> = {}): Habit =>
    habit(name, `get ${SHOP}/pods/${name}`, { ms, ...more });

  it('is red if most kinds of request slow down', async () => {
    const readers = ['t', 'u', 'v', 'w', 'x', 'y', 'z'].map((name) => reader(name, slowMs(300)));
    expect((await reportOn(...readers)).health[0]).toEqual({
      status: 'trouble',
      text: expect.stringMatching(/but 300 ms for some requests$/) as string,
    });
  });

  it.each<[string, Habit[]]>([
    ['large lists', [lister('hog', { ...INCIDENT, ms: 4000 }), lister('backup', { every: 130 })]],
    ["the culprit's own gets", [reader('poller', 120, { ...INCIDENT, every: 0.2 })]],
    ['one client that reads a large object', [reader('portal', 120, { every: 5 })]],
    [
      'two clients that read a large object',
      ['x', 'y'].map((name) => reader(name, 110, { every: 30 })),
    ],
    [
      'a reader of a large object and one slow get',
      [reader('portal', 120, { every: 5 }), reader('kubectl', 120, { from: 400, to: 401 })],
    ],
    [
      'gets that were as slow before the culprit',
      [lister('hog', LAST), reader('portal', 110, { every: 30 })],
    ],
    [
      'a few slow gets',
      [lister('hog', INCIDENT), reader('portal', (at) => (at % 5 === 0 ? 300 : 3))],
    ],
    [
      'writes that always take their time',
      [lister('hog', INCIDENT), habit('ci', `create ${SHOP}/pods`, { ms: 200 })],
    ],
  ])('stays green for %s', async (_, habits) => {
    expect((await reportOn(...habits)).health[0]?.status).toBe('healthy');
  });
});

describe('the object of a finding', () => {
  const BIG = `${SHOP}/configmaps/big`;
  const poller = habit('poller', `get ${BIG}`, { ...INCIDENT, every: 0.05, ms: 30 });
  const others = habit('poller', `get ${SHOP}/configmaps/c#`, { copies: 200, ms: 30 });

  it('is in the title, the evidence and the JSON of a loop of gets', async () => {
    const [finding] = (await reportOn(poller)).findings;
    expect(finding).toMatchObject({
      title: 'poller reads ConfigMap shop/big 20 times a second',
      object: 'shop/big',
    });
    expect(finding?.evidence).toContain('Most of the requests are for ConfigMap shop/big.');
  });

  it.each<[string, Habit[]]>([
    ['more gets of other objects around the episode', [poller, { ...others, every: 0.25 }]],
    ['a small majority', [poller, { ...others, ...INCIDENT, every: 0.07 }]],
    ['gets that find nothing', [{ ...poller, more: { code: 404 } }]],
    ['writes', [{ ...poller, request: `update ${BIG}` }]],
    ['a client that is refused', [{ ...poller, every: 2, more: { code: 403 } }]],
  ])('is named with %s', async (_, habits) => {
    expect((await reportOn(...habits)).findings).toMatchObject([{ object: 'shop/big' }]);
  });

  it.each<[string, Habit[]]>([
    ['gets of many objects', [{ ...others, ...INCIDENT, every: 0.02 }]],
    [
      'an object that is read only outside the episode',
      [
        { ...others, ...INCIDENT, every: 0.02 },
        { ...poller, from: 0, to: END, every: 0.3 },
      ],
    ],
    [
      'the Pods of one workload',
      [
        habit('kubelet', 'patch /api/v1/namespaces/web/pods/web-#/status', {
          every: 0.02,
          copies: 9,
        }),
      ],
    ],
  ])('is not named for %s', async (_, habits) => {
    const { findings } = await reportOn(...habits);
    expect(findings.map(({ object }) => object)).toEqual([undefined]);
  });

  describe.each([
    ['get', 'reads'],
    ['update', 'updates'],
  ])('in the title of a loop of %s', (verb, does) => {
    it.each([
      [0.0625, 'ConfigMaps 36 times a second'],
      [1, 'ConfigMap shop/big 20 times a second'],
    ])('has its own figure or no name, with others every %d s', async (every, title) => {
      const { findings } = await reportOn(
        { ...poller, request: `${verb} ${BIG}` },
        { ...others, ...INCIDENT, request: `${verb} ${SHOP}/configmaps/c#`, every },
      );
      expect(findings).toMatchObject([{ title: `poller ${does} ${title}`, object: 'shop/big' }]);
    });
  });

  it("says 'mostly' if a workload has only a part of the title's writes", async () => {
    const status = (name: string, every: number): Habit =>
      habit('kubelet', `patch ${SHOP}/pods/${name}-#/status`, { every, copies: 9 });
    const { report } = await auditHabits([...atRest(END), status('web', 0.02), status('db', 0.1)]);
    expect(report.findings[0]?.title).toMatch(/60 times a second mostly for shop\/web$/);
  });

  it.each<[string, Habit[]]>([
    ['a slow server', atRest(END, 3, slowMs(2000))],
    ['server errors', [{ ...poller, every: 2, more: { code: 500 } }]],
    ['a throttled client', [{ ...poller, every: 2, more: { code: 429 } }]],
  ])('is not named for %s, where it only suffers', async (_, habits) => {
    const { findings } = (await auditHabits(habits)).report;
    expect(findings.map(({ object }) => object)).toEqual([undefined]);
    expect(findings[0]?.evidence.join()).not.toContain('Most of the requests');
  });

  it('is replaced by --anonymize', async () => {
    const { report } = await auditHabits([...atRest(END), poller], { anonymize: true });
    expect(report.findings[0]?.object).toMatch(/^namespace-\d+\/object-\d+$/);
    expect(JSON.stringify(report)).not.toMatch(/shop|big/);
  });
});

describe('a cause that goes on', () => {
  const order = async (...habits: Habit[]) =>
    (await reportOn(...habits)).findings.map(({ program }) => program);
  const failing = (name: string, more: Partial<Habit>): Habit =>
    habit(name, `create ${SHOP}/secrets`, { more: { code: 500 }, ...more });
  /** The server is slow while `hog` lists. */
  const slowedBy = (period: typeof INCIDENT): Habit[] => [
    lister('hog', { ...period, ms: 3000 }),
    habit('portal', `get ${SHOP}/pods/a`, { ms: slowMs(2000, period) }),
  ];

  it('comes before a finished one', async () => {
    const habits = [lister('over', INCIDENT), lister('now', { ...LAST, every: 2 })];
    expect(await order(...habits)).toEqual(['now', 'over']);
  });

  it('stays behind a finished burst if it is a habit, however heavy', async () => {
    const habits = [lister('over', { ...INCIDENT, every: 2 }), lister('always', {})];
    expect(await order(...habits)).toEqual(['over', 'always']);
  });

  it('comes before a finished one of another kind', async () => {
    expect(await order(...slowedBy(INCIDENT), failing('ci', LAST))).toEqual(['ci', 'hog']);
  });

  it.each([LAST, { from: 0, to: END }])('stays behind far more load, from $from s', async (at) => {
    const habits = [lister('over', INCIDENT), lister('now', { ...at, every: 5 })];
    expect(await order(...habits)).toEqual(['over', 'now']);
  });

  it('stays behind far more suffering, however long it has lasted', async () => {
    expect(await order(...slowedBy(INCIDENT), failing('ci', { every: 5 }))).toEqual(['hog', 'ci']);
  });

  it('stays behind an outage, whose harm is unknown', async () => {
    const around = [...atRest(END), ...WRITERS].flatMap((each) => [
      { ...each, to: 200 },
      { ...each, from: 440 },
    ]);
    const { report } = await auditHabits([...around, failing('ci', { ...LAST, every: 8 })]);
    expect(report.findings).toMatchObject([
      { kind: 'restart' },
      { program: 'ci', isOngoing: true },
    ]);
  });

  it.each([
    ['comes before a finished guess', { from: 100, to: 115 }, LAST, ['measured', 'guessed']],
    [
      'comes first although it is a guess',
      { from: 870, to: END },
      INCIDENT,
      ['guessed', 'measured'],
    ],
  ])('%s', async (_, stall, failures, bases) => {
    const habits = [
      ...atRest(END, 60, slowMs(2000, stall)),
      failing('ci', { ...failures, every: 0.2 }),
    ];
    const { findings } = (await auditHabits(habits)).report;
    expect(findings.map(({ basis }) => basis)).toEqual(bases);
  });

  it('stays behind a more severe one', async () => {
    expect(await order(...slowedBy(INCIDENT), lister('now', LAST))).toEqual(['hog', 'now']);
  });

  it('is an incident of its own if it begins in another one and outlasts it', async () => {
    const { episodes } = await reportOn(...slowedBy(INCIDENT), failing('ci', { from: 350 }));
    expect(episodes).toMatchObject([{ isOngoing: false }, { isOngoing: true }]);
  });
});

it('says on a card if the share of the load is for a part of the log', async () => {
  const { findings } = await reportOn(lister('burst', INCIDENT), lister('steady', { every: 5 }));
  expect(findings.map(({ figures }) => figures[1]?.replace(/^\d+/, 'N'))).toEqual([
    'N % of the load in that period',
    'N % of the load',
  ]);
});
