/**
 * Up to Kubernetes 1.25, requests to etcd are labelled by the Go type of what they read, such as
 * `*core.PodList`. Upstream: `getTypeName` in `pkg/storage/etcd3/store.go`.
 */
import { pluralOf, type GroupResource } from '#common/cluster/groupResource';

/** API groups by the Go package of the API server's own types. */
const GROUPS: ReadonlyMap<string, string> = new Map([
  ['core', ''],
  ['apps', 'apps'],
  ['autoscaling', 'autoscaling'],
  ['batch', 'batch'],
  ['policy', 'policy'],
  ['admissionregistration', 'admissionregistration.k8s.io'],
  ['apiextensions', 'apiextensions.k8s.io'],
  ['apiregistration', 'apiregistration.k8s.io'],
  ['apiserverinternal', 'internal.apiserver.k8s.io'],
  ['certificates', 'certificates.k8s.io'],
  ['coordination', 'coordination.k8s.io'],
  ['discovery', 'discovery.k8s.io'],
  ['flowcontrol', 'flowcontrol.apiserver.k8s.io'],
  ['networking', 'networking.k8s.io'],
  ['node', 'node.k8s.io'],
  ['rbac', 'rbac.authorization.k8s.io'],
  ['scheduling', 'scheduling.k8s.io'],
  ['storage', 'storage.k8s.io'],
]);

/** Maps `*core.PodList` to pods. Undefined for `*unstructured.UnstructuredList`, the type of all custom resources. */
export function resourceOfGoType(type: string): GroupResource | undefined {
  const [, name = '', kind = ''] = /^\*([a-z0-9]+)\.([A-Z]\w*?)(?:List)?$/.exec(type) ?? [];
  const group = GROUPS.get(name);
  return group === undefined ? undefined : { group, resource: pluralOf(kind) };
}
