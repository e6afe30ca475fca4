/** Who is blamed for a 429: only a client of the same priority level. */
import { once } from 'node:events';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { tryFlowSchemas } from '#diagnosis/audit/tryFlowSchemas';
import type { AuditFinding, AuditReport } from '#protocol/reports/audit';
import { NAME_SEPARATOR } from '#diagnosis/audit/log/loggedRequest';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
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

const ANY = { verbs: ['*'], apiGroups: ['*'], resources: ['*'], namespaces: ['*'] };
const EVERYWHERE = { ...ANY, clusterScope: true };
const EARLIER = '2026-01-01T00:00:00Z';
const LATER = '2026-06-02T00:00:00Z';

const group = (name: string) => ({ kind: 'Group', group: { name } });
const account = (namespace: string, name: string) => ({
  kind: 'ServiceAccount',
  serviceAccount: { namespace, name },
});
const WREN = account('mill', 'wren');

interface Schema {
  readonly name: string;
  readonly level: string;
  readonly subject: JsonObject;
  readonly precedence?: number;
  readonly rule?: JsonObject;
  readonly write?: JsonObject;
  readonly isDangling?: boolean;
}

const schemaOf = ({
  name,
  level,
  subject,
  precedence = 500,
  rule = EVERYWHERE,
  write = {},
  isDangling = false,
}: Schema) => ({
  metadata: { name, creationTimestamp: EARLIER, managedFields: [write] },
  spec: {
    matchingPrecedence: precedence,
    priorityLevelConfiguration: { name: level },
    rules: [
      {
        subjects: [subject],
        ['nonResourceURLs' in rule ? 'nonResourceRules' : 'resourceRules']: [rule],
      },
    ],
  },
  status: { conditions: [{ type: 'Dangling', status: isDangling ? 'True' : 'False' }] },
});

const DEFAULT = {
  name: 'service-accounts',
  level: 'workload-low',
  precedence: 9000,
  subject: group('system:serviceaccounts'),
};
const MILLERS = {
  name: 'millers',
  level: 'narrow',
  precedence: 800,
  subject: group('system:serviceaccounts:mill'),
};

const cluster = (...schemas: Schema[]): Auditing => ({
  flowSchemas: () => Promise.resolve([DEFAULT, ...schemas].map(schemaOf)),
});

const as = (namespace: string, name: string) => ({
  user: `system:serviceaccount:${namespace}:${name}`,
  groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`].join(NAME_SEPARATOR),
});

const INCIDENT = { from: 300, to: 400, every: 1 };
const hog = (namespace: string, more?: Habit['more']): Habit => ({
  ...INCIDENT,
  program: 'hog',
  request: 'list /api/v1/pods',
  ms: 800,
  more: { ...as(namespace, 'hog'), ...more },
});
const wren = (more?: Habit['more'], request = 'list /apis/apps/v1/deployments'): Habit => ({
  ...INCIDENT,
  program: 'wren',
  request,
  more: { ...as('mill', 'wren'), code: 429, ...more },
});

const findingsOn = async (habits: Habit[], how?: Auditing) =>
  (await auditHabits([...atRest(600), ...habits], how)).report.findings;

const ofWren = async (habits: Habit[], how?: Auditing): Promise<AuditFinding> =>
  (await findingsOn(habits, how)).find(({ program }) => program === 'wren')!;

it("says on the culprit's card that the shared priority level is that of today's FlowSchemas", async () => {
  const [first] = await findingsOn([hog('mill'), wren()], cluster(MILLERS));
  expect(first?.figures).toContain(
    '100 requests from wren got 429 in the shared priority level narrow (as of today)',
  );
});

const TWO_FACTS = [
  { program: 'wren', severity: 'error', basis: 'measured' },
  { program: 'hog', severity: 'warning' },
];
const blamed = (basis: string) => [
  { program: 'hog', severity: 'error', basis },
  { program: 'wren', causedBy: 'hog', basis },
];

describe('without priority levels', () => {
  it('shows the 429s and a large client as two facts', async () => {
    expect(await findingsOn([hog('yard'), wren()])).toMatchObject(TWO_FACTS);
  });

  it('guesses that a large client is the cause if it gets 429 too', async () => {
    const rejected = { ...hog('yard', { code: 429 }), from: 300.5, every: 5 };
    expect(await findingsOn([hog('yard'), rejected, wren()])).toMatchObject(blamed('guessed'));
  });

  it('guesses the same if other requests of that client get 429', async () => {
    const rejected = { ...hog('yard', { code: 429 }), request: 'get /api/v1/nodes/a', every: 2 };
    expect(await ofWren([hog('yard'), rejected, wren()])).toMatchObject({
      causedBy: 'hog',
      basis: 'guessed',
    });
  });

  it('only guesses that a change of a FlowSchema is the cause', async () => {
    const request = 'patch /apis/flowcontrol.apiserver.k8s.io/v1/flowschemas/other';
    const change = { program: 'syncer', request, from: 280, to: 281, every: 1 };
    expect(await ofWren([change, wren()])).toMatchObject({ basis: 'guessed' });
  });
});

describe('a client with few, slow requests', () => {
  const NARROW = { flow: 'narrow/a' };
  const UPLOAD = 'create /api/v1/namespaces/yard/configmaps';
  const slow = (more: Habit['more'], request = UPLOAD): Habit => ({
    ...hog('yard', more),
    request,
    every: 4,
    ms: 10_000,
  });

  it('is blamed if it holds the seats of the level', async () => {
    expect(await findingsOn([slow(NARROW), wren(NARROW)])).toMatchObject(blamed('measured'));
  });

  it('is not excused by the long lists of another level', async () => {
    const lists = {
      ...slow({ flow: 'wide/a' }, 'list /api/v1/pods'),
      program: 'finch',
      every: 0.5,
    };
    const findings = await findingsOn([slow(NARROW), lists, wren(NARROW)]);
    expect(findings.map(({ causedBy }) => causedBy)).toContain('hog');
  });

  const neighbor = { ...slow(NARROW), program: 'finch', every: 20, more: NARROW };
  it.each<[string, Habit[]]>([
    ['is in another level', [slow({ flow: 'wide/a' })]],
    ['is in an unknown level', [slow({})]],
    ['holds a seat only now and then', [{ ...slow(NARROW), ms: 1000 }]],
    ['runs commands in a Pod', [slow(NARROW, 'create /api/v1/namespaces/yard/pods/a/exec')]],
    ['waits as long as others of the level', [slow(NARROW), neighbor]],
    ['waits as long as the whole server', [slow(NARROW), { ...neighbor, every: 0.5, more: {} }]],
    [
      'waits as unevenly as the whole server',
      [
        slow(NARROW),
        { ...neighbor, every: 0.5, ms: (second) => (second % 20 < 4 ? 49_000 : 250), more: {} },
      ],
    ],
  ])('is not blamed if it %s', async (_, habits) => {
    const findings = await findingsOn([...habits, wren(NARROW)]);
    expect(findings).not.toEqual([]);
    expect(findings.filter(({ causedBy }) => causedBy === 'hog')).toEqual([]);
  });
});

describe("with the levels of the server's own log", () => {
  it('blames a client of the same level', async () => {
    const findings = await findingsOn([
      hog('yard', { flow: 'narrow/a' }),
      wren({ flow: 'narrow/b' }),
    ]);
    expect(findings).toMatchObject(blamed('measured'));
    expect(findings[1]).toMatchObject({ flowSchema: 'b', priorityLevel: 'narrow' });
    expect(findings[0]?.flowSchema).toBeUndefined();
  });

  it('does not blame a client of another level, even if it gets 429 too', async () => {
    const rejected = { ...hog('yard', { flow: 'wide/a', code: 429 }), from: 300.5, every: 5 };
    const finding = await ofWren([
      hog('yard', { flow: 'wide/a' }),
      rejected,
      wren({ flow: 'narrow/b' }),
    ]);
    expect(finding.causedBy).toBeUndefined();
  });

  it('knows no level of requests that are logged in two', async () => {
    const moved = { ...wren({ flow: 'wide/a', code: 200 }), from: 0, to: 200 };
    const finding = await ofWren([
      hog('yard', { flow: 'wide/a' }),
      moved,
      wren({ flow: 'narrow/b' }),
    ]);
    expect([finding.causedBy, finding.priorityLevel]).toEqual([undefined, undefined]);
  });

  it.each(['hog', 'manager'])(
    'takes them from that log after the audit log of %s',
    async (program) => {
      const twin = { ...hog('mill', { address: '10.9.9.9' }), program, from: 0, to: 1 };
      const events = [...atRest(600), twin, { ...hog('yard'), program }, wren()].flatMap(traffic);
      const lines = events.map((each) => ({
        ...each,
        user: '',
        groups: undefined,
        flow: 'narrow/all',
      }));
      expect((await auditEvents([...events, ...lines])).report.findings).toMatchObject([
        { program, severity: 'error', basis: 'measured' },
        { program: 'wren', causedBy: expect.stringContaining(program) as unknown },
      ]);
    },
  );
});

describe("with the cluster's FlowSchemas", () => {
  it('blames a client of the same level, and says that the levels are those of today', async () => {
    const findings = await findingsOn([hog('mill'), wren()], cluster(MILLERS));
    expect(findings).toMatchObject(blamed('measured'));
    expect(findings[1]?.figures).toContain(
      'FlowSchema millers, priority level narrow, as of today',
    );
  });

  it('does not blame a client of another level', async () => {
    expect(await findingsOn([hog('yard'), wren()], cluster(MILLERS))).toMatchObject(TWO_FACTS);
  });

  it.each<[string, Partial<Schema>]>([
    ['its name', { subject: WREN }],
    ['its user name', { subject: { kind: 'User', user: { name: as('mill', 'wren').user } } }],
    ['all users', { subject: { kind: 'User', user: { name: '*' } } }],
    ['all groups', { subject: group('*') }],
    ['all accounts of its namespace', { subject: account('mill', '*') }],
    [
      'its resource',
      {
        rule: {
          verbs: ['list'],
          apiGroups: ['apps'],
          resources: ['deployments'],
          clusterScope: true,
        },
      },
    ],
    ['its name before another of the same precedence', { precedence: MILLERS.precedence }],
  ])('matches a FlowSchema by %s', async (_, more) => {
    const own = { name: 'birds', level: 'wide', subject: WREN, ...more };
    expect(await ofWren([wren()], cluster(MILLERS, own))).toMatchObject({ flowSchema: 'birds' });
  });

  it.each([
    ['*', 'birds'],
    ['/openapi/v3', 'birds'],
    ['/openapi', 'birds'],
    ['/openapi/*', 'birds'],
    ['/open', undefined],
    ['/openapi/v3/*', undefined],
  ])('matches /openapi/v3 against the non-resource URL %s', async (url, name) => {
    const rule = { verbs: ['get'], nonResourceURLs: [url] };
    const own = { name: 'birds', level: 'wide', subject: WREN, rule };
    const finding = await ofWren([wren({}, 'get /openapi/v3?timeout=32s')], cluster(own));
    expect(finding.flowSchema).toBe(name);
  });

  it.each([
    ['get /api/v1/namespaces/a', 'birds'],
    ['patch /api/v1/namespaces/a', 'birds'],
    ['create /api/v1/namespaces', 'millers'],
  ])('finds the namespace of %s as the server does', async (request, name) => {
    const objectRef = {
      group: '',
      resource: 'namespaces',
      subresource: '',
      namespace: '',
      name: 'a',
    };
    const own = { name: 'birds', level: 'wide', subject: WREN, rule: ANY };
    const finding = await ofWren([wren({ objectRef }, request)], cluster(MILLERS, own));
    expect(finding.flowSchema).toBe(name);
  });

  it('does not match the accounts of another namespace', async () => {
    const other = { name: 'birds', level: 'wide', subject: account('mil', '*') };
    expect(await ofWren([wren()], cluster(MILLERS, other))).toMatchObject({
      flowSchema: 'millers',
    });
  });

  it.each<[string, Partial<Schema>, string?]>([
    ['lacks clusterScope: true', { rule: ANY }],
    ['lacks their verb', { rule: { ...EVERYWHERE, verbs: ['get'] } }],
    ['lacks their API group', { rule: { ...EVERYWHERE, apiGroups: [''] } }],
    [
      'lacks their resource',
      { rule: { ...EVERYWHERE, resources: ['pods'] } },
      'patch /api/v1/namespaces/a/pods/b/status',
    ],
    [
      'lacks their namespace',
      { rule: { ...EVERYWHERE, namespaces: ['b'] } },
      'list /api/v1/namespaces/a/pods',
    ],
    ['comes later by matchingPrecedence', { precedence: 900 }],
    ['refers to a priority level that does not exist', { isDangling: true }],
  ])("says that the account's own FlowSchema %s", async (why, more, request) => {
    const own = { name: 'birds', level: 'wide', subject: WREN, ...more };
    const finding = await ofWren([wren({}, request)], cluster(MILLERS, own));
    expect(finding.flowSchema).toBe('millers');
    expect(finding.nextStep).toContain(`FlowSchema birds names this account, but ${why}.`);
  });

  it('names no second FlowSchema if the one that matched names the account', async () => {
    const reads = { name: 'reads', level: 'wide', subject: WREN, rule: { ...ANY, verbs: ['get'] } };
    const finding = await ofWren([wren()], cluster(reads, { ...MILLERS, subject: WREN }));
    expect(JSON.stringify(finding)).not.toContain('names this account');
  });

  it('knows no level of requests that match two', async () => {
    const ofOne = {
      name: 'first',
      level: 'wide',
      subject: WREN,
      rule: { ...ANY, namespaces: ['n0'] },
    };
    const spread = { ...wren({}, 'list /api/v1/namespaces/n#/pods'), copies: 2 };
    expect((await ofWren([spread], cluster(MILLERS, ofOne))).flowSchema).toBeUndefined();
  });

  it.each<[string, Schema[], boolean]>([
    ['the one that matches', [{ ...MILLERS, write: { time: LATER } }], false],
    [
      'one that names the account',
      [MILLERS, { name: 'birds', level: 'wide', subject: WREN, rule: ANY, write: { time: LATER } }],
      false,
    ],
    ['only a status', [{ ...MILLERS, write: { time: LATER, subresource: 'status' } }], true],
    [
      'an unrelated one',
      [MILLERS, { name: 'other', level: 'wide', subject: group('staff'), write: { time: LATER } }],
      true,
    ],
  ])('judges them if %s was written after the 429s began', async (_, schemas, counts) => {
    const { causedBy, evidence } = await ofWren([hog('mill'), wren()], cluster(...schemas));
    expect(causedBy).toBe(counts ? 'hog' : undefined);
    expect(evidence.join().includes('have changed since')).toBe(!counts);
  });

  it.each([
    [450, undefined],
    [100, 'hog'],
  ])('judges them if the log shows the deletion of one at second %d', async (from, culprit) => {
    const request = 'delete /apis/flowcontrol.apiserver.k8s.io/v1/flowschemas/millers';
    const deletion = { program: 'syncer', request, from, to: from + 1, every: 1 };
    expect((await ofWren([hog('yard'), wren(), deletion], cluster())).causedBy).toBe(culprit);
  });

  it('does not trust them if they exempt the throttled requests', async () => {
    const finding = await ofWren([hog('mill'), wren()], cluster({ ...MILLERS, level: 'exempt' }));
    expect([finding.causedBy, finding.priorityLevel]).toEqual([undefined, undefined]);
  });

  it.each<[string, Habit, number]>([
    ['once for 429s', wren(), 1],
    ['not without 429s', wren({ code: 200 }), 0],
    ['not if the log has the levels', wren({ flow: 'narrow/b' }), 0],
    ['not if the log has no groups', wren({ groups: undefined }), 0],
    ['not for the 429s of a proxied Pod', wren({}, 'get /api/v1/namespaces/a/pods/b/proxy/'), 0],
  ])('reads them %s', async (_, habit, times) => {
    const flowSchemas = vi.fn(() => Promise.resolve([]));
    await findingsOn([hog('mill'), habit], { flowSchemas });
    expect(flowSchemas).toHaveBeenCalledTimes(times);
  });

  it("anonymizes them, except Kubernetes' own", async () => {
    const own = { name: 'birds', level: 'wide', subject: WREN, rule: ANY };
    const hidden = await findingsOn([wren()], { ...cluster(MILLERS, own), anonymize: true });
    expect(hidden).toMatchObject([{ flowSchema: 'flowschema-1', priorityLevel: 'level-1' }]);
    expect(JSON.stringify(hidden)).not.toMatch(/mill|birds|narrow|wide/);
    const kept = await findingsOn([wren()], { ...cluster(), anonymize: true });
    expect(kept).toMatchObject([{ flowSchema: 'service-accounts', priorityLevel: 'workload-low' }]);
  });
});

it('does not put the 429s of a proxied Pod down to flow control', async () => {
  const flow = 'narrow/all';
  const proxied = wren({ flow }, 'get /api/v1/namespaces/a/pods/b/proxy/');
  const finding = await ofWren([hog('mill', { flow }), proxied]);
  expect(finding.nextStep).toContain('not from flow control');
  expect([finding.causedBy, finding.priorityLevel]).toEqual([undefined, undefined]);
});

describe('the command', () => {
  const logOf = (annotations?: object): string =>
    Array.from({ length: 60 }, (_, second) =>
      JSON.stringify({
        kind: 'Event',
        auditID: String(second),
        verb: 'list',
        requestURI: '/apis/metrics.k8s.io/v1beta1/pods',
        user: { username: as('mill', 'wren').user, groups: ['system:serviceaccounts:mill'] },
        userAgent: 'wren/1.0',
        responseStatus: { metadata: {}, code: 429 },
        requestReceivedTimestamp: new Date(START + 1000 * second).toISOString(),
        annotations,
      }),
    ).join('\n');

  async function audit(input: string, reply: [number, object]) {
    const { kubeconfig } = await startFakeCluster([], {}, ({ pathname }) =>
      pathname.endsWith('/flowschemas') ? reply : undefined,
    );
    const args = ['audit', '-', '--kubeconfig', kubeconfig, '-o', 'json'];
    const { code, stdout, stderr } = await runCommand(args, { input });
    return { code, stderr, finding: (JSON.parse(stdout) as AuditReport).findings[0] };
  }

  it("reads a context's FlowSchemas", async () => {
    const { finding } = await audit(logOf(), [200, { items: [schemaOf(MILLERS)] }]);
    expect(finding).toMatchObject({
      basis: 'measured',
      reason: 'flow-control',
      flowSchema: 'millers',
    });
  });

  it('warns and goes on if it may not list them', async () => {
    const { code, stderr, finding } = await audit(logOf(), [
      403,
      { kind: 'Status', code: 403, reason: 'Forbidden' },
    ]);
    expect([code, finding?.kind]).toEqual([0, 'throttled']);
    expect(stderr).toContain('the FlowSchemas could not be read');
  });

  it('does not put a 429 down to flow control if its request was authorized', async () => {
    const log = logOf({ 'authorization.k8s.io/decision': 'allow' });
    const { finding } = await audit(log, [200, { items: [schemaOf(MILLERS)] }]);
    expect(finding?.nextStep).toContain('not from flow control');
    expect([finding?.reason, finding?.flowSchema]).toEqual([undefined, undefined]);
  });
});

it('waits at most 5 s for the FlowSchemas', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const flowSchemas = async (signal: AbortSignal) => {
    await once(signal, 'abort');
    throw signal.reason;
  };

  const warn = vi.fn<(text: string) => void>();
  const { signal } = new AbortController();
  const read = tryFlowSchemas(
    { flowSchemas },
    { signal, anonymize: false, describe: String, warn },
  );
  await vi.advanceTimersByTimeAsync(4999);
  expect(warn).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(await read).toBeUndefined();
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('unknown: no answer in 5 s'));
});
