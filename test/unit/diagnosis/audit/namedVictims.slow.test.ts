/** What a culprit's card says about the programs that it harms. */
import { expect, it } from 'vitest';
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
