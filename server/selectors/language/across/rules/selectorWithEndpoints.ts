/**
 * Reports a Service whose selector makes Kubernetes erase its hand-written Endpoints. For the files of
 * a Kustomize build, see `builtEndpoints.ts`.
 *
 * Upstream: `syncService` (`k8s.io/kubernetes/pkg/controller/endpoint`).
 */
import { diagnostic, type Diagnostic } from '../../diagnostics';
import type { ObjectSelection } from '../../manifest/summaries/summary';
import type { IndexedObject } from '../objectIndex';
import { describeEntry, relatedTo } from '../places';
import { Distance, take, type Search } from '../search';

export function checkEndpoints(
  search: Search,
  service: IndexedObject,
  { anchor }: ObjectSelection,
): Diagnostic[] {
  const { name, namespace, isConditional, podPorts, anyRelease } = service.object;

  // A template may write either the selector or the Endpoints.
  const isSpecTemplated = podPorts === undefined;
  if (isSpecTemplated || isConditional) return [];

  // Two templates may write different namespaces.
  if (service.object.isNamespaceTemplated) return [];

  // The files of a folder may be alternatives, but Helm applies a whole render.
  const reach = anyRelease === undefined ? Distance.file : Distance.folder;
  const isErased = ({ object }: IndexedObject): boolean =>
    object.kind === 'Endpoints' &&
    object.endpoints?.hasAddresses === true &&
    object.name === name &&
    object.namespace === namespace &&
    !object.isNamespaceTemplated &&
    !object.isConditional;

  // A dump may have this name in thousands of namespaces.
  const inNamespace = [search.index.get('other', 'in', namespace ?? '')];
  return take(search.named('other', name, reach, inNamespace), 1, isErased).map((endpoints) => ({
    ...diagnostic('selector-with-endpoints', endpointsText(endpoints, service.path), anchor),
    related: [relatedTo(endpoints, 'Addresses')],
    // If a patch may change either object, its build decides.
    omission: { patchedKeys: [] },
  }));
}

/** Says what a selector does to hand-written addresses, as seen from the file at `from`. */
export function endpointsText(
  endpoints: IndexedObject,
  from: string,
  cause = 'This Service has a selector',
): string {
  const name = describeEntry(endpoints, from);

  // Endpoints that are applied after their Service stay for a while, but get no traffic.
  return endpoints.object.kind === 'Endpoints'
    ? `${cause}, so Kubernetes ignores the addresses of ${name}, and will erase them.`
    : `${cause}, so Kubernetes sends traffic to the matching Pods as well as to ${name}.`;
}
