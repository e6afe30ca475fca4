/** Changes to a recorded log, after which its diagnosis must stay the same. */
import type { LoggedRequest } from '#diagnosis/audit/log/loggedRequest';
import type { Random } from '#test/seeded';

type Log = readonly LoggedRequest[];
type IsCulprit = (request: LoggedRequest) => boolean;

const startOf = ({ receivedAt = 0 }: LoggedRequest) => receivedAt;
const hasDuration = ({ verb, stage }: LoggedRequest) =>
  verb !== 'watch' && stage !== 'RequestReceived';

function spanOf(log: Log) {
  const times = log
    .filter(hasDuration)
    .map(startOf)
    .sort((a, b) => a - b);
  return { from: times[0]!, to: times.at(-1)! };
}

const withDuration = (request: LoggedRequest, change: (ms: number) => number): LoggedRequest =>
  hasDuration(request)
    ? {
        ...request,
        latencies: undefined,
        stageAt: startOf(request) + change(request.stageAt! - startOf(request)),
      }
    : request;

export const scaled = (log: Log, factor: number): Log =>
  log.map((request) => withDuration(request, (ms) => ms * factor));

/** Every request that begins within five seconds waits two seconds longer. */
export function stalled(log: Log, random: Random): Log {
  const { from, to } = spanOf(log);
  const since = from + random() * (to - from - 5000);
  return log.map((request) =>
    startOf(request) >= since && startOf(request) < since + 5000
      ? withDuration(request, (ms) => ms + 2000)
      : request,
  );
}

/** The stages of one request get the same value. */
function byRequest<T>(choose: () => T): (request: LoggedRequest) => T {
  const chosen = new Map<string, T>();
  return ({ id }) => {
    if (!chosen.has(id)) chosen.set(id, choose());
    return chosen.get(id)!;
  };
}

export const DEFAULT_AGENT = 'python-requests';

export function disguised(
  log: Log,
  isCulprit: IsCulprit,
  random: Random,
  how: 'accounts' | 'impersonation',
): Log {
  const numberOf = byRequest(() => Math.floor(random() * 40));
  return log.map((request) => {
    if (!isCulprit(request)) return request;
    const login =
      how === 'accounts'
        ? {
            user: `system:serviceaccount:team-${numberOf(request)}:worker`,
            impersonator: undefined,
          }
        : { user: `person-${numberOf(request)}`, impersonator: 'system:serviceaccount:ui:gateway' };
    return { ...request, ...login, agent: `${DEFAULT_AGENT}/2.32.3` };
  });
}

/** From a moment in the first half of the culprit's requests. */
export function fromTheMiddle(log: Log, isCulprit: IsCulprit, random: Random): Log {
  const times = log
    .filter(isCulprit)
    .map(startOf)
    .sort((a, b) => a - b);
  const since = times[Math.floor((0.1 + 0.2 * random()) * times.length)]!;
  return log.filter((request) => startOf(request) >= since);
}

export function shifted(log: Log, ms: number): Log {
  return log.map((request) => ({
    ...request,
    id: `${request.id} ${ms}`,
    receivedAt: request.receivedAt! + ms,
    stageAt: request.stageAt! + ms,
  }));
}

/** The log begins at each of these offsets. A quiet log fills the rest of the time, again and again. */
export function amid(log: Log, quiet: Log, offsets: readonly number[], totalMs: number): Log {
  const begin = spanOf(log).from - offsets[0]!;
  const parts = offsets.map((at) => shifted(log, at - offsets[0]!));
  return filled(parts, quiet, begin, totalMs);
}

/** The logs follow each other at this distance, with a quiet log before, between and after them. */
export function inARow(logs: readonly Log[], quiet: Log, stepMs: number) {
  const begin = spanOf(quiet).from;
  const shifts = logs.map((log, i) => begin + (i + 1) * stepMs - spanOf(log).from);
  const parts = logs.map((log, i) => shifted(log, shifts[i]!));
  return { log: filled(parts, quiet, begin, (logs.length + 1) * stepMs), shifts };
}

function filled(parts: readonly Log[], quiet: Log, begin: number, totalMs: number): Log {
  const [spans, calm] = [parts.map(spanOf), spanOf(quiet)];
  const isFree = (request: LoggedRequest) =>
    spans.every(({ from, to }) => startOf(request) < from || startOf(request) > to);
  const all = [...parts];
  const steady = quiet.filter((request) => startOf(request) >= calm.from);
  for (let at = 0; at < totalMs; at += calm.to - calm.from) {
    all.push(shifted(steady, begin + at - calm.from).filter(isFree));
  }
  return all.flat();
}

export const POLLER = 'steady-poller';

/** A program that lists all Pods about every 2 s. It waits as long as the request before it did. */
export function poller(log: Log, random: Random): Log {
  const answered = log
    .filter((request) => hasDuration(request) && request.verb !== 'list')
    .sort((a, b) => startOf(a) - startOf(b));
  const requests: LoggedRequest[] = [];
  let next = 0;
  for (const other of answered) {
    const at = startOf(other);
    if (at < next) continue;
    next = at + 1500 + 1000 * random();
    requests.push({
      id: `poll-${at}`,
      stage: 'ResponseComplete',
      verb: 'list',
      uri: '/api/v1/pods',
      hasQuery: true,
      objectRef: undefined,
      user: 'system:serviceaccount:tools:poller',
      agent: `${POLLER}/v1`,
      address: '10.9.9.9',
      receivedAt: at,
      stageAt: other.stageAt! + 300 + 200 * random(),
      code: 200,
    });
  }
  return requests;
}

const NODES = 2000;
const OPERATORS = 80;
const LEASES = '/apis/coordination.k8s.io/v1/namespaces';

/** What 2,000 kubelets and 80 operators with default user agents send in that time. */
export function largeCluster(log: Log, random: Random): Log {
  const { from, to } = spanOf(log);
  const any = (count: number) => Math.floor(random() * count);
  const requests: LoggedRequest[] = [];
  const send = (
    perSecond: number,
    agent: string,
    copies: number,
    request: (copy: number) => string,
  ) => {
    for (let at = from; at < to; at += (2000 * random()) / perSecond) {
      const copy = any(copies);
      const [verb, uri] = request(copy).split(' ') as [string, string];
      requests.push({
        id: `large-${requests.length}`,
        stage: verb === 'watch' ? 'ResponseStarted' : 'ResponseComplete',
        verb,
        uri,
        hasQuery: true,
        objectRef: undefined,
        user:
          agent === 'kubelet'
            ? `system:node:n${copy}`
            : `system:serviceaccount:ops-${copy}:operator`,
        agent: `${agent}/v1.34.3`,
        address: `10.${agent.length}.${copy >> 8}.${copy & 255}`,
        receivedAt: at,
        stageAt: at + (verb === 'get' ? 1 + 3 * random() : 3 + 8 * random()),
        code: 200,
      });
    }
  };
  const space = () => `/api/v1/namespaces/team-${any(300)}`;
  send(NODES / 10, 'kubelet', NODES, (node) => `update ${LEASES}/kube-node-lease/leases/n${node}`);
  send(NODES / 50, 'kubelet', NODES, (node) => `get /api/v1/nodes/n${node}?resourceVersion=0`);
  send(NODES / 30, 'kubelet', NODES, () => `get ${space()}/pods/p${any(100)}`);
  send(NODES / 40, 'kubelet', NODES, () => `patch ${space()}/pods/p${any(100)}/status`);
  send(NODES / 80, 'kubelet', NODES, () => `create ${space()}/events`);
  send(
    NODES / 40,
    'kubelet',
    NODES,
    () => `watch ${space()}/configmaps?fieldSelector=metadata.name%3Dc&resourceVersion=7`,
  );
  send(NODES / 30, 'cni-agent', NODES, (node) => `get /api/v1/nodes/n${node}`);
  send(OPERATORS / 2, 'manager', OPERATORS, (copy) => `update ${LEASES}/ops-${copy}/leases/leader`);
  send(OPERATORS / 2, 'manager', OPERATORS, (copy) => `get ${LEASES}/ops-${copy}/leases/leader`);
  return requests;
}

/** Its lists take as much longer as the cluster is larger, and it sends as many more small requests. */
export function grown(log: Log, isCulprit: IsCulprit, factor: number): Log {
  return log.flatMap((request) => {
    if (!isCulprit(request)) return [request];
    if (request.verb === 'list' && request.stage !== 'RequestReceived') {
      return [withDuration(request, (ms) => ms * factor)];
    }
    return Array.from({ length: request.verb === 'list' ? 1 : factor }, (_, i) => ({
      ...request,
      id: i === 0 ? request.id : `${request.id}-${i}`,
    }));
  });
}
