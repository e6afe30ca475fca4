import { describe, expect, it } from 'vitest';
import { atRest, auditHabits, START, type Habit } from './traffic';

const PODS = 'list /api/v1/pods';
const MAPS = '/api/v1/namespaces/shop/configmaps';
const HOUR = 3600;
const WEEK = 168 * HOUR;

const reportOn = async (habits: readonly Habit[]) => (await auditHabits(habits)).report;
const found = async (habits: readonly Habit[]): Promise<string[]> =>
  (await reportOn(habits)).findings.map(({ kind, program }) => `${kind} ${program}`);

const received = { stage: 'RequestReceived', code: undefined } as const;

describe('harmless traffic gives no finding', () => {
  it.each<[string, Partial<Habit>]>([
    ['a few hundred gets', { request: `get ${MAPS}/a`, every: 0.2 }],
    ['a slow poller', { request: PODS, every: 30, ms: 150 }],
    ['a short burst of cheap lists', { request: `list ${MAPS}`, every: 0.01, to: 0.5, ms: 5 }],
    ['one list that is read for a minute', { request: PODS, every: 999, ms: 58_000 }],
    [
      'one walk through 200 pages',
      { request: `${PODS}?limit=500&continue=x`, every: 0.1, to: 20, ms: 90 },
    ],
    [
      'a client that reads slowly',
      {
        request: PODS,
        every: 20,
        ms: 19_000,
        more: { latencies: { write: 18_900, queue: 0, etcd: 0, serialize: 0 } },
      },
    ],
    [
      'open watches',
      { request: 'watch /api/v1/nodes?resourceVersion=7', every: 1, more: received },
    ],
    [
      'lists that are still running when the log ends',
      { request: PODS, from: 118.5, to: 119.5, every: 0.25, ms: 0, more: received },
    ],
    [
      'evictions that a budget refuses',
      { request: 'create /api/v1/namespaces/a/pods/b/eviction', every: 5, more: { code: 429 } },
    ],
    [
      'logs that are followed',
      { request: 'get /api/v1/namespaces/a/pods/b/log', every: 2, ms: 50_000 },
    ],
    [
      'token reviews',
      { request: 'create /apis/authentication.k8s.io/v1/tokenreviews', every: 0.1 },
    ],
  ])('%s', async (_, habit) => {
    const other = { program: 'other', request: PODS, every: 1, to: 120, ...habit };
    const { headline } = await reportOn([...atRest(120), other]);
    expect(headline).toMatch(/^In [\d,]+ requests of 3 programs, answers are fast/);
  });

  it('an informer that keeps starting over, which the headline names', async () => {
    const list = {
      program: 'agent',
      request: `list ${MAPS}?limit=500&resourceVersion=0`,
      every: 4,
      to: 120,
      ms: 3,
    };
    const watch = { ...list, request: `watch ${MAPS}?watch=1&resourceVersion=7`, ms: 3000 };
    const { headline, status } = await reportOn([...atRest(120), list, watch]);
    expect(status).toBe('healthy');
    expect(headline).toMatch(/are throttled\. But an informer of agent \S+ keeps starting over\./);
  });

  it('the heartbeats of 2,000 nodes', async () => {
    const request = 'patch /api/v1/nodes/node-#/status';
    const status = { program: 'kubelet', request, copies: 2000, every: 0.01, to: 60 };
    expect(await found([...atRest(60, 2000), status])).toEqual([]);
  });

  it('a policy that logs only the first stage', async () => {
    const report = await reportOn([
      { program: 'a', request: PODS, every: 20, to: 600, more: received },
    ]);
    expect(report).toMatchObject({ findings: [], total: { requests: 30, unfinished: 0 } });
    expect(report.blindSpots.join()).toContain('only the stage RequestReceived');
    expect(report.status).toBe('unknown');
  });
});

it.each([
  [`create ${MAPS}`, /a quota, an admission policy or a missing permission/],
  [`get ${MAPS}/a`, /check its credentials and whether it should read this/],
])('advises on a 403 for %s', async (request, advice) => {
  const denied = { program: 'denied', request, every: 1, to: 60, more: { code: 403 } };
  const { findings } = await reportOn([denied]);
  expect(findings[0]?.summary).toMatch(advice);
});

it.each([
  ['system:anonymous', 'no-credentials'],
  ['system:node:a', 'node-forbidden'],
])('knows why %s gets 403, although the log has no message', async (user, reason) => {
  const denied = { program: 'denied', request: PODS, every: 1, to: 60, more: { code: 403, user } };
  expect((await reportOn([denied])).findings).toMatchObject([{ reason }]);
});

describe('the first finding', () => {
  it.each<[string, Partial<Habit>, string, RegExp]>([
    ['repeated lists', { ms: 200 }, 'apiServerLoad', /120 lists of all pods.*use an informer/],
    ['lists of Events', { request: 'list /api/v1/events', ms: 200 }, 'etcdLoad', /loads etcd/],
    ['agents that list all Pods', { ms: 200, copies: 30 }, 'apiServerLoad', /spec\.nodeName/],
    [
      'a watch that is opened again and again',
      { request: 'watch /api/v1/events?watch=1', every: 4, ms: 3900 },
      'etcdLoad',
      /15 watches.*resume it/,
    ],
    [
      'a flood of gets',
      { request: `get ${MAPS}/a`, every: 0.02 },
      'apiServerLoad',
      /3,000 requests to get configmaps/,
    ],
    ['a write loop', { request: `update ${MAPS}/a`, every: 0.25 }, 'writes', /shop\/a 240 times/],
    [
      'a flood of Events',
      { request: 'create /api/v1/namespaces/a/events', every: 0.05 },
      'writes',
      /1,200 writes.*fewer Events/,
    ],
    ['retries without a pause', { every: 0.02, more: { code: 429 } }, 'throttled', /Retry-After/],
    ['expired credentials', { every: 0.1, more: { code: 401 } }, 'refused', /401.*credentials/],
    ['lists without an end', { every: 5, ms: 0, more: received }, 'unfinished', /12 lists.*never/],
    [
      'server errors',
      { request: `create ${MAPS}`, every: 2, more: { code: 500 } },
      'unfinished',
      /30 of 30.*server's log/,
    ],
  ])('names %s, when it began and what to change', async (_, habit, kind, words) => {
    const culprit = { program: 'culprit', request: PODS, from: 60, to: 120, every: 0.5, ...habit };
    const { headline, findings } = await reportOn([...atRest(120), culprit]);
    expect(findings).toMatchObject([{ kind, program: 'culprit', since: START + 60_000 }]);
    expect(headline).toMatch(/^culprit .*, since 10:01:00 UTC: /);
    expect(headline).toMatch(words);
  });

  const poller = { program: 'poller', request: PODS, every: 1, to: 120, ms: 200 };

  it('says "for the whole log" of a habit that was there before', async () => {
    const { headline } = await reportOn([
      ...atRest(600),
      { ...poller, from: 7, to: 600, every: 10, ms: 900 },
    ]);
    expect(headline).toContain('for the whole log');
  });

  it('does not tell kubectl to use an informer', async () => {
    const { headline } = await reportOn([{ ...poller, program: 'kubectl', more: { user: 'ann' } }]);
    expect(headline).toMatch(/^kubectl \(ann\) .*run it less often/);
  });

  it('tells an informer that starts over from a poller', async () => {
    const watch = { ...poller, request: 'watch /api/v1/pods?watch=1&resourceVersion=7' };
    expect((await reportOn([poller, watch])).headline).toContain(
      'its informer keeps starting over',
    );
  });

  it('works without durations, as in a log of GKE', async () => {
    const more = { stageAt: undefined, hasQuery: false };
    const { findings } = await reportOn([{ ...poller, more }]);
    expect(findings[0]?.evidence.join()).toContain('rough estimate');
  });

  it('is a storm of ten minutes, not a poller that did more work in a week', async () => {
    const drizzle = { ...poller, every: 60, to: WEEK, ms: 3000 };
    const from = 100 * HOUR;
    const storm = { program: 'storm', request: PODS, from, to: from + 600, every: 0.2, ms: 4000 };
    expect(await found([drizzle, storm])).toEqual(['apiServerLoad storm', 'apiServerLoad poller']);
  });
});

describe('since when', () => {
  it.each([
    ['two minutes', 120, 73],
    ['an hour', HOUR, 2000],
    ['a day', 24 * HOUR, 61_000],
  ])('is when the rate rose in a log of %s, not the first request', async (_, to, from) => {
    const before = { program: 'sync', request: PODS, every: to / 100, to: from, ms: to / 4 };
    const after = { ...before, from, to, every: to / 2000 };
    const { findings, timeline } = await reportOn([before, after]);
    const [finding] = findings;
    expect(Math.abs(finding!.since! - START - from * 1000)).toBeLessThan(timeline!.bucketMs);
    expect(finding?.isFromStart).toBe(false);
  });

  it('is the first of several bursts', async () => {
    const burst = (from: number) => ({
      program: 'cron',
      request: PODS,
      from,
      to: from + 20,
      every: 0.2,
      ms: 300,
    });
    const { findings } = await reportOn([...atRest(HOUR), ...[900, 1800, 2700].map(burst)]);
    expect(findings).toMatchObject([{ since: START + 900_000 }]);
    expect(findings[0]?.episodes.map(({ since }) => (since - START) / 1000)).toEqual([
      900, 1800, 2700,
    ]);
    expect(findings[0]?.summary).toMatch(
      /100 lists of all pods .* UTC \(the worst of 3 episodes\)/,
    );
  });
});

describe('cause and victim', () => {
  const flow = 'shared/tools';
  const cause = {
    program: 'cause',
    request: PODS,
    from: 20,
    to: 120,
    every: 1,
    ms: 3000,
    more: { flow },
  };
  const victim = { program: 'victim', request: `list ${MAPS}`, every: 0.2, to: 120 };
  const throttled = { ...victim, request: `get ${MAPS}/a`, from: 30, more: { code: 429, flow } };

  it('does not blame a caller whose many small lists wait', async () => {
    const ms = (second: number): number => (second < 20 ? 4 : 2500);
    const report = await reportOn([...atRest(120, 3, ms), cause, { ...victim, ms }]);

    // Its lists take only a little longer than everybody's requests, so the cause is a guess.
    expect(report.findings).toMatchObject([
      { program: 'cause', basis: 'guessed' },
      { program: 'etcd' },
    ]);
    const [first] = report.programs;
    const waiting = report.programs.find(({ name }) => name === 'victim');
    expect(first?.name).toBe('cause');
    expect(waiting?.seconds).toBeGreaterThan(4 * (first?.seconds ?? 0));
  });

  it('ranks the cause first if the server is slow for the whole log', async () => {
    const habits = [
      ...atRest(120, 3, 1500),
      { ...cause, from: 0, ms: 15_000 },
      { ...victim, ms: 1550 },
    ];
    expect((await found(habits))[0]).toBe('apiServerLoad cause');
  });

  it('subtracts the time in a queue where the log has it', async () => {
    const more = { latencies: { queue: 9995, write: 0, etcd: 0, serialize: 0 } };
    expect(await found([cause, { ...victim, ms: 10_000, more }])).toEqual(['apiServerLoad cause']);
  });

  it('blames a list that became slow while nothing else did', async () => {
    const ms = (second: number): number => (second < 60 ? 4 : 800);
    const { findings } = await reportOn([...atRest(120), { ...victim, every: 1, ms }]);
    expect(findings).toMatchObject([{ program: 'victim' }]);
  });

  it('puts throttled and refused callers after the cause, and says beside whom', async () => {
    const refused = { ...victim, program: 'denied', every: 0.02, more: { code: 403 } };
    const { findings } = await reportOn([refused, throttled, cause]);
    expect(findings.map(({ program }) => program)).toEqual(['cause', 'denied', 'victim']);
    expect(findings[2]?.summary).toContain('beside cause');
  });

  it('names a slow reader that holds the seats of a throttled caller', async () => {
    const more = { flow, latencies: { write: 29_900, queue: 0, etcd: 0, serialize: 0 } };
    const holder = { ...cause, every: 10, ms: 30_000, more };
    expect(await found([...atRest(120), holder, throttled])).toEqual([
      'apiServerLoad cause',
      'throttled victim',
    ]);
  });

  it('blames the large lists, not the small ones, that a crash cut off', async () => {
    const lost = { from: 60, to: 61, ms: 0, more: received };
    const habits = [
      ...atRest(180),
      { ...victim, every: 1, to: 60 },
      { ...victim, ...lost, every: 0.05 },
      { ...cause, ...lost, every: 0.25 },
    ];
    expect(await found(habits)).toEqual(['unfinished cause', 'unfinished victim']);
  });
});

describe('reads that have no duration in the log', () => {
  const programs = async (
    habit: Partial<Habit>,
    keys: Record<string, number>,
  ): Promise<string[]> => {
    const reader = { program: 'reader', request: PODS, from: 60, to: 120, every: 2, ...habit };
    // No list of all Pods shows how long one takes.
    const calm = atRest(120).filter(({ request }) => !request.startsWith('list'));
    const { report } = await auditHabits([...calm, reader], { keys });
    return report.findings.map(({ program }) => program);
  };
  const watch: Partial<Habit> = {
    request: 'watch /api/v1/pods?watch=1',
    more: { stage: 'ResponseStarted' },
  };

  it.each<[string, Partial<Habit>]>([
    ['restarts of a watch', watch],
    ['lists', { more: { stageAt: undefined } }],
  ])('names %s of all Pods with and without their count', async (_, habit) => {
    expect(await programs(habit, {})).toEqual(['reader']);
    expect(await programs(habit, { pods: 900 })).toEqual(['reader']);
  });

  it('does not name them if the count shows only a few Pods', async () => {
    expect(await programs(watch, { pods: 5 })).toEqual([]);
  });
});
