/** The plan of the shown run, with its note. It grows while the list runs. */
import type { VNode } from 'preact';
import { joined } from '#common/text/sentences';
import { servedByOf, spanOfLane, toFigure, type CostPlan } from '#protocol/costs/costPlan';
import { isServed } from '#protocol/costs/served';
import { gotDetails } from '#protocol/wording/planLabels';
import { planNote } from '#protocol/wording/planSentences';
import { keptText, otherListsText, uncountedText } from '#protocol/wording/servedText';
import { keyRangeOf } from '../../chart/keyRange';
import type { PanelState } from '../../state/panelState';
import { isElsewhere, isRunning, type Run } from '../../run/run';
import { useRunningSeconds } from '../../run/runningSeconds';
import { planOfRun } from '../../run/runPlan';
import { progressText } from '../../run/totalsText';
import { ProgressRing } from '../controls/toolkit';
import { focusById, type ViewProps } from '../view';
import { PlanView } from './planView';

/** Whether to offer the API server's counters: the user may read them, and the shown run has not asked for them. */
export function offersCounters({ run, status }: PanelState): boolean {
  if (!run || !isServed(run.total) || run.etcdCost?.isMetricsForbidden !== false) return false;

  const isAsked = run.total.counts !== undefined || run.total.whyUncounted !== undefined;
  return !isAsked && !run.past && !isElsewhere(run, status);
}

export function RunPlanView({ run, ...view }: ViewProps & { readonly run: Run }): VNode {
  const { state, controller } = view;
  const plan = planOfRun(run);
  const explain = (): void => {
    controller.store.dispatch({ type: 'why' });

    // The button is hidden while Explain is open.
    focusById('tab-explain');
  };

  const watched = state.watch.rows && joined(['listed before the watch', ...gotDetails(plan)]);
  const progress = isRunning(run) ? <Progress run={run} /> : watched;
  return (
    <>
      <PlanView plan={plan} controller={controller} progress={progress}>
        <button
          type="button"
          class={state.tab === 'explain' ? 'menu-button why unseen' : 'menu-button why'}
          onClick={explain}
        >
          Why?
        </button>
      </PlanView>
      {noteOf(plan, run, view)}
    </>
  );
}

function Progress({ run }: { readonly run: Run }): VNode {
  return (
    <>
      {progressText(run, useRunningSeconds(run))}
      <ProgressRing />
    </>
  );
}

function noteOf(plan: CostPlan, run: Run, { state, controller }: ViewProps): VNode | null {
  const note = planNote(plan);
  const kept = isServed(run.total) && !isRunning(run) ? keptText(run.total) : '';
  const rescan = rescanText(plan, run);
  const text = [kept, note?.text, rescan, unmeasuredText(run)].filter(Boolean).join(' ');
  if (text === '') return null;

  const measure = (): void => {
    void controller.lists.runWithCounters();

    // The button goes away with its run.
    focusById(`tab-${state.tab}`);
  };

  return (
    <p class={text === rescan ? 'plan-note rescan' : 'plan-note'}>
      {text}{' '}
      {note?.offersCounters && offersCounters(state) && (
        <button type="button" class="link" onClick={measure}>
          Run with server counters
        </button>
      )}
    </p>
  );
}

/** Says why the server scans more objects than the strip below the chart has keys. */
function rescanText({ yours, got }: CostPlan, run: Run): string {
  const scanned = yours && servedByOf(yours.lane) === 'cache' && spanOfLane(yours.lane, 'scanned');
  const range = scanned && toFigure(got.pages ?? 1).likely > 1 && keyRangeOf(run);
  if (!range || scanned.likely <= range.evaluated + range.unused + (range.unread ?? 0)) return '';
  return 'Your API server scans its cache again for each page, so an object can count more than once.';
}

/** Says why the lane is not measured, although the user has asked for the server's counters. */
function unmeasuredText(run: Run): string {
  const { total } = run;
  if (isRunning(run) || !isServed(total)) return '';

  const otherLists = total.counts?.otherLists ?? 0;
  if (otherLists === 0) return uncountedText(total);
  return `Not measured: the server's counters include ${otherListsText(otherLists)}.`;
}
