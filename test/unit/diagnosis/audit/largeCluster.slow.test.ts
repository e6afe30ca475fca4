import { describe, expect, it } from 'vitest';
import { atRest, auditEvents, auditHabits, START, traffic, type Habit } from './traffic';

const PODS = 'list /api/v1/pods';
const SHOP = '/api/v1/namespaces/shop';
const JOBS = '/apis/batch/v1/namespaces/shop/jobs';
const END = 120;

const LARGE = atRest(END, 1000, 15);
const SMALL = atRest(END);

const findings = async (...habits: Habit[]) => (await auditHabits(habits)).report.findings;
const found = async (...habits: Habit[]): Promise<string[]> =>
  (await findings(...habits)).map(({ kind, program }) => `${kind} ${program}`);

const habit = (program: string, request: string, more: Partial<Habit> = {}): Habit => ({
  program,
  request,
  every: 1,
  to: END,
  ...more,
});

/** A list, and the watch that follows it. */
const informer = (list: Habit): Habit[] => [
  list,
  {
    ...list,
    request: `${list.request.replace('list', 'watch')}?resourceVersion=7`,
    more: { ...list.more, stage: 'ResponseStarted' },
  },
];

describe('a healthy cluster gives no finding for', () => {
  it.each<[string, Habit[]]>([
    [
      'the status that a controller writes during a rollout',
      [habit('kube-controller-manager', `update ${JOBS}/a/status`, { from: 30, every: 0.3 })],
    ],
    [
      'the namespaces that a controller empties',
      [habit('kube-controller-manager', `deletecollection ${SHOP}/pods`, { ms: 150 })],
    ],
    [
      'an agent that starts on each new node',
      informer(habit('agent-x', 'list /api/v1/services', { every: 5, copies: 24, ms: 400 })),
    ],
    [
      'the health checks of a server that starts',
      [habit('kube-apiserver', 'get /readyz', { every: 0.1, to: 3, more: { code: 500 } })],
    ],
    [
      'a pipeline that waits for its own Pods',
      [habit('runner', `watch ${SHOP}/pods?labelSelector=run`, { every: 4, ms: 9000 })],
    ],
  ])('%s', async (_, habits) => {
    expect(await found(...SMALL, ...habits)).toEqual([]);
  });

  it('the conflicts of a busy controller', async () => {
    const reads = habit('syncer', `get ${JOBS}/a`, { every: 0.1 });
    const conflicts = habit('syncer', `update ${JOBS}/a`, { more: { code: 409 } });
    expect(await found(...LARGE, reads, conflicts)).toEqual([]);
    expect(await found(...LARGE, { ...conflicts, every: 0.15 })).toEqual(['refused syncer']);
  });

  it('the lists in flight at the end of a log that has the newest events first', async () => {
    const ends = traffic(habit('probe', 'get /version', { every: 0.005, copies: 200 }));
    const running = traffic(habit('reader', PODS, { from: END - 1, every: 0.2, ms: 0 }));
    const started = { stage: 'RequestReceived' } as const;
    const events = [
      ...ends.flatMap((end) => [{ ...end, ...started }, end]),
      ...running.map((each) => ({ ...each, ...started })),
    ];
    const { report } = await auditEvents(events.reverse());
    expect(report.total.unfinished).toBe(0);
    expect(report.findings.map(({ program }) => program)).not.toContain('reader');
  });
});

describe('among a thousand nodes', () => {
  it('does not blame the kubelets for a throttled caller', async () => {
    const start = habit('kubelet', 'list /api/v1/services', { every: 10, ms: 20 });
    const throttled = habit('shop', `get ${SHOP}/pods/a`, { more: { code: 429 } });
    const all = await findings(...LARGE, start, throttled);
    expect(all).toMatchObject([{ kind: 'throttled', program: 'shop' }]);
    expect(all[0]?.summary).not.toContain('kubelet');
  });

  it('finds a huge list, although heartbeats are nearly all of the load', async () => {
    const huge = habit('report', PODS, { every: 100, to: 600, ms: 6000 });
    const heartbeats = atRest(600, 700, 20);
    expect(await found(...heartbeats, huge)).toEqual(['apiServerLoad report']);
  });

  it('does not blame agents whose lists of their own Pods time out', async () => {
    const own = `${PODS}?fieldSelector=spec.nodeName%3Dn#`;
    const waiting = { from: 60, every: 0.1, copies: 600, more: { code: 504 } };
    const cause = habit('cause', PODS, { from: 55, ms: 3000 });
    const order = await found(...LARGE, habit('agent-x', own, waiting), cause);
    expect(order).toEqual(['apiServerLoad cause', 'unfinished agent-x']);
  });
});

describe('the first finding', () => {
  it('is the program that keeps creating a Job, not the controller that runs it', async () => {
    const jobs = habit('batch', `create ${JOBS}/nightly`, { from: 80, every: 0.025 });
    const pods = habit('kube-controller-manager', `create ${SHOP}/pods`, {
      from: 80,
      every: 0.007,
    });
    expect(await found(...SMALL, jobs, pods)).toEqual(['writes batch']);
  });

  it('is not a small list that ran only while everything was slow', async () => {
    const ms = (second: number): number => (second < 60 ? 4 : 4000);
    const flood = habit('flood', `create ${SHOP}/events`, { from: 60, every: 0.05, ms });
    const victim = habit('victim', `list ${SHOP}/pods`, { from: 70, every: 5, ms });
    expect((await found(...atRest(END, 3, ms), flood, victim))[0]).toBe('writes flood');
  });

  it('is a client that asks for the same page again and again', async () => {
    const stuck = habit('pager', `${PODS}?limit=500&continue=eyJ2IjoibWV0YSJ9`, {
      every: 0.1,
      ms: 90,
    });
    expect(await found(...SMALL, stuck)).toEqual(['apiServerLoad pager']);
  });
});

describe('the neighbor of a throttled caller', () => {
  const get = `get ${SHOP}/pods/a`;
  const more = { flow: 'shared/tools' };
  const victim = [
    habit('shop', get, { every: 0.2, to: 51 }),
    habit('shop', get, { every: 0.2, from: 51.5, to: 66, more: { ...more, code: 429 } }),
    habit('shop', get, { every: 0.2, from: 66 }),
  ];
  const hog = habit('hog', PODS, { from: 51, to: 66, ms: 670, more });

  it('is the hog that came and went with the rejections, not a heavier bystander', async () => {
    const all = await findings(
      ...victim,
      hog,
      habit('steady', PODS, { from: 30, to: 90, ms: 700, more }),
    );
    expect(all.map(({ program }) => program)).toEqual(['hog', 'steady', 'shop']);
    expect(all[2]?.summary).toContain('beside hog');
  });

  it('is not a program that began later in the same bucket', async () => {
    const later = habit('later', PODS, { from: 67, to: 70, every: 0.2, ms: 4000, more });
    const all = await findings(...atRest(400), ...victim, hog, later);
    const of = (name: string) => all.find(({ program }) => program === name);
    expect(of('shop')?.summary).toContain('beside hog, from 10:00:51 to 10:01:05');
    expect(all[0]?.program).toBe('hog');
  });
});

describe('a few lists that take long while nobody else waits', () => {
  const slow = habit('slow', 'list /api/v1/secrets', { every: 30, ms: 12_000 });
  const hog = habit('hog', PODS, { from: 30, to: 60, ms: 400 });

  it('rank behind a sure cause, and may be of a slow reader', async () => {
    const all = await findings(...SMALL, slow, hog);
    expect(all.map(({ program }) => program)).toEqual(['hog', 'slow']);
    expect(all[1]?.evidence.join()).toMatch(/Up to 48.*reading slowly/);
  });

  it('are no finding if they are known to be small', async () => {
    const { report } = await auditHabits([...SMALL, slow], { keys: { secrets: 50 } });
    expect(report.findings).toEqual([]);
  });
});

describe('advice', () => {
  const heavy = { every: 0.5, ms: 900 };

  it.each<[string, Habit[], RegExp]>([
    ['a controller', [habit('kube-controller-manager', PODS, heavy)], /^Find what keeps it busy/],
    ['a list of Nodes', [habit('kubectl', 'list /api/v1/nodes', heavy)], /objects that it needs/],
    ['a list of a namespace', [habit('kubectl', `list ${SHOP}/pods`, heavy)], /that it needs/],
    [
      'informers that start on many Nodes',
      informer(habit('mesh', 'list /api/v1/secrets', { ...heavy, copies: 240 })),
      /^Start its copies a few at a time/,
    ],
  ])('fits %s', async (_, habits, words) => {
    expect((await findings(...habits))[0]?.advice?.change).toMatch(words);
  });
});

describe('the words of a report', () => {
  const poller = habit('poller', PODS, { ms: 900 });

  it('do not call a selected time the whole log', async () => {
    const how = { since: START + 30_000, keys: { pods: 100 } };
    const { findings: all } = (await auditHabits([poller], how)).report;
    expect(all[0]?.summary).toContain('for the whole selected time');
    expect(JSON.stringify(all)).not.toContain('whole log');
  });

  it('say how much of a duration was waiting', async () => {
    const more = { latencies: { queue: 400, write: 0, etcd: 0, serialize: 0 } };
    const [first] = await findings({ ...poller, more });
    expect(first?.evidence.join()).toContain('900 ms on average, 44 % of it in queues');
  });

  it('count the requests of the same kind that a throttled caller sent at that time', async () => {
    const rejected = { ...poller, from: 100, more: { code: 429 } };
    const served = { ...poller, from: 0.25, every: 2, ms: 5 };
    const [first] = await findings(rejected, served, habit('poller', 'get /version'));
    expect(first?.summary).toContain('20 of 30 requests');
  });

  it('have no size for what a writer is sent', async () => {
    const writer = habit('writer', `create ${JOBS}`);
    const habits = [poller, { ...writer, program: 'poller' }, writer];
    const { programs, total } = (await auditHabits(habits, { keys: { pods: 100 } })).report;
    expect(programs.map(({ sentBytes }) => sentBytes)).toEqual([total.sentBytes, null]);
    expect(total.sentBytes).toBeGreaterThan(0);
  });
});
