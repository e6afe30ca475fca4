/** A small cluster that a test changes, and three sources that show it. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startFakeApiServer, kubeconfigText } from '#test/apiServer/fakeApiServer';
import { readyzText } from '#test/apiServer/readyzText';
import { startSavedDemo } from '#test/backups/savedDemo';
import { deployment, namespace, object, pod, service } from '#test/objects/kubeObjects';
import type { KubeJson } from '#test/objects/kubeObjects';
import { connectTo, type Client } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';
import { json, plain, refusal, type Reply } from '../../../fault/sweep/contextCluster';
import { BUILT_IN } from '#engine/kube/resources/resources';

export class Cluster {
  /** The label `app` of each Pod, by name. */
  readonly pods = new Map([
    ['mail-1', 'mail'],
    ['mail-2', 'mail'],
    ['web-1', 'web'],
  ]);
  kilns: { readonly shortNames: string[]; readonly fields: string[] } | undefined;
  hasDeployment = true;
  minor = 30;
  isEtcdUp = true;

  get version(): string {
    return `v1.${this.minor}.0`;
  }

  get objects(): KubeJson[] {
    const image = `registry.example/kube-apiserver:${this.version}`;
    const command = ['kube-apiserver', '--etcd-servers=http://127.0.0.1:2379'];
    const containers = [{ name: 'kube-apiserver', image, command }];
    const all = [
      namespace('shop'),
      service('mail', { app: 'mail' }),
      service('stock', { app: 'stock' }),
      object('v1 Pod', 'kube-apiserver-a', { containers }, { namespace: 'kube-system' }),
      ...[...this.pods].sort().map(([name, app]) => pod(name, { app, tier: 'back' })),
    ];
    if (this.hasDeployment) all.push(deployment('silo', { app: 'silo' }));
    const kiln = object(
      'pottery.example/v1 Kiln',
      'a',
      { glaze: 'red' },
      { labels: { fuel: 'wood' } },
    );
    if (this.definition) all.push(this.definition, kiln);
    return all;
  }

  private get definition(): KubeJson | undefined {
    if (this.kilns === undefined) return undefined;

    const { shortNames, fields } = this.kilns;
    const selectableFields = fields.map((field) => ({ jsonPath: `.${field}` }));
    return {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'kilns.pottery.example' },
      spec: {
        group: 'pottery.example',
        scope: 'Namespaced',
        names: { plural: 'kilns', singular: 'kiln', kind: 'Kiln', shortNames },
        versions: [{ name: 'v1', served: true, storage: true, selectableFields }],
      },
    };
  }
}

export interface ClusterSource {
  readonly connect: (client: Client) => Promise<unknown>;
  /** Call it after the cluster has changed. */
  readonly update: () => void;
}

const PATH =
  /^\/(?:api|apis\/([^/]+))\/v\w+(?:\/namespaces\/([^/]+)(?=\/))?(?:\/(\w+)(?:\/([^/]+))?)?$/;

function servedResources({ kilns }: Cluster) {
  const all = BUILT_IN.map(({ group, resource, kind, namespaced = true }) => ({
    group,
    name: resource,
    kind,
    namespaced,
    shortNames: [] as string[],
  }));
  const kiln = { group: 'pottery.example', name: 'kilns', kind: 'Kiln', namespaced: true };
  if (kilns) all.push({ ...kiln, shortNames: kilns.shortNames });
  return all.map((each) => ({ ...each, verbs: ['get', 'list'], storageVersionHash: 'aA==' }));
}

function aggregatedDiscovery(served: ReturnType<typeof servedResources>): Reply {
  const groups = [...new Set(served.map(({ group }) => group))].filter(Boolean);
  const items = groups.map((group) => {
    const resources = served
      .filter((each) => each.group === group)
      .map(({ name, kind, namespaced, verbs, shortNames }) => ({
        resource: name,
        responseKind: { kind },
        scope: namespaced ? 'Namespaced' : 'Cluster',
        verbs,
        shortNames,
      }));
    return { metadata: { name: group }, versions: [{ version: 'v1', resources }] };
  });
  return json({ kind: 'APIGroupDiscoveryList', items });
}

/** Understands selectors of the form `a=b,c=d`, and has no pages. */
function reply(cluster: Cluster, { pathname, searchParams }: URL): Reply {
  const served = servedResources(cluster);
  const buildInfo = `kubernetes_build_info{git_version="${cluster.version}"} 1\n`;
  if (pathname === '/version') return json({ gitVersion: cluster.version });
  if (pathname === '/metrics') return plain(buildInfo);
  if (pathname === '/apis') return aggregatedDiscovery(served);
  if (pathname === '/readyz') {
    const { isEtcdUp } = cluster;
    return { ...plain(readyzText(isEtcdUp ? [] : ['etcd'])), status: isEtcdUp ? 200 : 500 };
  }

  const [, onlyGroup] = /^\/apis\/([^/]+)$/.exec(pathname) ?? [];
  const [, group = onlyGroup ?? '', within, plural, name] = PATH.exec(pathname) ?? [];
  const resources = served.filter((each) => each.group === group);
  const apiVersion = group === '' ? 'v1' : `${group}/v1`;
  if (resources.length === 0) return refusal(404, 'NotFound');
  if (onlyGroup) return json({ versions: [{ groupVersion: apiVersion, version: 'v1' }] });
  if (plural === undefined) return json({ resources });

  const kind = resources.find((each) => each.name === plural)?.kind;
  const all = cluster.objects.filter(
    (each) => each.kind === kind && (within === undefined || each.metadata.namespace === within),
  );
  if (name !== undefined) {
    const found = all.find(({ metadata }) => metadata.name === name);
    return found ? json(found) : refusal(404, 'NotFound');
  }

  const [field] = searchParams.get('fieldSelector')?.split('=') ?? [];
  if (field && kind === 'Kiln' && !cluster.kilns?.fields.includes(field)) {
    return refusal(400, 'BadRequest');
  }

  const terms = searchParams.get('labelSelector')?.split(',') ?? [];
  const items = all.filter(({ metadata }) =>
    terms.every((term) =>
      Object.entries(metadata['labels'] ?? {}).some((label) => label.join('=') === term),
    ),
  );
  return json({ kind: `${kind}List`, apiVersion, metadata: { resourceVersion: '7' }, items });
}

export async function asContext(cluster: Cluster) {
  const { url, requests } = await startFakeApiServer((request, response) => {
    const { status, type, body } = reply(cluster, new URL(request.url ?? '', 'http://127.0.0.1'));
    response.writeHead(status, { 'content-type': type }).end(body);
  });
  const kubeconfig = join(tempFolder({ config: kubeconfigText({ server: url }) }), 'config');
  return {
    requests,
    connect: (client: Client) =>
      client.request('etcdList/connectContext', { context: 'prod', kubeconfig }),
    update: () => undefined,
  };
}

const PREFIXES: Readonly<Record<string, string>> = {
  Namespace: 'namespaces',
  Pod: 'pods',
  Service: 'services/specs',
  Deployment: 'deployments',
  CustomResourceDefinition: 'apiextensions.k8s.io/customresourcedefinitions',
  Kiln: 'pottery.example/kilns',
};

const keyOf = ({ kind, metadata }: KubeJson): string =>
  ['/registry', PREFIXES[kind], metadata.namespace, metadata.name].filter(Boolean).join('/');

/** The demo's etcd, with only the cluster's objects. */
export async function asDemo(cluster: Cluster): Promise<ClusterSource & { save(): string }> {
  const etcd = await startSavedDemo();
  let stored = new Map<string, string>();
  const update = (): void => {
    const wanted = new Map(cluster.objects.map((each) => [keyOf(each), JSON.stringify(each)]));
    for (const key of stored.keys()) if (!wanted.has(key)) etcd.remove(key);
    for (const [key, value] of wanted) if (stored.get(key) !== value) etcd.put(key, value);
    stored = wanted;
  };

  update();
  return { connect: (client) => connectTo(client, etcd.endpoint), update, save: etcd.save };
}

/** Each update moves a new backup over the last one. */
export async function asBackup(cluster: Cluster): Promise<ClusterSource & { path: string }> {
  const etcd = await asDemo(cluster);
  const path = join(tempFolder(), 'latest.db');
  const update = (): void => {
    etcd.update();
    writeFileSync(`${path}.new`, readFileSync(etcd.save()));
    renameSync(`${path}.new`, path);
  };

  update();
  return {
    connect: (client) => client.request('etcdList/connectSnapshot', { path }),
    update,
    path,
  };
}
