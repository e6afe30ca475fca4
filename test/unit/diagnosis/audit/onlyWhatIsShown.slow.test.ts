/** A finding says only what the log shows. */
import { describe, expect, it } from 'vitest';
import { reasonOfAnnotation, reasonById } from '#diagnosis/reasons/findReason';
import { atRest, auditHabits, type Habit } from './traffic';

const END = 600;
const DURING = { from: 300, to: 360 };
const NAMESPACES = '/api/v1/namespaces';

const reportOn = async (...habits: Habit[]) =>
  (await auditHabits([...atRest(END), ...habits])).report;

describe('a webhook that fails open', () => {
  const stated = reasonOfAnnotation(
    'failed-open.validating.webhook.admission.k8s.io/round_0_index_0',
    'dead.example.com',
  );
  const creates = (resource: string, ms: number, more: NonNullable<Habit['more']>): Habit => ({
    program: 'deployer',
    request: `create ${NAMESPACES}/mill/${resource}`,
    ...DURING,
    every: 2,
    ms,
    more,
  });
  const waited = (webhook: number, etcd: number) => ({
    webhook,
    etcd,
    queue: 0,
    serialize: 0,
    write: 0,
  });
  const quick = creates('configmaps', 1, { stated });
  const unchecked = (count: number) => ({
    program: 'dead.example.com',
    severity: 'warning',
    figures: [`${count} writes passed unchecked`],
  });

  it('is a warning that counts the writes, and no incident', async () => {
    const { findings, episodes } = await reportOn(quick);
    expect(findings).toMatchObject([unchecked(30)]);
    expect(episodes).toMatchObject([{ kind: 'burst', effect: '30 writes passed unchecked' }]);
  });

  it('is a habit if it lasts for the whole log', async () => {
    const { episodes } = await reportOn({ ...quick, from: 0, to: END });
    expect(episodes).toMatchObject([{ kind: 'habit' }]);
  });

  it('does not explain the delay of the writes that it notes', async () => {
    const slow = creates('secrets', 4000, { stated, latencies: waited(3990, 1) });
    const { findings } = await reportOn(quick, slow);
    expect(findings).toMatchObject([
      { reason: 'admission-webhook-slow', program: 'webhook', severity: 'error' },
      unchecked(60),
    ]);
  });

  it('does not explain the delay of other writes', async () => {
    const reason = reasonById('admission-webhook-slow');
    const slow = creates('secrets', 4000, { stated: reason && { reason, name: '' } });
    const { findings } = await reportOn(quick, slow);
    expect(findings).toMatchObject([{ reason: 'admission-webhook-slow' }, unchecked(30)]);
  });

  it('does not make a delay elsewhere a wait for a webhook', async () => {
    const slow = creates('secrets', 4000, { stated, latencies: waited(1, 3990) });
    const { findings } = await reportOn(slow);
    expect(findings.map(({ reason }) => reason)).not.toContain('admission-webhook-slow');
    expect(findings.at(-1)).toMatchObject(unchecked(30));
  });

  it('is not the cause of slow answers that begin and end with it', async () => {
    const ms = (second: number): number => (second >= 300 && second < 360 ? 500 : 4);
    const reads = { program: 'wren', request: 'get /api/v1/nodes/a', to: END, every: 1, ms };
    const { episodes } = (await auditHabits([...atRest(END, 3, ms), reads, { ...quick, ms }]))
      .report;
    const incidents = episodes.filter(({ kind }) => kind === 'incident');
    expect(incidents).toHaveLength(1);
    expect(incidents[0]?.cause).not.toContain('dead.example.com');
  });

  it('does not explain a conflict, which did not pass either', async () => {
    const { findings } = await reportOn(creates('configmaps', 1, { stated, code: 409 }));
    expect(findings).toEqual([]);
  });
});

describe('new Pods after a write', () => {
  const write = (namespace: string, from: number): Habit => ({
    program: 'ann',
    request: `create /apis/apps/v1/namespaces/${namespace}/deployments`,
    from,
    to: from + 1,
    every: 1,
  });
  const pods = (namespace: string, habit: Partial<Habit> = {}, code = 201): Habit => ({
    program: 'kube-controller-manager',
    request: `create ${NAMESPACES}/${namespace}/pods`,
    ...DURING,
    every: 0.1,
    more: { user: 'system:kube-controller-manager', code },
    ...habit,
  });
  const earlier = { from: 10, to: 12, every: 1 };
  const causeOfAnn = async (...habits: Habit[]) =>
    (await reportOn(write('mill', 299), ...habits)).episodes
      .map(({ cause }) => cause)
      .find((cause) => cause.includes('ann '));

  it('are counted', async () => {
    expect(await causeOfAnn(pods('mill'))).toMatch(/; 600 new Pods$/);
  });

  it('are counted in all namespaces after a write outside of them', async () => {
    const drain = { ...write('', 299), request: 'delete /api/v1/nodes/a' };
    const { episodes } = await reportOn(drain, pods('mill'));
    expect(episodes.map(({ cause }) => cause).join()).toMatch(/ann .*; 600 new Pods/);
  });

  it('do not include attempts that failed', async () => {
    const failed = pods('mill', { from: 300.05, every: 1 }, 409);
    expect(await causeOfAnn(pods('mill'), failed)).toMatch(/; 600 new Pods$/);
    expect(await causeOfAnn(pods('mill', {}, 409))).toMatch(/; controllers write in response$/);
  });

  it('do not include those of another namespace', async () => {
    const others = pods('yard', { from: 300.05, every: 1 });
    expect(await causeOfAnn(pods('mill'), others)).toMatch(/; 600 new Pods$/);
  });

  it("are not the writer's because its namespace got Pods at another time", async () => {
    expect(await causeOfAnn(pods('mill', earlier), pods('yard', {}, 409))).toBeUndefined();
  });

  it("are not the writer's because it wrote to their namespace at another time", async () => {
    expect(await causeOfAnn(write('yard', 10), pods('yard'))).toBeUndefined();
  });
});

it.each([
  [['get pods'], 'get Pods'],
  [['get pods', 'get secrets'], 'get Pods and Secrets'],
  [['get pods', 'delete secrets'], 'get Pods and delete Secrets'],
  [['get pods', 'get secrets', 'get services'], 'get Pods and 2 more'],
  [['get pods', 'get secrets', 'delete pods'], 'get Pods and more'],
])('names in the title what the figure counts, for refusals of %j', async (requests, action) => {
  const refused = requests.map((request, i): Habit => {
    const [verb, resource] = request.split(' ');
    const path = `${NAMESPACES}/mill/${resource}/a`;
    return {
      program: 'wren',
      request: `${verb} ${path}`,
      to: END,
      every: 5 + i,
      more: { code: 403 },
    };
  });
  expect((await reportOn(...refused)).findings[0]?.title).toBe(`wren fails to ${action}`);
});

it('says how to see what patches changed, also if controllers follow', async () => {
  const patches = `patch /apis/apps/v1/namespaces/mill/deployments/a`;
  const { findings } = await reportOn(
    { program: 'ann', request: patches, from: 200, to: END, every: 2 },
    {
      program: 'kube-controller-manager',
      request: `create ${NAMESPACES}/mill/pods`,
      from: 200,
      to: END,
      every: 0.02,
      more: { user: 'system:kube-controller-manager' },
    },
  );
  expect(findings[0]?.title).toContain('keeps controllers busy');
  expect(findings[0]?.evidence.join()).toContain('etcd-list get deployments.apps a');
});

it('does not call answers slow if they failed at once', async () => {
  const requests = [
    'get /api/v1/nodes/a',
    'get /api/v1/nodes/a?resourceVersion=0',
    'update /api/v1/nodes/a',
  ];
  const habits = ['ann', 'bob', 'cid'].flatMap((program) =>
    requests.flatMap((request): Habit[] => [
      { program, request, to: DURING.from, every: 2 },
      { program, request, ...DURING, every: 2, more: { code: 500 } },
    ]),
  );
  const { findings } = (await auditHabits(habits)).report;
  expect(findings[0]?.title).toBe('Requests to the API server failed');
});
