/** Keeps the runs on their source: after an update of the extension, and when the open one is renamed. */
import { sameSource, withAddress } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { PanelStart } from '#protocol/messages/panel';
import type { PanelState } from '../state/panelState';
import { clusterKey, isOfOtherSource, type Run } from './run';

/** Adds the address to each saved etcd that an earlier release stored without one. */
export function withAddresses(
  state: PanelState,
  { connections, formerNames }: PanelStart,
): PanelState {
  const complete = <T extends Pick<Run, 'source'>>(kept: T): T =>
    kept.source ? { ...kept, source: withAddress(kept.source, connections, formerNames) } : kept;
  return { ...mapRuns(state, complete), intended: state.intended && complete(state.intended) };
}

/** Gives the runs of the open connection its new name, so that they still count as runs of its cluster. */
export function afterRename(state: PanelState, status: ConnectionStatus): PanelState {
  const { status: before } = state;
  if (before.state !== 'connected' || status.state !== 'connected') return state;
  if (before.name === status.name && sameSource(before.source, status.source)) return state;

  return mapRuns(state, (run) => {
    if (isOfOtherSource(run, before)) return run;

    const named: Run = { ...run, connection: status.name, source: status.source };
    return run.cluster === clusterKey(before) ? { ...named, cluster: clusterKey(status) } : named;
  });
}

function mapRuns(state: PanelState, change: (run: Run) => Run): PanelState {
  const { run, pinned, trail } = state;
  return {
    ...state,
    run: run && change(run),
    pinned: pinned && { ...pinned, run: change(pinned.run) },
    trail: trail.map(({ kept, ...step }) => ({
      ...step,
      kept: kept && { ...kept, run: change(kept.run) },
    })),
  };
}
