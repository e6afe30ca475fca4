/** The commands request. A custom resource's definition is read when there is a connection. */
import { findTarget, listForTarget } from '../lists/prepare';
import type { ListQuery } from '../protocol/model';
import type { ListTarget } from '../targets/target';
import { commandTexts } from './commandTexts';
import type { ConnectionHolder } from './connectionHolder';
import { badRequest } from './failures';
import { knownTarget } from './knownTargets';
import { requestOf } from './query';
import type { Router } from './router';

export function registerQueryCommands(router: Router, holder: ConnectionHolder): void {
  router.handle('etcdList/commands', async ({ follow = false, ...query }, { signal }) => {
    const target = await targetOf(query, holder, signal);
    const { options } = listForTarget(requestOf(query, follow), target);
    return commandTexts({ query, target, options, connection: holder.current, follow });
  });
}

async function targetOf(
  query: ListQuery,
  { current }: ConnectionHolder,
  signal: AbortSignal,
): Promise<ListTarget> {
  if (current !== undefined) {
    return findTarget(query, current, { signal, notice: () => undefined });
  }
  const known = knownTarget(query.resource.trim(), undefined);
  if (known.kind === 'target') return known.target;
  throw badRequest('Connect to etcd to copy commands for a custom resource.');
}
