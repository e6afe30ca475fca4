/** The four sources that the user can open, and a model of what each holds. No two share a Pod. */
import { writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { shellWord } from '#common/shell/shellWord';
import type { ListQuery } from '#protocol/model';
import { contextSource, type SourceId } from '#protocol/connections/sources';
import { kubeconfigText, listen, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { startSavedDemo } from '#test/backups/savedDemo';
import { deployment, pod } from '#test/objects/kubeObjects';
import { ContextCluster, refusal, type Reply } from '../contextCluster';

export const NAMES = ['etcd', 'backup', 'admin', 'tenant'] as const;
export type ClusterName = (typeof NAMES)[number];

export interface Cluster {
  readonly source: SourceId;
  /** Each as `namespace/name`, in key order. A name begins with the Pod's label `app`. */
  readonly pods: readonly string[];
  /** The Pod that a watch adds. */
  readonly added?: string;
  /** The only namespace that the user may read. */
  readonly namespace?: string | undefined;
  /** The flags by which a command names this cluster. */
  readonly flags: readonly string[];
  /** The replies that an API server has not ended. */
  readonly open?: ReadonlySet<ServerResponse>;
  /** What an etcd has sent so far, and had sent when it was last asked for a later page of the jobs. */
  readonly sent?: { readonly bytes: number; readonly beforeLastPage: number };
}

export type Clusters = Readonly<Record<ClusterName, Cluster>>;

/** How long a server takes to answer, so that the user can act during a list. */
const REPLY_MS = 13;

export function expectedRows(pods: readonly string[], query: ListQuery): string[] {
  const all = { pods, deployments: ['shop/web'] }[query.resource] ?? [];
  const app = query.labelSelector.replace('app=', '');
  return all.filter((each) => each.startsWith(query.namespace) && each.includes(`/${app}`));
}

async function saveBackup(): Promise<Cluster> {
  const saved = await startSavedDemo();
  const names = ['db-old', 'web-old1', 'web-old2', 'web-old3', 'zk-old'];
  for (const name of names) {
    const app = name.replace(/-.*/, '');
    saved.put(`/registry/pods/shop/${name}`, JSON.stringify(pod(name, { app })));
  }
  saved.put('/registry/deployments/shop/web', JSON.stringify(deployment('web', { app: 'web' })));
  const id = saved.save();
  const pods = names.map((name) => `shop/${name}`);
  return { source: { kind: 'snapshot', id }, pods, flags: [`--snapshot=${shellWord(id)}`] };
}

/** The sweep's cluster, with a suffix on the name of each Pod. */
function replyTo(path: string, suffix: string, namespace?: string): Reply {
  const url = new URL(path.replace(suffix, ''), 'http://127.0.0.1');
  const isDiscovery = /^\/(?:version|api(?:\/v1)?|apis(?:\/[^/]+){0,2})$/.test(url.pathname);
  if (namespace !== undefined && !isDiscovery && !path.includes(`/namespaces/${namespace}/`)) {
    return refusal(403, 'Forbidden');
  }
  const reply = new ContextCluster(false).reply(url);
  if (reply.isWatch && !url.pathname.endsWith('/pods')) return { ...reply, body: '' };
  return { ...reply, body: reply.body.replace(/"name":"\w+-\d(?=")/g, `$&${suffix}`) };
}

/** Every context is called `prod`, so only its kubeconfig tells it from another. */
async function startContext(folder: string, name: string, namespace?: string): Promise<Cluster> {
  const open = new Set<ServerResponse>();
  const server = await startFakeApiServer(({ url = '' }, response) => {
    open.add(response.on('close', () => open.delete(response)));
    const { status, type, body, isWatch } = replyTo(url, `-${name}`, namespace);
    setTimeout(() => {
      response.writeHead(status, { 'content-type': type });
      if (isWatch) response.write(body);
      else response.end(body);
    }, REPLY_MS);
  });
  const kubeconfig = join(folder, name);
  const config = JSON.parse(kubeconfigText({ server: server.url })) as object;
  const contexts = [{ name: 'prod', context: { cluster: 'c', user: 'u', namespace } }];
  writeFileSync(kubeconfig, JSON.stringify({ ...config, contexts }));
  return {
    source: contextSource('prod', kubeconfig),
    pods: ['db-0', 'web-1', 'web-2', 'web-3', 'zk-0'].map((each) => `shop/${each}-${name}`),
    added: `shop/web-9-${name}`,
    namespace,
    flags: [`--kubeconfig=${shellWord(kubeconfig)}`, '--context=prod'],
    open,
  };
}

/** These last until the test ends. */
export async function startClusters(): Promise<Omit<Clusters, 'etcd'>> {
  const backup = await saveBackup();
  const folder = dirname(backup.source.id);
  const admin = await startContext(folder, 'admin');
  return { backup, admin, tenant: await startContext(folder, 'tenant', 'shop') };
}

/** The sweep's etcd, behind a proxy that delays its replies. The source's id is its endpoint. */
export async function delayEtcd(endpoint: string): Promise<Cluster> {
  const sent = { bytes: 0, beforeLastPage: 0 };
  const proxy = createServer({ noDelay: true }, (front: Socket) => {
    const back = connect(Number(endpoint.split(':')[1]), '127.0.0.1').setNoDelay();
    front.pipe(back).on('data', (bytes: Buffer) => setTimeout(() => front.write(bytes), REPLY_MS));
    back.on('data', (bytes: Buffer) => (sent.bytes += bytes.length));
    front.on('data', (bytes: Buffer) => {
      if (bytes.includes('/pods/jobs/job-')) sent.beforeLastPage = sent.bytes;
    });
    front.on('error', () => undefined).on('close', () => back.destroy());
    back.on('error', () => undefined).on('close', () => front.destroy());
  });
  const id = `127.0.0.1:${await listen(proxy)}`;
  const numbers = Array.from({ length: 14 }, (_, i) => i + 10);
  const shop = numbers.map((i) => `shop/${i % 3 === 0 ? 'web' : 'db'}-${i}`).sort();
  return {
    source: { kind: 'etcd', id },
    pods: ['kube-system/kube-apiserver-a', ...shop],
    flags: [`--endpoints=http://${id}`],
    sent,
  };
}
