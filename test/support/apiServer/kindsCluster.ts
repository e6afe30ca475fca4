/** An API server with a few kinds, for lists of every kind. It ignores selectors, as some aggregated servers do. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pluralOf } from '#common/cluster/groupResource';
import type { KubeJson } from '../objects/kubeObjects';
import { tempFolder } from '../tempFolder';
import { kubeconfigText, startFakeApiServer } from './fakeApiServer';

export interface Reply {
  readonly status: number;
  readonly body: object;
  readonly headers?: Record<string, string>;
}

/** Replaces the reply to a path, unless it gives undefined. */
export type Override = (url: URL) => Reply | 'reset' | undefined | Promise<Reply | undefined>;

export const refusal = (code: number, reason: string, message = reason): Reply => ({
  status: code,
  body: { kind: 'Status', code, reason, message },
});

/** Lets these tokens of a list expire. The 410 offers one that goes on at the same object. */
export const expiring =
  (path: RegExp, ...tokens: string[]): Override =>
  ({ pathname, searchParams }) => {
    const token = searchParams.get('continue') ?? '';
    if (!path.test(pathname) || !tokens.includes(token)) return undefined;

    const { status, body } = refusal(410, 'Expired');
    return { status, body: { ...body, metadata: { continue: `${token}.0` } } };
  };

const KINDS = [
  ...['Pod', 'Service', 'ConfigMap', 'Secret', 'Event', 'PodTemplate'].map((kind) => `v1 ${kind}`),
  ...['Node', 'Namespace', 'ComponentStatus'].map((kind) => `v1 ${kind} cluster`),
  'apps/v1 Deployment',
  'events.k8s.io/v1 Event',
  'rbac.authorization.k8s.io/v1 ClusterRole cluster',
  'metrics.k8s.io/v1beta1 Pod unwatched',
  'red.example.com/v1 Ledger',
  'blue.example.com/v1 Ledger',
];

const PATH =
  /^\/apis?\/((?:[^/]+\/)?v\d\w*)(?:\/namespaces\/([^/]+)(?=\/))?(?:\/(\w+))?(?:\/(.+))?$/;

/** `moreKinds` are such as `x.example.com/v1 Widget`, perhaps followed by `cluster` or `unwatched`. */
export async function startKindsCluster(
  objects: readonly KubeJson[],
  override?: Override,
  moreKinds: readonly string[] = [],
) {
  const resources = [...KINDS, ...moreKinds].map((line) => {
    const [apiVersion = '', kind = '', trait] = line.split(' ');
    const verbs = trait === 'unwatched' ? ['list'] : ['list', 'watch'];
    return { apiVersion, kind, name: pluralOf(kind), namespaced: trait !== 'cluster', verbs };
  });
  const versions = new Set(resources.map(({ apiVersion }) => apiVersion));
  const groups = [...versions]
    .filter((each) => each !== 'v1')
    .map((groupVersion) => ({ name: groupVersion.split('/')[0], versions: [{ groupVersion }] }));
  /** Each list as `PLURAL.GROUP`, with its query and whether it asked for whole objects. */
  const lists: { name: string; query: URLSearchParams; isWhole: boolean }[] = [];

  function reply({ pathname, searchParams }: URL, isWhole: boolean): Reply {
    if (pathname === '/apis') return { status: 200, body: { groups } };
    const [, apiVersion, namespace, plural, name] = PATH.exec(pathname) ?? [];
    const served = resources.filter((each) => each.apiVersion === apiVersion);
    if (plural === undefined) return { status: 200, body: { resources: served } };
    if (name === 'shop') return { status: 200, body: {} };
    const kind = served.find((each) => each.name === plural)?.kind;
    if (name !== undefined || kind === undefined) return refusal(404, 'NotFound');

    const all = objects
      .filter((each) => each.apiVersion === apiVersion && each.kind === kind)
      .filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace);
    const start = Number(searchParams.get('continue'));
    const end = start + Number(searchParams.get('limit') ?? Infinity);
    const metadata = { resourceVersion: '9', continue: end < all.length ? String(end) : '' };
    const items = all.slice(start, end).map((it) => (isWhole ? it : { metadata: it.metadata }));
    const listKind = isWhole ? `${kind}List` : 'PartialObjectMetadataList';
    return { status: 200, body: { apiVersion, kind: listKind, metadata, items } };
  }

  const server = await startFakeApiServer((request, response) => {
    const url = new URL(request.url ?? '', 'http://127.0.0.1');
    const isWhole = !request.headers.accept?.includes('PartialObjectMetadata');
    const [, apiVersion = '', , plural, name] = PATH.exec(url.pathname) ?? [];
    const group = apiVersion.replace(/\/?[^/]*$/, '');
    if (plural && !name) {
      lists.push({ name: group ? `${plural}.${group}` : plural, query: url.searchParams, isWhole });
    }

    void Promise.resolve(override?.(url)).then((given) => {
      if (given === 'reset') return void request.socket.destroy();

      const { status, body, headers } = given ?? reply(url, isWhole);
      response.writeHead(status, { 'content-type': 'application/json', ...headers });
      response.end(JSON.stringify(body));
    });
  });
  const kubeconfig = join(tempFolder(), 'config');
  writeFileSync(kubeconfig, kubeconfigText({ server: server.url }));
  return { kubeconfig, lists, requests: server.requests };
}
