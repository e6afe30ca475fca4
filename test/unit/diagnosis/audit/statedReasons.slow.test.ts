/** `audit` names the reason that its input states, whatever form the input has. */
import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { systemClock } from '#common/time/clock';
import { auditLogs } from '#diagnosis/audit/auditLogs';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { runCommand } from '#test/processes/inProcess';

const START = Date.UTC(2026, 4, 6, 10);
const MAPS = '/api/v1/namespaces/shop/configmaps';
const iso = (second: number) => new Date(START + second * 1000).toISOString().replace('Z', '000Z');
const times = (count: number, make: (i: number) => string) =>
  Array.from({ length: count }, (_, i) => make(i));

async function audit(lines: readonly string[], anonymize = false) {
  const { report } = await auditLogs(['-'], {
    stdin: () => Readable.from([Buffer.from(lines.join('\n'))]),
    facts: () => Promise.resolve(gatherFacts([])),
    anonymize,
    clock: systemClock,
    signal: new AbortController().signal,
  });
  return report;
}

interface Answer {
  code?: number;
  message?: string;
  ms?: number;
  annotations?: Record<string, string>;
}

/** `request` is such as `heron get /version`. */
function event(request: string, second: number, answer: Answer = {}): string {
  const [agent, verb, requestURI] = request.split(' ');
  const { code = 200, message, ms = 4, annotations } = answer;
  return JSON.stringify({
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Metadata',
    auditID: `${request} ${second}`,
    stage: 'ResponseComplete',
    requestURI,
    verb,
    user: { username: agent },
    sourceIPs: ['10.0.0.7'],
    userAgent: `${agent}/1`,
    responseStatus: { metadata: {}, message, code },
    requestReceivedTimestamp: iso(second),
    stageTimestamp: iso(second + ms / 1000),
    annotations,
  });
}

const calm = times(60, (i) => event('portal get /api/v1/namespaces/shop/services/web', 2 * i));
/** From the second minute on, once a second. */
const repeated = (request: string, answer: Answer) =>
  times(60, (i) => event(request, 60 + i, answer));
const ofTwo = (request: string, answer: Answer) =>
  ['heron', 'wren'].flatMap((agent) => repeated(`${agent} ${request}`, answer));

const waited = (part: string) => ({
  ms: 2100,
  annotations: {
    'apiserver.latency.k8s.io/total': '2.1s',
    [`apiserver.latency.k8s.io/${part}`]: '2s',
  },
});
const CONVERSION = 'conversion webhook for acme.io/v2, Kind=Anvil failed: Post "https://x": EOF';
const FULL = 'etcdserver: mvcc: database space exceeded';

describe('a fault of the server is one finding, not one for each victim', () => {
  it.each<[string, string, Answer, object]>([
    ['etcd-full', `create ${MAPS}`, { code: 500, message: FULL }, { kind: 'etcd' }],
    [
      'conversion-webhook',
      'list /apis/acme.io/v2/anvils',
      { code: 429, message: `storage is (re)initializing: ${CONVERSION}` },
      { kind: 'webhook', program: 'Anvil' },
    ],
    ['authorization-webhook-slow', `get ${MAPS}/a`, waited('authorization'), { kind: 'webhook' }],
    ['admission-webhook-slow', `create ${MAPS}`, waited('mutating-webhook'), { kind: 'webhook' }],
    [
      'aggregated-api',
      'list /apis/metrics.k8s.io/v1beta1/pods',
      { code: 503 },
      { kind: 'unfinished', program: 'metrics.k8s.io' },
    ],
    [
      'cache-behind',
      `list ${MAPS}`,
      { code: 504, ms: 3000, message: 'Timeout: Too large resource version: 99, current: 70' },
      { kind: 'unfinished', summary: expect.stringContaining('revision 70') as string },
    ],
    [
      'cache-not-ready',
      `list ${MAPS}`,
      { code: 429, message: 'storage is (re)initializing' },
      { kind: 'throttled', program: 'kube-apiserver' },
    ],
  ])('%s', async (reason, request, answer, finding) => {
    const { findings } = await audit([...calm, ...ofTwo(request, answer)]);
    expect(findings).toMatchObject([
      { ...finding, basis: 'stated', reason, since: START + 60_000 },
    ]);
  });

  it('joins a cache that cannot start with the webhook that stops it', async () => {
    const list = 'list /apis/acme.io/v2/anvils';
    const { findings } = await audit([
      ...repeated(`heron ${list}`, { code: 500, message: CONVERSION }),
      ...repeated(`wren ${list}`, { code: 429, message: 'storage is (re)initializing' }),
    ]);
    expect(findings).toMatchObject([{ reason: 'conversion-webhook' }]);
    expect(findings[0]?.evidence.join()).toContain('watch cache is not ready');
  });

  it('says what most of the messages add to the reason', async () => {
    const failed = (error: string) => ({
      code: 500,
      message: `failed calling webhook "a.b": ${error}`,
    });
    const { findings } = await audit([
      ...calm,
      event(`heron create ${MAPS}`, 59.5, failed('connection refused')),
      ...ofTwo(`create ${MAPS}`, failed('remote error: tls: expired certificate')),
    ]);
    expect(findings.map(({ title }) => title)).toEqual([
      'The API server cannot call the admission webhook a.b (a certificate has expired)',
    ]);
  });

  it("does not take a victim's retries for load", async () => {
    const answer = { code: 500, message: FULL };
    const retries = times(3000, (i) => event(`heron create ${MAPS}`, 60 + i / 50, answer));
    expect((await audit([...calm, ...retries])).findings).toMatchObject([{ reason: 'etcd-full' }]);
  });
});

it('names a client first whose lists began when etcd timed out, and etcd after it', async () => {
  const { findings } = await audit([
    ...calm,
    ...ofTwo(`create ${MAPS}`, { code: 500, ms: 7000, message: 'etcdserver: request timed out' }),
    ...repeated('hog list /api/v1/events', { ms: 4000 }),
  ]);
  expect(findings).toMatchObject([{ program: 'hog' }, { reason: 'etcd-timeout' }]);
});

it("does not put etcd's timeouts down to lists that the watch cache serves", async () => {
  const { findings } = await audit([
    ...calm,
    ...ofTwo(`create ${MAPS}`, { code: 500, ms: 7000, message: 'etcdserver: request timed out' }),
    ...repeated('hog list /api/v1/pods?resourceVersion=0', { ms: 4000 }),
  ]);
  expect(findings).toMatchObject([
    { reason: 'etcd-timeout' },
    { program: 'hog', severity: 'warning' },
  ]);
});

describe('a client that repeats a refused request is the program', () => {
  it.each<[string, string, Answer]>([
    ['quota', `create ${MAPS}`, { code: 403, message: 'is forbidden: exceeded quota: small, …' }],
    [
      'disruption-budget',
      'create /api/v1/namespaces/shop/pods/a/eviction',
      { code: 429, message: "Cannot evict pod as it would violate the pod's disruption budget." },
    ],
    ['unauthorized', `get ${MAPS}/a`, { code: 401 }],
    ['list-expired', `list ${MAPS}?limit=5&continue=x`, { code: 410 }],
  ])('%s', async (reason, request, answer) => {
    const { findings } = await audit([...calm, ...repeated(`heron ${request}`, answer)]);
    expect(findings).toMatchObject([
      { kind: 'refused', program: 'heron', basis: 'stated', reason },
    ]);
    expect(findings[0]?.summary).not.toMatch(/seats|concurrency limit/);
  });

  it('says why a kubelet may not read an object', async () => {
    const message = `configmaps "a" is forbidden: User "system:node:n" cannot get resource "configmaps" in API group "" in the namespace "shop": no relationship found between node 'n' and this object`;
    const { findings } = await audit([
      ...calm,
      ...repeated(`kubelet get ${MAPS}/a`, { code: 403, message }),
    ]);
    expect(findings).toMatchObject([{ reason: 'node-forbidden' }]);
    expect(findings[0]?.figures).toContain('no Pod there uses the object');
  });

  it('but not one whose conflicts the next try solves', async () => {
    const message = 'the object has been modified; please apply your changes to the latest version';
    const tries = times(30, (i) =>
      event(
        `heron update ${MAPS}/a`,
        4 * Math.floor(i / 2) + (i % 2) / 10,
        i % 2 ? {} : { code: 409, message },
      ),
    );
    expect((await audit([...calm, ...tries])).findings).toEqual([]);
  });
});

it.each([
  [500, 'etcd-full'],
  [422, undefined],
])('reads a counted %i with the words of a full etcd as %s', async (code, found) => {
  const row = { requests: 3, verb: 'create', requestURI: MAPS, userAgent: 'heron/1', code };
  const { findings } = await audit([JSON.stringify({ ...row, reason: 'etcd-full' })]);
  expect(findings[0]?.reason).toBe(found);
});

describe('a message that the table lacks', () => {
  const message = `the gremlin at https://ann:hunter2@db.example says no ${'!'.repeat(900)}`;
  const errors = (uri: string) => [...calm, ...ofTwo(`get ${uri}`, { code: 500, message })];

  it('is quoted once, shortened and without credentials', async () => {
    const { findings, headline } = await audit(errors(`${MAPS}/a`));
    expect(findings).toHaveLength(1);
    expect(headline).toContain('the gremlin at');
    expect(headline).not.toContain('hunter2');
    expect(headline.length).toBeLessThan(500);
  });

  it.each([
    'the gremlin refused Authorization: Bearer hunter2',
    'the gremlin refused host=db password=hunter2',
    'the gremlin refused {"token":"hunter2"}',
    'failed to create typed patch object: .data.pw: expected string, got &value.valueUnstructured{Value:hunter2}',
    'the gremlin cannot read the Secret "db": hunter2',
  ])('shows no credential or body of: %s', async (text) => {
    const report = await audit([...calm, ...ofTwo(`get ${MAPS}/a`, { code: 500, message: text })]);
    expect(report.findings).toHaveLength(1);
    expect(JSON.stringify(report)).not.toContain('hunter2');
  });

  it.each([
    ['for Secrets', '/api/v1/namespaces/shop/secrets/a', false],
    ['in an anonymized report', `${MAPS}/a`, true],
  ])('is not quoted %s', async (_, uri, anonymize) => {
    const report = await audit(errors(uri), anonymize);
    expect(report.findings).toHaveLength(1);
    expect(JSON.stringify(report)).not.toContain('gremlin');
  });
});

it('does not say that few requests fail if many do', async () => {
  const burst = times(40, (i) => event(`heron get ${MAPS}/a`, 60 + i / 10, { code: 403 }));
  expect((await audit([...calm, ...burst])).headline).toContain(
    '40 requests denied with 401 or 403 (40 %)',
  );
});

it('marks a guess in its basis and in its words', async () => {
  const { findings } = await audit([...calm, ...ofTwo(`create ${MAPS}`, { ms: 2500 })]);
  expect(findings).toMatchObject([{ kind: 'webhook', basis: 'guessed' }]);
  expect(findings[0]?.summary).toContain('probably');
});

it("reads the message of GKE's entries", async () => {
  const entries = times(20, (i) =>
    JSON.stringify({
      insertId: `${i}`,
      timestamp: iso(i),
      protoPayload: {
        methodName: 'io.k8s.core.v1.configmaps.create',
        resourceName: 'core/v1/namespaces/shop/configmaps',
        status: { code: 13, message: 'failed calling webhook "check.acme.io": EOF' },
      },
    }),
  );
  expect((await audit(entries)).findings).toMatchObject([{ program: 'check.acme.io' }]);
  expect(JSON.stringify(await audit(entries, true))).not.toContain('acme');
});

it('names the webhook of the step that took most of a trace', async () => {
  const traces = times(12, (i) => {
    const clock = iso(i).slice(11, 23);
    return [
      `I0506 ${clock}000 1 trace.go:236] Trace[7]: "Create" audit-id:${i},url:${MAPS},user-agent:heron/1,verb:POST (06-May-2026 ${clock}) (total time: 2050ms):`,
      `Trace[7]: ["Call mutating webhook" configuration:a,webhook:quick.acme.io,operation:CREATE 20ms (${clock})]`,
      `Trace[7]: ["Call validating webhook" configuration:a,webhook:slow.acme.io,operation:CREATE 2000ms (${clock})]`,
      'Trace[7]: [2s] [2s] END',
    ].join('\n');
  });
  expect((await audit(traces)).findings).toMatchObject([{ program: 'slow.acme.io' }]);
});

describe('a log without requests', () => {
  const klog = (i: number) => `E0506 10:00:0${i}.000000 1 status.go:71] got an error: ${FULL}`;

  it.each<[string, (i: number) => string]>([
    ['text', klog],
    ['JSON', (i) => JSON.stringify({ ts: iso(i), msg: 'got an error', err: FULL })],
    ['records of a log service', (i) => JSON.stringify({ log: klog(i), stream: 'stderr' })],
    ['indented records', (i) => JSON.stringify({ timestamp: START, message: klog(i) }, null, 2)],
  ])('states its reason as %s', async (_, make) => {
    const { findings, warnings } = await audit(times(3, make));
    expect(findings).toMatchObject([{ kind: 'etcd', reason: 'etcd-full' }]);
    expect(findings[0]?.summary).toContain('3 lines');
    expect(warnings).toEqual([]);
  });

  it('does not say that a reason holds for the whole log if it has calm lines too', async () => {
    const calmLine = (clock: string) => `I0506 ${clock}.000000 1 server.go:1] synced`;
    const { headline } = await audit([
      calmLine('09:55:00'),
      ...times(3, klog),
      calmLine('10:05:00'),
    ]);
    expect(headline).toContain('from 10:00:00 to 10:00:02 UTC');
  });

  it('dates a line without a time by the line before it', async () => {
    const { findings } = await audit(['I0506 10:00:07.000000 1 server.go:1] starting', FULL]);
    expect(new Date(findings[0]!.since!).toISOString()).toContain('-05-06T10:00:07');
  });

  it('takes the time of a line from its header, not from its message', async () => {
    const { findings } = await audit(times(3, (i) => `${klog(i)} since 2020-01-01T09:00:00Z`));
    expect(new Date(findings[0]?.since ?? 0).toISOString()).toContain('-05-06T10:00:00');
  });

  it.each([
    [0, 'a stated reason', klog(1)],
    [0, 'one line with a reason', 'E0506 10:00:00.000000 1 watcher.go:1] etcdserver: no leader'],
    [1, 'no reason', 'I0506 10:00:00.000000 1 server.go:1] starting'],
    [1, 'the words of a runbook', `If you see "${FULL}", call us.`],
  ])('exits with %i if it has %s', async (code, _, input) => {
    expect((await runCommand(['audit', '-'], { input })).code).toBe(code);
  });
});

it("does not put an error of the API server's own watch cache down to a client", async () => {
  const error = 'storage/cacher.go:/pods: The provided continue parameter is too old';
  const lines = times(12, (i) => `W0506 10:00:${10 + i}.000000       1 reflector.go:561] ${error}`);
  const { findings } = await audit(lines);
  expect(findings).toMatchObject([
    { title: 'The continue token expired before the list finished', program: 'kube-apiserver' },
  ]);
  expect(findings[0]?.nextStep).toContain("check the API server's CPU");
});

it("keeps a failing check of the watch cache as a finding, and as the server's fault", async () => {
  const error = '"Cache consistency check error" err="context deadline exceeded" resource="nests"';
  const lines = times(12, (i) => `E0506 10:00:${10 + i}.000000       1 delegator.go:337] ${error}`);
  const { findings } = await audit(lines);
  expect(findings).toMatchObject([
    {
      reason: 'cache-check-fails',
      title: 'The server cannot check its nests cache',
      program: 'kube-apiserver',
    },
  ]);
});
