/** A client is blamed only if the log links it to the harm. `flowSchemas.slow.test.ts` has the 429s. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { chooseCards } from '#protocol/reports/auditMeasures';
import { RequestTally } from '#diagnosis/audit/count/tally';
import { fromAuditEvent } from '#diagnosis/audit/log/forms/auditEvent';
import { DISK_SYNC } from '#diagnosis/audit/log/forms/etcdLines';
import { fromEventLine } from '#diagnosis/audit/log/forms/eventLine';
import { findingOf } from '#diagnosis/audit/layOutAudit';
import { realChangesText } from '#diagnosis/questions/wording/realChangesText';
import { runCommand } from '#test/processes/inProcess';
import {
  atRest,
  auditEvents,
  auditHabits,
  START,
  traffic,
  type Auditing,
  type Habit,
} from './traffic';

const END = 600;
const INCIDENT = { from: 300, to: 400 };
const PODS = 'list /api/v1/pods';
const MILL = '/api/v1/namespaces/mill';
const PATCH = `patch ${MILL}/configmaps/a`;

const reportOn = async (habits: Habit[], how?: Auditing) => (await auditHabits(habits, how)).report;
const calmReportOn = (habits: Habit[], how?: Auditing) =>
  reportOn([...atRest(END), ...habits], how);

const slowIn = (ms: number) => (second: number) =>
  second >= INCIDENT.from && second < INCIDENT.to ? ms : 4;
const slowServer = (ms: number): Habit[] => atRest(END, 20, slowIn(ms));
const visitor = (more: Partial<Habit>): Habit => ({
  program: 'visitor',
  request: PODS,
  ...INCIDENT,
  every: 2,
  ...more,
});

/** The severity and basis of each finding about `visitor`. */
const verdictOn = ({ findings }: Awaited<ReturnType<typeof reportOn>>): string =>
  findings
    .flatMap(({ program, severity, basis }) =>
      program === 'visitor' ? `${severity} ${basis}` : [],
    )
    .join();

describe('slow answers', () => {
  it.each<[string, number, Partial<Habit>, string]>([
    ['keeps the server busy', 300, { ms: 2500 }, 'error measured'],
    ['takes a small part of the time', 300, { ms: 600 }, 'warning measured'],
    ['takes a little longer than everybody', 1500, { ms: 2800 }, 'error guessed'],
    [
      'sends most of the slow requests',
      300,
      { request: PATCH, every: 0.1, ms: 900 },
      'error measured',
    ],
    ['only waits like everybody', 1500, { ms: 1700 }, 'warning measured'],
    [
      'has many requests waiting at once',
      1500,
      { request: `get ${MILL}/configmaps/a?resourceVersion=0`, ms: 1500, every: 0.05 },
      'error guessed',
    ],
    ['has a few requests pile up in a stall', 9000, { ms: 9000, every: 0.5 }, 'warning measured'],
    [
      'opens watches',
      300,
      { request: 'watch /api/v1/pods?watch=1', every: 0.5, more: { stage: 'ResponseStarted' } },
      'error guessed',
    ],
  ])('are judged beside a client that %s', async (_, ms, habit, expected) => {
    expect(verdictOn(await reportOn([...slowServer(ms), visitor(habit)]))).toBe(expected);
  });

  it.each([
    [`${PODS}?resourceVersion=0`, 0, 'etcd', 'warning measured'],
    [PODS, 880, 'etcd', 'warning measured'],
    [PODS, 3800, 'visitor', 'error guessed'],
    ['list /api/v1/events', 0, 'visitor', 'error guessed'],
  ])(
    'that wait for etcd are judged beside a client that keeps sending %s, with %d ms in etcd',
    async (request, etcd, first, expected) => {
      const events = slowServer(900)
        .flatMap(traffic)
        .map((each) => {
          const isSlow = each.verb === 'update' && each.stageAt! - each.receivedAt! > 500;
          return isSlow
            ? { ...each, latencies: { etcd: 880, queue: 0, serialize: 0, write: 0 } }
            : each;
        });
      const more = { latencies: { etcd, queue: 0, serialize: 0, write: 0 } };
      const { report } = await auditEvents([
        ...events,
        ...traffic(visitor({ request, ms: 4000, more })),
      ]);
      expect([report.findings[0]?.program, verdictOn(report)]).toEqual([first, expected]);
    },
  );

  it.each([
    [1500, 'warning measured'],
    [6000, 'error measured'],
  ])('of 1.5 s are judged beside three kinds of list that take %d ms', async (ms, expected) => {
    const lists = ['pods', 'secrets', 'configmaps'].map((resource) =>
      visitor({ request: `list /api/v1/${resource}`, ms }),
    );
    expect(verdictOn(await reportOn([...slowServer(1500), ...lists]))).toBe(expected);
  });

  it.each([
    ['list /api/v1/events', 1],
    ['list /api/v1/events', 0.4],
  ])('keep their finding about a stalled etcd beside %s every %d s', async (request, every) => {
    const habits = [...slowServer(9000), visitor({ request, every, ms: 9000 })];
    const report = await reportOn(habits);
    expect([report.findings[0]?.program, verdictOn(report)]).toEqual(['etcd', 'warning measured']);
  });

  it('keep their finding about etcd beside a guess about a writer', async () => {
    const writer = visitor({ request: `patch ${MILL}/configmaps/a`, every: 0.2, ms: 9000 });
    const { findings } = await reportOn([...slowServer(9000), writer]);
    expect(findings).toMatchObject([{ program: 'visitor', basis: 'guessed' }, { program: 'etcd' }]);
  });

  describe('in a log that is cut to them', () => {
    const cut = { since: START + 310_000, until: START + 395_000 };
    const request = 'patch /apis/example.com/v1/looms/main?dryRun=All';

    it('keep a culprit whose requests seem cheap', async () => {
      const report = await reportOn(
        [...slowServer(400), visitor({ request, every: 1, ms: 5000 })],
        cut,
      );
      expect([report.findings[0]?.program, verdictOn(report)]).toEqual([
        'visitor',
        'error guessed',
      ]);
    });

    it('are not put down to the most frequent victim', async () => {
      const habit = visitor({ request: `get ${MILL}/configmaps/a`, every: 0.1, ms: 400 });
      expect(verdictOn(await reportOn([...slowServer(400), habit], cut))).toBe('');
    });
  });
});

/** Most requests take `ms`, and those of every fifth second `skew` times as long. */
const uneven = (ms: number, skew: number) => (second: number) =>
  Math.floor(second) % 5 === 0 ? skew * ms : ms;
const isUp = ({ receivedAt = 0 }) => receivedAt < START + 400_000 || receivedAt > START + 430_000;

describe('on a server that is slow throughout', () => {
  const readers = (ms: (second: number) => number): Habit => ({
    program: 'reader',
    request: `get ${MILL}/services/s-#`,
    copies: 90,
    every: 0.2,
    to: 90,
    ms,
  });
  const agent: Habit = { program: 'agent', request: PODS, copies: 12, every: 1, to: 90, ms: 4000 };

  it('waiting as everybody does is never a measured cause', async () => {
    const waits = fc.record({
      ms: fc.integer({ min: 200, max: 3000 }),
      skew: fc.integer({ min: 1, max: 20 }),
      // From 50 a second, the estimated work alone keeps the server busy.
      rate: fc.integer({ min: 3, max: 40 }),
      luck: fc.constantFrom(0.8, 1, 1.5),
    });
    const property = fc.property(waits, async ({ ms, skew, rate, luck }) => {
      const writer = visitor({
        request: PATCH,
        from: 0,
        to: 90,
        every: 1 / rate,
        ms: uneven(luck * ms, skew),
      });
      const report = await reportOn([readers(uneven(ms, skew)), writer]);
      expect(report.health[0]?.status).toBe('trouble');
      expect(verdictOn(report)).not.toContain('error measured');
    });
    await fc.assert(property, { numRuns: 12 });
  });

  it.each([
    [10, 'agent', 'warning measured'],
    [30, 'agent', 'warning measured'],
    [100, 'visitor', 'error measured'],
  ])(
    '%d patches a second beside an agent that lists are put down to %s',
    async (rate, culprit, verdict) => {
      const ms = uneven(250, 5);
      const writer = visitor({ request: PATCH, from: 0, to: 90, every: 1 / rate, ms });
      const report = await reportOn([readers(ms), agent, writer]);
      expect(report.findings[0]).toMatchObject({ program: culprit, basis: 'measured' });
      expect(verdictOn(report)).toBe(verdict);
    },
  );
});

it('calls a rise in requests that only wait like everybody a guess', async () => {
  const ms = uneven(300, 5);
  const others = atRest(END, 20, (at) => (at >= INCIDENT.from && at < INCIDENT.to ? ms(at) : 4));
  const report = await reportOn([...others, visitor({ request: PATCH, every: 1 / 35, ms })]);
  expect(verdictOn(report)).toBe('error guessed');
});

it.each([
  [0.2, 'error guessed'],
  [2, ''],
])(
  'judges a restart after a patch every %d s that waited like everybody',
  async (every, expected) => {
    const events = [...slowServer(1500), visitor({ request: PATCH, every, ms: 1500 })]
      .flatMap(traffic)
      .filter(isUp);
    const { report } = await auditEvents(events);
    expect(report.findings.map(({ kind }) => kind)).toContain('restart');
    expect(verdictOn(report)).toBe(expected);
  },
);

describe('the cards beside three busy writers', () => {
  const writer = (program: string): Habit => ({
    program,
    request: `patch ${MILL}/configmaps/${program}`,
    to: END,
    every: 0.1,
  });
  const WRITERS = ['ann', 'bob', 'cy'];
  const lister = (program: string, every: number, more?: Partial<Habit>): Habit => ({
    program,
    request: PODS,
    to: END,
    every,
    ms: 100,
    ...more,
  });

  it.each<[string, Habit[], string[]]>([
    [
      'add the heaviest habit of listing',
      [lister('light', 2), lister('heavy', 1.5)],
      [...WRITERS, 'heavy'],
    ],
    [
      'add none if one is about lists',
      [lister('first', 0.5), lister('light', 2)],
      ['first', 'ann', 'bob'],
    ],
    ['add no lists that are no warning', [lister('rare', 60)], WRITERS],
    ['add no other habit', [{ ...writer('dee'), every: 0.2 }], WRITERS],
  ])('%s', async (_, habits, expected) => {
    const cards = chooseCards(await calmReportOn([...WRITERS.map(writer), ...habits]));
    expect(cards.map(({ program }) => program)).toEqual(expected);
    expect(cards.map(({ severity }) => severity)).not.toContain('error');
  });

  const bursts = WRITERS.map((name, i) => ({
    ...writer(name),
    from: 100 + 100 * i,
    to: 160 + 100 * i,
  }));
  const brief = lister('brief', 2, { from: 450, to: 500 });

  it('add an agent that stops before the log ends', async () => {
    const report = await calmReportOn([...bursts, brief]);
    expect(chooseCards(report)[3]?.program).toBe('brief');
  });

  it('add a steady agent before a lighter burst of lists', async () => {
    const report = await calmReportOn([...bursts, brief, lister('steady', 2)]);
    expect(report.findings.slice(3).map(({ program }) => program)).toEqual(['brief', 'steady']);
    expect(chooseCards(report)[3]?.program).toBe('steady');
  });

  it('add the lists of a client whose writes weigh more', async () => {
    const writes = { ...writer('brief'), from: 20, to: 80, every: 0.05 };
    const report = await calmReportOn([...bursts, brief, writes]);
    expect(chooseCards(report)[3]?.title).toContain('brief lists');
  });

  it('add no finding about gets', async () => {
    const report = await calmReportOn([...bursts, brief]);
    const programs = report.programs.map((program) => ({
      ...program,
      rows: program.rows.map((row) => ({ ...row, verb: 'get' })),
    }));
    expect(chooseCards({ ...report, programs })).toHaveLength(3);
  });

  it('add no accusation', async () => {
    const report = await calmReportOn([...bursts, brief]);
    const findings = report.findings.map((each) => ({ ...each, severity: 'error' as const }));
    expect(chooseCards({ ...report, findings })).toHaveLength(3);
  });

  it('add lists although the lists of a first card were only throttled', async () => {
    const report = await calmReportOn([...bursts, brief]);
    const refused = { ...report.findings[3]!, kind: 'throttled' as const };
    const findings = [refused, ...report.findings];
    expect(chooseCards({ ...report, findings })).toHaveLength(4);
  });
});

it.each([
  `create ${MILL}/configmaps`,
  'get /api/v1/namespaces/mill',
  `delete ${MILL}/configmaps/c-#`,
])('dates an entry by the first request that it counts, not by an earlier %s', async (earlier) => {
  const ann = { program: 'ann', ms: 10 };
  const { episodes } = await calmReportOn([
    { ...ann, request: `create ${MILL}/configmaps`, from: 250, to: 298, every: 0.25 },
    { ...ann, request: earlier, from: 299, to: 304, every: 3 },
    { ...ann, request: 'delete /api/v1/namespaces/mill', from: 302, to: 305, every: 1 },
    {
      program: 'kube-controller-manager',
      request: `delete ${MILL}/pods/p-#`,
      copies: 400,
      from: 303,
      to: 323,
      every: 0.05,
      more: { user: 'system:kube-controller-manager' },
    },
  ]);
  expect(episodes.find(({ cause }) => cause.includes('deletes Namespace'))?.since).toBe(
    START + 302_000,
  );
});

it.each([
  [200, 'warning measured'],
  [3000, 'error measured'],
])('judges a restart after lists of %d ms', async (ms, expected) => {
  const events = [...atRest(END, 20), visitor({ ms })].flatMap(traffic).filter(isUp);
  const { report } = await auditEvents(events);
  expect(report.findings.map(({ kind }) => kind)).toContain('restart');
  expect(verdictOn(report)).toBe(expected);
});

describe("the controllers' work", () => {
  const controller = (request: string): Habit => ({
    program: 'kube-controller-manager',
    request,
    ...INCIDENT,
    every: 0.1,
    more: { user: 'system:kube-controller-manager' },
  });
  const NEW_PODS = `create ${MILL}/pods`;

  it.each([
    ['patch /api/v1/nodes/a', 1, NEW_PODS, false],
    ['update /api/v1/namespaces/mill', 1, NEW_PODS, false],
    [`patch ${MILL}/services/a`, 1, NEW_PODS, false],
    ['delete /api/v1/namespaces/yard', 1, `delete ${MILL}/pods/a`, false],
    ['delete /api/v1/namespaces/mill', 1, `delete ${MILL}/pods/a`, true],
    ['delete /api/v1/nodes/a', 1, NEW_PODS, true],
    ['patch /api/v1/nodes/a', 8, NEW_PODS, true],
    [`patch ${MILL}/services/a`, 1, `update ${MILL}/endpoints/a`, true],
    ['patch /apis/apps/v1/namespaces/mill/deployments/a', 1, NEW_PODS, true],
  ])(
    'after %s, %d times, such as %s, counts for the writer: %s',
    async (request, times, work, isCredited) => {
      const writes = { program: 'ann', request, from: 290, to: 290 + times, every: 1 };
      const { episodes } = await calmReportOn([writes, controller(work)]);
      expect(episodes).not.toEqual([]);
      expect(episodes.some(({ cause }) => cause.startsWith('ann'))).toBe(isCredited);
    },
  );

  it.each([
    ['/api/v1/nodes/a', 'node-controller', `delete ${MILL}/pods/a`, true],
    ['/api/v1/nodes/a', 'replicaset-controller', `delete ${MILL}/pods/a`, false],
    ['/api/v1/nodes/a', 'node-controller', `update ${MILL}/pods/a/status`, false],
    ['/api/v1/nodes/a', 'node-controller', 'delete /api/v1/nodes/b', false],
    [`${MILL}/services/a`, 'node-controller', `delete ${MILL}/pods/a`, false],
  ])(
    'on new Pods after a patch of %s, while %s sends %s, counts for the writer: %s',
    async (path, account, request, isCredited) => {
      const patch = { program: 'ann', request: `patch ${path}`, from: 290, to: 291, every: 1 };
      const user = `system:serviceaccount:kube-system:${account}`;
      const other = { ...controller(request), more: { user } };
      const { episodes } = await calmReportOn([patch, other, controller(NEW_PODS)]);
      expect(episodes).not.toEqual([]);
      expect(episodes.some(({ cause }) => cause.startsWith('ann'))).toBe(isCredited);
    },
  );
});

describe('a loop of writes', () => {
  const LOOM = '/apis/apps/v1/namespaces/mill/statefulsets/loom';
  const loop = (request: string): Habit => ({ program: 'weaver', request, to: END, every: 0.1 });

  it.each([
    ['/status', false],
    ['/scale', true],
    ['', true],
  ])('to loom%s undoes those of the object: %s', async (subresource, isFight) => {
    const owner = { program: 'syncer', request: `patch ${LOOM}`, to: END, every: 60 };
    const { findings } = await calmReportOn([loop(`update ${LOOM}${subresource}`), owner]);
    expect(findings[0]?.title.includes('in turn with syncer')).toBe(isFight);
  });

  it('may change nothing, so the finding says how to see the real changes', async () => {
    const [finding] = (await calmReportOn([loop(`patch ${MILL}/configmaps/a`)])).findings;
    expect(finding?.figures[0]).toBe('6,000 write requests');
    expect(findingOf(finding!).facts).toEqual([
      'The log cannot show how many of these requests changed nothing.',
    ]);
    expect(finding?.evidence.join()).toContain(
      '"etcd-list get configmaps a -n mill -w --context ."',
    );
  });

  it('that controllers follow does change something', async () => {
    const pods = {
      ...loop(`create ${MILL}/pods`),
      program: 'kube-controller-manager',
      more: { user: 'system:kube-controller-manager' },
    };
    const habits = [{ ...loop(`patch ${LOOM}`), every: 2 }, pods].map((each) => ({
      ...each,
      ...INCIDENT,
    }));
    const [finding] = (await calmReportOn(habits)).findings;
    expect(finding?.title).toContain('keeps controllers busy');
    expect(finding?.facts).toBeUndefined();
  });

  it('that creates objects does change them', async () => {
    const [finding] = (await calmReportOn([loop(`create ${MILL}/events`)])).findings;
    expect(finding?.figures[0]).toBe('6,000 writes');
    expect(finding?.facts).toBeUndefined();
    expect(finding?.evidence.join()).not.toContain('etcd-list get');
  });

  it.each([
    ['nodes', 'a', 'get nodes a -w'],
    ['configmaps', 'mill/$(id)', 'get configmaps -A -w'],
    ['a;b', '--all', 'get RESOURCE -A -w'],
  ])('gets a safe command for %s %s', (resource, object, words) => {
    expect(realChangesText(resource, object)).toContain(words);
  });
});

it.each([
  ['pods?limit=100&resourceVersion=0', true],
  ['pods?limit=100', false],
  ['pods?resourceVersion=0', false],
  ['events?limit=100&resourceVersion=0', false],
])('says of %s whether the cache ignores its limit', async (path, isIgnored) => {
  const [finding] = (await calmReportOn([visitor({ request: `list /api/v1/${path}`, ms: 900 })]))
    .findings;
  expect(finding?.program).toBe('visitor');
  expect(JSON.stringify(finding).includes('ignores')).toBe(isIgnored);
});

it("puts an error before a warning, and keeps each entry's findings", async () => {
  const events = [
    ...atRest(END),
    { program: 'denied', request: PODS, to: END, every: 1, more: { code: 403 } },
  ].flatMap(traffic);
  const etcdLog = new RequestTally();
  const syncs = { program: '', request: `${DISK_SYNC} /`, ...INCIDENT, every: 30, ms: 2500 };
  for (const sync of traffic(syncs)) etcdLog.add({ ...sync, slowLog: 'etcd' });
  etcdLog.end();
  const { findings, episodes } = (await auditEvents(events, { etcdLog })).report;
  expect(findings.map(({ severity }) => severity)).toEqual(['error', 'warning']);
  expect(episodes).toMatchObject([{ findings: [1] }]);
});

describe('workloads that share an account and a user agent', () => {
  const inPod = (pod: string, address: string, more: Partial<Habit>): Habit => ({
    program: 'manager',
    request: PODS,
    to: END,
    every: 60,
    ms: 900,
    ...more,
    more: { user: 'system:serviceaccount:mill:shared', pod, address, id: '' },
  });
  const innocent = inPod('counter-5d8f7b9c6d-x2k8q', '10.0.0.1', {});
  const guilty = inPod('placer-58489ddf8f-mpsc9', '10.0.0.2', { ...INCIDENT, every: 1 });

  it('are one caller, and the finding names the workload and address of its own requests', async () => {
    const [finding] = (await calmReportOn([innocent, guilty])).findings;
    expect(finding).toMatchObject({ caller: 'manager (mill/shared)', workload: 'mill/placer' });
    expect(finding?.title).toMatch(/^manager \(in mill\/placer\) lists/);
    expect(finding?.evidence.join()).toContain('from 10.0.0.2');
  });

  it('are not named if none sends nearly all of the requests', async () => {
    const second = inPod(innocent.more!.pod!, '10.0.0.1', { ...INCIDENT, every: 2 });
    const [finding] = (await calmReportOn([second, guilty])).findings;
    expect(finding?.title).toMatch(/^manager \(mill\/shared\) lists/);
    expect(finding?.workload).toBeUndefined();
  });

  it('differ by their answers if only one is refused', async () => {
    const served = inPod(innocent.more!.pod!, '10.0.0.1', { every: 1, ms: 5 });
    const refused = { ...guilty, ms: 1, more: { ...guilty.more, code: 429 } };
    const { findings } = await calmReportOn([served, refused]);
    expect(findings[0]).toMatchObject({ kind: 'throttled', workload: 'mill/placer' });
  });

  it('leave the title of a caller with one workload alone', async () => {
    const [finding] = (await calmReportOn([guilty])).findings;
    expect([finding?.workload, finding?.title.startsWith(finding.caller)]).toEqual([
      'mill/placer',
      true,
    ]);
  });

  it('are anonymized', async () => {
    const report = await calmReportOn([innocent, guilty], { anonymize: true });
    expect(report.findings[0]?.workload).toMatch(/^namespace-\d\/workload-1$/);
    expect(JSON.stringify(report)).not.toMatch(/placer|mill|10\.0\.0/);
  });

  it.each([
    ['tally-2964294#-x2k8q', false],
    ['tally-x2k8#', true],
  ])('with Pods named %s run on each Node: %s', async (name, isOnEachNode) => {
    const pods = [2, 4, 5, 6, 7].map((n) =>
      inPod(name.replace('#', String(n)), `10.0.0.${n}`, { every: 5 }),
    );
    const [finding] = (await calmReportOn(pods)).findings;
    expect(finding?.nextStep.includes('spec.nodeName')).toBe(isOnEachNode);
  });

  it('may run on each Node if the log names no Pods', async () => {
    const copies = [1, 2, 3, 4, 5].map((n) => ({
      ...innocent,
      every: 5,
      more: { ...innocent.more, pod: undefined, address: `10.0.0.${n}` },
    }));
    const [finding] = (await calmReportOn(copies)).findings;
    expect(finding?.nextStep).toContain('spec.nodeName');
  });

  it.each([
    [3, false],
    [4, true],
  ])('with %d Pods beside those of a CronJob run on each Node: %s', async (count, isOnEachNode) => {
    const ofDaemonSet = ['b', 'c', 'd', 'f'].slice(0, count).map((end) => `tally-x2k8${end}`);
    const pods = [...ofDaemonSet, 'check-29642940-x2k8q', 'check-29642941-x2k8q'].map((name, n) =>
      inPod(name, `10.0.0.${n}`, { every: 5 }),
    );
    const [finding] = (await calmReportOn(pods)).findings;
    expect(finding?.nextStep.includes('spec.nodeName')).toBe(isOnEachNode);
  });
});

describe("the Pod's name in an event", () => {
  const lineWith = (pod: string): string =>
    JSON.stringify({
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level: 'Metadata',
      auditID: 'a',
      stage: 'ResponseComplete',
      requestURI: '/api/v1/pods',
      verb: 'list',
      user: {
        username: 'system:serviceaccount:mill:shared',
        extra: { a: ['b'], 'authentication.kubernetes.io/pod-name': [pod] },
      },
      sourceIPs: ['10.0.0.2'],
      requestReceivedTimestamp: '2026-06-01T10:00:00.000000Z',
      stageTimestamp: '2026-06-01T10:00:01.000000Z',
    });

  it.each([
    ['placer-0', 'placer-0'],
    ['Bearer x', undefined],
  ])('is read from %s as %s', (text, pod) => {
    const line = lineWith(text);
    const event = JSON.parse(line) as Record<string, unknown>;
    expect([fromEventLine(line), fromAuditEvent(event)]).toMatchObject([{ pod }, { pod }]);
  });

  it('is left out for an impersonated user, whose namespace may be another', () => {
    const event = JSON.parse(lineWith('placer-0')) as Record<string, unknown>;
    const impersonatedUser = { username: 'system:serviceaccount:yard:other' };
    expect(fromAuditEvent({ ...event, impersonatedUser })).toMatchObject({ pod: undefined });
  });

  it('is in --requests, but not in its CSV', async () => {
    const print = async (...flags: string[]) =>
      (await runCommand(['audit', '-', '--requests', ...flags], { input: lineWith('placer-0') }))
        .stdout;
    expect(await print()).toContain('placer-0');
    expect(JSON.parse(await print('-o', 'json'))).toMatchObject([{ pod: 'placer-0' }]);
    expect(JSON.parse(await print('-o', 'json', '--anonymize'))).toMatchObject([{ pod: 'pod-1' }]);
    expect(await print('-o', 'csv')).not.toContain('placer');
  });
});
