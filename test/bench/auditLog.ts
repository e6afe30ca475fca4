/**
 * The audit log of a cluster with 2,000 Nodes, in which the recorded incidents follow each other. Every
 * request has exactly one event of stage ResponseComplete, so that a simple count finds them all.
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { Random } from '#engine/sources/demo/seed/seedRandom';
import { INCIDENTS } from '../incidents/incidents';
import { recordedLog } from '../incidents/recording';

const NODES = 2000;
const OPERATORS = 80;
/** Open at one time, so that each lasts five minutes. */
const WATCHES = 16_000;
/** About the size of the event that ends one. */
const WATCH_BYTES = 1050;
const START = Date.UTC(2026, 0, 5, 8);

interface Event {
  readonly stage: string;
  readonly verb: string;
  readonly requestReceivedTimestamp: string;
  readonly stageTimestamp: string;
  readonly [field: string]: unknown;
}

/** With microseconds. */
const timestamp = (ms: number): string =>
  new Date(ms)
    .toISOString()
    .replace('Z', `${String(Math.floor((ms % 1) * 1000)).padStart(3, '0')}Z`);

const nodeName = (n: number): string => `worker-${n}.eu-north-1.compute.internal`;

const kubelet = (n: number): object => ({
  user: {
    username: `system:node:${nodeName(n)}`,
    groups: ['system:nodes', 'system:authenticated'],
    extra: {
      'authentication.kubernetes.io/credential-id': [`X509SHA256=${new Random(n).hex(64)}`],
    },
  },
  sourceIPs: [`10.20.${n >> 8}.${n & 255}`],
  userAgent: 'kubelet/v1.34.3 (linux/arm64) kubernetes/df11db1',
});

const operator = (n: number): object => ({
  user: {
    username: `system:serviceaccount:addon-${n}:controller`,
    uid: new Random(n).uid(),
    groups: ['system:serviceaccounts', `system:serviceaccounts:addon-${n}`, 'system:authenticated'],
    extra: {
      'authentication.kubernetes.io/credential-id': [`JTI=${new Random(-n).uid()}`],
      'authentication.kubernetes.io/node-name': [nodeName(n)],
      'authentication.kubernetes.io/pod-name': [`controller-${new Random(n).suffix(15)}`],
    },
  },
  sourceIPs: [`10.30.0.${n}`],
  userAgent: `addon-${n}/v2.${n % 7}.1 (linux/arm64)`,
});

interface Target {
  readonly apiGroup?: string;
  readonly namespace?: string;
  readonly resource: string;
  readonly name?: string;
  readonly subresource?: string;
}

type Request = readonly [sender: object, verb: string, target: Target, query?: string];

/** Returns a function that draws from what kubelets and operators send on an ordinary day. */
function ordinaryRequests(random: Random): () => Request {
  const kubelets = Array.from({ length: NODES }, (_, n) => kubelet(n));
  const operators = Array.from({ length: OPERATORS }, (_, n) => operator(n));
  const leases = { apiGroup: 'coordination.k8s.io', resource: 'leases' };
  return () => {
    const [n, o, share] = [random.below(NODES), random.below(OPERATORS), random.below(100)];
    const [node, addon, name] = [kubelets[n]!, operators[o]!, nodeName(n)];
    const [namespace, app] = [`shop-${random.below(300)}`, `app-${random.below(3000)}`];
    const pod = { namespace, resource: 'pods', name: `${app}-${random.suffix(5)}` };
    const version = `resourceVersion=${9e7 + random.below(1e7)}`;
    const watch = `?allowWatchBookmarks=true&fieldSelector=metadata.name%3D${app}&${version}&timeoutSeconds=${300 + random.below(300)}&watch=true`;
    const leader = { ...leases, namespace: `addon-${o}`, name: 'leader' };
    if (share < 40) {
      return [node, 'update', { ...leases, namespace: 'kube-node-lease', name }, '?timeout=10s'];
    }
    if (share < 45) return [node, 'get', { resource: 'nodes', name }, '?resourceVersion=0'];
    if (share < 57) return [node, 'get', pod];
    if (share < 66) return [node, 'patch', { ...pod, subresource: 'status' }];
    if (share < 70) return [node, 'create', { namespace, resource: 'events' }];
    if (share < 80) return [node, 'watch', { namespace, resource: 'secrets', name: app }, watch];
    if (share < 90) return [addon, share < 85 ? 'get' : 'update', leader];
    if (share < 99) {
      return [addon, 'get', { apiGroup: 'apps', namespace, resource: 'deployments', name: app }];
    }
    return [
      addon,
      'list',
      { namespace, resource: 'pods' },
      `?labelSelector=app%3D${app}&limit=500`,
    ];
  };
}

/** Objects as the API returns them, by resource. */
export type Bodies = Readonly<Record<string, readonly ApiObject[]>>;

export interface ApiObject {
  readonly metadata: object;
  readonly [field: string]: unknown;
}

function leaseOf({ name, namespace }: Target, at: number, random: Random): ApiObject {
  const [apiVersion, time] = ['coordination.k8s.io/v1', timestamp(at)];
  const spec = { holderIdentity: name, leaseDurationSeconds: 40, renewTime: time };
  const fieldsV1 = {
    'f:spec': Object.fromEntries(Object.keys(spec).map((key) => [`f:${key}`, {}])),
  };
  const managedFields = [
    { manager: 'kubelet', operation: 'Update', apiVersion, time, fieldsType: 'FieldsV1', fieldsV1 },
  ];
  const resourceVersion = String(9e7 + random.below(1e7));
  const metadata = { name, namespace, uid: random.uid(), resourceVersion, managedFields };
  return { kind: 'Lease', apiVersion, metadata, spec };
}

/** What the level RequestResponse adds to the event of a write. */
function bodiesOf([, verb, target]: Request, at: number, random: Random, bodies: Bodies): object {
  const objects = bodies[target.resource];
  const object = objects?.[random.below(objects.length)] ?? leaseOf(target, at, random);
  const requestObject = verb === 'patch' ? { status: object['status'] } : object;
  return { level: 'RequestResponse', requestObject, responseObject: object };
}

/** The fields are in kube-apiserver's order, which `audit` reads faster than any other. */
function eventOf(request: Request, at: number, random: Random, bodies?: Bodies): Event {
  const [sender, verb, target, query = ''] = request;
  const isWrite = ['create', 'update', 'patch'].includes(verb);
  const { apiGroup, namespace, resource, name, subresource } = target;
  const uid = verb === 'update' ? random.uid() : undefined;
  const path = [
    apiGroup ? `apis/${apiGroup}/v1` : 'api/v1',
    namespace && `namespaces/${namespace}`,
    resource,
    verb !== 'watch' && name,
    subresource,
  ];
  return {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    level: 'Metadata',
    auditID: random.uid(),
    stage: verb === 'watch' ? 'ResponseStarted' : 'ResponseComplete',
    requestURI: `/${path.filter(Boolean).join('/')}${query}`,
    verb,
    ...sender,
    objectRef: { resource, namespace, name, uid, apiGroup, apiVersion: 'v1', subresource },
    responseStatus: { metadata: {}, code: verb === 'create' ? 201 : 200 },
    ...(bodies && isWrite ? bodiesOf(request, at, random, bodies) : {}),
    requestReceivedTimestamp: timestamp(at - 1 - 6 * random.next()),
    stageTimestamp: timestamp(at),
    annotations: { 'authorization.k8s.io/decision': 'allow', 'authorization.k8s.io/reason': '' },
  };
}

/** The finished requests of the recordings, again and again, with new ids and times. */
function* incidentEvents(random: Random): Generator<{ at: number; event: Event }, never> {
  for (let at = START; ;) {
    for (const incident of INCIDENTS) {
      const events = String(gunzipSync(readFileSync(recordedLog(incident))))
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as Event)
        .filter(({ stage }) => stage === 'ResponseComplete');
      const shift = at - Date.parse(events[0]!.stageTimestamp);
      for (const event of events) {
        at = Date.parse(event.stageTimestamp) + shift;
        const requestReceivedTimestamp = timestamp(
          Date.parse(event.requestReceivedTimestamp) + shift,
        );
        const times = { requestReceivedTimestamp, stageTimestamp: timestamp(at) };
        yield { at, event: { ...event, auditID: random.uid(), ...times } };
      }
    }
  }
}

/** With `bodies`, the ordinary writes are logged with the objects that they send and get. */
export function writeAuditLog(file: string, bytes: number, bodies?: Bodies): void {
  const random = new Random(1);
  const [nextRequest, incidents] = [ordinaryRequests(random), incidentEvents(random)];
  const watches: Event[] = [];
  let [at, size, text, incident] = [START, 0, '', incidents.next().value];
  const write = (event: Event): void => {
    // Go escapes the ampersand.
    const line = `${JSON.stringify(event).replaceAll('&', '\\u0026')}\n`;
    size += line.length;
    text += line;
    if (text.length < 1e6) return;
    appendFileSync(file, text);
    text = '';
  };
  const endWatch = (): void => {
    write({ ...watches.shift()!, stage: 'ResponseComplete', stageTimestamp: timestamp(at) });
  };
  writeFileSync(file, '');
  while (size + watches.length * WATCH_BYTES < bytes) {
    at += 3.6 * random.next();
    for (; incident.at <= at; incident = incidents.next().value) write(incident.event);
    const event = eventOf(nextRequest(), at, random, bodies);
    write(event);
    if (event.verb === 'watch' && watches.push(event) > WATCHES) endWatch();
  }
  while (watches.length > 0) endWatch();
  appendFileSync(file, text);
}
