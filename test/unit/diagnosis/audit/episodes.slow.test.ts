/** When an incident began and ended, and what changed when it began. */
import { describe, expect, it } from 'vitest';
import { atRest, auditHabits, START, type Habit } from './traffic';

const END = 600;
const SHOP = '/api/v1/namespaces/shop';
const PODS = 'list /api/v1/pods';

const habit = (program: string, request: string, more: Partial<Habit> = {}): Habit => ({
  program,
  request,
  every: 1,
  to: END,
  ...more,
});
const reportOn = async (...habits: Habit[]) => (await auditHabits(habits)).report;
const secondsOf = ({ since, until }: { since: number | null; until: number | null }) =>
  [since!, until!].map((at) => Math.round((at - START) / 1000));

const INCIDENT = { from: 300, to: 400 };
const slowMs = (ms: number) => (at: number) => (at >= INCIDENT.from && at < INCIDENT.to ? ms : 4);
/** Ordinary clients of a server that takes `ms` during the incident. */
const suffering = (ms: number): Habit[] => [
  ...atRest(END, 20, slowMs(ms)),
  habit('portal', `get ${SHOP}/services/web`, { ms: slowMs(ms) }),
  habit('prober', 'get /version', { every: 3, ms: slowMs(ms) }),
];

describe('a rise that comes with slow answers', () => {
  it('is the guessed cause however cheap one request is, with both rates', async () => {
    const poller = habit('poller', `get ${SHOP}/configmaps/c#`, { copies: 9, ms: slowMs(300) });
    const { findings } = await reportOn(...suffering(300), poller, {
      ...poller,
      ...INCIDENT,
      every: 0.07,
    });
    expect(findings).toMatchObject([{ program: 'poller', basis: 'guessed', isOngoing: false }]);
    expect(secondsOf(findings[0]!)).toEqual([300, 400]);
    expect(findings[0]?.changes).toMatchObject([
      { caller: 'poller', before: 1, during: expect.closeTo(15, 0) as number },
    ]);
  });

  it('is two findings of one incident if two clients rise', async () => {
    const { findings, episodes } = await reportOn(
      ...suffering(500),
      habit('lister', PODS, { ...INCIDENT, every: 0.5, ms: 3000 }),
      habit('reporter', `update ${SHOP}/configmaps/report`, { ...INCIDENT, every: 0.4, ms: 1500 }),
    );
    expect(findings.map(({ program }) => program)).toEqual(['lister', 'reporter']);
    expect(episodes).toMatchObject([{ kind: 'incident', findings: [0, 1] }]);
  });

  it('may be of the kubelets, and names the workload', async () => {
    const status = `patch ${SHOP}/pods/front-7d9c5b6f4d-x2k7q/status`;
    const flapping = habit('kubelet', status, { ...INCIDENT, every: 0.1, ms: 300 });
    const { headline } = await reportOn(...suffering(300), flapping);
    expect(headline).toMatch(
      /^kubelet sends 1,000 write requests, patch pods\/status, mostly for shop\/front /,
    );
  });

  it('is not one of retries that fail', async () => {
    const get = habit('retrier', `get ${SHOP}/pods/a`);
    const { findings, episodes } = await reportOn(
      ...suffering(300),
      { ...get, to: INCIDENT.from },
      { ...get, ...INCIDENT, every: 0.1, more: { code: 429 } },
    );
    expect(findings.map(({ kind }) => kind)).toEqual(['apiServer']);
    expect(episodes).toMatchObject([{ effect: '1,000 got 429; slow requests averaged 300 ms' }]);
  });

  it('is not one that begins later, but the report shows it', async () => {
    const late = habit('late', `get ${SHOP}/pods/p#`, {
      from: 325,
      to: 400,
      every: 0.1,
      copies: 9,
      ms: 300,
    });
    const { findings } = await reportOn(...suffering(300), late);
    expect(findings).toMatchObject([{ kind: 'apiServer', changes: [{ caller: 'late' }] }]);
  });

  it('is not our own samples', async () => {
    const dump = 'get /debug/api_priority_and_fairness/dump_requests';
    const samples = habit('etcd-list', dump, { ...INCIDENT, every: 0.1, ms: 300 });
    const report = await reportOn(...suffering(300), samples);
    expect(report.findings).toMatchObject([{ kind: 'apiServer', changes: [] }]);
    expect(report.programs.find(({ name }) => name === 'etcd-list')?.load).toBe(0);
  });
});

it('does not accuse a client that starts with a slow webhook, and alone is slow', async () => {
  const newcomer = habit('newcomer', `get ${SHOP}/configmaps/a`, {
    ...INCIDENT,
    every: 0.2,
    ms: 2000,
  });
  expect((await reportOn(...suffering(4), newcomer)).findings).toMatchObject([{ kind: 'webhook' }]);
});

it('names the FlowSchema that starves a client, and does not accuse the client', async () => {
  const patch = habit('volumes', `patch ${SHOP}/configmaps/v#`, { every: 0.2, copies: 12 });
  const schema = 'update /apis/flowcontrol.apiserver.k8s.io/v1/flowschemas/tenants';
  const habits = [
    ...suffering(4),
    { ...patch, to: 300 },
    { ...patch, from: 300, every: 0.02, more: { code: 429 } },
    habit('elected', `get ${SHOP}/pods/a`, { from: 300, more: { code: 429 } }),
    habit('gitops', schema, { from: 297, to: 298 }),
  ];
  const { findings } = await reportOn(...habits);
  expect(findings).toMatchObject([{ kind: 'throttled', program: 'volumes' }]);
  expect(findings[0]?.summary).toMatch(
    /^volumes and 1 other are .*around the time that gitops changed FlowSchema tenants: if that change is the cause/,
  );
  const { report } = await auditHabits(habits, { anonymize: true });
  expect(JSON.stringify(report)).not.toMatch(/tenants|gitops/);
});

it("names a workload that borrows the scheduler's user agent", async () => {
  const user = 'system:serviceaccount:batch:placer';
  const placer = habit('kube-scheduler', PODS, { every: 2, ms: 150, more: { user } });
  expect((await reportOn(...suffering(4), placer)).findings).toMatchObject([
    { caller: 'kube-scheduler (batch/placer)' },
  ]);
});

it('does not accuse a rollout, or the lists of the Helm that waits for it', async () => {
  const rollouts = [100, 350].flatMap((from) => {
    const short = { from, to: from + 7, copies: 7 };
    return [
      habit('Helm', 'patch /apis/apps/v1/namespaces/shop/deployments/d#', short),
      habit('Helm', `list ${SHOP}/pods?labelSelector=app`, { ...short, every: 0.07, ms: 15 }),
      habit('kube-controller-manager', `create ${SHOP}/pods`, { from, to: from + 30, every: 0.01 }),
    ];
  });
  expect(await reportOn(...suffering(4), ...rollouts)).toMatchObject({ status: 'healthy' });
});

it('does not accuse two rollouts that each slow the server a little for a moment', async () => {
  const ms = (at: number) => ((at >= 300 && at < 315) || (at >= 345 && at < 350) ? 200 : 4);
  const rollouts = ['a', 'b'].flatMap((space, i) => {
    const from = 300 + 45 * i;
    const patch = `patch /apis/apps/v1/namespaces/${space}/deployments/d#`;
    const pods = `create /api/v1/namespaces/${space}/pods`;
    return [
      habit('Helm', patch, { from, to: from + 1, every: 0.15, copies: 7 }),
      habit('kube-controller-manager', pods, {
        from,
        to: from + 15,
        every: 0.02,
        ms,
        more: { user: `system:serviceaccount:kube-system:${space}-controller` },
      }),
    ];
  });
  const { findings } = await reportOn(...atRest(END, 20, ms), ...rollouts);
  expect(findings.map(({ program }) => program)).not.toContain('Helm');
});

it('reports repeated stalls of etcd from the first to the last', async () => {
  const ms = (at: number) => (at >= 300 && at < 345 && at % 10 < 4 ? 4000 : 4);
  const saver = habit('saver', `update ${SHOP}/configmaps/c#`, { copies: 9, ms });
  const { findings } = await reportOn(...atRest(END, 50, ms), saver);
  expect(findings).toMatchObject([{ kind: 'etcd' }]);
  expect(secondsOf(findings[0]!)).toEqual([300, 344]);
});

it('names kubelets that get in a tight loop on a calm server', async () => {
  const get = `get ${SHOP}/persistentvolumeclaims/c#`;
  const loop = habit('kubelet', get, { from: 300, to: 345, every: 0.005, copies: 60 });
  expect((await reportOn(...suffering(4), loop)).findings).toMatchObject([{ program: 'kubelet' }]);
});

it("names an add-on in kube-system that borrows the controller manager's user agent", async () => {
  const user = 'system:serviceaccount:kube-system:resizer';
  const addOn = habit('kube-controller-manager', PODS, { ms: 60, more: { user } });
  expect((await reportOn(...suffering(4), addOn)).findings).toMatchObject([
    { caller: 'kube-controller-manager (resizer)' },
  ]);
});

it('does not take a hole in the log for a calm time', async () => {
  const steady = habit('steady', `update ${SHOP}/configmaps/c#`, {
    every: 0.2,
    copies: 90,
    ms: slowMs(300),
  });
  const stray = habit('stray', 'get /version', { from: -3600, to: -3599 });
  const habits = [...suffering(300), steady].map((each) => ({ ...each, from: 200, to: 420 }));
  expect((await reportOn(...habits, stray)).findings).toMatchObject([
    { kind: 'apiServer', changes: [] },
  ]);
});

it('does not join episodes of one client that are about different resources', async () => {
  const { findings } = await reportOn(
    ...suffering(4),
    habit('crawler', PODS, { from: 100, to: 200, ms: 300 }),
    habit('crawler', 'list /api/v1/secrets', { from: 500, ms: 200 }),
  );
  expect(findings.map(({ isOngoing }) => isOngoing)).toEqual([true, false]);
});

it('gives no times to a client whose requests have none', async () => {
  const more = { receivedAt: undefined, stageAt: undefined };
  const { findings } = await reportOn(
    ...suffering(4),
    habit('undated', PODS, { every: 0.5, more }),
  );
  expect(findings).toMatchObject([{ program: 'undated', since: null, episodes: [] }]);
  expect(findings[0]?.summary).not.toContain('UTC');
});

describe('a refusal', () => {
  const list = habit('proxy', 'list /api/v1/secrets?limit=500');
  const denied = { ...list, more: { code: 403 } };
  const backingOff = [
    { ...denied, from: 200, to: 210, every: 0.5 },
    { ...denied, from: 240, to: 570, every: 45 },
  ];

  it('lasts to the end of the log although the client backs off', async () => {
    const { findings } = await reportOn(...suffering(4), ...backingOff);
    expect(findings).toMatchObject([{ since: START + 200_000, isOngoing: true }]);
  });

  it('is over if the client stopped trying long ago', async () => {
    const { findings } = await reportOn(...suffering(4), { ...denied, to: 320, every: 2 });
    expect(findings).toMatchObject([{ until: START + 318_000, isOngoing: false }]);
  });

  it('lasts until the next success', async () => {
    const { findings } = await reportOn(...suffering(4), ...backingOff, {
      ...list,
      from: 580,
      to: 581,
    });
    expect(findings[0]?.episodes.map(secondsOf)).toEqual([[200, 580]]);
  });
});

it('says what a client sends after its episode', async () => {
  const lists = habit('inventory', PODS, { ms: 300 });
  const { findings } = await reportOn(
    ...suffering(4),
    { ...lists, from: 100, to: 220, every: 2 },
    { ...lists, from: 250, every: 30 },
  );
  expect(findings[0]?.evidence).toContain('Since 10:03:38 UTC, it sends 1.9 a minute, 94 % less.');
});

it('gives two restarts two episodes', async () => {
  const parts = [{ to: 100 }, { from: 130, to: 400 }, { from: 430 }];
  const clients = [
    habit('portal', `get ${SHOP}/services/web`),
    habit('saver', `get ${SHOP}/pods/a`),
  ];
  const { findings } = await reportOn(
    ...clients.flatMap((each) => parts.map((part) => ({ ...each, ...part }))),
  );
  expect(findings.map(({ episodes }) => episodes.map(secondsOf))).toEqual([
    [
      [99, 130],
      [399, 430],
    ],
  ]);
});

it('does not tell a program with informers to use one', async () => {
  const { headline } = await reportOn(
    ...atRest(END),
    habit('elector', 'list /api/v1/nodes', { ms: 200 }),
  );
  expect(headline).toMatch(/^elector .*from a cache, as it does for others/);
});

it('says that a storm goes on although a stray line comes a day later', async () => {
  const storm = habit('lister', PODS, { from: 300, every: 0.5, ms: 500 });
  const stray = habit('stray', 'get /version', { from: 86_400, to: 86_401 });
  const { findings } = await reportOn(...suffering(4), storm, stray);
  expect(findings).toMatchObject([{ program: 'lister', isOngoing: true }]);
});

it('finds each of many episodes, also those that cross the full hour', async () => {
  const starts = Array.from({ length: 30 }, (_, i) => 3580 + 900 * i);
  const ms = (at: number) => (starts.some((from) => at >= from && at < from + 40) ? 1500 : 4);
  const { findings } = await reportOn(
    habit('portal', `get ${SHOP}/services/web`, { every: 2, to: 31_000, ms }),
    ...starts.map((from) => habit('lister', PODS, { from, to: from + 40, ms: 3200 })),
  );
  expect(findings.map(({ program }) => program)).toEqual(['lister']);
  expect(findings[0]?.episodes.map(secondsOf)).toEqual(starts.map((from) => [from, from + 39]));
});

describe('new ReplicaSets', () => {
  const APPS = '/apis/apps/v1/namespaces/shop';
  const creating = (name: string, copies = 1) =>
    habit('kube-controller-manager', `create ${APPS}/replicasets/${name}-bbbff48bd`, {
      from: 300,
      to: 330,
      every: 0.3,
      copies,
      more: { code: 201, user: 'system:serviceaccount:kube-system:deployment-controller' },
    });
  const patch = habit('deployer', `patch ${APPS}/deployments/billing`, { from: 299.9, to: 300 });

  it('are a loop if one write makes many for one workload, and the webhook before is named', async () => {
    const hook =
      'create /apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/labels';
    const { findings } = await reportOn(
      ...suffering(4),
      habit('gitops', hook, { from: 296, to: 297 }),
      patch,
      creating('billing'),
    );
    expect(findings).toMatchObject([{ program: 'kube-controller-manager' }]);
    expect(findings[0]?.summary).toContain('mostly for shop/billing');
    expect(findings[0]?.evidence.join()).toContain('created MutatingWebhookConfiguration labels');
  });

  it('are no finding if each is of another workload', async () => {
    const report = await reportOn(...suffering(4), patch, creating('app#x', 100));
    expect(report.findings).toEqual([]);
  });
});

it('dates a storm of refusals by its first one, and names the write before it', async () => {
  const list = habit('agent', PODS, { every: 1.5 });
  const binding = 'delete /apis/rbac.authorization.k8s.io/v1/clusterrolebindings/agent';
  const { findings, health } = await reportOn(
    ...suffering(4),
    { ...list, to: 303 },
    { ...list, from: 303, to: 340, every: 0.01, more: { code: 403 } },
    { ...list, from: 340 },
    habit('gitops', binding, { from: 302.9, to: 303 }),
  );
  expect(secondsOf(findings[0]!)).toEqual([303, 340]);
  expect(health.at(-1)).toEqual({
    status: 'trouble',
    text: '3,700 requests denied with 401 or 403 (58 %)',
  });
  expect(findings[0]?.evidence.join()).toContain('gitops deleted ClusterRoleBinding agent');
});
