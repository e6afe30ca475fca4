/** Trouble that no client causes, and clients that only the four steps together find. */
import { describe, expect, it } from 'vitest';
import { failedWebhook } from '#diagnosis/audit/log/forms/answer';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { read } from '../../engine/scrape/texts';
import { atRest, auditHabits, START, type Habit } from './traffic';

const END = 120;
const SHOP = '/api/v1/namespaces/shop';
const WEB = '/apis/apps/v1/namespaces/shop/deployments/web';

const habit = (program: string, request: string, more: Partial<Habit> = {}): Habit => ({
  program,
  request,
  every: 1,
  to: END,
  ...more,
});
const after = (second: number, slowMs: number) => (at: number) => (at < second ? 4 : slowMs);
const reportOn = async (...habits: Habit[]) => (await auditHabits(habits)).report;

const reader = (ms: Habit['ms'] = 4) => habit('portal', `get ${SHOP}/services/web`, { ms });
const writer = (more: Partial<Habit> = {}) =>
  habit('deployer', `patch ${SHOP}/configmaps/c#`, { copies: 9, ms: 4, ...more });
const discovery = (ms: Habit['ms'] = 2) => habit('prober', 'get /version', { every: 3, ms });

describe('the first finding', () => {
  const slow = after(60, 2500);

  it.each<[string, Habit[], object]>([
    [
      'etcd if only requests that need it are slow',
      [...atRest(END, 3, slow), reader(slow), writer({ ms: slow }), discovery()],
      { kind: 'etcd', program: 'etcd' },
    ],
    [
      'the API server if all requests are slow',
      [...atRest(END, 3, slow), reader(slow), writer({ ms: slow }), discovery(slow)],
      { kind: 'apiServer', program: 'kube-apiserver' },
    ],
    [
      'etcd if all writes are slow and reads are not',
      [
        ...atRest(END, 3, slow),
        reader(),
        habit('other', `get ${WEB}`),
        habit('third', `get ${SHOP}/pods/a`),
        writer({ ms: slow }),
      ],
      { kind: 'etcd' },
    ],
    [
      'a webhook if only the writes of one resource are slow',
      [...atRest(END), reader(), writer({ ms: slow })],
      { kind: 'webhook', program: 'webhook' },
    ],
    [
      'the webhook that the errors name',
      [
        ...atRest(END),
        writer({ to: 60 }),
        writer({ from: 60, more: { code: 500, stated: failedWebhook('check.example.com') } }),
      ],
      { kind: 'webhook', program: 'check.example.com' },
    ],
  ])('is %s', async (_, habits, finding) => {
    const { status, findings } = await reportOn(...habits);
    expect(status).toBe('trouble');
    expect(findings).toMatchObject([{ ...finding, since: START + 60_000 }]);
  });

  it('is the webhook that a scrape shows to be slow, if the log names none', async () => {
    const timed = (name: string, calls: number, seconds: number): string =>
      `apiserver_admission_webhook_admission_duration_seconds_count{name="${name}"} ${calls}\n` +
      `apiserver_admission_webhook_admission_duration_seconds_sum{name="${name}"} ${seconds}\n`;
    const scrape = read(timed('busy.example.com', 1e6, 3000) + timed('slow.example.com', 60, 120));
    const { report } = await auditHabits([...atRest(END), reader(), writer({ ms: slow })], {
      facts: (ofLog) =>
        Promise.resolve(
          gatherFacts([ofLog, { origin: { kind: 'scrape', name: 'a.txt' }, scrape }]),
        ),
    });
    expect(report.findings).toMatchObject([{ kind: 'webhook', program: 'slow.example.com' }]);
  });

  it('says how much slower the answers are', async () => {
    const { headline } = await reportOn(...atRest(END, 3, slow), reader(slow), discovery());
    expect(headline).toMatch(
      /take 2.5 s, 6\d0 times as long as usual, since 10:01:00 UTC, and etcd is probably slow/,
    );
  });

  it('is etcd and not a needless poller that did the same while the server was calm', async () => {
    const poller = habit('poller', 'list /api/v1/pods', { ms: (at) => 100 + slow(at) });
    const { findings } = await reportOn(...atRest(END, 3, slow), reader(slow), discovery(), poller);
    expect(findings.map(({ program }) => program)).toEqual(['etcd', 'poller']);
  });

  it('is the gap in which the server answered nothing', async () => {
    const around = (each: Habit) => [
      { ...each, to: 50 },
      { ...each, from: 70 },
    ];
    const { findings } = await reportOn(...[reader(), writer()].flatMap(around));
    expect(findings).toMatchObject([
      { kind: 'restart', since: START + 49_004, until: START + 70_000 },
    ]);
  });

  it('is a restart that only the lists of a starting server show', async () => {
    const lists = habit('kube-apiserver', 'list /apis/a.example/v1/r#?resourceVersion=0', {
      from: 60,
      to: 61,
      every: 0.025,
      copies: 40,
    });
    const { findings } = await reportOn(...atRest(END), reader(), lists);
    expect(findings).toMatchObject([{ kind: 'restart', since: START + 60_000 }]);
  });

  it('is the client that scales, with the writes that it sets off', async () => {
    const scaler = habit('scaler', `patch ${WEB}/scale`, { from: 60, every: 4 });
    const pods = habit('kube-controller-manager', `create ${SHOP}/pods`, { from: 60, every: 0.05 });
    const elsewhere = habit('gitops', 'patch /apis/apps/v1/namespaces/mail/deployments/web');
    const { findings } = await reportOn(...atRest(END), scaler, pods, elsewhere);
    expect(findings).toHaveLength(1);
    expect(findings[0]?.summary).toMatch(
      /^scaler scales deployments.apps shop\/web 15 times, which sets off 1,200 writes/,
    );
  });

  it('is the kubelets if they flood the server, and does not ask for more seats', async () => {
    const events = habit('kubelet', `create ${SHOP}/events`, { every: 0.01, copies: 50 });
    const { findings } = await reportOn(...atRest(END), events, {
      ...events,
      from: 0.005,
      every: 0.1,
      more: { code: 429 },
    });
    expect(findings).toMatchObject([{ kind: 'writes', program: 'kubelet' }]);
    expect(findings[0]?.summary).not.toMatch(/seats|concurrency/i);
  });

  it('names two programs that write the same object once', async () => {
    const fight = (program: string, every: number) =>
      habit(program, `update ${SHOP}/configmaps/state`, { every });
    const { findings } = await reportOn(...atRest(END), fight('blue', 0.5), fight('green', 0.6));
    expect(findings).toHaveLength(1);
    expect(findings[0]?.summary).toMatch(/^blue .*in turn with green.*undo each other/);
  });

  it.each<[string, Partial<Habit>, RegExp]>([
    [
      'is forbidden',
      { request: 'list /api/v1/secrets?limit=500', more: { code: 403 } },
      /cannot list secrets, as 24 of 24 .*check its credentials/,
    ],
    [
      'keeps watching from an expired version',
      { request: `watch ${SHOP}/pods?resourceVersion=5` },
      /cannot watch pods, as 24 of 24 .*list again/,
    ],
  ])('is an informer that %s, however rarely it tries', async (_, more, words) => {
    const { findings } = await reportOn(
      ...atRest(END),
      habit('operator', '', { every: 5, ...more }),
    );
    expect(findings).toMatchObject([{ kind: 'refused', program: 'operator' }]);
    expect(findings[0]?.summary).toMatch(words);
  });
});

describe('a cause that is not the most frequent', () => {
  const programsIn = async (...habits: Habit[]) =>
    (await reportOn(...atRest(END, 50), ...habits)).findings.map(({ program }) => program);

  it('is a client that gets large objects, and not one that polls a tiny list', async () => {
    const poller = habit('tracker', `list ${SHOP}/services`, { every: 0.07, ms: 1 });
    const mirror = habit('mirror', `get ${SHOP}/secrets/s#`, {
      from: 60,
      every: 0.1,
      copies: 40,
      ms: 25,
    });
    expect(await programsIn(reader(), poller, mirror)).toEqual(['mirror']);
  });

  it('is not one write that keeps the controllers busy, but the timeline shows it', async () => {
    const once = habit('deployer', `create ${WEB}`, { from: 95, every: 999 });
    const pods = habit('kube-controller-manager', `create ${SHOP}/pods`, {
      from: 95,
      to: 600,
      every: 0.03,
    });
    expect(await reportOn(...atRest(600), once, pods)).toMatchObject({
      findings: [],
      episodes: [
        { severity: 'note', cause: 'deployer creates Deployment shop/web; 16,834 new Pods' },
      ],
    });
  });

  it('is the kubelet that began, and not the controller that answers each of its writes', async () => {
    const flapping = habit('kubelet', 'patch /api/v1/nodes/n1/status', { from: 60, every: 0.02 });
    const answers = habit('kube-controller-manager', 'patch /api/v1/nodes/n1', {
      from: 60.1,
      every: 0.018,
    });
    expect(await programsIn(flapping, answers)).toEqual(['kubelet']);
  });
});

describe('advice that changes the cost', () => {
  it.each<[string, string, Partial<Habit>, RegExp]>([
    [
      'kubectl',
      'list /api/v1/events?fieldSelector=involvedObject.kind%3DNode&limit=500',
      { ms: 300 },
      /--show-events=false/,
    ],
    [
      'Helm',
      `list ${SHOP}/secrets?labelSelector=name%3Dweb%2Cowner%3Dhelm`,
      { ms: 300 },
      /--history-max/,
    ],
    ['creator', `create ${SHOP}/services`, { every: 0.1, more: { code: 409 } }, /already exists/],
  ])('fits %s', async (program, request, more, words) => {
    const { findings } = await reportOn(...atRest(END), habit(program, request, more));
    expect(findings[0]?.advice?.change).toMatch(words);
  });
});

it('counts selector terms in another order as the same request', async () => {
  const list = (selector: string, from: number) =>
    habit('poller', `list /api/v1/pods?labelSelector=${selector}`, { from, ms: 200 });
  const { programs, headline } = await reportOn(
    list('a%3D1,b+in+(x,y)', 0),
    list('b+in+(x,y),a%3D1', 0.5),
  );
  expect(programs[0]?.rows).toHaveLength(1);
  expect(headline).toContain('240 lists');
});

it('mentions a busy reader of small objects, but does not accuse it', async () => {
  const { status, headline } = await reportOn(
    ...atRest(END, 100),
    habit('reloader', `get ${SHOP}/configmaps/a`, { every: 0.05 }),
  );
  expect(status).toBe('healthy');
  expect(headline).toContain('reloader asks for the most: 2,400 × get configmaps');
});

it('finds a stall of 20 seconds in the log of a day, with its count and times', async () => {
  const ms = (at: number) => (at >= 40_000 && at < 40_020 ? 1500 : 4);
  const { findings } = await reportOn(
    { ...reader(ms), every: 2, to: 86_400 },
    writer({ every: 2, to: 86_400, ms }),
  );
  expect(findings).toMatchObject([
    { kind: 'etcd', since: START + 40_000_000, until: START + 40_018_000 },
  ]);
});

it('names the largest client also if the only finding is about a throttled one', async () => {
  const throttled = habit('shop', `get ${SHOP}/pods/a`, { more: { code: 429 } });
  const poller = habit('poller', 'list /api/v1/pods', { every: 10, ms: 150 });
  const { findings } = await reportOn(...atRest(END), throttled, poller);
  expect(findings).toMatchObject([{ kind: 'throttled', program: 'shop' }]);
  expect(findings[0]?.evidence.join()).toContain('poller asks for the most');
});
