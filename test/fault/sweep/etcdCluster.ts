/** What the sweep's etcd stores: a small cluster with a short history. */
import { utf8 } from '#common/cluster/bytes';
import type { MvccStore } from '#engine/sources/demo/store/mvcc';
import {
  deployment,
  namespace,
  object,
  pod,
  service,
  type KubeJson,
} from '#test/objects/kubeObjects';

const DEFINITIONS = 'apiextensions.k8s.io/customresourcedefinitions';
const COMPACTION_KEY = utf8('compact_rev_key');

export function put(store: MvccStore, prefix: string, each: KubeJson): void {
  const path = [prefix, each.metadata.namespace ?? [], each.metadata.name].flat().join('/');
  store.put(utf8(`/registry/${path}`), utf8(JSON.stringify(each)));
}

export const remove = (store: MvccStore, path: string): void =>
  void store.delete(utf8(`/registry/${path}`));

function definition(kind: string, plural: string, shortNames: string[] = []): KubeJson {
  const names = { kind, plural, singular: kind.toLowerCase(), shortNames };
  const versions = [{ name: 'v1', served: true, storage: true }];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.example.com` },
    spec: { group: 'example.com', scope: 'Namespaced', names, versions },
  };
}

const apiServer = object(
  'v1 Pod',
  'kube-apiserver-a',
  {
    containers: [
      {
        name: 'kube-apiserver',
        image: 'registry.k8s.io/kube-apiserver:v1.30.2',
        command: ['kube-apiserver', '--etcd-servers=https://127.0.0.1:2379'],
      },
    ],
  },
  { namespace: 'kube-system' },
);

export function fillCluster(store: MvccStore): void {
  for (const name of ['kube-system', 'shop']) put(store, 'namespaces', namespace(name));
  put(store, 'pods', apiServer);
  // A stream sends these in two messages.
  for (let i = 10; i < 24; i++) {
    const app = i % 3 === 0 ? 'web' : 'db';
    put(store, 'pods', pod(`${app}-${i}`, { app }));
  }
  put(store, 'deployments', deployment('web', { app: 'web' }));
  put(store, 'services/specs', service('web', { app: 'wbe' }));
  put(store, DEFINITIONS, definition('Widget', 'widgets', ['wd']));
  put(store, 'example.com/widgets', object('example.com/v1 Widget', 'gear', {}));
  // These two have the name, and the short name, of a built-in resource.
  put(store, DEFINITIONS, definition('IPAddress', 'ipaddresses'));
  put(store, 'example.com/ipaddresses', object('example.com/v1 IPAddress', 'gateway', {}));
  put(store, DEFINITIONS, definition('Deploy', 'deploys'));
  put(store, 'example.com/deploys', object('example.com/v1 Deploy', 'friday', {}));
  for (const key of ['/app', '/app/a', '/app/b']) store.put(utf8(key), utf8('x'.repeat(200)));
  store.put(COMPACTION_KEY, utf8('0'));
  for (const level of ['1', '2', '3']) {
    put(store, 'configmaps', { ...object('v1 ConfigMap', 'settings'), data: { level } });
  }
  for (const name of ['lost-1', 'lost-2']) put(store, 'configmaps', object('v1 ConfigMap', name));
  for (const name of ['lost-1', 'lost-2']) remove(store, `configmaps/shop/${name}`);
}

/** As an API server does it: one write, and then all older revisions go. */
export function compact(store: MvccStore): void {
  store.compact(store.put(COMPACTION_KEY, utf8('0')));
}
