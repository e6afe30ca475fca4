/** Runs an incident on a control plane, and returns its part of the audit log. */
import { readFileSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { THROTTLED } from '../../generate/drill/clients';
import type { ControlPlane } from '../drill/controlPlane';
import { CLIENT_GROUP, create, flowSchema, NODES } from '../drill/workloads';
import { accountToken, Caller, TOOLS } from './caller';
import { CROWDED_ACCOUNTS, STATE, type Habit, type Incident } from './incidents';

export const QUIET_SECONDS = 15;
const INCIDENT_SECONDS = 20;
const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
const RBAC = 'rbac.authorization.k8s.io';

/** Creates what the incidents' programs need. */
export async function prepareCluster({ api }: ControlPlane): Promise<void> {
  const binding = {
    metadata: { name: TOOLS },
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ apiGroup: RBAC, kind: 'Group', name: `system:serviceaccounts:${TOOLS}` }],
  };
  const state = { metadata: { name: 'sync-state' }, data: { inventory: 'x'.repeat(20_000) } };
  await create(api, [
    ['/api/v1/namespaces', { metadata: { name: TOOLS } }],
    [`/apis/${RBAC}/v1/clusterrolebindings`, binding],
    [STATE.replace('/sync-state', ''), state],
    ...NODES.map((name) => [LEASES, { metadata: { name } }] as const),
    ...CROWDED_ACCOUNTS.map((name) =>
      flowSchema(name, THROTTLED, 400, {
        kind: 'ServiceAccount',
        serviceAccount: { namespace: TOOLS, name },
      }),
    ),
  ]);
}

/** The Nodes have no kubelets, so these renew their Leases. */
const kubelets = (release: string): Habit[] =>
  NODES.map((node) => ({
    agent: `kubelet/v${release} (linux/amd64) kubernetes/0000000`,
    account: `system:node:${node}`,
    login: 'person',
    isBackground: true,
    pauseMs: 10_000,
    act: (caller) =>
      caller.patch(`${LEASES}/${node}`, {
        spec: { renewTime: new Date().toISOString().replace('Z', '000Z') },
      }),
  }));

async function logIn(plane: ControlPlane, habit: Habit, replica: number): Promise<Caller> {
  const name = habit.account ?? habit.agent.replace(/\/.*/, '');
  const account = habit.replicas === undefined ? name : `${name}-${replica}`;
  const logins = {
    person: { 'impersonate-user': account, 'impersonate-group': CLIENT_GROUP },
    unbound: { 'impersonate-user': account },
    expired: { authorization: 'Bearer expired' },
  };
  const login = habit.login
    ? logins[habit.login]
    : { authorization: `Bearer ${await accountToken(plane.api, account)}` };
  return new Caller(plane.address, { 'user-agent': habit.agent, ...login });
}

async function repeat(habit: Habit, caller: Caller, startMs: number, end: number): Promise<void> {
  await sleep(startMs);
  for (let turn = 0; Date.now() < end; turn++) {
    await habit.act(caller, turn);
    if (habit.pauseMs === undefined) return;
    await sleep(Math.min(habit.pauseMs, Math.max(0, end - Date.now())));
  }
}

export async function stage(plane: ControlPlane, incident: Incident, log: string): Promise<Buffer> {
  const programs: { habit: Habit; caller: Caller; delayMs: number }[] = [];
  for (const habit of [...kubelets(incident.release), ...incident.habits]) {
    const { replicas = 1, pauseMs = 0 } = habit;
    for (let i = 0; i < replicas; i++) {
      const quietMs = habit.isBackground ? 0 : QUIET_SECONDS * 1000;
      const delayMs = quietMs + (pauseMs * i) / replicas;
      programs.push({ habit, caller: await logIn(plane, habit, i), delayMs });
    }
  }
  const offset = statSync(log).size;
  const durationMs = (QUIET_SECONDS + INCIDENT_SECONDS) * 1000;
  const end = Date.now() + durationMs;
  const runs = programs.flatMap(({ habit, caller, delayMs }) =>
    Array.from({ length: habit.parallel ?? 1 }, () => repeat(habit, caller, delayMs, end)),
  );
  const ended = incident.endsInCrash ? Promise.allSettled(runs) : Promise.all(runs);
  await sleep(durationMs);
  if (incident.endsInCrash) await plane.killApiServer();
  await ended;
  for (const { caller } of programs) caller.close();
  return readFileSync(log).subarray(offset);
}
