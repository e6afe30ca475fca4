import { describe, expect, it } from 'vitest';
import type { Matches, StoredKeys } from '#explain/cost/estimateModel';
import { exactly } from '#common/text/estimatedFigure';
import { failedWebhook } from '#diagnosis/audit/log/forms/answer';
import { callerName, identifyCaller } from '#diagnosis/audit/count/identifyCaller';
import { requestShapeOf } from '#diagnosis/audit/count/requestShape';
import { SeenIds } from '#diagnosis/audit/count/seenIds';
import { sum } from '#common/collections/sum';
import type { LoggedRequest } from '#diagnosis/audit/log/loggedRequest';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { atRest, auditEvents, auditHabits, START, traffic } from './traffic';

const lists = { program: 'reader', request: 'list /api/v1/events', every: 1, to: 10, ms: 20 };

describe('the shape of a request', () => {
  const shape = (request: string) => {
    const [verb = '', uri = ''] = request.split(' ');
    return requestShapeOf({ verb, uri, hasQuery: true, objectRef: undefined }).shape;
  };

  it('leaves out names, revisions and tokens', () => {
    const pods = (node: string, version: string) =>
      shape(`list /api/v1/pods?fieldSelector=spec.nodeName%3D${node}&resourceVersion=${version}`);
    expect(pods('a', '17')).toEqual(pods('b', '9'));
    expect(pods('a', '0')).not.toEqual(pods('a', '9'));
    expect(shape('list /apis/apps/v1/namespaces/a/deployments?limit=5&continue=x')).toMatchObject({
      resource: 'deployments.apps',
      scope: 'namespace',
      limit: '5',
      isContinued: true,
    });
  });

  it.each([
    ['watch /api/v1/watch/nodes', 'watchWithObjects', 'nodes'],
    ['watch /api/v1/watch/namespaces/a/pods?resourceVersion=7', 'watch', 'pods'],
    ['get /api/v1/namespaces/a/status', 'get', 'namespaces'],
    ['update /api/v1/namespaces/a/finalize', 'write', 'namespaces'],
    ['deletecollection /api/v1/namespaces/a/events', 'list', 'events'],
    ['create /api/v1/namespaces/a/pods?dryRun=All', 'other', 'pods'],
    ['list /apis/metrics.k8s.io/v1beta1/pods', 'other', 'pods.metrics.k8s.io'],
    ['get /api/v1/namespaces/a/pods/b/log', 'stream', 'pods'],
    ['list /apis/rbac.authorization.k8s.io/v1/roles', 'list', 'roles.rbac.authorization.k8s.io'],
    ['get /healthz', 'other', ''],
    ['get /apis/apps/v1', 'other', ''],
    ['get ', 'other', ''],
  ])('of "%s" is %s of "%s"', (request, kind, resource) => {
    expect(shape(request)).toMatchObject({ kind, resource });
  });
});

describe('programs', () => {
  const JOBS = 'system:serviceaccount:kube-system:job-controller';

  it.each([
    ['system:serviceaccount:a:b', 'shipper/v2.1 (linux/amd64)', 'shipper'],
    ['ann', 'kubectl.exe/v1.34.3 (windows/amd64)', 'kubectl (ann)'],
    ['system:serviceaccount:a:b', 'Go-http-client/2.0', 'Go-http-client (a/b)'],
    ['system:serviceaccount:a:b', 'manager/v0.0.0 (linux/amd64)', 'manager (a/b)'],
    ['ann', 'Shop Sync v2', 'Shop Sync'],
    ['ann', '', 'unknown (ann)'],
    [JOBS, 'kube-controller-manager/v1.34.3', 'kube-controller-manager (job-controller)'],
    ['', `kube-controller-manager/v1.34.3 x/${JOBS}`, 'kube-controller-manager (job-controller)'],
    ['system:kube-controller-manager', 'kube-controller-manager/v1', 'kube-controller-manager'],
  ])('calls %s with the agent "%s" %s', (user, agent, name) => {
    expect(callerName(identifyCaller(user, agent))).toBe(name);
  });

  it('counts 50 accounts as one program, and keeps a group for each', async () => {
    const audit = await auditHabits([{ ...lists, to: 100, copies: 50 }]);
    expect(audit.report.programs).toMatchObject([{ name: 'reader', userCount: 50, requests: 100 }]);
    expect(audit.groups()).toHaveLength(50);
  });

  it('has one group for all nodes', async () => {
    const events = traffic(lists).map((event, i) => ({ ...event, user: `system:node:n${i}` }));
    expect((await auditEvents(events)).groups()).toMatchObject([
      { user: 'system:node:*', agent: 'reader/v1.2.3', requests: 10 },
    ]);
  });

  it.each(['reader', 'READ', 'system:serviceaccount:tools:reader-0', '10.9.9.9'])(
    'selects a caller by %s',
    async (caller) => {
      const habits = [...atRest(10), { ...lists, more: { address: '10.9.9.9' } }];
      const { report, reads } = await auditHabits(habits, { caller });
      expect([report.programs.map(({ name }) => name), reads]).toEqual([['reader'], 10]);
    },
  );
});

describe('stages', () => {
  const ends = traffic(lists);
  const starts = ends.map((end): LoggedRequest => ({ ...end, stage: 'RequestReceived' }));

  it.each([
    ['in order', [...starts, ...ends]],
    ['newest first', [...ends, ...starts]],
    ['in two overlapping files', [...starts, ...ends, ...starts, ...ends]],
  ])('count once %s', async (_, events) => {
    const { total } = (await auditEvents(events)).report;
    expect(total).toMatchObject({ requests: 10, unfinished: 0, seconds: 0.2 });
  });

  it('are joined across thousands of other events', async () => {
    const others = traffic({ ...lists, request: 'get /version', every: 0.001 });
    const { total } = (await auditEvents([...starts, ...others, ...ends])).report;
    expect(total).toMatchObject({ requests: 10_010, unfinished: 0 });
  });

  it('do not make the log as old as a watch that ends in it', async () => {
    const watch = { ...lists, request: 'watch /api/v1/pods', from: -500, every: 999, ms: 505_000 };
    const { report } = await auditHabits([lists, watch]);
    expect(report).toMatchObject({ from: START, total: { requests: 11, seconds: 0.2 } });
  });

  it('remembers recent IDs when the table is full, and forgets old ones', () => {
    const seen = new SeenIds(2 ** 13);
    const ids = Array.from({ length: 20_000 }, (_, i) => `id-${i}`);
    expect(ids.filter((id) => !seen.add(id))).toEqual([]);
    expect(ids.slice(-6000).filter((id) => seen.add(id))).toEqual([]);
    expect(seen.add('id-0')).toBe(true);
  });
});

describe('figures', () => {
  it.each([
    [200, 1000, {}],
    [429, 0, { throttled: 10 }],
    [404, 0, { refused: 10 }],
    [504, 1000, { unfinished: 10 }],
  ])('count requests that end with %i, with %i keys', async (code, etcdKeys, counts) => {
    const audit = await auditHabits([{ ...lists, more: { code } }], { keys: { events: 100 } });
    expect(audit.report.total).toMatchObject({ requests: 10, etcdKeys, ...counts });
  });

  it('are unknown without counts, not 0', async () => {
    const { total } = (await auditHabits([lists])).report;
    expect(total).toMatchObject({ etcdReads: 10, etcdKeys: null, sentBytes: null });
  });

  const tail = {
    ...lists,
    program: 'tail',
    request: `${lists.request}?limit=20&labelSelector=a`,
    ms: 4,
  };
  const keys = { events: 5000 };
  const sampleOf = (count: number, matches: Matches) => (): Promise<StoredKeys> =>
    Promise.resolve({
      keys: count,
      matches,
      matchSizes: { keys: count, jsonBytes: exactly(1500) },
      source: { kind: 'index', objects: count, places: 1 },
    });

  it('mark a worst case that the durations rule out, and do not rank by it', async () => {
    const { programs } = (await auditHabits([tail, { ...lists, to: 1 }], { keys })).report;
    expect(programs).toMatchObject([
      { name: 'reader', etcdKeys: 5000 },
      { name: 'tail', etcdKeys: null, rows: [{ isWorstCase: true, etcdKeys: 50_000 }] },
    ]);
  });

  it('use a sample of the selector', async () => {
    const matches = { kind: 'share', share: exactly(1), clustered: false } as const;
    const sample = sampleOf(5000, matches);
    expect((await auditHabits([tail], { keys, sample })).report.total.etcdKeys).toBe(200);
  });

  it('sample the whole range for a list with a continue token', async () => {
    const token = Buffer.from('{"v":"meta.k8s.io/v1","rv":7,"start":"a/b"}').toString('base64url');
    const starts: string[] = [];
    const request = `${lists.request}?labelSelector=a&continue=${token}`;
    await auditHabits([{ ...lists, request, ms: 400 }], {
      keys,
      sample: ({ from }) => {
        starts.push(from.kind);
        return Promise.resolve(undefined);
      },
    });
    expect(starts).toEqual(['beginning']);
  });

  it('use a sample for what a heavy list from the watch cache sends', async () => {
    const cached = { ...lists, request: 'list /api/v1/pods?labelSelector=a', ms: 400 };
    const matches = { kind: 'share', share: exactly(1), clustered: false } as const;
    const sample = sampleOf(100, matches);
    const { total } = (await auditHabits([cached], { keys: { pods: 100 }, sample })).report;
    expect(total.sentBytes).toBeGreaterThan(1_000_000);
  });

  it('leave open what a list sends if its sample has no match', async () => {
    const cached = { ...lists, request: 'list /api/v1/pods?labelSelector=a', ms: 400 };
    const share = { likely: 0, low: 0, high: 0.01 };
    const sample = sampleOf(9000, { kind: 'share', share, clustered: false });
    const { total } = (await auditHabits([cached], { keys: { pods: 9000 }, sample })).report;
    expect(total.sentBytes).toBeNull();
  });

  it('add up over the buckets, whatever the order and length of the log', async () => {
    const events = traffic({ ...lists, every: 300, to: 900_000 }).reverse();
    const { timeline, programs } = (await auditEvents(events)).report;
    expect(timeline?.length).toBeLessThanOrEqual(120);
    expect(programs[0]?.buckets.requests).toHaveLength(timeline?.length ?? 0);
    expect(sum(programs[0]?.buckets.requests ?? [])).toBe(3000);
  });

  it('cover only the selected time', async () => {
    const { report } = await auditHabits([lists], { since: START + 2000, until: START + 5000 });
    expect(report).toMatchObject({ from: START + 2000, to: START + 5000, total: { requests: 4 } });
  });

  it('find the most written of thousands of objects', async () => {
    const request = 'patch /api/v1/namespaces/a/pods/';
    const many = { ...lists, request: `${request}p#`, every: 0.002, copies: 5000 };
    const { programs } = (
      await auditHabits([many, { ...lists, request: `${request}hot`, every: 0.02 }])
    ).report;
    expect(programs[0]?.rows[0]?.mostWritten).toEqual({ object: 'a/hot', writes: 500 });
  });

  it('keep a heavy row that comes after the table is full, and count the dropped ones', async () => {
    const light = { ...lists, request: 'list /apis/a.example/v1/r#', to: 500, copies: 500, ms: 2 };
    const heavy = { ...lists, program: 'late', from: 300, to: 310, ms: 900 };
    const audit = await auditHabits([light, heavy], { maxRows: 50 });
    expect(audit.report.programs[0]).toMatchObject({ name: 'late', requests: 10 });
    expect([audit.report.total.requests, audit.reads]).toEqual([510, 510]);
    expect(audit.report.warnings.join()).toContain('only in the totals');
  });
});

it('leaves no name in an anonymized report with findings of every kind', async () => {
  const acme = { program: 'acme', every: 0.05, to: 60, ms: 100 };
  const objects = '/apis/acme.io/v1/namespaces/acme/acmes';
  const habits = [
    { ...acme, request: `list ${objects}?labelSelector=acme%3Dacme`, more: { address: 'acme' } },
    { ...acme, request: `update ${objects}/acme/acme` },
    { ...acme, program: 'manager', request: 'acme /acme', more: { code: 429, user: 'acme' } },
    { ...acme, program: 'acme-2', request: `get ${objects}/acme`, more: { code: 403 } },
    {
      ...acme,
      program: 'acme-3',
      request: `create ${objects}`,
      more: { code: 500, stated: failedWebhook('acme.io') },
    },
    { ...acme, program: 'acme-4', request: `get ${objects}/acme`, every: 1, more: { code: 503 } },
    {
      ...acme,
      program: 'curl',
      request: `list ${objects}`,
      copies: 9,
      more: { impersonator: 'acme' },
    },
  ];
  const audit = await auditHabits(habits, { anonymize: true });
  expect(audit.report.findings.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['webhook', 'apiServerLoad', 'throttled', 'refused', 'unfinished']),
  );
  expect(JSON.stringify([audit.report, audit.groups()])).not.toMatch(/acme|tools|10\.0\.0/);
});

it("takes the version from the API server's own requests, not from a client with its user agent", async () => {
  const own = { user: 'system:apiserver', agent: 'kube-apiserver/v1.33.5' };
  const borrowed = { user: 'someone', agent: 'kube-apiserver/v1.30.0' };
  const habits = [
    { ...lists, more: own },
    { ...lists, program: 'other', to: 90, more: borrowed },
  ];
  const { facts } = await auditHabits(habits, {
    facts: (ofLog) => Promise.resolve(gatherFacts([ofLog])),
  });
  expect(facts.version).toBe('1.33');
});
