/** What the command's context means for the kubectl queries of `run` and `explain`. */
import type { NamedCluster } from '#selectors/language/model';
import { endpointsText } from '#engine/etcd/endpoints';
import type { Source } from '#engine/sources/source';
import type { ConnectionPlan } from '../args/connection';
import { contextLabel } from '../args/contextFlags';

/** The context's namespace, or else the Pod's, if there is one. Contacts no server. */
export async function readContextNamespace(source: Source): Promise<string | undefined> {
  await source.readContext?.();
  return source.defaultNamespace;
}

/** The URL of the context's API server, if there is one. Contacts no server. */
export async function readContextServer(source: Source): Promise<string | undefined> {
  await source.readContext?.();
  return source.serverUrl;
}

export function sourceName({ context, snapshot, endpoints }: ConnectionPlan): string {
  if (context !== undefined) return `the API server of ${contextLabel(context)}`;

  return snapshot === undefined
    ? `etcd at ${endpointsText(endpoints)}`
    : `the snapshot ${snapshot}`;
}

/** The flags of queries that name another cluster. A file must not choose one, nor start a credential plugin. */
export function ignoredContextFlags(
  clusters: readonly NamedCluster[],
  { context: open }: ConnectionPlan,
): Set<string> {
  const isOther = ({ context, kubeconfig }: NamedCluster): boolean =>
    context !== open?.name || (kubeconfig !== undefined && kubeconfig !== open.kubeconfig);
  return new Set(clusters.filter(isOther).map(clusterFlags));
}

const clusterFlags = ({ context, kubeconfig }: NamedCluster): string =>
  `--context ${context}${kubeconfig === undefined ? '' : ` --kubeconfig ${kubeconfig}`}`;
