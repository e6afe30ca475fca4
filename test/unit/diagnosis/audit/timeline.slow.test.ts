/** The timeline of a log: which entries it has, in which order, and how the terminal prints them. */
import { describe, expect, it } from 'vitest';
import { auditText, entryLines } from '#cli/audit/auditText';
import type { AuditReport } from '#protocol/reports/audit';
import { reasonOfAnswer } from '#diagnosis/reasons/findReason';
import { atRest, auditHabits, START, type Habit } from './traffic';

const END = 900;
const SHOP = '/api/v1/namespaces/shop';
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/shop/leases';
const INCIDENT = { from: 300, to: 360 };

type Stretch = typeof INCIDENT;

const habit = (program: string, request: string, more: Partial<Habit> = {}): Habit => ({
  program,
  request,
  every: 1,
  to: END,
  ...more,
});
const during =
  (ms: number, ...stretches: Stretch[]) =>
  (at: number) =>
    stretches.some(({ from, to }) => at >= from && at < to) ? ms : 4;
const cluster = (ms: NonNullable<Habit['ms']> = 4, to = END): Habit[] => [
  ...atRest(to, 20, ms),
  habit('portal', `get ${SHOP}/services/web`, { ms, to }),
];
const POLLER = habit('busy', 'list /api/v1/pods', { every: 2, ms: 400 });
const reportOn = async (...habits: Habit[]) => (await auditHabits(habits)).report;
const startsOf = ({ episodes }: AuditReport) =>
  episodes.map(({ times }) => times.map(({ since }) => Math.round((since - START) / 1000)));

describe('one incident', () => {
  it('has its slow answers, errors and 429s in one entry', async () => {
    const { episodes, findings } = await reportOn(
      ...cluster(during(3000, INCIDENT)),
      habit('saver', `update ${SHOP}/configmaps/a`, { to: 300, every: 3 }),
      habit('saver', `update ${SHOP}/configmaps/a`, {
        ...INCIDENT,
        ms: 5000,
        every: 3,
        more: { code: 504 },
      }),
      habit('reader', `get ${SHOP}/pods/a`, { to: 300 }),
      habit('reader', `get ${SHOP}/pods/a`, { from: 320, to: 350, more: { code: 429 } }),
    );
    expect(findings).toHaveLength(1);
    expect(episodes).toMatchObject([
      {
        kind: 'incident',
        effect: expect.stringMatching(
          /^20 timed out; 30 got 429; slow requests averaged 3/,
        ) as string,
      },
    ]);
  });

  it('has all senders that one policy refuses, and accuses none of them', async () => {
    const message =
      "ValidatingAdmissionPolicy 'owners' with binding 'owners' denied request: no owner";
    const more = { code: 422, stated: reasonOfAnswer({ code: 422, message, uri: LEASES }) };
    const refused = ['a', 'b', 'c'].map((name, i) =>
      habit(name, `update ${LEASES}/${name}`, { from: 300, to: 360 + 200 * i, every: 0.1, more }),
    );
    const { episodes, findings } = await reportOn(...cluster(), POLLER, ...refused);
    expect(findings).toMatchObject([
      { program: 'owners', reason: 'admission-denied', severity: 'error' },
      { program: 'busy' },
    ]);
    expect(episodes[0]).toMatchObject({
      effect: '3 senders got 422 for Leases',
      cause: 'the admission policy owners denies the request',
    });
  });

  it('is not hidden by errors that go on throughout', async () => {
    const failing = habit('ci', `create ${SHOP}/secrets`, { more: { code: 500 } });
    const report = await reportOn(...cluster(during(8000, { from: 300, to: 320 })), failing);
    expect(startsOf(report)).toEqual([[0], [300]]);
  });

  it('comes before a habit, although its cause is a guess', async () => {
    const { findings, episodes } = await reportOn(...cluster(during(8000, INCIDENT)), POLLER);
    expect(findings.map(({ basis }) => basis)).toEqual(['guessed', 'measured']);
    expect(episodes.map(({ kind }) => kind)).toEqual(['incident', 'habit']);
  });
});

it("points to a webhook if many clients wait and Kubernetes' own requests do not", async () => {
  const ms = during(2500, INCIDENT);
  const clients = ['a', 'b', 'c', 'd', 'e'].map((name) =>
    habit(name, `get ${SHOP}/configmaps/${name}`, { ms }),
  );
  const node = habit('kubelet', 'get /api/v1/nodes/a');
  const writers = ['a', 'b'].map((name) => habit(name, `update ${SHOP}/secrets/${name}`, { ms }));
  expect((await reportOn(...atRest(END, 20), node, ...clients, ...writers)).findings).toMatchObject(
    [{ kind: 'webhook', basis: 'measured', title: 'Only requests in the namespace shop are slow' }],
  );
});

it('advises a look at a change that came just before an incident that it can only guess at', async () => {
  const bindings = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings';
  const change = habit('gitops', `create ${bindings}/keys`, { from: 298, to: 299 });
  const { findings, episodes } = await reportOn(...cluster(during(3000, INCIDENT)), change);
  expect(findings[0]?.nextStep).toMatch(/^Review that change first/);
  expect(episodes[0]?.cause).toContain(
    'ValidatingAdmissionPolicyBinding keys changed (may be unrelated)',
  );
});

it('keeps a full etcd apart from ten slow minutes around it', async () => {
  const message = 'etcdserver: mvcc: database space exceeded';
  const more = { code: 500, stated: reasonOfAnswer({ code: 500, message, uri: SHOP }) };
  const saver = habit('saver', `create ${SHOP}/secrets`, { from: 600, to: 630, more });
  expect(startsOf(await reportOn(...cluster(during(1500, { from: 200, to: 800 })), saver))).toEqual(
    [[200], [600]],
  );
});

it('does not blame a poller that was there for minutes before the incident, and goes on', async () => {
  const ms = during(8000, INCIDENT);
  const { findings } = await reportOn(...cluster(ms), {
    ...POLLER,
    from: 100,
    ms: (at) => 400 + ms(at),
  });
  expect(findings.map(({ severity, basis }) => `${severity} ${basis}`)).toEqual([
    'error guessed',
    'warning measured',
  ]);
});

it('names each of two clients that lack a permission at the same time', async () => {
  const denied = (name: string) =>
    habit(name, `list ${SHOP}/${name}s`, { ...INCIDENT, more: { code: 403 } });
  const { findings } = await reportOn(...cluster(), denied('pod'), denied('secret'));
  expect(findings.map(({ program }) => program).sort()).toEqual(['pod', 'secret']);
});

it('keeps the times of two incidents that have 40 calm seconds between them', async () => {
  const report = await reportOn(...cluster(during(3000, INCIDENT, { from: 400, to: 430 })));
  expect(startsOf(report)).toEqual([[300, 400]]);
  expect(entryLines(report, false)[1]).toMatch(/^✕ 10:05:00 .*\w; also at 10:06:40$/);
});

it('gives the first and the last of many episodes, since the worst may be any of them', async () => {
  const stretches = [100, 200, 300, 400].map((from) => ({ from, to: from + 20 }));
  const report = await reportOn(...cluster(during(3000, ...stretches, { from: 500, to: 560 })));
  expect(entryLines(report, false, 200)[1]).toMatch(
    /^✕ 10:08:20 .*; worst of 5 episodes, first at 10:01:40, last at 10:08:20$/,
  );
});

it.each([
  [
    'the worst',
    { from: 300, to: 320 },
    { from: 800, to: END },
    /^✕ 10:13:20 +\d+ s\+ .*; also at 10:05:00$/,
  ],
  [
    'another',
    { from: 300, to: 700 },
    { from: 885, to: END },
    /^✕ 10:05:00 +\d+ min .*; also at 10:14:45, ongoing$/,
  ],
])('marks %s episode as ongoing if it is the last', async (_, first, last, line) => {
  const report = await reportOn(
    ...cluster((at) => Math.max(during(9000, first)(at), during(3000, last)(at))),
  );
  expect(entryLines(report, false, 200)[1]).toMatch(line);
});

describe('ordinary work', () => {
  const backup = habit('backup', `get ${SHOP}/pods/p#`, {
    ...INCIDENT,
    every: 0.02,
    copies: 3000,
    more: { user: 'backup', address: '10.1.1.1' },
  });

  it('is one plain line, although it reads one resource after another', async () => {
    const secrets = { ...backup, request: `get ${SHOP}/secrets/s#`, from: 360, to: 380 };
    const { status, episodes } = await reportOn(...cluster(), backup, secrets);
    expect(status).toBe('healthy');
    expect(episodes).toMatchObject([
      { severity: 'note', effect: '', cause: 'backup gets Pods, 0 → 3,001/min' },
    ]);
  });

  it('is not a loop when it runs again two minutes later', async () => {
    const report = await reportOn(...cluster(), backup, { ...backup, from: 480, to: 540 });
    expect([report.findings, startsOf(report)]).toEqual([[], [[300, 480]]]);
  });

  it('has its own row beside an incident, and is not accused', async () => {
    const ms = during(3000, INCIDENT);
    const { findings, episodes } = await reportOn(...cluster(ms), { ...backup, ms });
    expect(findings).toMatchObject([{ basis: 'guessed' }]);
    expect(findings[0]?.figures.join()).not.toContain('backup');
    expect(episodes.filter(({ cause }) => cause.includes('backup'))).toMatchObject([
      { kind: 'burst', effect: '', findings: [] },
    ]);
  });

  it('includes a pipeline that deploys the same workloads every four minutes, and waits for them', async () => {
    const deploys = [100, 340, 580, 820, 1060].flatMap((from) => {
      const more = { user: 'ci', address: '10.1.1.1' };
      return [
        habit('Helm', 'patch /apis/apps/v1/namespaces/shop/deployments/d#', {
          from,
          to: from + 3,
          copies: 3,
          more,
        }),
        habit('Helm', `list ${SHOP}/pods?labelSelector=app`, {
          from,
          to: from + 9,
          every: 0.07,
          ms: 15,
          more,
        }),
      ];
    });
    expect(await reportOn(...cluster(4, 1200), ...deploys)).toMatchObject({
      findings: [],
      episodes: [{ count: 5 }],
    });
  });

  it('includes a drain that polls the Pods that it has evicted', async () => {
    const drain = { from: 300, copies: 40, more: { user: 'ann', address: '10.1.1.1' } };
    const { findings } = await reportOn(
      ...cluster(),
      habit('kubectl', `create ${SHOP}/pods/p#/eviction`, { ...drain, to: 302, every: 0.05 }),
      habit('kubectl', `get ${SHOP}/pods/p#`, { ...drain, to: 360, every: 0.02 }),
    );
    expect(findings).toEqual([]);
  });
});

it('gives a controller that rises its own line and row, with the workload', async () => {
  const more = { user: 'system:serviceaccount:kube-system:job-controller' };
  const report = await reportOn(
    ...cluster(),
    habit('kube-controller-manager', `create ${SHOP}/pods/import-#`, {
      ...INCIDENT,
      every: 0.1,
      copies: 600,
      more,
    }),
  );
  expect(report.episodes).toMatchObject([
    { severity: 'note', cause: 'job-controller creates Pods of shop/import, 0 → 601/min' },
  ]);
  expect(auditText(report, { top: 2, isVerbose: false, hasCounts: false })).toMatch(
    /\(job-controller\)\s+create pods/,
  );
});

it('names kubelets that flood the server throughout and get 429, and asks for no more seats', async () => {
  const writes = habit('kubelet', `patch ${SHOP}/pods/p#/status`, {
    to: 60,
    every: 1 / 300,
    copies: 18_000,
    more: { user: 'system:node:a', address: '10.1.1.1' },
  });
  const rejected = { ...writes, from: 0.001, every: 0.1, more: { ...writes.more, code: 429 } };
  const { findings } = await reportOn(...cluster(4, 60), writes, rejected);
  expect(findings).toMatchObject([{ kind: 'writes', program: 'kubelet' }]);
  expect(findings[0]?.summary).not.toMatch(/seats|concurrency/i);
});

it('takes the largest client of an incident from the time of the incident', async () => {
  const stalled = (second: number): number => (second >= 300 && second < 360 ? 3000 : 4);
  const steady = habit('steady', 'list /api/v1/pods', { every: 10, ms: 100 });
  const later = habit('later', 'list /api/v1/pods', { from: 500, every: 0.2, ms: 100 });
  const { findings } = await reportOn(...cluster(stalled), steady, later);
  expect(findings[0]?.evidence.join('\n')).toMatch(
    /steady asks for the most: 6 × list pods -A, \d+ % of the load at that time/,
  );
});

it('has the time of slow answers, which the mean hides', async () => {
  const slow = habit('app', `create ${SHOP}/secrets`, { ...INCIDENT, every: 5, ms: 2000 });
  const { answerMs = [], slowMs = [] } = await reportOn(...cluster(), slow);
  expect(Math.max(...answerMs)).toBeLessThan(500);
  expect([slowMs[0], Math.max(...slowMs)]).toEqual([0, 2000]);
});

it('says why a row failed, if all of its requests did', async () => {
  const more = { code: 500, message: 'the moon is down' };
  const lists = habit('app', 'list /api/v1/nodes', { ...INCIDENT, more });
  const some = habit('app', 'list /api/v1/pods', { ...INCIDENT, more });
  const { programs } = await reportOn(lists, some, habit('app', 'list /api/v1/pods', { to: 1 }));
  const failures = programs[0]?.rows.map(({ resource, failure }) => [resource, failure] as const);
  expect(Object.fromEntries(failures ?? [])).toEqual({ nodes: '500: the moon is down' });
});

describe('the first screen', () => {
  it.each([80, 100])('keeps the timeline aligned in %i columns', async (columns) => {
    const name = 'a-long-name-of-a-webhook.of-some-team.platform.example.com';
    const message = `failed calling webhook "${name}": refused`;
    const more = { code: 500, stated: reasonOfAnswer({ code: 500, message, uri: SHOP }) };
    const failing = habit('app', `create ${SHOP}/secrets`, { from: 100, to: 130, more });
    const backup = habit('backup', `get ${SHOP}/pods/p#`, {
      ...INCIDENT,
      every: 0.02,
      copies: 3000,
      more: { user: 'backup', address: '10.1.1.1' },
    });
    const lines = entryLines(await reportOn(...cluster(), POLLER, failing, backup), false, columns);
    const start = lines[0]?.indexOf('WHAT HAPPENED') ?? 0;
    expect(lines.length).toBeGreaterThan(4);
    expect(lines.filter((line) => line.length > columns)).toEqual([]);
    expect(lines.filter((line) => !/^ {2}\S/.test(line.slice(start - 2)))).toEqual([]);
    expect(lines.join('\n')).toContain(name);
    expect(lines.map((line) => line.slice(start))).toContain('backup gets Pods, 0 → 3,001/min');
  });

  it('fits the cards, the chart and the table into a terminal of 80 columns', async () => {
    const report = await reportOn(...cluster(during(8000, INCIDENT)), POLLER);
    const layout = { top: 8, isVerbose: true, hasCounts: false };
    const tooLong = (columns: number): string[] =>
      auditText(report, { ...layout, columns })
        .split('\n')
        .filter((line) => line.length > 80);
    expect(tooLong(100)).not.toEqual([]);
    expect(tooLong(80)).toEqual([]);
  });

  it('has no list if the cards show every entry', async () => {
    expect(entryLines(await reportOn(...cluster(), POLLER), false)).toEqual([]);
  });

  it('has three cards and 25 lines, and counts the less harmful incidents', async () => {
    const failing = Array.from({ length: 30 }, (_, i) => {
      const message = `failed calling webhook "hook-${i}.example.com": refused`;
      const more = { code: 500, stated: reasonOfAnswer({ code: 500, message, uri: SHOP }) };
      return habit(`app-${i}`, `create ${SHOP}/secrets`, {
        from: 100 * i,
        to: 100 * i + 15 + i,
        more,
      });
    });
    const report = await reportOn(...cluster(4, 3100), ...failing);
    const text = auditText(report, { top: 1, isVerbose: false, hasCounts: false });
    expect(text).toMatch(/^✕ 30 incidents/);
    expect(text.match(/^ {2}→ /gm)).toHaveLength(3);
    expect(text.match(/^✕ \d\d:\d\d:\d\d/gm)).toHaveLength(25);
    expect(text).toContain('5 less harmful entries, with 5 incidents (--verbose shows them)');
    expect(text).not.toContain('hook-4.example.com');
    expect(entryLines(report, false).filter((line) => line.length > 100)).toEqual([]);
  });
});
