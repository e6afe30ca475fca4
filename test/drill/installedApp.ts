/** An application that a test installs and edits as its user would, while a watch counts its endpoints. */
import { execFile } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { expect, vi } from 'vitest';
import { ApiClient } from '../cluster/apiServer';
import { lintHelm } from '../helm/support';
import { listItems, NODES, type LiveCluster, type Pod } from './liveCluster';

/** As many as a DaemonSet has. */
export const REPLICAS = NODES.length;

const TIMEOUT_SECONDS = 300;

/** Repeats a check until it passes. `expect.poll()` does not work in concurrent tests. */
export const soon = (check: () => unknown): Promise<unknown> =>
  vi.waitFor(check, { timeout: TIMEOUT_SECONDS * 1000, interval: 300 });

/** Labels are lines such as `app: shop`. */
export interface Manifests {
  readonly kind: string;
  readonly selector: readonly string[];
  readonly pods: readonly string[];
  readonly service: readonly string[];
  /** More text for the workload's selector. */
  readonly expressions?: string;
  /** More text for the workload's `spec`. */
  readonly spec?: string;
  readonly others?: string;
  /** The text of values.yaml. With it, Helm installs the objects. */
  readonly values?: string;
  readonly isAutoscaled?: boolean;
}

interface Owner {
  readonly metadata: Pod['metadata'];
}

interface Slice extends Owner {
  readonly endpoints: { conditions: { ready: boolean }; targetRef: { name: string } }[] | null;
}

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
apiVersion: apps/v1
kind: ${kind}
metadata:
  name: ${name}
spec:
  ${kind === 'DaemonSet' || app.isAutoscaled ? '' : `replicas: ${REPLICAS}`}
  ${app.spec ?? ''}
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
    private readonly helm: string,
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
    return yamlOf(
      this.manifests.values === undefined ? 'shop' : '{{ .Release.Name }}',
      this.manifests,
    );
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
    if (this.manifests.values === undefined) {
      await this.kubectl('apply', '--validate=false', '-f', this.folder);
      return;
    }
    const args = ['upgrade', '--install', '--disable-openapi-validation', '-n', this.namespace];
    await promisify(execFile)(this.helm, [...args, 'shop', this.folder], { env: this.cluster.env });
  }

  async rollOut(): Promise<void> {
    await this.kubectl('rollout', 'status', this.workload, `--timeout=${TIMEOUT_SECONDS}s`);
  }

  /** The messages of `lint` with this code, in the order of the file. */
  async messages(code: string): Promise<string[]> {
    this.write();
    const { findings } = await lintHelm(this.helm, [this.folder]);
    return findings.filter((each) => each.code === code).map(({ message }) => message);
  }

  /** The names of the Pods, by whether the workload owns them. Those of `others` are left out. */
  async pods(): Promise<{ owned: string[]; stray: string[] }> {
    const list = <T>(group: string, resource: string): Promise<T[]> =>
      listItems<T>(this.cluster.api, `/${group}/namespaces/${this.namespace}/${resource}`);
    const isOwnedBy = (owners: readonly Owner[], { metadata }: Owner): boolean =>
      owners.some((owner) => owner.metadata.uid === metadata.ownerReferences?.[0]?.uid);
    const resource = `${this.manifests.kind.toLowerCase()}s?fieldSelector=metadata.name=shop`;
    const workloads = await list<Owner>('apis/apps/v1', resource);
    const sets = await list<Owner>('apis/apps/v1', 'replicasets');
    const owners = [...workloads, ...sets.filter((each) => isOwnedBy(workloads, each))];
    const all = await list<Pod>('api/v1', 'pods');
    const names = (isOwned: boolean): string[] =>
      all
        .filter(
          (pod) => pod.metadata.name.startsWith('shop-') && isOwnedBy(owners, pod) === isOwned,
        )
        .map(({ metadata }) => metadata.name);
    return { owned: names(true).sort(), stray: names(false) };
  }

  private write(): void {
    const { values } = this.manifests;
    const chart = {
      'Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.4.0\n',
      'values.yaml': values,
      'templates/shop.yaml': this.text,
    };
    mkdirSync(join(this.folder, 'templates'), { recursive: true });
    for (const [name, text] of Object.entries(
      values === undefined ? { 'shop.yaml': this.text } : chart,
    ))
      writeFileSync(join(this.folder, name), text ?? '');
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
