/** Each trouble gets one finding, with its own time and examples. */
import { describe, expect, it } from 'vitest';
import { findingOf } from '#diagnosis/audit/layOutAudit';
import { reasonOfAnnotation, reasonOfAnswer } from '#diagnosis/reasons/findReason';
import { atRest, auditHabits, START, type Habit } from './traffic';

const MAPS = '/api/v1/namespaces/shop/configmaps';
const FULL = 'etcdserver: mvcc: database space exceeded';
const END = 600;

const answer = (code: number, message: string): NonNullable<Habit['more']> => ({
  code,
  message,
  stated: reasonOfAnswer({ code, message, uri: '' }),
});
const writes = (from: number, to: number, rest: Partial<Habit> = {}): Habit => ({
  program: 'till',
  request: `update ${MAPS}/state`,
  every: 1,
  from,
  to,
  ...rest,
});
const slowBetween = (from: number, to: number) => (second: number) =>
  second >= from && second < to ? 1500 : 4;
const reads = (ms: NonNullable<Habit['ms']>): Habit => ({
  program: 'shelf',
  request: `get ${MAPS}/menu`,
  every: 1,
  to: END,
  ms,
});

describe('a fault of etcd', () => {
  async function secondsOf(habits: readonly Habit[]): Promise<Record<string, number>> {
    const { findings } = (await auditHabits(habits)).report;
    return Object.fromEntries(
      findings.map(({ reason = 'slow', since }) => [
        reason,
        Math.round(((since ?? 0) - START) / 1000),
      ]),
    );
  }

  it.each([
    { message: FULL, slow: [120, 360], since: { 'etcd-full': 360, slow: 120 } },
    { message: FULL, slow: [300, 360], since: { 'etcd-full': 360, slow: 300 } },
    { message: FULL, slow: [120, END], since: { 'etcd-full': 360, slow: 120 } },
    {
      message: 'etcdserver: corrupt cluster',
      slow: [120, 360],
      since: { 'etcd-corrupt': 360, slow: 120 },
    },
    { message: FULL, slow: [355, END], since: { 'etcd-full': 355 } },
    { message: FULL, slow: [400, 500], since: { 'etcd-full': 360 } },
    { message: 'etcdserver: no leader', slow: [120, 360], since: { 'etcd-no-leader': 120 } },
  ])(
    '"$message" from second 360, slow in $slow, gives $since',
    async ({ message, slow, since }) => {
      const ms = slowBetween(slow[0] ?? 0, slow[1] ?? 0);
      const refused = writes(360, END, { more: answer(500, message) });
      expect(await secondsOf([reads(ms), writes(0, 360, { ms }), refused])).toEqual(since);
    },
  );

  it('that is full does not hide earlier timeouts', async () => {
    const since = await secondsOf([
      writes(0, 120),
      writes(120, 360, { more: answer(500, 'etcdserver: request timed out') }),
      writes(360, END, { more: answer(500, FULL) }),
    ]);
    expect(since).toEqual({ 'etcd-timeout': 120, 'etcd-full': 360 });
  });
});

it('has audit IDs of the writes that a webhook let through unchecked', async () => {
  const key = 'failed-open.validating.webhook.admission.k8s.io/round_0_index_0';
  const more = { stated: reasonOfAnnotation(key, 'guard.example.com') };
  const { findings } = (await auditHabits([writes(0, 60), writes(60, 121, { more })])).report;
  expect(findings).toMatchObject([
    {
      figures: ['61 writes passed unchecked'],
      auditIDs: [60, 90, 120].map((second) => `till update ${MAPS}/state ${second}`),
    },
  ]);
});

it('has one finding for refused evictions that also slow the server', async () => {
  const ms = slowBetween(200, 400);
  const evictions = writes(200, 400, {
    program: 'drainer',
    request: 'create /api/v1/namespaces/shop/pods/web-0/eviction',
    every: 0.05,
    ms: 900,
    more: answer(429, "Cannot evict pod as it would violate the pod's disruption budget."),
  });
  const { findings, episodes } = (await auditHabits([writes(0, END, { ms }), evictions])).report;
  expect(findings.map(({ program }) => program)).toEqual(['drainer', 'etcd']);
  expect(episodes.map((each) => each.findings[0])).toEqual([0, 0]);
  expect(episodes.map(({ cause }) => cause).join('\n')).toMatch(/^drainer.*; also probably etcd$/m);
});

it('puts a client that began before a guess that names nothing, and a habit after it', async () => {
  const ms = slowBetween(400, 500);
  const lists = (program: string, from: number, to: number): Habit => ({
    program,
    request: 'list /api/v1/pods',
    every: 1,
    ms: 200,
    from,
    to,
  });
  const cached = { ...reads(ms), request: `get ${MAPS}/menu?resourceVersion=0` };
  const habits = [...atRest(END, 3, ms), cached, lists('steady', 0, END), lists('burst', 100, 200)];
  const { findings } = (await auditHabits(habits)).report;
  expect(findings.map(({ program }) => program)).toEqual(['burst', 'kube-apiserver', 'steady']);

  // The comparison names no sender and no webhook, so it is evidence and not on the card.
  const [, guess] = findings;
  const card = guess && findingOf(guess);
  expect(card?.figures).toEqual(guess?.figures);
  expect(card?.evidence.join().toLowerCase()).toContain(guess?.contrast?.text.toLowerCase());

  for (const kind of ['webhook', 'program']) {
    const contrast = { ...guess!.contrast!, traits: [{ kind, values: ['guard'] }] };
    const naming = findingOf({ ...guess!, contrast });
    expect(naming.figures).toContain(contrast.text);
    expect(naming.evidence.join().toLowerCase()).not.toContain(contrast.text.toLowerCase());
  }
});

it('keeps the heavier client first if no guess needs a better lead', async () => {
  const request = 'list /api/v1/pods';
  const { report } = await auditHabits([
    ...atRest(END),
    { program: 'early', request, every: 0.25, ms: 200, to: 200 },
    { program: 'late', request, every: 1, ms: 200, from: 300, to: 400 },
  ]);
  expect(report.findings.map(({ program }) => program)).toEqual(['early', 'late']);
});

it('gives each harmless burst its own entry, with its requests', async () => {
  const hugeList = (program: string, from: number): Habit => ({
    program,
    request: 'list /api/v1/pods',
    every: 1,
    ms: 20_000,
    from,
    to: from + 1,
  });
  const habits = [...atRest(END), hugeList('backup', 100), hugeList('census', 400)];
  const { episodes } = (await auditHabits(habits)).report;
  expect(episodes.map(({ cause }) => cause.split(' ')[0]).sort()).toEqual(['backup', 'census']);
  for (const { findings, requests } of episodes) {
    expect([findings.length, requests.length]).toEqual([0, 1]);
  }
});
