/** Logs of an hour or a week, in which an incident is a small part. */
import { describe, expect, it } from 'vitest';
import { failedWebhook } from '#diagnosis/audit/log/forms/answer';
import { auditHabits, START, type Habit } from './traffic';

const [HOUR, DAY, WEEK] = [3600, 86_400, 604_800];
const SPACE = '/api/v1/namespaces/shop';

/** Two programs that read and write one object each. */
const steady = (part: Pick<Habit, 'from' | 'to' | 'every' | 'ms'>): Habit[] => [
  { program: 'reader', request: `get ${SPACE}/secrets/key`, ...part },
  { program: 'writer', request: `update ${SPACE}/configmaps/state`, ...part },
];

const reportOf = async (habits: readonly Habit[]) => (await auditHabits(habits)).report;

describe('a log of a week', () => {
  const week = steady({ to: WEEK, every: 600 });

  it('names the client whose short storm made others wait', async () => {
    const storm = { from: 3 * DAY, to: 3 * DAY + 120 };
    const { findings } = await reportOf([
      ...week,
      ...steady({ ...storm, every: 2, ms: 1500 }),
      { program: 'dumper', request: 'list /api/v1/pods', ...storm, every: 1, ms: 3000 },
    ]);
    expect(findings.map(({ program }) => program)).toEqual(['dumper']);
  });

  it('does not say that a storm goes on which ended hours ago', async () => {
    const storm = { from: WEEK - 3 * HOUR, to: WEEK - 2 * HOUR };
    const { headline } = await reportOf([
      ...week,
      { program: 'dumper', request: 'list /api/v1/pods', ...storm, every: 2, ms: 2000 },
    ]);
    expect(headline).toContain('from 2026-06-08 07:00:00 to 2026-06-08 07:59:58 UTC');
  });

  it('judges a minute of errors against five minutes, not against its whole period', async () => {
    const write = { program: 'saver', request: `create ${SPACE}/configmaps`, every: 2 };
    const more = { code: 500, stated: failedWebhook('policy.example.com') };
    const { findings } = await reportOf([
      ...week,
      { ...write, to: 600 },
      { ...write, from: 600, to: 660, more },
      { ...write, from: 660, to: 2 * HOUR },
    ]);
    expect(findings[0]).toMatchObject({ kind: 'webhook', since: START + 600_000 });
  });

  it('names a burst of ten seconds, as the log of a minute does', async () => {
    const burst = { program: 'job', request: 'list /api/v1/pods', every: 0.25, ms: 150 };
    const { findings } = await reportOf([...week, { ...burst, from: DAY, to: DAY + 10 }]);
    expect(findings).toMatchObject([{ program: 'job', since: START + DAY * 1000 }]);
  });
});

describe('a log of an hour', () => {
  it('finds a silence of a minute and a half', async () => {
    const { headline } = await reportOf([
      ...steady({ to: 1800, every: 5 }),
      ...steady({ from: 1890, to: HOUR + 60, every: 5 }),
    ]);
    expect(headline).toContain('answered nothing from 10:29:55 to 10:31:30 UTC');
  });

  it('reports slowness that begins with the start of the server and never ends', async () => {
    const informers = Array.from({ length: 20 }, (_, i) => ({
      program: 'kube-apiserver',
      request: `list /apis/example.com/v1/kind${i}s?resourceVersion=0`,
      to: 1,
      every: 1,
    }));
    const { findings } = await reportOf([
      ...informers,
      ...steady({ to: HOUR, every: 5, ms: 2000 }),
    ]);
    expect(findings.map(({ kind }) => kind)).toEqual(['etcd']);
  });

  it('sees no fight between programs that write an object at different times', async () => {
    const request = `update ${SPACE}/configmaps/flags`;
    const { headline } = await reportOf([
      ...steady({ to: HOUR, every: 30 }),
      { program: 'installer', request, to: 20, every: 2 },
      { program: 'looper', request, from: HOUR - 300, to: HOUR, every: 0.1 },
    ]);
    expect(headline).toMatch(/^looper updates/);
    expect(headline).not.toContain('installer');
  });

  it('does not say that a request cannot work if most of them do', async () => {
    const get = { program: 'finder', request: `get ${SPACE}/services/web`, to: HOUR };
    const { findings } = await reportOf([
      { ...get, every: 2 },
      { ...get, from: 1, every: 60, more: { code: 403 } },
      { ...get, from: HOUR + 15, to: HOUR + 16, every: 1, more: { code: 403 } },
      { ...get, from: HOUR, to: HOUR + 30, every: 2 },
    ]);
    expect(findings).toEqual([]);
  });
});

describe('one caller', () => {
  const request = `update ${SPACE}/configmaps/flags`;
  const habits: Habit[] = [
    { program: 'looper', request, to: 120, every: 0.1 },
    { program: 'rival', request, to: 120, every: 0.2 },
    {
      program: 'saver',
      request: `create ${SPACE}/secrets`,
      to: 120,
      every: 1,
      more: { code: 500, stated: failedWebhook('policy.example.com') },
    },
  ];

  it.each([
    ['rival', 'writes'],
    ['saver', 'webhook'],
  ])('gets the finding that %s is a part of', async (caller, kind) => {
    const { report } = await auditHabits(habits, { caller });
    expect(report.findings.map((each) => each.kind)).toEqual([kind]);
  });
});

it('does not blame the audit policy for a time range without requests', async () => {
  const { report } = await auditHabits(steady({ to: 60, every: 5 }), { since: START + 120_000 });
  expect(report.blindSpots).toEqual(['This time range has no requests.']);
});
