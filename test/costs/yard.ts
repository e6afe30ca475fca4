/** A small cluster with its watch cache on, some lists, and their work by the API server's own counters. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ListQuery } from '#protocol/model';
import { startEtcd, type EtcdVersion, type RunningEtcd } from '#test/etcd/etcdServer';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { waitFor } from '#test/waitFor';
import { ApiClient, startApiServer } from '../cluster/apiServer';
import { findControlPlane, findKubernetes } from '../cluster/programs.mjs';
import { compactAndSave } from '../cluster/snapshot';
import { Counters } from '../drill/counters';
import { create } from '../drill/workloads';

export interface Line {
  /** The arguments of `kubectl get`, which `etcd-list get` takes too. */
  readonly args: string;
  readonly query: Partial<ListQuery> & Pick<ListQuery, 'resource'>;
}

const PODS = { resource: 'pods', limit: '500' };

const EDGE_PODS: Line = {
  args: 'pods -A -l tier=edge --chunk-size=10',
  query: { ...PODS, labelSelector: 'tier=edge', limit: '10' },
};

export const LINES: readonly Line[] = [
  EDGE_PODS,
  { args: 'pods -A', query: PODS },
  { args: 'events -A', query: { ...PODS, resource: 'events' } },
  { args: 'pods -n yard-1', query: { ...PODS, namespace: 'yard-1' } },
  {
    args: 'pods -A --field-selector spec.nodeName=node-3',
    query: { ...PODS, fieldSelector: 'spec.nodeName=node-3' },
  },
];

/** The only line that the user `reader` may send. */
export const TENANT_LINE: Line = {
  args: 'pods -n yard-1 -l tier=edge --chunk-size=2',
  query: { ...EDGE_PODS.query, namespace: 'yard-1', limit: '2' },
};

export const SKIFFS = 'skiffs.harbor.example';
const SKIFFS_LINE: Line = { args: `${SKIFFS} -A`, query: { ...PODS, resource: SKIFFS } };

export const queryText = (lines: readonly Line[]): string =>
  lines.map(({ args }) => `kubectl get ${args}\n`).join('');

export interface Server {
  readonly release: string;
  readonly flags?: readonly string[];
  /** Default: 3.6. */
  readonly etcd?: EtcdVersion;
  readonly hasEventsEtcd?: boolean;
  /** Adds a custom resource, and a line for it. */
  readonly hasSkiffs?: boolean;
}

export interface Work {
  readonly keys: number;
  readonly scanned: number;
}

type Creation = Parameters<typeof create>[1][number];
type Entry = readonly [key: string, value: string];

const NAMESPACES = ['yard-0', 'yard-1', 'yard-2', 'yard-3'];

/** Pods go straight into etcd, which is quicker than through the API server. */
function storedPod(namespace: string, name: string, labels: object, spec: object): Entry {
  const creationTimestamp = '2024-01-01T00:00:00Z';
  const metadata = { name, namespace, uid: `${namespace}-${name}`, creationTimestamp, labels };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec };
  return [`/registry/pods/${namespace}/${name}`, JSON.stringify(pod)];
}

const craneName = (n: number): string => `crane-${String(n).padStart(3, '0')}`;

/** 150 Pods. The matches are uneven: the last namespace begins with a run of them. */
function cranes(namespace: string): Entry[] {
  return Array.from({ length: 150 }, (_, n) => {
    const isEdge = n % 30 === 29 || (namespace === NAMESPACES.at(-1) && n < 6);
    const spec = { nodeName: `node-${n % 10}`, containers: [{ name: 'c', image: 'none' }] };
    return storedPod(namespace, craneName(n), { tier: isEdge ? 'edge' : 'core' }, spec);
  });
}

/** The Pod that a kubelet mirrors for a static API server. Nothing runs it. */
function mirrorPod(release: string, flags: readonly string[]): Entry {
  const image = `images.invalid/kube-apiserver:v${release}`;
  const container = { name: 'kube-apiserver', image, command: ['kube-apiserver', ...flags] };
  return storedPod('kube-system', 'kube-apiserver-a', {}, { containers: [container] });
}

function namespaceWithEvents(namespace: string): Creation[] {
  const events = Array.from({ length: 30 }, (_, n): Creation => {
    const name = craneName(5 * n);
    const event = { metadata: { name }, involvedObject: { kind: 'Pod', namespace, name } };
    return [`/api/v1/namespaces/${namespace}/events`, event];
  });
  return [['/api/v1/namespaces', { metadata: { name: namespace } }], ...events];
}

/** Lets the user `reader` list the Pods of one namespace, and nothing else. */
async function addTenant(api: ApiClient): Promise<void> {
  const apiGroup = 'rbac.authorization.k8s.io';
  const path = `/apis/${apiGroup}/v1/namespaces/yard-1`;
  const metadata = { name: 'tenant' };
  const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['list'] }];
  const roleRef = { apiGroup, kind: 'Role', ...metadata };
  const subjects = [{ apiGroup, kind: 'User', name: 'reader' }];
  await create(api, [
    [`${path}/roles`, { metadata, rules }],
    [`${path}/rolebindings`, { metadata, roleRef, subjects }],
  ]);
}

async function addSkiffs(api: ApiClient): Promise<void> {
  const schema = { openAPIV3Schema: { type: 'object' } };
  const spec = {
    group: 'harbor.example',
    scope: 'Namespaced',
    names: { plural: 'skiffs', kind: 'Skiff' },
    versions: [{ name: 'v1', served: true, storage: true, schema }],
  };
  const definition = { metadata: { name: SKIFFS }, spec };
  await create(api, [['/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition]]);

  const path = '/apis/harbor.example/v1/namespaces/yard-0/skiffs';
  await waitFor(async () => (await api.get(path)).status === 200, { what: 'Skiffs' });
  const type = { apiVersion: 'harbor.example/v1', kind: 'Skiff' };
  const skiffs = Array.from({ length: 12 }, (_, n) => ({ ...type, metadata: { name: `s${n}` } }));
  await Promise.all(skiffs.map((skiff) => create(api, [[path, skiff]])));
}

/** A running cluster. `counted` and `snapshot` are of the last call of `settle`. */
export class Yard {
  counted: readonly Work[] = [];
  countedForTenant: readonly Work[] = [];
  readonly lines: readonly Line[];
  readonly snapshot: string;

  constructor(
    server: Server,
    readonly certificates: Certificates,
    private readonly etcd: RunningEtcd,
    readonly eventsUrl: string | undefined,
    private readonly api: ApiClient,
    readonly kubeconfig: string,
  ) {
    this.lines = server.hasSkiffs ? [...LINES, SKIFFS_LINE] : LINES;
    this.snapshot = join(certificates.dir, 'yard.db');
  }

  get etcdUrl(): string {
    return this.etcd.url;
  }

  /** Writes a query file, and returns its path. */
  queryFile(lines: readonly Line[]): string {
    const file = join(this.certificates.dir, 'yard.etcdlist');
    writeFileSync(file, queryText(lines));
    return file;
  }

  /** Counts the work of each line, and saves a snapshot. Call it after each change. */
  async settle(): Promise<void> {
    const counted: Work[] = [];
    for (const line of this.lines) counted.push(await this.countWork(line));
    this.counted = counted;
    this.countedForTenant = [await this.countWork(TENANT_LINE)];
    await compactAndSave(this, 1, this.snapshot);
  }

  /** Compacts as the API server does, and waits until its cache has dropped the snapshots of Pods. */
  async compact(): Promise<void> {
    const { writer } = this.etcd;
    const revision = await writer.revision();
    await writer.put('compact_rev_key', String(revision));
    await writer.compact(revision);

    // The cache looks for a compaction every 15 s.
    const readsEtcd = async (): Promise<boolean> => (await this.countWork(EDGE_PODS)).keys > 0;
    await waitFor(readsEtcd, {
      timeoutMs: 120_000,
      intervalMs: 2000,
      what: 'later pages from etcd',
    });
  }

  /** Leaves no trace in any other Pod. */
  async deletePod(): Promise<void> {
    const path = `/api/v1/namespaces/yard-2/pods/${craneName(1)}?gracePeriodSeconds=0`;
    const { status, text } = await this.api.send('DELETE', path);
    if (status !== 200) throw new Error(`DELETE ${path}: ${status} ${text}`);
  }

  /** Adds a Pod that is on the first page of every line for Pods in all namespaces. */
  async writePod(): Promise<void> {
    const metadata = { name: 'barge', labels: { tier: 'edge' } };
    const spec = { nodeName: 'node-3', containers: [{ name: 'c', image: 'none' }] };
    await create(this.api, [['/api/v1/namespaces/yard-0/pods', { metadata, spec }]]);
  }

  /** Sends a line with kubectl, and returns how much the server's counters grew. */
  private async countWork({ args, query }: Line): Promise<Work> {
    // Some metrics name a custom resource by its key prefix.
    const resource = query.resource === SKIFFS ? '[^"]*skiffs[^"]*' : query.resource;
    const read = async (): Promise<Work> => {
      const counters = new Counters((await this.api.get('/metrics', 'text/plain')).text);
      return { keys: counters.fetchedFromEtcd(resource), scanned: counters.scanned(resource) };
    };

    const before = await read();
    const flags = [`--kubeconfig=${this.kubeconfig}`, `--cache-dir=${this.certificates.dir}`];
    const kubectl = join(findKubernetes()!, 'kubectl');
    await promisify(execFile)(kubectl, ['get', ...args.split(' '), ...flags]);
    const after = await read();
    return { keys: after.keys - before.keys, scanned: after.scanned - before.scanned };
  }
}

/** Starts and fills the cluster. `stops` gets what must be called afterwards, in reverse order. */
export async function startYard(server: Server, stops: (() => unknown)[]): Promise<Yard> {
  const certificates = makeCertificates();
  stops.push(() => certificates.remove());
  const newEtcd = async (): Promise<RunningEtcd> => {
    const etcd = await startEtcd(server.etcd ?? '3.6', { tls: { certificates, mode: 'mutual' } });
    stops.push(() => etcd.stop());
    return etcd;
  };
  const etcd = await newEtcd();
  const eventsUrl = server.hasEventsEtcd ? (await newEtcd()).url : undefined;

  // The test decides when to compact, since that changes who serves later pages.
  const flags = [`--etcd-servers=${etcd.url}`, '--etcd-compaction-interval=24h'];
  flags.push(...(server.flags ?? []));
  if (eventsUrl) flags.push(`--etcd-servers-overrides=/events#${eventsUrl}`);
  await etcd.writer.bulkLoad([...NAMESPACES.flatMap(cranes), mirrorPod(server.release, flags)]);

  const binary = join(findControlPlane(server.release)!, 'kube-apiserver');
  const options = { binary, etcdUrl: etcd.url, certificates, flags };
  const { stop, ...address } = await startApiServer(options);
  const api = new ApiClient(address);
  stops.push(stop, () => api.close());

  await Promise.all(NAMESPACES.map((namespace) => create(api, namespaceWithEvents(namespace))));
  await addTenant(api);
  if (server.hasSkiffs) await addSkiffs(api);
  return new Yard(server, certificates, etcd, eventsUrl, api, address.kubeconfig);
}
