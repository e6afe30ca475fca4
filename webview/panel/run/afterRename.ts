import { sameSource } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { PanelState } from '../panelState';
import { clusterKey, isOfOtherSource, type Run } from './run';

/**
 * Gives the runs of the open connection its new name. A saved etcd is known only by its name, so
 * they would otherwise count as runs of another source.
 */
export function afterRename(state: PanelState, status: ConnectionStatus): PanelState {
  const { status: before, run, pinned, trail } = state;
  if (before.state !== 'connected' || status.state !== 'connected') return state;
  if (before.name === status.name && sameSource(before.source, status.source)) return state;

  const renamed = (each: Run): Run => {
    if (isOfOtherSource(each, before)) return each;

    const named: Run = { ...each, connection: status.name, source: status.source };
    return each.cluster === clusterKey(before) ? { ...named, cluster: clusterKey(status) } : named;
  };

  return {
    ...state,
    run: run && renamed(run),
    pinned: pinned && { ...pinned, run: renamed(pinned.run) },
    trail: trail.map(({ kept, ...step }) => ({
      ...step,
      kept: kept && { ...kept, run: renamed(kept.run) },
    })),
  };
}
