/** What sets the suffering requests apart from the others, and the titles that follow from it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { AuditReport } from '#protocol/reports/audit';
import { KeptRequests } from '#diagnosis/audit/count/keptRequests';
import { TallyRow } from '#diagnosis/audit/count/row';
import { suffered } from '#diagnosis/audit/count/tally';
import { failedWebhook } from '#diagnosis/audit/log/forms/answer';
import { reasonOfAnswer, reasonOfStep } from '#diagnosis/reasons/findReason';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { line, read } from './log/support';
import { atRest, auditHabits, START, traffic, type Habit } from './traffic';

const END = 300;
const [FROM, TO] = [120, 180];
const SHOP = '/api/v1/namespaces/shop';
const MAIL = '/api/v1/namespaces/mail';
const WEBHOOK = 'defaults.example.com';

const habit = (program: string, request: string, more: Partial<Habit> = {}): Habit => ({
  program,
  request,
  every: 2,
  to: END,
  ms: 4,
  ...more,
});
const slow = (at: number): number => (at >= FROM && at < TO ? 2500 : 4);

/** The same requests before, during and after the incident. */
const hit = (each: Habit, during: Partial<Habit>): Habit[] => [
  { ...each, to: FROM },
  { ...each, from: FROM, to: TO, ...during, more: { ...each.more, ...during.more } },
  { ...each, from: TO },
];

/** Three programs read and write three resources in two namespaces, each object once. */
function cluster(change: (each: Habit) => Habit | Habit[] = (each) => each, ms: Habit['ms'] = 4) {
  const habits = ['blue', 'green', 'red'].flatMap((program) =>
    [SHOP, MAIL].flatMap((namespace) =>
      ['configmaps', 'secrets', 'serviceaccounts'].flatMap((resource) =>
        ['get', 'patch'].map((verb) =>
          habit(program, `${verb} ${namespace}/${resource}/${program}`, { every: 10, ms }),
        ),
      ),
    ),
  );
  const unique = habits.map((each) => ({ ...each, request: `${each.request}#`, copies: 30 }));
  return [...atRest(END, 10, ms), habit('prober', 'get /version'), ...unique.flatMap(change)];
}

const slowing = (pattern: RegExp, more: Habit['more'] = {}): Habit[] =>
  cluster((each) =>
    pattern.test(`${each.program} ${each.request}`) ? { ...each, ms: slow, more } : each,
  );

const reportOn = async (habits: Habit[]) => (await auditHabits(habits)).report;

describe('slow requests', () => {
  const THROUGH = slowing(/(?:blue patch .*shop|red patch .*secrets)/, { webhooks: WEBHOOK });
  const through = (during: Partial<Habit>): Habit[] =>
    THROUGH.flatMap((each) => (each.more?.webhooks === undefined ? each : hit(each, during)));
  const NO_WAITS = { etcd: 0, queue: 0, serialize: 0, write: 0 };
  const MEASURED = through({ more: { latencies: { ...NO_WAITS, webhook: 2400, mutating: 2400 } } });

  it.each<[string, Habit[], string]>([
    [`writes through the webhook ${WEBHOOK}`, MEASURED, WEBHOOK],
    ['writes in the namespace shop', slowing(/patch .*shop/), 'webhook'],
    ['requests for Secrets', slowing(/secrets/), 'webhook'],
    ['writes for ConfigMaps or Secrets', slowing(/patch .*(?:secrets|configmaps)/), 'webhook'],
    ['writes for Secrets in the namespace shop', slowing(/patch .*shop.secrets/), 'webhook'],
    ['requests from green', slowing(/^green/), 'kube-apiserver'],
    ['requests from the group ci', slowing(/^(?:blue|red)/, { groups: 'ci' }), 'kube-apiserver'],
  ])('are only %s, and nothing is guessed', async (requests, habits, program) => {
    expect((await reportOn(habits)).findings).toMatchObject([
      { title: `Only ${requests} are slow`, basis: 'measured', program },
    ]);
  });

  it.each(['etcd-list', 'prometheus'])(
    'do not include the slow scrapes of /metrics by %s',
    async (program) => {
      const scrapes = habit(program, 'get /metrics', { from: FROM, to: TO, every: 5, ms: 2000 });
      const { findings } = await reportOn([...slowing(/patch .*shop/), scrapes]);
      expect(findings).toMatchObject([{ title: 'Only writes in the namespace shop are slow' }]);
    },
  );

  it('are not hidden by many others that are only a little slow', async () => {
    const request = 'patch /api/v1/namespaces/yard/configmaps/a';
    const ms = (second: number) => (second % 10 < 5 ? 70 : 5);
    const busy = habit('mover', request, { from: FROM, to: TO, every: 0.2, ms });
    const held = ['configmaps', 'secrets', 'services'].map((resource) =>
      habit('blue', `patch ${SHOP}/${resource}/a`, { every: 5, ms: slow }),
    );
    const { findings } = (await auditHabits([...atRest(END), ...held, busy])).report;
    expect(findings[0]?.title).toBe('Only writes in the namespace shop are slow');
  });

  it('do not accuse the mutating webhook that they passed, if nothing measured its time', async () => {
    const { findings, episodes } = await reportOn(THROUGH);
    expect(findings).toMatchObject([
      {
        title: 'Writes probably wait for an admission webhook',
        basis: 'guessed',
        program: 'webhook',
      },
    ]);
    expect(findings[0]?.nextStep).toMatch(/validating .* an audit log does not name/);
    expect(episodes[0]?.cause).toBe('probably a webhook');
    const { report } = await auditHabits(THROUGH, { anonymize: true });
    expect(JSON.stringify(report)).not.toContain('example');
  });

  it('name no other webhook than the one that their traces state', async () => {
    const stated = reasonOfStep(
      '["Call validating webhook" configuration:a,webhook:check.example.com,',
    );
    const { findings } = await reportOn(through({ more: { stated } }));
    expect(findings).toMatchObject([{ program: 'check.example.com', basis: 'stated' }]);
    expect(findings[0]?.contrast?.suffering.count).toBe(30);
    expect(JSON.stringify(findings)).not.toContain(WEBHOOK);
  });

  it('are counted one by one, like the others of the same seconds', async () => {
    const { contrast } = (await reportOn(THROUGH)).findings[0]!;
    const meanwhile = THROUGH.flatMap(traffic).filter(
      ({ receivedAt = 0, verb }) =>
        receivedAt >= contrast!.since! &&
        receivedAt <= contrast!.until! &&
        !['list', 'watch'].includes(verb),
    );
    const others = meanwhile.filter((each) => !suffered(each)).length;
    expect(meanwhile.length - others).toBe(30);
    expect(contrast).toEqual({
      text: `all 30 slow requests went through the webhook ${WEBHOOK}; none of the ${others} others did`,
      symptom: 'slow',
      since: START + FROM * 1000,
      until: START + 170_999,
      slowMs: 1000,
      traits: [{ kind: 'webhook', values: [WEBHOOK] }],
      suffering: { count: 30, matching: 30 },
      others: { count: others, matching: 0 },
    });
  });

  it('point to etcd if all writes are slow, although all of them pass one webhook', async () => {
    const habits = cluster().map((each) =>
      /^(?:patch|update)/.test(each.request)
        ? { ...each, ms: slow, more: { webhooks: WEBHOOK } }
        : each,
    );
    expect((await reportOn(habits)).findings).toMatchObject([
      { kind: 'etcd', basis: 'guessed', contrast: { traits: [{ values: ['write'] }] } },
    ]);
  });

  it('name no webhook that fast writes passed too', async () => {
    const habits = cluster((each) =>
      /^patch .*(?:secrets|configmaps)/.test(each.request)
        ? { ...each, ms: each.request.includes(SHOP) ? slow : 4, more: { webhooks: WEBHOOK } }
        : each,
    );
    const report = await reportOn(habits);
    expect(report.findings).toMatchObject([
      { title: 'Only writes for ConfigMaps or Secrets in the namespace shop are slow' },
    ]);
    expect(JSON.stringify(report)).not.toContain(WEBHOOK);
  });

  it.each([
    ['mutating webhooks', { webhook: 2400, mutating: 2400 }, true],
    ['validating webhooks', { webhook: 2400, mutating: 3 }, false],
    ['etcd', { etcd: 2400 }, false],
  ])('name their webhook only if it took the time, which went to %s', async (_, parts, isNamed) => {
    const { findings } = await reportOn(
      through({ more: { latencies: { ...NO_WAITS, ...parts } } }),
    );
    expect(findings).toHaveLength(1);
    expect(JSON.stringify(findings).includes(WEBHOOK)).toBe(isNamed);
  });

  it('are two incidents if others suffer after a short pause', async () => {
    const stall = (at: number): number => (at >= 195 && at < 225 ? 2500 : 4);
    const habits = cluster(
      (each) =>
        /patch .*shop/.test(each.request)
          ? { ...each, ms: (at) => Math.max(slow(at), stall(at)) }
          : each,
      stall,
    );
    const { findings } = await reportOn(habits);
    expect(findings.toSorted((a, b) => a.since! - b.since!)).toMatchObject([
      { title: 'Only writes in the namespace shop are slow', since: START + FROM * 1000 },
      { kind: 'etcd', basis: 'guessed' },
    ]);
  });

  it('show when mild slowness became severe', async () => {
    const ms = (at: number): number => (at >= 60 && at < FROM ? 150 : slow(at));
    const [finding] = (await reportOn(cluster(undefined, ms))).findings;
    expect(finding?.since).toBe(START + 60_000);
    expect(finding?.figures[0]).toBe('latency 150 ms, then 2.5 s from 10:02:00');
  });

  it('have nothing in common if short stalls hit all kinds alike', async () => {
    const stalls = (at: number): number => (at % 20 < 10 ? slow(at) : 4);
    const habits = cluster(undefined, stalls).map((each) => ({ ...each, ms: stalls }));
    const [finding] = (await reportOn(habits)).findings;
    expect(finding).toMatchObject({ basis: 'guessed', contrast: { traits: [] } });
    expect(finding?.contrast?.text).toMatch(
      /^no kind of request or sender sets the \d+ slow requests apart from the/,
    );
  });

  it('are not put down to a client that rose, if only those for one resource are slow', async () => {
    const lister = habit('lister', 'list /api/v1/pods', { from: FROM, to: TO, every: 1, ms: 300 });
    expect((await reportOn([...slowing(/secrets/), lister])).findings).toMatchObject([
      { title: 'Only requests for Secrets are slow' },
      { program: 'lister', severity: 'warning' },
    ]);
  });

  it('keep no name with --anonymize', async () => {
    for (const habits of [MEASURED, slowing(/patch .*shop/), slowing(/^green/)]) {
      const { report } = await auditHabits(habits, { anonymize: true });
      expect(report.findings[0]?.title).toMatch(/^Only .*(?:webhook|namespace|program)-\d/);
      expect(JSON.stringify(report)).not.toMatch(/example|shop|green/);
    }
  });

  it('are those of one API server if each has its own log', async () => {
    const folder = tempFolder();
    const files = [4, slow].map((ms, i) => {
      const lines = cluster(undefined, ms)
        .flatMap(traffic)
        .map((each) =>
          line(`${i} ${each.id}`, {
            verb: each.verb,
            requestURI: each.uri,
            userAgent: each.agent,
            objectRef: undefined,
            requestReceivedTimestamp: new Date(each.receivedAt!).toISOString(),
            stageTimestamp: new Date(each.stageAt!).toISOString(),
          }),
        );
      const path = join(folder, `server-${i}.log`);
      writeFileSync(path, lines.join('\n'));
      return path;
    });
    const { stdout } = await runCommand(['audit', ...files, '-o', 'json']);
    expect((JSON.parse(stdout) as AuditReport).findings[0]).toMatchObject({
      kind: 'apiServer',
      title: `Only requests in the log ${files[1]} are slow`,
    });
    const verbose = await runCommand(['audit', ...files, '--verbose']);
    expect(verbose.stdout).toMatch(/All \d+ slow requests were in/);
  });
});

describe('a stated error', () => {
  const message = 'Timeout: Too large resource version: 9000000, current: 4500';
  const timeout = { code: 504, stated: reasonOfAnswer({ code: 504, message, uri: SHOP }) };
  const stale = habit('syncer', `list ${SHOP}/pods?resourceVersion=9000000`, {
    from: FROM,
    to: TO,
    every: 0.5,
    ms: 3000,
    more: timeout,
  });

  it('names the one program that gets it, and does not advise it an informer', async () => {
    const waiting = { ...stale, request: `get ${SHOP}/services/a`, more: {} };
    const { findings, programs, episodes } = await reportOn([...cluster(), stale, waiting]);
    expect(findings).toMatchObject([{ reason: 'cache-behind', caller: 'syncer' }]);
    expect(findings[0]?.title).toMatch(/^syncer alone asks for a resourceVersion/);
    expect(findings[0]?.contrast?.suffering).toEqual({ count: 120, matching: 120 });
    expect(findings[0]?.figures[0]).toBe('120 requests for Pods failed');
    expect(findings[0]?.nextStep).toMatch(/^No other client gets this error\. Restart this one/);
    expect(episodes[0]?.cause).toMatch(/^syncer asks for a resourceVersion/);
    const rows = programs.find(({ name }) => name === 'syncer')?.rows;
    expect(rows?.map(({ advice }) => advice)).toEqual(['', '']);
  });

  it.each([
    [['a', 'b'], /^a and b ask for a resourceVersion that the server does not have$/],
    [['a', 'b', 'c', 'd'], /^the server is at revision 4500/i],
  ])('names the programs %s only if they are few', async (programs, title) => {
    const habits = programs.map((program) => ({ ...stale, program }));
    const { findings, episodes } = await reportOn([...cluster(), ...habits]);
    expect(findings[0]?.title).toMatch(title);
    expect(findings[0]?.nextStep).toMatch(/^If it lasts, check etcd's revision/);
    expect(episodes[0]?.cause).toMatch(title);
  });

  it('moves names that are too long for the title to a figure', async () => {
    const habits = ['ann', 'bob'].map((user, i) => ({
      ...stale,
      from: FROM + i / 10,
      program: 'kubectl',
      more: { ...timeout, user },
    }));
    const [finding] = (await reportOn([...cluster(), ...habits])).findings;
    expect(finding?.title).toMatch(/^2 programs ask for a resourceVersion/);
    expect(finding?.figures).toContain('kubectl (ann) and kubectl (bob)');
  });

  it('shows both revisions of one answer while the server moves on', async () => {
    const later = {
      ...timeout,
      stated: reasonOfAnswer({ code: 504, message: `${message}1`, uri: SHOP }),
    };
    const habits = [
      { ...stale, to: 150 },
      { ...stale, from: 150, more: later },
    ];
    const { findings } = await reportOn([...cluster(), ...habits]);
    expect(findings[0]?.figures).toContain('asked for 9000000 when the server was at 4500');
  });

  it('gives no total that leaves out the served requests of others', async () => {
    const { headline } = await reportOn([...cluster(), stale, habit('fine', `list ${SHOP}/pods`)]);
    expect(headline).toContain('and 120 requests for pods fail');
  });

  const timedOut = habit('deployer', `create ${SHOP}/pods`, {
    from: 140,
    to: 152,
    every: 1,
    ms: 7000,
    more: {
      code: 500,
      stated: reasonOfAnswer({ code: 500, message: 'etcdserver: request timed out', uri: SHOP }),
    },
  });

  it('lasts as long as the slowness around it, and compares the slow requests', async () => {
    // Mild slowness until the end of the log does not mean that etcd still times out.
    const habits = [...cluster(undefined, (at) => (at >= TO ? 80 : slow(at))), timedOut];
    const { findings, episodes, health } = await reportOn(habits);
    expect(findings).toMatchObject([
      { reason: 'etcd-timeout', since: START + FROM * 1000, isOngoing: false },
    ]);
    expect(findings[0]?.until).toBeGreaterThan(START + (TO - 5) * 1000);
    // 216 requests took 2.5 s, and 12 timed out after 7 s.
    expect(findings[0]?.figures).toContain('slow answers took 2.7 s on average');
    expect(findings[0]?.contrast).toMatchObject({
      symptom: 'slow',
      suffering: { count: habits.flatMap(traffic).filter((each) => suffered(each)).length },
    });
    expect(episodes.filter(({ kind }) => kind === 'incident')).toHaveLength(1);
    expect(health[0]?.status).toBe('trouble');
  });

  it('leaves the speed not healthy if the requests fail only after seconds', async () => {
    const { health } = await reportOn([...cluster(), timedOut]);
    expect(health[0]).toEqual({
      status: 'trouble',
      text: 'typical get or write 4.0 ms, but 7.0 s for some requests',
    });
  });

  it('comes before a guess about the same time, in one incident', async () => {
    const refused = hit(habit('deployer', `create ${SHOP}/pods`), {
      more: { code: 500, stated: failedWebhook(WEBHOOK) },
    });
    const { findings, episodes } = await reportOn([...cluster(undefined, slow), ...refused]);
    expect(findings.map(({ basis }) => basis)).toEqual(['stated', 'guessed']);
    expect(episodes.filter(({ kind }) => kind === 'incident')).toHaveLength(1);
  });
});

it('says who is throttled, and blames nobody for it', async () => {
  const habits = cluster((each) =>
    each.program === 'red' ? hit(each, { more: { code: 429 } }) : each,
  );
  const { findings } = await reportOn(habits);
  expect(findings).toMatchObject([{ kind: 'throttled', title: 'red is throttled' }]);
  expect(findings[0]?.figures).toEqual(['72 requests got 429']);
  expect(findings[0]?.contrast?.text).toMatch(
    /^72 of 72 requests from red were throttled, compared with 0 of/,
  );
});

describe('programs that rise in the same seconds', () => {
  const relist = (program: string, from: number, address: string): Habit =>
    habit(program, 'list /api/v1/pods', {
      from,
      to: from + 60,
      every: 1,
      ms: 200,
      more: { address },
    });
  const titles = async (...habits: Habit[]) =>
    (await reportOn([...cluster(), ...habits])).findings.map(({ title }) => title);

  it('are one entry that names their address', async () => {
    const habits = ['a', 'b', 'c', 'd'].map((name, i) => relist(name, FROM + i, '10.9.9.9'));
    const { findings, episodes } = await reportOn([...cluster(), ...habits]);
    expect(findings).toMatchObject([
      { title: '4 programs from the address 10.9.9.9 rose together' },
    ]);
    expect(episodes).toHaveLength(1);
    const { report } = await auditHabits([...cluster(), ...habits], { caller: 'd' });
    expect(report.findings).toHaveLength(1);
  });

  const rewatch = (program: string, address = '10.9.9.9'): Habit => ({
    ...relist(program, FROM, address),
    request: 'watch /api/v1/pods?watch=true&resourceVersion=7',
    every: 3,
    ms: 3000,
  });

  it('get a plain line if three reopen their watches, however little each sends', async () => {
    const entries = async (...habits: Habit[]) =>
      (await reportOn([...cluster(), ...habits])).episodes;
    expect(await entries(rewatch('a'), rewatch('b'), rewatch('c'))).toMatchObject([
      {
        severity: 'note',
        cause: 'new watches of 3 programs from the address 10.9.9.9 rose together: a, b, c',
      },
    ]);
    expect(await entries(rewatch('a'), rewatch('b'), rewatch('c', '10.9.9.1'))).toMatchObject([
      { cause: 'new watches of 3 programs rose together: a, b, c' },
    ]);
    expect(await entries(rewatch('a'), rewatch('b'))).toEqual([]);
  });

  it('leave one heavy program its own finding if the others send little', async () => {
    expect(await titles(relist('a', FROM, '10.9.9.9'), rewatch('b'), rewatch('c'))).toEqual([
      expect.stringMatching(/^a lists all Pods/),
    ]);
  });

  it('leave a backup its own line if the others send little', async () => {
    const backup = { ...relist('a', FROM, '10.9.9.9'), request: `get ${SHOP}/pods/p#` };
    const habits = [
      { ...backup, every: 0.05, copies: 1200, ms: 4, more: { ...backup.more, user: 'a' } },
      rewatch('b'),
      rewatch('c'),
    ];
    const { episodes } = await reportOn([...cluster(), ...habits]);
    expect(episodes.map(({ cause }) => cause)).toEqual([expect.stringMatching(/^a gets Pods/)]);
  });

  it('stay apart if two share nothing, or if one comes later', async () => {
    expect(await titles(relist('a', FROM, '10.9.9.1'), relist('b', FROM, '10.9.9.2'))).toHaveLength(
      2,
    );
    expect(await titles(relist('a', FROM, '10.9.9.1'), relist('b', 150, '10.9.9.1'))).toHaveLength(
      2,
    );
  });
});

it('reads the groups of an event, and each mutating webhook once', async () => {
  const call = (webhook: string): string => JSON.stringify({ configuration: 'c', webhook });
  const changes = {
    user: { username: 'ann', groups: ['dev', 'CORP\\ops'] },
    annotations: {
      'mutation.webhook.admission.k8s.io/round_0_index_0': call('a.example.com'),
      'mutation.webhook.admission.k8s.io/round_0_index_1': call('b.example.com'),
      'mutation.webhook.admission.k8s.io/round_1_index_0': call('a.example.com'),
    },
  };
  const { requests } = await read(`${line('a', changes)}\n${line('b', { ...changes, extra: 1 })}`);
  const traits = { groups: 'dev","CORP\\ops', webhooks: 'a.example.com","b.example.com' };
  expect(requests).toMatchObject([traits, traits]);
});

it('reads the time of mutating webhooks apart from that of validating ones', async () => {
  const annotations = {
    'apiserver.latency.k8s.io/total': '2s',
    'apiserver.latency.k8s.io/mutating-webhook': '5ms',
    'apiserver.latency.k8s.io/validating-webhook': '1.9s',
  };
  const { requests } = await read(line('a', { annotations }));
  expect(requests[0]?.latencies).toMatchObject({ webhook: 1905, mutating: 5 });
});

const emptyRow = (id: number, uri: string) =>
  new TallyRow(id, {} as TallyRow['program'], {} as TallyRow['shape'], uri);

it('counts the rows that kept requests hold on to', () => {
  const kept = new KeptRequests(80_000);
  const requests = traffic(habit('a', 'get /version', { every: 1, to: 20 }));
  for (const [i, request] of requests.entries()) {
    const first = request.receivedAt!;
    const counted = {
      outcome: 'served',
      status: 200,
      count: 1,
      timed: 1,
      ms: 4,
      first,
      last: first,
    } as const;
    const row = emptyRow(i + 1, 'x'.repeat(4000));
    kept.add(request, { lastAddress: '', lastGroups: '', lastPod: '' }, row, '', counted);
  }
  expect(kept.during({ since: START, until: START + 20_000 }, () => ({}))).toBeUndefined();
});

it('keeps the requests of an incident, and drops calm ones, when the store is full', () => {
  const kept = new KeptRequests(80_000);
  const requests = traffic(habit('a', 'get /version', { every: 1, to: 3600, ms: slow }));
  for (const request of requests) {
    const [first, ms] = [request.receivedAt!, request.stageAt! - request.receivedAt!];
    const row = {
      outcome: 'served',
      status: 200,
      count: 1,
      timed: 1,
      ms,
      first,
      last: first,
    } as const;
    kept.add(request, { lastAddress: '', lastGroups: '', lastPod: '' }, emptyRow(0, ''), '/', row);
  }
  const during = (from: number, to: number) =>
    kept.during({ since: START + from * 1000, until: START + to * 1000 }, () => ({}));
  expect(during(FROM, TO - 1)?.rows).toHaveLength(TO - FROM);
  expect(during(1000, 1100)).toBeUndefined();
  expect(during(60, TO - 1)).toMatchObject({ since: START + FROM * 1000 });
});
