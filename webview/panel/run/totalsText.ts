/** The texts about a run's progress, its rows and our own reads. */
import { arrivingText } from '#common/text/arrivingText';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { rowCountText } from '#common/text/rows';
import { joined } from '#common/text/sentences';
import { countingReadsText } from '#protocol/costs/etcdCost';
import { notCountedText, notInTotalsText } from '#protocol/costs/listCost';
import { hasSkipped } from '#protocol/costs/served';
import { amountOf } from '#protocol/wording/planFigures';
import { exactRevision } from '#protocol/wording/queryText';
import { arrivingIn, isRunning, ownReadsOf, progressOf, type Run } from './run';
import { kindOf } from './runPlan';

export const countingText = 'Counting objects…';

/** Shows that a running list is alive: its seconds, and any bytes that the cost plan does not show yet. */
export function progressText(run: Run, seconds: number): string {
  const running = seconds > 0 ? `running for ${thousands(seconds)} s` : 'so far';
  const received = run.served ? bytesText(progressOf(run).bytes) : '';
  const arriving = arrivingIn(run);
  const bytes = arriving?.expected === undefined ? received : arrivingText(arriving);
  return joined([bytes, run.phase === 'stopping' ? 'stopping' : running]);
}

/** Names the extra reads, such as samples and counts, that the run's shown cost leaves out; empty if none. */
export function ownReadsText(run: Run): string {
  return notInTotalsText(countingReadsText(run.etcdCost)) || notCountedText(ownReadsOf(run));
}

/** Counts a run's objects in words: `100 Pods`, `1 Pod`. Without a kind, `100 widgets`, `1 object`; of a prefix, keys. */
export const objectsText = (count: number, run: Run): string => amountOf(count, kindOf(run));

/** Says why rows may be missing. Empty if the run reached the end of its list. */
function unfinishedText(run: Run): string {
  const { phase, total } = run;
  if (phase === 'stopped' || phase === 'failed') return phase;
  if (mayLackRows(run)) return 'some may be missing';
  return total?.continue ? 'more may follow' : '';
}

export const mayLackRows = ({ damage, total, skipped }: Run): boolean =>
  damage !== undefined || hasSkipped(total) || skipped > 0;

/** How many rows there are, and whether more follow. */
export function rowsText(run: Run): string {
  const count = run.past ? (run.total?.returned ?? 0) : run.rowCount;
  const rows = counted(count, 'row');
  if (isRunning(run)) return run.follow ? `${rows} · loading` : `${rows} so far`;

  if (run.past) {
    return joined([
      rows,
      unfinishedText(run),
      `from ${run.sentBy ?? 'history'} (${run.connection})`,
    ]);
  }

  if (run.phase === 'stopped') return `${rows} · stopped`;
  if (run.failure) return count === 0 ? 'No rows: the list failed' : `${rows} before the error`;

  const { query, total } = run;
  const remaining = total?.continue ? total.remainingItemCount : 0;
  return rowCountText(count, remaining, query.continueToken !== '', mayLackRows(run));
}

/** Says what a finished list without rows shows. `isLink` is true if a link led to it. */
export function nothingText(run: Run, isLink: boolean): string {
  const { query, damage, skipped } = run;
  if (skipped > 0) return `Matches are unknown: ${counted(skipped, 'object')} could not be read`;

  const nothing = query.continueToken === '' ? 'No resources found' : 'No further matches';
  if (damage !== undefined) return `${nothing} in what is left of the damaged snapshot`;

  // At an earlier revision, the object may not exist yet.
  const isLatest = exactRevision({ query }) === '';
  const isGone = isLink && isLatest && query.fieldSelector.startsWith('metadata.name=');
  return isGone ? `This ${kindOf(run).one} no longer exists` : nothing;
}
