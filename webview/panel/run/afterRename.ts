/** Keeps the runs on their source when that gets another name. */
import { presentName, type Renames } from '#protocol/connections/renames';
import { sameSource, type SourceId } from '#protocol/connections/sources';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { PanelState } from '../panelState';
import { clusterKey, isOfOtherSource, type Run } from './run';

/** Gives each saved etcd its present name. Another etcd may have taken the former one, also before a reload. */
export function followRenames(state: PanelState, renames: Renames): PanelState {
  const { intended, namedAt } = state;
  const follow = (source: SourceId | null | undefined): SourceId | undefined => {
    if (source?.kind !== 'etcd') return undefined;

    const id = presentName(renames, source.id, namedAt);
    return id === source.id ? undefined : { kind: 'etcd', id };
  };

  const renamed = (run: Run): Run => {
    const source = follow(run.source);
    return source ? { ...run, source, connection: source.id } : run;
  };

  const source = follow(intended?.source);
  return {
    ...mapRuns(state, renamed),
    intended: intended && source ? { ...intended, source, name: source.id } : intended,
    namedAt: renames.at(-1)?.[2] ?? namedAt,
  };
}

/** Gives the runs of the open connection its new name, so that they still count as runs of its cluster. */
export function afterRename(state: PanelState, status: ConnectionStatus): PanelState {
  const { status: before } = state;
  if (before.state !== 'connected' || status.state !== 'connected') return state;
  if (before.name === status.name && sameSource(before.source, status.source)) return state;

  return mapRuns(state, (run) => {
    if (isOfOtherSource(run, status)) return run;

    const named: Run = { ...run, connection: status.name };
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
