/** What a culprit's card says about the programs that it harms. */
import { describe, expect, it } from 'vitest';
import { chooseCards } from '#protocol/reports/auditMeasures';
import { atRest, auditHabits, type Auditing, type Habit } from './traffic';

const INCIDENT = { from: 300, to: 400 };
const SERVICE = 'get /api/v1/namespaces/shop/services/web';
const SHARED = { flow: 'tenants/tools' };

const flood = (more?: Habit['more']): Habit[] => [
  {
    ...INCIDENT,
    program: 'hog',
    request: 'list /api/v1/pods',
    every: 1,
    ms: 2400,
    more: { ...more },
  },
  {
    ...INCIDENT,
    program: 'hog',
    request: 'list /api/v1/pods',
    from: 300.5,
    every: 5,
    more: { ...more, code: 429 },
  },
];
const victim = (
  program: string,
  every: number,
  more?: Habit['more'],
  request = SERVICE,
): Habit => ({
  ...INCIDENT,
  program,
  request,
  every,
  more: { code: 429, ...more },
});

const reportOn = async (habits: Habit[], how?: Auditing) =>
  (await auditHabits([...atRest(600), ...habits], how)).report;
const harmOf = async (habits: Habit[], how?: Auditing) =>
  (await reportOn(habits, how)).findings[0]?.figures.at(-1);

it('names the only victim, and adds no card for it', async () => {
  const report = await reportOn([...flood(), victim('wren', 4)]);
  expect(chooseCards(report).map(({ figures }) => figures.at(-1))).toEqual([
    '25 requests from wren got 429',
  ]);
});

it('names two victims, the one with most requests of all its kinds first', async () => {
  const habits = [
    victim('lark', 2.5),
    victim('wren', 4),
    victim('wren', 5, {}, 'get /api/v1/namespaces/shop/configmaps/web'),
  ];
  expect(await harmOf([...flood(), ...habits])).toBe(
    '45 requests from wren and 40 from lark got 429',
  );
});

it('counts all victims if it can name only two of them', async () => {
  const victims = [victim('tit', 10), victim('lark', 5, SHARED), victim('wren', 4, SHARED)];
  expect(await harmOf([...flood(SHARED), ...victims])).toBe(
    '55 requests from 3 other clients got 429, including 25 from wren and 20 from lark in the shared priority level tenants',
  );
});

it.each([
  ['both are in it', SHARED, SHARED, ' in the shared priority level tenants'],
  ["the victim's is unknown", SHARED, {}, ''],
  ["the culprit's is unknown", {}, SHARED, ''],
])('names the priority level only if it is shared: %s', async (_, ofCulprit, ofVictim, level) => {
  expect(await harmOf([...flood(ofCulprit), victim('wren', 4, ofVictim)])).toBe(
    `25 requests from wren got 429${level}`,
  );
});

it.each([
  ['of another priority level', { flow: 'other/tools' }],
  ['whose 429s come from behind flow control', { ...SHARED, isThrottledElsewhere: true }],
])('does not name a client %s', async (_, more) => {
  expect(await harmOf([...flood(SHARED), victim('wren', 4, SHARED), victim('lark', 4, more)])).toBe(
    '25 requests from wren got 429 in the shared priority level tenants',
  );
});

it.each([
  ['are in another', { flow: 'other/tools' }],
  ['get their 429 from behind flow control', { ...SHARED, isThrottledElsewhere: true }],
])("names no priority level if some of a victim's requests %s", async (_, more) => {
  const others = victim('wren', 20, more, 'get /api/v1/nodes/a');
  expect(await harmOf([...flood(SHARED), victim('wren', 4, SHARED), others])).toBe(
    '30 requests from wren got 429',
  );
});

it('names no priority level for requests that time out', async () => {
  const lost = { ...victim('wren', 4, { ...SHARED, code: 504 }), ms: 5000 };
  expect(await harmOf([...flood(SHARED), lost])).toBe('25 requests from wren failed');
});

it('singles out nobody among many clients of a slow server', async () => {
  const slow = (program: string): Habit => ({ ...victim(program, 4, { code: 200 }), ms: 1500 });
  const hog = { ...flood()[0]!, ms: 8000 };
  expect(await harmOf([hog, ...['wren', 'lark', 'tit'].map(slow)])).toBe(
    '75 requests from 3 other clients took 1.5 s on average',
  );
});

it('hides the victim and the priority level with --anonymize', async () => {
  const report = await reportOn([...flood(SHARED), victim('wren', 4, SHARED)], { anonymize: true });
  expect(report.findings[0]?.figures.at(-1)).toMatch(
    /^25 requests from \S+ got 429 in the shared priority level \S+$/,
  );
  expect(JSON.stringify(report)).not.toMatch(/wren|tenants/);
});

describe('a client that is throttled after a change of flow control', () => {
  const change: Habit = {
    program: 'admin',
    request: 'create /apis/flowcontrol.apiserver.k8s.io/v1/flowschemas',
    from: 297,
    to: 298,
    every: 10,
  };
  const textsOf = async (others: Habit[], how?: Auditing) => {
    const { findings, episodes } = await reportOn([change, victim('hog', 0.5), ...others], how);
    return { figure: findings[0]?.figures[0], cause: episodes[0]?.cause.split(';')[0] };
  };

  it('has on its card and in the timeline a client with only a few 429s', async () => {
    expect(await textsOf([victim('wren', 25)])).toEqual({
      figure: '200 requests got 429, and so did 4 from wren',
      cause: 'sent by hog, plus 4 from wren',
    });
  });

  it('names two such clients, and counts the rest', async () => {
    const { figure } = await textsOf([victim('tit', 100), victim('lark', 50), victim('wren', 25)]);
    expect(figure).toBe(
      '200 requests got 429, and so did 4 from wren, 2 from lark, and 1 from 1 other client',
    );
  });

  it.each([
    ['is served', victim('wren', 25, { code: 200 })],
    ['gets another error', victim('wren', 25, { code: 403 })],
    ['got 429 earlier', { ...victim('wren', 25), from: 100, to: 200 }],
  ])('names no client that %s', async (_, other) => {
    expect(await textsOf([other])).toEqual({
      figure: '200 requests got 429',
      cause: 'sent by hog',
    });
  });

  it('names no client that got 429 a little later in a log of a day', async () => {
    const day = { ...victim('tit', 3600, { code: 200 }), to: 86_400 };
    const later = { ...victim('wren', 25), from: 450, to: 550 };
    expect((await textsOf([day, later])).figure).toBe('200 requests got 429');
  });

  it('counts once a client that is throttled as well', async () => {
    expect(await textsOf([victim('wren', 2)])).toEqual({
      figure: '250 requests got 429',
      cause: 'mostly hog',
    });
  });

  it('hides that client with --anonymize', async () => {
    const { figure, cause } = await textsOf([victim('wren', 25)], { anonymize: true });
    expect(`${figure} ${cause}`).toMatch(/so did 4 from .* plus 4 from /);
    expect(`${figure} ${cause}`).not.toContain('wren');
  });
});

it('adds no 429s to the timeline entry of another error', async () => {
  const { episodes } = await reportOn([victim('lark', 2, { code: 403 }), victim('wren', 25)]);
  expect(episodes.map(({ cause }) => cause)).toEqual(['sent by lark']);
});
