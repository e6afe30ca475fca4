/** An API server that lists the objects it is given. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pluralOf } from '#common/cluster/groupResource';
import { BUILT_IN } from '#engine/kube/resources/resources';
import type { KubeJson } from '../objects/kubeObjects';
import { kubeconfigText, startFakeApiServer } from './fakeApiServer';
import { tempFolder } from '../tempFolder';

export * from '../objects/kubeObjects';

/** In place of a status: the server closes the connection without a reply. */
export const HANG_UP = -1;

/** Replaces the status and body of a reply, unless it returns undefined. */
export type Override = (url: URL) => [number, object] | undefined;

/** `failures` has the status with which the lists of a plural fail. */
export async function startFakeCluster(
  objects: KubeJson[],
  failures: Record<string, number> = {},
  override?: Override,
) {
  const builtIn = BUILT_IN.map(({ group, kind, resource, namespaced = true }) => {
    const version = group === 'autoscaling' ? 'v2' : 'v1';
    return { apiVersion: group ? `${group}/${version}` : 'v1', kind, name: resource, namespaced };
  });
  const custom = objects
    .filter(({ kind }) => !builtIn.some((each) => each.kind === kind))
    .map(({ apiVersion, kind }) => ({ apiVersion, kind, name: pluralOf(kind), namespaced: true }));
  const resources = [...builtIn, ...custom];
  const groups = [...new Set(resources.map(({ apiVersion }) => apiVersion))]
    .filter((each) => each !== 'v1')
    .map((groupVersion) => {
      const [name, version] = groupVersion.split('/');
      const preferredVersion = { groupVersion, version };
      return { name, versions: [preferredVersion], preferredVersion };
    });
  /** Each list as `NAMESPACE/PLURAL`, or `/PLURAL` for all namespaces. */
  const lists: string[] = [];
  const reply = ({ pathname, searchParams }: URL): [number, object] => {
    if (pathname === '/apis') return [200, { groups }];
    const group = groups.find(({ name }) => pathname === `/apis/${name}`);
    if (group) return [200, group];
    const [, apiVersion, namespace = '', plural, objectName] =
      /^\/apis?\/((?:[^/]+\/)?v\d\w*)(?:\/namespaces\/([^/]+)(?=\/))?(?:\/(\w+)(?:\/([^/]+))?)?$/.exec(
        pathname,
      ) ?? [];
    const served = resources.filter((each) => each.apiVersion === apiVersion);
    if (plural === undefined) return [served.length > 0 ? 200 : 404, { resources: served }];
    lists.push(`${namespace}/${plural}`);
    const code = failures[plural];
    const reason = code === 403 ? 'Forbidden' : undefined;
    if (code) return [code, { kind: 'Status', code, reason, message: `${plural} fails` }];
    const kind = served.find(({ name }) => name === plural)?.kind;
    const all = objects.filter(
      (each) => each.kind === kind && ['', each.metadata.namespace].includes(namespace),
    );
    if (objectName !== undefined) {
      const found = all.find(({ metadata }) => metadata.name === objectName);
      return found ? [200, found] : [404, { kind: 'Status', code: 404, reason: 'NotFound' }];
    }
    const token = Buffer.from(searchParams.get('continue') ?? '', 'base64url').toString();
    const start = Number(/"start":"(\d+)"/.exec(token)?.[1] ?? 0);
    const end = start + Number(searchParams.get('limit') ?? all.length);
    const next = JSON.stringify({ v: 'meta.k8s.io/v1', rv: 1, start: String(end) });
    const more = end < all.length && {
      continue: Buffer.from(next).toString('base64url'),
      remainingItemCount: all.length - end,
    };
    const metadata = { resourceVersion: '1', ...more };
    return [200, { kind: `${kind}List`, apiVersion, metadata, items: all.slice(start, end) }];
  };
  const server = await startFakeApiServer((request, response) => {
    const url = new URL(request.url ?? '', 'http://127.0.0.1');
    const [status, body] = override?.(url) ?? reply(url);
    if (status === HANG_UP) response.destroy();
    else {
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    }
  });
  const folder = tempFolder();
  const kubeconfig = join(folder, 'config');
  writeFileSync(kubeconfig, kubeconfigText({ server: server.url }));
  return { kubeconfig, lists, requests: server.requests };
}
