/** An application that a test installs and edits as its user would, while a watch counts its endpoints. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, vi } from 'vitest';
import { ApiClient } from '../cluster/apiServer';
import { listItems, NODES, type LiveCluster, type Pod } from './liveCluster';

/** As many as a DaemonSet has. */
export const REPLICAS = NODES.length;

/** The Pods that the budget is meant to keep. */
const MIN_AVAILABLE = REPLICAS - 1;

const TIMEOUT_SECONDS = 300;

/** Repeats a check until it passes. `expect.poll()` does not work in concurrent tests. */
export const soon = (check: () => unknown): Promise<unknown> =>
  vi.waitFor(check, { timeout: TIMEOUT_SECONDS * 1000, interval: 300 });

/** Labels are lines such as `app: shop`. */
export interface Manifests {
  readonly kind: string;
  readonly selector: readonly string[];
  readonly pods: readonly string[];
  /** The selector of the Service and of the budget. */
  readonly service: readonly string[];
  /** More text for the workload's selector. */
  readonly expressions?: string;
  /** Replaces the budget's `maxUnavailable: 1`. */
  readonly budget?: string;
  readonly others?: string;
  readonly isAutoscaled?: boolean;
}

interface Owner {
  readonly metadata: Pod['metadata'];
}

interface Slice extends Owner {
  readonly endpoints: { conditions: { ready: boolean }; targetRef: { name: string } }[] | null;
}

type Labels = Readonly<Record<string, string>>;

interface Reconciled {
  readonly metadata: { generation: number };
  readonly status: { observedGeneration?: number };
}

type Budget = Reconciled & {
  readonly spec: { selector: { matchLabels: Labels } };
  readonly status: { disruptionsAllowed: number };
};

const block = (labels: readonly string[]): string =>
  labels.map((each) => `\n        ${each}`).join('');

function yamlOf(name: string, { kind, ...app }: Manifests): string {
  return `apiVersion: v1
kind: Service
metadata:
  name: ${name}
spec:
  ports: [{ port: 80, targetPort: 8080 }]
  selector:${block(app.service)}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ${name}
spec:
  ${kind === 'DaemonSet' ? `minAvailable: ${MIN_AVAILABLE}` : (app.budget ?? 'maxUnavailable: 1')}
  selector:
    matchLabels:${block(app.service)}
---
apiVersion: apps/v1
kind: ${kind}
metadata:
  name: ${name}
spec:
  ${kind === 'DaemonSet' || app.isAutoscaled ? '' : `replicas: ${REPLICAS}`}
  selector:
    ${app.expressions ?? ''}
    matchLabels:${block(app.selector)}
  template:
    metadata:
      labels:${block(app.pods)}
    spec:
      containers: [{ name: main, image: registry.example/shop, ports: [{ containerPort: 8080 }] }]
${app.others ?? ''}`;
}

export class InstalledApp {
  readonly folder: string;
  /** The fewest ready endpoints that the Service had since the installation. */
  fewestEndpoints = Infinity;
  private readonly endpoints = new Map<string, string[]>();

  constructor(
    private readonly cluster: LiveCluster,
    readonly namespace: string,
    public manifests: Manifests,
  ) {
    this.folder = join(cluster.dir, namespace);
  }

  get workload(): string {
    return `${this.manifests.kind.toLowerCase()}/shop`;
  }

  /** The names of the Pods to which the Service sends traffic. */
  get served(): string[] {
    return [...this.endpoints.values()].flat().sort();
  }

  get text(): string {
    return yamlOf('shop', this.manifests);
  }

  kubectl(...args: string[]): Promise<string> {
    return this.cluster.kubectl([`--namespace=${this.namespace}`, ...args]);
  }

  edit(changes: Partial<Manifests>): void {
    this.manifests = { ...this.manifests, ...changes };
  }

  async install(): Promise<void> {
    await this.cluster.api.send(
      'POST',
      '/api/v1/namespaces',
      {},
      { metadata: { name: this.namespace } },
    );
    await this.deploy();
    await this.rollOut();
    await this.watchEndpoints();
    await soon(() => expect(this.served.length).toBeGreaterThanOrEqual(REPLICAS));
    this.fewestEndpoints = this.served.length;
  }

  async deploy(): Promise<void> {
    this.write();
    await this.kubectl('apply', '--validate=false', '-f', this.folder);
  }

  /** New Pods become ready only during this call. */
  async rollOut(): Promise<void> {
    this.cluster.heldNamespaces.delete(this.namespace);
    await this.kubectl('rollout', 'status', this.workload, `--timeout=${TIMEOUT_SECONDS}s`);
    this.cluster.heldNamespaces.add(this.namespace);
  }

  /** What the application has lost, once the controllers have seen the last change. */
  async harm(): Promise<string[]> {
    let harm: string[] = [];
    await soon(async () => (harm = await this.currentHarm()));
    return harm;
  }

  /** Rejects while a controller is behind. */
  private async currentHarm(): Promise<string[]> {
    const workloads = await this.list<Reconciled>(
      'apis/apps/v1',
      `${this.manifests.kind.toLowerCase()}s`,
    );
    const [service] = await this.list<{ spec: { selector: Labels } }>('api/v1', 'services');
    const ready = await this.readyPods({});
    const budget = (await this.list<Budget>('apis/policy/v1', 'poddisruptionbudgets'))[0]!;
    for (const { metadata, status } of [...workloads, budget]) {
      expect(status.observedGeneration).toBe(metadata.generation);
    }
    const selected = await this.readyPods(service!.spec.selector);
    const covered = await this.readyPods(budget.spec.selector.matchLabels);
    const own = ready.filter((name) => name.startsWith('shop-'));
    const evictable = await Promise.all(own.map((name) => this.mayEvict(name)));
    const { disruptionsAllowed } = budget.status;
    expect(this.served).toEqual(selected);
    expect(disruptionsAllowed).toBeLessThanOrEqual(Math.max(0, covered.length - MIN_AVAILABLE));
    expect(await this.readyPods({})).toEqual(ready);

    // A dry run uses up nothing, so the budget's status says how many of its Pods could really go.
    const allowed = own.filter((_, i) => evictable[i]);
    const uncovered = allowed.filter((name) => !covered.includes(name)).length;
    const evictions = Math.min(allowed.length, uncovered + disruptionsAllowed);
    const harm: string[] = [];
    const keptEnough = this.fewestEndpoints >= MIN_AVAILABLE;
    if (!keptEnough || own.some((name) => !selected.includes(name))) harm.push('endpoints');
    if (own.length - evictions < MIN_AVAILABLE) harm.push('protection');
    return harm;
  }

  private async readyPods(labels: Labels): Promise<string[]> {
    const selector = Object.entries(labels).map((label) => label.join('='));
    const pods = await this.list<Pod>('api/v1', `pods?labelSelector=${selector.join()}`);
    return pods
      .filter(({ metadata, status }) => status.phase === 'Running' && !metadata.deletionTimestamp)
      .map(({ metadata }) => metadata.name)
      .sort();
  }

  private async mayEvict(name: string): Promise<boolean> {
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
    const path = `/api/v1/namespaces/${this.namespace}/pods/${name}/eviction?dryRun=All`;
    const { status } = await this.cluster.api.send('POST', path, {}, body);
    expect([201, 429]).toContain(status);
    return status === 201;
  }

  private list<T>(group: string, resource: string): Promise<T[]> {
    return listItems<T>(this.cluster.api, `/${group}/namespaces/${this.namespace}/${resource}`);
  }

  /** The names of the Pods, by whether the workload owns them. Those of `others` are left out. */
  async pods(): Promise<{ owned: string[]; stray: string[] }> {
    const isOwnedBy = (owners: readonly Owner[], { metadata }: Owner): boolean =>
      owners.some((owner) => owner.metadata.uid === metadata.ownerReferences?.[0]?.uid);
    const resource = `${this.manifests.kind.toLowerCase()}s?fieldSelector=metadata.name=shop`;
    const workloads = await this.list<Owner>('apis/apps/v1', resource);
    const sets = await this.list<Owner>('apis/apps/v1', 'replicasets');
    const owners = [...workloads, ...sets.filter((each) => isOwnedBy(workloads, each))];
    const all = await this.list<Pod>('api/v1', 'pods');
    const names = (isOwned: boolean): string[] =>
      all
        .filter(
          (pod) => pod.metadata.name.startsWith('shop-') && isOwnedBy(owners, pod) === isOwned,
        )
        .map(({ metadata }) => metadata.name);
    return { owned: names(true).sort(), stray: names(false) };
  }

  private write(): void {
    mkdirSync(this.folder, { recursive: true });
    writeFileSync(join(this.folder, 'shop.yaml'), this.text);
  }

  /** A watch sees every state, also one that lasts a moment. It ends with the API server. */
  private async watchEndpoints(): Promise<void> {
    const query = 'watch=true&labelSelector=kubernetes.io/service-name=shop';
    const path = `/apis/discovery.k8s.io/v1/namespaces/${this.namespace}/endpointslices?${query}`;
    const lines = createInterface(await new ApiClient(this.cluster.address).open('GET', path));
    lines.on('error', () => (this.fewestEndpoints = NaN));
    lines.on('line', (line) => {
      const { type, object } = JSON.parse(line) as { type: string; object: Slice };
      const ready = (object.endpoints ?? []).filter(({ conditions }) => conditions.ready);
      const names = ready.map(({ targetRef }) => targetRef.name);
      this.endpoints.set(object.metadata.name, type === 'DELETED' ? [] : names);
      this.fewestEndpoints = Math.min(this.fewestEndpoints, this.served.length);
    });
  }
}
