/** A real API server on which each team has one namespace, and a user who may read only that. */
import { join } from 'node:path';
import { startEtcd } from '#test/etcd/etcdServer';
import { makeCertificates } from '#test/network/certificates';
import { ApiClient, startApiServer } from '../../cluster/apiServer';

export interface Team {
  /** Names its namespace, its user and its context. */
  readonly name: string;
  /** The number of Pods of each app. */
  readonly apps: Readonly<Record<string, number>>;
  /** The number of Normal Events besides the usual one. */
  readonly moreEvents?: number;
  /** The resources that its user may read. */
  readonly mayRead: readonly string[];
}

export interface TeamCluster {
  /** Has a context for each team, and no current one. */
  readonly kubeconfig: object;
  /** The names of the objects that the API server lists for this URL. */
  readonly names: (url: string) => Promise<string[]>;
  /** May do everything. */
  readonly api: ApiClient;
  readonly stopEtcd: () => Promise<void>;
}

/** Each team has one Warning Event with this message, and one Normal Event. */
export const WARNING = 'exceeded quota: pods';

async function create(api: ApiClient, path: string, body: object): Promise<unknown> {
  const { status, text } = await api.send('POST', path, {}, body);
  if (status !== 201) throw new Error(`POST ${path}: ${status} ${text}`);
  return JSON.parse(text);
}

async function addObjects(api: ApiClient, team: Team): Promise<void> {
  const { name: namespace, apps, moreEvents = 0 } = team;
  const core = `/api/v1/namespaces/${namespace}`;
  const spec = { containers: [{ name: 'main', image: 'nginx' }] };
  const pods = Object.entries(apps).flatMap(([app, count]) =>
    Array.from({ length: count }, (_, i) => ({ name: `${app}-${i}`, labels: { app } })),
  );
  await Promise.all(pods.map((metadata) => create(api, `${core}/pods`, { metadata, spec })));
  for (const [type, reason, message] of [
    ['Warning', 'FailedCreate', WARNING],
    ['Normal', 'SuccessfulDelete', 'Deleted pod: old'],
  ] as const) {
    const metadata = { name: `web.${type.toLowerCase()}` };
    const involvedObject = { kind: 'ReplicaSet', namespace, name: 'web' };
    await create(api, `${core}/events`, { metadata, involvedObject, type, reason, message });
  }
  const pulled = { type: 'Normal', reason: 'Pulled', involvedObject: { kind: 'Pod', namespace } };
  for (let i = 0; i < moreEvents; i += 50) {
    const names = Array.from({ length: Math.min(50, moreEvents - i) }, (_, j) => `old.${i + j}`);
    await Promise.all(
      names.map((name) => create(api, `${core}/events`, { ...pulled, metadata: { name } })),
    );
  }
}

/** Returns the user's token. */
async function addUser(api: ApiClient, { name, mayRead }: Team): Promise<string> {
  const accounts = `/api/v1/namespaces/${name}/serviceaccounts`;
  const rbac = `/apis/rbac.authorization.k8s.io/v1/namespaces/${name}`;
  const metadata = { name };
  const rules = [{ apiGroups: [''], resources: mayRead, verbs: ['get', 'list', 'watch'] }];
  await create(api, accounts, { metadata });
  await create(api, `${rbac}/roles`, { metadata, rules });
  await create(api, `${rbac}/rolebindings`, {
    metadata,
    roleRef: { kind: 'Role', name },
    subjects: [{ kind: 'ServiceAccount', name, namespace: name }],
  });
  const reply = await create(api, `${accounts}/${name}/token`, { spec: {} });
  return (reply as { status: { token: string } }).status.token;
}

/** `programs` is the folder of kube-apiserver. Adds to `stops` what must run, in order, at the end. */
export async function startTeamCluster(
  programs: string,
  teams: readonly Team[],
  stops: (() => Promise<void> | void)[],
  flags: readonly string[] = [],
): Promise<TeamCluster> {
  const certificates = makeCertificates();
  stops.unshift(() => certificates.remove());
  const etcd = await startEtcd('3.7', { tls: { certificates, mode: 'mutual' } });
  stops.unshift(() => etcd.stop());
  const binary = join(programs, 'kube-apiserver');
  const server = await startApiServer({ binary, etcdUrl: etcd.url, certificates, flags });
  const api = new ApiClient(server);
  stops.unshift(() => api.close(), server.stop);

  const users = await Promise.all(
    teams.map(async (team) => {
      await create(api, '/api/v1/namespaces', { metadata: { name: team.name } });
      await addObjects(api, team);
      return { name: team.name, user: { token: await addUser(api, team) } };
    }),
  );
  const cluster = {
    server: `https://127.0.0.1:${server.port}`,
    'certificate-authority': server.caFile,
  };
  const contexts = teams.map(({ name }) => ({
    name,
    context: { cluster: 'test', user: name, namespace: name },
  }));
  return {
    kubeconfig: { clusters: [{ name: 'test', cluster }], users, contexts },
    api,
    stopEtcd: () => etcd.stop(),
    names: async (url) => {
      const { text } = await api.get(url);
      const { items } = JSON.parse(text) as { items: { metadata: { name: string } }[] };
      return items.map(({ metadata }) => metadata.name);
    },
  };
}
