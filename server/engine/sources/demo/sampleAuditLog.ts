/**
 * Half an hour of the demo cluster's audit log. After 12 minutes `inventory` starts to list all
 * Pods, and `deploy-bot` is throttled beside it. `event-exporter` polls Events, which etcd serves.
 * As in an export of all control plane logs, the API server's own lines are among the events. Only
 * they show that the first two share a priority level.
 */
import { Readable } from 'node:stream';
import { newest, planCluster } from './seed/seedPlan';
import { Random } from './seed/seedRandom';

const MINUTES = 30;
const START_MS = (newest - MINUTES * 60) * 1000;

interface Client {
  readonly user: string;
  readonly agent: string;
  readonly verb: string;
  /** Below `/api/v1/`. */
  readonly path: string;
  readonly everySeconds: number;
  readonly ms: number;
  /** When it runs, in minutes of the log. */
  readonly minutes?: readonly [from: number, to: number];
  /** Share of its requests that get 429. */
  readonly throttled?: number;
  /** Its FlowSchema, if the sample has the server's own lines for its requests. */
  readonly flowSchema?: string;
}

const ownAgent = (name: string): string => `${name}/v1.37.0 (linux/amd64) kubernetes/4f3c2a1`;

const DEPLOY_BOT: Client = {
  user: 'system:serviceaccount:checkout-prod:deploy-bot',
  agent: 'deploy-bot/0.9.2',
  verb: 'list',
  path: 'namespaces/checkout-prod/pods?labelSelector=tier%3Dfrontend&limit=500',
  everySeconds: 4,
  ms: 14,
  flowSchema: 'service-accounts',
};

const CLIENTS: readonly Client[] = [
  {
    user: 'system:serviceaccount:inventory-prod:inventory',
    agent: 'inventory/2.4.0',
    verb: 'list',
    path: 'pods',
    everySeconds: 5,
    ms: 2400,
    minutes: [12, 25],
    flowSchema: 'service-accounts',
  },
  {
    user: 'system:serviceaccount:messaging-prod:event-exporter',
    agent: 'event-exporter/1.7.1',
    verb: 'list',
    path: 'events?fieldSelector=type%3DWarning',
    everySeconds: 2,
    ms: 120,
  },
  { ...DEPLOY_BOT, minutes: [0, 13] },
  { ...DEPLOY_BOT, minutes: [13, 25], everySeconds: 1, throttled: 0.8 },
  { ...DEPLOY_BOT, minutes: [25, MINUTES] },
  {
    user: 'dana@example.com',
    agent: ownAgent('kubectl'),
    verb: 'list',
    path: 'pods?labelSelector=app%3Dnginx&limit=500',
    everySeconds: 45,
    ms: 180,
    minutes: [18, 24],
  },
  {
    user: 'system:apiserver',
    agent: ownAgent('kube-apiserver'),
    verb: 'list',
    path: 'services',
    everySeconds: 60,
    ms: 12,
  },
];

function kubelet(node: string): Client {
  return {
    user: `system:node:${node}`,
    agent: ownAgent('kubelet'),
    verb: 'get',
    path: `nodes/${node}?resourceVersion=0`,
    everySeconds: 10,
    ms: 3,
  };
}

/** Generates the demo's audit log: JSON lines, in the order in which the requests ended. The same on every call. */
export function sampleAuditLog(): string {
  const random = new Random(1);

  // Every demo has at least these nodes.
  const kubelets = planCluster(1, 1).nodes.map(({ name }) => kubelet(name));
  return [...CLIENTS, ...kubelets]
    .flatMap((client, index) => eventsOf(client, `10.0.0.${index + 2}`, random))
    .sort((a, b) => a.endMs - b.endMs)
    .map(({ line }) => `${line}\n`)
    .join('');
}

export const sampleLogStream = (): Readable => Readable.from([Buffer.from(sampleAuditLog())]);

interface LoggedEvent {
  readonly endMs: number;
  readonly line: string;
}

function eventsOf(client: Client, address: string, random: Random): LoggedEvent[] {
  const { everySeconds, ms, minutes: [from, to] = [0, MINUTES], throttled = 0 } = client;
  return Array.from({ length: Math.floor(((to - from) * 60) / everySeconds) }, (_, i) => {
    const startMs = START_MS + (from * 60 + i * everySeconds) * 1000 + random.below(500);
    const isThrottled = random.next() < throttled;
    const endMs = startMs + (isThrottled ? 1 : Math.ceil(ms * (0.7 + 0.6 * random.next())));
    const event = {
      kind: 'Event',
      apiVersion: 'audit.k8s.io/v1',
      level: 'Metadata',
      auditID: random.uid(),
      stage: 'ResponseComplete',
      requestURI: `/api/v1/${client.path}`,
      verb: client.verb,
      user: { username: client.user },
      sourceIPs: [address],
      userAgent: client.agent,
      objectRef: objectRef(client.path),
      responseStatus: { code: isThrottled ? 429 : 200 },
      requestReceivedTimestamp: microTime(startMs),
      stageTimestamp: microTime(endMs),
    };
    const line = JSON.stringify(event);
    if (client.flowSchema === undefined) return { endMs, line };

    const ownLine = {
      ts: endMs,
      msg: 'HTTP',
      verb: client.verb.toUpperCase(),
      URI: event.requestURI,
      latency: `${endMs - startMs}ms`,
      userAgent: client.agent,
      'audit-ID': event.auditID,
      srcIP: `${address}:40000`,
      apf_pl: 'workload-low',
      apf_fs: client.flowSchema,
      resp: event.responseStatus.code,
    };
    return { endMs, line: `${line}\n${JSON.stringify(ownLine)}` };
  });
}

function objectRef(path: string): object {
  const [, namespace, resource, name] =
    /^(?:namespaces\/([^/]+)\/)?(\w+)(?:\/([^?]+))?/.exec(path) ?? [];
  return { resource, namespace, name, apiVersion: 'v1' };
}

const microTime = (ms: number): string => new Date(ms).toISOString().replace('Z', '000Z');
