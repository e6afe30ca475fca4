/** Handles `etcdList/commands`. Reads a custom resource's definition if there is a connection. */
import { listForTarget } from '#engine/lists/prepare';
import { asksEachKind } from '#protocol/connections/sources';
import type { ListQuery, QueryCommands } from '#protocol/model';
import type { ListTarget } from '#engine/lists/targets/target';
import { commandTexts, withoutNamespace } from './commandTexts';
import type { SourceAccess } from '../connections/accessFlags';
import type { ConnectionHolder } from '../connections/connectionHolder';
import { badRequest } from '../editor/failures';
import { knownTarget } from '../connections/known/knownTargets';
import type { OpenConnection } from '../connections/openConnection';
import { toListRequest } from './query';
import type { Router } from '../requests/router';

export function registerQueryCommands(router: Router, holder: ConnectionHolder): void {
  router.handle('etcdList/commands', async (params, { signal, connection }) => {
    const { follow = false, cluster, usesContextNamespace, labelColumns, ...query } = params;
    const target = await findQueryTarget(query, connection, signal);
    if (!cluster) await connection?.requireSameCluster?.();
    if (!cluster || !usesContextNamespace || !target.namespaced) {
      return commandsFor(query, target, connection, follow, { access: cluster, labelColumns });
    }

    // We never open a kubeconfig whose path comes from the workspace.
    const mayRead = holder.isTrusted && cluster.kubeconfig === undefined;
    const namespace = mayRead ? await readNamespace(cluster.context, signal) : undefined;
    if (namespace === undefined) {
      return withoutNamespace({ query, target, connection: cluster, follow });
    }

    return commandsFor({ ...query, namespace }, target, connection, follow, { access: cluster });
  });
}

/** The namespace of a context in the default kubeconfig. Undefined if that does not tell. */
async function readNamespace(context: string, signal: AbortSignal): Promise<string | undefined> {
  const { loadKubeconfig } = await import('#engine/sources/apiServer/client/kubeconfig');
  const { contextNamespace } = await import('#engine/sources/apiServer/client/contextSettings');
  const { podNamespace } = await import('#engine/sources/apiServer/client/podKubeconfig');
  const config = await loadKubeconfig({ env: process.env, signal }).catch(() => undefined);
  const namespace = config && contextNamespace(config, context);
  return namespace === '' ? (podNamespace(process.env) ?? 'default') : namespace;
}

interface CommandOptions {
  /** Replaces the open connection in the commands. */
  readonly access?: SourceAccess | undefined;
  readonly labelColumns?: readonly string[] | undefined;
}

export function commandsFor(
  query: ListQuery,
  target: ListTarget,
  connection: OpenConnection | undefined,
  follow: boolean,
  { access = connection?.access, labelColumns }: CommandOptions = {},
): QueryCommands {
  const request = toListRequest(query, follow);

  // Only etcdctl's command needs the fields parsed, and an API server may know more of them.
  const hasKeys = connection?.source.cannot.keys === undefined;
  const { options } = listForTarget(hasKeys ? request : { ...request, fieldSelector: '' }, target);
  return commandTexts({ query, target, options, connection: access, follow, labelColumns });
}

async function findQueryTarget(
  query: ListQuery,
  current: OpenConnection | undefined,
  signal: AbortSignal,
): Promise<ListTarget> {
  if (current !== undefined && !asksEachKind(query, current.source)) {
    return current.source.findTarget(query, { signal, notice: () => undefined });
  }

  const known = knownTarget(query.resource.trim(), undefined);
  if (known.kind === 'target') return known.target;

  throw badRequest('Connect to a cluster to copy commands for a custom resource.');
}
