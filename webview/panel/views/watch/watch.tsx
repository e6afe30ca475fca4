/** The Watch switch, the line with its cost, and how current the rows are. */
import type { VNode } from 'preact';
import { thousands } from '#common/text/numbers';
import { timeOfDay } from '#common/text/time';
import { watchCostText } from '#protocol/wording/costText';
import { catchUpText } from '#protocol/reports/history';
import type { PanelState } from '../../state/panelState';
import { isElsewhere } from '../../run/run';
import { isOn } from '../../watch/watchState';
import { whenOf } from '../query/history';
import type { ViewProps } from '../view';

function whyNoWatch({ run, status }: PanelState): string | undefined {
  if (status.state !== 'connected') return 'nothing is connected';
  if (status.cannot.changes !== undefined) return status.cannot.changes;
  if (!run || run.past || isElsewhere(run, status)) return 'run the list again first';
  if (run.query.continueToken !== '') return 'this list began at a continue token';
  return run.phase === 'done' ? undefined : 'the list has failed or not finished';
}

export function WatchSwitch({ state, controller: { watcher, store } }: ViewProps): VNode {
  const checked = isOn(state.watch);
  const reason = checked ? undefined : whyNoWatch(state);
  const refusal = reason && `Cannot watch: ${reason}.`;
  const toggle = (): void => {
    if (checked) watcher.stop();
    else if (!refusal) void watcher.start();
    else store.dispatch({ type: 'trouble', failure: { code: 'badRequest', sentence: refusal } });
  };

  return (
    <button
      class="switch"
      role="switch"
      aria-checked={checked}
      aria-disabled={refusal !== undefined}
      title={refusal ?? 'Fetch all pages, and keep the rows current'}
      onClick={toggle}
    >
      Watch
    </button>
  );
}

/** Why the watch does not keep the rows current; undefined if it does, or is off. */
export function watchProblem({
  watch: { status },
  status: connection,
}: PanelState): string | undefined {
  if (status.kind === 'failed') return `The watch ended. ${status.reason}`;
  if (status.kind === 'listing') return 'Listing again…';

  if (status.kind === 'expired') {
    const pause = status.retryInMs > 0 ? ` in ${Math.ceil(status.retryInMs / 1000)} s` : '';
    if (status.historyChange) return `Listing again${pause}, because ${status.historyChange}…`;

    const reason = status.refusedReplay
      ? catchUpText(status.refusedReplay)
      : "the watch's revision is no longer available";
    return `410 Gone: ${reason}. Listing again${pause}…`;
  }

  // Another request may notice an outage before the watch does.
  const outage =
    status.kind === 'watching' && connection.state === 'connected'
      ? connection.unreachable
      : undefined;
  const reason = status.kind === 'broken' ? status.reason : outage?.reason;
  return reason && `The watch is broken, and keeps trying. ${reason}`;
}

export function WatchLine({ state }: Pick<ViewProps, 'state'>): VNode | null {
  const { status, cost, skipped, unsearched, expiredAt, historyChange } = state.watch;
  if (status.kind === 'off') return null;

  const problem = watchProblem(state);
  if (problem) {
    return (
      <p class="watch-line stale" role="alert" key="problem">
        {problem}
      </p>
    );
  }

  const parts = [watchCostText(cost, state.run?.served === true)];
  if (skipped > 0) parts.push(`${thousands(skipped)} skipped as unreadable`);
  if (expiredAt && historyChange) {
    parts.push(`listed again at ${timeOfDay(expiredAt)}, because ${historyChange}`);
  } else if (expiredAt) parts.push(`listed again after 410 Gone at ${timeOfDay(expiredAt)}`);
  if (unsearched !== undefined) parts.push(unsearched);
  const title = state.run?.served
    ? 'The API server sends only the changes that match.'
    : 'etcd cannot filter a watch by labels or fields, so it sends every change.';
  return (
    <p class="watch-line quiet" title={title}>
      {status.kind === 'starting' ? 'Starting the watch…' : parts.join(' · ')}
    </p>
  );
}

/** Says how current the rows are, at the end of the footer's text. */
export function freshnessText(state: PanelState): string {
  const { run, watch } = state;
  if (!run || run.past || (run.phase !== 'done' && run.rowCount === 0)) return '';
  if (run.writeTime !== undefined) return ` · ${run.writeTime}`;

  const read = ` · read at ${whenOf(watch.currentAt ?? run.at, Date.now())}`;
  if (watchProblem(state)) return ` · not current${read}`;
  if (watch.status.kind !== 'watching') return read;
  return watch.isBehind ? ` · catching up${read}` : ' · watching';
}
