/** Requests that only go with, or follow from, something else that a client does. */
import { describe, expect, it } from 'vitest';
import { reasonOfAnswer } from '#diagnosis/reasons/findReason';
import { atRest, auditEvents, auditHabits, START, traffic, type Habit } from './traffic';

const END = 300;
const SHOP = '/api/v1/namespaces/shop';

describe('gets of objects that do not exist', () => {
  /** Five requests a second for 40 s from one account, each for another object. */
  const sweep = (request: string, code: number) =>
    traffic({ program: 'operator', request, from: 100, to: 140, every: 0.2, copies: 200 }).map(
      (event) => ({ ...event, code, user: 'operator', address: '10.0.1.1' }),
    );
  const findingsOn = async (...sweeps: ReturnType<typeof sweep>[]) => {
    const events = [...atRest(END).flatMap(traffic), ...sweeps.flat()];
    const { report } = await auditEvents(events.sort((a, b) => a.stageAt! - b.stageAt!));
    return report.findings;
  };
  const looks = sweep(`get ${SHOP}/secrets/s#`, 404);
  const events = sweep(`create ${SHOP}/events/e#`, 201);

  it('are ordinary if the client then creates each of them', async () => {
    expect(await findingsOn(looks, sweep(`create ${SHOP}/secrets/s#`, 201), events)).toEqual([]);
  });

  it('are ordinary if it looks twice, and reads each one after it has created it', async () => {
    const again = (code: number) =>
      looks.map((each) => ({ ...each, id: `${each.id} ${code}`, code }));
    const creates = sweep(`create ${SHOP}/secrets/s#`, 201);
    expect(await findingsOn(looks, again(404), creates, again(200))).toEqual([]);
  });

  it('are ordinary if the client has just deleted each of them', async () => {
    expect(await findingsOn(looks, sweep(`delete ${SHOP}/secrets/s#`, 200), events)).toEqual([]);
  });

  it('are needless if it asks for the same four again and again', async () => {
    const gets = looks.map((event, i) => ({ ...event, uri: `${SHOP}/secrets/s${i % 4}` }));
    const more = gets.map((event) => ({ ...event, id: `${event.id} again` }));
    expect(await findingsOn(gets, more)).toMatchObject([{ program: 'operator' }]);
  });
});

describe('a change of configuration that makes the server slow', () => {
  const BINDINGS = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings';

  const figuresWith = async (ms: (second: number) => number, ...seconds: number[]) => {
    const changes = seconds.map((from, i): Habit => {
      const request = `${i === 0 ? 'create' : 'delete'} ${BINDINGS}/rules`;
      return { program: 'flux', request, from, to: from + 1, every: 1 };
    });
    const { report } = await auditHabits([...atRest(END, 60, ms), ...changes]);
    return report.findings[0]?.figures;
  };
  const CREATED = 'flux created ValidatingAdmissionPolicyBinding rules (may be unrelated)';
  const slow = (second: number): number => (second < 100 || second > 200 ? 4 : 4000);

  it.each([101.5, 104])('is named at second %d, though a few were slow before', async (at) => {
    const ms = (second: number): number =>
      second < at ? Math.min(200, slow(second)) : slow(second);
    expect(await figuresWith(ms, at)).toContain(`as it began, ${CREATED}`);
  });

  it('is named if it came nearly a minute before', async () => {
    expect(await figuresWith(slow, 43)).toContain(`57 s before it began, ${CREATED}`);
  });
});

describe('lists after a change of a CustomResourceDefinition', () => {
  const CRD = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const findingOn = async (crd: string, listsPerChange: number, changes = 5) => {
    const period = { from: 100, to: 100 + 12 * changes };
    const { report } = await auditHabits([
      ...atRest(END),
      { ...period, program: 'operator', request: `patch ${CRD}/${crd}`, every: 12 },
      {
        ...period,
        from: 101,
        program: 'agent',
        request: 'list /apis/example.com/v1/routes?resourceVersion=0',
        copies: 30,
        every: 12 / 30 / listsPerChange,
        ms: 300,
      },
    ]);
    return report.findings[0];
  };

  it('lead to the program that changes it', async () => {
    const finding = await findingOn('routes.example.com', 1);
    expect(finding?.title).toMatch(/^agent .* lists all .* again after their CRD changes$/);
    expect(finding?.advice?.change).toMatch(/^Let operator .* change the CRD less often/);
  });

  it.each([
    ['another resource', 'gates.example.com', 1, 5],
    ['far more lists than changes', 'routes.example.com', 5, 5],
    ['a single change', 'routes.example.com', 1, 1],
  ])('are not put down to it for %s', async (_, crd, listsPerChange, changes) => {
    const finding = await findingOn(crd, listsPerChange, changes);
    expect(finding?.program).toBe('agent');
    expect(`${finding?.title} ${finding?.advice?.change}`).not.toMatch(/definition|CRD/);
  });
});

describe('namespaces that are deleted', () => {
  const IN_PREVIEW = '/api/v1/namespaces/preview-#';
  const asKubernetes = (program: string, request: string, more: Partial<Habit>): Habit => ({
    program,
    request,
    from: 140,
    to: 200,
    every: 0.1,
    copies: 20,
    ...more,
    more: { user: 'system:kube-controller-manager', ...more.more },
  });
  const stated = reasonOfAnswer({
    code: 403,
    message:
      'pods "web" is forbidden: unable to create new content in namespace preview because it is being terminated',
    uri: `${SHOP}/pods`,
  });
  const refused = { every: 0.5, more: { code: 403, stated } };

  it('give no warning about the controllers that try to replace their Pods', async () => {
    const creates = asKubernetes('kube-controller-manager', `create ${IN_PREVIEW}/pods`, refused);
    const { report } = await auditHabits([...atRest(END), creates]);
    expect(report.findings).toEqual([]);
    expect(report.health.map(({ status }) => status)).not.toContain('trouble');
  });

  it('give no warning if one is deleted every 45 s, for ten minutes', async () => {
    const creates = asKubernetes('kube-controller-manager', `create ${IN_PREVIEW}/pods`, refused);
    const bursts = Array.from({ length: 14 }, (_, i) => ({
      ...creates,
      from: 45 * i,
      to: 45 * i + 5,
    }));
    const { report } = await auditHabits([...atRest(640), ...bursts]);
    expect(report.findings).toEqual([]);
  });

  it('give a warning about controllers that are still refused after ten minutes', async () => {
    const creates = asKubernetes('kube-controller-manager', `create ${IN_PREVIEW}/pods`, refused);
    const { report } = await auditHabits([...atRest(740), { ...creates, to: 740 }]);
    expect(report.findings).toMatchObject([{ reason: 'namespace-terminating', isOngoing: true }]);
    expect(report.health.at(-1)?.status).toBe('trouble');
  });

  it('give a warning about another client that keeps creating there', async () => {
    const creates = { program: 'ci', request: `create ${SHOP}/pods`, from: 140, to: 200 };
    const { report } = await auditHabits([...atRest(END), { ...creates, ...refused }]);
    expect(report.findings).toMatchObject([{ program: 'ci', reason: 'namespace-terminating' }]);
  });

  const firstFinding = async (deletedAt: number, statusBefore: Partial<Habit>) => {
    const ms = (second: number): number => (second < 140 || second > 200 ? 4 : 1500);
    const namespace = '/api/v1/namespaces/preview';
    const status = `patch ${namespace}/pods/web#/status`;
    const { report } = await auditHabits([
      ...atRest(END, 20, ms),
      asKubernetes('kubelet', status, { from: 95, to: 140, ms, ...statusBefore }),
      asKubernetes('kubelet', status, { ms, every: 0.25 }),
      ...['endpoints/web', 'pods/web', 'services/web'].map((path) =>
        asKubernetes('kube-controller-manager', `update ${namespace}/${path}#`, {
          ms,
          every: 0.5,
          from: 141,
        }),
      ),
      {
        program: 'janitor',
        request: `delete ${namespace}`,
        from: deletedAt,
        to: deletedAt + 1,
        every: 0.05,
      },
    ]);
    return report.findings[0];
  };

  it('explain the work of kubelets that had a little to do before', async () => {
    expect(await firstFinding(139, { every: 0.6 })).toMatchObject({
      program: 'janitor',
      since: START + 139_000,
    });
  });

  it('do not explain the work of kubelets that begins over a minute later', async () => {
    const ms = (second: number): number => (second < 200 || second > 400 ? 4 : 1500);
    const status = `patch ${IN_PREVIEW}/pods/web/status`;
    const { report } = await auditHabits([
      ...atRest(600, 20, ms),
      asKubernetes('kubelet', status, { from: 100, to: 200, every: 0.5, ms }),
      asKubernetes('kubelet', status, { from: 200, to: 400, ms }),
      { program: 'janitor', request: `delete ${SHOP}`, from: 125, to: 126, every: 1 },
    ]);
    expect(report.findings).toMatchObject([{ program: 'kubelet' }, { program: 'etcd' }]);
  });

  it('do not explain the work of kubelets that were as busy before', async () => {
    expect(await firstFinding(139, { every: 0.2 })).not.toMatchObject({ program: 'janitor' });
  });
});
